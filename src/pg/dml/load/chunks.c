/*
 * pg/dml/load/chunks.c: an INSERT takes its rows from the engine's chunks, without the executor.
 *
 *   chunk --route--> rows of one table --constraints--> lanes as vectors --> its load, or its log
 *
 * That needs a table where nothing looks at single rows: no row trigger, RETURNING, policy or
 * generated column. If a row fails a constraint, the executor gets the chunk and raises the error.
 */
#include "pg/dml/writes.h"

#include "access/tupconvert.h"
#include "executor/execPartition.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "partitioning/partdesc.h"
#include "rewrite/rewriteManip.h"
#include "utils/partcache.h"

#include "pg/dml/change/batch_plan.h"
#include "pg/dml/load/chunk_columns.h"
#include "pg/expr/nodes.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* A table that gets rows of the statement. */
typedef struct Target
{
	ResultRelInfo *rri;
	const BifangBinding *to;
	bool notices;		   /* a row trigger or a CHECK may read other tables */
	BifangChunkTest *test; /* NULL: the table needs rows */
	BifangChunkColumns columns;
	BfChunk chunk; /* its rows of the current chunk */
} Target;

typedef struct Puller
{
	ModifyTableState *node;
	BifangTopNode *input;
	const FdwRoutine *ours;
	List *targets;
	bool suits;
	/* Of a partitioned table. */
	TupleTableSlot *key; /* has only the columns of the partition key */
	Bitmapset *key_columns;
} Puller;

/* ---- tables ---- */

static bool
has_row_triggers(const ResultRelInfo *rri)
{
	const TriggerDesc *t = rri->ri_TrigDesc;

	return t != NULL && (t->trig_insert_before_row || t->trig_insert_after_row);
}

static Expr *
test_of_null(TupleDesc desc, AttrNumber attnum, NullTestType test)
{
	const FormData_pg_attribute *a = TupleDescAttr(desc, attnum - 1);

	return bifang_null_check(
		(Expr *) makeVar(1, attnum, a->atttypid, a->atttypmod, a->attcollation, 0), test);
}

/* What the executor and the buffer would check, but for NULLs in the lake's columns. */
static List *
checks_of(const Target *t)
{
	Relation rel = t->rri->ri_RelationDesc;
	const TupleConstr *constr = RelationGetDescr(rel)->constr;
	List *checks = NIL;
	ListCell *lc;

	for (int i = 0; constr != NULL && i < constr->num_check; i++)
		checks = lappend(checks, stringToNode(constr->check[i].ccbin));
	if (t->rri->ri_RootResultRelInfo == NULL)
		checks = list_concat(checks, RelationGetPartitionQual(rel));
	foreach (lc, checks)
		lfirst(lc) = expression_planner(bifang_truth_check(lfirst(lc), IS_NOT_FALSE));
	for (int i = 0; i < t->to->n_meta; i++)
	{
		checks = lappend(checks, test_of_null(RelationGetDescr(rel), t->to->meta[i], IS_NULL));
		if (TupleDescAttr(RelationGetDescr(rel), t->to->meta[i] - 1)->attnotnull)
			checks = lappend(checks, makeBoolConst(false, false));
	}
	return checks;
}

static void
plan_target(const Puller *p, Target *t)
{
	TupleDesc desc = RelationGetDescr(t->rri->ri_RelationDesc);
	const TupleConversionMap *map =
		convert_tuples_by_name(RelationGetDescr(p->node->rootResultRelInfo->ri_RelationDesc), desc);
	List *checks = checks_of(t);
	AttrNumber *from = palloc0(sizeof *from * (Size) t->to->n_cols);
	bool has_whole_row;

	for (int i = 0; i < t->to->n_cols; i++)
	{
		const BifangColumnIn *c = &t->to->cols[i];
		const BifangField *field = NULL;

		if (c->attnum != 0)
		{
			from[i] = (int16) (map ? map->attrMap->attnums[c->attnum - 1] : c->attnum);
			field = bifang_sink_field(p->input, from[i]);
		}
		else if (c->field->required && c->field->write_default == NULL)
			return;
		if (field != NULL && (c->field->required || TupleDescAttr(desc, c->attnum - 1)->attnotnull))
			checks = lappend(checks, test_of_null(desc, c->attnum, IS_NOT_NULL));
	}
	t->columns = bifang_chunk_columns(p->input, t->to->cols, from, t->to->n_cols);
	if (map != NULL)
		checks = (List *) map_variable_attnos((Node *) checks, 1, 0, map->attrMap, InvalidOid,
											  &has_whole_row);
	t->test = bifang_sink_test(p->input, checks);
}

static Target *
target_of(Puller *p, ResultRelInfo *rri)
{
	const TupleConstr *constr = RelationGetDescr(rri->ri_RelationDesc)->constr;
	MemoryContext caller;
	Target *t;

	bifang_foreach (Target, known, p->targets)
		if (known->rri == rri)
			return known;
	caller = MemoryContextSwitchTo(p->node->ps.state->es_query_cxt);
	t = BIFANG_NEW(Target, rri);
	t->notices = has_row_triggers(rri) ||
				 bifang_table_notices(rri->ri_RelationDesc->rd_id, CMD_INSERT, false);
	if (rri->ri_FdwRoutine != NULL &&
		rri->ri_FdwRoutine->ExecForeignInsert == p->ours->ExecForeignInsert)
		t->to = bifang_modify_binding(rri->ri_FdwState);
	if (t->to != NULL && !t->notices && rri->ri_WithCheckOptions == NIL &&
		(constr == NULL || !constr->has_generated_stored))
		plan_target(p, t);
	p->targets = lappend(p->targets, t);
	MemoryContextSwitchTo(caller);
	return t;
}

