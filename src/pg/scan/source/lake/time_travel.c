/*
 * pg/scan/source/lake/time_travel.c: tells a reader of an earlier time which state the lake has of
 * it.
 *
 * Time travel finds snapshots, and not the moments between them. A statement is told once for each
 * table, although it opens the table to plan and again to scan.
 */
#include "pg/scan/source/lake/internal.h"

#include "utils/lsyscache.h"

#include "pg/catalog/neighbours.h"
#include "pg/server/cache.h"

static bool
is_unreported(Oid relid, int64 ms)
{
	const BifangNote reported = {"time reported", relid, ms};

	if (bifang_statement_has_note(reported))
		return false;
	bifang_statement_note(reported);
	return true;
}

void
bifang_lake_report_time_travel(const BifangPoint *p, const BifangOptions *o)
{
	BfIceAt wanted;

	if (!p->at.past || p->at.main == NULL || p->table_id == 0 || !OidIsValid(o->relid))
		return;
	wanted = bifang_point_wanted(o);
	if (wanted.kind != BF_ICE_AT_TIME || !is_unreported(o->relid, wanted.time_ms))
		return;
	/* A snapshot that ends a flush counts from the flush's beginning. */
	ereport(NOTICE, (errmsg("\"%s\" is read as of its snapshot of %s", get_rel_name(o->relid),
							bifang_time_text(Min(p->at.main->timestamp_ms, wanted.time_ms))),
					 errdetail("Any inserts, updates and deletes between that snapshot and %s are "
							   "missing from the result.",
							   bifang_time_text(wanted.time_ms))));
}
