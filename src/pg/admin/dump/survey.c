/*
 * pg/admin/dump/survey.c: of which lake tables a dump has the rows; bifang.check_dump().
 */
#include "pg/admin/dump/internal.h"

#include "fmgr.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/ddl/columns/constraints.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

PG_FUNCTION_INFO_V1(bifang_check_dump);

#define TABLE_ID 7 /* the column of bifang.iceberg_tables */

List *
bifang_dump_survey(const BifangDumpPatterns *patterns)
{
	const BifangFields fields = {"iceberg_tables"};
	List *survey = NIL;
	BifangCursor c;

	bifang_cursor_open(&c, &fields, &(BifangLookup){.snap = GetActiveSnapshot()});
	while (bifang_cursor_next(&c, NULL))
	{
		BifangDumpedLake *t = palloc0(sizeof *t);
		const int64 id = DatumGetInt64(bifang_cursor_value(&c, TABLE_ID));
		BifangOptions o;

		CHECK_FOR_INTERRUPTS();
		if (bifang_catalog_table_by_id(id, GetActiveSnapshot(), &t->row))
			t->writer = bifang_lake_writer(&t->row);
		t->row.id = id;
		if (OidIsValid(t->writer) && bifang_binding_options(t->writer, &o) &&
			bifang_options_show_present(&o))
		{
			t->has_rows = bifang_options_built_in(&o);
			t->has_both =
				bifang_manages_outside(&o) && !list_member_oid(patterns->servers, o.serverid);
		}
		if (OidIsValid(t->writer) || t->row.ns == NULL ||
			bifang_dump_has_namespace(patterns, t->row.ns))
			t->goes_with = list_make1_oid(t->writer);
		else
			t->goes_with = bifang_tables_naming(&t->row);
		survey = lappend(survey, t);
	}
	bifang_cursor_close(&c);
	return survey;
}

/* pg_dump only gets this filter if the library has not answered its queries. */
Datum
bifang_check_dump(PG_FUNCTION_ARGS)
{
	bifang_foreach (const BifangDumpedLake, t, bifang_dump_survey(&(BifangDumpPatterns){0}))
		if (!bifang_dump_rows && t->has_rows && bifang_is_hashed_by_enum(t->writer))
			ereport(ERROR,
					(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					 errmsg("cannot dump table \"%s\" without its rows", get_rel_name(t->writer)),
					 errdetail("It is partitioned by the hash of an enum, so a restore has to "
							   "move its rows."),
					 errhint("Leave bifang.dump_rows on.")));
		else if (bifang_dump_rows && (t->has_rows || t->has_both))
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("this dump would lack the rows of lake tables"),
					 errdetail("The library is not preloaded, or does not know this pg_dump."),
					 errhint("Add bifang_fdw to shared_preload_libraries. For a dump without the "
							 "rows, set PGOPTIONS='-c bifang.dump_rows=off'.")));
	PG_RETURN_BOOL(true);
}
