/*
 * engine/operator/csv_lines.c: see csv_lines.h.
 *
 * A value is quoted if it has a delimiter, a quote or a line end, if it reads as NULL, or if it is
 * alone in its line and reads as the end of the data.
 */
#include "engine/operator/csv_lines.h"

#include "base/minmax.h"
#include "engine/pipeline/engine.h"

/* A chunk ends with the line that reaches this. One value can stand in many rows of a lane. */
#define CHUNK_BYTES ((size_t) 1 << 20)
#define LINE_BYTES_MAX ((size_t) 1 << 31)
/* The values of so many rows are fetched column by column, so that their cache misses overlap. */
#define TILE_ROWS 32
#define NULL_LENGTH UINT32_MAX
#define ONES UINT64_C(0x0101010101010101)

typedef struct Lines
{
	BfOperator op;
	BfCsvStyle style;
	const int32_t *lanes;
} Lines;

typedef struct State
{
	BfState state;
	const BfChunk *input;
	uint16_t rows[BF_BATCH_ROWS]; /* of the input */
	int32_t n_rows;
	int32_t n_done;
	BfView *tile; /* row by row */
	BfBuffer *text;
	BfView lines[BF_BATCH_ROWS];
	BfLane lane;
	BfChunk out;
} State;

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	State *s = (State *) state;

	BF_NEW_RAW(state->arena, s->tile, TILE_ROWS * ((Lines *) op)->style.n_fields, err);
	return bf_buffer_new(state->arena, LINE_BYTES_MAX, &s->text, err);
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

/* Might one of the word's bytes need quotes? Control characters before CR count too. */
static inline bool
is_suspect(uint64_t word, uint64_t delimiters, uint64_t quotes)
{
	const uint64_t d = word ^ delimiters;
	const uint64_t q = word ^ quotes;

	return ((((d - ONES) & ~d) | ((q - ONES) & ~q) | ((word - ONES * ('\r' + 1)) & ~word)) &
			ONES << 7) != 0;
}

/* Copies a value in words, which overlap at its end. Returns whether any is suspect. */
static inline bool
copy_value(BfView value, uint64_t delimiters, uint64_t quotes, uint8_t *to)
{
	const uint8_t *p = value.ptr;
	const uint32_t n = value.len;
	bool suspect = false;
	uint64_t last;

	if (n >= 8)
	{
		for (uint32_t i = 0; i + 8 < n; i += 8)
		{
			suspect |= is_suspect(bf_load64le(p + i), delimiters, quotes);
			memcpy(to + i, p + i, 8);
		}
		last = bf_load64le(p + n - 8);
		memcpy(to + n - 8, p + n - 8, 8);
	}
	else if (n >= 4)
	{
		last = (uint64_t) bf_load32le(p) << 32 | bf_load32le(p + n - 4);
		memcpy(to, p, 4);
		memcpy(to + n - 4, p + n - 4, 4);
	}
	else if (n > 0)
	{
		to[0] = p[0];
		to[n / 2] = p[n / 2];
		to[n - 1] = p[n - 1];
		last = (ONES * p[0]) << 16 | (uint64_t) p[n / 2] << 8 | p[n - 1];
	}
	else
		return false;
	return suspect | is_suspect(last, delimiters, quotes);
}

static bool
needs_quotes(const BfCsvStyle *style, BfView value)
{
	for (const uint8_t *p = value.ptr; p < value.ptr + value.len; p++)
		if (*p == style->delimiter || *p == style->quote || *p == '\n' || *p == '\r')
			return true;
	return false;
}

static void
fetch_tile(const Lines *l, State *s)
{
	const int32_t n_fields = l->style.n_fields;
	const int32_t n = BF_MIN(TILE_ROWS, s->n_rows - s->n_done);
	const uint16_t *rows = s->rows + s->n_done;

	for (int32_t i = 0; i < n_fields; i++)
	{
		const BfLane lane = s->input->lanes[l->lanes[i]];
		BfView *to = s->tile + i;

		for (int32_t k = 0; k < n; k++, to += n_fields)
		{
			const bool has_value = bf_lane_valid(&lane, rows[k] / 64) >> rows[k] % 64 & 1;

			*to = has_value ? bf_lane_view(&lane, rows[k]) : (BfView){NULL, NULL_LENGTH};
			__builtin_prefetch(to->ptr);
		}
	}
}

static BfStatus
put_line(const Lines *l, const BfView *values, BfBuffer *text, BfError *err)
{
	const BfCsvStyle style = l->style;
	const uint64_t delimiters = ONES * style.delimiter;
	const uint64_t quotes = ONES * style.quote;
	size_t len = text->len;

	for (int32_t i = 0; i < style.n_fields; i++)
	{
		const bool has_value = values[i].len != NULL_LENGTH;
		const BfView value = has_value ? values[i] : style.null;
		const size_t bytes_max = 2 * (size_t) value.len + 3;
		uint8_t *to;
		bool suspect;

		if (BF_UNLIKELY(text->cap - len < bytes_max))
		{
			text->len = len;
			BF_TRY(bf_buffer_reserve(text, bytes_max, err));
		}
		to = text->data + len;
		suspect = copy_value(value, delimiters, quotes, to);
		if (has_value && (style.forces_quotes[i] || reads_as_other(&style, value) ||
						  (suspect && needs_quotes(&l->style, value))))
			to = put_quoted(&l->style, value, to);
		else
			to += value.len;
		*to++ = style.delimiter;
		len = (size_t) (to - text->data);
	}
	text->data[len - 1] = '\n';
	text->len = len;
	return BF_OK;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Lines *l = (const Lines *) op;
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

		if (s->n_done % TILE_ROWS == 0)
			fetch_tile(l, s);
		BF_TRY(put_line(l, s->tile + s->n_done++ % TILE_ROWS * l->style.n_fields, s->text, err));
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
	*out = &l->op;
	return BF_OK;
}
