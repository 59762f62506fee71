/*
 * pg/scan/read/lanes.c: see lanes.h.
 */
#include "pg/scan/read/lanes.h"

#include "catalog/pg_type.h"
#include "common/int.h"
#include "datatype/timestamp.h"
#include "mb/pg_wchar.h"
#include "utils/memutils.h"

#include "pg/scan/read/internal.h"
#include "pg/server/error.h"

#define KIND(k) (UINT64CONST(1) << BF_KIND_##k)
#define INTEGERS                                                                         \
	(KIND(INT8) | KIND(INT16) | KIND(INT32) | KIND(INT64) | KIND(UINT8) | KIND(UINT16) | \
	 KIND(UINT32))
#define BYTES (KIND(STRING) | KIND(JSON) | KIND(ENUM) | KIND(BINARY))
#define UNIX_DAY ((int64) UNIX_EPOCH_JDATE - POSTGRES_EPOCH_JDATE)

/* Conversions that add a constant at most, as long as the result is in range. */
static const struct
{
	Oid type;
	BfFeedRule rule;
} directs[] = {
	{BOOLOID, {KIND(BOOL), 0, 1}},
	{INT2OID, {INTEGERS, PG_INT16_MIN, PG_INT16_MAX}},
	{INT4OID, {INTEGERS, PG_INT32_MIN, PG_INT32_MAX}},
	{INT8OID, {INTEGERS, PG_INT64_MIN, PG_INT64_MAX}},
	{NUMERICOID, {KIND(DECIMAL), PG_INT64_MIN, PG_INT64_MAX}},
	{DATEOID,
	 {KIND(DATE), -POSTGRES_EPOCH_JDATE, DATE_END_JULIAN - POSTGRES_EPOCH_JDATE - 1, UNIX_DAY}},
	{TIMEOID, {KIND(TIME), 0, USECS_PER_DAY}},
	{TIMESTAMPOID, {KIND(TIMESTAMP), MIN_TIMESTAMP, END_TIMESTAMP - 1, (UNIX_DAY * USECS_PER_DAY)}},
	{TIMESTAMPTZOID,
	 {KIND(TIMESTAMPTZ), MIN_TIMESTAMP, END_TIMESTAMP - 1, (UNIX_DAY * USECS_PER_DAY)}},
	{FLOAT4OID, {KIND(FLOAT32)}},
	{FLOAT8OID, {KIND(FLOAT32) | KIND(FLOAT64)}},
	{TEXTOID, {BYTES, .bytes = BF_FEED_UTF8}},
	{VARCHAROID, {BYTES, .bytes = BF_FEED_UTF8}},
	{BYTEAOID, {BYTES}},
	{UUIDOID, {KIND(UUID)}},
};

typedef struct Input
{
	BifangColumn *column;
	BifangForm form;
} Input;

struct BifangLanes
{
	BifangScan *scan;
	BifangCompiler *compiler;
	bool may_convert;
	MemoryContext batch_cxt;
	Input *inputs;
	BfFeed *feed; /* NULL until the first batch */
};

static BfFeedRule
rule_of_form(const BifangForm *form)
{
	BfFeedRule rule = {0};

	for (size_t i = 0; i < lengthof(directs); i++)
		if (directs[i].type == form->type &&
			(form->type != NUMERICOID || form->kind == BF_LANE_INT))
			rule = directs[i].rule;
	rule.kind = form->kind;
	rule.scale = form->scale;
	rule.precision_max = PG_INT32_MAX;
	return rule;
}

BfFeedRule
bifang_lane_rule(const BifangColumn *c)
{
	BifangForm form = bifang_form(c->typid, c->typmod);
	BfFeedRule rule = rule_of_form(&form);

	if (c->vector < 0 || c->typid != form.type)
		rule.kinds = 0;
	if (rule.bytes == BF_FEED_UTF8 && GetDatabaseEncoding() != PG_UTF8)
		rule.bytes = BF_FEED_ASCII;
	rule.vector = c->vector;
	rule.precision_max = (c->typmod - VARHDRSZ) >> 16;
	rule.text_bytes_max = (c->typmod >= VARHDRSZ ? (uint32) c->typmod : MaxAllocSize) - VARHDRSZ;
	return rule;
}

