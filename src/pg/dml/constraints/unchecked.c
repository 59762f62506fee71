/*
 * pg/dml/constraints/unchecked.c: see unchecked.h.
 */
#include "pg/dml/constraints/unchecked.h"

#include "access/parallel.h"
#include "access/relation.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"

#include "iceberg/spec/shared.h"
#include "iceberg/table/other_commits.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/point.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/travel.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/dml/constraints/file_checks.h"
#include "pg/dml/constraints/query_checks.h"
#include "pg/dml/keys/engine_keys.h"
#include "pg/dml/keys/keys.h"
#include "pg/scan/follow/follow.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/unpublished.h"

#define PASSED_MAX 200

/* A state of a table that has passed in this session, in TopMemoryContext. */
typedef struct Passed
{
	Oid relid;
	char *metadata_path;
} Passed;

typedef struct Check
{
	BifangOptions options;
	Snapshot snap;
	BifangLakeTable row;
	const char *metadata_path; /* with the commits that only an outside catalog has yet */
	int64 sequence;			   /* of the first unchecked file */
	bool is_reader;			   /* it shows a lake table that it does not write */
	bool has_key;
	BifangKey key;
	bool is_certain; /* no running transaction can add one of the checked keys */
} Check;

static List *passed; /* Passed *, oldest first */
static bool is_off;

int64
bifang_first_unchecked(const BfIceMetadata *before, const BfIceMetadata *after)
{
	const int64 known = bf_ice_local_sequence(before);
	const BfIceOtherCommits others = bf_ice_others_since(after, known);

	if (after->snapshots.current_id == -1)
		return BIFANG_NO_SUSPECT;
	/* A rollback brings old files back. Format version 1 has no sequence numbers. */
	if (others.before < bf_ice_others_since(before, known).before || after->format_version == 1)
		return 0;
	return others.appends || others.deletes || others.is_cut ? known + 1 : BIFANG_NO_SUSPECT;
}

bool
bifang_may_have_nulls(const BifangOptions *o, const BifangLakeTable *row)
{
	Relation rel = relation_open(o->relid, NoLock);
	const TupleConstr *constr = RelationGetDescr(rel)->constr;
	const bool has_not_null = constr != NULL && constr->has_not_null;
	const BfIceTable *t;

	relation_close(rel, NoLock);
	if (!has_not_null)
		return false;
	t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location);
	bifang_foreach (const BifangBreach, b, bifang_breaches_of(o->relid, t->schema))
		if (b->column != NULL)
			return true;
	return false;
}

void
bifang_with_unchecked_rows(void (*work)(void *arg), void *arg)
{
	const bool was_off = is_off;

	is_off = true;
	PG_TRY();
	{
		work(arg);
	}
	PG_FINALLY();
	{
		is_off = was_off;
	}
	PG_END_TRY();
}

bool
bifang_reads_unchecked_rows(void)
{
	return is_off;
}

/* The session's memory ------------------------------------------------------------------------- */

static Passed *
last_passed(Oid relid)
{
	bifang_foreach (Passed, p, passed)
		if (p->relid == relid)
			return p;
	return NULL;
}

static void
note_passed(const Check *c)
{
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	Passed *old = last_passed(c->options.relid);

	passed = lappend(passed, BIFANG_NEW(Passed, c->options.relid, pstrdup(c->metadata_path)));
	if (old == NULL && list_length(passed) > PASSED_MAX)
		old = linitial(passed);
	if (old != NULL)
	{
		passed = list_delete_ptr(passed, old);
		pfree(old->metadata_path);
		pfree(old);
	}
	MemoryContextSwitchTo(caller);
}

/* One table ------------------------------------------------------------------------------------ */

static void
explain_violation(void *check)
{
	const Check *c = check;
	const char *name = bifang_qualified_name(c->options.relid);

	if (geterrcode() == ERRCODE_UNIQUE_VIOLATION)
		errhint("Another engine wrote the row. DELETE the rows with that key and insert the right "
				"one, or remove the primary key with ALTER TABLE %s OPTIONS (DROP primary_key).",
				name);
	else if (ERRCODE_TO_CATEGORY(geterrcode()) != ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION)
		return;
	else if (c->is_reader)
		errhint("Foreign table %s shows the rows of another table. Drop its constraint, or detach "
				"it from its parent.",
				name);
	else
		errhint("Another engine or foreign table wrote the row. UPDATE or DELETE such rows of %s, "
				"or drop the constraint.",
				name);
}

