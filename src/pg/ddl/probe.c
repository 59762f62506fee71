/*
 * pg/ddl/probe.c: see probe.h.
 */
#include "pg/ddl/probe.h"

#include "executor/spi.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"

static void
set_for_query(const char *name, const char *value)
{
	(void) set_config_option(name, value, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0,
							 false);
}

bool
bifang_has_row(const char *query)
{
	static const char *const points[] = {"bifang.as_of_snapshot", "bifang.as_of_timestamp",
										 "bifang.ref", "bifang.changes_since"};
	int level = NewGUCNestLevel();
	bool found;

	for (int i = 0; i < (int) lengthof(points); i++)
		set_for_query(points[i], "");
	set_for_query("constraint_exclusion", "off");
	PushActiveSnapshot(GetLatestSnapshot());
	SPI_connect();
	if (SPI_execute(query, true, 1) != SPI_OK_SELECT)
		elog(ERROR, "cannot look for rows");
	found = SPI_processed > 0;
	SPI_finish();
	PopActiveSnapshot();
	AtEOXact_GUC(true, level);
	return found;
}
