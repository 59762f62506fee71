/*
 * pg/dml/change/consumers.c: creating and dropping a consumer, and waiting for its next changes.
 * scan/source/lake/consume.c reads them.
 */
#include "postgres.h"

#include "access/xact.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/latch.h"
#include "storage/lmgr.h"
#include "tcop/utility.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "lake/maintain/times.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/tables/creators.h"
#include "pg/catalog/waiting_records.h"
#include "pg/server/changed.h"
#include "pg/server/version.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_create_consumer);
PG_FUNCTION_INFO_V1(bifang_drop_consumer);
PG_FUNCTION_INFO_V1(bifang_await_changes);

/* How often a waiting session reads the table's counter in shared memory. */
#define COUNTER_MS 10
/* How often it looks at the table anyway, for commits that raise no counter. */
#define LOOK_MS 1000
/* The statement's snapshot holds back VACUUM while it waits. */
#define TIMEOUT_MINUTES_MAX 5

/* Returns the second argument. A NULL argument must not look like success. */
static const char *
consumer_name(FunctionCallInfo fcinfo)
{
	for (int i = 0; i < PG_NARGS(); i++)
		if (PG_ARGISNULL(i))
			ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
							errmsg("no argument of bifang.%s() can be NULL",
								   get_func_name(fcinfo->flinfo->fn_oid))));
	return text_to_cstring(PG_GETARG_TEXT_PP(1));
}

static void
check_new_name(Oid relid, int64 table_id, const char *name)
{
	if (name[0] == '\0' || strlen(name) >= NAMEDATALEN)
		ereport(ERROR, (errcode(ERRCODE_INVALID_NAME),
						errmsg("the name of a consumer must have 1 to %d bytes", NAMEDATALEN - 1)));
	if (bifang_consumer_find(table_id, name, NULL) != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_DUPLICATE_OBJECT),
				 errmsg("consumer \"%s\" of \"%s\" already exists", name, get_rel_name(relid)),
				 errhint("To begin again, call bifang.drop_consumer() first.")));
}

Datum
bifang_create_consumer(PG_FUNCTION_ARGS)
{
	BifangConsumer c = {.name = consumer_name(fcinfo),
						.owner = bifang_creator_text(GetUserId()),
						.retention_deletes = PG_GETARG_BOOL(3)};
	const Oid relid = PG_GETARG_OID(0);
	const bool existing_rows = PG_GETARG_BOOL(2);
	const BifangOptions *o;
	BifangPoint point;

	PreventCommandIfReadOnly("bifang.create_consumer()");
	LockRelationOid(relid, AccessShareLock);
	o = bifang_consumed_table(relid);
	bifang_point_open(CurrentMemoryContext, o, GetActiveSnapshot(), &point);
	c.table_id = point.table_id;
	check_new_name(relid, c.table_id, c.name);
	if (!existing_rows)
	{
		bifang_modify_check_settled(c.table_id, "bifang.create_consumer()");
		bifang_waiting_records_exclude(relid, GetActiveSnapshot());
		c.position = bifang_consumer_end(o, &point, GetActiveSnapshot());
		c.advanced_at = GetCurrentTimestamp();
	}
	bifang_consumer_store(&c);
	PG_RETURN_VOID();
}

/* It reads no file, and works whatever options the table has got since. */
Datum
bifang_drop_consumer(PG_FUNCTION_ARGS)
{
	const char *name = consumer_name(fcinfo);
	const Oid relid = PG_GETARG_OID(0);
	BifangLakeTable row = {0};
	BifangOptions o;

	PreventCommandIfReadOnly("bifang.drop_consumer()");
	LockRelationOid(relid, AccessShareLock);
	if (bifang_table_is_ours(relid))
	{
		bifang_options_get(relid, &o);
		if (o.format->lake && bifang_options_own(&o))
			(void) bifang_catalog_lookup(&o, GetActiveSnapshot(), &row);
	}
	else if (get_rel_name(relid) == NULL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE),
						errmsg("relation with OID %u does not exist", relid)));
	while (!bifang_consumer_take(bifang_consumer_get(relid, row.id, name, NULL)))
		CHECK_FOR_INTERRUPTS();
	CommandCounterIncrement();
	PG_RETURN_VOID();
}

/* ---- waiting ---- */

typedef struct Wait
{
	Oid relid;
	const char *name;
	int64 table_id; /* 0 before the first look */
	uint32 counter; /* of that table, from before the last look */
} Wait;

/* The table is not locked, so that nobody who alters or truncates it waits. */
static bool
is_behind(Wait *w)
{
	const BifangOptions *o;
	const BifangConsumer *c;
	BifangPoint point;
	Snapshot snap;
	bool behind;

	AcceptInvalidationMessages();
	w->counter = bifang_changed_count(MyDatabaseId, w->table_id);
	o = bifang_consumed_table(w->relid);
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_point_open(CurrentMemoryContext, o, snap, &point);
	w->table_id = point.table_id;
	c = bifang_consumer_get(w->relid, w->table_id, w->name, snap);
	behind = c->position == NULL || strcmp(c->position, bifang_consumer_end(o, &point, snap)) != 0;
	UnregisterSnapshot(snap);
	return behind;
}

static void
sleep_until_changed(const Wait *w, TimestampTz until)
{
	static uint32 event = 0;

	do
	{
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, COUNTER_MS,
						 bifang_wait_event(&event, "BifangChanges"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
	} while (bifang_changed_count(MyDatabaseId, w->table_id) == w->counter &&
			 GetCurrentTimestamp() < until);
}

static TimestampTz
deadline_of(const Interval *timeout)
{
	const int64 ms = bf_age_ms(timeout->month, timeout->day, timeout->time);

	if (ms < 0 || ms > (int64) TIMEOUT_MINUTES_MAX * SECS_PER_MINUTE * 1000)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("timeout must be between 0 and %d minutes", TIMEOUT_MINUTES_MAX),
						errdetail("A longer statement would hold back VACUUM."),
						errhint("Call the function again when it returns false.")));
	return TimestampTzPlusMilliseconds(GetCurrentTimestamp(), ms);
}

Datum
bifang_await_changes(PG_FUNCTION_ARGS)
{
	Wait w = {.relid = PG_GETARG_OID(0), .name = consumer_name(fcinfo)};
	const TimestampTz deadline = deadline_of(PG_GETARG_INTERVAL_P(2));
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang consumer", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	bool behind;

	while (!(behind = is_behind(&w)) && GetCurrentTimestamp() < deadline)
	{
		const TimestampTz next_look = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), LOOK_MS);

		MemoryContextReset(cxt);
		sleep_until_changed(&w, Min(deadline, next_look));
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
	PG_RETURN_BOOL(behind);
}
