/*
 * pg/ddl/columns/retype.c: see retype.h.
 */
#include "pg/ddl/columns/retype.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_type.h"
#include "datatype/timestamp.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "parser/parse_coerce.h"
#include "parser/parse_collate.h"
#include "parser/parse_expr.h"
#include "parser/parse_relation.h"
#include "parser/parse_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/table/columns.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/convert/literal.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/columns/feed_columns.h"
#include "pg/ddl/columns/rewrite.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/redefine.h"
#include "pg/maintain/amend.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "vec/lists.h"

/* ---- which values can stay ---- */

/* Structs and maps can stay what they are, however they are declared. */
BfIceRetyping
bifang_retyping(const BfField *field, const BifangNotedColumn *now)
{
	BfField stored = {.name = now->name};
	BfIceRetyping r = {.is_exact = true, .is_same = true};

	if (field->type.kind == BF_KIND_VARIANT && getBaseType(now->typid) == JSONBOID)
		return r;
	bifang_type_stored_as(now->lake_type, now->typid, now->typmod, now->n_dims, &stored);
	r = bf_ice_retyping(field, &stored);
	if (r.is_nested)
		r.is_same = bifang_out_can_read(field, now->typid, now->typmod);
	return r;
}

/* With its schema, because a probe may run as another role. */
static char *
type_sql(const BifangNotedColumn *c)
{
	return format_type_extended(c->typid, c->typmod,
								FORMAT_TYPE_TYPEMOD_GIVEN | FORMAT_TYPE_FORCE_QUALIFY);
}

/* Of the values themselves, or of an array's elements. */
static Oid
value_type(const BifangNotedColumn *c, int32 *typmod)
{
	Oid typid;

	*typmod = c->typmod;
	typid = getBaseTypeAndTypmod(c->typid, typmod);
	return type_is_array(typid) ? getBaseTypeAndTypmod(get_element_type(typid), typmod) : typid;
}

/* Does the cast do anything but read the stored text of one type as the other? */
static bool
converts_literal(Oid from, Oid to, bool by_option)
{
	Oid function;

	if (from == to || (!by_option && !bifang_type_is_literal(from) && !bifang_type_is_literal(to)))
		return false;
	return (bifang_literal_needs(to) & ~BIFANG_LITERAL_ZONE) != BIFANG_LITERAL_STYLES ||
		   find_coercion_pathway(to, from, COERCION_EXPLICIT, &function) == COERCION_PATH_FUNC;
}

const char *
bifang_retype_obstacle(const BifangTable *t, const BifangNotedColumn *before,
					   const BifangNotedColumn *now)
{
	int32 from_typmod, to_typmod;
	Oid from = value_type(before, &from_typmod);
	Oid to = value_type(now, &to_typmod);
	const bool by_option = bifang_noted_is_literal(before) || bifang_noted_is_literal(now);
	const bool changes_key = (from != to || from_typmod != to_typmod) &&
							 bifang_key_has_field(t->row.id, bifang_noted_field(t, before));

	if (TypeCategory(to) == TYPCATEGORY_STRING &&
		(type_is_rowtype(from) ||
		 (type_is_array_domain(before->typid) && !type_is_array_domain(now->typid))))
		return "Its values would be read as JSON.";
	if ((to == INTERVALOID || to == TIMETZOID || (to == NUMERICOID && by_option)) &&
		(by_option || (from_typmod >= 0 && bifang_owns_lake_table(t->options.relid))) &&
		from == to && to_typmod >= 0 && to_typmod != from_typmod &&
		bifang_retyping(bifang_noted_field(t, before), now).to.kind == BF_KIND_STRING)
		return "Its values would not be rounded.";
	if (from == BPCHAROID && to != BPCHAROID)
		return "Its values would keep the blanks at their ends.";
	if (to == BPCHAROID && changes_key)
		return "It is in the primary key, and new values would have other blanks at their ends.";
	if (by_option && to != TEXTOID && changes_key)
		return "It is in the primary key, and the same values might get other texts.";
	if ((to == TIMEOID || to == TIMESTAMPOID || to == TIMESTAMPTZOID) && to_typmod >= 0 &&
		to_typmod < (from_typmod < 0 ? MAX_TIMESTAMP_PRECISION : from_typmod))
		return "Its values would not be rounded.";
	if (converts_literal(from, to, by_option))
		return "Its values are stored as text, which the new type may read as other values.";
	if (to != TEXTOID && (t->options.out_of_range != BF_RANGE_ERROR ||
						  t->options.invalid_text != BF_INVALID_TEXT_ERROR))
		return "With option out_of_range or invalid_text, values that don't fit would go "
			   "unnoticed.";
	return NULL;
}

