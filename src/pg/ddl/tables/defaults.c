/*
 * pg/ddl/tables/defaults.c: see defaults.h.
 */
#include "pg/ddl/tables/defaults.h"

#include "access/relation.h"
#include "catalog/dependency.h"
#include "catalog/heap.h"
#include "catalog/namespace.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "rewrite/rewriteHandler.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "iceberg/commit/change_list.h"
#include "pg/catalog/option/options.h"
#include "pg/convert/in.h"
#include "pg/convert/literal.h"
#include "pg/server/attempt.h"
#include "pg/server/authors.h"
#include "pg/server/columns.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* Then the catalog does not tell any more with which default the column came. */
static bool
changes_default(const AlterTableStmt *command, const char *column)
{
	bifang_foreach (const AlterTableCmd, cmd, command->cmds)
		if ((cmd->subtype == AT_ColumnDefault || cmd->subtype == AT_AddIdentity) &&
			strcmp(cmd->name, column) == 0)
			return true;
	return false;
}

static void
convert(BfArena *arena, Form_pg_attribute att, Datum value, const BfField *field, BfValue *out)
{
	BifangColumnIn in = {0};
	BfVector v;

	BIFANG_CALL(bf_vector_init_field, arena, &v, field, 1);
	bifang_in_prepare(&in, field, att, bifang_column_is_literal(att->attrelid, att->attnum));
	bifang_in_store(&in, &v, 0, value, false, arena);
	v.n = 1;
	if (!bf_vector_get(&v, 0, out))
		elog(ERROR, "a default has become null");
}

/* Iceberg has defaults from format version 3 on, and none for variants, lists and structs. Metadata
 * has no form for some values, such as NaN. */
static bool
set_default(BfArena *arena, Form_pg_attribute att, Datum value, const BfIceMetadata *m,
			BfField *field)
{
	if (field->type.kind == BF_KIND_VARIANT || bf_type_storage(field->type) == BF_STORE_NESTED ||
		m->format_version < 3)
		return false;
	convert(arena, att, value, field, &field->initial_default);
	return field->has_default = bf_ice_holds_default(arena, field);
}

typedef struct Initial
{
	BfArena *arena;
	Form_pg_attribute att;
	const char *text;
	const BfIceMetadata *m;
	BfField *field;
} Initial;

static void
read_initial(void *arg)
{
	const Initial *i = arg;
	int32 typmod = i->att->atttypmod;
	const Oid base = getBaseTypeAndTypmod(i->att->atttypid, &typmod);
	const int level = bifang_literal_begin(bifang_literal_needs(base));
	const Datum value = bifang_input_as_author(i->text, base, typmod);

	bifang_literal_end(level);
	(void) set_default(i->arena, i->att, value, i->m, i->field);
}

bool
bifang_default_of_text(BfArena *arena, Form_pg_attribute att, const char *text,
					   const BfIceMetadata *m, BfField *field)
{
	field->has_default =
		bifang_attempt(read_initial, &(Initial){arena, att, text, m, field}) == NULL &&
		field->has_default;
	return field->has_default;
}

const BfValue *
bifang_write_default(BfArena *arena, Oid relid, AttrNumber attnum, const BfField *field)
{
	Relation rel = relation_open(relid, NoLock);
	FormData_pg_attribute att = *TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	Expr *expr = (Expr *) build_column_default(rel, attnum);
	const Const *value;
	BfValue *out;

	relation_close(rel, NoLock);
	if (expr == NULL || att.attgenerated != '\0' || bf_type_storage(field->type) == BF_STORE_NESTED)
		return NULL;
	value = bifang_value_as_author(relid, expr);
	if (value == NULL || value->constisnull)
		return NULL;
	out = bf_arena_alloc_array(arena, 1, sizeof *out);
	if (out == NULL)
		BIFANG_CALL(bf_arena_fail, arena, sizeof *out);
	convert(arena, &att, value->constvalue, field, out);
	return out;
}

