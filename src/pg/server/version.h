/*
 * pg/server/version.h: what differs between PostgreSQL 15 and 19, and nowhere else.
 */
#ifndef BIFANG_PG_SERVER_VERSION_H
#define BIFANG_PG_SERVER_VERSION_H

#include "postgres.h"

#if PG_VERSION_NUM < 150000
#error "bifang_fdw needs PostgreSQL 15 or later"
#endif

#if PG_VERSION_NUM >= 160000
#include "nodes/miscnodes.h"
#include "varatt.h"
#endif
#if PG_VERSION_NUM >= 180000
#include "commands/explain_format.h"
#include "commands/explain_state.h"
#else
#include "commands/explain.h"
#endif
#include "access/tableam.h"
#include "catalog/pg_foreign_server.h"
#include "commands/vacuum.h"
#include "executor/executor.h"
#include "executor/instrument.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "optimizer/pathnode.h"
#include "parser/parsetree.h"
#include "rewrite/rewriteManip.h"
#include "utils/guc.h"
#include "utils/pg_locale.h"
#include "utils/rel.h"
#include "utils/wait_event.h"

/* Plain scan path without target list, outer path or private data of the restriction list. */
static inline ForeignPath *
bifang_scan_path(PlannerInfo *root, RelOptInfo *rel, double rows, Cost startup, Cost total,
				 List *pathkeys, Relids required_outer, List *fdw_private)
{
#if PG_VERSION_NUM >= 180000
	return create_foreignscan_path(root, rel, NULL, rows, 0, startup, total, pathkeys,
								   required_outer, NULL, NIL, fdw_private);
#elif PG_VERSION_NUM >= 170000
	return create_foreignscan_path(root, rel, NULL, rows, startup, total, pathkeys, required_outer,
								   NULL, NIL, fdw_private);
#else
	return create_foreignscan_path(root, rel, NULL, rows, startup, total, pathkeys, required_outer,
								   NULL, fdw_private);
#endif
}

#if PG_VERSION_NUM >= 180000
#define bifang_vacuum_delay_point() vacuum_delay_point(true)
#else
#define bifang_vacuum_delay_point() vacuum_delay_point()
#endif

#if PG_VERSION_NUM >= 170000
#define bifang_lock_held(tag, mode) LockHeldByMe(tag, mode, false)
#else
#define bifang_lock_held(tag, mode) LockHeldByMe(tag, mode)
#endif

#if PG_VERSION_NUM >= 160000
#define bifang_decode_date_time(...) DecodeDateTime(__VA_ARGS__, &(DateTimeErrorExtra){0})
#else
#define bifang_decode_date_time(...) DecodeDateTime(__VA_ARGS__)
#endif

/* From 16 on, a heap-only update may still need entries in summarizing (BRIN) indexes. */
#if PG_VERSION_NUM >= 160000
typedef TU_UpdateIndexes BifangIndexesDue;
#define BIFANG_INDEXES_ALL TU_All
#define BIFANG_INDEXES_NONE TU_None
#else
typedef bool BifangIndexesDue;
#define BIFANG_INDEXES_ALL true
#define BIFANG_INDEXES_NONE false
#endif
#if PG_VERSION_NUM >= 190000
#define bifang_insert_index_tuples(rri, slot, estate, due)                                        \
	ExecInsertIndexTuples(rri, estate, (due) == TU_Summarizing ? EIIT_ONLY_SUMMARIZING : 0, slot, \
						  NIL, NULL)
#elif PG_VERSION_NUM >= 160000
#define bifang_insert_index_tuples(rri, slot, estate, due) \
	ExecInsertIndexTuples(rri, slot, estate, false, false, NULL, NIL, (due) == TU_Summarizing)
#else
#define bifang_insert_index_tuples(rri, slot, estate, due) \
	ExecInsertIndexTuples(rri, slot, estate, false, false, NULL, NIL)
#endif

/* Fires the triggers BEFORE UPDATE of a foreign table's row. False: the row stays. */
#if PG_VERSION_NUM >= 180000
#define bifang_before_update_triggers(estate, epq, rri, old, slot) \
	ExecBRUpdateTriggers(estate, epq, rri, NULL, old, slot, NULL, NULL, false)
#elif PG_VERSION_NUM >= 160000
#define bifang_before_update_triggers(estate, epq, rri, old, slot) \
	ExecBRUpdateTriggers(estate, epq, rri, NULL, old, slot, NULL, NULL)
