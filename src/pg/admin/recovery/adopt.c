/*
 * pg/admin/recovery/adopt.c: bifang.adopt(): what the catalog names becomes this database's own, on
 * purpose.
 *
 * The catalog travels: pg_upgrade takes it into a new cluster, a data directory is copied or moved,
 * a control file is lost, a dump is restored. Directories say whose they are
 * (pg/table/owner/owner.h), so that two who have the same catalog don't destroy each other's rows;
 * only somebody who knows that there is but one left can say so.
 *
 *   what                                mark that is replaced
 *   ledgers' directories                of the origin in the ledger's row, or of this database in
 *                                       another copy, another cluster, an earlier catalog
 *   tables' directories                 of the table's uuid, but for living databases
 *   left-overs, dropped tables, and     of this very catalog in another cluster or copy
 *   what is queued for removal
 *
 * Ledgers that were open are closed: whoever had them may have the same files by hard links and
 * still append, so nothing is written to them any more. Rows and marks can't change in one step. A
 * mark that was written says too much when the rows then roll back, and that does no harm: rows
 * name the directory, before and after, and what they name is never removed.
 */
#include "postgres.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "iceberg/spec/shared.h"
#include "iceberg/table/table.h"
#include "maintain/commit_marker.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/store/access.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/gc/guests.h"
#include "pg/maintain/gc/places.h"
#include "pg/admin/update/old_objects.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"
#include "pg/table/owner/witness.h"

PG_FUNCTION_INFO_V1(bifang_adopt);

typedef struct Adoption
{
	bool force;
	const char *former; /* origin of this database before */
	int32 taken;
	int32 n_missing;
	char *missing; /* one of them */
} Adoption;

/* Directories --------------------------------------------------------------------------------- */

static void
take(Adoption *a, BfStore *store, const char *dir, const BifangMark *ours)
{
	Assert(strcmp(ours->origin, bifang_catalog_origin()) == 0);
	bifang_mark_write(store, dir, ours);
	a->taken++;
}

/* pg_upgrade keeps the OIDs of databases, so the owner may be here and not have had its turn. */
static bool
owner_lives(const Adoption *a, const char *origin)
{
	const size_t n = strcspn(a->former, "/") + 1;

	if (strncmp(origin, a->former, n) == 0)
		origin = psprintf(UINT64_FORMAT "/%s", GetSystemIdentifier(), origin + n);
	return bifang_owner_lives(origin);
}

/* origin: of who had it, by the catalog; NULL = it does not say. False: it stays whose it is. */
static bool
take_named(Adoption *a, BfStore *store, const char *dir, const BifangMark *ours, const char *origin)
{
	BifangMark m;

	if (bifang_mark_read(store, dir, &m) == BIFANG_MARK_UNREADABLE)
		return false;
	if (m.identity == NULL)
	{
		take(a, store, dir, ours);
		return true;
	}
	switch (bifang_owner_by(&m, dir, ours->uuid))
	{
		case BIFANG_OWNER_OURS: return true;
		case BIFANG_OWNER_COPY:
		case BIFANG_OWNER_FORMER: take(a, store, dir, ours); return true;
		case BIFANG_OWNER_NONE:
		case BIFANG_OWNER_OTHER: break;
	}
	if (strcmp(m.uuid, ours->uuid) == 0 && !owner_lives(a, m.origin) &&
		(origin == NULL || strcmp(origin, m.origin) == 0))
	{
		take(a, store, dir, ours);
		return true;
	}
	ereport(NOTICE, (errmsg("\"%s\" is not taken over", bifang_shown(dir)),
					 errdetail("It belongs to table %s of database %s (system identifier/oid).",
							   bifang_shown(m.uuid), bifang_shown(m.origin))));
	return false;
}

/* What this very catalog had, in whatever cluster. Returns whether it has taken the directory. */
static bool
take_left(Adoption *a, BfStore *store, const char *dir)
{
	BifangMark m;

	CHECK_FOR_INTERRUPTS();
	if (bifang_mark_read(store, dir, &m) != BIFANG_MARK_READ ||
		bifang_owner_by(&m, dir, NULL) == BIFANG_OWNER_OURS ||
		strcmp(m.catalog_id, bifang_catalog_id()) != 0 ||
		(strcmp(m.origin, a->former) != 0 && strcmp(m.origin, bifang_catalog_origin()) != 0))
		return false;
	m.origin = bifang_catalog_origin();
	m.identity = bifang_mark_identity();
	take(a, store, dir, &m);
	return true;
}

