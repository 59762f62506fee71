/*
 * read/flat/copy_block.c: see copy_block.h.
 */
#include "read/flat/copy_block.h"

#include "kernels/kernels.h"
#include "read/flat/internal.h"
#include "read/flat/plain.h"

#define UUID_TEXT_BYTES 36

/* ---- records ---- */

static BfiDialect
dialect_of(const BfCopyFormat *f)
{
	return (BfiDialect){f->delimiter, f->quote, f->escape, .strict = true};
}

static uint32_t
count_bytes(BfView text, uint8_t byte)
{
	uint32_t n = 0, at = 0;

	for (; at + 128 <= text.len; at += 128)
	{
		uint8_t some = 0;

		for (const uint8_t *p = text.ptr + at; p < text.ptr + at + 128; p++)
			some = (uint8_t) (some + (*p == byte));
		n += some;
	}
	for (; at < text.len; at++)
		n += text.ptr[at] == byte;
	return n;
}

int64_t
bf_copy_lines(const BfCopyFormat *f, BfView text, bool is_first_record)
{
	if (is_first_record)
		return count_bytes(text, '\r') + !f->has_returns;
	return count_bytes(text, f->has_returns ? '\r' : '\n');
}

/* Splits the record at r->start, and returns where the next begins. NULL: it is not taken. */
static inline const uint8_t *
split_record(const BfCopyFormat *f, const BfiTextInput *in, BfiRecord *r)
{
	const BfiDialect dialect = dialect_of(f);

	if ((r->start[0] == '\\' && r->start[1] == '.') ||
		bfi_csv_split(&dialect, in, r) != BFI_SPLIT_DONE)
		return NULL;
	if (r->end == in->end)
		return r->end;
	if (!f->has_returns)
		return *r->end == '\n' ? r->end + 1 : NULL;
	return in->end - r->end >= 2 && r->end[0] == '\r' && r->end[1] == '\n' ? r->end + 2 : NULL;
}

/* The splitter stores no more cells than a record has bytes, plus one. */
static BfiCell *
new_cells(BfArena *a, BfView text)
{
	return bf_arena_alloc(a, BF_MIN((size_t) text.len + 1, BFI_CELLS_MAX) * sizeof(BfiCell));
}

static BfiTextInput
input_of(BfView text)
{
	return (BfiTextInput){text.ptr, text.ptr + text.len, .at_end = true};
}

uint32_t
bf_copy_first_record(BfArena *a, BfCopyFormat *f, BfView text)
{
	const BfArenaMark mark = bf_arena_mark(a);
	const BfiTextInput in = input_of(text);
	BfiRecord r = {.start = text.ptr, .cells = new_cells(a, text)};
	const uint8_t *next = NULL;

	for (int i = 0; i < 2 && next == NULL && r.cells != NULL && text.len > 0; i++)
	{
		f->has_returns = i > 0;
		next = split_record(f, &in, &r);
	}
	bf_arena_rewind(a, mark);
	if (next == NULL || next == r.end ||
		!bf_kernels()->is_text(text.ptr, (size_t) (next - text.ptr)))
		return 0;
	return (uint32_t) (next - text.ptr);
}

static bool
is_escaped(const BfCopyFormat *f, BfView text, uint32_t at)
{
	uint32_t n = 0;

	while (f->escape != f->quote && n < at && text.ptr[at - n - 1] == f->escape)
		n++;
	return n % 2 != 0;
}

/* A line end lies between records if an even number of quotes come before it. */
uint32_t
bf_copy_cut(const BfCopyFormat *f, BfView text)
{
	uint32_t n_quotes = count_bytes(text, f->quote);
	uint32_t len = text.len;

	for (uint32_t at = 0; f->escape != f->quote && n_quotes > 0 && at < text.len; at++)
		n_quotes -= text.ptr[at] == f->quote && is_escaped(f, text, at);
	for (; len > 0 && (text.ptr[len - 1] != '\n' || n_quotes % 2 != 0); len--)
		n_quotes -= text.ptr[len - 1] == f->quote && !is_escaped(f, text, len - 1);
	return len;
}

BfView
bf_copy_record(const BfCopyFormat *f, const BfCopyBlock *b, int32_t row)
{
	BfView record = {b->text.ptr + b->starts[row], b->starts[row + 1] - b->starts[row]};

	if (record.ptr[record.len - 1] == '\n')
		record.len -= 1U + f->has_returns;
	return record;
}

