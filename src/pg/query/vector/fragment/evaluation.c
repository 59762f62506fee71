/*
 * pg/query/vector/fragment/evaluation.c: expressions as a program, and as the server's fallback;
 * see fragment.h.
 */
#include "pg/query/vector/fragment/fragment.h"

#include "executor/executor.h"
#include "miscadmin.h"

#include "pg/expr/json/use.h"
#include "pg/server/built_in.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

typedef struct Fallback
{
	BfFallback core; /* first: it stands for the whole */
	List *fields;
	Bitmapset *used; /* of those, from 1 */
	ExprContext *row;
	ExprState *condition;
	List *exprs; /* ExprState * */
	List *results;
	bool defers_errors;
	bool *has_parsed_times; /* the engine's; NULL: the expressions have no such cast */
} Fallback;

static bool
evaluate_row(const Fallback *f, const BfLane *inputs, int32 row, BfCell *cells)
{
	TupleTableSlot *slot = f->row->ecxt_scantuple;
	NullableDatum d;

	for (int i = -1; (i = bms_next_member(f->used, i)) >= 0;)
	{
		d = bifang_field_datum(list_nth(f->fields, i - 1), inputs, row);
		slot->tts_values[i - 1] = d.value;
		slot->tts_isnull[i - 1] = d.isnull;
	}
	CHECK_FOR_INTERRUPTS();
	if (!ExecQual(f->condition, f->row))
		return false;
	for (int i = 0; i < list_length(f->exprs); i++)
	{
		const BifangField *result = list_nth(f->results, i);

		d.value = ExecEvalExpr(list_nth(f->exprs, i), f->row, &d.isnull);
		bifang_field_cells(result, d, cells + result->lane);
	}
	return true;
}

static BfStatus
fall_back(BfFallback *core, const BfLane *inputs, int32_t row, bool *passes, BfCell *results,
		  BfError *err)
{
	const Fallback *f = (const Fallback *) core;
	MemoryContext old = MemoryContextSwitchTo(f->row->ecxt_per_tuple_memory);
	volatile BfStatus status = BF_OK;

	ResetExprContext(f->row);
	if (f->has_parsed_times != NULL)
		*f->has_parsed_times = true;
	BIFANG_GUARDED_BY(f->defers_errors ? bifang_defer_error : bifang_keep_error, status,
					  *passes = evaluate_row(f, inputs, row, results), err);
	MemoryContextSwitchTo(old);
	return status;
}

static ExprContext *
new_row(const BifangFragment *f)
{
	TupleDesc desc = CreateTemplateTupleDesc(list_length(f->fields));
	ExprContext *row = CreateExprContext(f->engine->estate);

	bifang_foreach (const BifangField, field, f->fields)
		TupleDescInitEntry(desc, (AttrNumber) (foreach_current_index(field) + 1), NULL, field->type,
						   field->typmod, 0);
	bifang_finish_descriptor(desc);
	row->ecxt_scantuple = ExecStoreAllNullTuple(MakeSingleTupleTableSlot(desc, &TTSOpsVirtual));
	return row;
}

BifangCompiler *
bifang_fragment_compiler(const BifangFragment *f)
{
	BifangCompiler *c = bifang_compiler_new(f->host, true);

	c->fields = list_copy(f->fields);
	return c;
}

static BfFallback *
new_fallback(const BifangCompiler *c, const BifangFragment *of, List *conditions, List *exprs,
			 List *results)
{
	const Node *all = (Node *) list_make2(conditions, exprs);
	Fallback *f =
		BIFANG_NEW(Fallback, {fall_back}, c->fields, bifang_columns_of(all, 0, NULL), new_row(of),
				   ExecInitQual(conditions, &c->node->ps), ExecInitExprList(exprs, &c->node->ps),
				   results, bifang_may_defer_errors(all),
				   bifang_json_has_time(all) ? &of->engine->has_parsed_times : NULL);

	return &f->core;
}

/* Adds the field of a result, and sets the expressions of its lanes. */
static bool
compile_result(BifangCompiler *c, Expr *e, const BifangField *wanted, BifangFragment *results,
			   int32 **lanes)
{
	const BifangTerm t =
		(wanted != NULL && wanted->form.as_text ? bifang_compile_as_text : bifang_compile)(c, e);
	BifangField field = wanted != NULL ? *wanted : bifang_field_of((Node *) e);

	if (wanted == NULL && field.form.type == NUMERICOID)
	{
		field.form = t.expr != BF_EXPR_NONE ? t.form : bifang_form_numeric(-1);
		field.ragged = t.ragged;
	}
	field = *bifang_fragment_field(results, bifang_fragment_append(results, field));
	*lanes = repalloc(*lanes, (field.lane + bifang_field_lanes(&field)) * sizeof **lanes);
	return bifang_compile_lanes(c, t, &field, *lanes + field.lane);
}

BfEvaluation
bifang_evaluation(const BifangFragment *f, List *conditions, List *exprs, List **results)
{
	BfEvaluation what = {.has_condition = conditions != NIL, .condition = BF_EXPR_NONE};
	int32 *lanes = palloc(sizeof *lanes);
	bool compiled = conditions == NIL || bifang_vector_filters;
	BifangFragment made = {0};
	BifangCompiler *c;

	if (conditions == NIL && exprs == NIL)
		return what;
	c = bifang_fragment_compiler(f);
	bifang_foreach (Expr, condition, conditions)
		compiled = compiled && (what.condition = bifang_compile_clause(c, what.condition,
																	   condition)) != BF_EXPR_NONE;
	bifang_foreach (Expr, expr, exprs)
		compiled &= compile_result(
			c, expr, *results == NIL ? NULL : list_nth(*results, foreach_current_index(expr)),
			&made, &lanes);
	*results = made.fields;
	what.program = compiled ? c->builder->program : NULL;
	what.results = lanes;
	what.shape = bifang_fragment_shape(&made);
	f->engine->has_parsed_times |= c->parses_times;
	what.fallback = new_fallback(c, f, conditions, exprs, list_copy(made.fields));
	return what;
}
