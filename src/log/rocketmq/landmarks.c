/*
 * log/rocketmq/landmarks.c: records that can be found without passing those before them.
 *
 * They are the first of each file and those that the topic's queues name. Each is read before it
 * counts, and says itself where it stands: a wrong entry is a landmark less.
 */
#include "log/rocketmq/internal.h"

/* Queues fill at about the same pace, so that more of them tell little more. */
#define QUEUES_MAX 2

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
