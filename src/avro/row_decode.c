/*
 * Rows into vectors. A decoder is a list of steps, one per field of the writer's schema; a step
 * either stores into a vector or walks over the value. Rows are taken in runs that stay in the
 * CPU's first cache, and a step goes through all rows of a run before the next one does: its loop
 * knows its type, and no value waits for the length of the one before.
 */
#include "avro/rows.h"
#include "vec/fill.h"

#define RUN_ROWS 128
#define INLINED inline __attribute__((always_inline))

typedef struct Step
{
	BfiRowCode code;
	bool optional;
	int32_t size;
	int32_t column; /* index in the batch, -1 = not wanted */
	const char *name;
	int32_t n_parts; /* of a nested value */
	struct Step *parts;
	bf_i128 limit; /* decimals are below it */
} Step;

struct BfAvroDecoder
{
	const BfHost *host;
	BfArena *arena; /* borrowed */
	int32_t n_steps;
	bool stops_early; /* rows have more fields than there are steps */
	int32_t n_columns;
	Step *steps;
	BfType *types; /* of the columns */
};

static BfStatus
make_step(BfArena *a, const BfField *f, int depth, Step *s, BfError *err)
{
	BfiRowType type;

	BF_TRY(bfi_row_field(f, depth, &type, err));
	*s = (Step){.code = type.code,
				.optional = !f->required && type.code != BFI_ROW_NULL,
				.size = type.size,
				.column = -1,
				.name = f->name,
				.n_parts = f->n_children};
	if (f->type.kind == BF_KIND_DECIMAL)
		s->limit = bf_power_of_ten(f->type.precision);
	if (s->n_parts > 0)
		BF_NEW(a, s->parts, s->n_parts, err);
	for (int32_t i = 0; i < s->n_parts; i++)
		BF_TRY(make_step(a, &f->children[i], depth + 1, &s->parts[i], err));
	return BF_OK;
}

BfStatus
bf_avro_decoder_new(BfArena *a, const BfSchema *writer, const int32_t *columns, int32_t n_columns,
					BfAvroDecoder **out, BfError *err)
{
	BfAvroDecoder *d;

	BF_NEW(a, d, 1, err);
	BF_NEW(a, d->steps, writer->n_fields, err);
	BF_NEW(a, d->types, n_columns, err);
	d->host = bf_arena_host(a);
	d->arena = a;
	d->n_steps = writer->n_fields;
	d->n_columns = n_columns;
	for (int32_t i = 0; i < writer->n_fields; i++)
		if (make_step(a, &writer->fields[i], 0, &d->steps[i], err) != BF_OK)
			return bf_error_column(err, writer->fields[i].name);
	for (int32_t i = 0; i < n_columns; i++)
	{
		BF_NEVER(err, columns[i] < 0 || columns[i] >= writer->n_fields);
		BF_NEVER(err, d->steps[columns[i]].column >= 0);
		d->steps[columns[i]].column = i;
		d->types[i] = writer->fields[columns[i]].type;
	}
	*out = d;
	return BF_OK;
}

void
bf_avro_decoder_stop_early(BfAvroDecoder *d)
{
	for (; d->n_steps > 0 && d->steps[d->n_steps - 1].column < 0; d->n_steps--)
		d->stops_early = true;
	BF_ASSERT(d->n_steps >= d->n_columns);
}

/* The first NULL of a batch gives the vector its bits. */
static void
set_null(BfVector *v, int32_t row)
{
	BF_ASSERT(row >= 0 && row < BF_BATCH_ROWS);
	if (v->validity == NULL)
	{
		memset(v->own_validity, 0xff, BF_VALIDITY_WORDS * sizeof *v->own_validity);
		v->validity = v->own_validity;
	}
	BF_ASSERT(v->validity == v->own_validity);
	bf_validity_set(v->validity, row, false);
	switch (v->storage)
	{
		case BF_STORE_U8: v->data.u8[row] = 0; break;
		case BF_STORE_I32: v->data.i32[row] = 0; break;
		case BF_STORE_I64: v->data.i64[row] = 0; break;
		case BF_STORE_F32: v->data.f32[row] = 0; break;
		case BF_STORE_F64: v->data.f64[row] = 0; break;
		case BF_STORE_I128: v->data.i128[row] = 0; break;
		case BF_STORE_VIEW: v->data.view[row] = (BfView){NULL, 0}; break;
		default: break;
	}
}

