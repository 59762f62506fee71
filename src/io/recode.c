/*
 * io/recode.c: see recode.h.
 */
#include "io/recode.h"

#include <errno.h>
#include <iconv.h>
#include <string.h>

#define NO_CHARACTER 0xff
/* More than the longest character needs. */
#define ROOM_BYTES 64
#define WON_SIGN "\xe2\x82\xa9"

struct BfRecoder
{
	iconv_t state;
	size_t unit_bytes; /* after an invalid unit, the next character can begin */
	bool is_johab;
};

static bool
open_iconv(const char *encoding, iconv_t *out)
{
	if (encoding[0] == '\0' || strchr(encoding, '/') != NULL)
		return false;
	*out = iconv_open("UTF-8", encoding);
	return (intptr_t) *out != -1;
}

static void
close_iconv(void *state)
{
	(void) iconv_close(state);
}

bool
bf_recode_knows(const char *encoding)
{
	iconv_t state;

	if (!open_iconv(encoding, &state))
		return false;
	close_iconv(state);
	return true;
}

BfStatus
bf_recoder_new(BfArena *a, const char *encoding, BfRecoder **out, BfError *err)
{
	BfRecoder *r;

	BF_NEW(a, r, 1, err);
	if (!open_iconv(encoding, &r->state))
	{
		bf_error(err, BF_ERR_UNSUPPORTED, "the C library cannot convert encoding %s", encoding);
		err->hint = "Set option \"encoding\" to a name that the server's \"iconv -l\" lists.";
		return BF_ERR_UNSUPPORTED;
	}
	if (!bf_arena_on_cleanup(a, close_iconv, r->state))
	{
		close_iconv(r->state);
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	}
	r->unit_bytes = strncmp(encoding, "UTF-16", strlen("UTF-16")) == 0	 ? 2
					: strncmp(encoding, "UTF-32", strlen("UTF-32")) == 0 ? 4
																		 : 1;
	r->is_johab = strcmp(encoding, "JOHAB") == 0 || strstr(encoding, "CP1361") != NULL;
	*out = r;
	return BF_OK;
}

/* In JOHAB, glibc reads the backslash as a won sign, whereas PostgreSQL and Windows keep it. No
 * other character becomes that sign. Returns the new end of the text. */
static char *
restore_backslashes(char *text, const char *end)
{
	const size_t n = strlen(WON_SIGN);
	char *out = text;

	while (text < end)
	{
		const bool is_won = (size_t) (end - text) >= n && memcmp(text, WON_SIGN, n) == 0;

		*out++ = (char) (is_won ? '\\' : *text);
		text += is_won ? n : 1;
	}
	return out;
}

/* Converts as much as has room, and sets *why to the errno that has stopped it, or to 0. Without
 * input, it writes a letter that was held back for the accents that might have followed. */
static BfStatus
step(const BfRecoder *r, char **in, size_t *n_in, BfBuffer *to, int *why, BfError *err)
{
	size_t room = (n_in != NULL ? 2 * *n_in : 0) + ROOM_BYTES;
	char *out;

	BF_TRY(bf_buffer_reserve(to, room + 1, err));
	out = (char *) to->data + to->len;
	*why = iconv(r->state, in, n_in, &out, &room) == (size_t) -1 ? errno : 0;
	if (r->is_johab)
		out = restore_backslashes((char *) to->data + to->len, out);
	to->len = (size_t) (out - (char *) to->data);
	return BF_OK;
}

BfStatus
bf_recode(BfRecoder *r, BfBuffer *from, bool is_last, BfBuffer *to, BfError *err)
{
	char *in = (char *) from->data;
	size_t n = from->len;
	int why = 0;

	while (n > 0 && (why != EINVAL || is_last))
	{
		BF_TRY(step(r, &in, &n, to, &why, err));
		if (why != 0 && why != E2BIG && (why != EINVAL || is_last))
		{
			const size_t skipped = n < r->unit_bytes ? n : r->unit_bytes;

			to->data[to->len++] = NO_CHARACTER;
			in += skipped;
			n -= skipped;
		}
	}
	if (n > 0)
		memmove(from->data, in, n);
	from->len = n;
	return is_last ? step(r, NULL, NULL, to, &why, err) : BF_OK;
}
