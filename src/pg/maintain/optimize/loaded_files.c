/*
 * pg/maintain/optimize/loaded_files.c: the files of a direct load move to main as they are.
 *
 * lake/maintain/loaded_files.h says which can.
 *
 * A table of an outside catalog gets a copy of the file's bytes. The load's own file stays in the
 * server's warehouse, because the copy may be removed as an orphan before it is delivered.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"

#include "lake/maintain/loaded_files.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "lake/write/file_names.h"

typedef struct Load
{
	const BifangLedger *ledger;
	BfIceLoaded *is; /* NULL: no file of the load moves as it is */
	BfRows deleted;
} Load;

typedef struct Adopted
{
	int input;
	const BfIceLoadedFile *file;
} Adopted;

/* A damaged load file is reported when its rows are read. */
static Load *
load_of(const BifangPass *p, List **loads, const BifangLedger *l)
{
	BfError err = {0};
	bool can_move;
	Load *load;

	bifang_foreach (Load, known, *loads)
		if (known->ledger == l)
			return known;
	load = palloc0(sizeof *load);
	load->ledger = l;
	*loads = lappend(*loads, load);
	load->deleted = bifang_rows_of_deletes(p->arena, bifang_taken_of_ledger(p->taken, l->id));
	BIFANG_CALL(bf_load_can_move, p->arena, p->lake->table, l->id, l->schema_id, &can_move);
	if (!can_move || bifang_load_file_read(p->arena, p->relid, p->lake->table, l->offload_path,
										   &load->is, &err) != BF_OK)
		load->is = NULL;
	return load;
}

void
bifang_loaded_files_begin(BifangPass *p)
{
	List *loads = NIL;

	for (int i = 0; p->adopts && i < p->inputs.n; i++)
	{
		BfInput *input = &p->inputs.all[i];
		const Load *load = input->ledger != NULL && bf_ledger_is_load(input->ledger)
							   ? load_of(p, &loads, input->ledger)
							   : NULL;

		CHECK_FOR_INTERRUPTS();
		for (int32 k = 0; load != NULL && load->is != NULL && k < load->is->n_files; k++)
		{
			BfIceLoadedFile *f = &load->is->files[k];
			bool can_move;

			BIFANG_CALL(bf_loaded_file_can_move, p->arena, p->lake->table, input, &load->deleted, f,
						&can_move);
			if (!can_move)
				continue;
			BIFANG_CALL(bf_rangeset_subtract, p->arena, &input->ranges,
						&(BfRangeSet){1, &f->entries}, &input->ranges);
			p->adopted.chosen = lappend(p->adopted.chosen, BIFANG_NEW(Adopted, i, f));
		}
	}
}

/* Returns the path under which main gets the file. */
static const char *
path_on_main(const BifangPass *p, const BfIceNewFile *f)
{
	const char *path;
	BfArena *a;

	if (!bf_ice_is_local_copy(p->lake->table->metadata))
		return f->path;
	BIFANG_CALL(bf_new_data_path, p->arena, p->place, BF_DATA_FILE_SUFFIX, &path);
	bifang_remove_on_abort(path, 1);
	a = bifang_arena(CurrentMemoryContext, "copy of a loaded file", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bf_loaded_file_copy, a, p->lake->table, f, path);
	bifang_arena_free(a);
	return path;
}

static void
add_file(BifangPass *p, const Adopted *adopted)
{
	const BfInput *input = &p->inputs.all[adopted->input];
	const BfIceLoadedFile *f = adopted->file;
	const char *path = path_on_main(p, &f->is);

	p->files[p->n_files] = f->is;
	p->files[p->n_files].path = path;
	p->files[p->n_files++].partition = input->file->partition;
	p->adopted.n += path == f->is.path;
	p->rows += f->is.record_count;
	p->bytes += f->is.file_size;
	if (p->moves == NULL)
		return;
	for (int64 entry = f->entries.first; entry <= f->entries.last; entry++)
	{
		CHECK_FOR_INTERRUPTS();
		bifang_moves_add_row(p->moves, (BfInputRow){entry, adopted->input});
	}
	bifang_moves_add_file(p->moves, bifang_source_of_file(p->lake->table, path),
						  f->is.record_count);
}

/* An input whose other rows could not be read stays in the log with all of them. */
void
bifang_loaded_files_end(BifangPass *p)
{
	Size room = sizeof *p->files * (Size) (p->n_files + list_length(p->adopted.chosen));
	int n_done = 0;
	int input = 0;

	if (p->adopted.chosen == NIL)
		return;
	p->files = p->files == NULL ? palloc(room) : repalloc_huge(p->files, room);
	bifang_foreach (const Adopted, adopted, p->adopted.chosen)
	{
		for (; input < adopted->input; input++)
			n_done += n_done < p->n_done && p->done[n_done] == p->inputs.all[input].file;
		if (n_done < p->n_done && p->done[n_done] == p->inputs.all[input].file)
			add_file(p, adopted);
	}
}
