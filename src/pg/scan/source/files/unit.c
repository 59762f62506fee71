/*
 * pg/scan/source/files/unit.c: a file that belongs to no lake table, as rows.
 */
#include "pg/scan/source/files/internal.h"

#include "utils/memutils.h"

#include "pg/scan/read/unit.h"
#include "pg/scan/read/worklist.h"
#include "pg/scan/source/records.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define NOTICES_MAX 10

/* Returns one field for each vector of the scan. */
static const BfSchema *
choose_columns(const BifangScan *s, BfArena *a, const BfOpenFile *file, BfFileRead *read)
{
	BifangFileColumn *columns = palloc((Size) (s->cols.n_vectors + 1) * sizeof *columns);
	const BfSchema *schema;

	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
		if (c->vector >= 0)
			columns[c->vector] = bifang_files_column_of(s, c);
	schema = bifang_files_columns(a, &s->options, file, columns, s->cols.n_vectors, read);
	return file->format->is_text ? schema : bifang_scan_narrow_schema(s, schema);
}

/* ---- files that are read again ---- */

/* What is kept of a file has the types that it had then. If it is another file by now, nothing of
 * that counts. */
static void
note_schema(BifangScan *s, const BfSchema *schema)
{
	const BfSchema *before = s->open.kept == NULL ? NULL : bf_kept_note(s->open.kept);

	if (s->open.kept == NULL)
		return;
	if (before == NULL)
		BIFANG_CALL(bf_kept_set_note, s->open.kept, schema);
	else if (!bf_file_same_types(before->fields, schema->fields, schema->n_fields))
		s->open.kept = NULL;
}

/* ---- units ---- */

/* What is asked for of a file with that schema. */
static void
ask(BifangScan *s, BfArena *a, const BfSchema *schema, BfProjection *projection,
	BfRowFilter *filter)
{
	int32 *fields = palloc0((Size) (s->cols.n_vectors + 1) * sizeof *fields);

	for (int32 i = 0; i < s->cols.n_vectors; i++)
		fields[i] = i;
	*projection = (BfProjection){.schema = schema, .fields = fields, .n_fields = s->cols.n_vectors};
	s->open.fields = schema->fields;

	*filter = bifang_scan_row_filter(s, a, bifang_scan_pred(s, a), s->cols.n_vectors, NULL);
}

/* Any JSON object may lack a member, so a file that lacks a column gets a NOTICE in place of the
 * error. A scan names each column once. */
static void
tell_of_missing(const BifangScan *s, const BfOpenFile *file, const int32 *declared)
{
	BifangFilesWork *work = bifang_files_work(s->work);

	for (int32 i = 0; i < s->cols.n_vectors && list_length(work->missing) < NOTICES_MAX; i++)
	{
		MemoryContext old;

		if (declared[i] < 0 || file->format->has_declared(file, declared[i]) ||
			list_member_int(work->missing, declared[i]))
			continue;
		ereport(NOTICE,
				(errmsg("\"%s\": the first objects have no member for column \"%s\"",
						bifang_shown(file->access.ref.uri), bifang_shown(s->cols.names[i])),
				 errhint("If the member was renamed, add a column for the new name. If it is "
						 "optional, set option \"missing_columns\" to 'per_file'.")));
		old = MemoryContextSwitchTo(GetMemoryChunkContext(work));
		work->missing = lappend_int(work->missing, declared[i]);
		MemoryContextSwitchTo(old);
	}
}

static void
open_file(BifangScan *s, BfArena *a, const BfScanUnit *u, BfProjection *projection)
{
	BifangFilesWork *work = bifang_files_work(s->work);
	BfRowFilter filter;
	BfFileRead read = {.projection = projection,
					   .filter = &filter,
					   .flat_counters = {&s->open.count->log.bad_records, &s->open.count->left_out,
										 work->numbers[u->source - work->planned]}};
	BfOpenFile *file =
		BIFANG_RESULT(BfOpenFile *, bifang_unit_open, s->work, a, u, &s->open.count->io);

	s->open.schema = choose_columns(s, a, file, &read);
	if (file->format->is_sparse && file->needs_columns && u->piece == 0 &&
		s->options.missing_columns == BF_MISSING_ERROR)
		tell_of_missing(s, file, read.declared);
	if (file->n_rows >= 0)
		bifang_files_remember(s->work, u->source, file->n_rows);
	bifang_learned_file(s->relid, file);
	note_schema(s, s->open.schema);
	ask(s, a, s->open.schema, projection, &filter);
	if (file->format->is_text)
		read.judge = bifang_file_checks_new(s, &work->set.declared);
	s->open.for_thread &= read.judge == NULL;
	bifang_scan_read_file(s, a, u, file, read);
}

void
bifang_files_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	BfProjection *projection = palloc(sizeof *projection);
	const BfSchema *kept;
	BfRowFilter filter;

	bifang_scan_keep(s, u, NULL, 0);
	kept = s->open.kept == NULL ? NULL : bf_kept_note(s->open.kept);
	if (kept != NULL)
	{
		ask(s, a, kept, projection, &filter);
		if (bifang_scan_read_row_groups_again(s, a, projection, &filter))
		{
			s->open.schema = kept;
			return;
		}
	}
	open_file(s, a, u, projection);
}

void
bifang_files_tell_left_out(const BifangScan *s)
{
	const BfLeftOut *lines = &s->count.left_out;
	BfNotices notices = {.arena = bifang_arena(s->cxt, "lines left out", BIFANG_ARENA_MAX_SCAN)};

	bf_left_out_tell(lines, s->work->files->files[lines->first.file],
					 s->work->files->declared.options, bifang_to_utf8(s->relname), &notices);
	bifang_files_send(&notices);
	bifang_arena_free(notices.arena);
}

/* A predicate is made for each file's own types when the file is opened. Without it, row groups
 * would be fetched that it rules out, so such a scan leaves them to the reader. */
BfStatus
bifang_files_announce_unit(BifangScan *s, BfArena *a, const BfScanUnit *u, int64 *bytes,
						   BfError *err)
{
	const BfFileRead read = {.verify_checksums = s->options.verify_checksums, .pages = s->pages};
	BfOpenFile *file;

	if (s->pred.push != NULL || s->pred.keys != NIL)
		return BF_OK;
	BF_TRY(bifang_unit_open(s->work, a, u, NULL, &file, err));
	return bf_file_prefetch_columns(a, file, read, s->cols.names, s->cols.n_vectors, bytes, err);
}
