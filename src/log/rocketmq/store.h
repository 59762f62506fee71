/*
 * log/rocketmq/store.h: the store directory of a RocketMQ broker; README.md has the rules.
 *
 *   open -> end                  once per snapshot
 *        -> select -> spans      once per predicate: what indexes can't rule out
 *        -> walk, next ...       the messages of the spans, or of a share of them
 *
 * Positions count the bytes of the commit log over all its files. A record is what takes room
 * there: a message, an entry of DLedger around one, the filler at the end of a file. A span is a
 * range of positions whose first is that of a record; it has the records that begin in it.
 */
#ifndef BF_LOG_ROCKETMQ_STORE_H
#define BF_LOG_ROCKETMQ_STORE_H

#include "base/stash.h"
#include "log/rocketmq/message.h"
#include "log/kafka/segment.h"

/* A message stands no further behind the beginning of its record. */
#define BF_ROCKET_ENVELOPE_BYTES_MAX 48

typedef struct BfRocketStore BfRocketStore;
typedef struct BfRocketWalk BfRocketWalk;

typedef struct BfRocketTexts
{
	int32_t n;
	BfView *list; /* NULL: nothing is said */
} BfRocketTexts;

/* What all messages that matter are like. */
typedef struct BfRocketWants
{
	BfRange records; /* where theirs begin; inside of the log */
	BfRangeSet queues;
	BfRangeSet offsets; /* in their queues */
	BfRocketTexts keys; /* one of these is among their KEYS, or is their UNIQ_KEY */
	BfRocketTexts tags; /* one of these is their TAGS */
} BfRocketWants;

/* Lists the commit log and opens no file; *out = NULL where the directory has none. `topic`: whose
 * messages are meant, NULL = those of all. `counters` may be NULL; it is added to. */
extern BfStatus
bf_rocket_open(BfArena *a, const char *dir, const char *topic, BfLogCounters *counters,
			   BfRocketStore **out, BfError *err) BF_MUST_CHECK;
extern int32_t bf_rocket_n_files(const BfRocketStore *s);
extern const char *bf_rocket_file_path(const BfRocketStore *s, int32_t i);
/* The position of the first record. */
extern int64_t bf_rocket_start(const BfRocketStore *s);
/* The position behind the last one that is complete. */
extern BfStatus bf_rocket_end(BfRocketStore *s, int64_t *out, BfError *err) BF_MUST_CHECK;
/* How many messages the topic's queues name, for estimates; -1: they don't say. */
extern BfStatus bf_rocket_estimate(BfRocketStore *s, int64_t *out, BfError *err) BF_MUST_CHECK;
/* Calls `each` for the topics that have a directory of queues, for some more than once. */
extern BfStatus
bf_rocket_queued_topics(BfRocketStore *s, BfListEntry each, void *arg, BfError *err) BF_MUST_CHECK;
/* Says in the error where the record or message at that position is. Returns its code. */
extern BfStatus bf_rocket_blame(const BfRocketStore *s, int64_t position, BfError *err);

/* Spans, in `a`, that have all wanted messages, and others. `checked` remembers which IndexFiles
 * are sound; NULL: each is read whole to find out. */
extern BfStatus bf_rocket_select(BfArena *a, BfRocketStore *s, const BfRocketWants *wants,
								 BfStash *checked, BfRangeSet *out, BfError *err) BF_MUST_CHECK;

/* What a walk goes over. */
typedef struct BfRocketShare
{
	const BfRangeSet *spans;   /* borrowed */
	const BfRangeSet *records; /* borrowed: of the spans' records, those that begin here */
	int64_t end;			   /* of the log */
	/* Borrowed: the position of some record, or -1. Walks leave here where they have ended, so that
	 * the next one need not find its beginning from that of a file. */
	int64_t *reached;
} BfRocketShare;

extern BfStatus bf_rocket_walk_new(BfRocketStore *s, const BfRocketShare *share, BfRocketWalk **out,
								   BfError *err) BF_MUST_CHECK;
/* The next message that counts, valid until the next call on the store; NULL at the end.
 * BF_ERR_CONFLICT: retention has taken it. */
extern BfStatus
bf_rocket_walk_next(BfRocketWalk *w, const BfRocketMessage **out, BfError *err) BF_MUST_CHECK;

#endif
