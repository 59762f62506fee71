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
		d->types[i] = bf_vector_type(writer->fields[columns[i]].type);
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

/* The cursor's functions once more, inlined: they are called for every nested value. */
static INLINED BfStatus
take(BfCursor *c, size_t n, const uint8_t **p, BfError *err)
{
	if (BF_UNLIKELY(n > bf_cursor_left(c)))
	{
		(void) !bf_cursor_short(c, n, err);
		return BF_ERR_CORRUPT;
	}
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
	const uint8_t *p;

	BF_TRY(take(c, 1, &p, err));
	*v = *p;
	return BF_OK;
}

/* The long that begins a word: lower seven bits of its bytes are pushed together, pair by pair.
 * Returns its length; 0: it does not end there. */
static INLINED size_t
long_in_word(uint64_t word, int64_t *v)
{
	uint64_t ends = ~word & UINT64_C(0x8080808080808080);

	word &= UINT64_C(0x7f7f7f7f7f7f7f7f) & (ends ^ (ends - 1));
	word -= (word & UINT64_C(0x7f007f007f007f00)) >> 1;
	word = (word & UINT64_C(0x00003fff00003fff)) | (word & UINT64_C(0x3fff00003fff0000)) >> 2;
	*v = bf_unzigzag((uint32_t) word | word >> 32 << 28);
	return BF_LIKELY(ends != 0) ? (unsigned) __builtin_ctzll(ends) / 8 + 1 : 0;
}