/* Compares the elements of an array, even if the new type has fewer dimensions than the field. */
static BfIceRetyping
retyping_of_elements(const BfField *field, BifangNotedColumn now)
{
	(void) bf_field_innermost(field, &now.n_dims);
	return bifang_retyping(field, &now);
}

/* Is the column's value, or each element of its array, stored as one string in both types? */
static bool
stays_string(const BfField *field, const BifangNotedColumn *before, const BifangNotedColumn *now)
{
	const BfIceRetyping r = retyping_of_elements(field, *now);

	return r.is_same && r.from.kind == BF_KIND_STRING && r.to.kind == BF_KIND_STRING &&
		   (field->type.kind == BF_KIND_STRING || type_is_array_domain(before->typid));
}

/* Has a row if a field of type $1 that is read as type $2 gives what their cast gives, or an error.
 * The types are base types, or the elements of arrays that are cast one by one. $3 is an array of
 * their modifiers, but the caller must look for values that those cut or round. All arguments are
 * texts. $4 says what the field is:
 *
 *     string   a string for both types
 *     nested   a struct, a map or a list, which is read as a whole
 *     deeper   lists of another primitive type, with more levels than the new type has dimensions
 *     own      any other field that a new column of type $2 would get
 */
static const char safe_change_sql[] =
	"SELECT FROM (VALUES ($1::oid::regtype, $2::oid::regtype)) AS change (was, becomes)"
	" LEFT JOIN pg_cast ON (castsource, casttarget) = (was, becomes)"
	" LEFT JOIN pg_range ON becomes IN (rngtypid, rngmultitypid)"
	" JOIN pg_type part ON part.oid = coalesce(rngsubtype, becomes)"
	" JOIN pg_proc input ON input.oid = part.typinput"
	" WHERE was = becomes AND ($3::integer[])[1] = ($3::integer[])[2] OR CASE $4 WHEN 'string' THEN"
	/* An interval with fields reads '1' as a day, or '1:2' as minutes and seconds. */
	" format_type(was, ($3::integer[])[1]) !~ '^interval [a-z]'"
	" AND (was <> becomes OR format_type(becomes, ($3::integer[])[2]) !~ '^interval [a-z]')"
	/* An array is spelled anew through its text, which must keep its NULLs. */
	" AND (current_setting('array_nulls')::boolean"
	"  OR was = ANY ('{text, varchar, json}'::regtype[]))"
	" AND (was = becomes OR was <> 'money'::regtype"
	/* The cast reads the old type's text as the new type, or its function does as much. */
	"  AND (castmethod IS DISTINCT FROM 'f' OR ARRAY[was, becomes] = '{jsonb, numeric}'::regtype[]"
	"   OR ARRAY[was, becomes] <@ '{text, varchar, bpchar, name}'::regtype[])"
	/* Every later session reads that text as this one does. */
	"  AND (input.provolatile = 'i' OR part.typtype = 'e' OR becomes = 'xml'::regtype"
	"   OR becomes = 'interval'::regtype AND current_setting('IntervalStyle') <> 'sql_standard'))"
	" WHEN 'nested' THEN was = becomes"
	"  OR was = ANY ('{text, json}'::regtype[]) AND castmethod IS DISTINCT FROM 'f'"
	"   AND becomes = ANY ('{text, json, jsonb}'::regtype[])"
	" WHEN 'deeper' THEN was = becomes"
	"  OR ARRAY[was, becomes] <@ '{int2, int4, int8, numeric}'::regtype[]"
	"  OR ARRAY[was, becomes] <@ '{float4, float8}'::regtype[]"
	"  OR was = ANY ('{int2, int4, int8}'::regtype[]) AND becomes = 'float8'::regtype"
	"  OR was = ANY ('{text, varchar, name, jsonb}'::regtype[]) AND becomes = 'numeric'::regtype"
	"  OR ARRAY[was, becomes] = '{date, timestamp}'::regtype[]"
	"  OR becomes = 'text'::regtype AND castmethod IS NULL"
	"   AND (was = ANY ('{uuid, time}'::regtype[])"
	"    OR was = 'date'::regtype AND current_setting('DateStyle') LIKE 'ISO%')"
	" ELSE true END";

