/*
 * pg/ddl/tables/defaults.c: see defaults.h.
 */
#include "pg/ddl/tables/defaults.h"

#include "access/relation.h"
#include "executor/executor.h"
#include "optimizer/optimizer.h"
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

/* Then the catalog does not tell any more with which default the column came. */
static bool
changes_default(const AlterTableStmt *command, const char *column)
{
	ListCell *lc;

	foreach (lc, command->cmds)
	{
		const AlterTableCmd *cmd = lfirst(lc);

		if (cmd->subtype == AT_ColumnDefault && strcmp(cmd->name, column) == 0)
			return true;
	}
	return false;
}

static void
convert(BfArena *arena, Form_pg_attribute att, Datum value, const BfField *field, BfValue *out)
{
	BifangColumnIn in = {0};
	BfVector v;
	BfError err = {0};

	BIFANG_CHECK(bf_vector_init_field(arena, &v, field, 1, &err), &err);
	bifang_in_prepare(&in, field, att, bifang_column_is_literal(att->attrelid, att->attnum));
	bifang_in_store(&in, &v, 0, value, false, arena);
	v.n = 1;
	if (!bf_vector_get(&v, 0, out))
		elog(ERROR, "a default has become null");
}

static const char *
set_default(BfArena *arena, Form_pg_attribute att, Datum value, const BfIceMetadata *m,
			BfField *field)
{
	if (field->type.kind == BF_KIND_VARIANT)
		return "Variants of Iceberg have no defaults.";
	if (bf_type_storage(field->type) == BF_STORE_NESTED)
		return "Lists and structs of Iceberg have no defaults.";
	if (m->format_version < 3)
		return "Iceberg has defaults from format version 3 on (property \"format-version\").";
	convert(arena, att, value, field, &field->initial_default);
	field->has_default = true;
	return NULL;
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
		field->has_default && bf_ice_holds_default(arena, field);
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
	BfError err = {0};

	relation_close(rel, NoLock);
	if (expr == NULL || att.attgenerated != '\0' || bf_type_storage(field->type) == BF_STORE_NESTED)
		return NULL;
	value = bifang_value_as_author(relid, expr);
	if (value == NULL || value->constisnull)
		return NULL;
	out = bf_arena_alloc_array(arena, 1, sizeof *out);
	if (out == NULL)
		BIFANG_CHECK(bf_arena_fail(arena, sizeof *out, &err), &err);
	convert(arena, &att, value->constvalue, field, out);
	return out;
}

const char *
bifang_default_of_column(BfArena *arena, const AlterTableStmt *command, Oid relid,
						 AttrNumber attnum, const BfIceMetadata *m, BfField *field)
{
	Relation rel = relation_open(relid, NoLock);
	FormData_pg_attribute att = *TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	Expr *expr = (Expr *) build_column_default(rel, attnum);
	const char *why = NULL;
	EState *estate;
	Datum value;
	bool is_null;

	relation_close(rel, NoLock);
	if (changes_default(command, NameStr(att.attname)))
		return "The same command changes the default.";
	/* A virtual generated column is computed when it is read. */
	if (expr == NULL || bifang_is_virtual(att.attgenerated))
		return NULL;
	expr = expression_planner(expr);
	if (att.attgenerated != '\0' || contain_volatile_functions((Node *) expr))
		return "It may differ from row to row.";
	estate = CreateExecutorState();
	value = ExecEvalExpr(ExecPrepareExpr(expr, estate), GetPerTupleExprContext(estate), &is_null);
	if (!is_null)
		why = set_default(arena, &att, value, m, field);
	FreeExecutorState(estate);
	return why;
}
