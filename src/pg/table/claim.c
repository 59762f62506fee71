/*
 * pg/table/claim.c: the directory into which this server writes a table's new files.
 *
 * A directory's owner deletes the files there that it does not know. Any other server therefore
 * moves the table's metadata to a directory of its own before it writes (iceberg/spec/location.h),
 * and goes on reading the older files where they are. The metadata moves back once this server has
 * adopted the table's directory.
 */
#include "pg/table/table.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/relocate.h"
#include "iceberg/spec/shared.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/table/owner/lease.h"
#include "pg/table/owner/witness.h"

#define POLL_MS 100
/* A promoted standby needs one timeout to inherit, and one and a half to see that it is a copy. */
#define TIMEOUTS_MAX 3

void
bifang_table_begin_lease(const BifangLakeTable *row)
{
	const Oid serverid = bifang_catalog_server(row->catalog);
	BifangOptions o;

	if (!OidIsValid(serverid) || (!bifang_maintenance_runs() && !bifang_lease_exists(NULL)))
		return;
	bifang_server_options_get(serverid, &o);
	bifang_lease_begin(o.warehouse);
}

/* Just after a promotion the worker has not begun. */
bool
bifang_lease_is_undecided(const char *place)
{
	return bifang_worker &&
		   bifang_lease_has_state(bifang_lease_exists(place) ? place : NULL, BF_LEASE_WAITING) &&
		   (bifang_maintenance_runs() || bifang_has_streamed(0));
}

/* Background work holds locks that the application may need, and so does not wait. */
void
bifang_lease_await_decision(const char *place, const char *what)
{
	static uint32 event = 0;
	int64 left_ms = (int64) bifang_lease_timeout_s * TIMEOUTS_MAX * 1000;

	for (; bifang_lease_is_undecided(place); left_ms -= POLL_MS)
	{
		if (left_ms <= 0 || MyBackendType == B_BG_WORKER)
			ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
							errmsg("this server is still waiting for the lease of %s", what),
							errhint("Try again. The view bifang.leases shows the lease's state.")));
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, POLL_MS,
						 bifang_wait_event(&event, "BifangLease"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
	}
}

/* Makes a metadata file in another directory the table's, and opens the table there. */
static void
reopen(BifangTable *t, const char *path)
{
	/* A caller that finds nothing else to do gives its own lock back. */
	(void) bifang_lock_table(t->row.id, BIFANG_TABLE_MAINTAIN);
	if (!bifang_catalog_move_pointer(&t->row, path))
		bifang_rows_refuse();
	bifang_witness(t->row.uuid, path);
	CommandCounterIncrement();
	t->row.metadata_location = path;
	t->ice = bifang_lake_table(CurrentMemoryContext, t->ice->location.store, path);
}

static bool
has_ledger_files(const BifangTable *t)
{
	bifang_foreach (const BifangLedger, l, bifang_catalog_ledgers(t->row.id, SnapshotSelf))
		if (l->offload_path != NULL ||
			(!l->in_wal && strcmp(l->origin, bifang_catalog_origin()) != 0))
			return true;
	return false;
}

/* Commits the table's metadata in another directory. The copy of a whole cluster stays a copy. */
static void
relocate(BifangTable *t, const char *dir, bool is_from_template)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "relocation", BIFANG_ARENA_MAX_METADATA);
	const char *path = pstrdup(BIFANG_RESULT(const char *, bf_ice_relocate, a, t->ice, dir,
											 !is_from_template || has_ledger_files(t)));

	bifang_arena_free(a);
	bifang_remove_on_abort(path, 0);
	reopen(t, path);
}

static void
move_to_own_directory(BifangTable *t)
{
	const BfLocation *at = &t->ice->location;
	const BifangMark ours = bifang_mark_ours(t->uuid, t->row.ns, t->row.name);
	const char *dir =
		psprintf("%s/" BF_COPIES_DIR "/%s", bf_location_root(at), bifang_lease_id(&ours));
	BifangMark m;
	const bool is_from_template = bifang_mark_read(at->store, at->found, &m) == BIFANG_MARK_READ &&
								  bifang_owner_lives(m.origin);

	/* A former primary is about to be demoted, or needs an operator. */
	if (!bifang_lease_is_held(ours.identity, dir) ||
		(MyBackendType == B_BG_WORKER && bifang_lease_has_state(dir, BF_LEASE_LOST)))
		bifang_owner_refuse_copy(at->found);
	bifang_table_begin_lease(&t->row);
	(void) bifang_store_put(at->store, psprintf("%s/" BF_OWNER_FILE, dir), bifang_mark_text(&ours),
							BF_STORE_REPLACE);
	relocate(t, dir, is_from_template);
	if (!bifang_table_reads_original(&t->row))
		return;
	ereport(NOTICE,
			(errmsg("lake table %s.%s is a copy, and gets a directory of its own for new files",
					t->row.ns, t->row.name),
			 errhint("If the original is gone for good, call bifang.adopt().")));
}