/* Is the change on the list of those after which the field reads as the cast's values? Between
 * types without a cast, a command without USING only says how to read the field. */
static bool
is_safe(const BfField *field, const BifangNotedColumn *before, const BifangNotedColumn *now,
		bool has_using)
{
	int32 from_typmod, to_typmod;
	const Oid from = value_type(before, &from_typmod);
	const Oid to = value_type(now, &to_typmod);
	const CoercionPathType path =
		find_coercion_pathway(now->typid, before->typid, COERCION_EXPLICIT, &(Oid){0});
	const bool by_element = path == COERCION_PATH_ARRAYCOERCE;
	const char *kind = stays_string(field, before, now)				 ? "string"
					   : retyping_of_elements(field, *now).is_nested ? "nested"
					   : bifang_retyping(field, now).is_nested		 ? "deeper"
																	 : "own";
	const char *arguments[] = {psprintf("%u", by_element ? from : getBaseType(before->typid)),
							   psprintf("%u", by_element ? to : getBaseType(now->typid)),
							   psprintf("{%d,%d}", from_typmod, to_typmod), kind};

	if (path == COERCION_PATH_NONE)
		return !has_using;
	return bifang_spi_internal(safe_change_sql, lengthof(arguments), arguments).n > 0;
}

/* ---- the command ---- */

/* Is the expression the column itself, or its cast to the new type? */
static bool
is_plain_cast(const Node *expression, const AlterTableCmd *cmd)
{
	if (IsA(expression, TypeCast))
	{
		Oid types[2];
		int32 typmods[2];

		typenameTypeIdAndMod(NULL, ((const TypeCast *) expression)->typeName, &types[0],
							 &typmods[0]);
		typenameTypeIdAndMod(NULL, ((ColumnDef *) cmd->def)->typeName, &types[1], &typmods[1]);
		if (types[0] != types[1] || (typmods[0] != -1 && typmods[0] != typmods[1]))
			return false;
		expression = ((const TypeCast *) expression)->arg;
	}
	return IsA(expression, ColumnRef) &&
		   equal(((const ColumnRef *) expression)->fields, list_make1(makeString(cmd->name)));
}

static Node *
using_of(const AlterTableCmd *cmd)
{
	return cmd->subtype == AT_AlterColumnType ? ((ColumnDef *) cmd->def)->raw_default : NULL;
}

static bool
computes_values(const AlterTableCmd *cmd)
{
	return using_of(cmd) != NULL && !is_plain_cast(using_of(cmd), cmd);
}

/* The column with the command's type. */
static BifangNotedColumn
retyped(BifangNotedColumn c, const AlterTableCmd *cmd)
{
	const TypeName *type = ((ColumnDef *) cmd->def)->typeName;

	typenameTypeIdAndMod(NULL, type, &c.typid, &c.typmod);
	c.n_dims = list_length(type->arrayBounds);
	if (c.lake_type == BF_LAKE_TYPE_VARIANT && getBaseType(c.typid) != JSONBOID)
		c.lake_type = BF_LAKE_TYPE_USUAL;
	return c;
}

/* A written cast to a shorter string cuts a value for which an assignment raises an error. */
static bool
cuts_values(const AlterTableCmd *cmd, const BifangNotedColumn *before)
{
	const BifangNotedColumn now = retyped(*before, cmd);
	int32 from_typmod, to_typmod;
	const Oid from = value_type(before, &from_typmod);
	const Oid to = value_type(&now, &to_typmod);

	return using_of(cmd) != NULL && IsA(using_of(cmd), TypeCast) && to_typmod >= 0 &&
		   (to == VARCHAROID || to == BPCHAROID || to == BITOID || to == VARBITOID ||
			to == INTERVALOID) &&
		   (from != to || from_typmod < 0 || from_typmod > to_typmod || to == BITOID);
}

