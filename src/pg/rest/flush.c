/*
 * pg/rest/flush.c: the flush before a load.
 *
 * A fresh load takes up to three calls, so that the program can let all waiting loads share one
 * flush, and needs no connection for a load that waits:
 *
 *   loadTable with "fresh"      425 if the table may have commits that main lacks
 *   bifang.rest_flush()         publishes them and commits; its ETag is the table's id
 *   loadTable with "flushed"    the state after that, or 425 if the name has gone to another table
 *
 * A role that may only read asks for the flush, and the foreign table's owner runs it. Moving rows
 * to Parquet calls no function of a user, so the asking session does that. An ingest does call
 * some (flush_worker.c).
 */
#include "pg/rest/internal.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/guc.h"

#include "pg/admin/calls/flush.h"
#include "pg/catalog/feeds.h"
#include "pg/dml/change/turn.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/table/owner/witness.h"
#include "pg/table/table.h"
#include "pg/table/unpublished.h"

/* A standby has only those changes of a mirror's source that its primary has applied. */
static bool
follows_a_source(Oid relid)
{
	return bifang_feeds_of(relid, true) != NIL ||
		   (!RecoveryInProgress() && bifang_is_mirror(relid));
}

/* The foreign tables whose flush brings main up to date. InvalidOid stands for a missing one. */
static List *
tables_to_flush(const BifangRestTable *t)
{
	List *relids = NIL;

	bifang_foreach_oid (relid, t->foreign_tables)
		if (bifang_is_staging_table(relid))
			return NIL;
		else if (follows_a_source(relid))
			relids = lappend_oid(relids, relid);
	if (relids == NIL && bifang_has_unpublished(&t->table.row))
		relids = list_make1_oid(t->writer);
	return relids;
}

bool
bifang_rest_needs_flush(const BifangRestTable *t)
{
	return tables_to_flush(t) != NIL;
}

/* As in a session, a stored value that has become invalid is passed over. */
static void
set_for_flush(const char *name, const char *value)
{
	if (value != NULL)
		(void) set_config_option(name, value, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true,
								 DEBUG1, false);
}

/* Each setting that the role or its session has chosen, with the server's value. The settings of
 * the transaction and of the connection stay. */
static const char chosen_settings_sql[] =
	"SELECT name, coalesce((SELECT f.setting FROM pg_file_settings f WHERE lower(f.name) = "
	"lower(s.name) ORDER BY seqno DESC LIMIT 1), boot_val, '') FROM pg_settings s WHERE source "
	"IN "
	"('user', 'database user', 'client', 'session') AND context = 'user' AND name !~ "
	"'transaction|^(lock|statement)_timeout$|^(client_encoding|application_name|search_path)$'";

static void
use_database_settings(void)
{
	const BifangSpiRows chosen = bifang_rest_sql(chosen_settings_sql, NULL);

	for (uint64 i = 0; i < chosen.n; i++)
	{
		const char *name = bifang_spi_text(&chosen, i, 1);

		set_for_flush(name, bifang_spi_text(&chosen, i, 2));
		set_for_flush(name, bifang_role_setting(InvalidOid, name));
	}
	set_for_flush("search_path", "pg_catalog, pg_temp");
}

static void
check_flush(BifangRest *r, const BifangLakeTable *row, Oid relid)
{
	if (RecoveryInProgress())
		bifang_rest_refuse(r, BF_SERVE_UNAVAILABLE,
						   "Table %s.%s may have rows that are not flushed, and a standby cannot "
						   "flush. Attach the engine to the primary, or allow stale loads.",
						   row->ns, row->name);
	if (!OidIsValid(relid))
		bifang_rest_refuse(r, BF_SERVE_UNAVAILABLE,
						   "Table %s.%s has rows that are not flushed, and a flush needs a foreign "
						   "table. Create one with IMPORT FOREIGN SCHEMA.",
						   row->ns, row->name);
	PreventCommandIfReadOnly("flush");
	bifang_rest_require_read_committed(r);
}

/* The name can go to another table, and a foreign table to another lake table, until it is locked.
 */
static const BifangRestTable *
open_locked(BifangRest *r, BifangName name)
{
	List *locked = NIL;

	for (;;)
	{
		const BifangRestTable *t = bifang_rest_open(r, name);
		List *missing = list_difference_oid(t->foreign_tables, locked);

		if (missing == NIL || RecoveryInProgress())
			return t;
		bifang_foreach_oid (relid, missing)
			LockRelationOid(relid, AccessShareLock);
		locked = list_concat(locked, missing);
	}
}

static void
flush_in_session(Oid relid)
{
	const BifangIdentitySwitch before = bifang_become_owner(relid);

	use_database_settings();
	bifang_flush_for_load(relid, NIL);
	bifang_become_again(before);
}

static void
queue_for_table(void *table_id)
{
	const int level = NewGUCNestLevel();

	bifang_capture_set("lock_timeout", psprintf("%d", bifang_turn_brief_ms()));
	(void) bifang_lock_table(*(const int64 *) table_id, BIFANG_TABLE_DROP);
	AtEOXact_GUC(true, level);
}

/* The flush itself waits only for transactions that have changed rows. Short ones that insert are
 * waited for too, because a steady writer always has one open. */
void
bifang_rest_flush_for_commit(Oid writer, int64 table_id)
{
	BifangIdentitySwitch before;

	LockRelationOid(writer, BIFANG_WORK_LOCK);
	(void) bifang_attempt(queue_for_table, &table_id);
	before = bifang_become_owner(writer);
	use_database_settings();
	bifang_flush_own_rows(writer);
	bifang_become_again(before);
}

typedef struct Flush
{
	BifangRest *request;
	int64 table_id;
	List *relids;
	bool needs_worker;
} Flush;

/* Ends with an error if a worker is needed, which releases this session's locks. The worker could
 * otherwise wait behind DDL that waits for them, which is no deadlock that PostgreSQL sees. */
static void
plan_flush(void *arg)
{
	Flush *p = arg;
	const BifangRestTable *t = open_locked(p->request, bifang_rest_path_table(p->request));

	p->table_id = t->table.row.id;
	p->relids = tables_to_flush(t);
	bifang_foreach_oid (relid, p->relids)
		check_flush(p->request, &t->table.row, relid);
	p->needs_worker = p->relids != NIL && follows_a_source(linitial_oid(p->relids));
	if (p->needs_worker)
		elog(ERROR, "the flush needs a worker");
}

void
bifang_rest_flush_table(BifangRest *r)
{
	Flush p = {r};
	ErrorData *error = bifang_attempt(plan_flush, &p);

	if (error != NULL && !p.needs_worker)
		ReThrowError(error);
	bifang_foreach_oid (relid, p.relids)
		if (p.needs_worker)
			bifang_rest_flush_in_worker(relid);
		else
			flush_in_session(relid);
	r->etag = psprintf(INT64_FORMAT, p.table_id);
}