#else
#define bifang_before_update_triggers(estate, epq, rri, old, slot) \
	ExecBRUpdateTriggers(estate, epq, rri, NULL, old, slot, NULL)
#endif

/* The next Datum of a sort, as a copy. */
#if PG_VERSION_NUM >= 160000
#define bifang_tuplesort_copy_datum(state, value, isnull) \
	tuplesort_getdatum(state, true, true, value, isnull, NULL)
#else
#define bifang_tuplesort_copy_datum(state, value, isnull) \
	tuplesort_getdatum(state, true, value, isnull, NULL)
#endif

/* Is order by this collation that of bytes? */
#if PG_VERSION_NUM >= 180000
#define bifang_collation_is_c(collation) (pg_newlocale_from_collation(collation)->collate_is_c)
#else
#define bifang_collation_is_c(collation) lc_collate_is_c(collation)
#endif

/* Whose rights a scan of the relation uses: a view's owner's, or the current user's (InvalidOid).
 */
static inline Oid
bifang_rel_user(PlannerInfo *root, RelOptInfo *rel)
{
#if PG_VERSION_NUM >= 160000
	(void) root;
	return rel->userid;
#else
	return planner_rt_fetch(rel->relid, root)->checkAsUser;
#endif
}

/* The columns of a range table entry that the query reads, offset as by pull_varattnos(). */
static inline const Bitmapset *
bifang_selected_columns(PlannerInfo *root, Index rti)
{
	const RangeTblEntry *rte = planner_rt_fetch(rti, root);

#if PG_VERSION_NUM >= 160000
	if (rte->perminfoindex == 0)
		return NULL;
	return list_nth_node(RTEPermissionInfo, root->parse->rteperminfos, (int) rte->perminfoindex - 1)
		->selectedCols;
#else
	return rte->selectedCols;
#endif
}

/* The same, to be changed, of an entry that has its own privileges. */
#if PG_VERSION_NUM >= 160000
#define bifang_selected_of(query, rte)                                                        \
	(&list_nth_node(RTEPermissionInfo, (query)->rteperminfos, (int) (rte)->perminfoindex - 1) \
		  ->selectedCols)
#else
#define bifang_selected_of(query, rte) (&(rte)->selectedCols)
#endif

/* Whose privileges count for an entry of a query? InvalidOid: the current user's. */
static inline Oid
bifang_entry_user(const Query *q, const RangeTblEntry *rte)
{
#if PG_VERSION_NUM >= 160000
	if (rte->perminfoindex == 0)
		return InvalidOid;
	return list_nth_node(RTEPermissionInfo, q->rteperminfos, (int) rte->perminfoindex - 1)
		->checkAsUser;
#else
	return rte->checkAsUser;
#endif
}

/* The privileges that a plan needs, as a list of BifangNeededPrivileges. */
#if PG_VERSION_NUM >= 160000
typedef RTEPermissionInfo BifangNeededPrivileges;
#define bifang_needed_privileges(stmt) ((stmt)->permInfos)
#define BIFANG_PRIVILEGES_PARAMETERS List *tables, List *needed, bool raises
#define BIFANG_PRIVILEGES_ARGUMENTS tables, needed, raises
#else
typedef RangeTblEntry BifangNeededPrivileges;
#define bifang_needed_privileges(stmt) ((stmt)->rtable)
#define BIFANG_PRIVILEGES_PARAMETERS List *needed, bool raises
#define BIFANG_PRIVILEGES_ARGUMENTS needed, raises
#endif

static inline Oid
bifang_scan_user(ForeignScanState *node)
{
	ForeignScan *plan = (ForeignScan *) node->ss.ps.plan;

#if PG_VERSION_NUM >= 160000
	return plan->checkAsUser;
#else
	return exec_rt_fetch(plan->scan.scanrelid, node->ss.ps.state)->checkAsUser;
#endif
}

/* Whose privileges count for a table that is written, or that rows are routed to? */
static inline Oid
bifang_result_user(ResultRelInfo *rri, EState *estate)
{
#if PG_VERSION_NUM >= 160000
	const Oid as_user = ExecGetResultRelCheckAsUser(rri, estate);
#else
	ResultRelInfo *named = rri->ri_RangeTableIndex == 0 ? rri->ri_RootResultRelInfo : rri;
	const Oid as_user = exec_rt_fetch(named->ri_RangeTableIndex, estate)->checkAsUser;
#endif

	return OidIsValid(as_user) ? as_user : GetUserId();
}

