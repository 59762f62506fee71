/*
 * pg/scan/read/lanes.c: columns of a scan's batch as lanes, for the rows that count.
 *
 * A lane has the values that the executor would see. Mostly they are taken straight from the
 * vector; where a conversion has more to do (another type or encoding, a domain, a value that does
 * not fit) they go through their Datums, with the errors of that.
 */
#include "pg/scan/read/internal.h"

#include "catalog/pg_type.h"
#include "datatype/timestamp.h"
#include "mb/pg_wchar.h"
#include "utils/date.h"
#include "utils/memutils.h"

#include "pg/server/settings.h"

#include "pg/server/error.h"
#include "utils/lsyscache.h"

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

struct BifangLanes
{
	BifangScan *scan;
	BfFeed *feed;
};

BfFeedRule
bifang_lane_rule_of_form(const BifangForm *form)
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

static void
take_lists(Oid type, int32 typmod, BfFeedRule *rule)
{
	if (type != INT4ARRAYOID && type != INT8ARRAYOID && type != FLOAT8ARRAYOID &&
		type != UUIDARRAYOID &&
		!((type == TEXTARRAYOID || type == VARCHARARRAYOID) && typmod < 0 &&
		  GetDatabaseEncoding() == PG_UTF8))
		return;
	rule->kinds = KIND(LIST);
	rule->bytes = BF_FEED_ARRAY;
	rule->array = bifang_array_layout(get_element_type(type));
}

/* An interval with a precision would be rounded. */
static void
take_texts(Oid type, int32 typmod, BfFeedRule *rule)
{
	rule->parse = type == INETOID					  ? bf_parse_inet
				  : type == CIDROID					  ? bf_parse_cidr
				  : type == MACADDROID				  ? bf_parse_macaddr
				  : type == INTERVALOID && typmod < 0 ? bf_parse_interval
													  : NULL;
	if (rule->parse == NULL)
		return;
	rule->kinds = KIND(STRING);
	rule->bytes = BF_FEED_PARSED;
}

BfFeedRule
bifang_lane_rule(const BifangColumn *c)
{
	BifangForm form = bifang_form(c->typid, c->typmod);
	BfFeedRule rule = bifang_lane_rule_of_form(&form);

	if (form.type == NUMERICOID && form.kind == BF_LANE_BYTES)
		rule = bf_feed_numeric_rule(c->typmod);
	else
		rule.precision_max = (c->typmod - VARHDRSZ) >> 16;
	take_lists(form.type, c->typmod, &rule);
	if (bifang_enable_parse_once)
		take_texts(form.type, c->typmod, &rule);
	rule.by_text = bifang_enable_parse_once && c->vector >= 0 && !bifang_form_is_scaled(&form) &&
				   form.type != JSONBOID;
	if (form.type == JSONOID && GetDatabaseEncoding() == PG_UTF8)
		rule =
			(BfFeedRule){KIND(STRING) | KIND(JSON), .bytes = BF_FEED_JSON, .kind = BF_LANE_BYTES};
	if (c->vector < 0 || c->typid != form.type || c->is_literal || c->rounds_time)
		rule.kinds = 0;
	/* The greatest number is an infinity, which takes the conversion. */
	if (c->zone != NULL && (form.type == TIMESTAMPOID || form.type == TIMESTAMPTZOID))
		rule.high = PG_INT64_MAX + rule.plus - 1;
	if (rule.bytes == BF_FEED_UTF8 && GetDatabaseEncoding() != PG_UTF8)
		rule.bytes = BF_FEED_ASCII;
	rule.vector = c->vector;
	rule.text_bytes_max = (c->typmod >= VARHDRSZ ? (uint32) c->typmod : MaxAllocSize) - VARHDRSZ;
	return rule;
}

void
bifang_lane_member_rules(const BifangColumn *c, const BfMemberTree *tree, BfFeedRule *rules)
{
	*rules = (BfFeedRule){c->vector < 0 ? 0 : KIND(STRING) | KIND(JSON), .vector = c->vector,
						  .text_bytes_max = MaxAllocSize - VARHDRSZ};
	bf_feed_member_rules(tree, rules);
}

void
bifang_lane_rules(const BifangColumn *c, const BifangField *field, BfFeedRule *rules)
{
	if (field->form.members != NULL)
	{
		bifang_lane_member_rules(c, field->form.members, rules);
		return;
	}
	*rules = bifang_lane_rule(c);
	if (!bifang_form_is_scaled(&field->form))
		return;
	rules[0].overflows = true;
	rules[0].low++;
	rules[0].high--;
	rules[1] = (BfFeedRule){.kind = BF_LANE_BYTES};
}

