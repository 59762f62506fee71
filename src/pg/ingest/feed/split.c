/*
 * pg/ingest/feed/split.c: writes an intake in parts, to get past the records that make it fail.
 *
 * An error does not tell which record has caused it, least of all that of a user's statement. So a
 * range that fails is halved, first by partitions and then by offsets. What succeeds stays written,
 * and each partition keeps its order. The failed writes together cost about twice the intake.
 */
#include "pg/ingest/feed/internal.h"

#include "utils/timestamp.h"

#include "pg/dml/apply/events.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"

/* In the background, the rest is left to the next ingest after so long. */
#define FOLLOWER_MS 2000
#define JOB_MS 30000

typedef struct Split
{
	BifangFeedRun *run;
	int64_t *done;		 /* by partition: all offsets before this one are written */
	const int64_t *ends; /* of the whole intake */
	TimestampTz began;
	bool is_late;
} Split;

/* Writes the partitions from `first` to before `end`, at most `most` offsets of each. */
static ErrorData *
try_range(Split *s, int32 first, int32 end, int64 most)
{
	BifangFeedRun *r = s->run;
	BifangIntake *in = r->intake;
	bool has_offsets = false;
	ErrorData *error;

	for (int32 p = 0; p < in->n; p++)
	{
		in->starts[p] = s->done[p];
		in->ends[p] = s->done[p] + (p >= first && p < end ? Min(s->ends[p] - s->done[p], most) : 0);
		has_offsets |= in->ends[p] > in->starts[p];
	}
	error = has_offsets ? bifang_feed_try_write(r) : NULL;
	if (error == NULL)
		memcpy(s->done, in->ends, (Size) in->n * sizeof *s->done);
	s->is_late = r->a->by != BIFANG_BY_SESSION && r->tally.rows + r->tally.n_bad > 0 &&
				 TimestampDifferenceExceeds(s->began, GetCurrentTimestamp(),
											r->a->by == BIFANG_BY_JOB ? JOB_MS : FOLLOWER_MS);
	return error;
}

/* Returns true if the partition's next record, which has failed alone, was skipped. */
static bool
skip_or_hold(Split *s, int32 p, ErrorData *error)
{
	BifangFeedRun *r = s->run;
	const char *place = psprintf("offset " INT64_FORMAT " of partition %d of topic \"%s\"",
								 (int64) s->done[p], p, r->a->feed->topic);
	BfBadRecord record;

	if ((r->statement != NULL || error->sqlerrcode == BIFANG_ERRCODE_LACKS_VALUE) &&
		r->a->feed->bad_records != BF_BAD_ERROR &&
		r->calls->record(r->intake, p, s->done[p], &record))
	{
		record.reason = bifang_to_utf8(error->message);
		record.skipped = true;
		r->last_bad[p] = -1;
		bifang_feed_keep_bad_record(r, p, &record);
		s->done[p]++;
		return true;
	}
	if (r->a->by == BIFANG_BY_SESSION)
		ereport(ERROR, (errcode(error->sqlerrcode), errmsg_internal("%s", error->message),
						errdetail("The record has %s.", place),
						error->hint != NULL
							? errhint("%s", error->hint)
							: errhint("Change the statement with bifang.create_feed(), or set the "
									  "option \"bad_records\" of the topic's table to 'skip'.")));
	error->message = psprintf("%s is held back: %s", place, error->message);
	r->a->stop = r->a->stop != NULL ? r->a->stop : error;
	r->state.held = lappend_int(r->state.held, p);
	return false;
}

/* It begins with one record, because often all of them are bad. */
static void
write_partition(Split *s, int32 p)
{
	int64 most = 1;

	for (bool is_first = true; s->done[p] < s->ends[p] && !s->is_late; is_first = false)
	{
		const int64 n = Min(most, s->ends[p] - s->done[p]);
		ErrorData *error = try_range(s, p, p + 1, n);

		if (error == NULL)
			most = is_first ? (s->ends[p] - s->done[p] + 1) / 2 : n + (n + 1) / 2;
		else if (n > 1)
			most = n / 2;
		else if (!skip_or_hold(s, p, error))
			return;
	}
}

/* The partitions from `first` to before `end` have failed together. */
static void
write_partitions(Split *s, int32 first, int32 end)
{
	const int32 middle = first + (end - first) / 2;

	if (end - first == 1)
	{
		write_partition(s, first);
		return;
	}
	if (!s->is_late && try_range(s, first, middle, PG_INT64_MAX) != NULL)
		write_partitions(s, first, middle);
	if (!s->is_late && try_range(s, middle, end, PG_INT64_MAX) != NULL)
		write_partitions(s, middle, end);
}

bool
bifang_feed_write_in_parts(BifangFeedRun *r, int64_t *ends)
{
	const Size bytes = (Size) r->intake->n * sizeof *ends;
	Split s = {r, bifang_copy_bytes(r->intake->starts, bytes), ends, GetCurrentTimestamp()};

	write_partitions(&s, 0, r->intake->n);
	memcpy(ends, s.done, bytes);
	return !s.is_late;
}
