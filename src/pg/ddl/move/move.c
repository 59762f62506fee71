/*
 * pg/ddl/move/move.c: bifang.move_to_lake() and bifang.move_to_heap().
 *
 * A move copies a partition into its replacement (replacement.h) and exchanges the two, in the
 * caller's transaction. It keeps the application waiting as little as it can:
 *
 *   1. Copy. Only DDL waits.
 *   2. Lock the partition against writers, and see whether it has changed. If so, copy it again.
 *   3. Lock the parent against everybody, and exchange the tables.
 *
 * A writer that waits for the partition in step 2 holds a lock on the parent, so step 3 would end
 * in a deadlock, of which the writer may be the victim. Step 3 therefore waits only if no writer
 * does, and not for so long that a later one looks for deadlocks. Otherwise the move lets the
 * writers in, waits for the parent without a lock on the partition, and looks for changes again.
 *
 * All three run as the partition's owner, because even DDL calls the functions in constraints,
 * generated columns, indexes and partition keys.
 */
#include "postgres.h"

#include "access/relation.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/objectaddress.h"
#include "catalog/partition.h"
#include "catalog/pg_inherits.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/jsonb.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/ddl/move/freeze.h"
#include "pg/ddl/move/replacement.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/published.h"
#include "pg/server/attempt.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_move_to_lake);
PG_FUNCTION_INFO_V1(bifang_move_to_heap);

#define ROUNDS_MAX 5

typedef struct Move
{
	BifangReplacement replacement;
	/* Of the last copy. */
	int64 rows;
	Snapshot snapshot;	  /* registered; NULL: there was none */
	const char *position; /* of a partition in the lake, taken before the snapshot */
} Move;

static bool
is_to_lake(const Move *m)
{
	return m->replacement.server != NULL;
}

/* ---- the partition ---- */

static void
check_owner(Oid relid)
{
	if (!bifang_owns_relation(relid, GetUserId()))
		aclcheck_error(ACLCHECK_NOT_OWNER, get_relkind_objtype(get_rel_relkind(relid)),
					   get_rel_name(relid));
}

static Oid
parent_of(Oid relid)
{
	Oid parent;

	if (get_rel_name(relid) == NULL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE),
						errmsg("relation with OID %u does not exist", relid)));
	check_owner(relid);
	if (!get_rel_relispartition(relid) || PartitionHasPendingDetach(relid))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is not a partition", get_rel_name(relid)),
						errhint("bifang.copy_table() copies any table into the lake.")));
	parent = get_partition_parent(relid, false);
	check_owner(parent);
	return parent;
}

static void
check_kind(const Move *m)
{
	const Oid relid = m->replacement.partition;
	BifangOptions o;

	if (is_to_lake(m) && (get_rel_relkind(relid) != RELKIND_RELATION ||
						  get_rel_persistence(relid) == RELPERSISTENCE_TEMP))
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("partition \"%s\" is not a permanent heap table", get_rel_name(relid)),
				 get_rel_relkind(relid) == RELKIND_PARTITIONED_TABLE
					 ? errhint("Move its partitions one by one.")
					 : 0));
	if (is_to_lake(m))
		return;
	if (!bifang_table_is_ours(relid))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("partition \"%s\" is not a lake table", get_rel_name(relid))));
	bifang_options_get(relid, &o);
	bifang_table_check_managed(&o, "move");
}

/* The commands of the move would refuse as well, but without saying whose rights count. */
static void
check_rights_of_owner(const BifangReplacement *t)
{
	const Oid owner = bifang_relation_owner(t->partition);
	const char *name = GetUserNameFromId(owner, false);
	const Oid server = t->server != NULL ? get_foreign_server_oid(t->server, false) : InvalidOid;

	if (OidIsValid(server) && !bifang_may_use_server(server, GetUserId()))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_SERVER, t->server);
	if (OidIsValid(server) && !bifang_may_use_server(server, owner))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for foreign server %s", t->server),
						errdetail("The move runs as the partition's owner, role \"%s\".", name),
						errhint("Grant that role USAGE on the server.")));
	if (!bifang_owns_relation(t->parent, owner))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("must be owner of table %s", get_rel_name(t->parent)),
						errdetail("The move runs as the partition's owner, role \"%s\".", name),
						errhint("Give the partition and its parent the same owner.")));
}

