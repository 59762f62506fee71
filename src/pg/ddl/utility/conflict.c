/*
 * pg/ddl/utility/conflict.c: INSERT ... ON CONFLICT (key) for lake tables, and the hint for MERGE.
 *
 * The planner would look for an index of the key. Without its columns, DO NOTHING reaches the
 * wrapper. So does a DO UPDATE that replaces the whole row: it becomes a DO NOTHING that still has
 * the columns of EXCLUDED, by which write/modify.c knows it.
 */
#include "pg/ddl/utility/internal.h"

#include "access/sysattr.h"
#include "access/table.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/rel.h"

#include "pg/catalog/option/options.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/columns.h"
#include "pg/server/lists.h"

#define TWO_STATEMENTS \
	"INSERT ... ON CONFLICT DO NOTHING, and then UPDATE ... FROM, in one transaction"

static bool
is_column(const Node *node, int varno, int attnum)
{
	return IsA(node, Var) && ((const Var *) node)->varno == varno &&
		   ((const Var *) node)->varattno == attnum;
}

static bool
names_key(const Query *query, const List *key)
{
	List *named = NIL;

	bifang_foreach_node (InferenceElem, element, query->onConflict->arbiterElems)
	{
		const Node *expr = element->expr;

		named = lappend_int(named, IsA(expr, Var) ? ((const Var *) expr)->varattno : 0);
	}
	return list_difference_int(key, named) == NIL && list_difference_int(named, key) == NIL;
}

/* "xmax = 0" is the usual way to tell new rows from updated ones. */
static bool
returns_xmax(const Query *query)
{
	Bitmapset *returned = NULL;

	pull_varattnos((Node *) query->returningList, (Index) query->resultRelation, &returned);
	return bms_is_member(MaxTransactionIdAttributeNumber - FirstLowInvalidHeapAttributeNumber,
						 returned);
}

/* The executor takes every row for inserted, and so fires the wrong triggers. */
static bool
replaces_row(const Query *query, Relation rel, const List *key)
{
	const OnConflictExpr *conflict = query->onConflict;
	const TriggerDesc *triggers = rel->trigdesc;
	bool replaces = conflict->onConflictWhere == NULL && query->withCheckOptions == NIL &&
					!bifang_returns_old((Node *) query->returningList) && !returns_xmax(query) &&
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

void
bifang_utility_translate_conflict(Query *query)
{
	OnConflictExpr *conflict = query->onConflict;
	const Oid relid = conflict != NULL && conflict->arbiterElems != NIL
						  ? rt_fetch(query->resultRelation, query->rtable)->relid
						  : InvalidOid;
	const List *key;
	Relation rel;

	bifang_foreach_node (CommonTableExpr, cte, query->hasModifyingCTE ? query->cteList : NIL)
		bifang_utility_translate_conflict((Query *) cte->ctequery);
	if (!OidIsValid(relid) || !bifang_table_is_ours(relid))
		return;
	rel = table_open(relid, NoLock);
	key = bifang_key_attnums(rel);
	if (!names_key(query, key))
		ereport(ERROR, (errcode(ERRCODE_INVALID_COLUMN_REFERENCE),
						errmsg("ON CONFLICT does not name the primary key of \"%s\"",
							   RelationGetRelationName(rel)),
						errhint("Name the key's columns. To give the table a key, write ALTER "
								"TABLE ... ADD PRIMARY KEY (...).")));
	if (conflict->action == ONCONFLICT_UPDATE && !replaces_row(query, rel, key))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("ON CONFLICT DO UPDATE can only replace whole rows of \"%s\"",
							   RelationGetRelationName(rel)),
						errdetail("It must set each column outside the key to that of EXCLUDED, "
								  "without WHERE, RETURNING xmax, check options, UPDATE triggers "
								  "or AFTER INSERT row triggers."),
						errhint("Write " TWO_STATEMENTS ".")));
	table_close(rel, NoLock);
	conflict->action = ONCONFLICT_NOTHING;
	conflict->arbiterElems = conflict->onConflictSet = NIL;
	conflict->arbiterWhere = NULL;
}

/* No catalog can be read here, so the hint goes to any foreign table. */
void
bifang_utility_hint_at_merge(ErrorData *e)
{
	if (e->elevel == ERROR && e->hint == NULL && e->message_id != NULL && e->detail != NULL &&
		strcmp(e->message_id, "cannot execute MERGE on relation \"%s\"") == 0 &&
		strcmp(e->detail,
			   dgettext(e->domain, "This operation is not supported for foreign tables.")) == 0)
		e->hint = MemoryContextStrdup(e->assoc_context,
									  "For a lake table, write INSERT ... ON CONFLICT (key) DO "
									  "UPDATE of all columns. Or write " TWO_STATEMENTS ".");
}
