/*
 * engine/compute/expr.c: programs, and the operations that decide what is computed; see expr.h.
 */
#include "engine/compute/internal.h"

#include "engine/compute/json.h"
#include "engine/compute/numeric.h"

#define LABELS_MAX 64

struct BfProgram
{
	BfArena *arena; /* borrowed */
	size_t memo_bytes;
	int32_t n_calls;
	int32_t n_nodes;
	int32_t nodes_room;
	BfiNode **nodes;
	uint64_t doubts[BF_VALIDITY_WORDS];
	uint64_t batch;
	const BfLane *inputs; /* borrowed */
	int32_t n;
};

/* ---- building ---- */

BfStatus
bf_program_new(BfArena *a, size_t memo_bytes, BfProgram **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	(*out)->arena = a;
	(*out)->memo_bytes = memo_bytes;
	return BF_OK;
}

static bool
has_bytes(const BfExpr *e)
{
	return !e->value.is_null && (e->op == BF_OP_LIKE || e->op == BF_OP_IN || e->op == BF_OP_STEP ||
								 (e->op == BF_OP_PRINT && e->value.v.view.len > 0) ||
								 (e->op == BF_OP_CONST && e->kind == BF_LANE_BYTES));
}

static bool
same_expr(const BfExpr *a, const BfExpr *b)
{
	return a->op == b->op && a->kind == b->kind && a->n_args == b->n_args &&
		   memcmp(a->args, b->args, (size_t) a->n_args * sizeof *a->args) == 0 &&
		   a->low == b->low && a->high == b->high && a->single == b->single &&
		   a->function == b->function && a->json == b->json &&
		   a->value.is_null == b->value.is_null &&
		   (a->value.is_null || (has_bytes(a) ? bf_view_equal(a->value.v.view, b->value.v.view)
											  : a->value.v.i == b->value.v.i));
}

static BfStatus
append_node(BfProgram *p, const BfExpr *e, BfError *err)
{
	if (p->n_nodes == p->nodes_room)
	{
		BfiNode **more;

		p->nodes_room = 2 * p->nodes_room + 16;
		BF_NEW_RAW(p->arena, more, p->nodes_room, err);
		for (int32_t i = 0; i < p->n_nodes; i++)
			more[i] = p->nodes[i];
		p->nodes = more;
	}
	BF_NEW(p->arena, p->nodes[p->n_nodes], 1, err);
	p->nodes[p->n_nodes++]->expr = *e;
	p->n_calls += e->op == BF_OP_CALL;
	return BF_OK;
}

BfStatus
bf_program_add(BfProgram *p, const BfExpr *e, int32_t *number, BfError *err)
{
	int32_t at = 0;

	BF_ASSERT(e->n_args >= 0 && e->n_args <= BF_EXPR_ARGS_MAX);
	*number = BF_EXPR_NONE;
	for (int32_t i = 0; i < e->n_args; i++)
		if (e->args[i] == BF_EXPR_NONE)
			return BF_OK;
	while (at < p->n_nodes && !same_expr(&p->nodes[at]->expr, e))
		at++;
	if (at == BF_PROGRAM_EXPRS_MAX)
		return BF_OK;
	if (at == p->n_nodes)
	{
		BfExpr own = *e;
		BfView *bytes = &own.value.v.view;

		if (has_bytes(e))
			BF_TRY_PTR(p->arena, bytes->ptr, bf_arena_memdup(p->arena, bytes->ptr, bytes->len),
					   err);
		BF_TRY(append_node(p, &own, err));
	}
	*number = at;
	return BF_OK;
}

BfStatus
bf_program_copy(BfArena *a, const BfProgram *p, BfProgram **out, BfError *err)
{
	BF_TRY(bf_program_new(a, p->memo_bytes, out, err));
	for (int32_t i = 0; i < p->n_nodes; i++)
		BF_TRY(append_node(*out, &p->nodes[i]->expr, err));
	return BF_OK;
}