/* May the current user see all rows of the column? Minor releases of August 2025 brought the
 * server's own answer; before them nobody may. */
#if PG_VERSION_NUM >= 180000 || (PG_VERSION_NUM >= 170006 && PG_VERSION_NUM < 180000) || \
	(PG_VERSION_NUM >= 160010 && PG_VERSION_NUM < 170000) ||                             \
	(PG_VERSION_NUM >= 150014 && PG_VERSION_NUM < 160000)
#define bifang_all_rows_selectable(root, varno, attrs) all_rows_selectable(root, varno, attrs)
#else
#define bifang_all_rows_selectable(root, varno, attrs) ((void) (root), false)
#endif

/* From 17 on random() is overloaded. */
#if PG_VERSION_NUM >= 170000
#define BIFANG_F_RANDOM F_RANDOM_
#else
#define BIFANG_F_RANDOM F_RANDOM
#endif

/* From 18 on NOT NULL can be NOT VALID, CHECK can be NOT ENFORCED, and RETURNING has the old row.
 */
#if PG_VERSION_NUM >= 180000
#define bifang_not_null_is_valid(desc, i) \
	(TupleDescCompactAttr(desc, i)->attnullability == ATTNULLABLE_VALID)
#define bifang_constr_check_enforced(check) ((check)->ccenforced)
#define bifang_is_of_old_row(node)                                                  \
	((IsA(node, Var) && ((Var *) (node))->varreturningtype == VAR_RETURNING_OLD) || \
	 (IsA(node, ReturningExpr) && ((ReturningExpr *) (node))->retold))
#else
#define bifang_not_null_is_valid(desc, i) (TupleDescAttr(desc, i)->attnotnull)
#define bifang_constr_check_enforced(check) ((void) (check), true)
#define bifang_is_of_old_row(node) false
#endif

/* ALTER COLUMN ... SET EXPRESSION came in 17, and so did plans that rely on NOT NULL. */
#if PG_VERSION_NUM >= 170000
#define bifang_sets_expression(subtype) ((subtype) == AT_SetExpression)
#define bifang_forget_not_null(rel) ((rel)->notnullattnums = NULL)
#else
#define bifang_forget_not_null(rel) ((void) (rel))
#define bifang_sets_expression(subtype) ((void) (subtype), false)
#endif

/* The i-th of the backends that pgstat_fetch_stat_numbackends() counted, from 1 on. */
#if PG_VERSION_NUM >= 160000
#define bifang_backend_status(i) pgstat_get_local_beentry_by_index(i)
#else
#define bifang_backend_status(i) pgstat_fetch_stat_local_beentry(i)
#endif

/* Wait events with names of our own came in 17; `known` keeps what the server gave for the name. */
#if PG_VERSION_NUM >= 170000
static inline uint32
bifang_wait_event(uint32 *known, const char *name)
{
	if (*known == 0)
		*known = WaitEventExtensionNew(name);
	return *known;
}
#else
#define bifang_wait_event(known, name) ((void) (known), (void) (name), PG_WAIT_EXTENSION)
#endif

/* What ExecutorRun_hook takes after the query, as parameters and as arguments. */
#if PG_VERSION_NUM >= 180000
#define BIFANG_RUN_PARAMETERS ScanDirection direction, uint64 count
#define BIFANG_RUN_ARGUMENTS direction, count
#else
#define BIFANG_RUN_PARAMETERS ScanDirection direction, uint64 count, bool execute_once
#define BIFANG_RUN_ARGUMENTS direction, count, execute_once
#endif

#if PG_VERSION_NUM >= 180000
#define bifang_executor_run(query) ExecutorRun(query, ForwardScanDirection, 0)
#else
#define bifang_executor_run(query) ExecutorRun(query, ForwardScanDirection, 0, true)
#endif

/* The instrumentation of a whole run, which pg_stat_statements reads at its end. */
#if PG_VERSION_NUM >= 190000
#define bifang_run_usage(query) ((query)->query_instr)
#define bifang_run_usage_new() InstrAlloc(INSTRUMENT_ALL)
#define bifang_run_usage_start(usage) InstrStart(usage)
#define bifang_run_usage_stop(usage) InstrStop(usage)
#else
#define bifang_run_usage(query) ((query)->totaltime)
#define bifang_run_usage_new() InstrAlloc(1, INSTRUMENT_ALL, false)
#define bifang_run_usage_start(usage) InstrStartNode(usage)
#define bifang_run_usage_stop(usage) InstrStopNode(usage, 0)
#endif

