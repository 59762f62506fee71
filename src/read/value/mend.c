/*
 * read/value/mend.c: replaces what is no text in a record by U+FFFD; see BfValueSource.mends_text.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/text.h"

#define ESCAPE_BYTES 6

/* The code unit of the JSON escape at that byte; -1 = none is there. */
static int32_t
escaped_unit(BfView text, uint32_t at)
{
	int32_t unit = 0;

	if (text.len - at < ESCAPE_BYTES || text.ptr[at] != '\\' || text.ptr[at + 1] != 'u')
		return -1;
	for (uint32_t i = at + 2; i < at + ESCAPE_BYTES; i++)
	{
		if (bf_ascii_hex(text.ptr[i]) < 0)
			return -1;
		unit = unit * 16 + bf_ascii_hex(text.ptr[i]);
	}
	return unit;
}

/* Returns the bytes of the character or escape that begins there. *is_bad: it is no text. */
static uint32_t
next_piece(BfView text, uint32_t at, bool is_json, bool *is_bad)
{
	const int32_t unit = is_json ? escaped_unit(text, at) : -1;
	uint32_t n;

	*is_bad = false;
	if (unit >= 0xd800 && unit < 0xdc00 &&
		(escaped_unit(text, at + ESCAPE_BYTES) & ~0x3ff) == 0xdc00)
		return 2 * ESCAPE_BYTES;
	if (unit >= 0)
	{
		*is_bad = unit == 0 || (unit >= 0xd800 && unit < 0xe000);
		return ESCAPE_BYTES;
	}
	if (is_json && text.ptr[at] == '\\' && text.len - at > 1 && text.ptr[at + 1] == '\\')
		return 2;
	n = text.ptr[at] < 0x80 ? text.ptr[at] != 0 : bf_utf8_length(text.ptr + at, text.len - at);
	*is_bad = n == 0;
	return n > 0 ? n : 1;
}

BfStatus
bfi_mend_text(BfArena *a, bool is_json, BfView *text, BfError *err)
{
	BfBuffer *mended = NULL;
	uint32_t copied = 0;

	for (uint32_t at = 0, n; at < text->len; at += n)
	{
		bool is_bad;

		n = next_piece(*text, at, is_json, &is_bad);
		if (!is_bad)
			continue;
		if (mended == NULL)
			BF_TRY(bf_buffer_new(a, BFI_RECORD_BYTES_MAX, &mended, err));
		BF_TRY(bf_buffer_append(mended, text->ptr + copied, at - copied, err));
		BF_TRY(bf_text_put(mended, "\xef\xbf\xbd", err));
		copied = at + n;
	}
	if (mended == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_append(mended, text->ptr + copied, text->len - copied, err));
	*text = (BfView){mended->data, (uint32_t) mended->len};
	return BF_OK;
}