/* NULL: the table stores no such column, or the command is another one. */
static const BifangNotedColumn *
column_of(const BifangNotedColumns *table, const AlterTableCmd *cmd)
{
	const int attnum = cmd->subtype == AT_AlterColumnType ? get_attnum(table->relid, cmd->name)
														  : InvalidAttrNumber;

	return attnum > 0 && table->all[attnum - 1].name != NULL ? &table->all[attnum - 1] : NULL;
}

/* The views, triggers, policies and functions that use column $2 of the table $1. Both arguments
 * are texts. */
static const char column_users_sql[] =
	"SELECT pg_describe_object(classid, objid, 0) FROM pg_depend"
	" WHERE (refclassid, refobjid, refobjsubid) = ('pg_class'::regclass, $1::oid, $2::integer)"
	" AND classid = ANY ('{pg_rewrite, pg_trigger, pg_policy, pg_proc}'::regclass[]) ORDER BY 1";

/* PostgreSQL would refuse the command too, but only after all rows were read. */
static void
check_unused(Oid relid, AttrNumber attnum, const AlterTableCmd *cmd)
{
	const BifangSpiRows users = bifang_spi_internal(
		column_users_sql, 2, (const char *[]){psprintf("%u", relid), psprintf("%d", attnum)});

	if (users.n > 0)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot alter type of a column used by %s", bifang_spi_text(&users, 0, 1)),
				 errhint("Drop that first, and create it again afterwards.")));
	if (get_attgenerated(relid, attnum) != '\0' && using_of(cmd) != NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_COLUMN_DEFINITION),
						errmsg("cannot specify USING when altering type of generated column")));
}

static Node *
cast_to(Node *value, Oid typid, int32 typmod, CoercionContext context)
{
	return coerce_to_target_type(NULL, value, exprType(value), typid, typmod, context,
								 COERCE_IMPLICIT_CAST, -1);
}

static Node *
via_text(Node *value, Oid typid)
{
	return (Node *) BIFANG_NEW(CoerceViaIO, {T_CoerceViaIO}, (Expr *) value, getBaseType(typid),
							   InvalidOid, COERCE_IMPLICIT_CAST, -1);
}

/* Without a rewrite, a foreign table needs no cast between types that are stored as strings. So a
 * rewrite converts such a column by its explicit cast, or through its text. Others stay. */
static Node *
through_text(Oid relid, Node *value, const BifangNotedColumn *before, const BifangNotedColumn *now)
{
	const BfField *field;
	BifangTable t;

	bifang_open_newest(relid, &t);
	field = bifang_noted_field(&t, before);
	if (field == NULL || !stays_string(field, before, now) ||
		bifang_retype_obstacle(&t, before, now) != NULL)
		return value;
	if (can_coerce_type(1, &before->typid, &now->typid, COERCION_EXPLICIT))
		return cast_to(value, getBaseType(now->typid), -1, COERCION_EXPLICIT);
	return via_text(value, now->typid);
}

/* The new value, by PostgreSQL's rules for a heap table. `name` is the table's in the command. */
static TargetEntry *
conversion_of(Relation rel, char *name, const AlterTableCmd *cmd, const BifangNotedColumn *before)
{
	const AttrNumber attnum = get_attnum(RelationGetRelid(rel), cmd->name);
	const BifangNotedColumn now = retyped(*before, cmd);
	const char *type = format_type_with_typemod(now.typid, now.typmod);
	ParseState *pstate = make_parsestate(NULL);
	ColumnRef *column = makeNode(ColumnRef);
	Node *value;

	check_unused(RelationGetRelid(rel), attnum, cmd);
	column->fields = list_make1(makeString(cmd->name));
	addNSItemToQuery(pstate,
					 addRangeTableEntryForRelation(pstate, rel, AccessShareLock,
												   strcmp(name, RelationGetRelationName(rel)) != 0
													   ? makeAlias(name, NIL)
													   : NULL,
												   false, true),
					 false, true, true);
	value = transformExpr(pstate,
						  using_of(cmd) != NULL ? copyObjectImpl(using_of(cmd)) : (Node *) column,
						  EXPR_KIND_ALTER_COL_TRANSFORM);
	if (using_of(cmd) == NULL &&
		!can_coerce_type(1, &before->typid, &now.typid, COERCION_ASSIGNMENT))
		value = through_text(RelationGetRelid(rel), value, before, &now);
	value = cast_to(value, now.typid, now.typmod, COERCION_ASSIGNMENT);
	if (value == NULL)
		ereport(
			ERROR,
			(errcode(ERRCODE_DATATYPE_MISMATCH),
			 errmsg("%scolumn \"%s\" cannot be cast automatically to type %s",
					using_of(cmd) != NULL ? "result of USING clause for " : "", cmd->name, type),
			 errhint("You might need to specify \"USING %s::%s\".",
					 using_of(cmd) != NULL ? "(...)" : quote_identifier(cmd->name), type)));
	assign_expr_collations(pstate, value);
	return makeTargetEntry((Expr *) value, attnum, NULL, false);
}