bool
bifang_lane_value(const BifangForm *form, int64 value, BfType type, BfValue *out)
{
	BfFeedRule rule = rule_of_form(form);

	*out = (BfValue){.type = type};
	if (!bf_feed_takes(&rule, type) || pg_sub_s64_overflow(value, rule.plus, &value))
		return false;
	switch (bf_type_storage(type))
	{
		case BF_STORE_I32: out->v.i32 = (int32) value; return out->v.i32 == value;
		case BF_STORE_I64: out->v.i64 = value; return true;
		case BF_STORE_I128: out->v.i128 = value; return true;
		default: return false;
	}
}

BifangLanes *
bifang_lanes_new(BifangScan *s, BifangCompiler *c, bool may_convert)
{
	BifangLanes *l = palloc(sizeof *l);

	*l = (BifangLanes){s, c, may_convert};
	l->batch_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang lanes", ALLOCSET_SMALL_SIZES);
	l->inputs = palloc(list_length(c->inputs) * sizeof *l->inputs);
	for (int32 i = 0; i < list_length(c->inputs); i++)
	{
		Input *in = &l->inputs[i];

		in->column = bifang_scan_column(s, (AttrNumber) list_nth_int(c->inputs, i));
		if (in->column == NULL)
			elog(ERROR, "the scan of \"%s\" lacks a column that is computed with", s->relname);
		in->form = bifang_form(in->column->typid, in->column->typmod);
	}
	return l;
}

BfFeedRule *
bifang_lanes_rules(const BifangLanes *l)
{
	int32 n = list_length(l->compiler->inputs);
	BfFeedRule *rules = palloc(n * sizeof *rules);

	Assert(l->scan->cols.bound);
	for (int32 i = 0; i < n; i++)
		rules[i] = bifang_lane_rule(l->inputs[i].column);
	return rules;
}

static bool
load_datums(BifangLanes *l, int32 input)
{
	const Input *in = &l->inputs[input];
	BifangColumn *c = in->column;
	BfLaneRoom *room = &l->feed->inputs[input].room;
	BifangRows rows = {.list = l->feed->list, .n = l->feed->n};

	if (bifang_scan_rows_that_fit(l->scan, c, &rows) < rows.n)
		return false;
	bifang_scan_fill_column(l->scan, c, &rows);
	for (int32 i = 0; i < rows.n; i++)
	{
		BfCell cell;

		if (!bifang_form_cell(&in->form, (NullableDatum){c->values[i], c->isnull[i]}, &cell))
			return false;
		bf_lane_put(room, in->form.kind, i, cell);
	}
	l->feed->lanes[input] = bf_lane_close(room, in->form.kind, rows.n);
	return true;
}

BfFeed *
bifang_lanes_load(BifangLanes *l)
{
	const BfBatch *b = l->scan->open.batch;
	MemoryContext old;
	const BifangCompiler *c = l->compiler;
	bool loaded = true;
	BfError err;

	Assert(l->scan->slice.at == 0);
	if (l->feed == NULL)
		BIFANG_CHECK(bf_feed_new(c->arena, c->program, bifang_lanes_rules(l),
								 list_length(c->inputs), &l->feed, &err),
					 &err);
	if (bf_feed_batch(l->feed, b, l->scan->count.units_read))
		return l->feed;
	old = MemoryContextSwitchTo(l->batch_cxt);
	MemoryContextReset(l->batch_cxt);
	bf_feed_begin(l->feed, b, l->scan->count.units_read);
	for (int32 i = 0; loaded && i < l->feed->n_inputs; i++)
		loaded = bf_feed_load(l->feed, b, i) || (l->may_convert && load_datums(l, i));
	MemoryContextSwitchTo(old);
	return loaded ? l->feed : NULL;
}
