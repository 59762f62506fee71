/*
 * log/rocketmq/internal.h: what the files of store.h share.
 *
 * Whoever finds an index wrong, or can't read it, fails as for any other file. Who has asked the
 * index takes that to bfi_rocket_do_without and reads more of the commit log instead.
 */
#ifndef BF_LOG_ROCKETMQ_INTERNAL_H
#define BF_LOG_ROCKETMQ_INTERNAL_H

#include "log/rocketmq/store.h"

/* By how much a message may seem older than one before it: DLedger's brokers take the time before
 * they take their turn, and clocks are set. */
#define BFI_ROCKET_DISORDER_MS 1000
/* Messages that are sought one by one, at most. */
#define BFI_ROCKET_PICKS_MAX (1 << 17)
#define BFI_ROCKET_SPANS_BYTES_MAX (2 * BFI_ROCKET_PICKS_MAX * sizeof(BfRange))

/* A file whose name is a number: mostly, where in a row of files it begins. */
typedef struct BfiRocketFile
{
	const char *path;
	int64_t start;
	int32_t envelope; /* bytes before each message */
} BfiRocketFile;

typedef struct BfiRocketFiles
{
	int32_t n;
	BfiRocketFile *list; /* ascending */
} BfiRocketFiles;

/* The one file of its sort that is open. */
typedef struct BfiRocketOpen
{
	BfArena *arena;			   /* owned by the store's */
	const BfiRocketFile *file; /* NULL = none */
	BfSource *source;
	BfRange pages; /* of an index: the positions that were looked at last */
} BfiRocketOpen;

typedef struct BfiRocketQueue
{
	BfView topic;
	int32_t id;
	bool of_batches;
	BfiRocketFiles files;
} BfiRocketQueue;

struct BfRocketStore
{
	BfArena *arena; /* borrowed */
	const char *dir;
	BfView topic; /* ptr NULL = all */
	BfLogCounters *counters;
	BfLogCounters own_counters;
	BfiRocketFiles files; /* of the commit log */
	BfiRocketOpen log;
	BfiRocketOpen index;
	int32_t n_queues; /* of the topic; -1 = not listed yet */
	BfiRocketQueue *queues;
};

/* ---- files.c ---- */

/* BF_OK, with the error cleared, when the status is that of a hint that was of no use. */
extern BfStatus bfi_rocket_do_without(BfStatus status, BfError *err) BF_MUST_CHECK;
/* Adds the directory's files whose names are so many digits; one that is not there has none. */
extern BfStatus bfi_rocket_list(BfArena *a, const char *dir, size_t digits, int32_t envelope,
								BfiRocketFiles *files, BfError *err) BF_MUST_CHECK;
/* The last that begins at the position or before; NULL = none. */
extern const BfiRocketFile *bfi_rocket_file_at(const BfiRocketFiles *files, int64_t position);
extern BfStatus bfi_rocket_use(BfRocketStore *s, BfiRocketOpen *o, const BfiRocketFile *f,
							   BfError *err) BF_MUST_CHECK;
/* Nothing that was read is remembered. */
extern void bfi_rocket_close(BfiRocketOpen *o);
/* Bytes of an index, read and counted as pages; valid until the next call. */
extern BfStatus bfi_rocket_index_bytes(BfRocketStore *s, const BfiRocketFile *f, int64_t at,
									   size_t n, const uint8_t **out, BfError *err) BF_MUST_CHECK;

/* ---- commitlog.c ---- */

typedef struct BfiRocketRecord
{
	BfRange span; /* all its bytes */
	bool has_message;
	BfRocketMessage message; /* valid until the next record is read */
} BfiRocketRecord;

extern BfStatus bfi_rocket_record(BfRocketStore *s, int64_t position, BfiRocketRecord *out,
								  BfError *err) BF_MUST_CHECK;
/* The same for one that must have a message. */
extern BfStatus bfi_rocket_message(BfRocketStore *s, int64_t position, BfiRocketRecord *out,
								   BfError *err) BF_MUST_CHECK;
/* Where the record begins whose message an index says to be at that position. */
extern int64_t bfi_rocket_record_of(const BfRocketStore *s, int64_t position);

/* ---- queue.c ---- */

typedef struct BfiRocketEntry
{
	int64_t record; /* -1: a filler; INT64_MAX: it is not written */
	int64_t offset; /* of its first message; likewise */
	int32_t size;
	int64_t tag_code;
} BfiRocketEntry;