static List *
conversions_of(const AlterTableStmt *stmt, const BifangNotedColumns *table)
{
	Relation rel = relation_open(table->relid, NoLock);
	List *converted = NIL;

	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
		if (column_of(table, cmd) != NULL)
			converted = lappend(
				converted, conversion_of(rel, stmt->relation->relname, cmd, column_of(table, cmd)));
	relation_close(rel, NoLock);
	return converted;
}

/* A question to a table, whose answer may be an error about its values or columns. */
typedef struct Probe
{
	const BifangNotedColumns *table;
	const char *condition;		/* WHERE or HAVING, for a query that must find a row */
	const AlterTableStmt *stmt; /* must then be able to write the rows again; may be NULL */
	bool has_row;
} Probe;

static void
run_probe(void *arg)
{
	Probe *p = arg;
	Relation rel = relation_open(p->table->relid, NoLock);

	p->has_row = bifang_has_row(p->table->relid, p->condition);
	if (p->has_row && p->stmt != NULL && conversions_of(p->stmt, p->table) != NIL)
		bifang_rewrite_check(rel);
	relation_close(rel, NoLock);
}

/* An error that a second try might not have is no answer. */
static bool
holds(Probe p)
{
	ErrorData *error = bifang_attempt(run_probe, &p);
	const int category = error != NULL ? ERRCODE_TO_CATEGORY(error->sqlerrcode) : 0;

	if (category == ERRCODE_CONNECTION_EXCEPTION || category == ERRCODE_TRANSACTION_ROLLBACK ||
		category == ERRCODE_INSUFFICIENT_RESOURCES || category == ERRCODE_SYSTEM_ERROR ||
		(error != NULL && error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE))
		ReThrowError(error);
	return error == NULL && p.has_row;
}

/* A format for the condition that a type cuts or rounds a value. Its arguments are the column, the
 * type, the name of a like type without limits, and "[]" for an array. */
#define EXCEEDS_SQL                                                                   \
	"WHERE %1$s::pg_catalog.text::%2$s::pg_catalog.%3$s%4$s OPERATOR(pg_catalog.<>) " \
	"%1$s::pg_catalog.text::pg_catalog.%3$s%4$s"

/* Has the column a string that the cast would cut or round? The new type could not read that. */
static bool
exceeds_type(const BifangNotedColumns *table, const char *column, const BifangNotedColumn *before,
			 const BifangNotedColumn *now)
{
	int32 from_typmod, to_typmod;
	const Oid from = value_type(before, &from_typmod);
	const Oid to = value_type(now, &to_typmod);
	const bool has_limit = to_typmod >= 0 && (to == VARCHAROID || to == NUMERICOID);

	if (from == to
			? !has_limit || (to == VARCHAROID && from_typmod >= 0 && from_typmod <= to_typmod)
			: !has_limit && to != NAMEOID)
		return false;
	return holds((Probe){table, psprintf(EXCEEDS_SQL, quote_identifier(column), type_sql(now),
										 to == NUMERICOID ? "numeric" : "text",
										 type_is_array_domain(now->typid) ? "[]" : "")});
}

/* A format for the end of a query that reads a column's values, and has a row if there is one. */
#define HAS_VALUE_SQL \
	"HAVING pg_catalog.count(pg_catalog.pg_column_size(%s)) OPERATOR(pg_catalog.>) 0"

/* A cast keeps an array's dimensions, and PostgreSQL needs none in the new type. A field does.
 * The tables share the new type, so it gets only the dimensions that all of them have. A table that
 * cannot get the cast's values is only declared anew. */
