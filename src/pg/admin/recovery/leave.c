/*
 * pg/admin/recovery/leave.c: before DROP EXTENSION: what stays, and what the directories must know
 * to come back.
 *
 * The catalog goes, ledgers and tables stay where they are. Ledgers don't say themselves which of
 * their bytes were acknowledged: behind the end may be rows of a transaction that a crash ended.
 * Nor do tables say which of their metadata files counts. So the marks are told
 * (pg/table/owner/owner.h), under a lock that keeps writers out until the command has ended. Should
 * it roll back, whoever goes on with a directory takes the word back (bifang_owner_claim).
 */
#include "postgres.h"

#include "commands/event_trigger.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/snapmgr.h"

#include "read/readers/ledger_schema.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/options/alter.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/gc/guests.h"
#include "pg/maintain/gc/places.h"
#include "pg/maintain/publish.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/witness.h"

PG_FUNCTION_INFO_V1(bifang_on_drop_extension);

/* What is in bifang.tail goes with the catalog, so it is put into the ledger's files, behind their
 * acknowledged end: should the command roll back, the next writer cuts it off again. */
static BfLedgerEnd
settled_end(const BifangLedger *l, Snapshot snap)
{
	BifangScratch scratch;
	BfLedgerEnd end = bifang_ledger_files_end(l);
	BfLedgerWriter *w;
	BfArena *arena;
	BfStatus status;
	BfError err = {0};

	if (l->files_entry == l->end_entry)
		return end;
	scratch = bifang_scratch_begin("bifang settle");
	arena = bifang_arena(scratch.cxt, "settle", BIFANG_ARENA_MAX_SCAN);
	status = bf_ledger_writer_open(arena, l->live_dir, end, NULL, &w, &err);
	if (status == BF_OK)
		status = bf_ledger_settle(arena, w, bifang_ledger_tail(l, snap), l->end_entry, false, &err);
	if (status == BF_OK)
		status = bf_ledger_writer_sync(w, &err);
	if (status == BF_OK)
		end = bf_ledger_writer_end(w);
	else if (status == BF_ERR_CORRUPT || status == BF_ERR_NOTFOUND)
		bifang_warn(WARNING, &err); /* what is damaged keeps nobody from dropping it */
	else
		bifang_report(&err);
	bifang_scratch_end(scratch);
	return end;
}

/* For a ledger that had no need of one. What is there already stays. */
static void
make_directory(const BifangLedger *l, Snapshot snap)
{
	const BifangMark ours = bifang_mark_of_ledger(l->table_uuid, l->ns, l->table);

	(void) bifang_store_put(NULL, psprintf("%s/" BF_OWNER_FILE, l->live_dir),
							bifang_mark_text(&ours), BF_STORE_UNIQUE);
	if (bifang_owner_has_directory(l))
		(void) bifang_store_put(NULL, psprintf("%s/" BF_LEDGER_SCHEMA_FILE, l->live_dir),
								bifang_ledger_tail(l, snap)->schema_json, BF_STORE_UNIQUE);
}

/* Nobody is told that all rows stay where some would not. What was copied from a database that
 * lives is that one's, and a restore is meant to replace the rows. */
static void
refuse_loss(const BifangLedger *l)
{
	if (l->files_entry < l->end_entry && !bifang_owner_lives(l->origin) &&
		bifang_dump_form() != BIFANG_DUMP_DROP)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("rows of lake table %s.%s would be lost with the extension", l->ns, l->table),
			 errdetail("They are in bifang.tail, and directory \"%s\" is not this database's own.",
					   bifang_shown(l->live_dir)),
			 errhint("Call bifang.adopt() to own the directory, or bifang.roll() and "
					 "bifang.offload() to write the rows to the warehouse. To discard the rows, "
					 "TRUNCATE bifang.tail.")));
}

/* Also one that was offloaded: its directory may wait for removal, with more than was acknowledged.
 */
static void
tell_ledger(const BifangLedger *l, Snapshot snap)
{
	BifangMark m;

	Assert(l->files_entry <= l->end_entry);
	if (l->in_wal && l->files_entry < l->end_entry &&
		strcmp(l->origin, bifang_catalog_origin()) == 0)
		make_directory(l, snap);
	if (bifang_mark_read(NULL, l->live_dir, &m) != BIFANG_MARK_READ ||
		bifang_owner_by(&m, l->live_dir, l->table_uuid) != BIFANG_OWNER_OURS)
	{
		refuse_loss(l);
		return;
	}
	m = bifang_mark_of_ledger(l->table_uuid, l->ns, l->table);
	m.end = settled_end(l, snap);
	m.lost = l->lost != NULL ? l->lost : "";
	bifang_mark_write(NULL, l->live_dir, &m);
}