/* pg_foreign_server and friends: ownership checks were renamed in 16. */
#if PG_VERSION_NUM >= 160000
#define bifang_owns_relation(relid, roleid) object_ownercheck(RelationRelationId, relid, roleid)
#else
#define bifang_owns_relation(relid, roleid) pg_class_ownercheck(relid, roleid)
#endif

/* From 16 on, a membership can forbid SET ROLE. */
#if PG_VERSION_NUM >= 160000
#define bifang_may_set_role(member, role) member_can_set_role(member, role)
#else
#define bifang_may_set_role(member, role) is_member_of_role(member, role)
#endif

/* Privilege checks were renamed in 16. */
#if PG_VERSION_NUM >= 160000
#define bifang_may_use_server(server, role) \
	(object_aclcheck(ForeignServerRelationId, (server), (role), ACL_USAGE) == ACLCHECK_OK)
#else
#define bifang_may_use_server(server, role) \
	(pg_foreign_server_aclcheck((server), (role), ACL_USAGE) == ACLCHECK_OK)
#endif

/* Logical decoding. The files that use these include the server's headers of replication. */
#define BIFANG_LOCAL_WAL                                                            \
	XL_ROUTINE(.page_read = read_local_xlog_page, .segment_open = wal_segment_open, \
			   .segment_close = wal_segment_close)

#if PG_VERSION_NUM >= 190000
#define bifang_slot_create_temporary(name) \
	ReplicationSlotCreate(name, true, RS_TEMPORARY, false, false, false, false)
#elif PG_VERSION_NUM >= 170000
#define bifang_slot_create_temporary(name) \
	ReplicationSlotCreate(name, true, RS_TEMPORARY, false, false, false)
#else
#define bifang_slot_create_temporary(name) ReplicationSlotCreate(name, true, RS_TEMPORARY, false)
#endif

#if PG_VERSION_NUM >= 190000
typedef ReplOriginId BifangOriginId;
#define bifang_slot_is_active(slot) ((slot)->active_proc != INVALID_PROC_NUMBER)
#define bifang_slot_init_decoding(plugin)                                                     \
	CreateInitDecodingContext(plugin, NIL, false, false, InvalidXLogRecPtr, BIFANG_LOCAL_WAL, \
							  NULL, NULL, NULL)
#define bifang_commit_time(txn) ((txn)->commit_time)
#else
typedef RepOriginId BifangOriginId;
#define bifang_slot_is_active(slot) ((slot)->active_pid != 0)
#define bifang_slot_init_decoding(plugin)                                                          \
	CreateInitDecodingContext(plugin, NIL, false, InvalidXLogRecPtr, BIFANG_LOCAL_WAL, NULL, NULL, \
							  NULL)
#define bifang_commit_time(txn) ((txn)->xact_time.commit_time)
#endif

#if PG_VERSION_NUM >= 170000
#define bifang_slot_allow_failover(slot) ((slot)->data.failover = true)
#define bifang_slot_is_synced(slot) ((slot)->data.synced)
#define bifang_decoded_tuple(logged) (logged)
#else
#define bifang_slot_allow_failover(slot) ((void) 0)
#define bifang_slot_is_synced(slot) false
#define bifang_decoded_tuple(logged) ((logged) != NULL ? &(logged)->tuple : NULL)
#endif

#if PG_VERSION_NUM >= 180000
#define bifang_slot_acquire(name) ReplicationSlotAcquire(name, true, true)
#else
#define bifang_slot_acquire(name) ReplicationSlotAcquire(name, true)
#endif

#if PG_VERSION_NUM >= 160000
#define bifang_wal_filenode(record) (XLogRecGetBlock(record, 0)->rlocator.relNumber)
#define bifang_slot_is_invalidated(slot) ((slot)->data.invalidated != RS_INVAL_NONE)
#else
#define bifang_wal_filenode(record) (XLogRecGetBlock(record, 0)->rnode.relNode)
#define bifang_slot_is_invalidated(slot) XLogRecPtrIsInvalid((slot)->data.restart_lsn)
#endif