void
bf_program_tolerate(BfProgram *p)
{
	for (int32_t i = 0; i < p->n_nodes; i++)
		p->nodes[i]->doubts = p->doubts;
}

const uint64_t *
bf_program_doubts(const BfProgram *p)
{
	return p->doubts;
}

const BfExpr *
bf_program_expr(const BfProgram *p, int32_t number)
{
	BF_ASSERT(number >= 0 && number < p->n_nodes);
	return &p->nodes[number]->expr;
}

static void
trim_memos(BfProgram *p, size_t bytes_max)
{
	for (int32_t i = 0; p->n_calls > 0 && i < p->n_nodes; i++)
		if (p->nodes[i]->memo != NULL)
			bfi_memo_trim(p->nodes[i]->memo, bytes_max / (size_t) p->n_calls);
}

void
bf_program_forget(BfProgram *p)
{
	trim_memos(p, 0);
}

void
bf_program_begin(BfProgram *p, const BfLane *inputs, int32_t n)
{
	BF_ASSERT(n > 0 && n <= BF_BATCH_ROWS);
	trim_memos(p, p->memo_bytes);
	memset(p->doubts, 0, (size_t) bf_lane_words(n) * sizeof *p->doubts);
	p->batch++;
	p->inputs = inputs;
	p->n = n;
}

/* ---- computing ---- */

static void
compute_const(BfiNode *node, int32_t n)
{
	const BfExpr *e = &node->expr;

	BF_ASSERT(e->kind != BF_LANE_TRUTH);
	if (e->value.is_null)
	{
		node->lane = bf_lane_nulls(e->kind);
		return;
	}
	if (e->kind == BF_LANE_BYTES)
	{
		/* A dictionary of one entry. */
		for (; node->filled < n; node->filled++)
			((uint32_t *) node->room.data)[node->filled] = 0;
		node->lane.codes = node->room.data;
		node->lane.data.views = &e->value.v.view;
		node->lane.n_entries = 1;
		node->epoch = node->lane.epoch = node->epoch != 0 ? node->epoch : bf_lane_new_epoch();
		return;
	}
	for (; node->filled < n; node->filled++)
		bf_lane_put(&node->room, e->kind, node->filled, e->value);
	if (e->kind == BF_LANE_INT)
		node->lane.low = node->lane.high = node->lane.data.ints[0];
}

static BfStatus
compute_and(BfProgram *p, BfiNode *node, BfError *err)
{
	uint64_t *truth = node->room.data;
	uint64_t *open = node->room.valid; /* until both sides are known */
	const BfLane *x;
	const BfLane *y;

	BF_TRY(bf_program_compute(p, node->expr.args[0], node->rows, &x, err));
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
		open[w] = node->rows[w] & (x->data.truth[w] | ~bf_lane_valid(x, w));
	BF_TRY(bf_program_compute(p, node->expr.args[1], open, &y, err));
	BF_ASSERT(x->kind == BF_LANE_TRUTH && y->kind == BF_LANE_TRUTH);
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
	{
		truth[w] = open[w] & (y->data.truth[w] | ~bf_lane_valid(y, w));
		node->room.valid[w] = ~truth[w] | (bf_lane_valid(x, w) & bf_lane_valid(y, w));
	}
	node->lane.valid = node->room.valid;
	return BF_OK;
}

/* The lane of such an expression is the same for all rows that ask for it. */
static bool
is_settled(const BfProgram *p, int32_t number)
{
	return p->nodes[number]->expr.op == BF_OP_INPUT || p->nodes[number]->expr.op == BF_OP_CONST;
}

