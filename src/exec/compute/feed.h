/*
 * exec/compute/feed.h: the vectors of a batch as the inputs of a program.
 *
 * Only values that need no conversion are taken: of the expected type, in range, valid as text.
 * What becomes of others, an error or another value, is for the caller to find out.
 */
#ifndef BF_EXEC_COMPUTE_FEED_H
#define BF_EXEC_COMPUTE_FEED_H

#include "exec/compute/expr.h"

/* What bytes must be. Texts have no zero byte. */
typedef enum BfFeedBytes
{
	BF_FEED_BINARY,
	BF_FEED_ASCII,
	BF_FEED_UTF8
} BfFeedBytes;

/* What is taken for one input. */
typedef struct BfFeedRule
{
	uint64_t kinds; /* a bit for each BfKind; 0: nothing is */
	int64_t low;	/* INT: the range, once `plus` has been added */
	int64_t high;
	int64_t plus;
	int32_t scale; /* DECIMAL: exactly */
	int32_t precision_max;
	BfFeedBytes bytes;
	uint32_t text_bytes_max;
	BfLaneKind kind;
	int32_t vector; /* of the batch */
} BfFeedRule;

typedef struct BfFeedInput
{
	BfFeedRule rule;
	BfLaneRoom room;
	/* The dictionary that came last. Readers count their epochs each for itself. */
	const BfVector *dict;
	uint64_t dict_epoch;
	uint64_t epoch;
	bool dict_plain;
} BfFeedInput;

typedef struct BfFeed
{
	BfProgram *program; /* borrowed */
	int32_t n_inputs;
	BfFeedInput *inputs;
	BfLane *lanes;
	int64_t reader;					  /* whose batch came last */
	int32_t n;						  /* the length of the lanes ... */
	uint64_t rows[BF_VALIDITY_WORDS]; /* ... and which of their rows count */
	const uint16_t *list;			  /* which rows of the batch they are; NULL: the same */
	uint16_t *list_room;
} BfFeed;

extern BfStatus bf_feed_new(BfArena *a, BfProgram *p, const BfFeedRule *rules, int32_t n,
							BfFeed **out, BfError *err) BF_MUST_CHECK;
extern bool bf_feed_takes(const BfFeedRule *rule, BfType type);

/* Begins the program's next batch, with lanes of the rows that count. `reader`: any number that
 * tells readers apart. Each input has to be loaded then, or its lane filled by the caller. */
extern void bf_feed_begin(BfFeed *f, const BfBatch *b, int64_t reader);
extern bool bf_feed_load(BfFeed *f, const BfBatch *b, int32_t input);
/* Both, for all inputs. Where most rows count, the others stay in the lanes, so nothing moves. */
extern bool bf_feed_batch(BfFeed *f, const BfBatch *b, int64_t reader);

#endif
