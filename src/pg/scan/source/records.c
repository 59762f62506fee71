/*
 * pg/scan/source/records.c: see records.h.
 */
#include "pg/scan/source/records.h"

#include "access/htup_details.h"
#include "access/relation.h"
#include "catalog/pg_type.h"
#include "utils/lsyscache.h"

#include "pg/scan/read/unit.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"

typedef struct Watch
{
	MemoryContextCallback at_end;
	BifangRecordsWatcher watcher;
	MemoryContext cxt;
	/* By field of the decoder, as bits. */
	uint8 fields[MaxTupleAttributeNumber];
} Watch;

#define FIELD_DECODED 1
#define FIELD_FILLED 2
#define MEMBER_BYTES_MAX 200

/* NULL = none. */
static Watch *watch;

static void
tell_of_columns(const BfValueSpec *values)
{
	BifangRecordsWatcher *to = &watch->watcher;
	Relation rel = relation_open(to->relid, NoLock);
	MemoryContext caller = MemoryContextSwitchTo(watch->cxt);

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		const int32 f =
			att->attisdropped ? -1 : bifang_values_field(values, to->relid, att->attnum);
		const uint8 seen = f >= 0 && f < (int32) lengthof(watch->fields) ? watch->fields[f] : 0;

		if ((seen & FIELD_DECODED) != 0)
			to->decoded = bms_add_member(to->decoded, att->attnum);
		if ((seen & FIELD_FILLED) != 0)
			to->filled = bms_add_member(to->filled, att->attnum);
	}
	MemoryContextSwitchTo(caller);
	relation_close(rel, NoLock);
}

static void
tell_at_end(const BifangWorklist *w)
{
	const BifangRecords *own = w->own;

	if (watch == NULL || watch->watcher.relid != own->relid)
		return;
	for (int i = 0; i < (int) lengthof(own->values->seen->ids); i++)
		watch->watcher.schema_ids[i] =
			Max(watch->watcher.schema_ids[i], atomic_load(&own->values->seen->ids[i]));
	tell_of_columns(own->values);
}

static void
set_values(BifangWorklist *w, BfValueSpec *spec)
{
	BifangRecords *own = w->own;
	const BifangLogColumns *log = own->log;
	Size bytes = (Size) spec->schema.n_fields * sizeof(BfField);

	Assert(log->schema->fields[log->time_field].type.kind == BF_KIND_TIMESTAMPTZ);
	own->values = spec;
	spec->is_feed |= watch != NULL && watch->watcher.relid == own->relid;
	own->time_as_number = spec->schema;
	own->time_as_number.fields = memcpy(palloc(bytes), spec->schema.fields, bytes);
	own->time_as_number.fields[log->time_field].type = BF_TYPE(INT64);
	w->at_end = tell_at_end;
	w->schema = &spec->schema;
}

void
bifang_records_describe(BifangWorklist *w, const BifangOptions *o, const BifangLogColumns *log)
{
	w->own = BIFANG_NEW(BifangRecords, .log = log, .relid = o->relid);
	set_values(w, bifang_values_spec(o, log->schema, log->value_field));
}

void
bifang_records_as_changes(BifangScan *s, const List *key)
{
	MemoryContext old = MemoryContextSwitchTo(s->cxt);
	BifangRecords *own = s->work->own;

	Assert(!s->cols.bound);
	bifang_values_as_changes(own->values, &s->options, key);
	set_values(s->work, own->values);
	s->cols.list = repalloc(s->cols.list, (Size) (s->cols.n + 1) * sizeof *s->cols.list);
	s->cols.list[s->cols.n++] = (BifangColumn){.typid = BYTEAOID,
											   .typmod = -1,
											   .name = BF_CHANGE_COLUMN,
											   .source = BF_CHANGE_COLUMN,
											   .kind = BIFANG_FROM_FIELD,
											   .number = -1,
											   .vector = -1};
	MemoryContextSwitchTo(old);
}

BfValueSpec *
bifang_records_spec(const BifangScan *s)
{
	return ((const BifangRecords *) s->work->own)->values;
}

void
bifang_records_continue(const BifangWorklist *w, const int64 *schema_ids)
{
	BfValueSeen *seen = ((const BifangRecords *) w->own)->values->seen;

	for (int i = 0; i < (int) lengthof(seen->ids); i++)
		if (schema_ids[i] >= 0)
			atomic_store(&seen->ids[i], schema_ids[i]);
}

static char *
column_names(const BfSchema *schema)
{
	StringInfoData names;

	initStringInfo(&names);
	for (int32 i = 0; i < schema->n_fields; i++)
		appendStringInfo(&names, "%s%s", i == 0 ? "" : ", ", bifang_shown(schema->fields[i].name));
	return names.data;
}