/* If all values come from one branch, its lane is borrowed. The validity is in the node's room. */
static bool
borrow_branch(const BfProgram *p, BfiNode *node, const uint64_t *then, const BfLane *x,
			  const BfLane *y)
{
	uint64_t from_x = 0;
	uint64_t from_y = 0;
	uint64_t nulls = 0;

	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
	{
		from_x |= node->room.valid[w] & then[w];
		from_y |= node->room.valid[w] & node->rows[w] & ~then[w];
		nulls |= node->rows[w] & ~node->room.valid[w];
	}
	if (from_x == 0 && from_y == 0)
		node->lane = bf_lane_nulls(x->kind);
	else if ((from_x != 0 && from_y != 0) || !is_settled(p, node->expr.args[from_x != 0 ? 1 : 2]))
		return false;
	else
	{
		node->lane = from_x != 0 ? *x : *y;
		node->lane.valid = nulls != 0 ? node->room.valid : NULL;
	}
	return true;
}

/* Does the expression choose among a few constant texts? */
static bool
has_labels(const BfProgram *p, const BfExpr *e)
{
	int32_t n = 1;

	for (; e->op == BF_OP_IF && p->nodes[e->args[1]]->expr.op == BF_OP_CONST; n++)
		e = &p->nodes[e->args[2]]->expr;
	return e->op == BF_OP_CONST && e->kind == BF_LANE_BYTES && n <= LABELS_MAX;
}

/* The result is a dictionary of those constants, which stands at the end of the node's room. */
static void
choose_labels(const BfProgram *p, BfiNode *node, const uint64_t *then, const BfLane *x,
			  const BfLane *y)
{
	uint32_t *codes = node->room.data;
	BfView *labels = (BfView *) node->room.data + BF_BATCH_ROWS - LABELS_MAX;
	const int32_t n = y->codes == NULL ? 0 : y->n_entries;

	memcpy(labels, y->data.views, (size_t) n * sizeof *labels);
	labels[n] = x->data.views[0];
	memcpy(codes, y->codes != NULL ? y->codes : y->data.raw, (size_t) p->n * sizeof *codes);
	BF_EACH_ROW(then, p->n, codes[i] = (uint32_t) n);
	node->epoch = node->epoch != 0 ? node->epoch : bf_lane_new_epoch();
	node->lane = (BfLane){BF_LANE_BYTES,  node->room.valid,	  .data.views = labels,
						  .codes = codes, .n_entries = n + 1, .epoch = node->epoch};
	if (x->valid == NULL && y->valid == NULL)
		node->lane.valid = NULL;
}

static BfStatus
compute_if(BfProgram *p, BfiNode *node, BfError *err)
{
	uint64_t then[BF_VALIDITY_WORDS];
	uint64_t *otherwise = node->room.valid; /* until both sides are known */
	BfView *views = node->room.data;
	uint8_t *numbers = node->room.data;
	const BfLane *x;
	const BfLane *y;

	memcpy(then, node->rows, sizeof then);
	BF_TRY(bf_program_narrow(p, node->expr.args[0], then, err));
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
		otherwise[w] = node->rows[w] & ~then[w];
	BF_TRY(bf_program_compute(p, node->expr.args[1], then, &x, err));
	BF_TRY(bf_program_compute(p, node->expr.args[2], otherwise, &y, err));
	BF_ASSERT(x->kind == node->expr.kind && y->kind == x->kind && x->kind != BF_LANE_TRUTH);
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
		node->room.valid[w] = (then[w] & bf_lane_valid(x, w)) | (~then[w] & bf_lane_valid(y, w));
	if (has_labels(p, &node->expr))
	{
		choose_labels(p, node, then, x, y);
		return BF_OK;
	}
	if (borrow_branch(p, node, then, x, y))
		return BF_OK;
	if (x->kind == BF_LANE_BYTES)
		for (int32_t i = 0; i < p->n; i++)
			views[i] = bf_lane_view(bf_valid(then, i) ? x : y, i);
	else
	{
		memcpy(numbers, y->data.raw, (size_t) p->n * 8);
		BF_EACH_ROW(then, p->n, memcpy(numbers + i * 8, x->data.ints + i, 8));
	}
	node->lane = bf_lane_close(&node->room, x->kind, p->n);
	return BF_OK;
}

