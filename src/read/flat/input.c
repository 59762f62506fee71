/*
 * read/flat/input.c: a file's text in UTF-8, through a window; see internal.h.
 *
 * Nobody counts lines while reading, and a piece could not. An error reads the file again up to its
 * place.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"
#include "base/text.h"
#include "kernels/kernels.h"

#define PADDING_BYTES 8
#define COUNTING_BYTES ((size_t) 512 << 10)

static const struct
{
	const char *magic;
	size_t n;
	const char *what;
} others[] = {{"PK\3\4", 4, "a ZIP archive or a spreadsheet"},
			  {"\xd0\xcf\x11\xe0", 4, "a spreadsheet"},
			  {"PAR1\x15", 5, "a Parquet file"},
			  {"BZh91AY", 7, "compressed with bzip2"},
			  {"\xfd\x37zXZ", 5, "compressed with xz"},
			  {"\x04\x22\x4d\x18", 4, "compressed with lz4"}};

/* ---- encodings ---- */

/* A mark of UTF-32 begins like one of UTF-16, so it comes first. */
static const struct
{
	const char *bytes;
	size_t n;
	const char *encoding;
} marks[] = {{"\xef\xbb\xbf", 3, NULL},
			 {"\xff\xfe\0\0", 4, "UTF-32LE"},
			 {"\0\0\xfe\xff", 4, "UTF-32BE"},
			 {"\xff\xfe", 2, "UTF-16LE"},
			 {"\xfe\xff", 2, "UTF-16BE"}};

/* Returns NULL for UTF-8. */
static const char *
encoding_of(const BfiTextInput *in)
{
	for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
		if (bfi_input_left(in) >= marks[i].n && memcmp(in->pos, marks[i].bytes, marks[i].n) == 0)
			return marks[i].encoding;
	return in->options->encoding;
}

/* In UTF-16, a line of ASCII has a zero in each pair of bytes. Returns NULL for other text. */
static const char *
encoding_of_zeros(const BfiTextInput *in)
{
	const uint8_t *p = in->pos;

	if (bfi_input_left(in) < 4 || (p[0] == 0) == (p[1] == 0) || (p[0] == 0) != (p[2] == 0) ||
		(p[1] == 0) != (p[3] == 0))
		return NULL;
	return p[0] == 0 ? "UTF-16BE" : "UTF-16LE";
}

/* Appends the raw bytes to the window, except for a character that is not complete yet. */
static BfStatus
convert(BfiTextInput *in, BfError *err)
{
	BF_TRY(bf_recode(in->recoder, in->raw, in->at_end, in->window, err));
	return bf_buffer_reserve(in->window, PADDING_BYTES, err);
}

/* ---- the window ---- */

static void
show_window(BfiTextInput *in, size_t kept)
{
	in->pos = in->window->data;
	in->end = in->pos + in->window->len;
	in->end_offset += (int64_t) (in->window->len - kept);
	memset(in->window->data + in->window->len, '\n', PADDING_BYTES);
}

static bool
fills_line(const BfFlatOptions *o, uint8_t c)
{
	return c != o->delimiter && strchr(" \t,;|\r\n", c) == NULL;
}

/* Moves the window's last lines to `held`. More text can only move their beginning forward. */
static BfStatus
hold_last_lines(BfiTextInput *in, BfError *err)
{
	const uint8_t *p = in->end;
	size_t n;

	for (int32_t i = 0; i < in->options->lines.last && p > in->pos;)
	{
		while (p > in->pos && !fills_line(in->options, p[-1]))
			p--;
		while (p > in->pos && p[-1] != '\n' && p[-1] != '\r')
			p--;
		i += in->options->lines.comment == 0 || *p != in->options->lines.comment;
	}
	n = (size_t) (in->end - p);
	if (n > 2 * (size_t) BF_FLAT_RECORD_BYTES_MAX)
		return bfi_input_fail(in, p, "the lines to skip at the end have more than 8 MiB",
							  "Set option \"skip_last_lines\" to a smaller number.", err);
	in->held->len = 0;
	BF_TRY(bf_buffer_append(in->held, p, n, err));
	in->window->len -= n;
	in->end_offset -= (int64_t) n;
	in->end = p;
	memset(in->window->data + in->window->len, '\n', PADDING_BYTES);
	return BF_OK;
}

