/*
 * pg/maintain/logical_files.c: option logical_files, which says whether other engines see the
 * bifang branch (iceberg/table/private.h).
 *
 * The lake table itself records which way it is. It follows the option whenever work on it begins,
 * so a table catches up with a server's option that another role has changed. Without the option it
 * stays as it is: several foreign tables may be bound to it. Only another engine's table has no
 * such record before our first commit of rows, which makes it private (first_commit.c).
 */
#include "pg/maintain/lake.h"

#include "iceberg/commit/commit.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/private.h"
#include "pg/maintain/release.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/table/commit/commit.h"
#include "lake/write/file_names.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Switch
{
	Oid relid;
	bool private_branch;
} Switch;

static void
prepare_switch(void *arg, BifangUpdate *update)
{
	const Switch *s = arg;
	BfArena *a = bifang_arena(CurrentMemoryContext, "branch", BIFANG_ARENA_MAX_METADATA);
	const char *path;
	BifangTable t;

	bifang_commit_open(s->relid, &t);
	BIFANG_CALL(bf_ice_set_private, a, t.ice, s->private_branch, &path);
	bifang_commit_propose(update, &t, path);
	/* A caller that finds nothing else to do gives its lock back, so the change takes a lock of its
	 * own. */
	if (path != NULL)
		(void) bifang_lock_table(t.row.id, BIFANG_TABLE_MAINTAIN);
}

static void
set_private(Oid relid, bool private_branch)
{
	Switch s = {relid, private_branch};

	(void) bifang_commit_run(&(BifangCommitter){.prepare = prepare_switch, .arg = &s});
}

void
bifang_logical_files_follow(const BifangTable *t)
{
	bool wanted = t->options.logical_files == BF_LOGICAL_PRIVATE;

	if (t->options.logical_files != BF_LOGICAL_AS_IS &&
		wanted != bf_ice_is_private(t->ice->metadata))
		set_private(t->options.relid, wanted);
}

/* Release 0.4 put the files of a direct load into `data`, where no manifest lists them yet. */
static bool
has_exposed_load(const BifangTable *t, Snapshot snap)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "loads", BIFANG_ARENA_MAX_METADATA);
	const char *data = psprintf("%s/data/", t->ice->location.found);
	bool is_exposed = false;

	bifang_foreach (const BifangLedger, l, bifang_ledgers_at_work(t->row.id, t->ice, snap))
	{
		BfIceLoaded *load;

		if (is_exposed || !bf_ledger_is_load(l))
			continue;
		BIFANG_CALL(bifang_load_file_read, a, t->options.relid, t->ice, l->offload_path, &load);
		is_exposed = strncmp(load->files[0].is.path, data, strlen(data)) == 0;
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
	return is_exposed;
}

bool
bifang_logical_files_apply(const BifangTable *t, Snapshot snap)
{
	const BfIceMetadata *m = t->ice->metadata;
	const bool hides = t->options.logical_files == BF_LOGICAL_AS_IS
						   ? bf_ice_property(m, BF_ICE_PRIVATE_BY_DEFAULT) != NULL
						   : t->options.logical_files == BF_LOGICAL_PRIVATE;

	if (bf_ice_is_local_copy(m))
		return false;
	set_private(t->options.relid, hides);
	return hides && has_exposed_load(t, snap);
}