/* The cursor's functions once more, inlined: they are called for every value. What is rare gets a
 * copy of the cursor, so that this can stay in registers. */
static INLINED BfStatus
too_short(BfCursor c, size_t n, BfError *err)
{
	(void) !bf_cursor_short(&c, n, err);
	return BF_ERR_CORRUPT;
}

static INLINED BfStatus
read_any_long(BfCursor *c, int64_t *v, BfError *err)
{
	BfCursor copy = *c;
	int64_t value;

	BF_TRY(bf_cursor_varint(&copy, &value, err));
	c->pos = copy.pos;
	*v = value;
	return BF_OK;
}

static INLINED BfStatus
take(BfCursor *c, size_t n, const uint8_t **p, BfError *err)
{
	if (BF_UNLIKELY(n > bf_cursor_left(c)))
		return too_short(*c, n, err);
	*p = c->pos;
	c->pos += n;
	return BF_OK;
}

static INLINED BfStatus
skip(BfCursor *c, size_t n, BfError *err)
{
	const uint8_t *ignored;

	return take(c, n, &ignored, err);
}

static INLINED BfStatus
read_byte(BfCursor *c, uint8_t *v, BfError *err)
{
	if (BF_UNLIKELY(c->pos == c->end))
		return too_short(*c, 1, err);
	*v = *c->pos++;
	return BF_OK;
}

/* The lengths that occur most are done in place. */
static INLINED BfStatus
read_long(BfCursor *c, int64_t *v, BfError *err)
{
	if (c->pos < c->end && *c->pos < 0x80)
	{
		*v = bf_unzigzag(*c->pos++);
		return BF_OK;
	}
	if (BF_LIKELY(c->end - c->pos >= 8))
	{
		uint64_t word = bf_load64le(c->pos);
		uint64_t ends = ~word & UINT64_C(0x8080808080808080);

		/* Up to eight bytes: their lower seven bits are pushed together, pair by pair. */
		if (BF_LIKELY(ends != 0))
		{
			unsigned bits = (unsigned) __builtin_ctzll(ends) + 1;

			word &= UINT64_C(0x7f7f7f7f7f7f7f7f) >> (64 - bits);
			word =
				(word & UINT64_C(0x007f007f007f007f)) | (word & UINT64_C(0x7f007f007f007f00)) >> 1;
			word =
				(word & UINT64_C(0x00003fff00003fff)) | (word & UINT64_C(0x3fff00003fff0000)) >> 2;
			word =
				(word & UINT64_C(0x000000000fffffff)) | (word & UINT64_C(0x0fffffff00000000)) >> 4;
			*v = bf_unzigzag(word);
			c->pos += bits / 8;
			return BF_OK;
		}
	}
	return read_any_long(c, v, err);
}

static INLINED BfStatus
read_bytes(BfCursor *c, const Step *s, BfView *out, BfError *err)
{
	int64_t offset = bf_cursor_offset(c);
	int64_t n = s->size;

	BF_ASSERT(s->code == BFI_ROW_BYTES || (s->code == BFI_ROW_FIXED && n >= 0));
	if (s->code == BFI_ROW_BYTES)
	{
		BF_TRY(read_long(c, &n, err));
		BF_DATA(err, n >= 0 && n <= UINT32_MAX, offset, "length is %lld", (long long) n);
	}
	out->len = (uint32_t) n;
	return take(c, (size_t) n, &out->ptr, err);
}