BfStatus
bfi_input_hide_last_lines(BfArena *a, BfiTextInput *in, BfError *err)
{
	if (in->options->lines.last == 0 || in->options->json)
		return BF_OK;
	BF_TRY(bf_buffer_new(a, BFI_SCRATCH_BYTES_MAX, &in->held, err));
	return hold_last_lines(in, err);
}

BfStatus
bfi_input_more(BfiTextInput *in, size_t bytes, BfError *err)
{
	BfBuffer *into = in->recoder == NULL ? in->window : in->raw;
	size_t kept = bfi_input_left(in);
	size_t n;

	BF_TRY(bf_check_cancel(in->window->host, err));
	if (kept > 0)
		memmove(in->window->data, in->pos, kept);
	in->window->len = kept;
	if (in->held != NULL)
		BF_TRY(bf_buffer_append(in->window, in->held->data, in->held->len, err));
	bytes = in->window->len > bytes ? in->window->len : bytes;
	BF_TRY(bf_buffer_reserve(into, bytes + PADDING_BYTES, err));
	BF_TRY(bf_file_stream_read(in->stream, into->data + into->len, bytes, &n, err));
	into->len += n;
	in->at_end = n < bytes;
	if (into == in->raw)
		BF_TRY(convert(in, err));
	show_window(in, kept);
	return in->held != NULL ? hold_last_lines(in, err) : BF_OK;
}

static BfStatus
refuse_others(const BfiTextInput *in, BfError *err)
{
	for (size_t i = 0; i < sizeof others / sizeof *others; i++)
		if (bfi_input_left(in) >= others[i].n && memcmp(in->pos, others[i].magic, others[i].n) == 0)
		{
			bf_error(err, BF_ERR_UNSUPPORTED, "the file is %s", others[i].what);
			err->hint = "Save it as text in UTF-8, plain or compressed with gzip or zstd.";
			return bf_error_object(err, bf_source_name(in->source));
		}
	return BF_OK;
}

BfStatus
bfi_input_open(BfArena *a, BfSource *source, const BfFlatOptions *options, BfiTextInput *in,
			   BfError *err)
{
	const char *encoding, *needed;

	*in = (BfiTextInput){.source = source, .options = options};
	BF_TRY(bf_file_stream_open(a, source, &in->stream, err));
	BF_TRY(bf_buffer_new(a, BFI_SCRATCH_BYTES_MAX, &in->window, err));
	BF_TRY(bfi_input_more(in, BF_STREAM_HEAD_BYTES, err));
	BF_TRY(refuse_others(in, err));
	encoding = encoding_of(in);
	needed = encoding_of_zeros(in);
	if (encoding != NULL)
	{
		BF_TRY(bf_recoder_new(a, encoding, &in->recoder, err));
		in->raw = in->window;
		in->end_offset = 0;
		BF_TRY(bf_buffer_new(a, BFI_SCRATCH_BYTES_MAX, &in->window, err));
		BF_TRY(convert(in, err));
		show_window(in, 0);
	}
	if (bfi_input_left(in) >= 3 && memcmp(in->pos, "\xef\xbb\xbf", 3) == 0)
		in->pos += 3;
	if (needed == NULL || (encoding != NULL && strcmp(encoding, needed) == 0))
		return BF_OK;
	bf_error(err, BF_ERR_VALUE, "the file begins with a zero byte, as text in %s does", needed);
	err->hint = strcmp(needed, "UTF-16BE") == 0 ? "Set option \"encoding\" to 'UTF-16BE'."
												: "Set option \"encoding\" to 'UTF-16LE'.";
	return bf_error_object(err, bf_source_name(source));
}

BfStatus
bfi_input_open_range(BfArena *a, const BfiTextInput *whole, BfStoreRange range, BfiTextInput *in,
					 BfError *err)
{
	BF_ASSERT(bfi_input_can_seek(whole));
	*in =
		(BfiTextInput){.source = whole->source, .options = whole->options, .end_offset = range.pos};
	BF_TRY(bf_file_stream_open_range(a, in->source, range, &in->stream, err));
	BF_TRY(bf_buffer_new(a, BFI_SCRATCH_BYTES_MAX, &in->window, err));
	BF_TRY(bf_buffer_reserve(in->window, PADDING_BYTES, err));
	show_window(in, 0);
	return range.pos + range.len < bf_source_size(in->source)
			   ? BF_OK
			   : bfi_input_hide_last_lines(a, in, err);
}