static void
tell_ledgers(void)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());

	bifang_foreach (const BifangLedger, l, bifang_catalog_all_ledgers(snap))
	{
		CHECK_FOR_INTERRUPTS();
		tell_ledger(bifang_catalog_ledger(l->id, snap), snap);
	}
	UnregisterSnapshot(snap);
}

static void
publish_table(void *arg)
{
	bifang_publish_before_leaving(arg);
}

/* A restore has dropped the servers that reach the stores, and may follow one that was not adopted.
 * It brings its own catalog, with the deletes that count. */
static bool
publish_deletes(void *arg, const BifangLakeTable *row)
{
	BifangLakeTable table = *row;
	const ErrorData *error = NULL;

	if (bifang_dump_form() == BIFANG_DUMP_DROP)
		error = bifang_attempt(publish_table, &table);
	else
	{
		publish_table(&table);
		bifang_publish_last_offsets(&table);
	}
	if (error != NULL)
		ereport(NOTICE, (errmsg("pending deletes of lake table %s.%s go with the extension: %s",
								row->ns, row->name, error->message)));
	return true;
}

typedef struct Staying
{
	int64 n;
	char *dir; /* of one of them */
} Staying;

static bool
tell_table(void *arg, const BifangLakeTable *row)
{
	Staying *s = arg;
	char *dir = bifang_parent_of(bifang_parent_of(row->metadata_location));
	BfStore *store = bifang_store_of_row(row);
	BifangMark m;

	CHECK_FOR_INTERRUPTS();
	if (s->n++ == 0)
		s->dir = dir;
	if (store == NULL && bf_is_uri(dir))
		return true; /* its server is gone, and the credentials with it */
	if (bifang_owner_of(store, dir, NULL) == BIFANG_OWNER_NONE)
		bifang_guest_note(row);
	if (bifang_mark_read(store, dir, &m) != BIFANG_MARK_READ ||
		bifang_owner_by(&m, dir, row->uuid) != BIFANG_OWNER_OURS)
		return true;
	m = bifang_mark_ours(m.uuid, row->ns, row->name);
	m.metadata = strrchr(row->metadata_location, '/') + 1;
	bifang_mark_write(store, dir, &m);
	bifang_witness(m.uuid, row->metadata_location);
	return true;
}

Datum
bifang_on_drop_extension(PG_FUNCTION_ARGS)
{
	Staying s = {0};

	bifang_check_event(fcinfo, "bifang.on_drop_extension()");
	if (!bifang_drops_extension(((EventTriggerData *) fcinfo->context)->parsetree) ||
		!superuser() || IsBinaryUpgrade)
		PG_RETURN_NULL();
	/* In the order that writers take them. The first one they keep until they end, so all their
	 * rows are seen here. The command itself wants these locks a little later. */
	LockRelationOid(bifang_rows_relid("catalog"), AccessExclusiveLock);
	LockRelationOid(bifang_rows_relid("iceberg_tables"), AccessExclusiveLock);
	LockRelationOid(bifang_rows_relid("ledger"), AccessExclusiveLock);
	LockRelationOid(bifang_rows_relid("append"), AccessExclusiveLock);
	LockRelationOid(bifang_rows_relid("tail"), AccessExclusiveLock);
	LockRelationOid(bifang_rows_relid("tail_keys"), AccessExclusiveLock);
	LockRelationOid(bifang_rows_relid("change"), AccessExclusiveLock);
	/* Without the catalog nobody could tell what transactions have left that did not commit. */
	if (bifang_catalog_is_adopted())
		bifang_remove_orphans();
	bifang_catalog_visit_tables(publish_deletes, NULL);
	tell_ledgers();
	bifang_catalog_visit_tables(tell_table, &s);
	/* The directory is all that stays of an embedded warehouse, unless a restore replaces it. */
	bifang_embedded_store_changes();
	if (bifang_dump_form() == BIFANG_DUMP_DROP)
		bifang_embedded_discard(bifang_embedded_root());
	else
		bifang_embedded_fill_all(bifang_embedded_root());
	if (s.n > 0 && bifang_catalog_is_adopted())
		bifang_mark_set_last_ledger(bifang_catalog_new_ledger_id());
	if (s.n > 0)
		ereport(NOTICE,
				(errmsg(INT64_FORMAT " lake tables stay in their directories, with all rows", s.n),
				 errdetail("\"%s\" is one of them.", bifang_shown(s.dir)),
				 errhint("After CREATE EXTENSION, bifang.recover() restores them. To delete them "
						 "instead, call bifang.drop_table(..., purge => true) and "
						 "bifang.remove_garbage() before you drop the extension.")));
	PG_RETURN_NULL();
}
