/*
 * pg/admin/recovery/dump_warning.c: tells the user of pg_dump what a dump has of lake tables.
 *
 * Without --verbose, pg_dump shows the server's warnings only until its first query has ended. The
 * server knows none of the dump's options by then, so the warning has to be true for all of them.
 */
#include "pg/admin/hooks.h"

#include "access/parallel.h"
#include "foreign/foreign.h"
#include "miscadmin.h"

#include "pg/catalog/option/options.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"

static bool
has_lake_tables(Oid serverid)
{
	BifangOptions server;

	bifang_server_options_get(serverid, &server);
	bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
	{
		BifangOptions o = server;

		bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, &o);
		if (bifang_options_show_present(&o))
			return true;
	}
	return false;
}

static void
warn(void *arg)
{
	StringInfoData options;

	initStringInfo(&options);
	bifang_foreach_oid (serverid, bifang_servers())
		if (has_lake_tables(serverid))
			appendStringInfo(&options, " --include-foreign-data=%s",
							 GetForeignServer(serverid)->servername);
	if (options.len > 0)
		ereport(
			WARNING,
			(errmsg("a dump has the rows of lake tables only with%s", options.data),
			 errdetail(
				 "Otherwise it needs the warehouse's files, and lasts only for "
				 "bifang.garbage_grace. Schema \"bifang\" has the newest rows and the file names "
				 "of all lake tables, also of those that -T or --exclude-table-data exclude."),
			 errhint("To exclude rows, add --exclude-table-data='bifang.*' too. Every dump gets "
					 "this warning, unless you set PGOPTIONS='-c client_min_messages=error'.")));
}

/* A wrong option of a server must not keep a database from being dumped. */
void
bifang_warn_of_dump(void)
{
	static bool has_queried;

	if (has_queried)
		return;
	has_queried = true;
	if (bifang_client_is("pg_dump") && !IsBinaryUpgrade && !IsParallelWorker())
		(void) bifang_attempt(warn, NULL);
}
