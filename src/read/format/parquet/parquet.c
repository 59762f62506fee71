/*
 * read/format/parquet/parquet.c: see parquet.h. The reader is read/readers/parquet_reader.h.
 */
#include "read/format/parquet/parquet.h"

#include "read/format/parquet/meanings.h"
#include "read/format/parquet/row_index.h"
#include "read/readers/parquet_reader.h"
#include "parquet/members.h"

#define MAGIC_BYTES 4

/* ---- plain files ---- */

/* Either end is enough, so that a damaged Parquet file is reported by its reader. */
static BfStatus
recognize(BfArena *a, BfFileRef ref, bool *found, BfError *err)
{
	BfStoreFile *file;
	BfStoreInfo info;

	*found = false;
	if (ref.size == BF_STORE_SIZE_UNKNOWN)
	{
		if (bf_store_stat(a, ref.store, ref.uri, &info, err) != BF_OK)
			return bf_is_uri(ref.uri) ? err->code : BF_OK;
		if (info.file.kind != BF_PATH_FILE)
			return BF_OK;
		ref = bf_file_ref_listed(ref.store, ref.uri, &info);
	}
	if (ref.size < MAGIC_BYTES)
		return BF_OK;
	BF_TRY(bf_store_open(a, ref, &file, err));
	for (int end = 1; end >= 0 && !*found && bf_store_size(file) >= MAGIC_BYTES; end--)
	{
		char magic[MAGIC_BYTES];

		BF_TRY(bf_store_read(file, end * (bf_store_size(file) - MAGIC_BYTES), magic, sizeof magic,
							 err));
		*found = memcmp(magic, "PAR1", MAGIC_BYTES) == 0 || memcmp(magic, "PARE", MAGIC_BYTES) == 0;
	}
	return BF_OK;
}

static BfStatus
read_schema(BfArena *a, BfFileRef ref, const BfFlatOptions *text, int32_t n_earlier,
			BfFileSchema *out, BfError *err)
{
	const BfSchema *described;
	BfParquetFile *file;

	(void) text;
	(void) n_earlier;
	BF_TRY(bf_exec_parquet_open(a, ref, NULL, &file, err));
	BF_TRY(bf_parquet_describe(a, file, &described, err));
	*out = (BfFileSchema){.schema = *described};
	return BF_OK;
}

/* Clears the ids of a field and its members, so that the reader finds them by name. */
static BfStatus
without_ids(BfArena *a, BfField *f, BfError *err)
{
	BfField *children;

	f->id = 0;
	if (f->n_children == 0)
		return BF_OK;
	BF_NEW(a, children, f->n_children, err);
	memcpy(children, f->children, (size_t) f->n_children * sizeof *children);
	f->children = children;
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(without_ids(a, &children[i], err));
	return BF_OK;
}

/* Returns -1 if the file has fewer columns of exactly that name. */
static int32_t
find_occurrence(const BfSchema *s, const char *name, int32_t occurrence)
{
	for (int32_t i = 0; i < s->n_fields; i++)
		if (strcmp(s->fields[i].name, name) == 0 && --occurrence == 0)
			return i;
	return -1;
}

/* A later column of a repeated name is found by its id, or by its place in a file without ids. */
static BfStatus
by_place(BfArena *a, BfParquetFile *file, int32_t column, BfField *f, BfError *err)
{
	if (bf_parquet_has_field_ids(file))
		return BF_OK;
	BF_TRY(without_ids(a, f, err));
	f->id = column + 1;
	return BF_OK;
}

static BfStatus
find_column(BfArena *a, const BfOpenFile *f, const BfFileColumn *c, BfField *out, bool *found,
			BfError *err)
{
	const bool is_first = c->occurrence == 1;
	const BfSchema *all = f->described;
	const int32_t column = is_first ? bf_fields_find(all->fields, all->n_fields, c->name)
									: find_occurrence(all, c->name, c->occurrence);

	*found = column >= 0;
	if (*found)
	{
		*out = all->fields[column];
		/* The name must not find a column of the file in another letter case. */
		if (out->meaning.kind == BF_MEANS_ROW_INDEX)
			BF_TRY_PTR(a, out->name, bf_arena_printf(a, "%s/", c->name), err);
		return is_first ? without_ids(a, out, err) : by_place(a, f->own, column, out, err);
	}
	/* With its own name, a column that matches several columns of the file stays an error. */
	*out = (BfField){.name = c->name, .type = BF_TYPE(NULL)};
	if (!is_first)
		BF_TRY_PTR(a, out->name, bf_arena_printf(a, "%s/", c->name), err);
	return BF_OK;
}

static bool
means_null_key(const BfOpenFile *f)
{
	return bf_parquet_spells_null_key(f->own);
}

/* ---- reading ---- */

static BfStoreRange
first_read(const BfFooterCache *footers, BfFileRef ref)
{
	if (bf_footer_peek(footers, ref.store, ref.uri, ref.size) != NULL)
		return (BfStoreRange){0, 0};
	return bf_file_end(ref, BF_PARQUET_TAIL_BYTES);
}