static void
lock_against_ddl(Move *m)
{
	BifangReplacement *t = &m->replacement;

	t->parent = parent_of(t->partition);
	LockRelationOid(t->parent, ShareUpdateExclusiveLock);
	LockRelationOid(t->partition, ShareUpdateExclusiveLock);
	if (get_rel_name(t->partition) == NULL || parent_of(t->partition) != t->parent)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("the partition was moved or dropped by another transaction")));
}

/* ---- copying ---- */

static const char *
position_now(const Move *m)
{
	return bifang_first_text(
		m->replacement.partition,
		psprintf("SELECT bifang.position('%u'::pg_catalog.regclass)", m->replacement.partition));
}

static int64
insert_into_lake(const Move *m, const char *columns, const char *query)
{
	SPIPlanPtr plan =
		SPI_prepare(psprintf("INSERT INTO %s (%s) %s", bifang_qualified_name(m->replacement.relid),
							 columns, query),
					0, NULL);

	if (plan == NULL || SPI_execute_snapshot(plan, NULL, NULL, m->snapshot, InvalidSnapshot, false,
											 true, 0) != SPI_OK_INSERT)
		elog(ERROR, "could not copy the rows of \"%s\"", get_rel_name(m->replacement.partition));
	return (int64) SPI_processed;
}

static void
copy_rows(Move *m)
{
	const char *replacement = bifang_qualified_name(m->replacement.relid);
	const char *columns = bifang_written_columns(m->replacement.relid);
	const char *query = psprintf("SELECT %s FROM ONLY %s", columns,
								 bifang_qualified_name(m->replacement.partition));
	const bool is_again = m->snapshot != NULL;

	if (is_again)
	{
		UnregisterSnapshot(m->snapshot);
		(void) bifang_spi(psprintf("TRUNCATE %s", replacement));
	}
	m->position = is_to_lake(m) ? NULL : position_now(m);
	m->snapshot = RegisterSnapshot(GetTransactionSnapshot());
	m->rows = is_to_lake(m) ? insert_into_lake(m, columns, query)
							: bifang_insert_frozen(m->replacement.relid, query, m->snapshot);
	if (is_again && !is_to_lake(m))
		(void) bifang_spi(psprintf("REINDEX TABLE %s", replacement));
}

/* Nothing has changed if the copy has seen every row that there is now, and no more. */
static bool
has_same_tuples(const Move *m)
{
	Relation rel = relation_open(m->replacement.partition, NoLock);
	Snapshot now = RegisterSnapshot(GetLatestSnapshot());
	TupleTableSlot *slot = table_slot_create(rel, NULL);
	TableScanDesc scan = bifang_heap_scan(rel, now);
	bool all_seen = true;
	int64 rows = 0;

	while (all_seen && table_scan_getnextslot(scan, ForwardScanDirection, slot))
	{
		CHECK_FOR_INTERRUPTS();
		all_seen = table_tuple_satisfies_snapshot(rel, slot, m->snapshot);
		rows++;
	}
	ExecDropSingleTupleTableSlot(slot);
	table_endscan(scan);
	UnregisterSnapshot(now);
	relation_close(rel, NoLock);
	return all_seen && rows == m->rows;
}

/* The caller keeps writers out. */
static bool
copy_is_current(const Move *m)
{
	return is_to_lake(m) ? has_same_tuples(m) : strcmp(position_now(m), m->position) == 0;
}

/* ---- the last locks ---- */

static void
lock_all(const BifangReplacement *t)
{
	LockRelationOid(t->parent, AccessExclusiveLock);
	LockRelationOid(t->partition, AccessExclusiveLock);
}

/* Both waits together are shorter than deadlock_timeout. */
static void
lock_all_in_time(void *replacement)
{
	const int level = NewGUCNestLevel();
	const int limit = Max(DeadlockTimeout / 3, 1);

	bifang_capture_set("lock_timeout",
					   psprintf("%d", LockTimeout > 0 ? Min(LockTimeout, limit) : limit));
	lock_all(replacement);
	AtEOXact_GUC(true, level);
}

