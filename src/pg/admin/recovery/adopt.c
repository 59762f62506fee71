/*
 * pg/admin/recovery/adopt.c: bifang.adopt(): what the catalog names becomes this database's own, on
 * purpose.
 *
 * The catalog travels: pg_upgrade takes it into a new cluster, a data directory is copied or moved,
 * a control file is lost, a dump is restored. Directories say whose they are
 * (pg/table/owner/owner.h), so that two who have the same catalog don't destroy each other's rows;
 * only somebody who knows that there is but one left can say so. The call waits for the owners'
 * leases to lapse, and takes those that the catalog knows. Other directories are marked anew:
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

#include "base/names.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/table.h"
#include "lake/maintain/commit_marker.h"
#include "pg/admin/update/old_ownership.h"
#include "pg/catalog/tables/creators.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/store/access.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/gc/embed.h"
#include "pg/maintain/gc/guests.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/table/owner/lease.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"
#include "pg/table/owner/witness.h"

PG_FUNCTION_INFO_V1(bifang_adopt);

typedef struct Adoption
{
	bool force;
	const char *former; /* origin of this database before */
	List *foreign_leases;
	int32 taken;
	int32 n_missing;
	char *missing; /* one of them */
} Adoption;

/* Directories --------------------------------------------------------------------------------- */

/* The table's own directory, if this is the one in which a copy writes. */
static const char *
root_of(const char *dir)
{
	const size_t n = bf_location_original_length(dir);

	return n > 0 ? pnstrdup(dir, n) : dir;
}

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
	ereport(NOTICE,
			(errmsg("\"%s\" is not taken over", bifang_shown(dir)),
			 errdetail("It belongs to table %s of database %s (system identifier/oid).",
					   bifang_shown(m.uuid), bifang_shown(m.origin)),
			 owner_lives(a, m.origin) ? errhint("bifang.move_to_warehouse() gives the table of a "
												"copied database files of its own.")
									  : 0));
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
	m.identity = bifang_lease_name();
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
	BifangMark ours = bifang_mark_of_ledger(l->table_uuid, l->ns, l->table);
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
	bool is_shared;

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
	is_shared = bf_ice_is_local_copy(t->metadata) && bifang_table_owner(t) == BIFANG_OWNER_COPY;
	bifang_arena_free(arena);
	if (ours.uuid[0] == '\0')
		return;
	bifang_guest_forget(ours.uuid);
	if (bifang_owner_of(store, dir, NULL) == BIFANG_OWNER_NONE &&
		(origin == NULL || strcmp(origin, a->former) != 0))
		return; /* registered, and nobody's of ours */
	if (is_shared)
		take(a, store, dir, &ours);
	if (!take_named(a, store, dir, &ours, NULL))
		return;
	bifang_table_begin_lease(row);
	if (root_of(dir) != dir && !take_named(a, store, root_of(dir), &ours, NULL))
		return;
	arena = bifang_arena(CurrentMemoryContext, "copy markers", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_copy_markers_remove, arena, store, root_of(dir));
	bifang_arena_free(arena);
	if (offload_root != NULL && bifang_owner_of(store, offload_root, NULL) != BIFANG_OWNER_NONE)
		(void) take_named(a, store, offload_root, &ours, NULL);
}

/* An embedded table of an earlier release is still found in the data directory that the catalog
 * comes from, but that is about to be removed: it has to be in this one. */
