/*
 * pg/admin/inspect/show_history.c: SQL functions that show what a lake table was.
 *
 *   bifang.snapshots(regclass)   snapshots of its Iceberg metadata and of its archive
 *   bifang.refs(regclass)        branches and tags
 *   bifang.history(regclass)     which snapshot was the current one since when
 */
#include "pg/catalog/show.h"

#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/fmgrprotos.h"
#include "utils/snapmgr.h"

#include "base/text.h"
#include "pg/admin/inspect/internal.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/point.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/archive.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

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

/* The table's archived snapshots that are not shown yet. They go between those of the metadata. */
typedef struct Archive
{
	List *all;
	int next;
	BfArena *arena;
	const BfIceArchived *archived; /* the current one */
	const BfIceSnapshot *snapshot; /* the same, parsed */
} Archive;

static Archive
open_archive(const BifangOptions *o)
{
	Snapshot snap = GetActiveSnapshot();

	return (Archive){.all = bifang_archive_list(
						 bifang_point_table_id(o, bifang_metadata_path(o, snap), snap), snap),
					 .arena = bifang_arena(CurrentMemoryContext, "archived snapshot",
										   BIFANG_ARENA_MAX_METADATA)};
}

/* Steps to the next one, if that was made by `ms`. */
static bool
next_archived(Archive *x, int64 ms)
{
	CHECK_FOR_INTERRUPTS();
	x->archived = x->next < list_length(x->all) ? list_nth(x->all, x->next) : NULL;
	if (x->archived == NULL || x->archived->made_ms > ms)
		return false;
	x->next++;
	bf_arena_reset(x->arena);
	BIFANG_CALL(bf_ice_archived_snapshot, x->arena, x->archived, &x->snapshot);
	return true;
}

static void
put_summary(BifangShow *r, const BifangOptions *o, const BfIceSnapshot *s, BfBuffer *json)
{
	const BfSummaryKeys keys = bifang_inspects_for_monitor() ? BF_SUMMARY_COUNTERS
							   : bifang_sees_all_columns(o)	 ? BF_SUMMARY_ALL
															 : BF_SUMMARY_WITHOUT_PARTITIONS;
	const char *text;

	json->len = 0;
	BIFANG_CALL(bf_shown_summary, s, keys, json);
	BIFANG_CALL(bf_text_end, json, &text);
	if (pg_verifymbstr(text, (int) json->len, true))
		bifang_show(r, DirectFunctionCall1(jsonb_in, CStringGetDatum(text)));
	else
		bifang_show_null(r);
}

static void
show_snapshots(BifangShow *r, const BifangOptions *o)
{
	const BfIceMetadata *m = lake_metadata(o);
	BfArena *a = bifang_arena(CurrentMemoryContext, "refs", BIFANG_ARENA_MAX_METADATA);
	Archive x = open_archive(o);
	BfShownRow row;
	BfBuffer *json = BIFANG_RESULT(BfBuffer *, bf_buffer_new, a, BIFANG_ARENA_MAX_METADATA);

	for (int32 i = 0; i < m->snapshots.n;)
	{
		const BfIceSnapshot *s = next_archived(&x, m->snapshots.all[i].timestamp_ms)
									 ? x.snapshot
									 : &m->snapshots.all[i++];

		BIFANG_CALL(bf_shown_snapshot, a, m, s, &row);
		bifang_show_values(r, row);
		put_summary(r, o, s, json);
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
		bifang_show_row(r, bf_shown_ref(m, &m->refs.all[i]));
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
	Archive x = open_archive(o);

	for (int32 i = 0; i < m->snapshot_log.n; i++)
	{
		while (next_archived(&x, m->snapshot_log.ms[i]))
			if (!x.archived->is_step)
				bifang_show_row(
					r, bf_shown_archived(x.snapshot, bf_ice_archived_is_on_main(m, x.archived)));
		bifang_show_row(r, bf_shown_history(m, i));
	}
}

PG_FUNCTION_INFO_V1(bifang_history);

Datum
bifang_history(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_history);
}