typedef enum BfiRocketOrder
{
	BFI_ROCKET_BY_RECORD,
	BFI_ROCKET_BY_OFFSET
} BfiRocketOrder;

/* BF_ERR_NOTFOUND where it has no files. The topic is copied. */
extern BfStatus bfi_rocket_queue_open(BfRocketStore *s, BfView topic, int32_t id,
									  BfiRocketQueue *out, BfError *err) BF_MUST_CHECK;
/* Fills s->queues: those of the topic that have files. */
extern BfStatus bfi_rocket_queues(BfRocketStore *s, BfError *err) BF_MUST_CHECK;
/* Entries are numbered; this is the first one that the queue's files have. */
extern int64_t bfi_rocket_queue_first(const BfiRocketQueue *q);
extern BfStatus bfi_rocket_queue_entry(BfRocketStore *s, const BfiRocketQueue *q, int64_t i,
									   BfiRocketEntry *out, BfError *err) BF_MUST_CHECK;
/* The first entry that has at least that value, if entries are in order. */
extern BfStatus bfi_rocket_queue_seek(BfRocketStore *s, const BfiRocketQueue *q, BfiRocketOrder by,
									  int64_t value, int64_t *out, BfError *err) BF_MUST_CHECK;
/* The entry's message, which must be the one that belongs there. */
extern BfStatus bfi_rocket_queue_message(BfRocketStore *s, const BfiRocketQueue *q, int64_t i,
										 BfiRocketRecord *out, BfError *err) BF_MUST_CHECK;

/* ---- landmarks.c ---- */

/* The position of a record at or before that one, which lies in the log. */
extern BfStatus
bfi_rocket_landmark(BfRocketStore *s, int64_t position, int64_t *out, BfError *err) BF_MUST_CHECK;

/* ---- by_queue.c, by_key.c: spans that have the wanted messages of `span`, and may reach out ----
 */

extern BfStatus bfi_rocket_by_queue(BfArena *a, BfRocketStore *s, const BfRocketWants *wants,
									BfRange span, BfRangeSet *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_rocket_by_key(BfArena *a, BfRocketStore *s, const BfRocketTexts *keys, BfStash *checked,
				  BfRange span, BfRangeSet *out, BfError *err) BF_MUST_CHECK;

/* Spans are gathered in buffers, in any order. */
static inline BfStatus
bfi_rocket_gather(BfBuffer *spans, BfRange span, BfError *err)
{
	return span.first <= span.last ? bf_buffer_append(spans, &span, sizeof span, err) : BF_OK;
}

static inline BfStatus
bfi_rocket_gathered(BfArena *a, const BfBuffer *spans, BfRangeSet *out, BfError *err)
{
	return bf_rangeset_make(a, (const void *) spans->data, (int32_t) (spans->len / sizeof(BfRange)),
							out, err);
}

/* ---- key_file.c ---- */

typedef struct BfiRocketKeyFile
{
	const BfiRocketFile *file;
	BfRange records; /* of its first and last entry, as the header says */
	int64_t first_position;
	int64_t first_ms;
	int32_t n_entries; /* entry 0 is counted, and never used */
	int32_t n_slots;   /* once it is checked */
} BfiRocketKeyFile;

typedef struct BfiRocketKey
{
	int32_t hash;
	int64_t record;
	int32_t previous; /* entry of the same slot; 0 = none */
} BfiRocketKey;

extern BfStatus
bfi_rocket_key_files(BfRocketStore *s, BfiRocketFiles *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_rocket_key_header(BfRocketStore *s, const BfiRocketFile *f,
									  BfiRocketKeyFile *out, BfError *err) BF_MUST_CHECK;
/* Fails unless each entry is in its slot's chain, and in order. Of a file that grows it may lower
 * n_entries to those of which that is known. */
extern BfStatus bfi_rocket_key_check(BfRocketStore *s, BfiRocketKeyFile *f, BfStash *checked,
									 BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_rocket_key_entry(BfRocketStore *s, const BfiRocketKeyFile *f, int32_t i,
									 BfiRocketKey *out, BfError *err) BF_MUST_CHECK;
/* The newest entry of the slot that is below n_entries. */
extern BfStatus bfi_rocket_key_slot(BfRocketStore *s, const BfiRocketKeyFile *f, int32_t slot,
									int32_t *out, BfError *err) BF_MUST_CHECK;

#endif
