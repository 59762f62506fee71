/*
 * pg/scan/read/learned.c: what a backend has seen of a table's files; see worklist.h.
 */
#include "pg/scan/read/worklist.h"

#include "utils/hsearch.h"

/* As many as writers put into a row group by default, or less. */
#define GROUP_ROWS 131072.0
/* Pages of several columns don't end together: what has to be decoded for a row, about. */
#define PAGE_ROWS 20000.0

#define BYTES_MAX ((long) 4 << 20)
/* Of a file, and in all; they are alike. */
#define GROUPS_MAX 64
#define GROUPS_ENOUGH 256

typedef struct Learned
{
	Oid relid;
	double rows;
	double groups;
	double indexed; /* of them: with a page index */
	bool inexact;	/* a file does not call its bounds exact */
} Learned;

static HTAB *tables;

/* A writer says so of all integers or of none. */
static bool
has_exact_bounds(const BfOpenFile *file)
{
	const BfSchema *schema = file->schema;

	for (int32 i = 0; i < schema->n_fields; i++)
	{
		BfStorage storage = bf_type_storage(schema->fields[i].type);
		BfColumnPart part;

		if ((storage == BF_STORE_I32 || storage == BF_STORE_I64) &&
			file->format->row_groups->statistics(file, 0, i, &part) && part.stats.has_min)
			return part.stats.exact;
	}
	return false;
}

void
bifang_learned_file(Oid relid, const BfOpenFile *file)
{
	int32 n = Min(file->n_groups, GROUPS_MAX);
	Learned *t;
	bool found;

	if (file->format->row_groups == NULL)
		return;
	if (tables == NULL)
	{
		HASHCTL how = {.keysize = sizeof(Oid), .entrysize = sizeof(Learned)};

		tables = hash_create("bifang: files of tables", 64, &how, HASH_ELEM | HASH_BLOBS);
	}
	if (hash_get_num_entries(tables) >= BYTES_MAX / (long) sizeof *t &&
		hash_search(tables, &relid, HASH_FIND, NULL) == NULL)
		return;
	t = hash_search(tables, &relid, HASH_ENTER, &found);
	if (!found)
		*t = (Learned){.relid = relid};
	if (t->groups >= GROUPS_ENOUGH)
		return;
	for (int32 i = 0; i < n; i++)
		t->rows += (double) file->format->row_groups->rows(file, i);
	t->groups += n;
	t->inexact |= n > 0 && !has_exact_bounds(file);
	t->indexed += n > 0 && file->format->row_groups->has_page_index(file, 0) ? n : 0;
	Assert(t->indexed <= t->groups);
}

double
bifang_learned_unit_rows(Oid relid)
{
	const Learned *t = tables == NULL ? NULL : hash_search(tables, &relid, HASH_FIND, NULL);
	double rows;

	if (t == NULL || t->groups == 0)
		return GROUP_ROWS;
	rows = t->rows / t->groups;
	return rows + (Min(rows, PAGE_ROWS) - rows) * (t->indexed / t->groups);
}

bool
bifang_learned_exact_bounds(Oid relid)
{
	const Learned *t = tables == NULL ? NULL : hash_search(tables, &relid, HASH_FIND, NULL);

	return t != NULL && t->groups > 0 && !t->inexact;
}