/* Is there what the catalog names? A store that no server reaches cannot be asked. */
static bool
is_there(Adoption *a, BfStore *store, const char *path)
{
	if ((store == NULL && bf_is_uri(path)) ||
		bifang_store_stat(store, path).file.kind != BF_PATH_MISSING)
		return true;
	if (a->n_missing++ == 0)
		a->missing = pstrdup(path);
	return false;
}

/* What the catalog has ------------------------------------------------------------------------ */

/* Of another database that lives beside this one, or ours already. */
static bool
is_settled(const BifangLedger *l)
{
	return strcmp(l->origin, bifang_catalog_origin()) == 0 || bifang_owner_lives(l->origin);
}

static void
look_for_ledgers(Adoption *a, List *ledgers)
{
	bifang_foreach (const BifangLedger, l, ledgers)
	{
		CHECK_FOR_INTERRUPTS();
		if (is_settled(l))
			continue;
		if (l->state == BIFANG_LEDGER_OFFLOADED)
			(void) is_there(a,
							bifang_store_of_row(&(BifangLakeTable){
								.catalog = l->catalog, .ns = l->ns, .name = l->table}),
							l->offload_path);
		else if (l->state != BIFANG_LEDGER_TRIMMED && !l->in_wal)
			(void) is_there(a, NULL, l->live_dir);
	}
}

static void
adopt_ledger(Adoption *a, const BifangLedger *l)
{
	BifangMark ours = bifang_mark_ours(l->table_uuid, l->ns, l->table);
	BifangMark m;
	bool mine = strcmp(l->origin, bifang_catalog_origin()) == 0;
	BfPathInfo info;
	int32 before = a->taken;

	CHECK_FOR_INTERRUPTS();
	if (!mine && is_settled(l))
		return;
	BIFANG_CALL(bifang_host()->stat, bifang_host(), l->live_dir, &info);
	if (mine &&
		(info.kind != BF_PATH_DIR || bifang_mark_read(NULL, l->live_dir, &m) != BIFANG_MARK_READ))
		return;
	if (info.kind == BF_PATH_DIR && !take_named(a, NULL, l->live_dir, &ours, l->origin))
		return;
	if (!mine || a->taken > before)
		bifang_catalog_adopt_ledger(l);
}

/* A directory around its metadata; one that nobody has marked may be ours by what that says. */
static void
adopt_table(Adoption *a, const BifangLakeTable *row)
{
	BfArena *arena =
		bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	const char *dir = bifang_parent_of(bifang_parent_of(row->metadata_location));
	BifangMark ours;
	BfIceTable *t;
	BfError err = {0};
	BfStore *store = bifang_store_of_row(row);
	const char *offload_root;
	const char *origin;
	bool is_local_copy;

	if (bf_ice_load(arena, store, row->metadata_location, NULL, &t, &err) != BF_OK)
	{
		bifang_warn(WARNING, &err);
		bifang_arena_free(arena);
		return;
	}
	ours = bifang_mark_ours(pstrdup(t->metadata->uuid), row->ns, row->name);
	origin = bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY);
	origin = origin != NULL ? pstrdup(origin) : NULL;
	offload_root = bifang_table_offload_root(t);
	is_local_copy = bf_ice_is_local_copy(t->metadata);
	bifang_arena_free(arena);
	if (ours.uuid[0] == '\0')
		return;
	bifang_guest_forget(ours.uuid);
	if (bifang_owner_of(store, dir, NULL) == BIFANG_OWNER_NONE &&
		(origin == NULL || strcmp(origin, a->former) != 0))
		return; /* registered, and nobody's of ours */
	if (is_local_copy && bifang_owner_of_shared(store, dir, ours.uuid) == BIFANG_OWNER_COPY)
		take(a, store, dir, &ours);
	if (!take_named(a, store, dir, &ours, NULL))
		return;
	arena = bifang_arena(CurrentMemoryContext, "copy markers", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_copy_markers_remove, arena, store, dir);
	bifang_arena_free(arena);
	if (offload_root != NULL && bifang_owner_of(store, offload_root, NULL) != BIFANG_OWNER_NONE)
		(void) take_named(a, store, offload_root, &ours, NULL);
}

