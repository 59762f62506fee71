/*
 * pg/catalog/tables/subsets.c: see subsets.h.
 */
#include "pg/catalog/tables/subsets.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

#define KIND_HIDDEN 'h'

typedef struct Subset
{
	Oid relid;
	char kind;
	int32 attnum;
	const char *hidden;
	ItemPointerData row;
} Subset;

#define AT(member) BIFANG_MEMBER(Subset, member)
static const Size columns[] = {AT(relid), AT(kind), AT(attnum), AT(hidden), BIFANG_NO_MEMBER};
static const BifangFields fields = BIFANG_FIELDS("engine_change", Subset, AT(row), columns);

static List *
rows_of(Oid relid)
{
	return bifang_fields_list(&fields,
							  &(BifangLookup){"engine_change_table_idx", {BIFANG_IS_OID(relid)}});
}

bool
bifang_subset_is_recorded(Oid relid)
{
	bifang_foreach (const Subset, subset, rows_of(relid))
		if (subset->kind == KIND_HIDDEN)
			return true;
	return false;
}

void
bifang_subset_record(Oid relid, const char *hidden)
{
	if (!bifang_subset_is_recorded(relid))
		bifang_fields_write(&fields, &(Subset){relid, KIND_HIDDEN, 0, hidden});
}

void
bifang_subset_forget(Oid relid)
{
	bifang_foreach (const Subset, subset, rows_of(relid))
		bifang_fields_delete(&fields, subset);
}
