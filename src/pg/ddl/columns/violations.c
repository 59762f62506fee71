/*
 * pg/ddl/columns/violations.c: see violations.h.
 */
#include "pg/ddl/columns/violations.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "storage/lmgr.h"
#include "utils/snapmgr.h"

#include "iceberg/serve/validate.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/work/suspects.h"
#include "pg/ddl/columns/file_checks.h"
#include "pg/ddl/columns/noted.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/dml/keys/engine_keys.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* The rules of a lake table. The lists have the OIDs of foreign tables. */
typedef struct Check
{
	List *bounded;
	List *strict;  /* these have constraints, and the option check_commits */
	List *lenient; /* these have constraints, but not that option */
	Oid keyed;	   /* the table through which the key is checked; InvalidOid: there is no key */
	BifangKey key;
	BifangKeyFence fence;

	BifangFileRows rows;
	BifangCheckedRules rules; /* of the running step */
	BifangViolation found;
} Check;

/* Returns false if the table has no rule. The key is strict if any foreign table is. */
static bool
find_rules(Check *c, const BifangLakeTable *row, const BfSchema *schema, const List *relids)
{
	bifang_foreach_oid (relid, relids)
	{
		BifangOptions o;
		List **list;

		if (!bifang_columns_reach_lake(relid))
			continue;
		bifang_options_get(relid, &o);
		list = o.check_commits ? &c->strict : &c->lenient;
		if (o.check_commits && c->fence == BIFANG_FENCE_TRY)
			c->fence = BIFANG_FENCE_WAIT;
		if (bifang_has_rules(relid, schema, BIFANG_RULES_BOUNDS))
			c->bounded = lappend_oid(c->bounded, relid);
		if (bifang_has_rules(relid, schema, BIFANG_RULES_CONSTRAINTS))
			*list = lappend_oid(*list, relid);
		c->keyed = relid;
	}
	if (!bifang_key_find(row->id, SnapshotSelf, &c->key) || !bifang_key_resolve(&c->key, schema))
		c->keyed = InvalidOid;
	return OidIsValid(c->keyed) || c->bounded != NIL || c->strict != NIL || c->lenient != NIL;
}

/* Steps ---------------------------------------------------------------------------------------- */

/* A constraint's code can raise any error, and a row that cannot be read meets no constraint. */
static bool
passes(Check *c, Oid relid, void (*step)(void *check))
{
	ErrorData *error;

	c->found.relid = relid;
	error = bifang_attempt(step, c);
	if (error != NULL && bifang_error_may_pass(error))
		ReThrowError(error);
	if (error != NULL)
		c->found.message = error->message;
	return error == NULL;
}

static void
check_rules(void *check)
{
	const Check *c = check;

	bifang_check_file_rows(c->found.relid, &c->rows, c->rules);
}

static bool
meets_rules(Check *c, const List *relids, BifangCheckedRules rules)
{
	c->rules = rules;
	bifang_foreach_oid (relid, relids)
		if (!passes(c, relid, check_rules))
			return false;
	return true;
}

static void
check_key(void *check)
{
	Check *c = check;

	c->found.is_in_doubt = !bifang_keys_check_files(&c->key, c->keyed, &c->rows, c->fence);
}

static bool
meets_key(Check *c)
{
	return !OidIsValid(c->keyed) || (passes(c, c->keyed, check_key) && !c->found.is_in_doubt);
}

/* The next commit's check would otherwise read these files again, and so would a writer. */
static void
index_keys(void *check)
{
	const Check *c = check;
	BifangOptions o;

	bifang_options_get(c->keyed, &o);
	UnregisterSnapshot(bifang_keys_complete(&o, &c->key)->snap);
}

/* A commit ------------------------------------------------------------------------------------- */

/* Returns the indexes of the data files with new rows. A rollback also brings deleted rows back. */
static List *
new_files(const BfIcePlan *before, const BfIcePlan *after, bool is_rollback)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "old files", BIFANG_ARENA_MAX_METADATA);
	List *files = NIL;
	BfMap old;

	bf_map_init(&old, arena, 0);
	for (int32 i = 0; i < before->n_files; i++)
	{
		const char *path = before->files[i].path;
		const size_t n = strlen(path);
		int64_t *unused;

		if (!is_rollback || bf_ice_n_deletes(&before->files[i]) == 0)
			BIFANG_CALL(bf_map_put_borrowed, &old, path, n, bf_map_hash(&old, path, n), 0, &unused);
	}
	for (int32 i = 0; i < after->n_files; i++)
	{
		const char *path = after->files[i].path;
		const size_t n = strlen(path);

		if (!after->files[i].logical &&
			bf_map_find(&old, path, n, bf_map_hash(&old, path, n)) == NULL)
			files = lappend_int(files, i);
	}
	bifang_arena_free(arena);
	return files;
}

typedef struct Opening
{
	const BfIceTable *table;
	const BifangLake *lake;
} Opening;