/* An embedded table is still found in the data directory that the catalog comes from, but that is
 * about to be removed: it has to be in this one. */
static const char *
place_here(const char *metadata_path)
{
	const char *embedded = strstr(metadata_path, "/" BF_EMBEDDED_WAREHOUSE "/");
	BifangFileId id;

	if (embedded == NULL || bf_is_uri(metadata_path) ||
		!bifang_file_id(
			psprintf("%.*s/PG_VERSION", (int) (embedded - metadata_path), metadata_path), &id))
		return metadata_path;
	return psprintf("%s%s", DataDir, embedded);
}

static bool
look_for_table(void *arg, const BifangLakeTable *row)
{
	CHECK_FOR_INTERRUPTS();
	(void) is_there(arg, bifang_store_of_row(row), place_here(row->metadata_location));
	return true;
}

static bool
visit_table(void *arg, const BifangLakeTable *row)
{
	CHECK_FOR_INTERRUPTS();
	adopt_table(arg, row);
	if (bifang_store_of_row(row) != NULL || !bf_is_uri(row->metadata_location))
		bifang_witness_catch_up(bifang_store_of_row(row), row);
	return true;
}

static void
adopt_left(Adoption *a, List *ledgers)
{
	bifang_foreach (const char, dir, bifang_live_directories(ledgers))
		bifang_foreach (const char, name, bifang_names_in(NULL, dir))
			take_left(a, NULL, psprintf("%s/%s", dir, name));
	/* Another catalog may have registered and adopted a dropped table, and then keeps it. */
	bifang_foreach (const BifangDropped, d, bifang_dropped_tables())
	{
		const char *dir = bifang_table_directory(d->table.metadata_location);
		BfStore *store = bifang_store_of_row(&d->table);

		if ((store != NULL || !bf_is_uri(dir)) && take_left(a, store, dir))
			adopt_table(a, &d->table);
	}
	bifang_foreach (const BifangGarbage, g, bifang_catalog_garbage(0))
	{
		BfStore *store = bifang_store_of_place(g->path);

		if (g->is_dir && (store != NULL || !bf_is_uri(g->path)))
			take_left(a, store, bf_is_table_part(g->path) ? bifang_parent_of(g->path) : g->path);
	}
}

/* The function -------------------------------------------------------------------------------- */

static void
check_missing(const Adoption *a)
{
	if (a->n_missing == 0)
		return;
	ereport(
		a->force ? WARNING : ERROR,
		(errcode(ERRCODE_UNDEFINED_FILE),
		 errmsg("%d files and directories that the catalog references are missing", a->n_missing),
		 errdetail("\"%s\" is one of them.", bifang_shown(a->missing)),
		 a->force ? 0
				  : errhint("%s If they are lost, call bifang.adopt(force => true) to continue "
							"without them.",
							bifang_catalog_adoption_hint())));
}

Datum
bifang_adopt(PG_FUNCTION_ARGS)
{
	Adoption a = {.force = PG_GETARG_BOOL(0)};
	Snapshot snap;
	List *ledgers;

	PreventCommandIfReadOnly("bifang.adopt()");
	/* Marks stay when rows roll back: what they are about must have been committed. */
	if (TransactionIdIsValid(GetTopTransactionIdIfAny()))
		ereport(ERROR, (errcode(ERRCODE_ACTIVE_SQL_TRANSACTION),
						errmsg("bifang.adopt() cannot run in a transaction that has changed "
							   "something")));
	a.former = bifang_catalog_former_origin();
	snap = RegisterSnapshot(GetLatestSnapshot());
	ledgers = bifang_catalog_all_ledgers(snap);
	look_for_ledgers(&a, ledgers);
	if (!bifang_catalog_is_adopted())
		bifang_catalog_visit_tables(look_for_table, &a);
	check_missing(&a);
	if (!bifang_catalog_is_adopted())
		bifang_catalog_set_adopted();
	a.taken += bifang_old_markers_replace();
	bifang_foreach (const BifangLedger, l, ledgers)
		adopt_ledger(&a, l);
	bifang_catalog_visit_tables(visit_table, &a);
	adopt_left(&a, ledgers);
	UnregisterSnapshot(snap);
	CommandCounterIncrement();
	bifang_mirrors_adopt(a.former, a.force);
	PG_RETURN_INT32(a.taken);
}
