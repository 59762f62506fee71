/*
 * pg/capture/convert.c: see convert.h.
 */
#include "pg/capture/convert.h"

#include "access/detoast.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "parser/parse_collate.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/server/version.h"

typedef struct Column
{
	int position; /* in the shape */
	int index;	  /* in the result */
	bool varlena;
	ExprState *cast; /* NULL: the types are the same */
} Column;

struct BifangRowCast
{
	int n;
	Column *columns;
	ExprContext *econtext;
	TupleTableSlot *row;
};

/* Different keys must stay different. */
static bool
keeps_keys_apart(const BifangSourceColumn *c, Form_pg_attribute att)
{
	Oid from = getBaseType(c->typid);
	int32 typmod = att->atttypmod;
	Oid to = getBaseTypeAndTypmod(att->atttypid, &typmod);

	return to == TEXTOID || (to == from && (typmod < 0 || to == VARCHAROID)) ||
		   ((from == INT2OID || from == INT4OID || from == INT8OID) &&
			(to == INT2OID || to == INT4OID || to == INT8OID));
}

/* The cast of inet to text adds a netmask that its output does not have. */
static Node *
as_shown(CaseTestExpr *value, Oid to)
{
	CoerceViaIO *text;

	if (getBaseType(value->typeId) != INETOID || TypeCategory(to) != TYPCATEGORY_STRING)
		return (Node *) value;
	text = makeNode(CoerceViaIO);
	text->arg = (Expr *) value;
	text->resulttype = TEXTOID;
	text->location = -1;
	return (Node *) text;
}

static ExprState *
cast_of(const BifangSourceColumn *c, Relation target, bool is_key)
{
	Form_pg_attribute att = TupleDescAttr(RelationGetDescr(target), c->target - 1);
	CaseTestExpr *value = makeNode(CaseTestExpr);
	Node *cast;

	if (c->typid == att->atttypid && c->typmod == att->atttypmod)
		return NULL;
	value->typeId = c->typid;
	value->typeMod = c->typmod;
	value->collation = get_typcollation(c->typid);
	cast = as_shown(value, att->atttypid);
	cast = coerce_to_target_type(NULL, cast, exprType(cast), att->atttypid, att->atttypmod,
								 COERCION_ASSIGNMENT, COERCE_IMPLICIT_CAST, -1);
	if (cast == NULL || (is_key && !keeps_keys_apart(c, att)))
		ereport(
			ERROR,
			(errcode(ERRCODE_DATATYPE_MISMATCH),
			 errmsg("column \"%s\" of mirror \"%s\" is of type %s, but its source is of type %s",
					NameStr(att->attname), RelationGetRelationName(target),
					format_type_with_typemod(att->atttypid, att->atttypmod),
					format_type_with_typemod(c->typid, c->typmod)),
			 errhint("Give the column the source's type, or text.")));
	assign_expr_collations(NULL, cast);
	return ExecInitExpr(expression_planner((Expr *) cast), NULL);
}

BifangRowCast *
bifang_row_cast_new(const BifangShape *shape, const Bitmapset *key, Relation target)
{
	BifangRowCast *cast = palloc0(sizeof *cast);
	ListCell *lc;

	cast->columns = palloc((Size) list_length(shape->columns) * sizeof *cast->columns);
	cast->econtext = CreateStandaloneExprContext();
	cast->row =
		MakeSingleTupleTableSlot(CreateTupleDescCopy(RelationGetDescr(target)), &TTSOpsVirtual);
	foreach (lc, shape->columns)
	{
		const BifangSourceColumn *c = lfirst(lc);
		int position = foreach_current_index(lc);

		if (c->target != 0)
			cast->columns[cast->n++] = (Column){position, c->target - 1, get_typlen(c->typid) == -1,
												cast_of(c, target, bms_is_member(position, key))};
	}
	return cast;
}

TupleTableSlot *
bifang_row_cast(BifangRowCast *cast, TupleTableSlot *from, const AttrNumber *attnums)
{
	ExprContext *econtext = cast->econtext;
	TupleTableSlot *row = ExecStoreAllNullTuple(cast->row);
	MemoryContext old;

	slot_getallattrs(from);
	ResetExprContext(econtext);
	old = MemoryContextSwitchTo(econtext->ecxt_per_tuple_memory);
	for (const Column *c = cast->columns; c < cast->columns + cast->n; c++)
	{
		int i = attnums != NULL ? attnums[c->position] - 1 : c->position;
		Datum value = from->tts_values[i];

		if (from->tts_isnull[i])
			continue;
		if (c->varlena)
			value = PointerGetDatum(PG_DETOAST_DATUM_PACKED(value));
		econtext->caseValue_datum = value;
		econtext->caseValue_isNull = row->tts_isnull[c->index] = false;
		row->tts_values[c->index] =
			c->cast != NULL ? ExecEvalExpr(c->cast, econtext, &row->tts_isnull[c->index]) : value;
	}
	MemoryContextSwitchTo(old);
	return row;
}

void
bifang_row_cast_fix_settings(void)
{
	static const char *const fixed[][2] = {{"search_path", "pg_catalog, pg_temp"},
										   {"DateStyle", "ISO, YMD"},
										   {"IntervalStyle", "postgres"},
										   {"TimeZone", "UTC"},
										   {"extra_float_digits", "1"},
										   {"bytea_output", "hex"},
										   {"bifang.as_of_snapshot", ""},
										   {"bifang.as_of_timestamp", ""},
										   {"bifang.changes_since", ""},
										   {"bifang.ref", ""}};

	for (int i = 0; i < (int) lengthof(fixed); i++)
		(void) set_config_option(fixed[i][0], fixed[i][1], PGC_USERSET, PGC_S_SESSION,
								 GUC_ACTION_SAVE, true, 0, false);
}