static void
keep_dimensions(const AlterTableStmt *stmt, const List *tables, const AlterTableCmd *cmd)
{
	const bool is_cast = cmd->subtype == AT_AlterColumnType && !computes_values(cmd);
	List *bounds = is_cast ? ((ColumnDef *) cmd->def)->typeName->arrayBounds : NIL;
	int32 fewest = PG_INT32_MAX;
	bool can_cast = false;

	bifang_foreach (const BifangNotedColumns, table, bounds != NIL ? tables : NIL)
	{
		const BifangNotedColumn *before = column_of(table, cmd);
		int32 n_dims = 0;
		BifangTable t;

		bifang_open_newest(table->relid, &t);
		if (before != NULL && bifang_noted_field(&t, before) != NULL)
			(void) bf_field_innermost(bifang_noted_field(&t, before), &n_dims);
		fewest = Min(fewest, n_dims);
		if (!can_cast && list_length(bounds) < fewest && bifang_owns_lake_table(table->relid))
			can_cast =
				holds((Probe){table, psprintf(HAS_VALUE_SQL, quote_identifier(cmd->name)), stmt});
	}
	while (can_cast && list_length(bounds) < fewest)
		bounds = lappend(bounds, linitial(bounds));
}

static bool
needs_rewrite(const BifangNotedColumns *table, const AlterTableCmd *cmd)
{
	const BifangNotedColumn *before = column_of(table, cmd);
	const BfField *field;
	BifangNotedColumn now;
	BfIceRetyping r;
	BifangTable t;
	bool is_string;

	if (before == NULL || computes_values(cmd))
		return before != NULL;
	bifang_open_newest(table->relid, &t);
	field = bifang_noted_field(&t, before);
	now = retyped(*before, cmd);
	if (field == NULL || bifang_noted_same_type(before, &now))
		return false;
	r = bifang_retyping(field, &now);
	if (r.is_wider || !r.is_same)
		return !r.is_wider;
	is_string = stays_string(field, before, &now);
	if ((cuts_values(cmd, before) && !(is_string && value_type(&now, &(int32){0}) == VARCHAROID)) ||
		bifang_retype_obstacle(&t, before, &now) != NULL ||
		(bifang_owns_lake_table(table->relid) &&
		 !is_safe(field, before, &now, using_of(cmd) != NULL)))
		return !r.is_exact || bifang_has_any_row(table->relid);
	return is_string && exceeds_type(table, cmd->name, before, &now);
}

static void
begin_rewrite(const AlterTableStmt *stmt, BifangNotedColumns *table)
{
	MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(table));

	table->rewrite = bifang_rewrite_begin(stmt, table->relid, conversions_of(stmt, table), NIL);
	MemoryContextSwitchTo(caller);
}

static const char *
hint_for_using(Oid relid)
{
	const List *feeds = bifang_table_is_ours(relid) ? bifang_feeds_of(relid, true) : NIL;
	const BifangOptions *feed = feeds != NIL ? linitial(feeds) : NULL;

	if (feed == NULL)
		return "Detach the lake tables, alter each table, and attach them again. Or add a column, "
			   "fill it by UPDATE, and drop the old one.";
	if (feed->envelope == BF_ENVELOPE_NONE)
		return psprintf("Drop the feed \"%s\", change the type, and create the feed again.",
						get_rel_name(feed->relid));
	return psprintf("Drop the feed \"%s\", change the type, create the feed again, and take "
					"another snapshot of the source.",
					get_rel_name(feed->relid));
}

/* Without its USING, the command must mean the same for each table that gets no rewrite. A parent
 * that is no foreign table needs an assignment cast, even if it has no rows. */
