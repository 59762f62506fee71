/*
 * pg/dml/files/delete_files.c: the rows that changes delete of data files become delete files.
 */
#include "pg/dml/files/delete_files.h"

#include "miscadmin.h"

#include "iceberg/commit/commit.h"
#include "lake/write/file_names.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/table/write/choices.h"
#include "read/delete/write.h"
#include "read/filter/rows.h"

static bool
takes_vectors(const BfIceTable *t)
{
	return t->metadata->format_version >= 3;
}

/* Writes the file at thinned->path, and sets the members that describe it. `rows` is not empty. */
static BfStatus
write_in_table_format(BfArena *a, const BfIceTable *t, const BfRows *rows, BfIceThinned *thinned,
					  BfError *err)
{
	BfDeleteWritten is;

	BF_TRY((takes_vectors(t) ? bf_delete_write_vector : bf_delete_write_positions)(
		a, t->location.store, thinned->path, thinned->recorded, rows, &is, err));
	thinned->rows = is.rows;
	thinned->bytes = is.bytes;
	thinned->vector_offset = BF_DELETE_VECTOR_OFFSET;
	thinned->vector_length = is.vector_length;
	return BF_OK;
}

/* The end of a delete file's name. */
static const char *
delete_file_suffix(const BfIceTable *t)
{
	return takes_vectors(t) ? BF_VECTOR_FILE_SUFFIX : BF_DATA_FILE_SUFFIX;
}

void
bifang_delete_file_write(const BifangDeleteFiles *to, const BfRows *rows, BfIceThinned *thinned)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "delete file", BIFANG_ARENA_MAX_SCAN);
	const BfIceTable *t = to->t->ice;

	BIFANG_CALL(bf_new_data_path, to->arena,
				to->dir != NULL ? (BfDataPlace){to->dir, false}
								: bifang_data_place(to->arena, to->t),
				delete_file_suffix(t), &thinned->path);
	if (!to->outlast_abort)
		bifang_remove_on_abort(thinned->path, 0);
	BIFANG_CALL(write_in_table_format, a, t, rows, thinned);
	bifang_arena_free(a);
}

/* Writes a delete file even if it has all rows of the data file, so that readers of changes find
 * the data file in this snapshot. */
static void
write_positions(const BifangDeleteFiles *to, BfDeleteSet *before, const BifangTouched *of,
				Snapshot snap, BfIceThinned *thinned)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "positions", BIFANG_ARENA_MAX_SCAN);
	BfRows *rows = bifang_touched_rows(a, of, snap);
	BfIceDataFile f = *thinned->data;
	const BfDeletes *deletes;

	/* Release 0.2 accepted deletes for such a table. */
	if (to->t->ice->metadata->format_version == 1)
		bifang_choices_check_change(to->t, false);
	f.equality.n = 0;
	if (OidIsValid(to->t->options.relid))
		bifang_check_file_access(to->t->options.relid, to->t->ice, &f);
	deletes = bifang_delete_set_of(before, a, &f, false);
	if (deletes != NULL)
		BIFANG_CALL(bf_deletes_rows, deletes, rows);
	bifang_delete_file_write(to, rows, thinned);
	bifang_arena_free(a);
}

void
bifang_delete_files_write(const BifangDeleteFiles *to, const BfIcePlan *plan, const List *touched,
						  Snapshot snap, BfIceDeleting *out)
{
	const BfIceTable *t = to->t->ice;
	BfDeleteCounters counters = {0};
	BfDeleteSet *before = bifang_delete_set_new(CurrentMemoryContext, t, true, NULL, &counters);
	const BifangTouched **of = palloc(sizeof *of * (Size) list_length(touched));

	out->files = palloc0(sizeof *out->files * (Size) list_length(touched));
	out->empties = true;
	for (const BfIceDataFile *f = plan->files; f < plan->files + plan->n_files; f++)
	{
		const BifangTouched *found =
			bifang_touched_find(touched, bifang_source_of_file(t, f->path));

		CHECK_FOR_INTERRUPTS();
		out->empties &= f->logical || (found != NULL && found->truncated != NULL);
		if (found == NULL)
			continue;
		Assert(out->n_files < list_length(touched));
		of[out->n_files] = found;
		out->files[out->n_files++].data = f;
	}
	BIFANG_CALL(bf_ice_find_recorded, to->arena, t, bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN),
				out);
	for (int32 i = 0; i < out->n_files; i++)
		if (of[i]->truncated == NULL)
			write_positions(to, before, of[i], snap, &out->files[i]);
}
