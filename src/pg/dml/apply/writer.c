/*
 * pg/dml/apply/writer.c: writes rows into a lake table without a plan; see writer.h.
 */
#include "pg/dml/apply/writer.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "utils/snapmgr.h"

#include "pg/dml/apply/key_values.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/change/kept_values.h"
#include "pg/dml/keys/keys.h"

struct BifangRowWriter
{
	EState *estate;		   /* owns the writer's memory */
	BifangKeyGuard *guard; /* NULL: the table has no key */
	BifangKeyColumns keys;
	TupleTableSlot *row; /* the row that is being written, for error messages */
	ResultRelInfo *into;
};

BifangRowWriter *
bifang_row_writer_begin(Relation rel, const BifangWriteRules *rules, BifangWriting how)
{
	EState *estate = CreateExecutorState();
	MemoryContext old = MemoryContextSwitchTo(estate->es_query_cxt);
	BifangRowWriter *w = palloc0(sizeof *w);

	w->estate = estate;
	PushActiveSnapshot(GetLatestSnapshot());
	w->keys = bifang_row_key_columns(rel);
	if (w->keys.n > 0)
		estate->es_snapshot = RegisterSnapshot(GetActiveSnapshot());
	w->into = makeNode(ResultRelInfo);
	InitResultRelInfo(w->into, rel, 0, NULL, 0);
	w->into->ri_FdwState = bifang_modify_begin(estate, rel, rules, NULL);
	if (w->keys.n > 0)
		w->guard = bifang_modify_guard(w->into->ri_FdwState, estate, w->into,
									   how == BIFANG_WRITING_COPY	   ? BIFANG_KEY_UNIQUE
									   : how == BIFANG_WRITING_MISSING ? BIFANG_KEY_DO_NOTHING
																	   : BIFANG_KEY_APPLY);
	MemoryContextSwitchTo(old);
	return w;
}

void
bifang_row_writer_allow_load(BifangRowWriter *w, double expected_rows)
{
	bifang_modify_allow_load(w->into->ri_FdwState, w->into, NULL, expected_rows);
}

static void
name_row(void *arg)
{
	const BifangRowWriter *w = arg;
	const char *key = ERRCODE_TO_CATEGORY(geterrcode()) == ERRCODE_DATA_EXCEPTION
						  ? bifang_row_key_text(&w->keys, w->row)
						  : NULL;

	if (key != NULL)
		errdetail("The row has the key %s.", key);
}

void
bifang_row_writer_put(BifangRowWriter *w, TupleTableSlot *row)
{
	ErrorContextCallback context = {error_context_stack, name_row, w};

	w->row = row;
	error_context_stack = &context;
	ResetPerTupleExprContext(w->estate);
	bifang_change_generate(w->estate, w->into, row, CMD_INSERT);
	(void) bifang_modify_insert(w->estate, w->into, row);
	error_context_stack = context.previous;
}

void
bifang_row_writer_put_again(BifangRowWriter *w, TupleTableSlot *row)
{
	ResetPerTupleExprContext(w->estate);
	bifang_modify_add_version(w->into->ri_FdwState, row, row);
}

void
bifang_row_writer_delete(BifangRowWriter *w, TupleTableSlot *key)
{
	Assert(w->guard != NULL);
	slot_getallattrs(key);
	(void) bifang_keys_delete(w->guard, key);
}

void
bifang_row_writer_end(BifangRowWriter *w)
{
	bifang_modify_end(w->into->ri_FdwState);
	UnregisterSnapshot(w->estate->es_snapshot);
	PopActiveSnapshot();
	ExecResetTupleTable(w->estate->es_tupleTable, false);
	FreeExecutorState(w->estate);
	CommandCounterIncrement();
}

void
bifang_check_rows_are_whole(Relation rel, bool checks_files)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	const BifangBinding *b = bifang_binding(rel, "alter", true);
	const char *why = bifang_binding_loss(b, rel, snap);

	if (why != NULL)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot write the rows of foreign table \"%s\" again",
							   RelationGetRelationName(rel)),
						errdetail_internal("%s", why),
						errhint("Declare the columns as the lake table has them, with the options "
								"out_of_range and invalid_text set to 'error'.")));
	if (checks_files)
		bifang_kept_values_check_all(bifang_kept_values_new(b, NULL, snap));
	UnregisterSnapshot(snap);
}

void
bifang_delete_all_rows(Relation rel, const BifangWriteRules *rules)
{
	bifang_truncate(list_make1(rel), rules);
}
