/*
 * pg/scan/lanes.c: see lanes.h.
 */
#include "pg/scan/lanes.h"

#include "catalog/pg_type.h"
#include "common/int.h"
#include "datatype/timestamp.h"
#include "utils/memutils.h"

#include "pg/scan/internal.h"
#include "pg/server/error.h"

#define KIND(k) (UINT64CONST(1) << BF_KIND_##k)
#define INTEGERS                                                                         \
	(KIND(INT8) | KIND(INT16) | KIND(INT32) | KIND(INT64) | KIND(UINT8) | KIND(UINT16) | \
	 KIND(UINT32))
#define BYTES (KIND(STRING) | KIND(JSON) | KIND(ENUM) | KIND(BINARY))
#define UNIX_DAY ((int64) UNIX_EPOCH_JDATE - POSTGRES_EPOCH_JDATE)

/* Conversions that add a constant at most, as long as the result is in range. */
typedef struct Direct
{
	Oid type;
	uint64 kinds;
	int64 low;
	int64 high;
	int64 plus;
} Direct;

static const Direct directs[] = {
	{BOOLOID, KIND(BOOL), 0, 1},
	{INT2OID, INTEGERS, PG_INT16_MIN, PG_INT16_MAX},
	{INT4OID, INTEGERS, PG_INT32_MIN, PG_INT32_MAX},
	{INT8OID, INTEGERS, PG_INT64_MIN, PG_INT64_MAX},
	{NUMERICOID, KIND(DECIMAL), PG_INT64_MIN, PG_INT64_MAX},
	{DATEOID, KIND(DATE), -POSTGRES_EPOCH_JDATE, DATE_END_JULIAN - POSTGRES_EPOCH_JDATE - 1,
	 UNIX_DAY},
	{TIMEOID, KIND(TIME), 0, USECS_PER_DAY},
	{TIMESTAMPOID, KIND(TIMESTAMP), MIN_TIMESTAMP, END_TIMESTAMP - 1, (UNIX_DAY * USECS_PER_DAY)},
	{TIMESTAMPTZOID, KIND(TIMESTAMPTZ), MIN_TIMESTAMP, END_TIMESTAMP - 1,
	 (UNIX_DAY * USECS_PER_DAY)},
	{FLOAT4OID, KIND(FLOAT32)},
	{FLOAT8OID, KIND(FLOAT32) | KIND(FLOAT64)},
	{TEXTOID, BYTES},
	{VARCHAROID, BYTES},
	{BYTEAOID, BYTES},
	{UUIDOID, KIND(UUID)},
};

typedef struct Input
{
	BifangColumn *column;
	BifangForm form;
	BfLaneRoom room;
	/* The dictionary that came last. Readers count their epochs each for itself. */
	int64 unit;
	const BfVector *dict;
	uint64 dict_epoch;
	uint64 epoch;
	bool dict_plain;
} Input;

struct BifangLanes
{
	BifangScan *scan;
	BfProgram *program;
	bool may_convert;
	MemoryContext batch_cxt;
	int32 n;
	Input *inputs;
	BfLane *lanes;
};

BifangLanes *
bifang_lanes_new(BifangScan *s, BifangCompiler *c, bool may_convert)
{
	BifangLanes *l = palloc(sizeof *l);
	BfError err;

	*l = (BifangLanes){s, c->program, may_convert, .n = list_length(c->inputs)};
	l->batch_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang lanes", ALLOCSET_SMALL_SIZES);
	l->inputs = palloc0(l->n * sizeof *l->inputs);
	l->lanes = palloc0(l->n * sizeof *l->lanes);
	bf_error_clear(&err);
	for (int32 i = 0; i < l->n; i++)
	{
		Input *in = &l->inputs[i];

		for (in->column = s->cols.list; in->column < s->cols.list + s->cols.n; in->column++)
			if (in->column->attnum == list_nth_int(c->inputs, i))
				break;
		if (in->column == s->cols.list + s->cols.n)
			elog(ERROR, "the scan of \"%s\" lacks a column that is computed with", s->relname);
		in->form = bifang_form(in->column->typid, in->column->typmod);
		BIFANG_CHECK(bf_lane_room(c->arena, in->form.kind, &in->room, &err), &err);
	}
	return l;
}

