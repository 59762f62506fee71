/*
 * pg/maintain/partitions.c: the lake tables that a function on a table works on.
 *
 * A partitioned table may have partitions of several kinds: recent ones that are lake tables, and
 * others that are heaps, tables of other wrappers, or foreign tables that show files or another
 * database's tables and are only read. Nothing can be committed or offloaded of those, so they are
 * passed over; a partitioned table that has no other ones was not what the caller meant.
 *
 * Partitions come in the order of find_all_inheritors, the same in all sessions, so that locks of
 * several tables are taken in one order. Only a call that begins again has another order, and its
 * later waits are limited.
 */
#include "postgres.h"

#include "access/xact.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/tables/bound.h"
#include "pg/dml/change/turn.h"
#include "pg/maintain/lake.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/table.h"

bool
bifang_relation_is_managed(Oid relid)
{
	BifangOptions o;

	if (!bifang_table_is_ours(relid))
		return false;
	bifang_options_get(relid, &o);
	return bifang_table_is_managed(&o);
}

void
bifang_relation_check_writer(Oid relid, const char *verb)
{
	BifangOptions o;

	if (bifang_binding_options(relid, &o) && bifang_options_show_present(&o))
		bifang_table_check_writer(&o, verb);
}

static void
check_parent(Oid relid)
{
	if (!bifang_owns_relation(relid, GetUserId()))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_TABLE, get_rel_name(relid));
}

List *
bifang_tables_of(Oid relid)
{
	List *all;
	List *result = NIL;

	if (get_rel_relkind(relid) != RELKIND_PARTITIONED_TABLE)
		return list_make1_oid(relid);
	check_parent(relid);
	LockRelationOid(relid, AccessShareLock);
	/* Again, of what is there once it stays. */
	if (get_rel_relkind(relid) != RELKIND_PARTITIONED_TABLE)
		return list_make1_oid(relid);
	check_parent(relid);
	all = find_all_inheritors(relid, AccessShareLock, NULL);
	bifang_foreach_oid (member, all)
		if (bifang_relation_is_managed(member))
			result = lappend_oid(result, member);
	if (result == NIL)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("no partition of \"%s\" is a lake table that bifang_fdw maintains",
							   get_rel_name(relid)),
						errdetail("Tables that are found by location, of other formats, of other "
								  "wrappers, and heaps are passed over.")));
	Assert(!list_member_oid(result, relid));
	return result;
}

char *
bifang_relation_text(Oid relid)
{
	return DatumGetCString(DirectFunctionCall1(regclassout, ObjectIdGetDatum(relid)));
}

typedef struct Round
{
	List *tables;
	void (*work)(Oid relid, void *state);
	void *state;
	Oid impatient_at; /* the table whose waits are limited just now, or InvalidOid */
} Round;

/* Once a round has written, it waits for no lock longer than it has worked since. */
static void
run_round(void *arg)
{
	Round *r = arg;
	TimestampTz began = 0;

	bifang_foreach_oid (relid, r->tables)
	{
		const int level = NewGUCNestLevel();
		const TimestampTz now = GetCurrentTimestamp();
		long ms;

		if (began == 0 && TransactionIdIsValid(GetCurrentTransactionIdIfAny()))
			began = now;
		ms = Max(TimestampDifferenceMilliseconds(began, now), bifang_turn_brief_ms());
		r->impatient_at = began != 0 && (LockTimeout == 0 || ms < LockTimeout) ? relid : InvalidOid;
		if (OidIsValid(r->impatient_at))
			bifang_capture_set("lock_timeout", psprintf("%ld", Min(ms, PG_INT32_MAX)));
		r->work(relid, r->state);
		AtEOXact_GUC(true, level);
	}
}

void
bifang_maintain_tables_of(Oid relid, void (*work)(Oid relid, void *state), void *state, Size bytes)
{
	Round r = {bifang_tables_of(relid), work, state};
	const void *initial = memcpy(palloc(bytes), state, bytes);
	ErrorData *error;

	if (list_length(r.tables) == 1)
	{
		work(linitial_oid(r.tables), state);
		return;
	}
	while ((error = bifang_attempt(run_round, &r)) != NULL)
	{
		if (error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE || !OidIsValid(r.impatient_at))
			ReThrowError(error);
		r.tables = lcons_oid(r.impatient_at, list_delete_oid(r.tables, r.impatient_at));
		memcpy(state, initial, bytes);
	}
}
