/*
 * pg/maintain/row_retention.c: the worker's job for the options retention and retention_column.
 *
 * The job is an ordinary DELETE by the table's owner, so triggers and keys see no difference. Its
 * changes are marked, for the consumers that leave them out, and feeds do not bring the rows back.
 * The column's bounds in the manifests tell when it is due, and up to which time it deletes
 * (lake/policy/retention.h). No data file is read for that.
 *
 * Times are Timestamps: in UTC if the column or its field in the lake has a zone, and else of the
 * session's time zone. A date counts as its last microsecond.
 */
#include "pg/maintain/internal.h"

#include "catalog/pg_type.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/table/columns.h"
#include "lake/maintain/times.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/feeds.h"
#include "pg/dml/change/statements.h"
#include "pg/maintain/jobs.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/point.h"
#include "pg/catalog/work/work.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

typedef struct Retention
{
	const BifangOptions *options;
	const BifangLakeTable *row;
	TimestampTz now;
	AttrNumber attnum;
	Oid type;	 /* the column's type, without domains */
	bool is_utc; /* the lake has instants, which a column without a zone shows in UTC */
	BfRetention is;
} Retention;

/* ---- the column ---- */

static void
check_table(const BifangOptions *o)
{
	if (o->retention_column == NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("option \"retention\" needs option \"retention_column\""),
						errhint("Name the column that tells the age of a row.")));
	if (bifang_is_mirror(o->relid))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("mirror \"%s\" cannot have a retention", get_rel_name(o->relid)),
						errhint("Delete the old rows from its source.")));
}

AttrNumber
bifang_retention_column(const BifangOptions *o)
{
	BifangColumnOptions column;
	AttrNumber attnum;
	Oid type;

	check_table(o);
	attnum = get_attnum(o->relid, o->retention_column);
	if (attnum <= 0)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_COLUMN),
				 errmsg("option \"retention_column\" of foreign table \"%s\" needs column \"%s\"",
						get_rel_name(o->relid), o->retention_column),
				 errhint("Name another column, or drop option \"retention\".")));
	type = getBaseType(get_atttype(o->relid, attnum));
	bifang_column_options_get(o->relid, attnum, &column);
	if ((type != DATEOID && type != TIMESTAMPOID && type != TIMESTAMPTZOID) ||
		column.meta != BF_FACT_NONE)
		ereport(ERROR, (errcode(ERRCODE_DATATYPE_MISMATCH),
						errmsg("column \"%s\" of foreign table \"%s\" cannot tell the age of a row",
							   o->retention_column, get_rel_name(o->relid)),
						errhint("Name a date, timestamp or timestamptz column that is not a "
								"metadata column in option \"retention_column\".")));
	return attnum;
}

/* ---- the files ---- */

/* Files in which the column is all NULL are left out. */
static void
find_files(Retention *r)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "retention", BIFANG_ARENA_MAX_METADATA);
	BfPred not_null = {.kind = BF_PRED_NOT_NULL};
	BfIceScan scan = {.prune = BF_PRUNE_ALL, .cache = bifang_manifest_cache()};
	BifangColumnOptions column;
	BifangPoint point;
	BfIcePlan *plan;
	BfKind kind;

	bifang_column_options_get(r->options->relid, r->attnum, &column);
	bifang_point_of(CurrentMemoryContext, bifang_options_at_present(r->options),
					r->row->metadata_location, true, &point);
	not_null.field = bf_ice_column_find(
		point.table, &point.at, point.at.schema, column.field_id,
		bifang_to_utf8(bifang_column_name(&column, r->options->retention_column)));
	kind = not_null.field >= 0 ? point.at.schema->fields[not_null.field].type.kind : BF_KIND_NULL;
	r->is_utc = kind == BF_KIND_TIMESTAMPTZ || kind == BF_KIND_TIMESTAMPTZ_NS;
	scan.point = point.at;
	scan.pred = not_null.field >= 0 ? &not_null : NULL;
	scan.stats = scan.pred != NULL;
	BIFANG_CALL(bf_ice_plan_scan, a, point.table, &scan, &plan);
	r->is.files = palloc_extended(sizeof *r->is.files * (Size) plan->n_files, MCXT_ALLOC_HUGE);
	for (int32 i = 0; i < plan->n_files; i++)
		if (plan->files[i].record_count != 0)
			r->is.files[r->is.n_files++] = bf_file_ages(&plan->files[i], r->type == DATEOID);
	bifang_arena_free(a);
}

