/*
 * pg/maintain/optimize/loaded_files.c: the files of a direct load move to main as they are.
 *
 * A file is read and written again like other rows of the log if some of its rows are deleted, if
 * the table has another partition spec or other types by now, or if main has had it before. An
 * engine that has rolled main back deletes the files of those snapshots when they expire.
 *
 * A table of an outside catalog gets a copy of the file's bytes. The load's own file stays in the
 * server's warehouse, because the copy may be removed as an orphan before it is delivered.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"

#include "base/sort.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/boundary.h"
#include "iceberg/table/outdated.h"
#include "io/publish.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/storage/storage.h"

#define COPY_BYTES ((int64) 8 << 20)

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

static bool
was_on_main(const BfIceTable *t, int64 ledger_id)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	bool was = false;

	for (int32 i = 0; i < t->metadata->snapshots.n && !was; i++)
	{
		const BfIceSnapshot *s = &t->metadata->snapshots.all[i];
		BfCoverage covered;
		BfError err = {0};

		if (bf_ice_summary(s, BF_ICE_COVERED_PARQUET) == NULL)
			continue;
		BIFANG_CHECK(bf_ice_covered_parquet(a, t, s, &covered, &err), &err);
		was = bf_coverage_of(&covered, ledger_id)->n > 0;
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
	return was;
}

/* A damaged load file is reported when its rows are read. */
static Load *
load_of(const BifangPass *p, List **loads, const BifangLedger *l)
{
	const BfDeletes *deletes;
	BfError err = {0};
	Load *load;

	bifang_foreach (Load, known, *loads)
		if (known->ledger == l)
			return known;
	load = palloc0(sizeof *load);
	load->ledger = l;
	*loads = lappend(*loads, load);
	bf_rows_init(&load->deleted, p->arena);
	deletes = bifang_taken_of_ledger(p->taken, l->id);
	if (deletes != NULL)
		BIFANG_CHECK(bf_deletes_rows(deletes, &load->deleted, &err), &err);
	if (was_on_main(p->lake->table, l->id) ||
		bf_ice_schema_is_outdated(bf_ice_schema(p->lake->table->metadata, l->schema_id),
								  p->lake->table->schema) ||
		bifang_load_file_read(p->arena, p->relid, p->lake->table, l->offload_path, &load->is,
							  &err) != BF_OK)
		load->is = NULL;
	return load;
}

static bool
can_adopt(const BifangPass *p, const BifangInput *input, const Load *load, const BfIceLoadedFile *f)
{
	const BfRangeSet *wanted = &input->ranges;
	BfStoreInfo info;
	int32 at;

	BF_SEARCH(int32, at, wanted->n, i, wanted->ranges[i].last < f->entries.last);
	if (at == wanted->n || wanted->ranges[at].first > f->entries.first ||
		f->is.spec_id != input->file->spec_id ||
		bf_rows_from(&load->deleted, (uint64) f->entries.first) !=
			bf_rows_from(&load->deleted, (uint64) f->entries.last + 1))
		return false;
	info = bifang_store_stat(p->lake->table->location.store, f->is.path);
	return info.file.kind != BF_PATH_MISSING && info.file.size == f->is.file_size;
}

void
bifang_loaded_files_begin(BifangPass *p)
{
	List *loads = NIL;
	BfError err = {0};

	for (int i = 0; p->adopts && i < p->inputs.n; i++)
	{
		BifangInput *input = &p->inputs.all[i];
		const Load *load = input->ledger != NULL && bifang_ledger_is_load(input->ledger)
							   ? load_of(p, &loads, input->ledger)
							   : NULL;

		CHECK_FOR_INTERRUPTS();
		for (int32 k = 0; load != NULL && load->is != NULL && k < load->is->n_files; k++)
		{
			BfIceLoadedFile *f = &load->is->files[k];
			Adopted *adopted;

			if (!can_adopt(p, input, load, f))
				continue;
			BIFANG_CHECK(bf_rangeset_subtract(p->arena, &input->ranges,
											  &(BfRangeSet){1, &f->entries}, &input->ranges, &err),
						 &err);
			adopted = palloc(sizeof *adopted);
			*adopted = (Adopted){i, f};
			p->adopted = lappend(p->adopted, adopted);
		}
	}
}

static BfStatus
copy_bytes(BfArena *a, const BfIceTable *t, const BfIceNewFile *f, const char *to, BfError *err)
{
	BfSource *source;
	BfPublish *copy;
	uint8_t *bytes;

	BF_NEW_RAW(a, bytes, Min(f->file_size, COPY_BYTES), err);
	BF_TRY(bf_source_open_file(a, bf_ice_file(t, f->path, f->file_size), NULL, &source, err));
	BF_TRY(bf_publish_begin(a, t->location.store, to, &copy, err));
	for (int64 at = 0; at < f->file_size; at += COPY_BYTES)
	{
		size_t n = (size_t) Min(f->file_size - at, COPY_BYTES);

		CHECK_FOR_INTERRUPTS();
		BF_TRY(bf_source_read(source, at, bytes, n, err));
		BF_TRY(bf_publish_write(copy, bytes, n, err));
	}
	return bf_publish_finish(copy, err);
}

/* Returns the path under which main gets the file. */
static const char *
path_on_main(const BifangPass *p, const BfIceNewFile *f)
{
	const char *path;
	BfError err = {0};
	BfArena *a;

	if (!bf_ice_is_local_copy(p->lake->table->metadata))
		return f->path;
	BIFANG_CHECK(bf_new_data_path(p->arena, p->place, BF_DATA_FILE_SUFFIX, &path, &err), &err);
	bifang_remove_on_abort(path, 1);
	a = bifang_arena(CurrentMemoryContext, "copy of a loaded file", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CHECK(copy_bytes(a, p->lake->table, f, path, &err), &err);
	bifang_arena_free(a);
	return path;
}

static void
add_file(BifangPass *p, const Adopted *adopted)
{
	const BifangInput *input = &p->inputs.all[adopted->input];
	const BfIceLoadedFile *f = adopted->file;
	const char *path = path_on_main(p, &f->is);

	p->files[p->n_files] = f->is;
	p->files[p->n_files].path = path;
	p->files[p->n_files++].partition = input->file->partition;
	p->n_adopted += path == f->is.path;
	p->rows += f->is.record_count;
	p->bytes += f->is.file_size;
	if (p->moves == NULL)
		return;
	for (int64 entry = f->entries.first; entry <= f->entries.last; entry++)
	{
		CHECK_FOR_INTERRUPTS();
		bifang_moves_add_row(p->moves, (BifangInputRow){entry, adopted->input});
	}
	bifang_moves_add_file(p->moves, bifang_source_of_file(p->lake->table, path),
						  f->is.record_count);
}

/* An input whose other rows could not be read stays in the log with all of them. */
void
bifang_loaded_files_end(BifangPass *p)
{
	Size room = sizeof *p->files * (Size) (p->n_files + list_length(p->adopted));
	int n_done = 0;
	int input = 0;

	if (p->adopted == NIL)
		return;
	p->files = p->files == NULL ? palloc(room) : repalloc_huge(p->files, room);
	bifang_foreach (const Adopted, adopted, p->adopted)
	{
		for (; input < adopted->input; input++)
			n_done += n_done < p->n_done && p->done[n_done] == p->inputs.all[input].file;
		if (n_done < p->n_done && p->done[n_done] == p->inputs.all[input].file)
			add_file(p, adopted);
	}
}