static INLINED BfStatus
read_decimal(BfCursor *c, const Step *s, int32_t precision, bf_i128 *out, BfError *err)
{
	int64_t offset = bf_cursor_offset(c);
	bool one_word = s->code == BFI_ROW_DECIMAL64 && bf_cursor_left(c) >= 8;
	const uint8_t *p;
	bf_i128 v;

	BF_ASSERT(s->size >= 1 && s->size <= (int32_t) sizeof v);
	BF_TRY(take(c, (size_t) s->size, &p, err));
	v = one_word ? (int64_t) bf_load64be(p) >> (64 - 8 * s->size) : (int8_t) p[0];
	for (int32_t i = 1; !one_word && i < s->size; i++)
		v = (bf_i128) (((bf_u128) v << 8) | p[i]);
	BF_DATA(err, v < s->limit && v > -s->limit, offset, "decimal has more than %d digits",
			precision);
	*out = v;
	return BF_OK;
}

/* Over a value that nobody wants. */
static INLINED BfStatus
skip_value(BfCursor *c, const Step *s, BfError *err)
{
	int64_t ignored;
	BfView view;

	switch (s->code)
	{
		case BFI_ROW_NULL: return BF_OK;
		case BFI_ROW_BOOL: return skip(c, 1, err);
		case BFI_ROW_INT:
		case BFI_ROW_LONG: return read_long(c, &ignored, err);
		case BFI_ROW_FLOAT: return skip(c, 4, err);
		case BFI_ROW_DOUBLE: return skip(c, 8, err);
		case BFI_ROW_BYTES: return read_bytes(c, s, &view, err);
		case BFI_ROW_FIXED:
		case BFI_ROW_DECIMAL64:
		case BFI_ROW_DECIMAL128: return skip(c, (size_t) s->size, err);
		case BFI_ROW_RECORD:
		case BFI_ROW_ARRAY: break;
	}
	BF_NEVER(err, true);
	return BF_OK;
}

static INLINED BfStatus
store_value(BfCursor *c, const Step *s, BfVector *v, int32_t row, BfError *err)
{
	int64_t offset = bf_cursor_offset(c);
	int64_t n = 0;
	bf_i128 wide = 0;
	const uint8_t *p;

	BF_ASSERT(v->form == BF_VEC_FLAT && row < v->capacity);
	switch (s->code)
	{
		case BFI_ROW_NULL: set_null(v, row); return BF_OK;
		case BFI_ROW_BOOL:
			BF_TRY(read_byte(c, &v->data.u8[row], err));
			BF_DATA(err, v->data.u8[row] <= 1, offset, "boolean is %d", v->data.u8[row]);
			return BF_OK;
		case BFI_ROW_INT:
			BF_TRY(read_long(c, &n, err));
			BF_DATA(err, n >= INT32_MIN && n <= INT32_MAX, offset, "int is %lld", (long long) n);
			v->data.i32[row] = (int32_t) n;
			return BF_OK;
		case BFI_ROW_LONG: return read_long(c, &v->data.i64[row], err);
		case BFI_ROW_FLOAT:
			BF_TRY(take(c, 4, &p, err));
			memcpy(&v->data.f32[row], p, 4);
			return BF_OK;
		case BFI_ROW_DOUBLE:
			BF_TRY(take(c, 8, &p, err));
			memcpy(&v->data.f64[row], p, 8);
			return BF_OK;
		case BFI_ROW_BYTES:
		case BFI_ROW_FIXED: return read_bytes(c, s, &v->data.view[row], err);
		case BFI_ROW_DECIMAL64:
			BF_ASSERT(s->size <= 8);
			BF_TRY(read_decimal(c, s, v->type.precision, &wide, err));
			v->data.i64[row] = (int64_t) wide;
			return BF_OK;
		case BFI_ROW_DECIMAL128:
			return read_decimal(c, s, v->type.precision, &v->data.i128[row], err);
		case BFI_ROW_RECORD:
		case BFI_ROW_ARRAY: break;
	}
	BF_NEVER(err, true);
	return BF_OK;
}