static INLINED BfStatus
read_long(BfCursor *c, int64_t *v, BfError *err)
{
	size_t n = bf_cursor_left(c) >= 8 ? long_in_word(bf_load64le(c->pos), v) : 0;

	c->pos += n;
	return n > 0 ? BF_OK : bf_cursor_varint(c, v, err);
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
	const uint8_t *p;
	bf_i128 v;

	BF_ASSERT(s->size >= 1 && s->size <= (int32_t) sizeof v);
	BF_TRY(take(c, (size_t) s->size, &p, err));
	v = (int8_t) p[0];
	for (int32_t i = 1; i < s->size; i++)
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
	const uint8_t *end[RUN_ROWS];
	int32_t first; /* in the batch */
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

/* long_in_word for most numbers: those of up to four bytes take half the steps. */
static INLINED size_t
number_in_word(uint64_t word, int64_t *v)
{
	uint32_t half = (uint32_t) word;
	uint32_t ends = ~half & 0x80808080;

	if (ends == 0)
		return long_in_word(word, v);
	half &= 0x7f7f7f7f & (ends ^ (ends - 1));
	half -= (half & 0x7f007f00) >> 1;
	*v = bf_unzigzag(half - (half >> 16) * 0xc000);
	return (unsigned) __builtin_ctz(ends) / 8 + 1;
}

/* Of a row that has eight bytes or more, of which so many are left from p on. */
static INLINED uint64_t
word_at(const uint8_t *p, ptrdiff_t left)
{
	return BF_LIKELY(left >= 8) ? bf_load64le(p) : bf_load64le(p + left - 8) >> (64 - 8 * left);
}

/* A value that begins a word, into values[i] unless that is NULL. Returns its length; 0: it is rare
 * or damaged, and left to store_value and skip_value. */
static INLINED size_t
usual_value(uint64_t word, const Step *s, void *values, size_t i)
{
	size_t length = s->code == BFI_ROW_DOUBLE ? 8 : (size_t) s->size;
	int64_t v = (int64_t) word;

	if (s->code == BFI_ROW_DECIMAL64)
		v = (int64_t) __builtin_bswap64(word) >> (64 - 8 * length);
	else if (s->code != BFI_ROW_DOUBLE)
		length = values != NULL ? number_in_word(word, &v) : long_in_word(word, &v);
	if (values == NULL)
		return length;
	if (s->code == BFI_ROW_INT)
	{
		((int32_t *) values)[i] = (int32_t) v;
		return v == (int32_t) v ? length : 0;
	}
	memcpy((int64_t *) values + i, &v, sizeof v);
	return s->code != BFI_ROW_DECIMAL64 || (v < (int64_t) s->limit && v > -(int64_t) s->limit)
			   ? length
			   : 0;
}

/* The same for bytes whose length takes one. */
static INLINED size_t
usual_bytes(const uint8_t *p, BfView *values, size_t i)
{
	const uint32_t doubled = *p;

	if (values != NULL)
		values[i] = (BfView){p + 1, doubled / 2};
	return BF_LIKELY((doubled & 0x81) == 0) ? 1 + doubled / 2 : 0;
}

/* Rows from `first` on, up to the first whose field is not usual, which is returned. It calls
 * nothing, so all stays in registers; constants for `code` and `optional` make a loop for them. */
static INLINED int32_t
usual_rows(Run *run, int32_t first, Step s, BfiRowCode code, bool optional, void *values)
{
	const size_t n = (size_t) run->n;
	size_t i = (size_t) first;

	s.code = code;
	for (; i < n; i++)
	{
		const uint8_t *p = run->at[i];
		const ptrdiff_t left = run->end[i] - p - optional;
		size_t length;

		if (BF_UNLIKELY((left < 8 && (left < 1 || run->values[i].len < 8)) ||
						(optional && *p != 2)))
			break;
		p += optional;
		length = code == BFI_ROW_BYTES ? usual_bytes(p, values, i)
									   : usual_value(word_at(p, left), &s, values, i);
		if (BF_UNLIKELY(length - 1 >= (size_t) left))
			break;
		run->at[i] = p + length;
	}
	return (int32_t) i;
}

static INLINED int32_t
usual_type(Run *run, int32_t i, const Step *s, BfiRowCode code, void *values)
{
	if (values == NULL)
		return s->optional ? usual_rows(run, i, *s, code, true, NULL)
						   : usual_rows(run, i, *s, code, false, NULL);
	return s->optional ? usual_rows(run, i, *s, code, true, values)
					   : usual_rows(run, i, *s, code, false, values);
}

static __attribute__((noinline)) int32_t
usual_step(Run *run, int32_t i, const Step *s, void *values)
{
	switch (s->code)
	{
		case BFI_ROW_INT: return usual_type(run, i, s, BFI_ROW_INT, values);
		case BFI_ROW_LONG: return usual_type(run, i, s, BFI_ROW_LONG, values);
		case BFI_ROW_DOUBLE: return usual_type(run, i, s, BFI_ROW_DOUBLE, values);
		case BFI_ROW_BYTES: return usual_type(run, i, s, BFI_ROW_BYTES, values);
		case BFI_ROW_DECIMAL64: return usual_type(run, i, s, BFI_ROW_DECIMAL64, values);
		default: return i;
	}
}

/* These return how many rows are good. */
static int32_t
step_flat(Run *run, const Step *s, BfVector *v, BfError *err)
{
	void *values = v == NULL || s->code == BFI_ROW_NULL
					   ? NULL
					   : v->data.u8 + (size_t) run->first * bf_storage_size(v->storage);

	for (int32_t i = 0; (i = usual_step(run, i, s, values)) < run->n; i++)
	{
		BfCursor c = cursor_of(run, i);

		if (decode_field(&c, s, v, run->first + i, err) != BF_OK)
			return i;
		run->at[i] = c.pos;
	}
	return run->n;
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

static bool
has_no_null(const Run *run, const Step *s)
{
	for (int32_t i = 0; s->optional && i < run->n; i++)
		if (run->at[i] == run->end[i] || *run->at[i] != 2)
			return false;
	return true;
}

static void
set_valid(const Run *run, BfVector *v)
{
	BF_ASSERT(v->validity == v->own_validity && run->first + run->n <= v->capacity);
	for (int32_t i = 0; i < run->n; i++)
		bf_validity_set(v->validity, run->first + i, true);
}

static int32_t step(BfArena *a, Run *run, const Step *s, BfVector *v, BfError *err);

/* Of a struct that all rows have, the members are fields like any other. */
static int32_t
step_members(BfArena *a, Run *run, const Step *s, BfVector *v, BfError *err)
{
	const int32_t all = run->n;
	int32_t good;

	for (int32_t i = 0; i < all; i++)
		run->at[i] += s->optional;
	if (v != NULL)
		set_valid(run, v);
	for (int32_t i = 0; i < s->n_parts; i++)
	{
		BfVector *member = v != NULL ? &v->children[i] : NULL;

		if (member != NULL)
			set_valid(run, member);
		run->n = step(a, run, &s->parts[i], member, err);
	}
	good = run->n;
	run->n = all;
	return good;
}

static int32_t
step(BfArena *a, Run *run, const Step *s, BfVector *v, BfError *err)
{
	if (s->code != BFI_ROW_RECORD && s->code != BFI_ROW_ARRAY)
		return step_flat(run, s, v, err);
	return s->code == BFI_ROW_RECORD && has_no_null(run, s) ? step_members(a, run, s, v, err)
															: step_nested(a, run, s, v, err);
}

static BfStatus
decode_run(const BfAvroDecoder *d, const BfView *values, int32_t n, BfBatch *batch, BfError *err)
{
	BfStatus status = BF_OK;
	int32_t whole = 0;
	Run run;

	BF_ASSERT(n > 0 && n <= RUN_ROWS);
	run.values = values;
	run.first = batch->n_rows;
	run.n = n;
	for (int32_t i = 0; i < n; i++)
	{
		run.at[i] = values[i].ptr;
		run.end[i] = bf_cursor(values[i].ptr, values[i].len, 0).end;
	}
	for (int32_t i = 0; i < d->n_steps; i++)
	{
		const Step *s = &d->steps[i];
		int32_t good = step(d->arena, &run, s, s->column < 0 ? NULL : &batch->cols[s->column], err);

		if (good < run.n)
			status = bf_error_column(err, s->name);
		run.n = good;
	}
	if (d->stops_early)
	{
		batch->n_rows += run.n;
		return status;
	}
	while (whole < run.n && run.at[whole] == run.end[whole])
		whole++;
	batch->n_rows += whole;
	BF_DATA(err, whole == run.n, run.at[whole] - values[whole].ptr, "row has %zu bytes too many",
			(size_t) (run.end[whole] - run.at[whole]));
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
