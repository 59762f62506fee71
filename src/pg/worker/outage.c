/*
 * pg/worker/outage.c: a store or catalog that does not answer must not take all of a worker's time.
 *
 * Each table would wait for its own timeout, and the tables of other servers behind them. So after
 * a long wait in vain, the work on all tables of that catalog fails at once for a while.
 */
#include "pg/worker/internal.h"

#include "nodes/pg_list.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#define LONG_WAIT_US USECS_PER_SEC
/* The pause is so many times the wait, which leaves the other tables four fifths of the time. */
#define PAUSE_WAITS 4
#define PAUSE_US_MAX (10 * USECS_PER_MINUTE)

typedef struct Outage
{
	char *catalog;
	char *error;
	TimestampTz since;
	TimestampTz until;
} Outage;

static List *outages = NIL; /* in TopMemoryContext */

static const Outage *
outage_of(const char *catalog, TimestampTz now)
{
	ListCell *lc;

	foreach (lc, outages)
	{
		Outage *o = lfirst(lc);

		if (now < o->since || now >= o->until)
		{
			outages = foreach_delete_current(outages, lc);
			pfree(o->catalog);
			pfree(o->error);
			pfree(o);
		}
		else if (strcmp(o->catalog, catalog) == 0)
			return o;
	}
	return NULL;
}

static void
note_outage(const char *catalog, const char *error, int64 waited_us)
{
	MemoryContext old = MemoryContextSwitchTo(TopMemoryContext);
	Outage *o = palloc(sizeof *o);
	int64 pause_us = Min(waited_us * PAUSE_WAITS, PAUSE_US_MAX);

	*o = (Outage){pstrdup(catalog), pstrdup(error), .since = GetCurrentTimestamp()};
	o->until = o->since + pause_us;
	outages = lappend(outages, o);
	MemoryContextSwitchTo(old);
	ereport(LOG, (errmsg("maintenance of the tables of catalog \"%s\" pauses for %d seconds",
						 catalog, (int) (pause_us / USECS_PER_SEC))));
}

char *
bifang_in_transaction_on(const char *catalog, BifangWorkFn work, void *arg, const char *activity)
{
	TimestampTz began = GetCurrentTimestamp();
	const Outage *outage = outage_of(catalog, began);
	int64 waited_us;
	char *error;

	if (outage != NULL)
		return pstrdup(outage->error);
	error = bifang_in_transaction(work, arg, activity);
	waited_us = GetCurrentTimestamp() - began;
	if (error != NULL && catalog[0] != '\0' && waited_us >= LONG_WAIT_US &&
		ERRCODE_TO_CATEGORY(bifang_last_failure) == ERRCODE_CONNECTION_EXCEPTION)
		note_outage(catalog, error, waited_us);
	return error;
}