static void
describe(BfOpenFile *f, const BfParquetFile *file)
{
	f->schema = bf_parquet_schema(file);
	f->n_rows = bf_parquet_n_rows(file);
	f->n_groups = bf_parquet_n_row_groups(file);
	f->own = (void *) (uintptr_t) file;
}

static BfStatus
open_file(BfArena *a, BfOpenFile *f, BfError *err)
{
	BfParquetFile *file;

	BF_TRY(bf_footer_open(f->access.footers, a, f->access.ref, f->access.io, &file, err));
	describe(f, file);
	return f->access.set != NULL ? bf_parquet_describe(a, file, &f->described, err) : BF_OK;
}

/* The rescan cache holds no member vectors, so it asks for the texts. */
static BfStatus
read_kept(BfArena *a, const BfOpenFile *f, const BfFileRead *r, BfReader **out, BfError *err)
{
	const BfSchema *table = r->projection->schema;
	BfProjection *texts;
	BfSchema *schema;

	BF_NEW(a, texts, 1, err);
	*texts = *r->projection;
	if (bf_parquet_has_members(f->own))
	{
		BF_NEW(a, schema, 1, err);
		*schema = *table;
		BF_NEW_RAW(a, schema->fields, table->n_fields, err);
		for (int32_t i = 0; i < table->n_fields; i++)
		{
			schema->fields[i] = table->fields[i];
			schema->fields[i].members = NULL;
		}
		texts->schema = schema;
	}
	return bf_keep_row_groups(a, r->kept, f->own, texts, r->constants, r->first_group, r->end_group,
							  r->filter, r->counters, out, err);
}

static BfStatus
read_file(BfArena *a, const BfOpenFile *f, const BfFileRead *r, BfReader **out, BfError *err)
{
	bf_parquet_verify_checksums(f->own, r->verify_checksums);
	bf_parquet_cache_pages(f->own, r->pages);
	if (bf_row_index_is_read(r->projection))
		return bf_row_index_reader(a, f->own, r, out, err);
	if (r->kept != NULL)
		return read_kept(a, f, r, out, err);
	return bf_exec_parquet_reader_filtered(a, f->own, r->projection, r->constants, r->first_group,
										   r->end_group, r->filter, r->counters, out, err);
}

/* ---- row groups ---- */

static int64_t
group_rows(const BfOpenFile *f, int32_t group)
{
	return bf_parquet_row_group_rows(f->own, group);
}

static bool
statistics(const BfOpenFile *f, int32_t group, int32_t field, BfColumnPart *out)
{
	BfParquetValues values;

	*out = (BfColumnPart){.distinct = -1, .bytes = -1};
	if (!bf_parquet_row_group_stats(f->own, group, field, &out->stats))
		return false;
	if (bf_parquet_row_group_values(f->own, group, field, &values))
	{
		out->distinct = values.distinct;
		out->bytes = values.bytes;
		out->coding = values.has_dictionary ? BF_PART_DICTIONARY : BF_PART_PLAIN;
	}
	return true;
}

static bool
has_page_index(const BfOpenFile *f, int32_t group)
{
	return bf_parquet_row_group_indexed(f->own, group);
}

static BfStatus
may_match(BfArena *a, const BfOpenFile *f, const BfFileRead *r, bool *out, BfError *err)
{
	return bf_exec_parquet_allows(a, f->own, r->projection, r->constants, r->filter, out, err);
}

static BfStatus
prefetch(BfArena *a, const BfOpenFile *f, const BfFileRead *r, int64_t *bytes, BfError *err)
{
	const BfRowFilter filter = r->filter != NULL ? *r->filter : (BfRowFilter){0};

	bf_parquet_verify_checksums(f->own, r->verify_checksums);
	bf_parquet_cache_pages(f->own, r->pages);
	return bf_exec_parquet_announce(a, f->own, r->projection, r->constants, &filter, bytes, err);
}

static BfStatus
member_places(BfArena *a, const BfOpenFile *f, const BfField *field, bool *in_columns,
			  bool *in_text, BfError *err)
{
	return bf_exec_parquet_member_places(a, f->own, field, in_columns, in_text, err);
}

static bool
peek(const BfFooterCache *footers, BfFileRef ref, BfOpenFile *out)
{
	const BfParquetFile *file = bf_footer_peek(footers, ref.store, ref.uri, ref.size);

	if (file == NULL)
		return false;
	*out = (BfOpenFile){.format = &bf_format_parquet, .access.ref = ref};
	describe(out, file);
	return true;
}

static int64_t
statistics_version(const BfOpenFile *f)
{
	return bf_parquet_n_dictionaries_known(f->own);
}

static const BfRowGroupCalls row_groups = {
	.rows = group_rows,
	.statistics = statistics,
	.has_page_index = has_page_index,
	.may_match = may_match,
	.prefetch = prefetch,
	.member_places = member_places,
	.peek = peek,
	.statistics_version = statistics_version,
};

const BfFileFormat bf_format_parquet = {
	.name = "Parquet",
	.extensions = {".parquet"},
	.in_manifests = BF_ICE_FORMAT_PARQUET,
	.splits = true,
	.recognize = recognize,
	.schema = read_schema,
	.column = find_column,
	.means_null_key = means_null_key,
	.first_read = first_read,
	.open = open_file,
	.read = read_file,
	.row_groups = &row_groups,
};
