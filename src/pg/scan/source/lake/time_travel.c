/*
 * pg/scan/source/lake/time_travel.c: tells a reader of an earlier time which state the lake has of
 * it.
 *
 * Time travel finds snapshots, and not the moments between them. A statement is told once for each
 * table, although it opens the table to plan and again to scan.
 */
#include "pg/scan/source/lake/internal.h"

#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "iceberg/table/history.h"
#include "pg/server/cache.h"
#include "pg/server/host.h"

static bool
is_unreported(Oid relid, int64 ms)
{
	const BifangNote reported = {"time reported", relid, ms};

	if (bifang_statement_has_note(reported))
		return false;
	bifang_statement_note(reported);
	return true;
}

static const char *
time_text(int64 ms)
{
	return pstrdup(timestamptz_to_str((Max(ms, 0) - BIFANG_UNIX_MSECS) * 1000));
}

void
bifang_lake_report_time_travel(const BifangPoint *p, const BifangOptions *o)
{
	BfIceAt wanted;
	const char *made;

	if (!p->at.past || !OidIsValid(o->relid))
		return;
	wanted = bifang_point_wanted(o);
	if (wanted.kind != BF_ICE_AT_TIME || !is_unreported(o->relid, wanted.time_ms))
		return;
	made = time_text(bf_ice_point_ms(&p->at, wanted.time_ms));
	if (p->is_thinned)
		ereport(WARNING,
				(errcode(ERRCODE_WARNING),
				 errmsg("\"%s\" is read as of its snapshot of %s, because later ones were thinned",
						get_rel_name(o->relid), made),
				 errdetail("The snapshot that was current at %s no longer exists.",
						   time_text(wanted.time_ms)),
				 errhint("To keep a state, create a foreign table with the option "
						 "\"as_of_timestamp\" within \"thin_age\" of that time.")));
	else if (p->table_id != 0)
		ereport(NOTICE,
				(errmsg("\"%s\" is read as of its snapshot of %s", get_rel_name(o->relid), made),
				 errdetail("Any inserts, updates and deletes between that snapshot and %s are "
						   "missing from the result.",
						   time_text(wanted.time_ms))));
}
