/*
 * pg/maintain/logical_files.c: hides the branch bifang from other engines
 * (iceberg/table/private.h).
 *
 * A new table has a private branch, and another engine's table gets one with our first commit of
 * rows. A table that an earlier release has written is converted when work on it next begins.
 */
#include "pg/maintain/internal.h"

#include "iceberg/commit/commit.h"
#include "iceberg/table/private.h"
#include "lake/maintain/own_commits.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/commit/commit.h"

const BfIceTable *
bifang_commit_base(const BifangTable *t)
{
	BfIceTable *copy;

	if (bf_has_our_commits(t->ice->metadata))
		return t->ice;
	copy = palloc(sizeof *copy);
	*copy = *t->ice;
	copy->begins_private = true;
	return copy;
}

static void
prepare_hiding(void *relid, BifangUpdate *update)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "branch", BIFANG_ARENA_MAX_METADATA);
	const char *path;
	BifangTable t;

	bifang_commit_open(*(const Oid *) relid, &t);
	BIFANG_CALL(bf_ice_make_private, a, t.ice, &path);
	bifang_commit_propose(update, &t, path);
	/* A caller that finds nothing else to do gives its lock back, so the change takes a lock of its
	 * own. */
	if (path != NULL)
		(void) bifang_lock_table(t.row.id, BIFANG_TABLE_MAINTAIN);
}

void
bifang_logical_files_hide(const BifangTable *t)
{
	Oid relid = t->options.relid;

	if (bf_has_our_commits(t->ice->metadata) && !bf_ice_is_all_private(t->ice->metadata))
		(void) bifang_commit_run(&(BifangCommitter){.prepare = prepare_hiding, .arg = &relid});
}