/* ---- rows ---- */

static void
write_rows(const Puller *p, const Target *t)
{
	uint16 rows[BF_BATCH_ROWS];
	const int32 n = bf_bits_list(t->chunk.rows, t->chunk.n, rows);
	BifangBuffer *b;

	for (int32 done = 0; done < n && (b = bifang_modify_buffer(t->rri->ri_FdwState)) != NULL;)
	{
		const BfLaneRows added =
			bifang_chunk_columns_fill(&t->columns, &t->chunk, b, rows + done, n - done);

		bifang_modify_added(t->rri->ri_FdwState, added.n, added.borrows);
		done += added.n;
		if (p->node->canSetTag)
			p->node->ps.state->es_processed += (uint64) added.n;
	}
}

/* ---- partitions ---- */

/* Routing by the key alone needs partitions without keys of their own, and a parent whose own
 * bounds need no test. It can overwrite the slot of the executor's current row, which a check
 * option has yet to see. */
static bool
plan_routing(Puller *p)
{
	Relation rel = p->node->rootResultRelInfo->ri_RelationDesc;
	const PartitionKeyData *key = RelationGetPartitionKey(rel);
	const PartitionDescData *parts = RelationGetPartitionDesc(rel, false);
	bool suits = !rel->rd_rel->relispartition && key->partexprs == NIL &&
				 ((const ModifyTable *) p->node->ps.plan)->withCheckOptionLists == NIL;

	for (int i = 0; i < parts->nparts; i++)
		suits &= parts->is_leaf[i];
	for (int i = 0; suits && i < key->partnatts; i++)
	{
		suits = bifang_sink_field(p->input, key->partattrs[i]) != NULL;
		p->key_columns = bms_add_member(p->key_columns, key->partattrs[i]);
	}
	p->key = ExecStoreAllNullTuple(
		ExecInitExtraTupleSlot(p->node->ps.state, RelationGetDescr(rel), &TTSOpsVirtual));
	return suits;
}

/* Gives each partition its rows of the chunk, and returns those that got some. */
static List *
route(Puller *p, const BfChunk *chunk)
{
	List *found = NIL;
	Target *t = NULL;

	for (int32 row = -1; (row = bf_bits_next(chunk->rows, chunk->n, row + 1)) >= 0;)
	{
		ResultRelInfo *rri;

		for (int i = -1; (i = bms_next_member(p->key_columns, i)) >= 0;)
		{
			const NullableDatum d = bifang_sink_datum(p->input, (AttrNumber) i, row);

			p->key->tts_values[i - 1] = d.value;
			p->key->tts_isnull[i - 1] = d.isnull;
		}
		rri = ExecFindPartition(p->node, p->node->rootResultRelInfo,
								p->node->mt_partition_tuple_routing, p->key, p->node->ps.state);
		if (t == NULL || t->rri != rri)
			t = target_of(p, rri);
		if (t->chunk.n_selected++ == 0)
			found = lappend(found, t);
		bf_validity_set(t->chunk.rows, row, true);
	}
	return found;
}

/* ---- the statement ---- */

/* A partition that notices may read the others, so nothing is taken from its chunk. Numbers of a
 * sequence must follow the rows, so a chunk with defaults is taken only for one table. */
static void
take_chunk(Puller *p, const BfChunk *chunk)
{
	List *targets = p->key != NULL ? route(p, chunk) : p->targets;
	bool passes = list_length(targets) == 1 || !bifang_sink_has_defaults(p->input);

	bifang_foreach (Target, t, targets)
	{
		t->chunk.n = chunk->n;
		t->chunk.lanes = chunk->lanes;
		if (p->key == NULL)
			t->chunk = *chunk;
		passes =
			passes && !t->notices && (t->test == NULL || bifang_sink_passes(t->test, t->chunk));
	}
	bifang_foreach (Target, t, targets)
	{
		if (passes && t->test != NULL)
			write_rows(p, t);
		t->chunk = (BfChunk){0};
	}
}

static Puller *
new_puller(ModifyTableState *node, BifangTopNode *input, ResultRelInfo *rri)
{
	MemoryContext caller = MemoryContextSwitchTo(node->ps.state->es_query_cxt);
	Puller *p = BIFANG_NEW(Puller, node, input, rri->ri_FdwRoutine);

	p->suits =
		node->operation == CMD_INSERT && node->mt_transition_capture == NULL &&
		(rri->ri_RootResultRelInfo != NULL ? plan_routing(p) : target_of(p, rri)->test != NULL);
	MemoryContextSwitchTo(caller);
	return p;
}

void
bifang_pull_chunks(ModifyTableState *node, ResultRelInfo *rri)
{
	BifangTopNode *input = bifang_sink_of(outerPlanState(node));
	Puller **p = input != NULL ? (Puller **) bifang_sink_consumer_state(input) : NULL;
	const BfChunk *chunk;

	if (p == NULL || has_row_triggers(rri))
		return;
	if (*p == NULL)
		*p = new_puller(node, input, rri);
	while ((*p)->suits && (chunk = bifang_sink_offer(input)) != NULL)
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang chunk");

		CHECK_FOR_INTERRUPTS();
		take_chunk(*p, chunk);
		bifang_scratch_end(scratch);
	}
}
