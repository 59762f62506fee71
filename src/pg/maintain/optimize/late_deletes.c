/*
 * pg/maintain/optimize/late_deletes.c: deletes that were published while a compaction wrote its
 * files.
 *
 * They name positions in the inputs, and become delete files of the new files in the same snapshot.
 * lake/maintain/late_deletes.h finds them. An input that a DELETE has dropped loses all its rows.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"

#include "iceberg/commit/commit_thin.h"
#include "iceberg/commit/file_changes.h"
#include "lake/maintain/late_deletes.h"
#include "pg/dml/files/delete_files.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

static BfRows
deleted_positions(const BifangPass *p, BfDeleteSet *set, BfIceDataFile f)
{
	f.equality.n = 0;
	bifang_check_file_access(p->relid, p->lake->table, &f);
	return bifang_rows_of_deletes(p->arena, bifang_delete_set_of(set, p->arena, &f, false));
}

static void
write_deletes(const BifangPass *p, const BifangTable *t, const BfRows *gone, BfIceDeleting *out)
{
	BfRows *positions = BIFANG_RESULT(BfRows *, bf_late_new_sets, p->arena, p->n_files);
	const BfIceDataFile *files = bifang_pass_files(p);

	bifang_moves_trace(p->moves, gone, positions);
	out->files = palloc0(sizeof *out->files * (Size) p->n_files);
	for (int i = 0; i < p->n_files; i++)
	{
		BfIceThinned *thinned = &out->files[out->n_files];

		if (positions[i].n == 0)
			continue;
		thinned->data = &files[i];
		BIFANG_CALL(bf_location_record, p->arena, &t->ice->location, files[i].path,
					&thinned->recorded);
		bifang_delete_file_write(&(BifangDeleteFiles){p->arena, t}, &positions[i], thinned);
		out->n_files++;
	}
}

/* The changes that have dropped whole files since the inputs were chosen. */
static List *
published_drops(const BifangPass *p)
{
	const int64 from = bf_ice_heads_sequence(p->lake->table->metadata) + 1;
	List *drops = NIL;

	bifang_foreach (BifangChange, c, bifang_changes_published(p->table->row.id, from, NULL))
		if (bf_change_drops_file(c))
			drops = lappend(drops, c);
	return drops;
}

static bool
was_dropped(const BifangPass *p, const List *drops, const BfIceDataFile *input)
{
	const int64 key = bifang_source_of_file(p->lake->table, input->path).key;

	bifang_foreach (const BifangChange, c, drops)
		if (c->source.key == key)
			return true;
	return false;
}

/* Notes the inputs that were deleted whole. Returns false if an input has left in another way, or
 * most of the rows that were read have left. */
static bool
note_dropped(const BifangPass *p, const BfIceDataFile *const *now, BfRows *gone)
{
	List *drops = NIL;
	int64 surplus = 0; /* of the rows that stay */

	for (int i = 0; i < p->n_done; i++)
	{
		const int64 rows = p->done[i]->record_count;

		CHECK_FOR_INTERRUPTS();
		surplus += now[i] != NULL ? rows : -rows;
		if (now[i] != NULL)
			continue;
		if (drops == NIL)
			drops = published_drops(p);
		if (!was_dropped(p, drops, p->done[i]))
			return false;
		BIFANG_CALL(bf_rows_add_range, &gone[i], 0, (uint64) rows);
	}
	return drops == NIL || surplus > 0;
}

bool
bifang_pass_late_deletes(const BifangPass *p, const BifangTable *t, const BfIcePlan *plan,
						 BifangLateDeletes *out)
{
	const BfIceDataFile **now;
	BfIceDataFile *inputs = palloc(sizeof *inputs * (Size) p->n_done);
	BfRows *gone = BIFANG_RESULT(BfRows *, bf_late_new_sets, p->arena, p->n_done);
	BfDeleteSet *set = bifang_delete_set_new(CurrentMemoryContext, t->ice, true, NULL,
											 palloc0(sizeof(BfDeleteCounters)));
	bool any = false;

	Assert(p->n_done == p->inputs.n);
	BIFANG_CALL(bf_late_find_inputs, p->arena, p->done, p->n_done, plan, &now);
	*out = (BifangLateDeletes){.inputs = palloc(sizeof *out->inputs * (Size) p->n_done)};
	if (!note_dropped(p, now, gone))
		return false;
	for (int i = 0; i < p->n_done; i++)
	{
		BfRows old;
		BfRows all;
		bool is_superset;

		CHECK_FOR_INTERRUPTS();
		if (now[i] == NULL)
			continue;
		inputs[i] = *p->done[i];
		inputs[i].own = now[i]->own;
		inputs[i].position = now[i]->position;
		out->inputs[out->n_inputs++] = &inputs[i];
		if (bf_ice_same_position_deletes(p->done[i], now[i]))
			continue;
		old = deleted_positions(p, set, *p->done[i]);
		all = deleted_positions(p, set, *now[i]);
		BIFANG_CALL(bf_late_rows, &all, &old, &gone[i], &is_superset);
		if (!is_superset)
			return false;
		any = true;
	}
	bifang_moves_set_gone(p->moves, gone);
	if (any || out->n_inputs < p->n_done)
		write_deletes(p, t, gone, &out->deleting);
	return true;
}
