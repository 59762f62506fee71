/*
 * pg/ddl/tables/fixed_time.c: see fixed_time.h.
 */
#include "pg/ddl/tables/fixed_time.h"

#include "miscadmin.h"
#include "utils/datetime.h"
#include "utils/fmgrprotos.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/table/history.h"
#include "pg/catalog/point.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

#define OPTION "as_of_timestamp"
#define YEAR_DIGITS 4

static TimestampTz
parse_time(const char *text)
{
	return DatumGetTimestampTz(DirectFunctionCall3(
		timestamptz_in, CStringGetDatum(text), ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1)));
}

/* Every DateStyle reads this form in the same way. */
static const char *
utc_text(TimestampTz time)
{
	const int level = NewGUCNestLevel();
	const char *text;

	bifang_capture_set("TimeZone", "UTC");
	bifang_capture_set("DateStyle", "ISO");
	text = DatumGetCString(DirectFunctionCall1(timestamptz_out, TimestampTzGetDatum(time)));
	AtEOXact_GUC(true, level);
	return text;
}

/* True if the text begins with its year and has a zone. */
static bool
is_absolute(const char *text)
{
	const int level = NewGUCNestLevel();
	TimestampTz in_utc;
	bool has_zone;

	bifang_capture_set("TimeZone", "UTC");
	in_utc = parse_time(text);
	bifang_capture_set("TimeZone", "1");
	has_zone = parse_time(text) == in_utc;
	AtEOXact_GUC(true, level);
	return has_zone && strspn(text, "0123456789") >= YEAR_DIGITS;
}

void
bifang_fix_time(Oid relid, bool is_dumped)
{
	const char *given = bifang_table_option(relid, OPTION);
	const TimestampTz now = GetCurrentTimestamp();
	TimestampTz time;
	const char *fixed;

	if (given == NULL)
		return;
	time = parse_time(given);
	if (time > now && !is_dumped)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("option \"%s\" is in the future: \"%s\"", OPTION, given),
						errdetail("The table's rows would change until then."),
						errhint("Use 'now' for the table's newest snapshot.")));
	fixed = utc_text(Min(time, now));
	if (is_dumped && (time > now || !is_absolute(given)))
		ereport(WARNING, (errmsg("foreign table %s now shows the state of %s",
								 bifang_qualified_name(relid), fixed),
						  errdetail("Its option \"%s\" was \"%s\", which is no fixed time in the "
									"past.",
									OPTION, given),
						  errhint("If you meant another time, set the option with ALTER FOREIGN "
								  "TABLE.")));
	bifang_set_table_option(relid, OPTION, fixed);
}

/* Did bifang.commit() add rows after main's snapshot, and before the time? */
static bool
has_later_commit(const BifangPoint *p, int64 time_ms)
{
	const BfIceSnapshots *snapshots = &p->table->metadata->snapshots;

	for (const BfIceSnapshot *s = snapshots->all; s < snapshots->all + snapshots->n; s++)
		if (bf_ice_is_of_bifang(s) && (!bf_ice_adds_nothing(s) || bf_ice_changes(s) > 0) &&
			s->sequence_number > p->at.main->sequence_number && s->timestamp_ms <= time_ms)
			return true;
	return false;
}

static void
check_stored_point(void *arg)
{
	const Oid relid = *(const Oid *) arg;
	BifangOptions o;
	BifangPoint point;
	BfIceAt wanted;

	bifang_options_get(relid, &o);
	if (!bifang_options_own(&o))
		return;
	o.local_only = true;
	wanted = bifang_point_wanted(&o);
	bifang_point_open(CurrentMemoryContext, &o, GetActiveSnapshot(), &point);
	if (wanted.kind == BF_ICE_AT_TIME && has_later_commit(&point, wanted.time_ms))
		ereport(WARNING,
				(errmsg("foreign table %s no longer shows the changes that were not flushed at its "
						"time",
						bifang_qualified_name(relid)),
				 errhint("To keep them, use the option \"as_of_snapshot\" with an id from "
						 "bifang.snapshots().")));
}

static bool
selects_point(Oid relid)
{
	return bifang_table_option(relid, OPTION) != NULL ||
		   bifang_table_option(relid, "as_of_snapshot") != NULL ||
		   bifang_table_option(relid, "ref") != NULL;
}

static void
update_stored_table(void *arg)
{
	bifang_fix_time(*(const Oid *) arg, true);
}

void
bifang_fix_stored_times(void)
{
	bifang_foreach_oid (each, bifang_foreign_tables(InvalidOid))
	{
		Oid relid = each;
		const ErrorData *error;

		if (!bifang_table_is_ours(relid) || !selects_point(relid))
			continue;
		error = bifang_attempt(update_stored_table, &relid);
		if (error == NULL)
			error = bifang_attempt(check_stored_point, &relid);
		if (error != NULL)
			ereport(WARNING,
					(errmsg("foreign table %s cannot be read: %s", bifang_qualified_name(relid),
							error->message),
					 error->detail != NULL ? errdetail_internal("%s", error->detail) : 0,
					 errhint("Choose another snapshot or time with ALTER FOREIGN TABLE.")));
	}
}