bool
bfi_input_can_seek(const BfiTextInput *in)
{
	return in->recoder == NULL && !bf_file_stream_is_compressed(in->stream);
}

/* ---- errors ---- */

static BfStatus
count_lines(BfArena *a, const BfiTextInput *of, BfiLineCounter *c, int64_t offset, BfError *err)
{
	BfiTextInput *in = &c->in;

	if (c->line == 0)
	{
		BF_TRY(bfi_input_open(a, of->source, of->options, in, err));
		c->line = 1;
	}
	for (;;)
	{
		for (; in->pos < in->end && bfi_input_offset(in, in->pos) < offset; c->before = *in->pos++)
			c->line += *in->pos == '\r' || (*in->pos == '\n' && c->before != '\r');
		if (offset <= in->end_offset || in->at_end)
			return BF_OK;
		BF_TRY(bfi_input_more(in, COUNTING_BYTES, err));
	}
}

BfStatus
bfi_input_blame_next(BfArena *a, const BfiTextInput *in, BfiLineCounter *counter, int64_t offset,
					 BfError *err)
{
	const BfError why = *err;
	const bool has_column = why.column[0] != '\0';

	if ((why.code != BF_ERR_CORRUPT && why.code != BF_ERR_LIMIT) ||
		count_lines(a, in, counter, offset, err) != BF_OK)
		return bf_error_object(err, bf_source_name(in->source));
	bf_error(err, why.code == BF_ERR_LIMIT ? why.code : BF_ERR_VALUE, "line %lld%s%s%s: %s",
			 (long long) counter->line, has_column ? ", column \"" : "", why.column,
			 has_column ? "\"" : "", why.text);
	err->hint = why.hint;
	return bf_error_object(err, bf_source_name(in->source));
}

BfStatus
bfi_input_blame_offset(const BfiTextInput *in, int64_t offset, BfError *err)
{
	BfArena *a = bf_arena_new(in->window->host, "line number", BFI_SCRATCH_BYTES_MAX);
	BfStatus status;

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = bfi_input_blame_next(a, in, &(BfiLineCounter){0}, offset, err);
	bf_arena_free(a);
	return status;
}

BfStatus
bfi_input_blame(const BfiTextInput *in, const uint8_t *at, BfError *err)
{
	return bfi_input_blame_offset(in, bfi_input_offset(in, at), err);
}

BfStatus
bfi_input_fail(const BfiTextInput *in, const uint8_t *at, const char *text, const char *hint,
			   BfError *err)
{
	bf_error(err, BF_ERR_CORRUPT, "%s", text);
	err->hint = hint;
	return bfi_input_blame(in, at, err);
}

BfStatus
bfi_input_too_long(const BfiTextInput *in, const uint8_t *at, BfError *err)
{
	bf_error(err, BF_ERR_LIMIT, "the record is longer than the limit of %u bytes",
			 in->options->record_bytes_max);
	err->hint =
		in->options->json
			? "If the rows are in an array inside the object, name that with option \"array_path\"."
			: "Look for a quote that is not closed. Set option \"quote\" to '' if quotes "
			  "are ordinary characters in this file.";
	return bfi_input_blame(in, at, err);
}

const uint8_t *
bfi_input_bad_text(const BfiTextInput *in, BfView text, BfError *err)
{
	const uint8_t *p = text.ptr;
	const uint8_t *end = p + text.len;

	if (bf_kernels()->is_text(p, text.len))
		return NULL;
	while (p < end && *p != 0 && bf_utf8_length(p, (size_t) (end - p)) > 0)
		p += bf_utf8_length(p, (size_t) (end - p));
	if (*p == 0 || in->recoder != NULL)
	{
		bf_error(err, BF_ERR_CORRUPT, "the text has a zero byte, or bytes that are no character");
		err->hint =
			"Check option \"encoding\", or set option \"invalid_text\" to 'replace' or 'null' "
			"to read it.";
		return p;
	}
	bf_error(err, BF_ERR_CORRUPT, "the text is not valid UTF-8");
	err->hint =
		in->options->encoding != NULL
			? "The file begins with the byte order mark of UTF-8, so option \"encoding\" does not "
			  "apply. Convert the whole file to one encoding."
			: "Set option \"encoding\" to the file's encoding, such as 'WIN1252' or 'SJIS'.";
	return p;
}
