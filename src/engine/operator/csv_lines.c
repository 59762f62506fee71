/*
 * engine/operator/csv_lines.c: see csv_lines.h.
 *
 * A value is quoted if it has a delimiter, a quote or a line end, if it reads as NULL, or if it is
 * alone in its line and reads as the end of the data.
 */
#include "engine/operator/csv_lines.h"

#include "engine/pipeline/engine.h"

/* A chunk ends with the line that reaches this. One value can stand in many rows of a lane. */
#define CHUNK_BYTES ((size_t) 1 << 20)
#define LINE_BYTES_MAX ((size_t) 1 << 31)

typedef struct Lines
{
	BfOperator op;
	BfCsvStyle style;
	const int32_t *lanes;
	bool needs_quotes[256];
} Lines;

typedef struct State
{
	BfState state;
	const BfChunk *input;
	uint16_t rows[BF_BATCH_ROWS]; /* of the input */
	int32_t n_rows;
	int32_t n_done;
	BfBuffer *text;
	BfView lines[BF_BATCH_ROWS];
	BfLane lane;
	BfChunk out;
} State;

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	(void) op;
	return bf_buffer_new(state->arena, LINE_BYTES_MAX, &((State *) state)->text, err);
}

static uint8_t *
put_quoted(const BfCsvStyle *style, BfView value, uint8_t *to)
{
	*to++ = style->quote;
	for (const uint8_t *p = value.ptr; p < value.ptr + value.len; *to++ = *p++)
		if (*p == style->quote || *p == style->escape)
			*to++ = style->escape;
	*to++ = style->quote;
	return to;
}

static inline bool
reads_as_other(const BfCsvStyle *style, BfView value)
{
	return (value.len == style->null.len &&
			(value.len == 0 || memcmp(value.ptr, style->null.ptr, value.len) == 0)) ||
		   (style->n_fields == 1 && value.len == 2 && memcmp(value.ptr, "\\.", 2) == 0);
}

static inline uint8_t *
put_value(const Lines *l, BfView value, bool quotes, uint8_t *restrict to)
{
	for (uint32_t i = 0; i < value.len; i++)
	{
		to[i] = value.ptr[i];
		quotes |= l->needs_quotes[value.ptr[i]];
	}
	return quotes || reads_as_other(&l->style, value) ? put_quoted(&l->style, value, to)
													  : to + value.len;
}

static BfStatus
put_line(const Lines *l, const BfLane *lanes, int32_t row, BfBuffer *text, BfError *err)
{
	for (int32_t i = 0; i < l->style.n_fields; i++)
	{
		const BfLane *lane = &lanes[l->lanes[i]];
		const bool is_null = (bf_lane_valid(lane, row / 64) >> row % 64 & 1) == 0;
		const BfView value = is_null ? l->style.null : bf_lane_view(lane, row);
		const size_t bytes_max = 2 * (size_t) value.len + 3;
		uint8_t *to;

		if (BF_UNLIKELY(text->cap - text->len < bytes_max))
			BF_TRY(bf_buffer_reserve(text, bytes_max, err));
		to = text->data + text->len;
		if (is_null)
			to = (uint8_t *) memcpy(to, value.ptr, value.len) + value.len;
		else
			to = put_value(l, value, l->style.forces_quotes[i], to);
		*to++ = i + 1 < l->style.n_fields ? l->style.delimiter : '\n';
		text->len = (size_t) (to - text->data);
	}
	return BF_OK;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	State *s = (State *) state;
	int32_t n = 0;

	if (s->n_done == s->n_rows)
	{
		BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, &s->input, err));
		*out = s->input;
		if (*out == NULL || (*out)->n_selected == 0)
			return BF_OK;
		s->n_rows = bf_bits_list(s->input->rows, s->input->n, s->rows);
		s->n_done = 0;
	}
	for (s->text->len = 0; s->n_done < s->n_rows && s->text->len < CHUNK_BYTES; n++)
	{
		const size_t before = s->text->len;

		BF_TRY(put_line((Lines *) op, s->input->lanes, s->rows[s->n_done++], s->text, err));
		s->lines[n].len = (uint32_t) (s->text->len - before);
	}
	for (int32_t i = 0; i < n; i++)
		s->lines[i].ptr = i == 0 ? s->text->data : s->lines[i - 1].ptr + s->lines[i - 1].len;
	s->lane = (BfLane){BF_LANE_BYTES, .data.views = s->lines};
	bf_chunk_set(&s->out, &s->lane, n);
	*out = &s->out;
	return BF_OK;
}

BfStatus
bf_csv_lines_new(BfOperator *input, BfCsvStyle style, const int32_t *lanes, BfOperator **out,
				 BfError *err)
{
	static const BfMethods methods = {sizeof(State), .begin = begin, .next = next};
	BfLaneKind *kinds;
	Lines *l;

	BF_ASSERT(style.n_fields > 0);
	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *l, &input, 1, &l, err));
	BF_TRY(bf_operator_shape(&l->op, 1, &kinds, err));
	kinds[0] = BF_LANE_BYTES;
	l->style = style;
	l->lanes = lanes;
	l->needs_quotes[style.delimiter] = l->needs_quotes[style.quote] = true;
	l->needs_quotes['\n'] = l->needs_quotes['\r'] = true;
	*out = &l->op;
	return BF_OK;
}