/* For a column that is used above an outer join of which it is on the nullable side. */
static inline void
bifang_mark_nullable(Var *column, int join)
{
#if PG_VERSION_NUM >= 160000
	column->varnullingrels = bms_make_singleton(join);
#endif
}

/* The expressions of GROUP BY, to which the select list only refers. NULL: it has them itself. */
static inline List **
bifang_group_expressions(const Query *q)
{
#if PG_VERSION_NUM >= 180000
	foreach_node(RangeTblEntry, rte, q->rtable)
	{
		if (rte->rtekind == RTE_GROUP)
			return &rte->groupexprs;
	}
#endif
	return NULL;
}

/* Makes a table of one query the only one of another, with the privileges that it needs. */
static inline void
bifang_copy_table_entry(Query *to, const Query *from, const RangeTblEntry *rte)
{
	RangeTblEntry *copy = copyObjectImpl(rte);

#if PG_VERSION_NUM >= 160000
	if (rte->perminfoindex != 0)
	{
		to->rteperminfos =
			list_make1(copyObjectImpl(list_nth(from->rteperminfos, (int) rte->perminfoindex - 1)));
		copy->perminfoindex = 1;
	}
#endif
	to->rtable = list_make1(copy);
}

/* Builds an index again, without a statement for event triggers, which came in 17. */
#if PG_VERSION_NUM >= 170000
#define bifang_reindex_index(...) reindex_index(NULL, __VA_ARGS__)
#else
#define bifang_reindex_index(...) reindex_index(__VA_ARGS__)
#endif

/* Of a PgStat_StatTabEntry. */
#if PG_VERSION_NUM >= 160000
#define BIFANG_LAST_ANALYZE(entry) ((entry)->last_analyze_time)
#else
#define BIFANG_LAST_ANALYZE(entry) ((entry)->analyze_timestamp)
#endif

#if PG_VERSION_NUM >= 160000
#define bifang_may_execute(function) \
	(object_aclcheck(ProcedureRelationId, function, GetUserId(), ACL_EXECUTE) == ACLCHECK_OK)
#define bifang_may_use_schema(schema) \
	(object_aclcheck(NamespaceRelationId, schema, GetUserId(), ACL_USAGE) == ACLCHECK_OK)
#else
#define bifang_may_use_schema(schema) \
	(pg_namespace_aclcheck(schema, GetUserId(), ACL_USAGE) == ACLCHECK_OK)
#define bifang_may_execute(function) \
	(pg_proc_aclcheck(function, GetUserId(), ACL_EXECUTE) == ACLCHECK_OK)
#endif

/* Joins that return rows of their inner side alone came in 16 and 18. */
#if PG_VERSION_NUM >= 160000
#define bifang_is_right_anti(type) ((type) == JOIN_RIGHT_ANTI)
#else
#define bifang_is_right_anti(type) false
#endif
#if PG_VERSION_NUM >= 180000
#define bifang_is_right_semi(type) ((type) == JOIN_RIGHT_SEMI)
#else
#define bifang_is_right_semi(type) false
#endif

/* Before 18 a set operation has one input, and a column of it tells the sides apart. */
#if PG_VERSION_NUM >= 180000
#define bifang_matching_subplans(state) ExecFindMatchingSubPlans(state, false, NULL)
#define BIFANG_SETOP_KEYS(op) (op)->numCols, (op)->cmpColIdx, NULL, (op)->cmpCollations
#define bifang_setop_flag(op) 0
#else
#define bifang_matching_subplans(state) ExecFindMatchingSubPlans(state, false)
#define BIFANG_SETOP_KEYS(op) \
	(op)->numCols, (op)->dupColIdx, (op)->dupOperators, (op)->dupCollations
#define bifang_setop_flag(op) ((op)->flagColIdx)
#endif

/* From 18 on a path counts the nodes in it that a setting has disabled. */
#if PG_VERSION_NUM >= 180000
#define bifang_inherit_disabled(path, a, b) \
	((path)->disabled_nodes = (a)->disabled_nodes + (b)->disabled_nodes)
#else
#define bifang_inherit_disabled(path, a, b) ((void) 0)
#endif