static void
compute_test(BfiNode *node, const BfLane *x, int32_t n)
{
	uint64_t *truth = node->room.data;
	BfOp op = node->expr.op;

	BF_ASSERT(op == BF_OP_IS_NULL || x->kind == BF_LANE_TRUTH);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		truth[w] = op == BF_OP_IS_NULL ? ~bf_lane_valid(x, w)
				   : op == BF_OP_NOT   ? ~x->data.truth[w]
									   : x->data.truth[w] & bf_lane_valid(x, w);
	if (op != BF_OP_NOT)
		node->lane.valid = NULL;
}

static bool
compute_numbers(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	switch (node->expr.op)
	{
		case BF_OP_MATH: return bfi_compute_math(node, x, y, n);
		case BF_OP_QUOTIENT: return bfi_compute_quotient(node, x, y, n);
		case BF_OP_FITTING: return bfi_compute_fitting(node, x, n);
		case BF_OP_DECIMAL: return bfi_compute_decimal(node, x, n);
		case BF_OP_STEP: return bfi_compute_step(node, x, n);
		default:
			return (x->kind == BF_LANE_INT ? bfi_compute_ints : bfi_compute_floats)(node, x, y, n);
	}
}

/* Operations of one argument (then y is x) or two, which are all computed. */
static BfStatus
apply(BfProgram *p, BfiNode *node, const BfLane *x, const BfLane *y, BfError *err)
{
	if (x->valid != NULL || y->valid != NULL)
	{
		for (int32_t w = 0; w < bf_lane_words(p->n); w++)
			node->room.valid[w] = bf_lane_valid(x, w) & bf_lane_valid(y, w);
		node->lane.valid = node->room.valid;
	}
	switch (node->expr.op)
	{
		case BF_OP_FLOOR: bfi_compute_floor(node, x, p->n); break;
		case BF_OP_CONVERT: bfi_compute_convert(node, x, p->n); break;
		case BF_OP_LENGTH: bfi_compute_length(node, x, p->n); break;
		case BF_OP_CALENDAR: return bfi_compute_calendar(p->arena, node, x, y, p->n, err);
		case BF_OP_EQUAL:
		case BF_OP_LESS: bfi_compute_compare(node, x, y, p->n); break;
		case BF_OP_LIKE: return bfi_compute_like(p->arena, node, x, p->n, err);
		case BF_OP_IN: return bfi_compute_in(p->arena, node, x, p->n, err);
		case BF_OP_NOT:
		case BF_OP_IS_TRUE:
		case BF_OP_IS_NULL: compute_test(node, x, p->n); break;
		default:
			if (!compute_numbers(node, x, y, p->n))
				BF_FAIL(err, BF_ERR_VALUE, "a number is out of range");
	}
	return BF_OK;
}

static BfStatus
apply_text(BfProgram *p, BfiNode *node, const BfLane *const *args, BfError *err)
{
	BfiTextCall call = {args, true, p->batch, p->n};

	for (int32_t i = 1; i < node->expr.n_args; i++)
	{
		const BfExpr *arg = &p->nodes[node->expr.args[i]]->expr;

		call.constants &= arg->op == BF_OP_CONST && !arg->value.is_null;
	}
	switch (node->expr.op)
	{
		case BF_OP_TEXT: return bfi_compute_text(p->arena, node, &call, err);
		case BF_OP_PRINT: return bfi_compute_print(p->arena, node, &call, err);
		case BF_OP_ARRAY: return bfi_compute_array(p->arena, node, &call, err);
		case BF_OP_NETWORK: return bfi_compute_network(p->arena, node, &call, err);
		case BF_OP_INTERVAL: return bfi_compute_interval(p->arena, node, &call, err);
		default: return bfi_compute_numeric(p->arena, node, &call, err);
	}
}

