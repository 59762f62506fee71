/*
 * pg/catalog/tables/created.c: see created.h.
 */
#include "pg/catalog/tables/created.h"

#include "pg/catalog/rows/mapper.h"

typedef struct Row
{
	int64 table_id;
} Row;

static const Size columns[] = {BIFANG_MEMBER(Row, table_id)};
static const BifangFields fields = BIFANG_FIELDS("created_table", Row, BIFANG_NO_MEMBER, columns);

void
bifang_created_record(int64 table_id)
{
	if (!bifang_created_here(table_id))
		bifang_fields_insert(&fields, &(Row){table_id});
}

bool
bifang_created_here(int64 table_id)
{
	return bifang_rows_has_id(fields.table, "created_table_pkey", 1, table_id);
}

void
bifang_created_forget(int64 table_id)
{
	bifang_rows_delete_of(fields.table, "created_table_pkey", table_id);
}
