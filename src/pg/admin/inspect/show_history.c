/*
 * pg/admin/inspect/show_history.c: SQL functions that show what a lake table was.
 *
 *   bifang.snapshots(regclass)   snapshots of its Iceberg metadata
 *   bifang.refs(regclass)        branches and tags
 *   bifang.history(regclass)     which snapshot was the current one since when
 */
#include "pg/catalog/show.h"

#include "inspect/contents.h"
#include "inspect/refs.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/fmgrprotos.h"
#include "utils/json.h"
#include "utils/snapmgr.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/point.h"
#include "pg/catalog/store/access.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/admin/inspect/visible.h"

static const BfIceMetadata *
lake_metadata(const BifangOptions *o)
{
	const char *path = bifang_metadata_path(o, GetActiveSnapshot());

	if (path == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_TABLE_NOT_FOUND), errmsg("the lake table does not exist")));
	return bifang_lake_table_mapped(CurrentMemoryContext, bifang_store_of(o), path, o->location_map)
		->metadata;
}

/* Keys such as "partitions.country=DE" have values of columns. A writer can add any other text, so
 * a role that only monitors the table gets nothing but Iceberg's counters. */
static bool
is_shown(const char *key, bool with_partitions)
{
	if (bifang_inspects_for_monitor())
		return bf_inspect_is_counter(key);
	return with_partitions || strncmp(key, "partitions.", strlen("partitions.")) != 0;
}

static void
put_summary(BifangShow *r, const BfIceSnapshot *snapshot, bool with_partitions)
{
	StringInfoData s;

	initStringInfo(&s);
	appendStringInfoChar(&s, '{');
	for (int32 i = 0; i < snapshot->n_summary; i++)
	{
		if (!is_shown(snapshot->summary_keys[i], with_partitions))
			continue;
		if (s.len > 1)
			appendStringInfoString(&s, ", ");
		escape_json(&s, snapshot->summary_keys[i]);
		appendStringInfoString(&s, ": ");
		escape_json(&s, snapshot->summary_values[i]);
	}
	appendStringInfoChar(&s, '}');
	if (pg_verifymbstr(s.data, s.len, true))
		bifang_show(r, DirectFunctionCall1(jsonb_in, CStringGetDatum(s.data)));
	else
		bifang_show_null(r);
}

static void
show_snapshots(BifangShow *r, const BifangOptions *o)
{
	const BfIceMetadata *m = lake_metadata(o);
	BfArena *a = bifang_arena(CurrentMemoryContext, "refs", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	const char *refs;

	for (int32 i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];

		BIFANG_CHECK(bf_inspect_refs_at(a, m, s->id, &refs, &err), &err);
		bifang_show(r, Int64GetDatum(s->id));
		bifang_show_count(r, s->parent_id);
		bifang_show_count(r, s->sequence_number);
		bifang_show_time_ms(r, s->timestamp_ms);
		bifang_show_text(r, s->operation);
		bifang_show_text(r, refs);
		put_summary(r, s, bifang_sees_all_columns(o));
		bifang_show_end_row(r);
	}
}

PG_FUNCTION_INFO_V1(bifang_snapshots);

Datum
bifang_snapshots(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_snapshots);
}

static void
show_refs(BifangShow *r, const BifangOptions *o)
{
	const BfIceMetadata *m = lake_metadata(o);

	for (int32 i = 0; i < m->refs.n; i++)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, m->refs.all[i].snapshot_id);

		if (!bf_inspect_shows_ref(m, &m->refs.all[i]))
			continue;
		bifang_show_text(r, m->refs.all[i].name);
		bifang_show_text(r, m->refs.all[i].is_branch ? "branch" : "tag");
		bifang_show(r, Int64GetDatum(m->refs.all[i].snapshot_id));
		if (s == NULL)
			bifang_show_null(r);
		else
			bifang_show_time_ms(r, s->timestamp_ms);
		bifang_show_end_row(r);
	}
}

PG_FUNCTION_INFO_V1(bifang_refs);

Datum
bifang_refs(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_refs);
}

static void
show_history(BifangShow *r, const BifangOptions *o)
{
	const BfIceMetadata *m = lake_metadata(o);

	for (int32 i = 0; i < m->snapshot_log.n; i++)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, m->snapshot_log.ids[i]);

		CHECK_FOR_INTERRUPTS();
		bifang_show_time_ms(r, m->snapshot_log.ms[i]);
		bifang_show(r, Int64GetDatum(m->snapshot_log.ids[i]));
		bifang_show_count(r, s == NULL ? -1 : s->parent_id);
		bifang_show(r, BoolGetDatum(bf_inspect_is_on_main(m, m->snapshot_log.ids[i])));
		bifang_show_end_row(r);
	}
}

PG_FUNCTION_INFO_V1(bifang_history);

Datum
bifang_history(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_history);
}
