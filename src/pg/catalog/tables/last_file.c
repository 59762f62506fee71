/*
 * pg/catalog/tables/last_file.c: see last_file.h.
 */
#include "pg/catalog/tables/last_file.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "store/uri.h"

typedef struct Row
{
	const char *key;
	const char *path;
	ItemPointerData place;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(key), AT(path) | BIFANG_AS_PATH};
static const BifangFields fields = BIFANG_FIELDS("last_file", Row, AT(place), columns);

/* A directory has one row, whichever link or scheme leads to it. */
static Row
row_of(const char *key, BifangSees sees)
{
	const char *real = bifang_real_path(key);
	Row row = {0};

	if (bf_is_uri(key))
		key = strchr(key, ':') + 1;
	else if (real != NULL)
		key = bifang_rows_stored_path(real);
	row.key = pstrdup(bifang_shown(key));
	(void) bifang_fields_find(
		&fields, &(BifangLookup){"last_file_pkey", {BIFANG_IS_TEXT(row.key)}, .sees = sees}, &row);
	return row;
}

const char *
bifang_last_file(const char *key)
{
	const Row seen = row_of(key, BIFANG_SEES_WORK), row = row_of(key, BIFANG_SEES_LATEST);

	if (memcmp(&seen.place, &row.place, sizeof row.place) != 0)
		bifang_rows_refuse();
	return row.path;
}

List *
bifang_last_files(void)
{
	List *tables = NIL;

	bifang_foreach (const Row, row,
					bifang_fields_list(&fields, &(BifangLookup){.sees = BIFANG_SEES_LATEST}))
		tables = lappend(tables, BIFANG_NEW(BifangLakeTable,
											.uuid = strchr(row->key, '/') == NULL ? row->key : NULL,
											.metadata_location = row->path));
	return tables;
}

void
bifang_last_file_set(const char *key, const char *path)
{
	Row row = row_of(key, BIFANG_SEES_LATEST);

	if (path == NULL && row.path != NULL)
		bifang_fields_delete(&fields, &row);
	row.path = path;
	if (path != NULL)
		bifang_fields_write(&fields, &row);
}
