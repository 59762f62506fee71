/*
 * pg/admin/calls/vacuum.c: VACUUM of lake tables, which flushes, compacts and expires them.
 *
 * Only tables that the statement names count, with their partitions. VACUUM does no more than a
 * worker would, but does it at once, and also if the table's option worker is off. Heap tables
 * come first, and a lake table that fails is skipped with a WARNING. Like a worker, it moves rows
 * beside open transactions (dml/change/concurrent_move.h).
 */
#include "pg/admin/hooks.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_namespace.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "storage/lmgr.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/dml/change/turn.h"
#include "pg/maintain/backlog.h"
#include "pg/admin/calls/flush.h"
#include "pg/maintain/jobs.h"
#include "pg/maintain/lake.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/table.h"

/* With SKIP_LOCKED, a step outlasts short statements, and waits for nothing longer. */
#define SKIP_LOCKED_TIMEOUT "100"

static bool
has_flag(const VacuumStmt *stmt, const char *name)
{
	DefElem *option = bifang_option_in(stmt->options, name);

	return option != NULL && defGetBoolean(option);
}

static RangeVar *
name_of(Oid relid)
{
	return makeRangeVar(get_namespace_name(get_rel_namespace(relid)), get_rel_name(relid), -1);
}

/* Adds the lake tables of one item to *ours, and returns what is left of it for PostgreSQL. */
static List *
divide(const VacuumRelation *item, List **ours)
{
	const Oid relid = RangeVarGetRelid(item->relation, NoLock, false);
	const bool is_parent =
		get_rel_relkind(relid) == RELKIND_PARTITIONED_TABLE && item->relation->inh;
	const int n_before = list_length(*ours);
	List *rest = NIL;

	bifang_foreach_oid (member, is_parent ? find_all_inheritors(relid, NoLock, NULL)
										  : list_make1_oid(relid))
		if (bifang_relation_is_managed(member))
			*ours = lappend_oid(*ours, member);
		else if (get_rel_relkind(member) == RELKIND_RELATION)
			rest = lappend(rest, makeVacuumRelation(name_of(member), member, NIL));
	return list_length(*ours) > n_before
			   ? rest
			   : list_make1(makeVacuumRelation(item->relation, InvalidOid, NIL));
}

/* Each step has a transaction of its own, so that its locks end with it. */
static void
next_transaction(void)
{
	if (ActiveSnapshotSet())
		PopActiveSnapshot();
	CommitTransactionCommand();
	StartTransactionCommand();
	XactIsoLevel = XACT_READ_COMMITTED;
	MemoryContextSwitchTo(PortalContext);
	PushActiveSnapshot(GetTransactionSnapshot());
}

typedef enum Step
{
	STEP_FLUSH,
	STEP_COMPACT,
	STEP_EXPIRE,
	STEP_COUNT
} Step;

typedef struct Vacuum
{
	Oid relid;
	bool is_full;
	bool skips_locked;
	Step step;
} Vacuum;

static BifangUpkeep
upkeep_of(Oid relid)
{
	BifangTable t;

	bifang_table_open(relid, GetActiveSnapshot(), CurrentMemoryContext, &t);
	return bifang_upkeep_of(&t.options, &t.row);
}

static void
compact(void *arg)
{
	const Vacuum *v = arg;
	const BifangOptimizeRequest compaction = {
		.rewrite = v->is_full ? BF_REWRITE_ALL : BF_REWRITE_SMALL, .is_routine = true};

	bifang_optimize_table(v->relid, &compaction, &(BifangOptimizeResult){0});
}

static void
take_step(void *arg)
{
	const Vacuum *v = arg;
	const int level = NewGUCNestLevel();
	BifangIdentitySwitch caller;

	if (!bifang_owns_relation(v->relid, GetUserId()))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("only its owner can vacuum a lake table")));
	caller = bifang_become_owner(v->relid);
	if (v->skips_locked && !ConditionalLockRelationOid(v->relid, BIFANG_WORK_LOCK))
		ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE), errmsg("lock not available")));
	if (v->skips_locked)
		bifang_capture_set("lock_timeout", SKIP_LOCKED_TIMEOUT);
	if (v->step == STEP_FLUSH)
		bifang_flush_for_vacuum(v->relid);
	else if (v->step == STEP_COMPACT && upkeep_of(v->relid).compacts)
		bifang_concurrent_move_run(bifang_table_begin_writes(v->relid, "VACUUM"),
								   bifang_turn_brief_ms(), compact, arg);
	else if (v->step == STEP_EXPIRE && upkeep_of(v->relid).expires)
		bifang_expire_as_worker(v->relid);
	bifang_become_again(caller);
	AtEOXact_GUC(true, level);
}

static void
maintain(Oid relid, const VacuumStmt *stmt)
{
	Vacuum v = {relid, has_flag(stmt, "full"), has_flag(stmt, "skip_locked")};
	const ErrorData *error = NULL;
	const char *name = NULL;

	for (v.step = STEP_FLUSH; v.step < STEP_COUNT && error == NULL; v.step++)
	{
		next_transaction();
		name = get_rel_name(relid);
		if (name == NULL)
			return;
		MemoryContextSwitchTo(TopTransactionContext);
		error = bifang_attempt(take_step, &v);
	}
	if (error != NULL)
		ereport(WARNING,
				(errcode(error->sqlerrcode), errmsg("skipping \"%s\": %s", name, error->message),
				 error->detail != NULL ? errdetail_internal("%s", error->detail) : 0,
				 error->hint != NULL ? errhint("%s", error->hint) : 0));
}

/* VACUUM cannot be a subcommand, so the next hook gets several statements. pgaudit takes one for
 * unfinished until the memory in which it began is freed. */