static void
check_files(void *check)
{
	Check *c = check;
	const Oid relid = c->options.relid;
	const BifangLake *lake = bifang_lake_open(CurrentMemoryContext,
											  bifang_store_of_owner(&c->options), c->metadata_path);
	BifangFileRows rows = bifang_file_rows(
		c->row.id, lake, bifang_follow_pending(lake->table, relid, c->row.id, c->snap).places,
		c->snap);
	ErrorContextCallback context = {error_context_stack, explain_violation, c};

	for (int32 i = 0; i < lake->plan->n_files; i++)
		if (!lake->plan->files[i].logical &&
			Max(lake->plan->files[i].file_sequence_number, lake->plan->files[i].sequence_number) >=
				c->sequence)
			rows.files = lappend_int(rows.files, i);
	error_context_stack = &context;
	bifang_check_file_rows(relid, &rows, c->has_key ? &c->key : NULL, BIFANG_RULES_OF_STORED_ROWS);
	c->is_certain =
		!c->has_key || rows.files == NIL || bifang_keys_check_stored(&c->key, relid, &rows);
	error_context_stack = context.previous;
}

static const BfIceTable *
table_at(const Check *c, const char *path)
{
	return bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(&c->options), path);
}

static void
check_by_query(void *check)
{
	Check *c = check;
	const BfSchema *schema = table_at(c, c->row.metadata_location)->schema;
	ErrorContextCallback context = {error_context_stack, explain_violation, c};

	error_context_stack = &context;
	bifang_check_shown_rows(c->options.relid, schema, c->snap);
	error_context_stack = context.previous;
}

/* Can the check's snapshot see rows that are in no data file? */
static bool
may_see_log(const Check *c)
{
	BifangLakeTable now;

	return bifang_has_unpublished(&c->row) || !bifang_catalog_table_now(c->row.id, &now) ||
		   strcmp(now.metadata_location, c->row.metadata_location) != 0;
}

/* Returns false if the table has no rule that a query relies on. A key without its option was not
 * declared by this foreign table. */
static bool
find_rules(Check *c)
{
	const BifangTable t = {c->options, c->row, .ice = table_at(c, c->row.metadata_location)};

	c->has_key = c->options.primary_key != NULL && (bifang_key_find(c->row.id, c->snap, &c->key) ||
													bifang_keys_of_option(&t, &c->key));
	return c->has_key ||
		   bifang_has_rules(c->options.relid, t.ice->schema, BIFANG_RULES_OF_STORED_ROWS);
}

/* Returns true if the rows meet the rules, whatever running transactions commit. A repair of this
 * transaction may yet be rolled back, so the session does not remember it. */
static bool
meets_rules(Check *c)
{
	const Passed *last = last_passed(c->options.relid);

	/* A former writer may have left rows in the log. */
	if (c->sequence == 0 && may_see_log(c))
		bifang_with_unchecked_rows(check_by_query, c);
	c->metadata_path = bifang_metadata_path(&c->options, c->snap);
	if (last != NULL && strcmp(last->metadata_path, c->metadata_path) == 0)
		return true;
	if (strcmp(c->metadata_path, c->row.metadata_location) != 0)
	{
		const int64 first = bifang_first_unchecked(table_at(c, c->row.metadata_location)->metadata,
												   table_at(c, c->metadata_path)->metadata);

		c->sequence = Min(c->sequence, first);
	}
	if (c->sequence == BIFANG_NO_SUSPECT)
		return true;
	c->has_key = c->has_key && bifang_key_resolve(&c->key, table_at(c, c->metadata_path)->schema);
	bifang_with_unchecked_rows(check_files, c);
	if (c->is_certain && !TransactionIdIsValid(GetTopTransactionIdIfAny()))
		note_passed(c);
	return c->is_certain;
}

static void
check_table(Check *c)
{
	const BifangOptions *o = &c->options;
	const List *suspects;

	if (!bifang_options_show_present(o) || !bifang_catalog_lookup(o, c->snap, &c->row))
		return;
	c->sequence = BIFANG_NO_SUSPECT;
	suspects = bifang_suspects(c->row.id, c->snap, &c->sequence);
	if ((suspects == NIL && !bifang_options_outside(o)) || !bifang_is_writer(o->relid, &c->row))
		return;
	if ((!find_rules(c) || meets_rules(c)) && suspects != NIL && !RecoveryInProgress() &&
		!IsolationUsesXactSnapshot() && !IsInParallelMode())
		bifang_suspects_delete(suspects);
}

