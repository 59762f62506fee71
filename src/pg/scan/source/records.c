/*
 * pg/scan/source/records.c: see records.h.
 */
#include "pg/scan/source/records.h"

#include "catalog/pg_type.h"
#include "utils/lsyscache.h"

#include "pg/scan/read/unit.h"
#include "pg/scan/source/values.h"
#include "pg/server/error.h"

void
bifang_records_describe(BifangWorklist *w, const BifangOptions *o, const BifangLogColumns *log)
{
	BfValueSpec *spec = bifang_values_spec(o, log->schema, log->value_field);
	BifangRecords *own = palloc(sizeof *own);
	Size bytes = (Size) spec->schema.n_fields * sizeof(BfField);

	Assert(log->schema->fields[log->time_field].type.kind == BF_KIND_TIMESTAMPTZ);
	*own = (BifangRecords){log, spec, spec->schema};
	own->time_as_number.fields = memcpy(palloc(bytes), spec->schema.fields, bytes);
	own->time_as_number.fields[log->time_field].type = BF_TYPE(INT64);
	w->own = own;
	w->schema = &spec->schema;
}

int32
bifang_records_column(const BifangWorklist *w, const char *relname, int32 field_id,
					  const char *name)
{
	const BifangRecords *own = w->own;
	int32 member = bifang_values_column(own->values, name);

	(void) relname;
	(void) field_id;
	return member >= 0 ? member : bifang_scan_fixed_column(w->schema, own->log->what, name);
}

void
bifang_records_times(const BifangScan *s, const BfScanUnit *u, int64 *first_ms, int64 *last_ms)
{
	const BifangRecords *own = s->work->own;
	int64 low = PG_INT64_MIN;
	int64 high = PG_INT64_MAX;

	/* Planning has left out units without any time. */
	if (s->pred.tree != NULL)
		(void) bf_scan_unit_hull(&s->work->list, u, own->log->time_field, &low, &high);
	*first_ms = low == PG_INT64_MIN ? low : low / 1000 + (low % 1000 > 0);
	*last_ms = high == PG_INT64_MAX ? high : high / 1000 - (high % 1000 < 0);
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

void
bifang_records_read(BifangScan *s, BfArena *a, BifangRecordsOpen open, const void *arg)
{
	BfProjection wanted = {
		.schema = s->work->schema, .fields = s->cols.numbers, .n_fields = s->cols.n_vectors};
	const BifangRecords *own = s->work->own;
	BfFilter *f = bifang_scan_filter(s, a, &wanted, wanted.schema->n_fields, NULL);
	BfProjection below;
	BfValueDecoder *values;
	BfError err;

	Assert(s->open.unit != NULL && s->open.reader == NULL);
	s->open.schema = seen_as(s);
	s->open.for_thread &= own->values->registry == NULL;
	if (bifang_scan_read_again(s, a, f))
		return;
	bf_error_clear(&err);
	BIFANG_CHECK(bf_value_decoder_new(a, own->values, bf_filter_projection(f),
									  &s->open.count->log.bad_records, &below, &values, &err),
				 &err);
	bifang_scan_read_through(s, a, f, bf_value_decoder_over(values, open(s, a, &below, arg)));
}
