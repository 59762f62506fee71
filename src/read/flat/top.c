/*
 * read/flat/top.c: the lines at the top of a CSV file that are no records; see internal.h.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

/* Excel's line "sep=;", perhaps in quotes. Returns 0 if there is none. */
static uint8_t
separator_in(const BfiTextInput *in)
{
	const size_t quotes = *in->pos == '"';
	const uint8_t *p = in->pos + quotes;
	const size_t n = strlen("sep=;") + 2 * quotes;

	if (bfi_input_left(in) < n || !bf_ascii_same_bytes((const char *) p, "sep=", 4) ||
		(in->pos[n] != '\n' && in->pos[n] != '\r') || p[4] == '\n' || p[4] == '\r' || p[4] == 0 ||
		p[4] >= 0x80 || p[4] == in->options->quote)
		return 0;
	return p[4];
}

int32_t
bfi_count_line_ends(const uint8_t *p, const uint8_t *end)
{
	int32_t n = 0;

	for (; p < end; p++)
		n += *p == '\n' || (*p == '\r' && p[1] != '\n');
	return n;
}

/* Notes the line if it has most of the table's names. The delimiter is not known yet, so each
 * possible one counts. */
static void
note_names(const BfiTextInput *in, const uint8_t *line, const BfMap *names, int32_t n_needed,
		   BfiTop *out)
{
	const BfFlatOptions *o = in->options;
	const bool is_comment = o->lines.comment != 0 && *line == o->lines.comment;
	const uint8_t *start = line + is_comment;
	const uint8_t *end = bfi_line_end(start);
	int32_t n = 0, position = 0;
	bool in_order = true;

	for (const uint8_t *p = start; p <= end; p++)
		if (p == end || (*p != 0 && (*p == o->delimiter || strchr(",;\t|", *p) != NULL)))
		{
			const uint32_t quotes = p - start > 2 && *start == o->quote && p[-1] == o->quote;
			const BfiCell c = {.ptr = start + quotes, .len = (uint32_t) (p - start) - 2 * quotes};
			const int64_t *own =
				bfi_cell_is_word(&c)
					? bf_map_find_number(names, bfi_name_hash((BfView){c.ptr, c.len}))
					: NULL;

			n += own != NULL;
			in_order &= own == NULL || *own == position;
			position++;
			start = p + 1;
		}
	if (n_needed == 0 || 2 * n <= n_needed)
		return;
	out->header_offset = bfi_input_offset(in, line);
	out->header_is_comment = is_comment;
	out->header_can_go = in_order;
}

/* Brings a line into the window, with both bytes of a CRLF. */
static BfStatus
find_line_end(BfiTextInput *in, const uint8_t **end, BfError *err)
{
	for (;;)
	{
		*end = bfi_line_end(in->pos);
		if ((size_t) (*end - in->pos) > in->options->record_bytes_max)
			return bfi_input_too_long(in, in->pos, err);
		if (*end + 1 < in->end || in->at_end)
			return BF_OK;
		BF_TRY(bfi_input_more(in, BF_STREAM_HEAD_BYTES, err));
	}
}

BfStatus
bfi_top_skip(BfiTextInput *in, const BfMap *names, int32_t n_needed, BfiTop *out, BfError *err)
{
	const int32_t n_lines = in->options->lines.first;

	*out = (BfiTop){.delimiter = separator_in(in), .header_offset = -1};
	if (out->delimiter != 0 && n_lines == 0)
		in->pos = bfi_line_end(in->pos);
	for (; out->n_lines < n_lines && (in->pos < in->end || !in->at_end); out->n_lines++)
	{
		const uint8_t *end;

		BF_TRY(find_line_end(in, &end, err));
		out->header_can_go = false;
		note_names(in, in->pos, names, n_needed, out);
		end += *end == '\r' && end[1] == '\n';
		in->pos = end < in->end ? end + 1 : in->end;
	}
	for (const uint8_t *p = bfi_skip_line_ends(in->pos, in->end);
		 p < in->end && *p == in->options->lines.comment && *p != 0;
		 p = bfi_skip_line_ends(bfi_line_end(p), in->end))
		note_names(in, p, names, n_needed, out);
	return BF_OK;
}