static const char *
place_here(const char *metadata_path)
{
	const char *embedded = strstr(metadata_path, "/" BIFANG_FORMER_EMBEDDED_DIR "/");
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

/* The warehouse in which a table's directory lies. Its server may have another one by now. */
static const char *
warehouse_of(const BifangLakeTable *row, const char *dir)
{
	const char *above = bifang_parent_of(bifang_parent_of(root_of(dir)));
	BifangOptions o;

	bifang_server_options_get(bifang_catalog_server(row->catalog), &o);
	return bf_path_is_within(o.warehouse, dir) || bf_is_uri(above) != bf_is_uri(dir) ? o.warehouse
																					 : above;
}

/* Notes the lease of a table's directory, and counts one that comes with a lease of the catalog. */
static void
note_owner(Adoption *a, const BifangLakeTable *row, const char *dir)
{
	BfStore *store = bifang_store_of_row(row);
	BifangOwner owner;
	BifangMark m;

	if (store == NULL || bifang_mark_read(store, dir, &m) != BIFANG_MARK_READ)
		return;
	owner = bifang_owner_by(&m, dir, NULL);
	if (owner == BIFANG_OWNER_COPY && bifang_lease_is_known(m.identity))
		a->taken++;
	else if (owner != BIFANG_OWNER_OURS && !owner_lives(a, m.origin) &&
			 !bifang_owner_has_released(store, dir, &m))
		a->foreign_leases = bifang_lease_add_foreign(
			a->foreign_leases, &m, bifang_catalog_server(row->catalog), warehouse_of(row, dir));
}

static bool
note_owners(void *arg, const BifangLakeTable *row)
{
	const char *dir = bifang_table_directory(row->metadata_location);

	CHECK_FOR_INTERRUPTS();
	note_owner(arg, row, dir);
	if (root_of(dir) != dir)
		note_owner(arg, row, root_of(dir));
	return true;
}

/* Moves a table's metadata out of the directory that it had as a copy. */
static void
move_back(int64 table_id)
{
	BifangTable t;

	(void) bifang_lock_table(table_id, BIFANG_TABLE_MAINTAIN);
	if (!bifang_catalog_table_now(table_id, &t.row))
		return;
	t.ice = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(&t.row),
							  t.row.metadata_location);
	t.uuid = t.ice->metadata->uuid;
	bifang_server_options_get(bifang_catalog_server(t.row.catalog), &t.options);
	bifang_file_mode_set(bf_location_root(&t.ice->location), t.options.file_mode);
	bifang_table_leave_own_directory(&t);
}

static bool
visit_table(void *arg, const BifangLakeTable *row)
{
	const char *dir = bifang_table_directory(row->metadata_location);
	BfStore *store = bifang_store_of_row(row);

	CHECK_FOR_INTERRUPTS();
	adopt_table(arg, row);
	if (store != NULL && root_of(dir) != dir)
		move_back(row->id);
	else if (store != NULL || !bf_is_uri(dir))
		bifang_witness_catch_up(store, row);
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
	const List *mirrored;
	Snapshot snap;
	List *ledgers;

	bifang_require_preloading("lake tables");
	PreventCommandIfReadOnly("bifang.adopt()");
	/* Marks stay when rows roll back: what they are about must have been committed. */
	if (TransactionIdIsValid(GetTopTransactionIdIfAny()))
		ereport(ERROR, (errcode(ERRCODE_ACTIVE_SQL_TRANSACTION),
						errmsg("bifang.adopt() cannot run in a transaction that has changed "
							   "something")));
	a.former = bifang_catalog_former_origin();
	look_for_ledgers(&a, bifang_catalog_all_ledgers(NULL));
	if (!bifang_catalog_is_adopted())
		bifang_catalog_visit_tables(look_for_table, &a);
	check_missing(&a);
	bifang_catalog_visit_tables(note_owners, &a);
	mirrored = bifang_mirrors_to_adopt(a.former);
	a.taken += bifang_leases_adopt(a.foreign_leases, a.force);
	snap = RegisterSnapshot(GetLatestSnapshot());
	ledgers = bifang_catalog_all_ledgers(snap);
	if (!bifang_catalog_is_adopted())
		bifang_catalog_set_adopted();
	a.taken += bifang_old_markers_replace();
	bifang_foreach (const BifangLedger, l, ledgers)
		adopt_ledger(&a, l);
	bifang_catalog_visit_tables(visit_table, &a);
	adopt_left(&a, ledgers);
	UnregisterSnapshot(snap);
	CommandCounterIncrement();
	bifang_tables_embed(true);
	bifang_creators_pin();
	bifang_mirrors_adopt(mirrored, a.force);
	if (a.taken > 0)
		bifang_catalog_set_adopted();
	PG_RETURN_INT32(a.taken);
}
