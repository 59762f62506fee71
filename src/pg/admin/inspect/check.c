/*
 * pg/admin/inspect/check.c: bifang.check(): is every acknowledged row of a table there exactly
 * once?
 *
 * Under one snapshot, for every ledger:
 *
 *   P = entries that Parquet files of `main` hold     (bifang.covered-parquet of main's snapshot)
 *   L = entries that logical files name, file by file
 *                                                     E = [0, end)
 *
 *   files of L don't overlap                          else "overlap": rows would be read twice.
 *                                                     What is in P too is read from P alone
 *   L + P within E                                    else "beyond": the lake names what was lost
 *   each entry of E that is not in P can be read      else "lost": bytes missing or damaged; but
 *                                                     for those that repair() has told of before
 *
 * What is in neither L nor P is live, so there can be no gap between them. Metadata, or a manifest,
 * that can't be read ends the check of its table ("unreadable").
 *
 * And beyond single ledgers: logical files and coverage name known ledgers only ("dangling"), files
 * of the lake exist, and nothing lies about that nothing names ("orphan", severity notice: it
 * costs space and harms nobody; bifang.remove_garbage() takes it away). That is what transactions
 * leave as a matter of course, so it is told of only when it got old (bifang.garbage_grace). An
 * offload file of a ledger that is not in the catalog stays ("unknown", a notice, too).
 *
 * Memory is bounded by the number of ledgers and of ranges of entries, not by that of files.
 */
#include "pg/admin/inspect/check.h"

#include "access/xlog.h"
#include "fmgr.h"
#include "catalog/namespace.h"
#include "catalog/pg_publication.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "lake/inspect/ledger.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/backlog.h"
#include "pg/maintain/lake.h"
#include "pg/outside/outside.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/settings.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/lease.h"

PG_FUNCTION_INFO_V1(bifang_check);

static void
read_ledgers(BifangCheck *c, Snapshot snap)
{
	List *ledgers = bifang_catalog_ledgers(c->t.row.id, snap);

	c->ledgers = palloc(sizeof *c->ledgers * (Size) Max(1, list_length(ledgers)));
	bifang_foreach (BifangLedger, l, ledgers)
		c->ledgers[c->n_ledgers++] = l;
}

/* What nothing names -------------------------------------------------------------------------- */

/* What is younger may still go by itself. */
static bool
is_old(const BifangCheck *c, const char *path)
{
	return bf_inspect_is_older(c->scratch, c->t.ice->location.store, path,
							   (int64) bifang_garbage_grace_s * 1000000);
}

static void
found_orphan(void *arg, const BifangGarbage *g)
{
	if (is_old(arg, g->path))
		bifang_check_found(arg, "notice", g->path, "orphan: nothing names it");
}

static void
found_unknown(void *arg, const BifangGarbage *g)
{
	if (is_old(arg, g->path))
		bifang_check_found(arg, "notice", g->path, "unknown: the catalog does not have its ledger");
}

static void
found_left(void *arg, const char *path, const char *what)
{
	bifang_check_found(arg, "notice", path, "left over: %s", what);
}

static void
check_orphans(BifangCheck *c)
{
	bifang_unmarked_ledgers(c->t.options.live_dir, found_left, c);
	bifang_orphan_ledgers(c->t.options.live_dir, c->t.uuid, found_orphan, c);
	bifang_orphan_offloads(&c->t.row, c->t.ice, found_orphan, found_unknown, c);
}

static void
check_feeds(BifangCheck *c)
{
	bifang_foreach (BifangOptions, feed, bifang_all_feeds_of(c->relid, true))
	{
		BifangFeedBacklog f = bifang_backlog_of_feed(feed);
		char *subject = psprintf("topic %s", f.feed->topic);

		if (f.problem != NULL)
			bifang_check_found(c, "error", subject, "unreadable: %s", f.problem);
		else if (f.lag.near_loss)
			bifang_check_found(
				c, "error", subject,
				"retention: it is near records that are not ingested, of which there "
				"are " INT64_FORMAT "; bifang.ingest() saves them",
				f.lag.offsets);
	}
}

/* PostgreSQL cannot leave an extension's tables out of such publications. */
static void
check_publications(BifangCheck *c)
{
	List *publications = list_concat(GetAllTablesPublications(),
									 GetSchemaPublications(get_namespace_oid("bifang", false)));

	bifang_foreach_oid (publication, publications)
		bifang_check_found(
			c, "warning", "catalog",
			"publication \"%s\" includes the tables of schema bifang, which stops its "
			"subscribers and shows them the rows of lake tables. Publish other "
			"schemas or single tables instead.",
			bifang_to_utf8(get_publication_name(publication, false)));
}

/* The local copy alone may name files that other engines have removed since. */
static void
check_outside(BifangCheck *c)
{
	const char *path = bifang_outside_view(&c->t.options, &c->t.row, c->snap, true);

	c->t.ice = bifang_lake_table(c->cxt, c->t.ice->location.store, path);
	if (bifang_intents_exist(c->t.row.id))
		bifang_check_found(c, "warning", "catalog",
						   "undelivered: it lacks changes that were committed here");
}

