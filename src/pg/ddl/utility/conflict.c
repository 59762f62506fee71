/*
 * pg/ddl/utility/conflict.c: INSERT ... ON CONFLICT (key) for lake tables.
 *
 * The planner would look for an index of the key. Without the key's columns, the clause reaches the
 * wrapper. A DO UPDATE that replaces the whole row needs no old row: it becomes a DO NOTHING that
 * still has the columns of EXCLUDED, by which entry/insert.c knows it.
 */
#include "pg/ddl/utility/internal.h"

#include "access/sysattr.h"
#include "access/table.h"
#include "catalog/pg_inherits.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/server/columns.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

static bool
is_column(const Node *node, int varno, int attnum)
{
	return IsA(node, Var) && ((const Var *) node)->varno == varno &&
		   ((const Var *) node)->varattno == attnum;
}

static bool
names_key(const Query *query, const List *key)
{
	const Oid relid = rt_fetch(query->resultRelation, query->rtable)->relid;
	const Oid constraint = query->onConflict->constraint;
	List *named = NIL;

	if (OidIsValid(constraint))
		return key != NIL &&
			   bifang_has_text(bifang_key_names(relid), get_constraint_name(constraint));
	bifang_foreach_node (InferenceElem, e, query->onConflict->arbiterElems)
		named = lappend_int(named, IsA(e->expr, Var) ? ((const Var *) e->expr)->varattno : 0);
	return list_difference_int(key, named) == NIL && list_difference_int(named, key) == NIL;
}

/* "xmax = 0" is the usual way to tell new rows from updated ones. */
static bool
returns_xmax(const Query *query)
{
	bifang_foreach (Node, var, pull_vars_of_level((Node *) query->returningList, 0))
		if (is_column(var, query->resultRelation, MaxTransactionIdAttributeNumber))
			return true;
	return false;
}

/* Without an old row, the executor takes every row for inserted. */
static bool
replaces_row(const Query *query, Relation rel, const List *key)
{
	const OnConflictExpr *conflict = query->onConflict;
	const TriggerDesc *triggers = rel->trigdesc;
	bool replaces = conflict->onConflictWhere == NULL && query->withCheckOptions == NIL &&
					!returns_xmax(query) &&
					(triggers == NULL ||
					 !(triggers->trig_insert_after_row || triggers->trig_update_before_row ||
					   triggers->trig_update_after_row || triggers->trig_update_before_statement ||
					   triggers->trig_update_after_statement));

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		const TargetEntry *set = get_tle_by_resno(conflict->onConflictSet, att->attnum);
		BifangColumnOptions options;

		if (att->attisdropped || att->attgenerated != '\0')
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &options);
		replaces &= set != NULL ? is_column((Node *) set->expr, conflict->exclRelIndex, att->attnum)
								: list_member_int(key, att->attnum) || options.meta != BF_FACT_NONE;
	}
	return replaces;
}

/* The key of a lake table, by the columns of the table that the statement names. */
static List *
key_of(Oid named, Oid relid)
{
	List *key = NIL;

	bifang_foreach (String, column, bifang_utility_key_columns(relid))
		key = lappend_int(key, get_attnum(named, strVal(column)));
	return key;
}

/* The lake tables that get the rows; NIL if another kind of table may get some. */
static List *
tables_of(Oid relid, List **seen)
{
	List *tables = NIL;

	if (get_rel_relkind(relid) != RELKIND_PARTITIONED_TABLE)
		return bifang_table_is_ours(relid) ? list_make1_oid(relid) : NIL;
	if (!bifang_has_our_partition(relid))
		return NIL;
	bifang_foreach_oid (part, find_all_inheritors(relid, AccessShareLock, NULL))
	{
		*seen = lappend_oid(*seen, part);
		if (bifang_table_is_ours(part))
			tables = lappend_oid(tables, part);
		else if (get_rel_relkind(part) != RELKIND_PARTITIONED_TABLE)
			return NIL;
	}
	return tables;
}

void
bifang_utility_translate_conflict(Query *query, List **seen)
{
	OnConflictExpr *conflict = query->onConflict;
	const Oid relid =
		conflict != NULL && (conflict->arbiterElems != NIL || OidIsValid(conflict->constraint))
			? rt_fetch(query->resultRelation, query->rtable)->relid
			: InvalidOid;
	const List *tables = OidIsValid(relid) ? tables_of(relid, seen) : NIL;
	Relation rel;

	bifang_foreach (CommonTableExpr, cte, query->hasModifyingCTE ? query->cteList : NIL)
		bifang_utility_translate_conflict((Query *) cte->ctequery, seen);
	if (tables == NIL)
		return;
	if (bifang_is_do_select(conflict->action))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("ON CONFLICT DO SELECT is not supported on foreign table \"%s\"",
							   get_rel_name(linitial_oid(tables))),
						errhint("Use ON CONFLICT DO NOTHING, and then SELECT the rows.")));
	bifang_foreach_oid (table, tables)
		if (!names_key(query, key_of(relid, table)))
			ereport(ERROR, (errcode(ERRCODE_INVALID_COLUMN_REFERENCE),
							errmsg("ON CONFLICT does not name the primary key of \"%s\"",
								   get_rel_name(table)),
							errhint("Name the key's columns. To give the table a key, write ALTER "
									"TABLE ... ADD PRIMARY KEY (...).")));
	if (bifang_returns_old((Node *) query->returningList) && conflict->action == ONCONFLICT_UPDATE)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("INSERT into foreign table \"%s\" cannot return the old row",
							   get_rel_name(relid)),
						errhint("RETURNING xmax = 0 tells inserted rows from updated ones.")));
	/* The constraint that carries the name has no columns, for which the parser would ask rights.
	 */
	bifang_foreach_int (attnum, OidIsValid(conflict->constraint) ? key_of(relid, relid) : NIL)
	{
		Bitmapset **selected =
			bifang_selected_of(query, rt_fetch(query->resultRelation, query->rtable));

		*selected = bms_add_member(*selected, attnum - FirstLowInvalidHeapAttributeNumber);
	}
	rel = table_open(relid, NoLock);
	if (conflict->action == ONCONFLICT_UPDATE && linitial_oid(tables) == relid &&
		replaces_row(query, rel, key_of(relid, relid)))
	{
		conflict->action = ONCONFLICT_NOTHING;
		conflict->onConflictSet = NIL;
	}
	table_close(rel, NoLock);
	conflict->arbiterElems = NIL;
	conflict->arbiterWhere = NULL;
	conflict->constraint = InvalidOid;
}