/* Version 18 has LIKE for foreign tables, temporal keys, and constraints that are not enforced. */
#define BIFANG_FOREIGN_TABLES_HAVE_LIKE (PG_VERSION_NUM >= 180000)
#if PG_VERSION_NUM >= 180000
#define bifang_key_has_period(c) ((c)->without_overlaps)
#define bifang_constraint_enforce(c) ((c)->is_enforced = (c)->initially_valid = true)
#else
#define bifang_key_has_period(c) false
#define bifang_constraint_enforce(c) ((void) 0)
#endif

#if PG_VERSION_NUM >= 170000
#define BIFANG_ACL_MAINTAIN ACL_MAINTAIN
#else
#define BIFANG_ACL_MAINTAIN 0
#endif

/* From 18 on, a cast of jsonb makes NULL of JSON's null, and no error. */
#define BIFANG_JSON_NULL_CASTS (PG_VERSION_NUM >= 180000)

/* A JSON_VALUE or a JSON_EXISTS without variables. Version 17 brought them. */
typedef struct BifangJsonQuery
{
	Expr *document;
	Expr *path;
	bool is_exists;
	bool is_null_on_empty;
} BifangJsonQuery;

#if PG_VERSION_NUM >= 170000
#define bifang_is_json_behavior(node) IsA(node, JsonBehavior)

static inline bool
bifang_json_query_of(const Expr *e, BifangJsonQuery *out)
{
	const JsonExpr *q = (const JsonExpr *) e;

	if (!IsA(e, JsonExpr) || (q->op != JSON_VALUE_OP && q->op != JSON_EXISTS_OP) ||
		q->passing_values != NIL || q->returning->typmod >= 0 ||
		(q->on_error != NULL && q->on_error->expr != NULL && !IsA(q->on_error->expr, Const)))
		return false;
	*out = (BifangJsonQuery){(Expr *) q->formatted_expr, (Expr *) q->path_spec,
							 q->op == JSON_EXISTS_OP,
							 q->on_empty != NULL && q->on_empty->btype == JSON_BEHAVIOR_NULL};
	return true;
}
#else
#define bifang_is_json_behavior(node) false
#define bifang_json_query_of(e, out) false
#endif

/* Calls that take flags or another argument from 19 on. */
#if PG_VERSION_NUM >= 190000
#define bifang_heap_delete(rel, tid, cid, wait)                                  \
	table_tuple_delete(rel, tid, cid, 0, InvalidSnapshot, InvalidSnapshot, wait, \
					   &(TM_FailureData){0})
#define bifang_heap_scan(rel, snap) table_beginscan(rel, snap, 0, NULL, SO_NONE)
#define bifang_heap_scan_range(...) table_beginscan_tidrange(__VA_ARGS__, SO_NONE)
#define bifang_plan_query(...) pg_plan_query(__VA_ARGS__, NULL)
#define bifang_inline_function_entry(root, rte) inline_function_in_from(root, rte)
#else
#define bifang_heap_delete(rel, tid, cid, wait)                               \
	table_tuple_delete(rel, tid, cid, InvalidSnapshot, InvalidSnapshot, wait, \
					   &(TM_FailureData){0}, false)
#define bifang_heap_scan(rel, snap) table_beginscan(rel, snap, 0, NULL)
#define bifang_heap_scan_range(...) table_beginscan_tidrange(__VA_ARGS__)
#define bifang_plan_query(...) pg_plan_query(__VA_ARGS__)
#define bifang_inline_function_entry(root, rte) inline_set_returning_function(root, rte)
#endif

/* Fields, variables and constants that have another name or form from 19 on. */
#if PG_VERSION_NUM >= 190000
#define bifang_locale_handles(locale) (locale)
#define BIFANG_ANALYZE_LOG_DURATION log_analyze_min_duration
#define BIFANG_LOG_MIN_MESSAGES log_min_messages[MyBackendType]
#define BIFANG_SIG_IGN PG_SIG_IGN
#else
#define bifang_locale_handles(locale) (&(locale)->info)
#define BIFANG_ANALYZE_LOG_DURATION log_min_duration
#define BIFANG_LOG_MIN_MESSAGES log_min_messages
#define BIFANG_SIG_IGN SIG_IGN
#endif

/* Completes a descriptor from CreateTemplateTupleDesc(). From 19 on, it is unusable before. */
#if PG_VERSION_NUM >= 190000
#define bifang_finish_descriptor(desc) TupleDescFinalize(desc)
#else
#define bifang_finish_descriptor(desc) ((void) (desc))
#endif

