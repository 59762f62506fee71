/*
 * pg/maintain/optimize/pass.c: a pass takes its inputs partition by partition.
 */
#include "pg/maintain/optimize/internal.h"

#include "access/xact.h"
#include "miscadmin.h"

#include "pg/dml/change/concurrent_move.h"
#include "pg/dml/files/sort.h"
#include "pg/dml/files/writer.h"
#include "pg/server/progress.h"

static BifangMoves *
begin_moves(const BifangPass *p)
{
	const BfIceTable *t = p->lake->table;
	BifangMoves *moves =
		bifang_moves_new(p->table->row.id, bifang_change_seen(t->metadata), p->inputs.n);

	for (int i = 0; i < p->inputs.n; i++)
	{
		const BfInput *input = &p->inputs.all[i];

		bifang_moves_set_input(moves, i,
							   input->ledger != NULL
								   ? (BifangSource){input->file->log.ledger_id, NULL}
								   : bifang_source_of_file(t, input->file->path));
	}
	return moves;
}

void
bifang_pass_write(BifangPass *p)
{
	const BfInputs *inputs = &p->inputs;
	const BfIceTable *t = p->lake->table;
	int64 bytes = 0;
	bool of_log;

	Assert(p->n_done == 0 && p->n_files == 0);
	if (inputs->n == 0)
		return;
	/* Garbage waits for transactions that had their id when it was found. */
	(void) GetTopTransactionId();
	of_log = inputs->all[0].ledger != NULL;
	bifang_choices_check(p->table, NULL);
	p->place = bifang_data_place(p->arena, p->table);
	bifang_file_layout(p->arena, t, !of_log && t->metadata->format_version >= 3, &p->layout);
	p->layout.columns.want_entry = of_log;
	if (bifang_concurrent_move_is_on(p->table->row.id))
		p->moves = begin_moves(p);
	for (int i = 0; i < inputs->n; i++)
		bytes += inputs->all[i].file->file_size;
	bifang_progress_phase(of_log ? BIFANG_PHASE_PARQUET : BIFANG_PHASE_COMPACT);
	bifang_progress_total(inputs->n, bytes);
	p->done = palloc_extended(sizeof *p->done * (Size) inputs->n, MCXT_ALLOC_HUGE);
	bifang_loaded_files_begin(p);
	p->spool = bifang_spool_begin(p);
	for (int start = 0, n; start < inputs->n; start += n)
	{
		if (inputs->all[start].is_outdated)
		{
			n = bifang_pass_repartition(p, start);
			continue;
		}
		n = bf_inputs_partition(inputs, start);
		bifang_pass_write_partition(p, &inputs->all[start], n);
	}
	bifang_pass_prefetch(p, inputs->n);
	if (p->spool != NULL)
		bifang_sort_end(p->spool);
	p->spool = NULL;
	bifang_loaded_files_end(p);
	Assert(p->n_done <= inputs->n);
}