static const Direct *
direct_of(const BifangForm *form, BfType type)
{
	if (form->type == NUMERICOID && (form->kind != BF_LANE_INT || form->scale != type.scale ||
									 bf_type_storage(type) == BF_STORE_VIEW))
		return NULL;
	for (const Direct *d = directs; d < directs + lengthof(directs); d++)
		if (d->type == form->type && (d->kinds >> type.kind & 1) != 0)
			return d;
	return NULL;
}

bool
bifang_lane_value(const BifangForm *form, int64 value, BfType type, BfValue *out)
{
	const Direct *d = direct_of(form, type);

	*out = (BfValue){.type = type};
	if (d == NULL || pg_sub_s64_overflow(value, d->plus, &value))
		return false;
	switch (bf_type_storage(type))
	{
		case BF_STORE_I32: out->v.i32 = (int32) value; return out->v.i32 == value;
		case BF_STORE_I64: out->v.i64 = value; return true;
		case BF_STORE_I128: out->v.i128 = value; return true;
		default: return false;
	}
}

static bool
bytes_are_plain(Input *in, int64 unit, const BfVector *v, int32 n, BfLane *l)
{
	bool text = in->form.type == TEXTOID || in->form.type == VARCHAROID;

	if (l->codes == NULL)
		return !text || bifang_out_plain_texts(in->column->out, l->data.views, n);
	if (in->unit != unit || in->dict != v->dict || in->dict_epoch != v->dict_epoch)
	{
		in->unit = unit;
		in->dict = v->dict;
		in->dict_epoch = v->dict_epoch;
		in->epoch++;
		in->dict_plain =
			!text || bifang_out_plain_texts(in->column->out, l->data.views, l->n_entries);
	}
	l->epoch = in->epoch;
	return in->dict_plain;
}

static bool
load_direct(const BifangScan *s, Input *in, const BifangRows *rows, BfLane *l)
{
	const BifangColumn *c = in->column;
	const BfVector *v = c->vector < 0 ? NULL : &s->open.batch->cols[c->vector];
	const Direct *d = v == NULL || c->typid != in->form.type ? NULL : direct_of(&in->form, v->type);

	if (d == NULL || (v->form == BF_VEC_DICT && v->storage != BF_STORE_VIEW) ||
		(d->type == NUMERICOID && v->type.precision > (c->typmod - VARHDRSZ) >> 16) ||
		!bf_lane_of_vector(v, rows->list, rows->n, d->plus, &in->room, l))
		return false;
	Assert(l->kind == in->form.kind);
	if (l->kind == BF_LANE_BYTES)
		return bytes_are_plain(in, s->count.units_read, v, rows->n, l);
	return l->kind == BF_LANE_FLOAT || (l->low >= d->low && l->high <= d->high);
}

static bool
load_datums(BifangScan *s, Input *in, const BifangRows *rows, BfLane *l)
{
	BifangColumn *c = in->column;

	if (bifang_scan_rows_that_fit(s, c, rows) < rows->n)
		return false;
	bifang_scan_fill_column(s, c, rows);
	for (int32 i = 0; i < rows->n; i++)
	{
		BfCell cell;

		if (!bifang_form_cell(&in->form, (NullableDatum){c->values[i], c->isnull[i]}, &cell))
			return false;
		bf_lane_put(&in->room, in->form.kind, i, cell);
	}
	*l = bf_lane_close(&in->room, in->form.kind, rows->n);
	return true;
}

bool
bifang_lanes_load(BifangLanes *l, uint64 *rows)
{
	BifangScan *s = l->scan;
	BifangRows all = {.list = s->open.batch->selected == NULL ? NULL : s->slice.rows,
					  .n = bf_batch_n(s->open.batch)};
	MemoryContext old = MemoryContextSwitchTo(l->batch_cxt);
	bool loaded = true;

	Assert(s->slice.at == 0);
	MemoryContextReset(l->batch_cxt);
	for (int32 i = 0; loaded && i < l->n; i++)
		loaded = load_direct(s, &l->inputs[i], &all, &l->lanes[i]) ||
				 (l->may_convert && load_datums(s, &l->inputs[i], &all, &l->lanes[i]));
	MemoryContextSwitchTo(old);
	bf_bits_first(rows, all.n, BF_VALIDITY_WORDS);
	bf_program_begin(l->program, l->lanes, all.n);
	return loaded;
}