static void
pass(const BifangUtility *u, VacuumStmt *stmt)
{
	MemoryContext cxt = AllocSetContextCreate(PortalContext, "bifang VACUUM", ALLOCSET_SMALL_SIZES);

	MemoryContextSwitchTo(cxt);
	bifang_utility_pass(u, stmt);
	MemoryContextSwitchTo(PortalContext);
	MemoryContextDelete(cxt);
}

/* PostgreSQL checks the options, and that VACUUM may run. It skips a table that is gone, and no
 * table has the OID of a built-in schema. */
static void
check_statement(const BifangUtility *u, const VacuumStmt *stmt)
{
	VacuumStmt *empty = copyObjectImpl(stmt);

	empty->rels = list_make1(makeVacuumRelation(NULL, PG_CATALOG_NAMESPACE, NIL));
	pass(u, empty);
}

typedef struct Analyze
{
	const BifangUtility *u;
	VacuumStmt *stmt;
	MemoryContext cxt; /* as in pass() */
} Analyze;

static void
run_analyze(void *arg)
{
	const Analyze *a = arg;

	MemoryContextSwitchTo(a->cxt);
	bifang_utility_pass(a->u, a->stmt);
}

/* ANALYZE of a parent samples its children too, also by plain inheritance. */
static bool
samples_ours(Oid relid)
{
	bifang_foreach_oid (member, find_all_inheritors(relid, NoLock, NULL))
		if (bifang_relation_is_managed(member))
			return true;
	return false;
}

/* A lake table may be unreadable, and must not cost the others their statistics. */
static void
analyze_one(const BifangUtility *u, const VacuumStmt *stmt, const VacuumRelation *item)
{
	Analyze a = {u, copyObjectImpl(stmt)};
	const ErrorData *error = NULL;

	if (get_rel_name(item->oid) == NULL)
		return;
	a.stmt->rels = list_make1(makeVacuumRelation(
		item->relation, item->relation->inh ? InvalidOid : item->oid, item->va_cols));
	a.cxt = AllocSetContextCreate(PortalContext, "bifang ANALYZE", ALLOCSET_SMALL_SIZES);
	if (samples_ours(item->oid))
		error = bifang_attempt(run_analyze, &a);
	else
		pass(u, a.stmt);
	MemoryContextDelete(a.cxt);
	if (error != NULL && (error->sqlerrcode == ERRCODE_UNDEFINED_COLUMN ||
						  error->sqlerrcode == ERRCODE_DUPLICATE_COLUMN))
		ReThrowError(unconstify(ErrorData *, error));
	if (error != NULL)
		ereport(WARNING,
				(errcode(error->sqlerrcode), errmsg("skipping analyze of \"%s\": %s",
													item->relation->relname, error->message)));
	next_transaction();
}

/* The items of the statement's ANALYZE, with the OIDs that their names have now. Each partition of
 * a parent with lake tables is an item, and so has a transaction of its own. PostgreSQL is to
 * expand only the items whose name has `inh`. */
static List *
analyze_items(const VacuumStmt *stmt)
{
	List *items = NIL;

	bifang_foreach (const VacuumRelation, item, stmt->rels)
	{
		const Oid relid = RangeVarGetRelid(item->relation, NoLock, false);
		const bool expands = get_rel_relkind(relid) == RELKIND_PARTITIONED_TABLE &&
							 item->relation->inh && samples_ours(relid);

		bifang_foreach_oid (member, expands ? find_all_inheritors(relid, NoLock, NULL)
											: list_make1_oid(relid))
		{
			RangeVar *name = name_of(member);

			name->inh = !expands && item->relation->inh && has_subclass(relid);
			items = lappend(items, makeVacuumRelation(name, member, item->va_cols));
		}
	}
	return items;
}

/* The options of VACUUM that ANALYZE has too. */
static List *
analyze_options(const VacuumStmt *stmt)
{
	static const char *const names[] = {"verbose", "skip_locked", "buffer_usage_limit"};
	List *options = NIL;

	for (size_t i = 0; i < lengthof(names); i++)
		if (bifang_option_in(stmt->options, names[i]) != NULL)
			options = lappend(options, bifang_option_in(stmt->options, names[i]));
	return options;
}

bool
bifang_vacuum(const BifangUtility *u, Node *stmt)
{
	VacuumStmt *analyze = (VacuumStmt *) stmt;
	VacuumStmt *vacuum = copyObjectImpl(analyze);
	List *ours = NIL;
	List *items = NIL;

	/* PostgreSQL refuses a list of columns without ANALYZE. */
	bifang_foreach_node (VacuumRelation, item, analyze->rels)
		if (item->va_cols != NIL && !has_flag(analyze, "analyze"))
			return false;
	vacuum->rels = NIL;
	bifang_foreach (VacuumRelation, item, analyze->is_vacuumcmd ? analyze->rels : NIL)
		vacuum->rels = list_concat(vacuum->rels, divide(item, &ours));
	if (ours == NIL)
		return false;
	if (has_flag(analyze, "analyze"))
		items = analyze_items(analyze);
	check_statement(u, vacuum);
	vacuum->options =
		list_delete_ptr(vacuum->options, bifang_option_in(vacuum->options, "analyze"));
	next_transaction();
	if (vacuum->rels != NIL)
		pass(u, vacuum);
	bifang_foreach_oid (relid, ours)
		maintain(relid, vacuum);
	next_transaction();
	analyze->is_vacuumcmd = false;
	analyze->options = analyze_options(analyze);
	bifang_foreach (VacuumRelation, item, items)
		analyze_one(u, analyze, item);
	if (ActiveSnapshotSet())
		PopActiveSnapshot();
	return true;
}