bool
bifang_lane_value(const BifangForm *form, int64 value, BfType type, BfValue *out)
{
	BfFeedRule rule = bifang_lane_rule_of_form(form);

	/* A file's -infinity is no such distance from 1970. */
	if (form->type == DATEOID && DATE_IS_NOBEGIN(value))
		return false;
	return bf_feed_stored_value(&rule, value, type, out);
}

BifangLanes *
bifang_lanes_new(BifangScan *s, const BifangCompiler *c)
{
	const int32 n = list_length(c->inputs);
	BfFeedRule *rules = palloc(n * sizeof *rules);
	BifangLanes *l = palloc(sizeof *l);

	Assert(s->cols.bound);
	for (int32 i = 0; i < n; i++)
	{
		const int attnum = list_nth_int(c->inputs, i);
		const BifangColumn *column = bifang_scan_needed_column(s, (AttrNumber) attnum);
		const BfMemberTree *tree = c->trees == NIL ? NULL : list_nth(c->trees, attnum - 1);

		if (tree == NULL)
			rules[i] = bifang_lane_rule(column);
		else if (i == 0 || list_nth_int(c->inputs, i - 1) != attnum)
			bifang_lane_member_rules(column, tree, &rules[i]);
	}
	l->scan = s;
	BIFANG_CALL(bf_feed_new, c->builder->arena, c->builder->program, rules, n, &l->feed);
	return l;
}

BfFeed *
bifang_lanes_load(BifangLanes *l)
{
	Assert(l->scan->cut.at == 0);
	return bf_feed_batch(l->feed, l->scan->open.batch, l->scan->open.number) ? l->feed : NULL;
}

bool
bifang_lanes_narrow(BifangLanes *l, int32 condition)
{
	const int32 n = bf_batch_n(l->scan->open.batch);
	BfFeed *f = bifang_lanes_load(l);
	BfError err = {0};
	BfStatus status;

	status = f == NULL ? BF_ERR_VALUE : bf_program_narrow(f->program, condition, f->rows, &err);
	if (status == BF_ERR_VALUE)
		return false;
	BIFANG_CHECK(status, &err);
	l->scan->count.removed.by_filter += n - bf_validity_count(f->rows, f->n);
	bifang_scan_narrow_batch(l->scan, f);
	return true;
}

BifangColumn *
bifang_scan_needed_column(const BifangScan *s, AttrNumber attnum)
{
	BifangColumn *c = attnum < 0 ? s->cols.ctid : bifang_scan_column(s, attnum);

	if (c == NULL)
		elog(ERROR, "the scan of \"%s\" lacks a column that is computed with", s->relname);
	return c;
}

static void
put_row(BfScanConversion *to, const BifangField *field, NullableDatum d, int32 row, BfCell *cells)
{
	bifang_field_cells(field, d, cells);
	for (int32 i = 0; i < bifang_field_lanes(field); i++)
	{
		BfView *bytes = &cells[i].v.view;

		if (bifang_field_kind(field, i) == BF_LANE_BYTES && !cells[i].is_null &&
			(bytes->ptr = bf_arena_memdup(to->bytes, bytes->ptr, bytes->len)) == NULL)
			BIFANG_CALL(bf_arena_fail, to->bytes, bytes->len);
		bf_lane_put(&to->feed->inputs[to->input + i].room, bifang_field_kind(field, i), row,
					cells[i]);
	}
}

void
bifang_lanes_put(BfScanConversion *to, const BifangField *field, const Datum *values,
				 const bool *isnull)
{
	BfCell *cells = palloc(bifang_field_lanes(field) * sizeof *cells);

	for (int32 row = 0; row < to->feed->n; row++)
		put_row(to, field, (NullableDatum){values[row], isnull[row]}, row, cells);
	for (int32 i = 0; i < bifang_field_lanes(field); i++)
		to->feed->lanes[to->input + i] = bf_lane_close(&to->feed->inputs[to->input + i].room,
													   bifang_field_kind(field, i), to->feed->n);
}

void
bifang_lanes_convert(BifangScan *s, BifangColumn *c, const BifangField *field, BfScanConversion *to)
{
	const BifangRowNumbers rows = {.list = to->feed->list, .n = to->feed->n};

	s->open.batch = to->batch;
	to->too_large = bifang_scan_rows_that_fit(s, c, &rows) < rows.n;
	if (to->too_large)
		return;
	bifang_scan_fill_column(s, c, &rows);
	bifang_lanes_put(to, field, c->values, c->isnull);
}
