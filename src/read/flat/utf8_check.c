/*
 * read/flat/utf8_check.c: whether a file of a table with a code page is in UTF-8; see internal.h.
 *
 * Text in a code page is seldom valid UTF-8 for more than a character or two. A file is in UTF-8
 * if it is valid up to its end, or for a long way after its first characters. It is refused if
 * those characters can be chance, or if another encoding follows them.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

/* So many characters are no chance, even before the end of a file, or in an encoding with pairs. */
#define CHARACTERS_SURE 8
#define LATIN_LEAD_MAX 0xc5
#define READ_BYTES ((size_t) 1 << 20)

typedef struct Evidence
{
	int64_t weight; /* of the valid characters beyond ASCII, up to an invalid byte */
	int64_t n_characters;
	bool is_invalid;
	bool has_latin;	   /* a letter of a European alphabet */
	bool has_long;	   /* a character of three or four bytes */
	int32_t rest;	   /* continuation bytes that the last character still needs */
	bool after_letter; /* the last byte was a letter of ASCII */
} Evidence;

/* After a letter of ASCII, UTF-8 has a Latin letter, an accent or a sign. Other pairs of bytes
 * there are a word's last letter and a sign in a code page, such as a capital E acute and a quote.
 */
static bool
may_follow_letter(uint8_t lead)
{
	return lead <= 0xc8 || lead == 0xcc || lead == 0xe1 || lead == 0xe2;
}

/* Three bytes of a character are much less likely to be chance than two. */
static void
weigh(Evidence *e, const uint8_t *p, size_t n)
{
	for (const uint8_t *end = p + n; p < end && !e->is_invalid;
		 e->after_letter = bf_ascii_letter(*p++))
		if (e->rest > 0 ? *p >> 6 != 2 : *p >= 0x80 && (*p < 0xc2 || *p > 0xf4))
			e->is_invalid = true;
		else if (e->rest > 0)
			e->rest--;
		else if (*p >= 0x80)
		{
			e->rest = 1 + (*p >= 0xe0) + (*p >= 0xf0);
			e->n_characters++;
			e->has_latin |= *p <= LATIN_LEAD_MAX;
			e->has_long |= *p >= 0xe0;
			if (!e->after_letter || may_follow_letter(*p))
				e->weight += *p >= 0xe0 ? CHARACTERS_SURE / 2 : 1;
		}
}

static BfStatus
refuse(const BfiTextInput *in, const char *text, BfError *err)
{
	bf_error(err, BF_ERR_VALUE, "%s", text);
	err->hint = "Convert the whole file to UTF-8, and begin it with a byte order mark.";
	return bf_error_object(err, bf_source_name(in->source));
}

/* In an encoding with pairs, many characters look like two bytes of UTF-8. */
static BfStatus
judge(BfiTextInput *in, const Evidence *e, BfError *err)
{
	const bool has_pairs = in->options->code_pairs != NULL;
	const bool is_sure = e->weight >= CHARACTERS_SURE;
	const bool is_utf8 = !e->is_invalid && (has_pairs ? is_sure : e->weight > 0);

	if (e->is_invalid && e->n_characters >= CHARACTERS_SURE && !has_pairs)
		return refuse(in, "the file begins in UTF-8, and continues in another encoding", err);
	if (is_utf8 && !e->has_long && (has_pairs || !(is_sure || e->has_latin)))
		return refuse(in, "the file can be in UTF-8, or in the encoding of option \"encoding\"",
					  err);
	in->encoding = is_utf8 ? BFI_UTF8 : in->encoding;
	in->doubts_utf8 = is_utf8 && e->n_characters < CHARACTERS_SURE;
	return BF_OK;
}

/* Reads one block more than is needed to be sure, so that the answer does not depend on the size
 * of the caller's window. */
static BfStatus
check_file(BfArena *a, BfiTextInput *in, BfError *err)
{
	Evidence e = {0};
	BfFileStream *stream;
	size_t n = READ_BYTES;
	uint8_t *block;

	BF_TRY(bf_file_stream_open(a, in->source, &stream, err));
	BF_NEW_RAW(a, block, READ_BYTES, err);
	for (bool was_sure = false; n == READ_BYTES && !e.is_invalid && !was_sure;)
	{
		was_sure = e.weight >= CHARACTERS_SURE;
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_file_stream_read(stream, block, READ_BYTES, &n, err));
		weigh(&e, block, n);
	}
	e.is_invalid |= n < READ_BYTES && e.rest > 0 && e.weight < CHARACTERS_SURE;
	return judge(in, &e, err);
}

BfStatus
bfi_check_utf8(BfiTextInput *in, BfError *err)
{
	const BfBuffer *first = in->raw;
	Evidence e = {0};
	BfStatus status;
	BfArena *a;

	weigh(&e, first->data, first->len < READ_BYTES ? first->len : READ_BYTES);
	if (e.is_invalid)
		return judge(in, &e, err);
	a = bf_arena_new(first->host, "check of an encoding", BFI_SCRATCH_BYTES_MAX);
	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = check_file(a, in, err);
	bf_arena_free(a);
	return status;
}

bool
bf_flat_doubts_encoding(const BfFlatFile *f, BfError *note)
{
	if (!f->in.doubts_utf8)
		return false;
	bf_error(note, BF_ERR_VALUE,
			 "the file is read as UTF-8 in spite of option \"encoding\", on the evidence of few "
			 "characters");
	note->hint = "Check those characters. A byte order mark at the beginning of a file in UTF-8 "
				 "removes the doubt.";
	return bf_error_object(note, bf_source_name(f->in.source)) == BF_ERR_VALUE;
}
