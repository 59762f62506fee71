/*
 * pg/ddl/utility/dump_reads.c: the statements by which pg_dump reads the rows of a lake table.
 *
 * pg_dump takes the table for a heap table (pg/admin/dump/README.md), and so sends one of
 *
 *   COPY t (columns) TO stdout
 *   DECLARE c CURSOR FOR SELECT columns FROM ONLY t, and FETCH
 *
 * It forbids foreign tables in its session, because reading one can run its owner's code. Only
 * these statements are exempt. Reading does run the checks of domains, so the owner reads
 * (entry/hooks.c).
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "catalog/namespace.h"
#include "miscadmin.h"
#include "parser/parsetree.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"
#include "utils/portal.h"
#include "utils/snapmgr.h"

#include "iceberg/table/columns.h"
#include "pg/catalog/point.h"
#include "pg/catalog/tables/bound.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/server/dump_script.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"

#define GUARD "restrict_nonsystem_relation_kind"

static Oid reading; /* the table whose rows the running statement dumps */

/* The last cursor of such a statement, until any of them is closed. */
static struct
{
	Portal portal;
	Oid relid;
} cursor;

Oid
bifang_utility_dumped_table(void)
{
	return reading;
}

static bool
is_dumped(Oid relid)
{
	BifangOptions o;

	return bifang_table_is_ours(relid) && bifang_binding_options(relid, &o) &&
		   (bifang_options_built_in(&o) || bifang_manages_outside(&o)) &&
		   pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK;
}

/* Only a composite type can leave a member out. */
static bool
lacks_member(const BfField *field, Oid typid)
{
	const Oid element = get_base_element_type(typid);
	int32 n_shown = 0;
	TupleDesc desc;

	if (field->type.kind == BF_KIND_LIST)
		return lacks_member(&field->children[0], OidIsValid(element) ? element : typid);
	if (field->type.kind != BF_KIND_STRUCT || !type_is_rowtype(typid))
		return false;
	desc = lookup_rowtype_tupdesc_copy(getBaseType(typid), -1);
	for (int i = 0; i < desc->natts; i++)
	{
		const Form_pg_attribute att = TupleDescAttr(desc, i);
		const int32 at = att->attisdropped ? -1
										   : bf_fields_find(field->children, field->n_children,
															bifang_to_utf8(NameStr(att->attname)));

		n_shown += at >= 0 && !lacks_member(&field->children[at], att->atttypid);
	}
	return n_shown < field->n_children;
}

static bool
shows_field(TupleDesc desc, const BfSchema *schema, int32 place)
{
	for (int i = 0; i < desc->natts; i++)
		if (bifang_column_field(schema, TupleDescAttr(desc, i)) == place)
			return !lacks_member(&schema->fields[place], TupleDescAttr(desc, i)->atttypid);
	return false;
}

static void
check_shows_all(Oid relid)
{
	Relation rel = table_open(relid, NoLock);
	const BfSchema *schema;
	BifangPoint point;
	bool is_whole;
	BifangOptions o;

	bifang_options_get(relid, &o);
	bifang_point_open(CurrentMemoryContext, &o, GetActiveSnapshot(), &point);
	schema = point.table->schema;
	is_whole = bifang_dump_rows && bifang_options_show_present(&o);
	for (int32 i = 0; is_whole && i < schema->n_fields; i++)
		if (!bf_ice_is_retired(&schema->fields[i]) &&
			!shows_field(RelationGetDescr(rel), schema, i))
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("cannot dump all values of table \"%s\"", get_rel_name(relid)),
					 errdetail("It lacks the column \"%s\" of lake table %s.%s, or a member of it.",
							   bifang_shown(schema->fields[i].name), o.ns, o.table),
					 errhint("Add the column to the foreign table, or leave the table's rows out "
							 "with --exclude-table-data.")));
	table_close(rel, NoLock);
}

static void
pass_reading(const BifangUtility *u, void *stmt, Oid relid)
{
	const Oid outer = reading;
	const int level = NewGUCNestLevel();

	if (GetConfigOption(GUARD, true, false) != NULL)
		bifang_capture_set(GUARD, "view");
	PG_TRY();
	{
		reading = relid;
		bifang_utility_pass(u, stmt);
	}
	PG_FINALLY();
	{
		reading = outer;
	}
	PG_END_TRY();
	AtEOXact_GUC(true, level);
}

bool
bifang_utility_dump_copy(const BifangUtility *u, CopyStmt *copy)
{
	Relation rel;
	Oid relid;

	if (!bifang_is_dumping() || copy->is_from || copy->filename != NULL || copy->options != NIL ||
		!OidIsValid(bifang_utility_table(copy->relation)))
		return false;
	relid = RangeVarGetRelid(copy->relation, AccessShareLock, false);
	if (!is_dumped(relid))
		return false;
	check_shows_all(relid);
	rel = table_open(relid, NoLock);
	copy->query = bifang_utility_parse(psprintf(
		"SELECT %s FROM ONLY %s", bifang_utility_copy_names(bifang_utility_copy_columns(copy, rel)),
		bifang_qualified_name(relid)));
	copy->relation = NULL;
	copy->attlist = NIL;
	table_close(rel, NoLock);
	pass_reading(u, copy, relid);
	return true;
}

/* Returns the table if the query has nothing but its columns. pg_dump writes NULL for a generated
 * one. */
static Oid
table_of_plain_query(const Query *q)
{
	const RangeTblEntry *rte = list_length(q->rtable) == 1 ? linitial(q->rtable) : NULL;

	if (rte == NULL || rte->rtekind != RTE_RELATION || rte->inh || rte->tablesample != NULL ||
		q->jointree->quals != NULL || q->cteList != NIL || q->sortClause != NIL ||
		q->groupClause != NIL || q->distinctClause != NIL || q->windowClause != NIL ||
		q->havingQual != NULL || q->limitCount != NULL || q->limitOffset != NULL)
		return InvalidOid;
	bifang_foreach_node (TargetEntry, column, q->targetList)
		if (!IsA(column->expr, Var) && !IsA(column->expr, Const))
			return InvalidOid;
	return rte->relid;
}

static void
forget_cursor(void *arg)
{
	cursor.portal = NULL;
}

bool
bifang_utility_dump_declare(const BifangUtility *u, Node *stmt)
{
	const DeclareCursorStmt *declare = (const DeclareCursorStmt *) stmt;
	const Oid relid =
		bifang_is_dumping() ? table_of_plain_query(castNode(Query, declare->query)) : InvalidOid;
	MemoryContextCallback *at_end;

	if (!OidIsValid(relid) || !is_dumped(relid))
		return false;
	check_shows_all(relid);
	pass_reading(u, stmt, relid);
	cursor.portal = GetPortalByName(declare->portalname);
	cursor.relid = relid;
	at_end = MemoryContextAllocZero(cursor.portal->portalContext, sizeof *at_end);
	at_end->func = forget_cursor;
	MemoryContextRegisterResetCallback(cursor.portal->portalContext, at_end);
	return true;
}

bool
bifang_utility_dump_fetch(const BifangUtility *u, Node *stmt)
{
	if (cursor.portal == NULL ||
		GetPortalByName(((const FetchStmt *) stmt)->portalname) != cursor.portal)
		return false;
	pass_reading(u, stmt, cursor.relid);
	return true;
}
