/*
 * pg/query/vector/node/rows.c: any plan as a source, row by row.
 */
#include "pg/query/vector/node/internal.h"

#include "executor/executor.h"
#include "utils/memutils.h"

#include "engine/operator/rows.h"
#include "pg/query/fdw.h"
#include "pg/server/lists.h"

typedef struct Supply
{
	BfRowSupply core; /* first: it stands for the whole */
	PlanState *ps;
	bool rewinds;
	MemoryContext row_cxt;
	List *fields;
	int32 *columns; /* by field, ascending */
	BfCell *cells;
} Supply;

static BfStatus
add_row(const Supply *s, TupleTableSlot *slot, BfRowBuffer *buffer, BfError *err)
{
	const int n = list_length(s->fields);
	MemoryContext old;
	BfStatus status;

	if (n > 0)
		slot_getsomeattrs(slot, s->columns[n - 1]);
	old = MemoryContextSwitchTo(s->row_cxt);
	for (int i = 0; i < n; i++)
	{
		const BifangField *field = list_nth(s->fields, i);
		const NullableDatum d = {slot->tts_values[s->columns[i] - 1],
								 slot->tts_isnull[s->columns[i] - 1]};

		bifang_field_cells(field, d, s->cells + field->lane);
	}
	status = bf_row_buffer_add(buffer, s->cells, err);
	MemoryContextSwitchTo(old);
	MemoryContextReset(s->row_cxt);
	return status;
}

static BfStatus
add_rows(Supply *s, BfRowBuffer *buffer, bool *ended, BfError *err)
{
	MemoryContext old = MemoryContextSwitchTo(s->ps->state->es_query_cxt);
	BfStatus status = BF_OK;

	if (s->rewinds)
		ExecReScan(s->ps);
	s->rewinds = false;
	while (status == BF_OK && !*ended && !bf_row_buffer_is_full(buffer))
	{
		TupleTableSlot *slot = ExecProcNode(s->ps);

		*ended = TupIsNull(slot);
		status = *ended ? BF_OK : add_row(s, slot, buffer, err);
	}
	MemoryContextSwitchTo(old);
	return status;
}

static BfStatus
fill(BfRowSupply *core, BfRowBuffer *buffer, bool *ended, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, status = add_rows((Supply *) core, buffer, ended, err), err);
	return status;
}

/* Functions and other wrappers may give numerics of another scale than they declare. */
static bool
has_declared_scales(Plan *plan)
{
	if (IsA(plan, FunctionScan) || IsA(plan, TableFuncScan) || IsA(plan, CteScan) ||
		IsA(plan, WorkTableScan) || (IsA(plan, ForeignScan) && !bifang_plan_is_our_scan(plan)) ||
		(IsA(plan, CustomScan) && bifang_substitute_of(plan) == NULL &&
		 strcmp(((CustomScan *) plan)->methods->CustomName, BIFANG_CHANGES_SCAN) != 0))
		return false;
	bifang_foreach (Plan *, input, bifang_plan_inputs(plan))
		if (!has_declared_scales(*input))
			return false;
	return true;
}

BifangFragment *
bifang_build_rows(BifangNode *n, PlanState *ps, const Bitmapset *columns, bool rewinds)
{
	BifangFragment *f = bifang_fragment_new(n->engine, &n->css.ss);
	const bool trusted = has_declared_scales(ps->plan);
	Supply *s = palloc(sizeof *s);
	List *numbers = NIL;
	BfShape shape;
	ListCell *lc;

	f->outputs = bifang_targets(ps->plan, columns);
	foreach (lc, f->outputs)
	{
		BifangField field;

		if (lfirst(lc) == NULL)
			continue;
		field = bifang_field_of(lfirst(lc));
		field.form = trusted ? field.form : bifang_form(field.form.type, -1);
		lfirst(lc) = bifang_fragment_append(f, field);
		numbers = lappend_int(numbers, foreach_current_index(lc) + 1);
	}
	shape = bifang_fragment_shape(f);
	*s = (Supply){{fill},
				  ps,
				  rewinds,
				  AllocSetContextCreate(CurrentMemoryContext, "bifang row", ALLOCSET_SMALL_SIZES),
				  list_copy(f->fields),
				  bifang_numbers_of(numbers),
				  palloc(shape.n_lanes * sizeof *s->cells)};
	BIFANG_CALL(bf_rows_new, n->engine->core, shape, &s->core, &f->op);
	f->in_order = true;
	return f;
}