static void
check_using(const AlterTableStmt *stmt, const AlterTableCmd *cmd, Oid relid, const List *tables)
{
	const AttrNumber attnum = get_attnum(relid, cmd->name);
	const BifangNotedColumn before = {.typid = attnum > 0 ? get_atttype(relid, attnum) : InvalidOid,
									  .typmod = -1};
	List *others =
		stmt->relation->inh ? find_all_inheritors(relid, NoLock, NULL) : list_make1_oid(relid);
	Oid function;

	bifang_foreach (const BifangNotedColumns, table, tables)
		if (column_of(table, cmd) != NULL)
			others = list_delete_oid(others, table->relid);
	if (attnum <= 0 || others == NIL || (bifang_table_is_ours(relid) && !computes_values(cmd)))
		return;
	if (computes_values(cmd) ||
		(cuts_values(cmd, &before) && ((TypeCast *) using_of(cmd))->typeName->typmods != NIL) ||
		find_coercion_pathway(retyped(before, cmd).typid, before.typid, COERCION_ASSIGNMENT,
							  &function) == COERCION_PATH_NONE)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot compute new values for column \"%s\" of \"%s\"", cmd->name,
						stmt->relation->relname),
				 errdetail("USING needs a lake table that can be written, with no other kind of "
						   "table above or below it."),
				 errhint("%s", hint_for_using(relid))));
}

static void
check_feeds(const BifangNotedColumns *table, const AlterTableCmd *cmd)
{
	const BifangNotedColumn *before = column_of(table, cmd);
	BifangNotedColumn now;
	bool stays_array;

	if (before == NULL)
		return;
	now = retyped(*before, cmd);
	stays_array = type_is_array(getBaseType(now.typid));
	bifang_feed_columns_check_cast(table->relid, cmd->name,
								   stays_array ? value_type(before, &(int32){0})
											   : getBaseType(before->typid),
								   value_type(&now, &(int32){0}));
}

void
bifang_retype_begin(Node *command, const List *tables)
{
	const AlterTableStmt *stmt = (AlterTableStmt *) command;
	const List *cmds = IsA(command, AlterTableStmt) ? stmt->cmds : NIL;
	List *with_using = NIL;

	bifang_foreach (AlterTableCmd, cmd, cmds)
	{
		const Oid relid =
			using_of(cmd) != NULL ? RangeVarGetRelid(stmt->relation, NoLock, true) : InvalidOid;

		if (!OidIsValid(relid) || (tables == NIL && !bifang_table_is_ours(relid)))
			continue;
		check_using(stmt, cmd, relid, tables);
		with_using = lappend(with_using, cmd->def);
	}
	bifang_foreach (const AlterTableCmd, cmd, cmds)
		keep_dimensions(stmt, tables, cmd);
	bifang_foreach (const BifangNotedColumns, table, tables)
		bifang_foreach (const AlterTableCmd, cmd, cmds)
			check_feeds(table, cmd);
	bifang_foreach (BifangNotedColumns, table, tables)
		bifang_foreach (const AlterTableCmd, cmd, cmds)
			if (table->rewrite == NULL && needs_rewrite(table, cmd))
				begin_rewrite(stmt, table);
	bifang_foreach (ColumnDef, column, with_using)
		column->raw_default = NULL;
}

/* ---- stored text in another spelling ---- */

/* A format for the end of a query that has a row if the old type reads all values of a column, and
 * prints one of them so that the new type has another text. Its arguments are the column, the old
 * type and the new type. concat calls a type's output function, from which the cast to text may
 * differ. */
#define RESPELLED_SQL                                                                        \
	"HAVING pg_catalog.bool_or(pg_catalog.concat(pg_catalog.concat("                         \
	"pg_catalog.concat(%1$s)::%2$s)::%3$s) OPERATOR(pg_catalog.<>) pg_catalog.concat(%1$s) " \
	"COLLATE pg_catalog.\"C\") FILTER (WHERE %1$s IS NOT NULL)"

/* Does column i, which has its new type, show a string that the old type spelled otherwise, as a
 * numeric did '1e3'? The types that are left out print a string as it is stored. */
static bool
misspells(const BifangNotedColumns *table, int i, const BifangNotedColumn *now)
{
	const BifangNotedColumn *before = &table->all[i];
	int32 from_typmod, to_typmod;
	const Oid from = value_type(before, &from_typmod);
	BifangTable t;

	if ((value_type(now, &to_typmod) == from && to_typmod == from_typmod) || from == TEXTOID ||
		from == VARCHAROID || from == JSONOID || type_is_enum(from))
		return false;
	bifang_open_newest(table->relid, &t);
	return bifang_noted_field(&t, now) != NULL &&
		   stays_string(bifang_noted_field(&t, now), before, now) &&
		   holds((Probe){table, psprintf(RESPELLED_SQL,
										 quote_identifier(get_attname(table->relid,
																	  (AttrNumber) (i + 1), false)),
										 type_sql(before), type_sql(now))});
}