/* Conversions that raise no error. An overflow gives an infinity, and a bad LSN the invalid one. */
#if PG_VERSION_NUM >= 190000
#define bifang_date_to_timestamptz(d) date2timestamptz_safe(d, BIFANG_SOFT_ERRORS)
#define bifang_timestamp_to_timestamptz(t) timestamp2timestamptz_safe(t, BIFANG_SOFT_ERRORS)
#define bifang_lsn_in(text) pg_lsn_in_safe(text, BIFANG_SOFT_ERRORS)
#define BIFANG_SOFT_ERRORS ((Node *) &(ErrorSaveContext){T_ErrorSaveContext})
#else
#define bifang_date_to_timestamptz(d) date2timestamptz_opt_overflow(d, &(int){0})
#define bifang_timestamp_to_timestamptz(t) timestamp2timestamptz_opt_overflow(t, &(int){0})
#define bifang_lsn_in(text) pg_lsn_in_internal(text, &(bool){false})
#endif

/* A plan node's counters for EXPLAIN ANALYZE, and a way to set its startup and total time. */
#if PG_VERSION_NUM >= 190000
typedef NodeInstrumentation BifangInstrumentation;
#define bifang_set_node_time(node, us)                          \
	(INSTR_TIME_SET_ZERO((node)->startup),                      \
	 INSTR_TIME_ADD_NANOSEC((node)->startup, NS_PER_US * (us)), \
	 (node)->instr.total = (node)->startup)
#else
typedef Instrumentation BifangInstrumentation;
#define bifang_set_node_time(node, us) ((node)->startup = (node)->total = (double) (us) / 1e6)
#endif

/* The tables that a plan writes or locks. From 19 on, a plan does not tell whether an UPDATE sets a
 * partition key, so any UPDATE of a parent may move rows. */
#if PG_VERSION_NUM >= 190000
#define bifang_plan_writes(stmt) ((stmt)->resultRelationRelids != NULL)
#define bifang_plan_has_target(stmt, index) bms_is_member(index, (stmt)->resultRelationRelids)
#define bifang_plan_first_target(stmt) bms_next_member((stmt)->resultRelationRelids, -1)
#define bifang_plan_forget_targets(stmt) \
	((stmt)->resultRelationRelids = (stmt)->rowMarkRelids = NULL, (stmt)->rowMarks = NIL)
#define bifang_may_move_rows(modify) \
	((modify)->operation == CMD_UPDATE && (modify)->rootRelation != 0)
#else
#define bifang_plan_writes(stmt) ((stmt)->resultRelations != NIL)
#define bifang_plan_has_target(stmt, index) list_member_int((stmt)->resultRelations, index)
#define bifang_plan_first_target(stmt) linitial_int((stmt)->resultRelations)
#define bifang_plan_forget_targets(stmt) ((stmt)->resultRelations = (stmt)->rowMarks = NIL)
#define bifang_may_move_rows(modify) ((modify)->partColsUpdated)
#endif

/* The planner's arguments after the query: as parameters, as arguments, and from a BifangPlanner.
 */
#if PG_VERSION_NUM >= 190000
#define BIFANG_PLAN_PARAMETERS \
	const char *text, int options, ParamListInfo params, ExplainState *explain
#define BIFANG_PLAN_ARGUMENTS text, options, params, explain
#define bifang_call_planner(p, query) \
	(p)->plan(query, (p)->text, (p)->options, (p)->params, (p)->explain)
#else
#define BIFANG_PLAN_PARAMETERS const char *text, int options, ParamListInfo params
#define BIFANG_PLAN_ARGUMENTS text, options, params
#define bifang_call_planner(p, query) (p)->plan(query, (p)->text, (p)->options, (p)->params)
#endif

/* The hook that sees each new relation of a plan. From 19 on, it also sees subqueries and the like.
 */
#if PG_VERSION_NUM >= 190000
#define BIFANG_RELATION_HOOK build_simple_rel_hook
#define BIFANG_RELATION_PARAMETERS RelOptInfo *rel, RangeTblEntry *entry
#define BIFANG_RELATION_ARGUMENTS rel, entry
#else
#define BIFANG_RELATION_HOOK get_relation_info_hook
#define BIFANG_RELATION_PARAMETERS Oid oid, bool inherits, RelOptInfo *rel
#define BIFANG_RELATION_ARGUMENTS oid, inherits, rel
#endif

