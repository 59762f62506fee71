/*
 * engine/compute/feed.h: the vectors of a batch as the inputs of a program.
 *
 * Only values that need no conversion are taken: of the expected type, in range, valid as text.
 * What becomes of others, an error or another value, is for the caller to find out.
 */
#ifndef BF_ENGINE_COMPUTE_FEED_H
#define BF_ENGINE_COMPUTE_FEED_H

#include "engine/compute/expr.h"
#include "engine/compute/array.h"
#include "engine/compute/parse_values.h"
#include "json/members.h"

/* What bytes must be. Texts have no zero byte. */
typedef enum BfFeedBytes
{
	BF_FEED_BINARY,
	BF_FEED_ASCII,
	BF_FEED_UTF8,
	BF_FEED_JSON,	 /* in UTF-8 */
	BF_FEED_NUMERIC, /* they are made of decimals, their texts or member vectors (numeric.h) */
	BF_FEED_PARSED,	 /* they are made of texts (parse_values.h) */
	BF_FEED_ARRAY	 /* they are made of lists (array.h) */
} BfFeedBytes;

/* What is taken for one input. */
typedef struct BfFeedRule
{
	uint64_t kinds; /* a bit for each BfKind; 0: nothing is */
	int64_t low;	/* INT: the range, once `plus` has been added */
	int64_t high;
	int64_t plus;
	int32_t scale; /* DECIMAL: exactly; -1: any */
	int32_t precision_max;
	BfFeedBytes bytes;
	uint32_t text_bytes_max;
	BfLaneKind kind;
	int32_t vector; /* of the batch */
	bool
		overflows; /* INT: the next input is its overflow lane (numeric.h), and is loaded with it */
	BfArrayLayout array;
	BfValueParser parse;
	bool by_text; /* what the host makes of a text of this column depends on nothing else */
	bool draws;	  /* the input is no column, but has random FLOATs, whose seed is `plus` */
	const BfMemberTree *members; /* the input is a member lane (json.h) of this tree; else NULL */
	int32_t follows; /* the input is loaded with the one that is so many places before it */
} BfFeedRule;

typedef struct BfFeedNumbers BfFeedNumbers;

typedef struct BfFeedInput
{
	BfFeedRule rule;
	BfLaneRoom room;
	/* The dictionary that came last. Readers count their epochs each for itself. */
	const BfVector *dict;
	uint64_t dict_epoch;
	uint64_t epoch;
	bool dict_plain;
	BfArena *made;	 /* of bytes that the feed has made; NULL before the first */
	BfView *entries; /* made of the dictionary */
	BfBuffer *arrays;
	BfFeedNumbers *numbers; /* NULL before the first member vector of numerics */
	BfMemberPicker *picker; /* NULL before the first texts */
} BfFeedInput;

typedef struct BfFeed
{
	BfArena *arena;
	BfProgram *program; /* borrowed; may be NULL */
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
/* Makes the rules for all member lanes of a tree from the first one, which takes their texts. */
extern void bf_feed_member_rules(const BfMemberTree *tree, BfFeedRule *rules);
/* The rule for a lane of numerics as bytes. A numeric with a precision (vec/server_typmod.h) takes
 * only values that need no rounding. */
extern BfFeedRule bf_feed_numeric_rule(int32_t typmod);
extern bool bf_feed_takes(const BfFeedRule *rule, BfType type);

/* Begins the program's next batch, with lanes of the rows that count. `reader`: any number that
 * tells readers apart. Each input has to be loaded then, or its lane filled by the caller. */
extern void bf_feed_begin(BfFeed *f, const BfBatch *b, int64_t reader);
extern bool bf_feed_load(BfFeed *f, const BfBatch *b, int32_t input);
/* The same, but where most rows count, the others stay in the lanes, so nothing moves. A load may
 * then fail for a row that does not count. */
extern void bf_feed_begin_in_place(BfFeed *f, const BfBatch *b, int64_t reader);
/* Begins so, and loads all inputs. */
extern bool bf_feed_batch(BfFeed *f, const BfBatch *b, int64_t reader);
/* Sets the bits of the batch's rows that these rows of the lanes are. */
extern void bf_feed_rows_in_batch(const BfFeed *f, const uint64_t *rows, uint64_t *out);
/* The value of that type which the rule would take as this INT. false: there is none. */
extern bool bf_feed_stored_value(const BfFeedRule *rule, int64_t value, BfType type, BfValue *out);

#endif