static void
open_lake(void *arg)
{
	Opening *o = arg;

	o->lake =
		bifang_lake_open(CurrentMemoryContext, o->table->location.store, o->table->metadata_path);
}

/* Returns NULL if the manifests are damaged. The commit may be a step of their cure. */
static const BifangLake *
readable_lake(const BfIceTable *table)
{
	Opening o = {table};
	ErrorData *error = bifang_attempt(open_lake, &o);

	if (error != NULL && bifang_error_may_pass(error))
		ReThrowError(error);
	return o.lake;
}

static int64
least_sequence(const BifangFileRows *rows)
{
	int64 least = PG_INT64_MAX;

	bifang_foreach_int (file, rows->files)
		least = Min(least, rows->lake->plan->files[file].file_sequence_number);
	return least;
}

/* The key comes last, because its check ends by keeping writers out. */
static bool
accepts(Check *c, int64 table_id)
{
	const bool has_strict_key = c->fence == BIFANG_FENCE_WAIT;
	bool is_clean;

	c->found.is_of_bounds = !meets_rules(c, c->bounded, BIFANG_RULES_BOUNDS);
	if (c->found.is_of_bounds || !meets_rules(c, c->strict, BIFANG_RULES_CONSTRAINTS))
		return false;
	is_clean = meets_rules(c, c->lenient, BIFANG_RULES_CONSTRAINTS);
	if (has_strict_key && !meets_key(c))
		return false;
	if (!is_clean || (!has_strict_key && !meets_key(c)))
		bifang_suspect_store(table_id, least_sequence(&c->rows));
	return true;
}

BifangViolation
bifang_check_commit(const BifangLakeTable *row, const BfIceTable *before, const BfIceTable *after,
					const List *relids)
{
	const BfIceSince since = before != NULL
								 ? bf_ice_serve_new_on_main(before->metadata, after->metadata)
								 : (BfIceSince){0};
	Check c = {.fence = BIFANG_FENCE_TRY};
	const BifangViolation none = {0};
	const BifangLake *old, *lake;
	bool is_accepted;
	List *files;

	if ((since.whole && (since.effects & ~(uint32) BF_ICE_MOVES) == 0) ||
		!find_rules(&c, row, after->schema, relids))
		return none;
	/* The pointer's trigger takes this lock if it is free. An append moves no row, and UPDATE and
	 * DELETE would wait for the whole check. */
	if (since.whole && since.effects == BF_ICE_APPENDS &&
		bifang_rows_are_locked(row->id, BIFANG_ROWS_MOVE))
		bifang_unlock_rows(row->id, BIFANG_ROWS_MOVE);
	old = before != NULL ? readable_lake(before) : NULL;
	lake = readable_lake(after);
	if (lake == NULL)
		return none;
	files = new_files(old != NULL ? old->plan : &(BfIcePlan){0}, lake->plan, !since.whole);
	if (files == NIL)
		return none;
	CommandCounterIncrement();
	/* The key's check meets an error of this step again. */
	if (OidIsValid(c.keyed))
		(void) passes(&c, c.keyed, index_keys);
	c.rows = bifang_file_rows(row->id, lake, RegisterSnapshot(GetLatestSnapshot()));
	c.rows.files = files;
	is_accepted = accepts(&c, row->id);
	UnregisterSnapshot(c.rows.snap);
	return is_accepted ? none : c.found;
}

/* The alert ------------------------------------------------------------------------------------ */

static List *
files_since(const BfIcePlan *plan, int64 sequence)
{
	List *files = NIL;

	for (int32 i = 0; i < plan->n_files; i++)
		if (!plan->files[i].logical && plan->files[i].file_sequence_number >= sequence)
			files = lappend_int(files, i);
	return files;
}

/* The records are read before the table's state, so a later commit keeps its own. */
BifangViolation
bifang_standing_violation(const BifangOptions *o)
{
	Check c = {.fence = BIFANG_FENCE_TEST};
	int64 sequence = PG_INT64_MAX;
	BifangTable t = {*o};
	const List *suspects =
		bifang_lookup_now(o, &t.row) ? bifang_suspects(t.row.id, &sequence) : NIL;
	const List *relids = suspects != NIL ? bifang_bound_tables(&t.row) : NIL;
	const BifangLake *lake;
	Snapshot snap;

	if (suspects == NIL)
		return c.found;
	bifang_foreach_oid (relid, relids)
		LockRelationOid(relid, AccessShareLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_table_open_named(&t, snap);
	lake = bifang_lake_open(CurrentMemoryContext, t.ice->location.store, t.row.metadata_location);
	(void) find_rules(&c, &t.row, t.ice->schema, relids);
	c.rows = bifang_file_rows(t.row.id, lake, snap);
	c.rows.files = files_since(lake->plan, sequence);
	if (meets_rules(&c, list_concat(c.strict, c.lenient), BIFANG_RULES_CONSTRAINTS) &&
		meets_key(&c) && !RecoveryInProgress() && !IsolationUsesXactSnapshot())
		bifang_suspects_delete(suspects);
	UnregisterSnapshot(snap);
	return c.found;
}
