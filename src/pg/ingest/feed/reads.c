/*
 * pg/ingest/feed/reads.c: refuses readers of a table whose ingested rows are half a snapshot.
 *
 * A query that also reads the feeds may find the snapshot's end in the topic, so its overlay makes
 * the check (dml/apply/overlay.h).
 */
#include "pg/ingest/feed/internal.h"

#include "access/reloptions.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_inherits.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/tables/ownership.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/probe.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/ingest/hooks.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* The child is not locked, so it may be gone. */
static bool
has_envelope(Oid child)
{
	HeapTuple tuple = SearchSysCache1(FOREIGNTABLEREL, ObjectIdGetDatum(child));
	bool is_null;
	Datum options;
	bool found;

	if (tuple == NULL)
		return false;
	options = SysCacheGetAttr(FOREIGNTABLEREL, tuple, Anum_pg_foreign_table_ftoptions, &is_null);
	found = !is_null && bifang_option_given(untransformRelOptions(options), "envelope") != NULL;
	ReleaseSysCache(tuple);
	return found;
}

/* The readers of other tables take no lock on a feed. */
static bool
may_get_snapshots(Oid relid)
{
	if (get_rel_relkind(relid) != RELKIND_FOREIGN_TABLE)
		return false;
	bifang_foreach_oid (child, find_inheritance_children(relid, NoLock))
		if (has_envelope(child))
			return true;
	return false;
}

/* ALTER TABLE may read the rows, because the rest of the snapshot may wait for its change. */
static void
check_table(Oid relid, Snapshot snap)
{
	if (bifang_is_reading_each_row(relid) || !may_get_snapshots(relid))
		return;
	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(relid, true))
	{
		BifangFeedMark mark;

		if (feed->envelope != BF_ENVELOPE_NONE && bifang_feed_mark(feed, snap, &mark))
			bifang_feed_check_snapshot(feed, &mark.past);
	}
}

/* Every second name is, which spares other tables the look-up of a writer. */
static bool
is_read_only(Oid relid)
{
	return get_rel_relkind(relid) == RELKIND_FOREIGN_TABLE &&
		   bifang_table_option(relid, "read_only") != NULL;
}

/* The ingest and the retention must be able to write. A dump has the mark, so its table fails in
 * the same way. */
void
bifang_feeds_check_statement(const PlannedStmt *stmt, Snapshot snap)
{
	const AclMode writes =
		stmt->commandType != CMD_SELECT ? ACL_INSERT | ACL_UPDATE | ACL_DELETE : ACL_NO_RIGHTS;
	BifangScratch scratch;
	bool has_foreign = false;

	bifang_foreach (const RangeTblEntry, rte, stmt->rtable)
		has_foreign |= rte->rtekind == RTE_RELATION && rte->relkind == RELKIND_FOREIGN_TABLE;
	if (!has_foreign || bifang_reads_unchecked_rows() || bifang_is_dumping())
		return;
	scratch = bifang_scratch_begin("bifang feed states");
	bifang_foreach (const BifangNeededPrivileges, p, bifang_needed_privileges(stmt))
	{
		Oid writer;

		if ((p->requiredPerms & ACL_SELECT) == 0 || (p->requiredPerms & writes) != 0)
			continue;
		writer = is_read_only(p->relid) ? bifang_writer_behind(p->relid) : InvalidOid;
		if (OidIsValid(writer) || !p->inh)
			check_table(OidIsValid(writer) ? writer : p->relid, snap);
	}
	bifang_scratch_end(scratch);
}

void
bifang_feeds_check_load(Oid relid)
{
	Snapshot snap = RegisterSnapshot(GetTransactionSnapshot());

	check_table(relid, snap);
	UnregisterSnapshot(snap);
}
