/*
 * pg/entry/hooks.c: every hook that the extension installs, in the order of a statement's life.
 *
 * Each hook passes the call on to the hook that was installed before it, or else to the server's
 * own function. What a step does is told where it is declared.
 */
#include "pg/entry/internal.h"

#include "catalog/pg_class.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_user_mapping.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "optimizer/geqo.h"
#include "optimizer/paths.h"
#include "optimizer/plancat.h"
#include "storage/ipc.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/admin/hooks.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/point.h"
#include "pg/catalog/write_guard.h"
#include "pg/ddl/events.h"
#include "pg/ddl/tables/dumped_readers.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/published.h"
#include "pg/ddl/utility/utility.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/dml/hooks.h"
#include "pg/dml/unload/unload.h"
#include "pg/facade/calls.h"
#include "pg/facade/hints.h"
#include "pg/facade/listing.h"
#include "pg/facade/sample.h"
#include "pg/ingest/hooks.h"
#include "pg/query/hooks.h"
#include "pg/scan/read/past.h"
#include "pg/server/changed.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/shared.h"
#include "pg/server/sql.h"
#include "pg/server/storage/page_file.h"
#include "pg/server/version.h"

static shmem_request_hook_type next_shmem_request;
static shmem_startup_hook_type next_shmem_startup;
static planner_hook_type next_planner;
static typeof(BIFANG_RELATION_HOOK) next_relation_info;
static get_relation_stats_hook_type next_relation_stats;
static get_attavgwidth_hook_type next_average_width;
static set_rel_pathlist_hook_type next_rel_paths;
static set_join_pathlist_hook_type next_join_paths;
static join_search_hook_type next_join_search;
static ExecutorCheckPerms_hook_type next_privileges;
static ExecutorStart_hook_type next_start;
static ExecutorRun_hook_type next_run;
static ExecutorFinish_hook_type next_finish;
static ProcessUtility_hook_type next_utility;
static object_access_hook_type next_object_access;
static emit_log_hook_type next_log;

/* ---- the server's start ---- */

static void
on_shmem_request(void)
{
	if (next_shmem_request != NULL)
		next_shmem_request();
	bifang_shared_request();
}

static void
on_shmem_startup(void)
{
	if (next_shmem_startup != NULL)
		next_shmem_startup();
	bifang_shared_attach_all();
	bifang_page_file_create();
}

/* ---- planning ---- */

static PlannedStmt *
on_plan(Query *query, BIFANG_PLAN_PARAMETERS)
{
	options = bifang_unload_plan_options(query, text, options);

	const BifangPlanner planner = {next_planner != NULL ? next_planner : standard_planner,
								   BIFANG_PLAN_ARGUMENTS};
	const int level = NewGUCNestLevel(); /* ends the setting of on_relation_info */
	const Oid dumped = bifang_utility_dumped_table();
	BifangIdentitySwitch caller = {0};
	List *partitions = NIL;
	Query *unplanned;
	PlannedStmt *stmt;

	query = bifang_dump_answer(query);
	unplanned = bifang_binding_prepare(query, params);
	bifang_utility_translate_conflict(query, &partitions);
	if (OidIsValid(dumped))
		caller = bifang_probe_begin(dumped);
	stmt = bifang_plan_statement(query, &planner);
	if (OidIsValid(dumped))
		bifang_become_again(caller);
	bifang_binding_keep(stmt, unplanned, options);
	stmt->relationOids = list_concat(stmt->relationOids, partitions);
	bifang_replace_calls(stmt);
	AtEOXact_GUC(true, level);
	return stmt;
}

/* An earlier snapshot, a deleted row of the change feed and a bad record can break constraints. No
 * hook can hide one table from constraint exclusion, so that is off for the rest of the plan. */
static void
on_relation_info(PlannerInfo *root, BIFANG_RELATION_PARAMETERS)
{
	const RangeTblEntry *rte = planner_rt_fetch(rel->relid, root);
	const Oid relid = rte->relid;
	bool is_parent = rte->inh;
	const bool is_ours = OidIsValid(rel->serverid) && bifang_table_is_ours(relid);

	if (next_relation_info != NULL)
		next_relation_info(root, BIFANG_RELATION_ARGUMENTS);
	if (relid == RelationRelationId)
		bifang_widen_pg_tables(root, rel->relid);
	bifang_foreach (const IndexOptInfo, index, rel->indexlist)
		is_parent &= !index->unique; /* such a parent has no foreign partition */
	if (is_ours || is_parent)
		bifang_expect_nulls(root, rel, relid);
	if (is_ours &&
		bifang_may_break_constraints(relid, list_make2(root->parse, root->append_rel_list)))
	{
		(void) NewGUCNestLevel(); /* on_plan does not run for the query that loads the library */
		bifang_capture_set("constraint_exclusion", "off");
	}
}