void
bifang_table_leave_own_directory(BifangTable *t)
{
	const BfLocation *at = &t->ice->location;

	if (at->original != NULL &&
		bifang_owner_of(at->store, at->original, t->uuid) == BIFANG_OWNER_OURS)
		relocate(t, at->original, false);
}

static BifangOwner
decided_owner(const BfIceTable *t, const BifangLakeTable *row)
{
	const BfLocation *at = &t->location;
	const bool was_undecided = bifang_lease_is_undecided(at->found);
	const BifangOwner owner = bifang_table_owner(t);

	if (owner != BIFANG_OWNER_COPY || !was_undecided)
		return owner;
	bifang_lease_await_decision(at->found, psprintf("lake table %s.%s", row->ns, row->name));
	return bifang_table_owner(t);
}

static bool
claim(const BfIceTable *t, const BifangLakeTable *row, BifangOwner owner)
{
	const BifangMark ours = bifang_mark_ours(t->metadata->uuid, row->ns, row->name);

	if (owner != BIFANG_OWNER_OURS)
		bifang_table_refuse_copied_outside(t, row);
	if (!bifang_table_lies_around(t, row->metadata_location) ||
		(owner == BIFANG_OWNER_NONE && !bifang_table_is_own(t)))
		return true;
	if (owner == BIFANG_OWNER_COPY)
		bifang_owner_refuse_copy(t->location.found);
	/* The worker is refused at once, so that it raises an alert and writes no file in vain. */
	if (MyBackendType == B_BG_WORKER)
		bifang_refuse_guest(row);
	if (owner == BIFANG_OWNER_OTHER && !bf_is_uri(t->location.found))
		return !bifang_is_guest(NULL, row);
	bifang_owner_claim(t->location.store, t->location.found, &ours);
	return true;
}

bool
bifang_table_claim(const BfIceTable *t, const BifangLakeTable *row)
{
	return claim(t, row, decided_owner(t, row));
}

bool
bifang_table_claim_or_move(BifangTable *t)
{
	BifangOwner owner;

	bifang_table_leave_own_directory(t);
	owner = decided_owner(t->ice, &t->row);
	if ((owner == BIFANG_OWNER_COPY ||
		 (owner == BIFANG_OWNER_FORMER && t->ice->location.original != NULL) ||
		 (owner == BIFANG_OWNER_OTHER && bifang_is_guest(t->ice->location.store, &t->row))) &&
		!bf_ice_is_local_copy(t->ice->metadata) &&
		bifang_table_lies_around(t->ice, t->row.metadata_location))
	{
		move_to_own_directory(t);
		return true;
	}
	return claim(t->ice, &t->row, owner);
}

const char *
bifang_table_ownership_problem(const BifangLakeTable *row)
{
	const char *dir = bifang_table_directory(row->metadata_location);
	const bool has_lost = bifang_lease_has_state(dir, BF_LEASE_LOST);
	const bool waits = bifang_lease_has_state(dir, BF_LEASE_WAITING);

	if (RecoveryInProgress())
		return NULL;
	if (!bifang_table_reads_original(row) &&
		(!(has_lost || waits || bifang_lease_has_state(dir, BF_LEASE_COPY)) ||
		 (bf_location_original_length(dir) == 0 &&
		  bifang_owner_of(bifang_store_of_row(row), dir, NULL) != BIFANG_OWNER_COPY)))
		return bifang_lease_problem(dir);
	if (bifang_lease_is_undecided(dir))
		return "this server is waiting for the lease of its warehouse; see bifang.leases";
	return has_lost ? "another server has taken the lease of its warehouse; to take it back, stop "
					  "that server and call bifang.adopt()"
					: "it is a copy that reads files which the original may delete; if the "
					  "original is gone for good, call bifang.adopt(), and otherwise "
					  "bifang.move_to_warehouse() for files of its own";
}
