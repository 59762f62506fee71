/*
 * pg/join/unmatched.c: joins the rows of right and full joins that have had no match; see
 * pipeline.h.
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"

#include "pg/server/error.h"

static bool
join_batch(BifangPipeline *p, const uint32 *rows, int32 n, const BifangJoinedSink *sink)
{
	const List *columns = p->compiler->inputs;
	BfLane *inputs = MemoryContextAlloc(p->econtext->ecxt_per_tuple_memory,
										sizeof *inputs * (Size) list_length(columns));
	BfStatus status;
	BfError err = {0};

	for (int i = 0; i < list_length(columns); i++)
	{
		const FormData_pg_attribute *a =
			TupleDescAttr(p->compiler->row, list_nth_int(columns, i) - 1);

		inputs[i] = bf_lane_nulls(bifang_form(a->atttypid, a->atttypmod).kind);
	}
	bf_program_begin(p->compiler->program, inputs, n);
	status =
		bf_probe_unmatched(p->probe, p->unmatched_of, rows, n, sink->visit, sink->visit_arg, &err);
	if (status != BF_ERR_VALUE)
		BIFANG_CHECK(status, &err);
	return status == BF_OK;
}

/* A row may still find its match while an earlier table has another pass to come. */
static int32
next_rows(BifangPipeline *p, uint32 *rows)
{
	for (; p->unmatched_of < p->n_joins; p->unmatched_of++, p->unmatched_row = 0)
	{
		const BfJoinTable *t = p->joins[p->unmatched_of].table;
		const int32 n = t->notes_matches ? bf_join_table_unmatched(t, &p->unmatched_row, rows) : 0;

		if (n > 0 || t->pass + 1 < t->passes)
			return n;
	}
	return 0;
}

bool
bifang_unmatched_join(BifangPipeline *p, const BifangJoinedSink *sink)
{
	uint32 rows[BF_BATCH_ROWS];
	const int32 n = next_rows(p, rows);

	CHECK_FOR_INTERRUPTS();
	ResetExprContext(p->econtext);
	if (n == 0 || (p->lanes != NULL && join_batch(p, rows, n, sink)))
		return n > 0;
	for (int32 i = 0; i < n; i++)
	{
		MemoryContext old = MemoryContextSwitchTo(p->econtext->ecxt_per_tuple_memory);

		ResetExprContext(p->econtext);
		bifang_join_unmatched_row(p, p->unmatched_of, rows[i], sink->take, sink->arg);
		MemoryContextSwitchTo(old);
	}
	return true;
}