static INLINED BfStatus
read_branch(BfCursor *c, const Step *s, bool *valid, BfError *err)
{
	uint8_t branch = 2;

	if (s->optional)
		BF_TRY(read_byte(c, &branch, err));
	BF_DATA(err, branch == 0 || branch == 2, bf_cursor_offset(c) - 1,
			"union branch is byte %d, expected 0 or 2", branch);
	*valid = branch != 0;
	return BF_OK;
}

static BfStatus
decode_nested(BfArena *a, BfCursor *c, const Step *s, BfVector *v, int32_t row, BfError *err);

static BfStatus
decode_parts(BfArena *a, BfCursor *c, const Step *s, BfVector *v, int32_t row, BfError *err)
{
	BF_ASSERT(v == NULL || v->n_children == s->n_parts);
	for (int32_t i = 0; i < s->n_parts; i++)
		BF_TRY(decode_nested(a, c, &s->parts[i], v != NULL ? &v->children[i] : NULL, row, err));
	return BF_OK;
}

static BfStatus
decode_items(BfArena *a, BfCursor *c, const Step *s, BfVector *v, int32_t row, BfError *err)
{
	for (;;)
	{
		int64_t offset = bf_cursor_offset(c), n;
		int32_t first = 0;

		BF_TRY(read_long(c, &n, err));
		if (n == 0)
			return BF_OK;
		BF_DATA(err, n > 0 && n <= BF_FILL_ITEMS_MAX && (size_t) n <= bf_cursor_left(c), offset,
				"a list of %lld items", (long long) n);
		if (v != NULL)
			BF_TRY(bf_fill_items(a, v, row, n, &first, err));
		for (int32_t i = 0; i < n; i++)
			BF_TRY(decode_parts(a, c, s, v, first + i, err));
	}
}

/* A nested value or a part of one; v = NULL: nobody wants it. */
static BfStatus
decode_nested(BfArena *a, BfCursor *c, const Step *s, BfVector *v, int32_t row, BfError *err)
{
	bool valid;

	BF_TRY(read_branch(c, s, &valid, err));
	if (v != NULL)
		bf_fill_begin(v, row, valid);
	if (!valid)
		return BF_OK;
	if (s->code == BFI_ROW_RECORD)
		return decode_parts(a, c, s, v, row, err);
	if (s->code == BFI_ROW_ARRAY)
		return decode_items(a, c, s, v, row, err);
	return v != NULL ? store_value(c, s, v, row, err) : skip_value(c, s, err);
}

/* Rows that are decoded together. One that is damaged ends the run, and later steps go on with
 * those before it: the error that remains is the first one of the first such row. */
typedef struct Run
{
	const BfView *values;
	const uint8_t *at[RUN_ROWS]; /* each row's next field */
	int32_t first;				 /* in the batch */
	int32_t n;
} Run;

static INLINED BfCursor
cursor_of(const Run *run, int32_t i)
{
	BfCursor c = bf_cursor(run->values[i].ptr, run->values[i].len, 0);

	c.pos = run->at[i];
	return c;
}

static INLINED BfStatus
decode_field(BfCursor *c, const Step *s, BfVector *v, int32_t row, BfError *err)
{
	bool valid;

	BF_TRY(read_branch(c, s, &valid, err));
	if (valid)
		return v != NULL ? store_value(c, s, v, row, err) : skip_value(c, s, err);
	if (v != NULL)
		set_null(v, row);
	return BF_OK;
}

/* These return how many rows are good. A constant for `code` makes a loop for that type. */
static INLINED int32_t
step_flat(Run *run, Step s, BfiRowCode code, BfVector *v, BfError *err)
{
	const int32_t n = run->n, first = run->first;

	s.code = code;
	for (int32_t i = 0; i < n; i++)
	{
		BfCursor c = cursor_of(run, i);

		if (BF_UNLIKELY(decode_field(&c, &s, v, first + i, err) != BF_OK))
			return i;
		run->at[i] = c.pos;
	}
	return n;
}