static bool
on_relation_stats(PlannerInfo *root, RangeTblEntry *rte, AttrNumber attnum, VariableStatData *var)
{
	return (next_relation_stats != NULL && next_relation_stats(root, rte, attnum, var)) ||
		   bifang_relation_stats(root, rte, attnum, var);
}

static int32
on_average_width(Oid relid, AttrNumber attnum)
{
	const int32 width = next_average_width != NULL ? next_average_width(relid, attnum) : 0;

	return width > 0 ? width : bifang_average_width(relid, attnum);
}

/* The last step marks all paths as unsafe for parallel workers, so it follows those that add one.
 */
static void
on_rel_paths(PlannerInfo *root, RelOptInfo *rel, Index rti, RangeTblEntry *rte)
{
	if (next_rel_paths != NULL)
		next_rel_paths(root, rel, rti, rte);
	bifang_prune_behind_barrier(root, rel, rte);
	bifang_add_sorted_path(root, rel, rte);
	bifang_keep_order(root, rel);
	bifang_prefer_threads(root, rel, rte);
}

static void
on_join_paths(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer, RelOptInfo *inner,
			  JoinType type, JoinPathExtraData *extra)
{
	if (next_join_paths != NULL)
		next_join_paths(root, join, outer, inner, type, extra);
	bifang_add_join_paths(root, join, outer, inner, type, extra);
}

static RelOptInfo *
on_join_search(PlannerInfo *root, int n_levels, List *rels)
{
	RelOptInfo *join;

	bifang_prepare_order(root);
	join = bifang_search_joins(root, rels);
	if (join == NULL && next_join_search != NULL)
		join = next_join_search(root, n_levels, rels);
	else if (join == NULL)
		join = enable_geqo && n_levels >= geqo_threshold
				   ? geqo(root, n_levels, rels)
				   : standard_join_search(root, n_levels, rels);
	bifang_keep_order(root, join);
	return join;
}

/* ---- execution ---- */

/* Runs `call` with bifang_row_use raised to `use`. Most statements only return rows. */
#define WITH_ROW_USE(use, call)                        \
	do                                                 \
	{                                                  \
		const BifangRowUse outer_use = bifang_row_use; \
		const BifangRowUse own_use = (use);            \
                                                       \
		if (own_use <= outer_use)                      \
		{                                              \
			call;                                      \
			break;                                     \
		}                                              \
		PG_TRY();                                      \
		{                                              \
			bifang_row_use = own_use;                  \
			call;                                      \
		}                                              \
		PG_FINALLY();                                  \
		{                                              \
			bifang_row_use = outer_use;                \
		}                                              \
		PG_END_TRY();                                  \
	} while (0)

static bool
on_privileges(BIFANG_PRIVILEGES_PARAMETERS)
{
	bifang_foreach (const BifangNeededPrivileges, p, needed)
		if (!bifang_check_own_grant(p->relid,
									OidIsValid(p->checkAsUser) ? p->checkAsUser : GetUserId(),
									p->requiredPerms & ~ACL_SELECT, raises))
			return false;
	return next_privileges == NULL || next_privileges(BIFANG_PRIVILEGES_ARGUMENTS);
}

/* A cached plan must not change, so the query gets a copy. Returns the copy's memory, or NULL if
 * the plan stays. Vectors come first, because the node of a large change stands on their result.
 * `*early` gets the cost of the values that are computed now. */
