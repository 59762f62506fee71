/*
 * pg/catalog/tables/sizes.c: see sizes.h.
 */
#include "pg/catalog/tables/sizes.h"

#include "utils/builtins.h"

#include "base/ascii.h"
#include "iceberg/table/boundary.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/host.h"
#include "store/uri.h"

/* Columns of bifang.iceberg_tables. */
enum
{
	TABLES_LOCATION = 4,
	TABLES_ID = 7
};

#define AT(member) BIFANG_MEMBER(BifangRecordedSize, member)
static const Size columns[] = {AT(table_id), AT(bytes), AT(data_files), AT(coverage)};
static const BifangFields fields =
	BIFANG_FIELDS("recorded_size", BifangRecordedSize, BIFANG_NO_MEMBER, columns);

/* Another engine can write any number. Below this one, sums of sizes do not overflow. */
#define TOTAL_MAX (PG_INT64_MAX / 4)

static int64
total_of(const BfIceSnapshot *head, const char *key)
{
	const char *text = head == NULL ? "0" : bf_ice_summary(head, key);
	int64_t total;

	return text != NULL && text[0] != '\0' &&
				   bf_ascii_number(text, strlen(text), TOTAL_MAX, &total) == strlen(text)
			   ? total
			   : -1;
}

/* A damaged coverage counts as empty, because a size is no reason to refuse a commit. */
static BifangRecordedSize
size_of_metadata(int64 table_id, const BfIceTable *t)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	const BfIceSnapshot *head = bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN);
	BifangRecordedSize size = {table_id, total_of(head, "total-files-size"),
							   total_of(head, "total-data-files"), ""};
	BfError ignored = {0};
	BfCoverage covered;
	BfBuffer *text;

	BIFANG_CALL(bf_buffer_new, arena, BIFANG_ARENA_MAX_METADATA, &text);
	if (bf_ice_covered_parquet(arena, t, head, &covered, &ignored) == BF_OK &&
		bf_coverage_format(&covered, text, &ignored) == BF_OK && text->len > 0)
		size.coverage = pnstrdup((const char *) text->data, text->len);
	bifang_arena_free(arena);
	return size;
}

static bool
find_record(int64 table_id, Snapshot snap, BifangRecordedSize *out)
{
	return bifang_fields_find(
		&fields, &(BifangLookup){"recorded_size_pkey", {BIFANG_IS(table_id)}, snap}, out);
}

static BifangRecordedSize
size_without_record(int64 table_id, Datum location)
{
	const char *path =
		location != 0 ? bifang_catalog_find_path(TextDatumGetCString(location)) : NULL;
	BfArena *arena = bifang_arena(CurrentMemoryContext, "metadata", BIFANG_ARENA_MAX_METADATA);
	BifangRecordedSize size = {table_id, -1, -1, ""};
	BfError ignored = {0};
	BfIceTable *t;

	if (path != NULL && !bf_is_uri(path) &&
		bf_ice_load(arena, NULL, path, NULL, &t, &ignored) == BF_OK)
		size = size_of_metadata(table_id, t);
	bifang_arena_free(arena);
	return size;
}

bool
bifang_size_find(const char *catalog, const char *ns, const char *name, Snapshot snap,
				 BifangRecordedSize *out)
{
	BifangCursor c;
	bool found;

	bifang_cursor_open(
		&c, &(BifangFields){"iceberg_tables"},
		&(BifangLookup){"iceberg_tables_pkey",
						{BIFANG_IS_TEXT(catalog), BIFANG_IS_TEXT(ns), BIFANG_IS_TEXT(name)},
						snap});
	found = bifang_cursor_next(&c, NULL);
	if (found)
	{
		const int64 id = DatumGetInt64(bifang_cursor_value(&c, TABLES_ID));

		if (!find_record(id, snap, out))
			*out = size_without_record(id, bifang_cursor_value(&c, TABLES_LOCATION));
	}
	bifang_cursor_close(&c);
	return found;
}

bool
bifang_size_is_missing(int64 table_id)
{
	return !find_record(table_id, NULL, NULL);
}

void
bifang_size_record(int64 table_id, const BfIceTable *t)
{
	BifangRecordedSize size;
	BifangRecordedSize old;
	BifangCursor c;

	size = size_of_metadata(table_id, t);
	bifang_cursor_open(
		&c, &fields,
		&(BifangLookup){"recorded_size_pkey", {BIFANG_IS(table_id)}, .lock = RowExclusiveLock});
	if (!bifang_cursor_next(&c, &old))
		bifang_fields_insert(&fields, &size);
	else if (old.bytes != size.bytes || old.data_files != size.data_files ||
			 strcmp(old.coverage, size.coverage) != 0)
		bifang_cursor_update(&c, &size, NULL);
	bifang_cursor_close(&c);
}

void
bifang_size_forget(int64 table_id)
{
	bifang_rows_delete_of("recorded_size", "recorded_size_pkey", table_id);
}