/* ---- values ---- */

static inline bool
is_null(const BfCopyFormat *f, const BfiCell *c)
{
	return c->len == f->null.len && !c->quoted && memcmp(c->ptr, f->null.ptr, c->len) == 0;
}

/* Is it a number as PostgreSQL prints a numeric? */
static bool
is_printed_number(BfView text)
{
	const uint8_t *first = text.ptr + (text.len > 0 && *text.ptr == '-');
	BfiPlainNumber n;

	return bfi_plain_number(text, '.', &n) &&
		   (*first != '0' || first + 1 == text.ptr + text.len || first[1] == '.');
}

static inline bool
put_time(const BfCopyFormat *f, const BfCopyField *field, BfView text, BfVector *v, int32_t row)
{
	BfiPlainTime t;

	if (!bfi_plain_time(text, &t) || (!f->knows_z && text.ptr[text.len - 1] == 'Z'))
		return false;
	if (v->type.kind == BF_KIND_DATE)
	{
		v->data.i32[row] = t.days;
		return true;
	}
	v->data.i64[row] = v->type.kind == BF_KIND_TIMESTAMP ? t.local_us
					   : t.has_zone ? t.local_us - t.offset_s * BFI_PLAIN_SECOND_US
									: bf_clock_to_utc(f->clock, t.local_us);
	return field->time_unit_us == 1 || t.local_us % field->time_unit_us == 0;
}

static bool
put_uuid(BfArena *a, BfView text, BfVector *v, int32_t row)
{
	uint8_t *room = text.len == UUID_TEXT_BYTES ? bf_arena_alloc(a, text.len) : NULL;

	return room != NULL && bfi_value_scalar(text, true, (BfiTimeRules){0}, room, v, row);
}

static inline bool
put_value(const BfCopyFormat *f, BfCopyBlock *b, int32_t i, int32_t row)
{
	const BfCopyField *field = &f->fields[i];
	BfVector *v = &b->columns[i].values;
	BfView text = {b->cells[i].ptr, b->cells[i].len};
	BfiPlainNumber n;

	if (BF_UNLIKELY(b->cells[i].escaped))
	{
		const BfiDialect dialect = dialect_of(f);
		BfError ignored;

		if (field->type.kind != BF_KIND_STRING ||
			bfi_cell_text(b->arena, &dialect, &b->cells[i], &text, &ignored) != BF_OK)
			return false;
	}
	switch (field->type.kind)
	{
		case BF_KIND_NULL: return false;
		case BF_KIND_STRING:
			v->data.view[row] = text;
			return field->is_numeric ? is_printed_number(text) : text.len <= field->bytes_max;
		case BF_KIND_BOOL: return bfi_plain_boolean(text, &v->data.u8[row]);
		case BF_KIND_UUID: return put_uuid(b->arena, text, v, row);
		case BF_KIND_DATE:
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ: return put_time(f, field, text, v, row);
		default: return bfi_plain_number(text, '.', &n) && bfi_plain_store_number(n, v, row);
	}
}

static inline void
put_row(const BfCopyFormat *f, BfCopyBlock *b, int32_t row)
{
	bool has_left = false;

	for (int32_t i = 0; i < f->n_fields; i++)
	{
		BfCopyState state;

		if (is_null(f, &b->cells[i]))
			state = f->fields[i].leaves_nulls ? BF_COPY_LEFT : BF_COPY_NULL;
		else
			state = put_value(f, b, i, row) ? BF_COPY_VALUE : BF_COPY_LEFT;
		b->columns[i].states[row] = state;
		has_left |= state == BF_COPY_LEFT;
	}
	b->has_left[row] = has_left;
}

/* ---- blocks ---- */

/* Each row has a line, and a byte for each field. So the memory is bounded by the text's length. */
static BfStatus
make_room(const BfCopyFormat *f, BfCopyBlock *b, BfError *err)
{
	const uint32_t n = BF_MIN(count_bytes(b->text, '\n'), b->text.len / (uint32_t) f->n_fields) + 1;

	BF_TRY_PTR(b->arena, b->cells, new_cells(b->arena, b->text), err);
	BF_NEW_RAW(b->arena, b->starts, n + 1, err);
	BF_NEW_RAW(b->arena, b->has_left, n, err);
	BF_NEW_RAW(b->arena, b->columns, f->n_fields, err);
	for (int32_t i = 0; i < f->n_fields; i++)
	{
		BfVector *v = &b->columns[i].values;

		*v = (BfVector){.type = f->fields[i].type,
						.storage = bf_type_storage(f->fields[i].type),
						.capacity = (int32_t) n};
		BF_NEW_RAW(b->arena, b->columns[i].states, n, err);
		if (v->type.kind != BF_KIND_NULL)
			BF_NEW(b->arena, v->data.u8, (size_t) n * bf_storage_size(v->storage), err);
	}
	return BF_OK;
}