static MemoryContext
rewrite_plan(QueryDesc *query, int eflags, Instrumentation **early)
{
	const bool is_exported = bifang_unload_claims(query);
	const bool binds = bifang_binding_is_due(query->plannedstmt);
	MemoryContext cxt;
	MemoryContext caller;

	if (!binds && !bifang_vectors_may_gain(query->plannedstmt) &&
		!bifang_batch_needs_nodes(query->plannedstmt))
		return NULL;
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang plan", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(cxt);
	if (binds)
	{
		*early = bifang_run_usage_new();
		bifang_run_usage_start(*early);
		query->plannedstmt = bifang_binding_plan(query, eflags);
		bifang_run_usage_stop(*early);
	}
	if (bifang_vectors_may_gain(query->plannedstmt))
		query->plannedstmt = bifang_vectors_rewrite(query->plannedstmt, eflags, is_exported);
	if (bifang_batch_needs_nodes(query->plannedstmt))
		query->plannedstmt = bifang_batch_add_nodes(query->plannedstmt);
	MemoryContextSwitchTo(caller);
	return cxt;
}

/* No trigger tells of the rows that a restore with --disable-triggers loads. */
static void
follow_restore(const PlannedStmt *stmt)
{
	const Oid target = bifang_dump_target();

	bifang_dump_follow(stmt);
	if (OidIsValid(target))
		bifang_dumped_readers_note(target);
}

static void
start_executor(QueryDesc *query, int eflags)
{
	Instrumentation *early = NULL;
	const PlannedStmt *planned = query->plannedstmt;
	MemoryContext plan_cxt;

	follow_restore(query->plannedstmt);
	bifang_dumps_note_statement(query->plannedstmt);
	plan_cxt = rewrite_plan(query, eflags, &early);
	bifang_change_start_executor(query, eflags,
								 next_start != NULL ? next_start : standard_ExecutorStart);
	if (plan_cxt != NULL)
		MemoryContextSetParent(plan_cxt, query->estate->es_query_cxt);
	if (early != NULL)
		bifang_run_usage(query) = early;
	bifang_watch_joined_settings(query);
	bifang_check_past(query);
	bifang_check_unchecked(query);
	/* The leader has checked the part of its plan that it gives to a parallel worker. */
	if ((eflags & EXEC_FLAG_EXPLAIN_ONLY) == 0 && query->dest->mydest != DestTupleQueue)
	{
		bifang_mirrors_check_statement(planned, query->snapshot);
		bifang_feeds_check_statement(planned, query->snapshot);
	}
}

static void
on_executor_start(QueryDesc *query, int eflags)
{
	bifang_page_access_renew();
	WITH_ROW_USE(bifang_row_use_of(query), start_executor(query, eflags));
}

/* A parallel worker would not know that the rows of its scans are stored, or who has set a setting.
 */
static void
run_executor(QueryDesc *query, BIFANG_RUN_PARAMETERS)
{
	const bool runs_alone = (bifang_row_use != BIFANG_ROWS_RETURNED || bifang_setters_exist()) &&
							query->plannedstmt->parallelModeNeeded && bifang_travel_is_on();
	const int level = runs_alone ? NewGUCNestLevel() : 0;
	const Oid dumped = bifang_utility_dumped_table();
	BifangIdentitySwitch caller = {0};

	bifang_begin_fetch(query, direction);
	if (runs_alone)
		bifang_capture_set("max_parallel_workers", "0");
	if (OidIsValid(dumped))
		caller = bifang_become_owner(dumped);
	bifang_change_run_executor(query, BIFANG_RUN_ARGUMENTS,
							   next_run != NULL ? next_run : standard_ExecutorRun);
	if (OidIsValid(dumped))
		bifang_become_again(caller);
	if (runs_alone)
		AtEOXact_GUC(true, level);
	bifang_end_fetch(query);
}

static void
on_executor_run(QueryDesc *query, BIFANG_RUN_PARAMETERS)
{
	WITH_ROW_USE(bifang_row_use_of(query), run_executor(query, BIFANG_RUN_ARGUMENTS));
}

static void
on_executor_finish(QueryDesc *query)
{
	const ExecutorFinish_hook_type next =
		next_finish != NULL ? next_finish : standard_ExecutorFinish;

	WITH_ROW_USE(bifang_row_use_of(query), bifang_change_finish_executor(query, next));
}

/* ---- utility statements ---- */

/* The catalog is read only for a statement that has a translation: a failed transaction, in which
 * ROLLBACK comes here, cannot read it. */
