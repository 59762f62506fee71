/*
 * pg/ingest/mirror/bounds.c: the rows of a source's partition, as a condition on the mirror.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/parsenodes.h"
#include "optimizer/optimizer.h"
#include "parser/parse_clause.h"
#include "parser/parse_collate.h"
#include "parser/parse_relation.h"
#include "parser/parser.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "mirror/bounds.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/host.h"
#include "pg/server/sql.h"

/* Equal values must be equal here too, and for a range have the same order. */
static bool
compares_alike(const BfSourceColumn *c, Oid target, bool is_range)
{
	Oid typid;
	int32 typmod;
	Oid collation;

	if (c->target <= 0 || c->n_dims > 0 || !OidIsValid(get_atttype(target, c->target)))
		return false;
	get_atttypetypmodcoll(target, c->target, &typid, &typmod, &collation);
	if (OidIsValid(collation) && (is_range || !get_collation_isdeterministic(collation)))
		return false;
	if (c->base >= FirstGenbkiObjectId)
		return !is_range && c->type_parts.n > 0;
	typid = getBaseTypeAndTypmod(typid, &typmod);
	return typid == c->base && !bf_column_may_round(c, typid == NUMERICOID, typmod);
}

static BfSourcePartitions
bounds_for(const BfSourceShape *shape, Oid target)
{
	List *for_lists = NIL;
	List *for_ranges = NIL;
	BifangOptions o;

	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
	{
		if (compares_alike(c, target, false))
			for_lists = lappend_int(for_lists, c->attnum);
		if (compares_alike(c, target, true))
			for_ranges = lappend_int(for_ranges, c->attnum);
	}
	bifang_options_get(target, &o);
	return (BfSourcePartitions){shape, bifang_source_ids(for_lists), bifang_source_ids(for_ranges),
								o.bad_values != BF_BAD_VALUE_ERROR};
}

char *
bifang_bounds_of_all(const BfSourceShape *shape, const List *leaves, Oid target)
{
	char *all = BIFANG_TEXT(bf_leaves_sql, bounds_for(shape, target), bifang_source_ids(leaves));

	return all[0] != '\0' ? all : NULL;
}

/* A default partition has the rows that no other one has. */
char *
bifang_bounds_of_some(const BfSourceShape *shape, const List *leaves, Oid target)
{
	char *own = bifang_bounds_of_all(shape, leaves, target);
	const char *others;

	if (own != NULL)
		return own;
	others = bifang_bounds_of_all(shape, list_difference_oid(bifang_shape_leaf_oids(shape), leaves),
								  target);
	return others != NULL ? psprintf("(%s) IS NOT TRUE", others) : NULL;
}

char *
bifang_bounds_of(const BfSourceShape *shape, const BfSourceLeaf *leaf, Oid target)
{
	return bifang_bounds_of_some(shape, list_make1_oid(leaf->relid), target);
}

List *
bifang_leaves_without_bounds(const BfSourceShape *shape, const List *together, Oid target)
{
	const BfSourcePartitions bounds = bounds_for(shape, target);
	const BfSourceIds ids = bifang_source_ids(together);
	List *vague = NIL;

	for (int i = 0; i < shape->n_leaves; i++)
		if (bf_source_ids_have(ids, shape->leaves[i].relid) &&
			BIFANG_TEXT(bf_leaf_sql, bounds, &shape->leaves[i], ids)[0] == '\0')
			vague = lappend_oid(vague, shape->leaves[i].relid);
	return vague;
}

/* ---- conditions ---- */

static void
refuse_lost_column(const BfSourceShape *shape)
{
	ereport(ERROR,
			(errcode(ERRCODE_UNDEFINED_COLUMN),
			 errmsg("table \"%s\" no longer has the column that tells the rows of its dropped "
					"partitions",
					shape->name),
			 errhint("Copy these rows out of the mirror, and set its option "
					 "dropped_partitions to 'delete'.")));
}

char *
bifang_bounds_sql(const char *condition, const BfSourceShape *shape, Oid target)
{
	StringInfoData s;

	initStringInfo(&s);
	for (const char *at; (at = strchr(condition, BF_BOUND_COLUMN_BEGIN)) != NULL;)
	{
		const BfSourceColumn *c;

		appendBinaryStringInfo(&s, condition, (int) (at - condition));
		c = bf_bound_column(shape, at, &condition);
		if (c == NULL || c->target <= 0)
			refuse_lost_column(shape);
		appendStringInfoString(&s, quote_identifier(get_attname(target, c->target, false)));
	}
	appendStringInfoString(&s, condition);
	return s.data;
}

void
bifang_bounds_delete(const char *condition, const BfSourceShape *shape, Oid target)
{
	(void) bifang_mirror_change(&(BifangSpiQuery){
		.sql = psprintf("DELETE FROM ONLY %s WHERE %s", bifang_qualified_name(target),
						bifang_bounds_sql(condition, shape, target))});
}

ExprState *
bifang_bounds_compile(const char *condition, const BfSourceShape *shape, Relation target)
{
	const char *sql =
		psprintf("SELECT WHERE %s", bifang_bounds_sql(condition, shape, RelationGetRelid(target)));
	Node *stmt = linitial_node(RawStmt, raw_parser(sql, RAW_PARSE_DEFAULT))->stmt;
	ParseState *names = make_parsestate(NULL);
	Node *test;

	addNSItemToQuery(
		names, addRangeTableEntryForRelation(names, target, AccessShareLock, NULL, false, true),
		false, true, true);
	test = transformWhereClause(names, castNode(SelectStmt, stmt)->whereClause, EXPR_KIND_WHERE,
								"WHERE");
	assign_expr_collations(names, test);
	free_parsestate(names);
	return ExecInitQual(list_make1(expression_planner((Expr *) test)), NULL);
}

char *
bifang_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now)
{
	char *text = condition != NULL ? BIFANG_TEXT(bf_bounds_renumber, condition, old, now) : NULL;

	if (text != NULL && text[0] == '\0')
		refuse_lost_column(now);
	return text;
}
