/*
 * pg/scan/source/files/path.c: the Parquet files of a path that a function or COPY names; see
 * internal.h.
 */
#include "pg/scan/source/files/internal.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/store/access.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/tree.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

void
bifang_path_begin(const char *path, const char *function, BifangPath *out)
{
	bifang_check_path_role(function);
	*out = (BifangPath){0};
	bifang_option_defaults(BF_ON_TABLE, &out->options);
	out->options.format = bifang_format_find("parquet");
	out->options.time_zone = pg_get_timezone_name(session_timezone);
	out->set.format = out->options.format->file_format;
	out->options.location = bifang_to_utf8(bifang_location(path, "path"));
	out->listing = bifang_listing(bifang_store_of_argument(out->options.location));
}

List *
bifang_path_choose(BifangPath *p, TupleDesc desc)
{
	List *paths = bifang_expand_tree(p->listing, p->set.format, p->options.location, ERROR);
	BfFileRef *files;

	p->desc = desc;
	p->columns = palloc((Size) (desc->natts + 1) * sizeof *p->columns);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);

		p->columns[i] = (BifangFileColumn){
			{bifang_to_utf8(NameStr(att->attname)), 1}, att->atttypid, att->atttypmod};
	}
	(void) bifang_files_check_plain(p->listing, &p->options, paths, ERROR);
	p->set.layout = bifang_hive_layout(&p->options, linitial(paths));
	paths = bifang_require_files(p->listing, p->set.format, p->options.location, paths);
	p->set.files = files =
		palloc_extended((Size) list_length(paths) * sizeof *files, MCXT_ALLOC_HUGE);
	bifang_foreach (const char, path, paths)
		files[p->set.n_files++] = bifang_listing_file(p->listing, path);
	return paths;
}

static BfOpenFile *
open_file(BifangPath *p, BfArena *a, const char *path)
{
	const BfFileAccess access = {.ref = bifang_listing_file(p->listing, path), .set = &p->set};

	return BIFANG_RESULT(BfOpenFile *, bf_file_open, a, p->set.format, access);
}

BfReader *
bifang_path_read(BifangPath *p, BfArena *a, const char *path, const BfField **fields)
{
	const int32 n = p->desc->natts;
	const BfOpenFile *file = open_file(p, a, path);
	int32 *numbers = palloc((Size) (n + 1) * sizeof *numbers);
	BfProjection *projection = palloc(sizeof *projection);
	BfFileRead read = {.projection = projection,
					   .verify_checksums = p->options.verify_checksums,
					   .end_group = file->n_groups};

	for (int32 i = 0; i < n; i++)
		numbers[i] = i;
	*projection =
		(BfProjection){.schema = bifang_files_columns(a, &p->options, file, p->columns, n, &read),
					   .fields = numbers,
					   .n_fields = n};
	*fields = projection->schema->fields;
	return BIFANG_RESULT(BfReader *, bf_file_read, a, file, &read);
}

static BifangPath *
list_files(const char *path, TupleDesc columns, List **paths)
{
	BifangPath *p = palloc(sizeof *p);

	bifang_path_begin(path, "bifang.read_parquet", p);
	*paths = bifang_path_choose(p, columns);
	return p;
}

static int64
count_rows(BifangPath *p, BfArena *a, const char *path)
{
	return open_file(p, a, path)->n_rows;
}

const BifangPathCalls bifang_parquet_paths = {list_files, count_rows, bifang_path_read};
