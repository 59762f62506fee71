/*
 * pg/catalog/neighbours.c: see neighbours.h.
 */
#include "pg/catalog/neighbours.h"

#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "iceberg/table/archive.h"
#include "iceberg/table/history.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* A snapshot that has been main's head, and since when. */
typedef struct State
{
	int64 id; /* -1: none */
	int64 sequence_number;
	int64 ms;
} State;

/* The nearest states on both sides of a sequence number. One with that number counts as earlier. */
typedef struct Neighbours
{
	int64 sequence_number;
	State before;
	State after;
} Neighbours;

const char *
bifang_time_text(int64 ms)
{
	return pstrdup(timestamptz_to_str((Max(ms, 0) - BIFANG_UNIX_MSECS) * 1000));
}

static void
consider(Neighbours *n, State s)
{
	if (s.sequence_number <= n->sequence_number)
	{
		if (n->before.id == -1 || s.sequence_number > n->before.sequence_number)
			n->before = s;
	}
	else if (n->after.id == -1 || s.sequence_number < n->after.sequence_number)
		n->after = s;
}

static const char *
state_text(State s)
{
	return s.id == -1 ? "none"
					  : psprintf("snapshot " INT64_FORMAT " of %s", s.id, bifang_time_text(s.ms));
}

static int
errdetail_neighbours(const BifangHistory *h, const BfIceSnapshot *point)
{
	const BfIceSnapshotLog *log = &h->metadata->snapshot_log;
	Neighbours n = {point->sequence_number, {.id = -1}, {.id = -1}};

	for (int32 i = 0; i < log->n; i++)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(h->metadata, log->ids[i]);

		if (s != NULL && !bf_ice_is_half(h->metadata, s))
			consider(&n, (State){s->id, s->sequence_number, log->ms[i]});
	}
	bifang_foreach (const BfIceArchived, s, h->archived)
		if (!s->is_step)
			consider(&n, (State){s->id, s->sequence_number, s->made_ms});
	return errdetail("The nearest earlier state is %s, and the nearest later one is %s.",
					 state_text(n.before), state_text(n.after));
}

void
bifang_refuse_thinned(const BifangHistory *h, const BfIceSnapshot *earlier, int64 time_ms)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("the snapshot that table \"%s\" had at %s was thinned",
						   get_rel_name(h->relid), bifang_time_text(time_ms)),
					errdetail_neighbours(h, earlier),
					errhint("Ask for one of these. The table option \"thin_age\" says how long all "
							"snapshots are kept.")));
}

void
bifang_refuse_half(const BifangHistory *h, const BfIceSnapshot *half)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("snapshot " INT64_FORMAT
					" of table \"%s\" has the deletes of a flush without its new rows",
					half->id, get_rel_name(h->relid)),
			 errdetail_neighbours(h, half),
			 errhint("Ask for one of these. If there is no later one, call bifang.flush().")));
}