static bool
try_lock_all(BifangReplacement *t)
{
	Relation rel = relation_open(t->partition, NoLock);
	const bool has_waiters = LockHasWaitersRelation(rel, ExclusiveLock);
	ErrorData *error;

	relation_close(rel, NoLock);
	if (has_waiters)
		return false;
	error = bifang_attempt(lock_all_in_time, t);
	if (error != NULL && error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE)
		ReThrowError(error);
	return error == NULL;
}

/* Returns with all locks and a current copy, or with none of the locks. */
static bool
catch_up(Move *m)
{
	BifangReplacement *t = &m->replacement;

	LockRelationOid(t->partition, ExclusiveLock);
	if (!copy_is_current(m))
		copy_rows(m);
	if (try_lock_all(t))
		return true;
	UnlockRelationOid(t->partition, ExclusiveLock);
	lock_all(t);
	if (copy_is_current(m))
		return true;
	UnlockRelationOid(t->partition, AccessExclusiveLock);
	UnlockRelationOid(t->parent, AccessExclusiveLock);
	return false;
}

/* ---- the calls ---- */

/* No setting may hide rows from the copy, or keep the replacement from its lake table. */
static void
set_settings(void)
{
	bifang_read_newest_rows();
	bifang_capture_set("row_security", "off");
	bifang_capture_set("bifang.create_on_ddl", "on");
	/* The notices of the single commands would speak of the replacement. With check_function_bodies
	 * off, these settings could look like those of a restore. */
	bifang_capture_set("check_function_bodies", "on");
	if (client_min_messages == NOTICE)
		bifang_capture_set("client_min_messages", "warning");
}

static int64
move(Move *m, const char *function)
{
	BifangIdentitySwitch caller;

	PreventCommandIfReadOnly(function);
	if (IsolationUsesXactSnapshot())
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("%s needs the isolation level READ COMMITTED", function),
						errdetail("The transaction's snapshot may lack rows of the partition."),
						errhint("Call it after BEGIN ISOLATION LEVEL READ COMMITTED.")));
	lock_against_ddl(m);
	check_kind(m);
	check_rights_of_owner(&m->replacement);
	if (is_to_lake(m))
		bifang_check_unpublished(m->replacement.partition);
	caller = bifang_become_owner(m->replacement.partition);
	set_settings();
	bifang_spi_begin();
	bifang_replacement_check(&m->replacement);
	bifang_replacement_create(&m->replacement);
	copy_rows(m);
	if (!is_to_lake(m))
		bifang_replacement_build_indexes(&m->replacement);
	for (int round = 1; !catch_up(m); round++)
		if (round == ROUNDS_MAX)
			ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
							errmsg("partition \"%s\" is written too often to be moved",
								   get_rel_name(m->replacement.partition)),
							errhint("Keep writers out first, with LOCK TABLE %s IN EXCLUSIVE MODE "
									"in the same transaction.",
									bifang_qualified_name(m->replacement.parent))));
	UnregisterSnapshot(m->snapshot);
	if (!is_to_lake(m))
		bifang_replacement_check_values(&m->replacement);
	bifang_replacement_take_place(&m->replacement);
	bifang_spi_end();
	bifang_become_again(caller);
	return m->rows;
}

Datum
bifang_move_to_lake(PG_FUNCTION_ARGS)
{
	Jsonb *options = PG_GETARG_JSONB_P(2);
	Move m = {.replacement = {.partition = PG_GETARG_OID(0),
							  .server = NameStr(*PG_GETARG_NAME(1)),
							  .options = JsonbPGetDatum(options)}};

	if (!JB_ROOT_IS_OBJECT(options))
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("options must be a JSON object"),
				 errhint("Write them as '{\"partition_by\": \"day(ts)\"}'.")));
	PG_RETURN_INT64(move(&m, "bifang.move_to_lake()"));
}

Datum
bifang_move_to_heap(PG_FUNCTION_ARGS)
{
	Move m = {.replacement.partition = PG_GETARG_OID(0)};

	PG_RETURN_INT64(move(&m, "bifang.move_to_heap()"));
}
