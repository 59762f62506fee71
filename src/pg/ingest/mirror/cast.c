/*
 * pg/ingest/mirror/cast.c: turns rows of a mirror's source into rows of the mirror.
 *
 * A single mirror casts a value as in an assignment. A mirror of a schema reads its text, wherever
 * the source is. Columns that the source lacks are NULL.
 */
#include "pg/ingest/mirror/cast.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "mb/pg_wchar.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "parser/parse_collate.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "mirror/change.h"
#include "pg/catalog/option/options.h"
#include "pg/dml/apply/key_values.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/server/authors.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Column
{
	const char *name;
	int position; /* in the shape */
	int index;	  /* in the result */
	bool by_value;
	FmgrInfo *output; /* of a Datum that has to become text first; else NULL */
	Oid parsed;		  /* the type that text is read as */
	int32 typmod;
	FmgrInfo input;
	Oid ioparam;
	BifangAuthor input_author;
	BifangAuthor cast_author;
	ExprState *cast;		   /* from that type; NULL: it is the mirror's */
	BifangValueLimits *limits; /* NULL: no value is mapped */
} Column;

struct BifangRowCast
{
	int n;
	Column *columns; /* those of the key come first */
	BifangKeyColumns keys;
	List *key_positions;
	ExprContext *row_memory;
	ExprContext *key_memory;
	TupleTableSlot *row;
	TupleTableSlot *key;
	const Column *at; /* that is being converted */
	TupleTableSlot *into;
	int64 n_replaced;
};

/* ---- setting up ---- */

/* Different keys must stay different. */
static bool
keeps_keys_apart(Oid from, Form_pg_attribute att)
{
	int32 typmod = att->atttypmod;
	Oid to = getBaseTypeAndTypmod(att->atttypid, &typmod);

	return to == TEXTOID || (to == from && (typmod < 0 || to == VARCHAROID)) ||
		   ((from == INT2OID || from == INT4OID || from == INT8OID) &&
			(to == INT2OID || to == INT4OID || to == INT8OID));
}

/* Replaces the expression with its state. The planner already calls immutable functions. */
static void
prepare_cast(void *arg)
{
	Node **cast = arg;

	*cast = (Node *) ExecInitExpr(expression_planner((Expr *) *cast), NULL);
}

static ExprState *
cast_of(Column *column, const BfSourceColumn *c, Relation target, bool is_key)
{
	Form_pg_attribute att = TupleDescAttr(RelationGetDescr(target), column->index);
	CaseTestExpr *value = makeNode(CaseTestExpr);
	Node *cast;

	if ((c->typid == att->atttypid && c->typmod == att->atttypmod) ||
		(column->parsed == att->atttypid && column->typmod == att->atttypmod))
		return NULL;
	value->typeId = column->parsed;
	value->typeMod = column->typmod;
	value->collation = get_typcollation(column->parsed);
	cast = coerce_to_target_type(NULL, (Node *) value, column->parsed, att->atttypid,
								 att->atttypmod, COERCION_ASSIGNMENT, COERCE_IMPLICIT_CAST, -1);
	if (cast == NULL || (is_key && !keeps_keys_apart(column->parsed, att)))
		ereport(
			ERROR,
			(errcode(ERRCODE_DATATYPE_MISMATCH),
			 errmsg("column \"%s\" of mirror \"%s\" is of type %s, but its source is of type %s",
					NameStr(att->attname), RelationGetRelationName(target),
					format_type_with_typemod(att->atttypid, att->atttypmod),
					format_type_with_typemod(c->typid, c->typmod)),
			 errhint("Give the column the source's type, or text.")));
	assign_expr_collations(NULL, cast);
	column->cast_author = bifang_author_of_cast(cast, column->parsed);
	bifang_run_as_author(column->cast_author, prepare_cast, &cast);
	return (ExprState *) cast;
}

/* The labels of an enum may be gone, and the cast of inet adds a netmask that its text lacks. */
static void
choose_parsed_type(Column *column, const BfSourceColumn *c, Form_pg_attribute att)
{
	column->typmod = c->typmod;
	column->parsed = getBaseTypeAndTypmod(c->typid, &column->typmod);
	if (TypeCategory(att->atttypid) == TYPCATEGORY_STRING &&
		(column->parsed >= FirstGenbkiObjectId || column->parsed == INETOID))
	{
		column->parsed = TEXTOID;
		column->typmod = -1;
	}
}