List *
bifang_retype_respellings(const BifangNotedColumns *table, const BifangNotedColumns *after)
{
	List *values = NIL;

	for (int i = 0; i < table->n && bifang_owns_lake_table(table->relid); i++)
	{
		const BifangNotedColumn *now = &after->all[i];
		const AttrNumber attnum = (AttrNumber) (i + 1);
		Node *value = (Node *) makeVar(1, attnum, now->typid, now->typmod, now->collation, 0);

		if (table->all[i].name == NULL || now->name == NULL || !misspells(table, i, now))
			continue;
		value = via_text(value, TEXTOID);
		value = cast_to(value, table->all[i].typid, table->all[i].typmod, COERCION_EXPLICIT);
		value = cast_to(via_text(value, now->typid), now->typid, now->typmod, COERCION_ASSIGNMENT);
		assign_expr_collations(NULL, value);
		values = lappend(values, makeTargetEntry((Expr *) value, attnum, NULL, false));
	}
	return values;
}

/* ---- the lake table ---- */

static bool
needs_field(const BfField *field, const BifangNotedColumn *before, const BifangNotedColumn *now)
{
	return (!bifang_noted_same_type(before, now) ||
			Max(before->n_dims, 1) != Max(now->n_dims, 1)) &&
		   !bifang_retyping(field, now).is_exact && !bifang_retyping(field, now).is_wider;
}

BifangReplaced
bifang_retype_fields(BifangNotedColumns *before)
{
	const BifangNotedColumns *now = bifang_columns_now(before->relid);
	BifangRedefinition r = {.relid = before->relid, .is_empty = true, .keeps_key = true};
	BifangReplaced replaced = {palloc(sizeof(int32) * (Size) before->n)};
	BifangTable t;
	BifangKey key;

	bifang_open_newest(r.relid, &t);
	for (int i = 0; i < before->n; i++)
	{
		const BfField *field =
			now->all[i].name != NULL ? bifang_noted_field(&t, &now->all[i]) : NULL;
		BifangRedefined column = {(AttrNumber) (i + 1), .is_retyped = true};

		if (field == NULL || !needs_field(field, &before->all[i], &now->all[i]))
			continue;
		if (bf_ice_other_branch(t.ice->metadata) != NULL)
			ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
							errmsg("cannot alter type of a column used by branch \"%s\"",
								   bifang_shown(bf_ice_other_branch(t.ice->metadata))),
							errdetail("The branch would have NULL in the column."),
							errhint("Drop the branch first, or replace it with a tag.")));
		r.keeps_key &= !bifang_key_has_field(t.row.id, field);
		column.field_id = field->id;
		r.columns = lappend(r.columns, bifang_copy_bytes(&column, sizeof column));
	}
	if (!r.keeps_key && bifang_key_find(t.row.id, SnapshotSelf, &key))
		replaced.key = bifang_key_text(&key.is, t.ice->schema);
	if (r.columns != NIL)
		bifang_redefine(&r);
	bifang_open_newest(r.relid, &t);
	bifang_foreach (const BifangRedefined, column, r.columns)
	{
		BifangNotedColumn *c = &before->all[column->attnum - 1];

		*c = now->all[column->attnum - 1];
		c->field_id = column->field_id;
		c->default_expr = NULL;
		bifang_tell_of_decimal_as_text(bifang_noted_field(&t, c), c->typid, c->lake_type);
		if (c->not_null)
			replaced.required[replaced.n_required++] = c->field_id;
	}
	return replaced;
}

static const char *
write_required(void *arg, BfArena *a, const BifangTable *t)
{
	const BifangReplaced *r = arg;

	return BIFANG_RESULT(const char *, bf_ice_require_fields, a, t->ice, r->required,
						 r->n_required);
}

void
bifang_retype_end(Oid relid, BifangReplaced *replaced)
{
	if (replaced->n_required > 0)
		(void) bifang_amend(relid, &(BifangAmendment){.write = write_required, .arg = replaced});
	CommandCounterIncrement();
	if (replaced->key != NULL)
		bifang_primary_key_alter(relid, replaced->key);
}
