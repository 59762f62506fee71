/*
 * pg/admin/calls/sync.c: bifang.sync() and bifang.sync_server() deliver to an outside catalog by
 * hand, and end a conflict with it.
 */
#include "postgres.h"

#include "access/xact.h"
#include "fmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/dml/change/turn.h"
#include "pg/dml/keys/keys.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/options/servers.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/maintain/publish.h"
#include "pg/outside/attach.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"

PG_FUNCTION_INFO_V1(bifang_sync);
PG_FUNCTION_INFO_V1(bifang_sync_server);

static BifangDiscard
discard_of(const char *word)
{
	static const char *const words[] = {[BIFANG_DISCARD_NOTHING] = "nothing",
										[BIFANG_DISCARD_CONFLICTS] = "conflicts",
										[BIFANG_DISCARD_ALL] = "all",
										[BIFANG_DISCARD_LATER] = "later"};

	for (int i = 0; i < (int) lengthof(words); i++)
		if (strcmp(word, words[i]) == 0)
			return (BifangDiscard) i;
	ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					errmsg("invalid value for discard: \"%s\"", word),
					errhint("It is \"nothing\", \"conflicts\", \"all\" or \"later\".")));
}

/* With the catalog NULL, whichever they are of. Returns how many were pending. */
static int32
deliver(int64 table_id, const char *catalog)
{
	List *intents = bifang_intents(table_id);
	int32 n = 0;

	if (bifang_intents_made() != NIL || IsolationUsesXactSnapshot())
		ereport(ERROR,
				(errcode(ERRCODE_ACTIVE_SQL_TRANSACTION),
				 errmsg("changes can be delivered only in a READ COMMITTED transaction that has "
						"made none itself"),
				 errdetail("A transaction's own changes are delivered when it has committed.")));
	bifang_foreach (const BifangIntent, intent, intents)
	{
		if (catalog != NULL && strcmp(intent->table.catalog, catalog) != 0)
			continue;
		bifang_outside_deliver(intent);
		n++;
	}
	return n;
}

/* While another transaction is changing rows, the flush is left to the worker. */
static void
flush_if_free(Oid relid, int64 table_id)
{
	if (bifang_turn_to_move(table_id))
		bifang_optimize_table(relid,
							  &(BifangOptimizeRequest){.rewrite = BF_REWRITE_NONE, .flush = true},
							  &(BifangOptimizeResult){0});
}

/* False: no key had several rows. */
static bool
delete_duplicates(const BifangOptions *o, int64 table_id)
{
	int64 n = bifang_keys_delete_duplicates(o, table_id);

	if (n > 0)
		ereport(WARNING,
				(errmsg_plural(
					 "%lld row of lake table %s.%s is deleted to keep its primary key unique",
					 "%lld rows of lake table %s.%s are deleted to keep its primary key unique",
					 (unsigned long) n, (long long) n, o->ns, o->table),
				 errdetail("Each of these keys keeps the row that was written here last.")));
	return n > 0;
}

/* Rows that the source has deleted may be back, and only a copy finds those. */
static void
outdate_mirror(Oid relid)
{
	if (bifang_mirror_outdate(relid))
		ereport(NOTICE, (errmsg("the next ingest copies the source of mirror \"%s\" again",
								get_rel_name(relid))));
}

/* What is left is delivered after the commit, like any other change. */
static void
give_up(const BifangOptions *o, int64 table_id, BifangDiscard discard)
{
	const uint64 withdrawals = bifang_outside_withdrawals;
	int32 n = bifang_outside_force_merge(o, discard);
	BifangCommitResult ignored;
	BifangLakeTable row;

	if (n > 0)
		ereport(WARNING,
				(errmsg_plural("%d undelivered change of lake table %s.%s is discarded",
							   "%d undelivered changes of lake table %s.%s are discarded",
							   (unsigned long) n, n, o->ns, o->table),
				 errdetail(
					 "Inserted rows stay. Rows that these changes deleted or updated are back.")));
	bifang_commit_table(o->relid, true, &ignored);
	if (delete_duplicates(o, table_id) || bifang_outside_withdrawals != withdrawals)
		flush_if_free(o->relid, table_id);
	outdate_mirror(o->relid);
	(void) bifang_lookup_now(o, &row);
	(void) bifang_outside_queue_intent(o, &row, BIFANG_INTENT_COMMIT, (BifangName){0});
}

/* Raises a conflict of the pending changes, which is remembered then. */
static void
check_pending(const BifangOptions *o)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable row;

	if (bifang_catalog_lookup(o, snap, &row) && bifang_publish_is_due(row.id))
		(void) bifang_outside_view(o, &row, snap, true);
	UnregisterSnapshot(snap);
}

Datum
bifang_sync(PG_FUNCTION_ARGS)
{
	BifangDiscard discard = discard_of(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	int32 n = 0;

	bifang_foreach_oid (relid, bifang_tables_of(PG_GETARG_OID(0)))
	{
		int64 table_id = bifang_table_begin_work(relid, "bifang.sync()");
		const uint64 withdrawals = bifang_outside_withdrawals;
		BifangOptions o;

		bifang_options_get(relid, &o);
		if (!bifang_options_outside(&o))
			continue;
		if (discard == BIFANG_DISCARD_LATER)
			bifang_outside_discard_later(&o);
		else if (discard != BIFANG_DISCARD_NOTHING)
		{
			give_up(&o, table_id, discard);
			continue;
		}
		n += deliver(table_id, NULL);
		(void) bifang_outside_follow(&o);
		check_pending(&o);
		if (bifang_outside_withdrawals != withdrawals)
			flush_if_free(o.relid, table_id);
	}
	PG_RETURN_INT32(n);
}

Datum
bifang_sync_server(PG_FUNCTION_ARGS)
{
	BifangOptions o;
	BifangCatalog c;

	bifang_require_preloading("lake tables");
	bifang_server_argument("bifang.sync_server()", NameStr(*PG_GETARG_NAME(0)), &o);
	bifang_check_server_owner(o.serverid);
	c = bifang_catalog_enter(&o);
	PG_RETURN_INT32(deliver(0, c.name));
}
