/*
 * calls.c: a module for Ways.pm that counts the values which the server computes.
 *
 * The executor counts a function's calls if track_functions is above the function's level. Built-in
 * functions and operators have the highest level that SET accepts, so this module goes one beyond
 * it. Each statement that auto_explain measures then reports the calls since the last report.
 */
#include <postgres.h>

#include <executor/executor.h>
#include <fmgr.h>
#include <pgstat.h>
#include <utils/fmgrtab.h>

PG_MODULE_MAGIC;

static ExecutorEnd_hook_type next_end;

static int64
take_calls(void)
{
	int64 total = 0;

	for (int i = 0; i < fmgr_nbuiltins; i++)
	{
		/* The entry's type depends on the version, but it always begins with the calls. */
		PgStat_Counter *calls = (PgStat_Counter *) find_funcstat_entry(fmgr_builtins[i].foid);

		if (calls == NULL)
			continue;
		total += *calls;
		*calls = 0;
	}
	return total;
}

static void
report_calls(QueryDesc *query)
{
	next_end(query);
	if (query->instrument_options != 0)
		elog(INFO, "server calls=" INT64_FORMAT, take_calls());
}

void
_PG_init(void)
{
	pgstat_track_functions = TRACK_FUNC_ALL + 1;
	next_end = ExecutorEnd_hook != NULL ? ExecutorEnd_hook : standard_ExecutorEnd;
	ExecutorEnd_hook = report_calls;
}