static void
check_newest(void *relid)
{
	Check c = {.snap = RegisterSnapshot(GetLatestSnapshot())};

	bifang_options_get(*(const Oid *) relid, &c.options);
	c.options.local_only = true;
	check_table(&c);
	UnregisterSnapshot(c.snap);
}

void
bifang_try_to_check(Oid relid)
{
	BifangScratch scratch;

	if (!bifang_suspects_exist(NULL))
		return;
	scratch = bifang_scratch_begin("bifang unchecked rows");
	(void) bifang_attempt(check_newest, &relid);
	bifang_scratch_end(scratch);
}

/* A query -------------------------------------------------------------------------------------- */

static bool
has_constraints(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	const bool has = rel->rd_rel->relispartition || RelationGetDescr(rel)->constr != NULL;

	relation_close(rel, NoLock);
	return has;
}

static void
check_for_query(Check *c)
{
	const BifangOptions *o = &c->options;

	c->is_reader = has_constraints(o->relid) &&
				   (!bifang_options_show_present(o) || bifang_is_second_name(o, &c->row)) &&
				   bifang_catalog_lookup(o, c->snap, &c->row);
	if (c->is_reader)
		bifang_with_unchecked_rows(check_by_query, c);
	else if (bifang_options_outside(o) || bifang_suspects_exist(c->snap))
		check_table(c);
}

/* Any error of a key or of a constraint's code may quote a value, so it is replaced as a whole. */
static void
raise_without_values(const char *table)
{
	const ErrorData *error = CopyErrorData();
	const int category = ERRCODE_TO_CATEGORY(error->sqlerrcode);

	if (category == ERRCODE_OPERATOR_INTERVENTION || bifang_error_may_pass(error))
		return;
	FlushErrorState();
	ereport(ERROR, (errcode(error->sqlerrcode),
					category == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION
						? errmsg("a row of relation \"%s\" violates a constraint", table)
						: errmsg("could not check the constraints of relation \"%s\"", table),
					errdetail_log("%s", error->message),
					errhint("A role with SELECT on the whole foreign table is told the cause.")));
}

static void
check_without_values(Check *c)
{
	MemoryContext cxt = CurrentMemoryContext;
	const char *table = get_rel_name(c->options.relid);

	PG_TRY();
	{
		check_for_query(c);
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		raise_without_values(table);
		PG_RE_THROW();
	}
	PG_END_TRY();
}

/* The target of an INSERT is not read. That of a plain UPDATE or DELETE may be joined to itself. */
static List *
tables_read(const QueryDesc *query)
{
	const PlannedStmt *stmt = query->plannedstmt;
	List *read = NIL, *repaired = NIL;

	for (int index = 1; index <= list_length(stmt->rtable); index++)
	{
		const RangeTblEntry *rte = rt_fetch(index, stmt->rtable);

		if (rte->rtekind != RTE_RELATION || rte->relkind != RELKIND_FOREIGN_TABLE)
			continue;
		if (!bifang_plan_has_target(stmt, index) && rte->rellockmode != RowExclusiveLock)
			read = list_append_unique_oid(read, rte->relid);
		else if (query->operation != CMD_INSERT && !stmt->hasModifyingCTE)
			repaired = lappend_oid(repaired, rte->relid);
	}
	return list_difference_oid(read, repaired);
}

/* Is it a lake table of this database that no setting moves into the past? Fills *o. */
static bool
shows_own_state(Oid relid, BifangOptions *o)
{
	bifang_options_get(relid, o);
	return bifang_options_own(o) && !bifang_travel_is_past(bifang_travel_of(o));
}

void
bifang_check_unchecked(const QueryDesc *query)
{
	const List *relids;

	if (is_off || IsParallelWorker() ||
		(query->estate->es_top_eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0)
		return;
	relids = tables_read(query);
	bifang_foreach_oid (relid, relids)
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang unchecked rows");
		Check c = {.snap = query->estate->es_snapshot};

		if (bifang_table_is_ours(relid) && shows_own_state(relid, &c.options))
		{
			if (bifang_may_read_all_rows(relid, InvalidAttrNumber))
				check_for_query(&c);
			else
				check_without_values(&c);
		}
		bifang_scratch_end(scratch);
	}
}