static BfStatus
compute(BfProgram *p, BfiNode *node, BfError *err)
{
	const BfExpr *e = &node->expr;
	const BfLane *args[BF_EXPR_ARGS_MAX];

	if (node->room.data == NULL)
		BF_TRY(bf_lane_room(p->arena, e->kind, &node->room, err));
	node->lane = (BfLane){.kind = e->kind, .data.raw = node->room.data};
	switch (e->op)
	{
		case BF_OP_CONST: compute_const(node, p->n); return BF_OK;

		case BF_OP_AND: return compute_and(p, node, err);
		case BF_OP_IF: return compute_if(p, node, err);
		default: break;
	}
	for (int32_t i = 0; i < e->n_args; i++)
		BF_TRY(bf_program_compute(p, e->args[i], node->rows, &args[i], err));
	if (e->op == BF_OP_CALL)
		return bfi_compute_call(p->arena, node, args, p->n, err);
	if (e->op == BF_OP_JSON)
		return bfi_compute_json(p->arena, node,
								e->n_args > 0 ? args[0] : p->inputs + e->json->first_input,
								p->batch, p->n, err);
	if (e->op == BF_OP_TEXT || e->op == BF_OP_NUMERIC || e->op == BF_OP_PRINT ||
		e->op == BF_OP_INTERVAL || e->op == BF_OP_ARRAY || e->op == BF_OP_NETWORK)
		return apply_text(p, node, args, err);
	BF_NEVER(err, e->n_args != 1 && e->n_args != 2);
	return apply(p, node, args[0], args[e->n_args - 1], err);
}

/* An operation that cannot tell which rows have failed makes all of its rows doubtful. */
static BfStatus
compute_or_doubt(BfProgram *p, BfiNode *node, BfError *err)
{
	const BfStatus status = compute(p, node, err);

	if (status != BF_ERR_VALUE || node->doubts == NULL)
		return status;
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
		p->doubts[w] |= node->rows[w];
	node->lane = bf_lane_nulls(node->expr.kind);
	return BF_OK;
}

/* Whoever asked before may still hold the lane, so it stays right for their rows as well. */
BfStatus
bf_program_compute(BfProgram *p, int32_t number, const uint64_t *rows, const BfLane **out,
				   BfError *err)
{
	BfiNode *node = p->nodes[number];
	bool known = node->batch == p->batch;
	uint64_t more = 0;

	BF_ASSERT(number >= 0 && number < p->n_nodes && p->batch > 0);
	if (node->expr.op == BF_OP_INPUT)
	{
		*out = &p->inputs[node->expr.value.v.i];
		BF_ASSERT((*out)->kind == node->expr.kind);
		return BF_OK;
	}
	if (node->expr.op == BF_OP_FITTING)
	{
		BF_TRY(bf_program_compute(p, node->expr.args[0], rows, out, err));
		if (!bf_numeric_overflows((*out)->low) && !bf_numeric_overflows((*out)->high))
			return BF_OK;
	}
	if (!known)
		memset(node->rows, 0, (size_t) bf_lane_words(p->n) * sizeof *node->rows);
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
	{
		more |= rows[w] & ~node->rows[w];
		node->rows[w] |= rows[w];
	}
	node->batch = 0;
	if (!known || more != 0)
		BF_TRY(compute_or_doubt(p, node, err));
	node->batch = p->batch;
	*out = &node->lane;
	return BF_OK;
}

BfStatus
bf_program_narrow(BfProgram *p, int32_t condition, uint64_t *rows, BfError *err)
{
	const BfLane *l;

	if (condition == BF_EXPR_NONE)
		return BF_OK;
	BF_TRY(bf_program_compute(p, condition, rows, &l, err));
	BF_ASSERT(l->kind == BF_LANE_TRUTH);
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
		rows[w] &= l->data.truth[w] & bf_lane_valid(l, w);
	return BF_OK;
}