/* As after a restore or a promotion. A standby has nothing to adopt yet, and a copy may commit to a
 * local directory of another database. */
static void
check_adopted(BifangCheck *c)
{
	const BfLocation *at = &c->t.ice->location;
	BifangOwner owner;

	if (!bifang_catalog_is_adopted())
	{
		bifang_check_found(c, "error", "catalog", "not adopted: %s %s",
						   bifang_catalog_not_adopted_text(), bifang_catalog_adoption_hint());
		return;
	}
	if (RecoveryInProgress() || (at->original != NULL && !bifang_table_reads_original(&c->t.row) &&
								 bifang_table_owner(c->t.ice) == BIFANG_OWNER_OURS))
		return;
	owner = bifang_owner_of(at->store, bf_location_root(at), c->t.uuid);
	if (owner == BIFANG_OWNER_FORMER || owner == BIFANG_OWNER_COPY ||
		(owner == BIFANG_OWNER_OTHER && (bf_is_uri(at->found) || at->original != NULL)) ||
		bifang_table_is_copied_outside(c->t.ice))
		bifang_check_found(c, "warning", bf_location_root(at),
						   "not adopted: the table's directory belongs "
						   "to %s. If that is gone for good, call bifang.adopt().",
						   owner == BIFANG_OWNER_FORMER
							   ? "a catalog that this database had before"
							   : "another database or copy of this cluster");
}

static void
check_all_of(void *arg)
{
	BifangCheck *c = arg;
	Snapshot snap;

	bifang_progress_begin(BIFANG_COMMAND_CHECK, c->relid);
	c->snap = snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(c->relid, snap, c->cxt, &c->t);
	check_adopted(c);
	if (bifang_options_outside(&c->t.options))
		check_outside(c);
	c->arena = bifang_arena(c->cxt, "check", BIFANG_ARENA_MAX_METADATA);
	c->scratch = bifang_arena(c->cxt, "check, a file", BIFANG_ARENA_MAX_METADATA);
	read_ledgers(c, snap);
	bifang_progress_phase(BIFANG_PHASE_FILES);
	bifang_check_lake(c);
	bifang_check_missed(c);
	bifang_check_deletes(c);
	bifang_check_keys(c);
	check_feeds(c);
	check_publications(c);
	bifang_progress_phase(BIFANG_PHASE_LEDGERS);
	bifang_progress_total(c->n_ledgers, 0);
	for (int32 i = 0; i < c->n_ledgers; i++)
	{
		CHECK_FOR_INTERRUPTS();
		bifang_progress_add(1, 0);
		if (c->ledgers[i]->end_entry > 0)
			bifang_check_bytes(c, c->ledgers[i]);
	}
	UnregisterSnapshot(snap);
	bifang_progress_phase(BIFANG_PHASE_LEFTOVERS);
	check_orphans(c);
	bifang_progress_end();
}

/* Until the table's row is found an error is the caller's. After that it is something that was
 * found, and other tables are checked all the same. */
static void
check_table(Oid relid, ReturnSetInfo *rsinfo, const char *partition)
{
	BifangCheck c = {
		.relid = relid, .rsinfo = rsinfo, .partition = partition, .cxt = CurrentMemoryContext};
	ErrorData *error;

	bifang_table_check_owner(relid);
	error = bifang_attempt(check_all_of, &c);
	if (error == NULL)
		return;
	if (c.t.row.id == 0 || ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK)
		ReThrowError(error);
	bifang_check_found(&c, "error", "table", "unreadable: %s%s%s", bifang_to_utf8(error->message),
					   error->hint != NULL ? ". " : "",
					   error->hint != NULL ? bifang_to_utf8(error->hint) : "");
}

/* A second name may lack columns, so its lake table is checked through the writer. Returns
 * InvalidOid if there is none. */
static Oid
checked_in_place_of(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	if (!bifang_binding_options(relid, &o) || !bifang_options_show_present(&o) ||
		!bifang_is_second_name(&o, &row))
		return relid;
	bifang_table_check_owner(relid);
	if (!OidIsValid(bifang_lake_writer(&row)))
		ereport(WARNING, (errmsg("lake table %s.%s is not checked", row.ns, row.name),
						  errdetail("No foreign table writes it.")));
	return bifang_lake_writer(&row);
}

Datum
bifang_check(PG_FUNCTION_ARGS)
{
	Oid relid = PG_GETARG_OID(0);
	List *tables;

	InitMaterializedSRF(fcinfo, 0);
	relid = checked_in_place_of(relid);
	tables = OidIsValid(relid) ? bifang_tables_of(relid) : NIL;
	bifang_foreach_oid (one, tables)
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang check");

		check_table(one, (ReturnSetInfo *) fcinfo->resultinfo,
					one == relid ? NULL : bifang_relation_text(one));
		bifang_scratch_end(scratch);
	}
	return (Datum) 0;
}
