/*
 * pg/query/binding/evaluate.c: computes one fixed value before its statement starts.
 *
 * The statement might never have needed the value, so an error is taken back, and the expression
 * stays. A value with a subquery is a statement of its own, under the same snapshot.
 */
#include "pg/query/binding/internal.h"

#include "commands/explain.h"
#include "optimizer/optimizer.h"
#include "tcop/tcopprot.h"
#include "utils/datum.h"

#include "pg/expr/nodes.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"

/* EXPLAIN without ANALYZE runs no subquery that takes more than a few milliseconds. */
#define EXPLAINED_COST_MAX 1000.0

typedef struct Evaluation
{
	DestReceiver receiver; /* first: it stands for the whole */
	BifangRunStart *binding;
	Node *input; /* a Query, or an expression without subqueries */
	MemoryContext cxt;
	List *row; /* Const *: the result; NIL if there is none */
} Evaluation;

static int running = 0;

bool
bifang_is_evaluating(void)
{
	return running > 0;
}

static Query *
select_list(const List *values)
{
	Query *q = makeNode(Query);

	q->commandType = CMD_SELECT;
	q->canSetTag = true;
	q->jointree = makeFromExpr(NIL, NULL);
	bifang_foreach (Expr, value, values)
		q->targetList = lappend(
			q->targetList, makeTargetEntry(value, (AttrNumber) (foreach_current_index(value) + 1),
										   pstrdup("value"), false));
	q->hasSubLinks = checkExprHasSubLink((Node *) q->targetList);
	return q;
}

/* A CTE is found by the number of levels above its reader, so each of those gets a query. */
static Query *
query_for(Expr *value, const BifangScope *scope, const List *ctes)
{
	Query *q = select_list(list_make1(value));
	SubLink *link;

	q->cteList = list_difference_ptr(scope->query->cteList,
									 list_difference_ptr(scope->query->cteList, ctes));
	ctes = list_difference_ptr(ctes, q->cteList);
	if (ctes == NIL || scope->outer == NULL)
		return q;
	link = makeNode(SubLink);
	link->subLinkType = EXPR_SUBLINK;
	link->subselect = (Node *) q;
	link->location = -1;
	return query_for((Expr *) link, scope->outer, ctes);
}

static bool
receive(TupleTableSlot *slot, DestReceiver *receiver)
{
	Evaluation *e = (Evaluation *) receiver;
	MemoryContext old = MemoryContextSwitchTo(e->cxt);

	for (int i = 0; i < slot->tts_tupleDescriptor->natts; i++)
	{
		const Const *like = (const Const *) bifang_null_like(
			list_nth_node(TargetEntry, ((Query *) e->input)->targetList, i)->expr);
		bool is_null;
		const Datum value = slot_getattr(slot, i + 1, &is_null);

		e->row = lappend(
			e->row, makeConst(like->consttype, like->consttypmod, like->constcollid, like->constlen,
							  is_null ? 0 : datumCopy(value, like->constbyval, like->constlen),
							  is_null, like->constbyval));
	}
	MemoryContextSwitchTo(old);
	return true;
}

static void
note_plan(BifangRunStart *b, QueryDesc *query)
{
	ExplainState *es = NewExplainState();

	es->costs = false;
	es->analyze = query->instrument_options != 0;
	es->timing = (query->instrument_options & INSTRUMENT_TIMER) != 0;
	ExplainPrintPlan(es, query);
	b->explained = lappend(b->explained, makeString(es->str->data));
}

static void
run_query(void *arg)
{
	Evaluation *e = arg;
	BifangRunStart *b = e->binding;
	const QueryDesc *run = b->run;
	PlannedStmt *stmt = bifang_plan_query(copyObjectImpl(e->input), run->sourceText,
										  b->planner_options & CURSOR_OPT_PARALLEL_OK, NULL);
	QueryDesc *query;

	if (b->only_explains && stmt->planTree->total_cost > EXPLAINED_COST_MAX)
		return;
	query = CreateQueryDesc(stmt, run->sourceText, run->snapshot, InvalidSnapshot, &e->receiver,
							NULL, run->queryEnv, run->instrument_options);
	ExecutorStart(query, 0);
	bifang_executor_run(query);
	ExecutorFinish(query);
	if ((b->only_explains || run->instrument_options != 0) && stmt->relationOids != NIL)
		note_plan(b, query);
	ExecutorEnd(query);
	FreeQueryDesc(query);
}

static void
compute(void *arg)
{
	Evaluation *e = arg;
	Expr *planned = expression_planner((Expr *) e->input);

	/* The default of an argument may be volatile. */
	if (!contain_volatile_functions((Node *) planned))
		e->row = list_make1(evaluate_expr(planned, exprType(e->input), exprTypmod(e->input),
										  exprCollation(e->input)));
}

/* A stable function may read a setting, which can change while a cursor is open. */
static List *
row_of(BifangRunStart *b, Node *input)
{
	Evaluation e = {*None_Receiver, b, input, CurrentMemoryContext};

	e.receiver.receiveSlot = receive;
	if ((b->is_cursor && contain_mutable_functions(input)) || !bifang_role_may_know(input))
		return NIL;
	running++;
	PG_TRY();
	{
		if (bifang_attempt(IsA(input, Query) ? run_query : compute, &e) != NULL)
			e.row = NIL;
	}
	PG_FINALLY();
	{
		running--;
	}
	PG_END_TRY();
	return e.row;
}

Const *
bifang_evaluate(BifangRunStart *b, Expr *value, const BifangScope *scope, const List *ctes)
{
	const List *row =
		row_of(b, checkExprHasSubLink((Node *) value) ? (Node *) query_for(value, scope, ctes)
													  : (Node *) value);

	return row != NIL ? linitial(row) : NULL;
}

bool
bifang_evaluate_row(BifangRunStart *b, Query *q)
{
	const List *row = row_of(b, (Node *) q);

	if (row != NIL)
		*q = *select_list(row);
	return row != NIL;
}