static void
add_column(BifangRowCast *cast, const BifangMirrorSet *set, const BfSourceColumn *c, int position,
		   BfBadValues bad_values)
{
	Relation target = cast->keys.rel;
	Form_pg_attribute att = TupleDescAttr(RelationGetDescr(target), c->target - 1);
	Column *column = &cast->columns[cast->n];
	const bool is_key = cast->n++ < cast->keys.n;
	Oid function;

	*column = (Column){.name = pstrdup(NameStr(att->attname)),
					   .position = position,
					   .index = c->target - 1,
					   .parsed = att->atttypid,
					   .typmod = att->atttypmod,
					   .limits = bifang_value_limits(att, bad_values)};
	if (bifang_set_rules(set)->casts_values)
	{
		choose_parsed_type(column, c, att);
		column->cast = cast_of(column, c, target, is_key);
	}
	getTypeInputInfo(column->parsed, &function, &column->ioparam);
	fmgr_info(function, &column->input);
	column->input_author = bifang_author_of_type(column->parsed);
	if (!bifang_set_is_local(set) || c->typid >= FirstGenbkiObjectId)
		return;
	column->by_value = get_typbyval(c->typid);
	if (c->typid != column->parsed)
		fmgr_info(bifang_output_function(c->typid),
				  column->output = palloc(sizeof *column->output));
}

static TupleTableSlot *
new_slot(Relation target)
{
	return MakeSingleTupleTableSlot(CreateTupleDescCopy(RelationGetDescr(target)), &TTSOpsVirtual);
}

BifangRowCast *
bifang_row_cast_new(const BifangMirrorSet *set, const BfSourceShape *shape, Relation target)
{
	BifangRowCast *cast = palloc0(sizeof *cast);
	BifangOptions o;

	bifang_options_get(RelationGetRelid(target), &o);
	cast->columns = palloc((Size) shape->n_columns * sizeof *cast->columns);
	cast->keys = bifang_row_key_columns(target);
	cast->row_memory = CreateStandaloneExprContext();
	cast->key_memory = CreateStandaloneExprContext();
	cast->row = new_slot(target);
	cast->key = new_slot(target);
	for (int i = 0; i < cast->keys.n; i++)
		for (int k = 0; k < shape->n_columns; k++)
			if (shape->columns[k].target == cast->keys.attnums[i])
				cast->key_positions = lappend_int(cast->key_positions, k);
	if (list_length(cast->key_positions) != cast->keys.n)
		elog(ERROR, "a key column of mirror \"%s\" has no source", RelationGetRelationName(target));
	bifang_foreach_int (position, cast->key_positions)
		add_column(cast, set, &shape->columns[position], position, o.bad_values);
	for (int i = 0; i < shape->n_columns; i++)
		if (shape->columns[i].target > 0 && !list_member_int(cast->key_positions, i))
			add_column(cast, set, &shape->columns[i], i, o.bad_values);
	return cast;
}

const List *
bifang_row_cast_key_positions(const BifangRowCast *cast)
{
	return cast->key_positions;
}

int64
bifang_row_cast_replaced(const BifangRowCast *cast)
{
	return cast->n_replaced;
}

/* ---- errors ---- */

static bool
is_of_value(void)
{
	return ERRCODE_TO_CATEGORY(geterrcode()) == ERRCODE_DATA_EXCEPTION;
}

static void
name_value(void *arg)
{
	const BifangRowCast *cast = arg;
	const char *key = is_of_value() && cast->at >= cast->columns + cast->keys.n
						  ? bifang_row_key_text(&cast->keys, cast->into)
						  : NULL;

	if (key != NULL)
		errdetail("The value is in column \"%s\" of the row with the key %s.", cast->at->name, key);
	else if (is_of_value())
		errdetail("The value is in column \"%s\".", cast->at->name);
}

void
bifang_hint_at_bad_values(void *arg)
{
	if (is_of_value() && !bifang_row_cast_has_failed(*(BifangRowCast **) arg))
		errhint("Correct the row in the source, or set the mirror's option bad_values to 'null' or "
				"'limit'.");
}

bool
bifang_row_cast_has_failed(const BifangRowCast *cast)
{
	return cast != NULL && cast->at != NULL;
}

/* ---- rows ---- */

/* A char(n) arrives with its padding, and counting its characters is most of the work for it. */
static inline bool
is_padded(const Column *c, const BfPgValue *v)
{
	return c->parsed == BPCHAROID && v->kind == BF_PG_VALUE_TEXT &&
		   v->length == c->typmod - VARHDRSZ && bf_value_is_ascii(v);
}