/* The next value of a new serial column's sequence; NULL: the column has none. */
static Node *
serial_default(const AlterTableStmt *command, const FormData_pg_attribute *att)
{
	const Oid relid = RangeVarGetRelid(command->relation, NoLock, false);
	int32 attnum;
	Oid table;

	bifang_foreach_oid (sequence, getOwnedSequences(relid))
		if (sequenceIsOwned(sequence, DEPENDENCY_AUTO, &table, &attnum) &&
			attnum == get_attnum(relid, NameStr(att->attname)))
			return (Node *) BIFANG_NEW(NextValueExpr, {T_NextValueExpr}, sequence, att->atttypid);
	return NULL;
}

/* The default that the first ADD COLUMN of that name gives it, or else that of the type. */
static Node *
default_as_added(const AlterTableStmt *command, const FormData_pg_attribute *att)
{
	Node *serial = serial_default(command, att);

	bifang_foreach (const AlterTableCmd, cmd, command->cmds)
	{
		const ColumnDef *column = cmd->subtype == AT_AddColumn ? (ColumnDef *) cmd->def : NULL;

		if (column == NULL || strcmp(column->colname, NameStr(att->attname)) != 0)
			continue;
		bifang_foreach_node (Constraint, c, column->constraints)
			if (c->contype == CONSTR_DEFAULT)
				return cookDefault(make_parsestate(NULL), copyObjectImpl(c->raw_expr),
								   att->atttypid, att->atttypmod, column->colname, '\0');
		break;
	}
	return serial != NULL ? serial : get_typdefault(att->atttypid);
}

/* A NULL passes the checks of a domain like any value. Those stay in the expression, because a
 * table without rows needs no value. */
Expr *
bifang_added_value(const AlterTableStmt *command, Oid relid, AttrNumber attnum)
{
	Relation rel = relation_open(relid, NoLock);
	const FormData_pg_attribute att = *TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	Node *value = changes_default(command, NameStr(att.attname))
					  ? default_as_added(command, &att)
					  : build_column_default(rel, attnum);

	relation_close(rel, NoLock);
	if (value == NULL)
		value = (Node *) makeNullConst(getBaseType(att.atttypid), -1, att.attcollation);
	value = (Node *) expression_planner((Expr *) value);
	if (!contain_volatile_functions(value))
		value = (Node *) evaluate_expr((Expr *) value, exprType(value), exprTypmod(value),
									   att.attcollation);
	return (Expr *) coerce_to_target_type(NULL, value, exprType(value), att.atttypid, att.atttypmod,
										  COERCION_ASSIGNMENT, COERCE_IMPLICIT_CAST, -1);
}

/* An initial default is also the write-default, which the same command must then not change. */
bool
bifang_default_of_column(BfArena *arena, const AlterTableStmt *command, Oid relid,
						 AttrNumber attnum, const BfIceMetadata *m, BfField *field)
{
	Relation rel = relation_open(relid, NoLock);
	FormData_pg_attribute att = *TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	const bool has_none = build_column_default(rel, attnum) == NULL;
	const bool changes = changes_default(command, NameStr(att.attname));
	EState *estate;
	Expr *expr;
	Datum value;
	bool is_null;
	bool is_done;

	relation_close(rel, NoLock);
	/* A virtual generated column is computed when it is read. */
	if ((has_none && !changes) || bifang_is_virtual(att.attgenerated))
		return true;
	if (att.attgenerated != '\0')
		return false;
	expr = bifang_added_value(command, relid, attnum);
	if (contain_volatile_functions((Node *) expr))
		return false;
	estate = CreateExecutorState();
	value = ExecEvalExpr(ExecPrepareExpr(expr, estate), GetPerTupleExprContext(estate), &is_null);
	is_done = is_null || (!changes && set_default(arena, &att, value, m, field));
	FreeExecutorState(estate);
	return is_done;
}