int32
bifang_records_column(const BifangWorklist *w, const char *relname, int32 field_id,
					  const char *name)
{
	const BifangRecords *own = w->own;
	int32 member = bf_value_column(own->values, bifang_to_utf8(name));

	(void) relname;
	(void) field_id;
	if (member < 0 && !bf_values_have_members(own->values->value.encoding.format) &&
		bf_schema_find_name(w->schema, bifang_to_utf8(name)) < 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
						errmsg("%s has no column \"%s\"", own->log->what, name),
						errdetail("Its columns are %s.", column_names(w->schema)),
						errhint("To read a member of the records' values, set option \"value\" to "
								"'json', 'avro' or 'protobuf'.")));
	return member >= 0 ? member : bifang_scan_fixed_column(w->schema, own->log->what, name);
}

void
bifang_records_times(const BifangScan *s, const BfScanUnit *u, int64 *first_ms, int64 *last_ms)
{
	const BifangRecords *own = s->work->own;

	*first_ms = PG_INT64_MIN;
	*last_ms = PG_INT64_MAX;
	if (s->pred.tree != NULL)
		bf_scan_unit_hull_ms(&s->work->list, u, own->log->time_field, first_ms, last_ms);
}

/* What conversions see. */
static const BfSchema *
seen_as(const BifangScan *s)
{
	const BifangRecords *own = s->work->own;

	for (int32 i = 0; i < s->cols.n; i++)
		if (s->cols.list[i].kind == BIFANG_FROM_FIELD &&
			s->cols.list[i].number == own->log->time_field &&
			getBaseType(s->cols.list[i].typid) == INT8OID)
			return &own->time_as_number;
	return s->work->schema;
}

static void
end_watch(void *arg)
{
	if (watch == arg)
		watch = NULL;
}

BifangRecordsWatcher *
bifang_records_watch(BifangRecordsWatcher watcher)
{
	watch = palloc(sizeof *watch);
	*watch = (Watch){{end_watch, watch}, watcher, CurrentMemoryContext};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, &watch->at_end);
	return &watch->watcher;
}

static BfStatus
tell_watcher(void *arg, const BfBadRecord *record, BfError *err)
{
	const BifangScan *s = arg;
	volatile BfStatus status = BF_OK;

	if (watch != NULL)
		BIFANG_GUARDED(
			status, watch->watcher.put(watch->watcher.arg, s->open.unit->source->partition, record),
			err);
	return status;
}

static void
add_unread(BfView name)
{
	MemoryContext caller = MemoryContextSwitchTo(watch->cxt);
	char *text = pnstrdup((const char *) name.ptr, name.len);

	watch->watcher.unread =
		list_append_unique(watch->watcher.unread, makeString(pstrdup(bifang_shown(text))));
	MemoryContextSwitchTo(caller);
}

static BfStatus
note_unread(void *arg, BfView name, BfError *err)
{
	if (watch == NULL || name.len > MEMBER_BYTES_MAX ||
		list_length(watch->watcher.unread) >= BIFANG_UNREAD_MAX)
		return BF_OK;
	return BIFANG_GUARD(add_unread(name), err);
}

static void
note_decoded(void *arg, int32_t field, bool has_value)
{
	if (watch != NULL && field < (int32) lengthof(watch->fields))
		watch->fields[field] |= FIELD_DECODED | (has_value ? FIELD_FILLED : 0);
}

static void
note_rows(void *arg, int32_t n)
{
	bifang_progress_add(n, 0);
}

static BfValueReport
report_of(BifangScan *s)
{
	BfValueReport report = {.n_bad = &s->open.count->log.bad_records};
	bool watched = watch != NULL && watch->watcher.relid == s->options.relid;

	if (watched)
	{
		Assert(!s->open.for_thread);
		bifang_records_continue(s->work, watch->watcher.schema_ids);
		report.sink = (BfBadRecordSink){tell_watcher, s};
		report.survey = (BfValueSurvey){note_unread, note_decoded, note_rows, s};
	}
	report.judge =
		bifang_record_checks_new(s, ((const BifangRecords *) s->work->own)->values, watched);
	s->open.for_thread &= report.judge == NULL;
	return report;
}

void
bifang_records_read(BifangScan *s, BfArena *a, BifangRecordsOpen open, const void *arg)
{
	BfProjection wanted = {
		.schema = s->work->schema, .fields = s->cols.numbers, .n_fields = s->cols.n_vectors};
	const BifangRecords *own = s->work->own;
	BfFilter *f = bifang_scan_filter(s, a, &wanted, wanted.schema->n_fields, NULL);
	BfProjection below;
	BfValueDecoder *values;

	Assert(s->open.unit != NULL && s->open.reader == NULL);
	s->open.schema = seen_as(s);
	s->open.for_thread &= own->values->value.registry == NULL && own->values->key.registry == NULL;
	if (bifang_scan_read_again(s, a, f))
		return;
	BIFANG_CALL(bf_value_decoder_new, a, own->values, bf_filter_projection(f), report_of(s), &below,
				&values);
	bifang_scan_read_through(s, a, f, bf_value_decoder_over(values, open(s, a, &below, arg)));
}