static void
run_utility(PlannedStmt *planned, const char *text, bool is_read_only,
			ProcessUtilityContext context, ParamListInfo params, QueryEnvironment *env,
			DestReceiver *dest, QueryCompletion *completion)
{
	const BifangUtility u = {.next = next_utility != NULL ? next_utility : standard_ProcessUtility,
							 .next_is_module = next_utility != NULL,
							 .planned = planned,
							 .text = text,
							 .context = context,
							 .params = params,
							 .env = env,
							 .dest = dest,
							 .completion = completion};
	BifangTranslation translate = bifang_utility_translation(planned->utilityStmt);

	bifang_check_utility_role(planned->utilityStmt);
	bifang_utility_check_preloading(planned->utilityStmt);
	follow_restore(planned);
	if (IsA(planned->utilityStmt, VacuumStmt))
		translate = bifang_vacuum;
	if (IsA(planned->utilityStmt, GrantStmt))
		translate = bifang_skip_gone_grant;
	if (translate == NULL || IsBinaryUpgrade ||
		!OidIsValid(get_foreign_data_wrapper_oid("bifang_fdw", true)) ||
		!translate(&u, copyObjectImpl(planned->utilityStmt)))
		u.next(planned, text, is_read_only, context, params, env, dest, completion);
	bifang_published_check_statement(planned->utilityStmt);
}

static void
on_utility(PlannedStmt *planned, const char *text, bool is_read_only, ProcessUtilityContext context,
		   ParamListInfo params, QueryEnvironment *env, DestReceiver *dest,
		   QueryCompletion *completion)
{
	WITH_ROW_USE(bifang_row_use_of_utility(planned->utilityStmt),
				 run_utility(bifang_replace_arguments(planned, text), text, is_read_only, context,
							 params, env, dest, completion));
}

/* A single mirror ends before its lake table leaves the catalog. */
static void
on_object_access(ObjectAccessType access, Oid class, Oid object, int column, void *arg)
{
	if (next_object_access != NULL)
		next_object_access(access, class, object, column, arg);
	if (access == OAT_FUNCTION_EXECUTE)
		bifang_check_unreplaced(object);
	if (access == OAT_DROP && class == RelationRelationId && column == 0 && bifang_ddl_has_begun())
		bifang_capture_follow_drop(object);
	bifang_partitions_note_access(access, class, object, column, arg);
	bifang_ddl_follow_object(access, class, object, column, arg);
	if (access == OAT_DROP)
		bifang_mirrors_follow_drop(class, object);
	/* The lease keeper must forget the credentials. */
	if (access == OAT_DROP && (class == UserMappingRelationId || class == ForeignServerRelationId))
		bifang_changed_note(BIFANG_CHANGED_LIST);
}

/* ---- messages ---- */

static void
on_log(ErrorData *e)
{
	bifang_hint_at(e);
	bifang_decoder_quieten(e);
	if (bifang_warnings_note(e) && next_log != NULL)
		next_log(e);
}

#define INSTALL(hook, next, ours) ((next) = (hook), (hook) = (ours))

void
bifang_install_hooks(void)
{
	if (process_shared_preload_libraries_in_progress)
	{
		INSTALL(shmem_request_hook, next_shmem_request, on_shmem_request);
		INSTALL(shmem_startup_hook, next_shmem_startup, on_shmem_startup);
	}
	INSTALL(planner_hook, next_planner, on_plan);
	INSTALL(BIFANG_RELATION_HOOK, next_relation_info, on_relation_info);
	INSTALL(get_relation_stats_hook, next_relation_stats, on_relation_stats);
	INSTALL(get_attavgwidth_hook, next_average_width, on_average_width);
	INSTALL(set_rel_pathlist_hook, next_rel_paths, on_rel_paths);
	INSTALL(set_join_pathlist_hook, next_join_paths, on_join_paths);
	INSTALL(join_search_hook, next_join_search, on_join_search);
	INSTALL(ExecutorCheckPerms_hook, next_privileges, on_privileges);
	INSTALL(ExecutorStart_hook, next_start, on_executor_start);
	INSTALL(ExecutorRun_hook, next_run, on_executor_run);
	INSTALL(ExecutorFinish_hook, next_finish, on_executor_finish);
	INSTALL(ProcessUtility_hook, next_utility, on_utility);
	INSTALL(object_access_hook, next_object_access, on_object_access);
	INSTALL(emit_log_hook, next_log, on_log);
}
