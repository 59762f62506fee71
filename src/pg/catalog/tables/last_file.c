/*
 * pg/catalog/tables/last_file.c: see last_file.h.
 */
#include "pg/catalog/tables/last_file.h"

#include "base/names.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/encoding.h"
#include "pg/server/remove.h"
#include "store/uri.h"

typedef struct Row
{
	const char *dir;
	const char *path;
	ItemPointerData place;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(dir), AT(path) | BIFANG_AS_PATH};
static const BifangFields fields = BIFANG_FIELDS("last_file", Row, AT(place), columns);

/* A directory has one row, whichever link or scheme leads to it. */
static Row
row_of(const char *dir)
{
	const char *real = bifang_real_path(dir);
	Row row = {0};

	if (bf_is_uri(dir))
		dir = strchr(dir, ':') + 1;
	else if (real != NULL)
		dir = bifang_rows_stored_path(real);
	row.dir = pstrdup(bifang_shown(dir));
	if (bifang_rows_exist("last_file"))
		(void) bifang_fields_find(
			&fields, &(BifangLookup){"last_file_pkey", {BIFANG_IS_TEXT(row.dir)}}, &row);
	return row;
}

const char *
bifang_last_file(const char *dir)
{
	const char *path = row_of(dir).path;

	return path != NULL ? psprintf("%s%s", dir, path + bf_path_length_above(path, 2)) : NULL;
}

void
bifang_last_file_set(const char *dir, const char *path)
{
	Row row = row_of(dir);

	if (path == NULL && row.path != NULL)
		bifang_fields_delete(&fields, &row);
	row.path = path;
	if (path != NULL && bifang_rows_exist("last_file"))
		bifang_fields_write(&fields, &row);
}