static inline Datum
parse(Column *c, const BfPgValue *v)
{
	char *text = v->data;

	if (v->kind == BF_PG_VALUE_UNREADABLE)
		ereport(ERROR,
				(errcode(ERRCODE_CHARACTER_NOT_IN_REPERTOIRE),
				 errmsg("a value of the source is too large, or not valid in encoding \"%s\"",
						GetDatabaseEncodingName()),
				 errhint("Correct the row in the source, or exclude the column.")));
	if (v->kind == BF_PG_VALUE_DATUM)
	{
		Datum value = 0;

		if (c->by_value)
			memcpy(&value, v->data, sizeof value);
		else
			value = PointerGetDatum(bifang_copy_bytes(v->data, (Size) v->length));
		if (c->output == NULL)
			return value;
		text = OutputFunctionCall(c->output, value);
	}
	return InputFunctionCall(&c->input, text, c->ioparam, is_padded(c, v) ? -1 : c->typmod);
}

/* One value on its way to the mirror's type. */
typedef struct Conversion
{
	Column *column;
	const BfPgValue *from;
	ExprContext *memory;
	NullableDatum to;
} Conversion;

static void
run_input(void *arg)
{
	Conversion *c = arg;

	c->to.value = parse(c->column, c->from);
}

static void
run_cast(void *arg)
{
	Conversion *c = arg;

	c->memory->caseValue_datum = c->to.value;
	c->memory->caseValue_isNull = false;
	c->to.value = ExecEvalExpr(c->column->cast, c->memory, &c->to.isnull);
}

/* A key that has a limit as its own value could meet one whose infinity has become that limit. */
static void
map_value(BifangRowCast *cast, const Column *c, NullableDatum *v)
{
	const Datum given = v->value;

	if (c < cast->columns + cast->keys.n && bifang_value_is_limit(c->limits, v->value))
		ereport(
			ERROR,
			(errcode(ERRCODE_DATETIME_VALUE_OUT_OF_RANGE),
			 errmsg("key column \"%s\" of a mirror has the value that stands for infinity",
					c->name),
			 errhint(
				 "Correct the source's row, or set the mirror's option bad_values to 'error'.")));
	v->value = bifang_value_map(c->limits, v->value, &v->isnull);
	cast->n_replaced += v->isnull || v->value != given;
}

static TupleTableSlot *
convert(BifangRowCast *cast, const BfPgValue *values, int n, ExprContext *memory,
		TupleTableSlot *row)
{
	ErrorContextCallback context = {error_context_stack, name_value, cast};
	MemoryContext caller = MemoryContextSwitchTo(memory->ecxt_per_tuple_memory);

	cast->into = ExecStoreAllNullTuple(row);
	ResetExprContext(memory);
	error_context_stack = &context;
	for (Column *c = cast->columns; c < cast->columns + n; c++)
	{
		const BfPgValue *v = &values[c->position];
		Conversion one = {c, v, memory};

		if (v->kind == BF_PG_VALUE_NULL || v->kind == BF_PG_VALUE_UNCHANGED)
			continue;
		cast->at = c;
		bifang_run_as_author(c->input_author, run_input, &one);
		if (c->cast != NULL)
			bifang_run_as_author(c->cast_author, run_cast, &one);
		if (c->limits != NULL && !one.to.isnull)
			map_value(cast, c, &one.to);
		row->tts_values[c->index] = one.to.value;
		row->tts_isnull[c->index] = one.to.isnull;
	}
	cast->at = NULL;
	error_context_stack = context.previous;
	MemoryContextSwitchTo(caller);
	return row;
}

TupleTableSlot *
bifang_row_cast(BifangRowCast *cast, const BfPgValue *values, Bitmapset **unchanged)
{
	for (const Column *c = cast->columns; unchanged != NULL && c < cast->columns + cast->n; c++)
		if (values[c->position].kind == BF_PG_VALUE_UNCHANGED)
			*unchanged = bms_add_member(*unchanged, c->index + 1);
	return convert(cast, values, cast->n, cast->row_memory, cast->row);
}

TupleTableSlot *
bifang_row_cast_key(BifangRowCast *cast, const BfPgValue *values)
{
	for (const Column *c = cast->columns; c < cast->columns + cast->keys.n; c++)
		if (values[c->position].kind == BF_PG_VALUE_NULL ||
			values[c->position].kind == BF_PG_VALUE_UNCHANGED)
			return NULL;
	return convert(cast, values, cast->keys.n, cast->key_memory, cast->key);
}
