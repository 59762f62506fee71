/*
 * pg/admin/update/statements.c: see statements.h.
 */
#include "pg/admin/update/statements.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/guc.h"

#define ARGUMENTS_MAX 3

int
bifang_statements_begin(void)
{
	int level = NewGUCNestLevel();

	(void) set_config_option("search_path", "pg_catalog, pg_temp", PGC_USERSET, PGC_S_SESSION,
							 GUC_ACTION_SAVE, true, 0, false);
	SPI_connect();
	return level;
}

void
bifang_statements_end(int level)
{
	SPI_finish();
	AtEOXact_GUC(true, level);
}

SPITupleTable *
bifang_statement(const char *query, int n, const char *const *arguments)
{
	Oid types[ARGUMENTS_MAX] = {TEXTOID, TEXTOID, TEXTOID};
	Datum values[ARGUMENTS_MAX];

	Assert(n <= ARGUMENTS_MAX);
	for (int i = 0; i < n; i++)
		values[i] = CStringGetTextDatum(arguments[i]);
	if (SPI_execute_with_args(query, n, types, values, NULL, false, 0) < 0)
		elog(ERROR, "could not update the objects of an earlier release");
	return SPI_tuptable;
}

const char *
bifang_statement_text(const SPITupleTable *rows, uint64 row, int column)
{
	return SPI_getvalue(rows->vals[row], rows->tupdesc, column);
}

uint32
bifang_statement_number(const SPITupleTable *rows, uint64 row, int column)
{
	const char *text = bifang_statement_text(rows, row, column);

	return text == NULL ? 0 : (uint32) strtoul(text, NULL, 10);
}