uint32_t
bf_copy_parse(const BfCopyFormat *f, BfCopyBlock *b)
{
	const BfiTextInput in = input_of(b->text);
	BfiRecord r = {.start = b->text.ptr};
	const uint8_t *next;
	BfError ignored;
	int32_t n = 0;

	bf_arena_reset(b->arena);
	b->n_lines = b->n_rows = 0;
	if (!bf_kernels()->is_text(b->text.ptr, b->text.len) || make_room(f, b, &ignored) != BF_OK)
		return 0;
	r.cells = b->cells;
	for (; r.start < in.end && (next = split_record(f, &in, &r)) != NULL && r.n == f->n_fields;
		 r.start = next)
	{
		b->starts[n] = (uint32_t) (r.start - b->text.ptr);
		put_row(f, b, n++);
	}
	b->n_rows = n;
	b->starts[n] = (uint32_t) (r.start - b->text.ptr);
	b->n_lines = bf_copy_lines(f, (BfView){b->text.ptr, b->starts[n]}, false);
	return b->starts[n];
}

BfStatus
bf_copy_texts(const BfCopyFormat *f, BfCopyBlock *b, int32_t row, BfView *texts, BfError *err)
{
	const BfiDialect dialect = dialect_of(f);
	const BfiTextInput in = input_of(b->text);
	BfiRecord r = {.start = b->text.ptr + b->starts[row], .cells = b->cells};

	BF_NEVER(err, split_record(f, &in, &r) == NULL || r.n != f->n_fields);
	for (int32_t i = 0; i < f->n_fields; i++)
		if (is_null(f, &b->cells[i]))
			texts[i] = (BfView){0};
		else
			BF_TRY(bfi_cell_text(b->arena, &dialect, &b->cells[i], &texts[i], err));
	return BF_OK;
}

static BfStatus
append_texts(const BfCopyColumn *from, const BfCopyRows *rows, BfView *to, BfError *err)
{
	const BfCopyState *states = from->states + rows->first;
	const BfView *texts = from->values.data.view + rows->first;
	size_t bytes = 0;
	uint8_t *room;

	for (int32_t i = 0; i < rows->n; i++)
		bytes += states[i] == BF_COPY_VALUE ? texts[i].len : 0;
	BF_NEW_RAW(rows->bytes, room, bytes, err);
	for (int32_t i = 0; i < rows->n; room += to[i++].len)
		to[i] = states[i] == BF_COPY_VALUE
					? (BfView){memcpy(room, texts[i].ptr, texts[i].len), texts[i].len}
					: (BfView){0};
	return BF_OK;
}

BfStatus
bf_copy_append(const BfCopyColumn *from, const BfCopyRows *rows, BfVector *to, BfError *err)
{
	const BfCopyState *states = from->states + rows->first;
	const size_t size = bf_storage_size(to->storage);

	BF_ASSERT(to->storage == from->values.storage && rows->at + rows->n <= to->capacity);
	for (int32_t i = 0, n; i < rows->n; i += n)
	{
		const int32_t shift = (rows->at + i) % 64;
		uint64_t *word = &to->validity[(rows->at + i) / 64];
		uint64_t valid = 0;

		n = BF_MIN(rows->n - i, 64 - shift);
		for (int32_t k = 0; k < n; k++)
			valid |= (uint64_t) (states[i + k] == BF_COPY_VALUE) << k;
		*word = (*word & ((UINT64_C(1) << shift) - 1)) | valid << shift;
	}
	if (to->storage == BF_STORE_VIEW)
		return append_texts(from, rows, to->data.view + rows->at, err);
	memcpy(to->data.u8 + (size_t) rows->at * size,
		   from->values.data.u8 + (size_t) rows->first * size, (size_t) rows->n * size);
	return BF_OK;
}
