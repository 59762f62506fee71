/*
 * read/format/seen_rows.c: see seen_rows.h.
 */
#include "read/format/seen_rows.h"

#include <string.h>

#include "base/minmax.h"

#define SEEN_MAX 20000

static int64_t
seen_key(const BfFileKey *key)
{
	const BfPathInfo *info = &key->info;
	uint64_t h = bf_hash((uint64_t) info->size, key->name, strlen(key->name));

	h = bf_hash(h, &info->mtime_us, sizeof info->mtime_us);
	return (int64_t) bf_hash(h, &info->inode, sizeof info->inode);
}

BfStatus
bf_seen_rows_put(BfMap *seen, const BfFileKey *key, int64_t rows, BfError *err)
{
	int64_t *known;

	if (seen->n >= SEEN_MAX)
		bf_map_clear(seen);
	BF_TRY(bf_map_put_number(seen, seen_key(key), rows, &known, err));
	*known = rows;
	return BF_OK;
}

bool
bf_seen_rows_get(const BfMap *seen, const BfFileKey *key, int64_t *rows)
{
	const int64_t *known = bf_map_find_number(seen, seen_key(key));

	if (known != NULL)
		*rows = *known;
	return known != NULL;
}

/* As many as writers put into a row group by default, or less. */
#define GROUP_ROWS 131072.0
/* Pages of several columns don't end together: what has to be decoded for a row, about. */
#define PAGE_ROWS 20000.0

#define TABLES_MAX 104857
/* Of a file, and in all; they are alike. */
#define GROUPS_MAX 64
#define GROUPS_ENOUGH 256

typedef struct Learned
{
	double rows;
	double groups;
	double indexed; /* of them: with a page index */
	bool inexact;	/* a file does not call its bounds exact */
} Learned;

/* A writer says so of all integers or of none. */
static bool
has_exact_bounds(const BfOpenFile *file)
{
	const BfSchema *schema = file->schema;

	for (int32_t i = 0; i < schema->n_fields; i++)
	{
		BfStorage storage = bf_type_storage(schema->fields[i].type);
		BfColumnPart part;

		if ((storage == BF_STORE_I32 || storage == BF_STORE_I64) &&
			file->format->row_groups->statistics(file, 0, i, &part) && part.stats.has_min)
			return part.stats.exact;
	}
	return false;
}

static Learned *
find(const BfMap *tables, int64_t table)
{
	const int64_t *at = tables->arena == NULL ? NULL : bf_map_find_number(tables, table);

	return at == NULL ? NULL : (Learned *) (intptr_t) *at;
}

BfStatus
bf_seen_row_groups_add(BfMap *tables, int64_t table, const BfOpenFile *file, BfError *err)
{
	const int32_t n = BF_MIN(file->n_groups, GROUPS_MAX);
	Learned *t = find(tables, table);
	int64_t *ignored;

	if (file->format->row_groups == NULL || (t == NULL && tables->n >= TABLES_MAX))
		return BF_OK;
	if (t == NULL)
	{
		BF_NEW(tables->arena, t, 1, err);
		BF_TRY(bf_map_put_number(tables, table, (intptr_t) t, &ignored, err));
	}
	if (t->groups >= GROUPS_ENOUGH)
		return BF_OK;
	for (int32_t i = 0; i < n; i++)
		t->rows += (double) file->format->row_groups->rows(file, i);
	t->groups += n;
	t->inexact |= n > 0 && !has_exact_bounds(file);
	t->indexed += n > 0 && file->format->row_groups->has_page_index(file, 0) ? n : 0;
	BF_ASSERT(t->indexed <= t->groups);
	return BF_OK;
}

double
bf_seen_unit_rows(const BfMap *tables, int64_t table)
{
	const Learned *t = find(tables, table);
	double rows;

	if (t == NULL || t->groups == 0)
		return GROUP_ROWS;
	rows = t->rows / t->groups;
	return rows + (BF_MIN(rows, PAGE_ROWS) - rows) * (t->indexed / t->groups);
}

bool
bf_seen_exact_bounds(const BfMap *tables, int64_t table)
{
	const Learned *t = find(tables, table);

	return t != NULL && t->groups > 0 && !t->inexact;
}