static int32_t
step_nested(BfArena *a, Run *run, const Step *s, BfVector *v, BfError *err)
{
	for (int32_t i = 0; i < run->n; i++)
	{
		BfCursor c = cursor_of(run, i);

		if (decode_nested(a, &c, s, v, run->first + i, err) != BF_OK)
			return i;
		run->at[i] = c.pos;
	}
	return run->n;
}

static INLINED int32_t
step(BfArena *a, Run *run, const Step *s, BfVector *v, BfError *err)
{
	switch (s->code)
	{
		case BFI_ROW_INT: return step_flat(run, *s, BFI_ROW_INT, v, err);
		case BFI_ROW_LONG: return step_flat(run, *s, BFI_ROW_LONG, v, err);
		case BFI_ROW_DOUBLE: return step_flat(run, *s, BFI_ROW_DOUBLE, v, err);
		case BFI_ROW_BYTES: return step_flat(run, *s, BFI_ROW_BYTES, v, err);
		case BFI_ROW_DECIMAL64: return step_flat(run, *s, BFI_ROW_DECIMAL64, v, err);
		case BFI_ROW_RECORD:
		case BFI_ROW_ARRAY: return step_nested(a, run, s, v, err);
		default: return step_flat(run, *s, s->code, v, err);
	}
}

static BfStatus
decode_run(const BfAvroDecoder *d, const BfView *values, int32_t n, BfBatch *batch, BfError *err)
{
	BfStatus status = BF_OK;
	Run run;

	BF_ASSERT(n > 0 && n <= RUN_ROWS);
	run.values = values;
	run.first = batch->n_rows;
	run.n = n;
	for (int32_t i = 0; i < n; i++)
		run.at[i] = values[i].ptr;
	for (int32_t i = 0; i < d->n_steps; i++)
	{
		const Step *s = &d->steps[i];
		int32_t good = s->column < 0 ? step(d->arena, &run, s, NULL, err)
									 : step(d->arena, &run, s, &batch->cols[s->column], err);

		if (good < run.n)
			status = bf_error_column(err, s->name);
		run.n = good;
	}
	if (d->stops_early)
	{
		batch->n_rows += run.n;
		return status;
	}
	for (int32_t i = 0; i < run.n; i++, batch->n_rows++)
	{
		BfCursor c = cursor_of(&run, i);

		BF_DATA(err, bf_cursor_left(&c) == 0, bf_cursor_offset(&c), "row has %zu bytes too many",
				bf_cursor_left(&c));
	}
	return status;
}

BfStatus
bf_avro_decode_rows(BfAvroDecoder *d, const BfView *values, int32_t n, BfBatch *batch, BfError *err)
{
	BfStatus status = BF_OK;

	BF_NEVER(err, batch->n_cols != d->n_columns || n < 0 || n > BF_BATCH_ROWS - batch->n_rows);
	for (int32_t i = 0; i < d->n_columns; i++)
	{
		BF_NEVER(err, !bf_type_equal(batch->cols[i].type, d->types[i]));
		if (batch->n_rows == 0)
		{
			bf_vector_restore(&batch->cols[i]);
			if (batch->cols[i].n_children == 0)
				batch->cols[i].validity = NULL;
		}
	}
	BF_TRY(bf_check_cancel(d->host, err));
	for (int32_t i = 0; i < n && status == BF_OK; i += RUN_ROWS)
		status = decode_run(d, values + i, n - i < RUN_ROWS ? n - i : RUN_ROWS, batch, err);
	for (int32_t i = 0; i < d->n_columns; i++)
		bf_fill_end(&batch->cols[i], batch->n_rows);
	return status;
}
