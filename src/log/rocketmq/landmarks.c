/*
 * log/rocketmq/landmarks.c: records that can be found without passing those before them.
 *
 * They are the first of each file and those that the topic's queues name. Each is read before it
 * counts, and says itself where it stands and when it was stored: a wrong entry is a landmark less.
 *
 * Messages are stored in the order of the broker's clock. The search in time narrows a stretch of
 * the log, first by files, then by entries. Where messages that it reads show that the clock was
 * set back, time says nothing about place; some more are read to that end than bisecting needs.
 */
#include "log/rocketmq/internal.h"

/* Queues fill at about the same pace, so that more of them tell little more. */
#define QUEUES_MAX 2
#define SAMPLES 16

typedef struct Mark
{
	int64_t position;
	int64_t ms;
} Mark;

/* Numbered messages: the first of each file, or those of a queue. */
typedef struct Row
{
	BfRocketStore *store;
	const BfiRocketQueue *queue; /* NULL: files */
	int64_t first;
	int64_t end;
} Row;

/* Messages up to `before` were stored before `ms`, those from `behind` on were not. */
typedef struct Search
{
	int64_t ms;
	Mark before;
	Mark behind;
	bool disorder;
} Search;

static BfStatus
queue_landmark(BfRocketStore *s, const BfiRocketQueue *q, int64_t position, int64_t *best,
			   BfError *err)
{
	BfiRocketRecord r;
	int64_t behind;

	BF_TRY(bfi_rocket_queue_seek(s, q, BFI_ROCKET_BY_RECORD, position + 1, &behind, err));
	BF_TRY(bfi_rocket_queue_message(s, q, behind - 1, &r, err));
	if (r.span.first <= position && r.span.first > *best)
		*best = r.span.first;
	return BF_OK;
}

BfStatus
bfi_rocket_landmark(BfRocketStore *s, int64_t position, int64_t *out, BfError *err)
{
	const BfiRocketFile *f = bfi_rocket_file_at(&s->files, position);

	/* Without a file it is for whoever reads there to say so. */
	*out = f != NULL ? f->start : position;
	if (*out == position)
		return BF_OK;
	BF_TRY(bfi_rocket_queues(s, err));
	for (int32_t i = 0; i < s->n_queues && i < QUEUES_MAX && *out < position; i++)
		BF_TRY(bfi_rocket_do_without(queue_landmark(s, &s->queues[i], position, out, err), err));
	BF_ASSERT(*out <= position);
	return BF_OK;
}

/* ---- time ---- */

static int64_t
shifted(int64_t ms, int64_t by)
{
	int64_t sum;

	return __builtin_add_overflow(ms, by, &sum) ? (by < 0 ? INT64_MIN : INT64_MAX) : sum;
}

static bool
in_order(Mark early, Mark late)
{
	return late.ms >= shifted(early.ms, -BFI_ROCKET_DISORDER_MS);
}

/* Those of the row that lie in the span. */
static BfStatus
narrow_row(Row *row, BfRange span, BfError *err)
{
	const BfiRocketFiles *files = &row->store->files;

	if (row->queue != NULL)
	{
		BF_TRY(bfi_rocket_queue_seek(row->store, row->queue, BFI_ROCKET_BY_RECORD, span.first,
									 &row->first, err));
		return bfi_rocket_queue_seek(row->store, row->queue, BFI_ROCKET_BY_RECORD, span.last + 1,
									 &row->end, err);
	}
	for (row->first = 0; row->first < files->n && files->list[row->first].start < span.first;)
		row->first++;
	for (row->end = row->first; row->end < files->n && files->list[row->end].start <= span.last;)
		row->end++;
	return BF_OK;
}

static BfStatus
read_mark(const Row *row, int64_t i, Mark *out, BfError *err)
{
	BfiRocketRecord r;

	BF_ASSERT(i >= row->first && i < row->end);
	BF_TRY(row->queue != NULL
			   ? bfi_rocket_queue_message(row->store, row->queue, i, &r, err)
			   : bfi_rocket_message(row->store, row->store->files.list[i].start, &r, err));
	*out = (Mark){r.span.first, r.message.store_ms};
	return BF_OK;
}

static BfStatus
sample(Row *row, BfRange span, bool *disorder, BfError *err)
{
	Mark previous = {0, INT64_MIN};
	int64_t step;

	BF_TRY(narrow_row(row, span, err));
	step = (row->end - row->first) / SAMPLES + 1;
	for (int64_t i = row->first; i < row->end + step - 1 && row->first < row->end; i += step)
	{
		Mark m;

		BF_TRY(read_mark(row, i < row->end ? i : row->end - 1, &m, err));
		*disorder |= !in_order(previous, m);
		previous = m;
	}
	return BF_OK;
}

static BfStatus
bisect(Row *row, Search *search, BfError *err)
{
	BF_TRY(narrow_row(row, (BfRange){search->before.position, search->behind.position - 1}, err));
	while (row->first < row->end)
	{
		int64_t middle = row->first + (row->end - row->first) / 2;
		Mark m;

		BF_TRY(read_mark(row, middle, &m, err));
		BF_DATA(err, m.position >= search->before.position && m.position < search->behind.position,
				-1, "entries are not in order");
		search->disorder |= !in_order(search->before, m) || !in_order(m, search->behind);
		if (m.ms < search->ms)
		{
			search->before = m;
			row->first = middle + 1;
		}
		else
		{
			search->behind = m;
			row->end = middle;
		}
	}
	return BF_OK;
}

BfStatus
bfi_rocket_by_time(BfRocketStore *s, int64_t first_ms, int64_t last_ms, BfRange *span, BfError *err)
{
	Search from = {.before = {span->first, INT64_MIN}, .behind = {span->last + 1, INT64_MAX}};
	Search to = from;

	BF_ASSERT(span->first <= span->last);
	from.ms = shifted(first_ms, -BFI_ROCKET_DISORDER_MS);
	to.ms = shifted(last_ms, BFI_ROCKET_DISORDER_MS + 1);
	BF_TRY(bfi_rocket_queues(s, err));
	for (int32_t i = -1; i < s->n_queues && i < QUEUES_MAX; i++)
	{
		Row row = {.store = s, .queue = i < 0 ? NULL : &s->queues[i]};

		BF_TRY(bfi_rocket_do_without(sample(&row, *span, &from.disorder, err), err));
		if (first_ms != INT64_MIN)
			BF_TRY(bfi_rocket_do_without(bisect(&row, &from, err), err));
		if (last_ms != INT64_MAX)
			BF_TRY(bfi_rocket_do_without(bisect(&row, &to, err), err));
	}
	if (!from.disorder && !to.disorder)
		*span = (BfRange){from.before.position, to.behind.position - 1};
	return BF_OK;
}