/* Paths of joins. From 19 on, each join has a mask of the allowed methods, and the planner may put
 * partial aggregates below a join. */
#if PG_VERSION_NUM >= 190000
#define bifang_initial_cost_nestloop(root, costs, type, ...) \
	initial_cost_nestloop(root, costs, type, PGS_NESTLOOP_PLAIN, __VA_ARGS__)
#define bifang_append_path(root, rel, paths) \
	create_append_path(root, rel, (AppendPathInput){.subpaths = (paths)}, NIL, NULL, 0, false, -1)
#define bifang_join_methods(join) (&(join)->pgs_mask)
#define BIFANG_NESTED_LOOPS ((uint64) PGS_NESTLOOP_ANY)
#define bifang_forbid_eager_aggregation(root) ((root)->agg_clause_list = NIL)
#else
#define bifang_initial_cost_nestloop(root, costs, type, ...) \
	initial_cost_nestloop(root, costs, type, __VA_ARGS__)
#define bifang_append_path(root, rel, paths) \
	create_append_path(root, rel, paths, NIL, NIL, NULL, 0, false, -1)
#define bifang_join_methods(join) (&(uint64){0})
#define BIFANG_NESTED_LOOPS UINT64CONST(0)
#define bifang_forbid_eager_aggregation(root) ((void) (root))
#endif

/* From 19 on, the planner folds expressions by NOT NULL before any hook sees the table. It reads
 * each column's flag in the relation cache, and keeps the flags in a hash table by OID. */
#if PG_VERSION_NUM >= 190000
#define BIFANG_FOLDS_BY_NOT_NULL true
#define bifang_set_not_null_valid(desc, i, valid)    \
	(TupleDescCompactAttr(desc, i)->attnullability = \
		 (valid) ? ATTNULLABLE_VALID : ATTNULLABLE_INVALID)
#define bifang_not_null_hash(root) ((root)->glob->rel_notnullatts_hash)
#else
#define BIFANG_FOLDS_BY_NOT_NULL false
#define bifang_set_not_null_valid(desc, i, valid) ((void) (desc))
#define bifang_not_null_hash(root) ((HTAB *) NULL)
#endif

/* SQL that came in 19: IGNORE NULLS, ON CONFLICT DO SELECT, ALTER CONSTRAINT ... ENFORCED for a
 * CHECK, and REPACK. The target is NULL unless the statement is a REPACK of one table. */
#if PG_VERSION_NUM >= 190000
#define bifang_ignores_nulls(function) ((function)->ignore_nulls == PARSER_IGNORE_NULLS)
#define bifang_is_do_select(action) ((action) == ONCONFLICT_SELECT)
#define bifang_enforces_constraint(cmd)                         \
	((cmd)->subtype == AT_AlterConstraint &&                    \
	 ((ATAlterConstraint *) (cmd)->def)->alterEnforceability && \
	 ((ATAlterConstraint *) (cmd)->def)->is_enforced)
#define bifang_repack_target(stmt) \
	(IsA(stmt, RepackStmt) ? ((const RepackStmt *) (stmt))->relation : NULL)
#define bifang_repack_options(stmt) (((const RepackStmt *) (stmt))->params)
#else
#define bifang_ignores_nulls(function) false
#define bifang_is_do_select(action) false
#define bifang_enforces_constraint(cmd) false
#define bifang_repack_target(stmt) ((VacuumRelation *) NULL)
#define bifang_repack_options(stmt) NIL
#endif

/* From 19 on, corr(), covar_*() and regr_*() notice a constant input, and give exact results for
 * it. The vector engine's sums would have rounding errors there. */
#define BIFANG_REGRESSIONS_NOTICE_CONSTANTS (PG_VERSION_NUM >= 190000)

/* WCO_VIEW_CONFLICT_CHECK came with minor releases, so the server may be newer than its headers. */
#define BIFANG_WCO_VIEW_CONFLICT ((WCOKind) (WCO_RLS_MERGE_DELETE_CHECK + 1))

/* Has the server received bytes from the client that it has not read? Needs libpq/libpq.h. */
#if PG_VERSION_NUM >= 170000
#define bifang_client_has_buffered_data() (pq_buffer_remaining_data() > 0)
#else
#define bifang_client_has_buffered_data() pq_buffer_has_data()
#endif

#define BIFANG_HAS_PARALLEL_SUBTRANSACTIONS (PG_VERSION_NUM >= 170000)

#endif
