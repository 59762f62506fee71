/*
 * pg/expr/compute/jsons.c: uses of JSON documents (pg/expr/json/use.h) as operations; see
 * internal.h.
 *
 * An operation starts at member lanes or at a text, so neither json nor jsonb is made.
 */
#include "pg/expr/compute/internal.h"

#include "mb/pg_wchar.h"
#include "nodes/nodeFuncs.h"

#include "pg/expr/json/use.h"
#include "pg/server/lists.h"

typedef struct Compiled
{
	const Expr *e;
	BfJsonFunction function;
	int32 expr;
} Compiled;

static void
set_steps(BfJsonCall *call, const List *steps, int first)
{
	BfJsonStep *list = palloc(list_length(steps) * sizeof *list);

	for (int i = first; i < list_length(steps); i++)
		list[call->n_steps++] = *(const BfJsonStep *) list_nth(steps, i);
	call->steps = list;
}

static const BfJsonStep *
key_step(const List *steps, int i)
{
	const BfJsonStep *step = i < list_length(steps) ? list_nth(steps, i) : NULL;

	return step != NULL && !step->has_position ? step : NULL;
}

/* Does the tree have the member at a path of bifang_json_paths? */
static bool
has_path(const BfMemberTree *tree, const List *path)
{
	int32 node = 0;

	bifang_foreach (Node, step, path)
	{
		if (tree->nodes[node].whole || !IsA(step, String))
			return true;
		node = bf_member_child(
			tree, node, (BfView){(const uint8 *) strVal(step), (uint32) strlen(strVal(step))});
		if (node < 0)
			return false;
	}
	return true;
}

static void
start_at_member(const BifangJsonUse *use, const BifangField *field, BfJsonCall *call)
{
	const BfJsonStep *step;
	int n = 0;

	call->tree = field->form.members;
	call->first_input = field->lane;
	bifang_foreach (List, path, bifang_json_paths(use))
		if (!has_path(call->tree, path))
			elog(ERROR, "a member of a JSON document is missing on vectors");
	for (; !call->tree->nodes[call->node].whole && (step = key_step(use->steps, n)) != NULL; n++)
		call->node = bf_member_child(call->tree, call->node, step->key);
	set_steps(call, use->steps, n);
}

/* The pass that checks a text also follows the first keys. */
static void
start_at_unchecked(const BifangJsonUse *use, BfJsonCall *call)
{
	BfMemberTree *tree = palloc(sizeof *tree);

	while (key_step(use->steps, call->node) != NULL)
		call->node++;
	*tree = (BfMemberTree){call->node + 1, palloc((call->node + 1) * sizeof *tree->nodes)};
	for (int32 i = 0; i < tree->n; i++)
		tree->nodes[i] = (BfMemberNode){i == 0 ? (BfView){0} : key_step(use->steps, i - 1)->key,
										i - 1, tree->n - i, i == call->node};
	call->tree = tree;
	set_steps(call, use->steps, call->node);
}

/* The use says which members must be there, and `function` what is computed. */
static int32
emit(BifangCompiler *c, const BifangJsonUse *use, BfJsonFunction function)
{
	const CoerceViaIO *cast = (const CoerceViaIO *) use->source;
	BfJsonCall *call = memcpy(palloc(sizeof *call), &use->call, sizeof *call);
	BfExpr e = {BF_OP_JSON, bf_json_result_kind(function), 1, .json = call};
	BifangField field;

	call->function = function;
	if (IsA(cast, CoerceViaIO) &&
		(exprType((Node *) cast->arg) == TEXTOID || exprType((Node *) cast->arg) == VARCHAROID))
	{
		e.args[0] = bifang_compile(c, cast->arg).expr;
		start_at_unchecked(use, call);
		return bf_emit(c->builder, e);
	}
	if (!IsA(use->source, Var) || !bifang_document_field(c, (Var *) use->source, &field))
		return BF_EXPR_NONE;
	e.n_args = field.form.members == NULL;
	if (field.form.members != NULL)
		start_at_member(use, &field, call);
	else if (field.form.as_text)
		set_steps(call, use->steps, 0);
	else
		start_at_unchecked(use, call);
	e.args[0] = e.n_args > 0 ? bf_emit_input(c->builder, BF_LANE_BYTES, field.lane) : 0;
	return bf_emit(c->builder, e);
}

/* A program tells calls apart by their addresses, so equal expressions are found here. */
static int32
emit_once(BifangCompiler *c, const Expr *e, const BifangJsonUse *use, BfJsonFunction function)
{
	Compiled *known;

	if (GetDatabaseEncoding() != PG_UTF8)
		return BF_EXPR_NONE;
	if (!IsA(use->source, Var))
		return emit(c, use, function);
	bifang_foreach (const Compiled, earlier, c->jsons)
		if (earlier->function == function && equal(earlier->e, e))
			return earlier->expr;
	known = palloc(sizeof *known);
	*known = (Compiled){e, function, emit(c, use, function)};
	c->jsons = lappend(c->jsons, known);
	return known->expr;
}

BifangTerm
bifang_term_json(BifangCompiler *c, Expr *e)
{
	BifangJsonUse use;
	BifangTerm t;

	if (!bifang_json_use(e, &use) || use.call.function == BF_JSON_VALUE)
		return BIFANG_NO_TERM;
	t = (BifangTerm){emit_once(c, e, &use, use.call.function),
					 bifang_form(exprType((Node *) e), -1)};
	if (use.call.function == BF_JSON_AS_INT && t.form.type != INT8OID)
		t.expr = bf_emit_range_check(c->builder, t.expr, bifang_greatest_of(t.form.type));
	return t;
}

BifangTerm
bifang_term_jsonb(BifangCompiler *c, Expr *e, BfJsonFunction function)
{
	BifangTerm t = {BF_EXPR_NONE, bifang_form(JSONBOID, -1)};
	BifangJsonUse use;

	if (exprType((Node *) e) != JSONBOID)
		return t;
	use = bifang_json_use_of_value(e, BF_JSON_TYPEOF);
	if (!IsA(use.source, Var))
		return t;
	t.form.as_text = true;
	t.expr = emit_once(c, e, &use, function);
	return t;
}