static void
survey(void *arg)
{
	Retention *r = arg;
	const Datum age = DirectFunctionCall3(interval_in, CStringGetDatum(r->options->retention),
										  ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1));
	Datum now = TimestampTzGetDatum(r->now);
	bool has_zone;

	r->attnum = bifang_retention_column(r->options);
	r->type = getBaseType(get_atttype(r->options->relid, r->attnum));
	has_zone = r->type == TIMESTAMPTZOID;
	find_files(r);
	if (!has_zone && !r->is_utc)
		now = DirectFunctionCall1(timestamptz_timestamp, now);
	r->is.limit = DatumGetTimestamp(
		DirectFunctionCall2(has_zone ? timestamptz_mi_interval : timestamp_mi_interval, now, age));
	r->is.age = Max(DatumGetTimestamp(now) - r->is.limit, 1);
}

TimestampTz
bifang_retention_due(const BifangOptions *o, const BifangLakeTable *row)
{
	Retention r = {o, row, GetCurrentTimestamp()};
	const BifangWork *last;
	int64 wait;

	if (o->retention == NULL)
		return DT_NOEND;
	if (bifang_attempt(survey, &r) != NULL)
		return r.now;
	last = bifang_catalog_work_of(row->id, bf_job_name(BF_JOB_RETENTION), GetActiveSnapshot());
	wait = bf_retention_wait(&r.is, last != NULL && last->retry_at == 0 && last->started_at <= r.now
										? r.now - last->started_at
										: BF_TIME_NEVER);
	return wait == BF_TIME_NEVER ? DT_NOEND : r.now + wait;
}

/* ---- the job ---- */

/* The DELETE waits for a locked row so briefly that the application hardly loses a deadlock to it.
 */
static int64
delete_before(const Retention *r, Timestamp cutoff)
{
	const char *query = psprintf("DELETE FROM ONLY %s WHERE %s OPERATOR(pg_catalog.<) $1",
								 bifang_qualified_name(r->options->relid),
								 quote_identifier(r->options->retention_column));
	Datum value = TimestampGetDatum(cutoff);
	Oid type = r->type;

	if (type == DATEOID)
		value = DirectFunctionCall1(timestamp_date, value);
	(void) set_config_option("lock_timeout", psprintf("%d", Max(DeadlockTimeout / 2, 1)), PGC_SUSET,
							 PGC_S_SESSION, GUC_ACTION_SAVE, true, 0, false);
	return (int64) bifang_spi_run(
			   &(BifangSpiQuery){query, .n_args = 1, .types = &type, .args = &value})
		.processed;
}

/* Flushes wait for the last lock, so it is taken when the manifests have been read. */
static bool
run_as_owner(Oid relid, int64 table_id)
{
	BifangJob job = {.kind = bf_job_name(BF_JOB_RETENTION),
					 .started_at = GetCurrentTimestamp(),
					 .snapshot_id = -1};
	BifangTable t;
	Retention r = {&t.options, &t.row, job.started_at};
	Timestamp cutoff;

	bifang_table_open(relid, GetActiveSnapshot(), CurrentMemoryContext, &t);
	if (t.row.id != table_id || t.options.retention == NULL)
		return true;
	survey(&r);
	if (!bifang_try_lock_table(table_id, BIFANG_TABLE_WRITE))
		return false;
	/* A busy feed would hardly ever leave its lock free. */
	if (bifang_feed_states(table_id, NULL) != NIL)
		(void) bifang_lock_feeds(table_id, true);
	if (!bifang_lock_rows(table_id, BIFANG_ROWS_CHANGE, false) ||
		!bifang_lock_rows(table_id, BIFANG_ROWS_STATEMENT, false))
		return false;
	cutoff = bf_retention_cutoff(&r.is);
	bifang_feeds_note_expiry(&t.options, table_id, cutoff);
	bifang_change_expect_retention(relid);
	PG_TRY();
	{
		job.rows = delete_before(&r, cutoff);
	}
	PG_FINALLY();
	{
		bifang_change_expect_retention(InvalidOid);
	}
	PG_END_TRY();
	if (job.rows > 0)
		bifang_table_log_job(&t, &job);
	return true;
}

bool
bifang_retention_job(Oid relid, int64 table_id)
{
	BifangIdentitySwitch before;
	bool done;

	if (!ConditionalLockRelationOid(relid, RowExclusiveLock) || get_rel_name(relid) == NULL ||
		!bifang_table_is_ours(relid))
		return false;
	before = bifang_become_owner(relid);
	done = run_as_owner(relid, table_id);
	bifang_become_again(before);
	return done;
}
