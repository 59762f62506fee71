/*
 * engine/compute/internal.h: what the files of this folder share.
 */
#ifndef BF_ENGINE_COMPUTE_INTERNAL_H
#define BF_ENGINE_COMPUTE_INTERNAL_H

#include "engine/compute/expr.h"
#include "engine/compute/numbers.h"

#define BFI_DAYS_KEPT 4096

typedef struct BfiHeldNumerics BfiHeldNumerics;
typedef struct BfiJsons BfiJsons;
typedef struct BfiMemo BfiMemo;
typedef struct BfiPrinted BfiPrinted;
typedef struct BfiSet BfiSet;
typedef struct BfiTexts BfiTexts;

/* An expression of a running program. */
typedef struct BfiNode
{
	BfExpr expr;
	BfLane lane;
	BfLaneRoom room;				  /* data is NULL until it is first needed */
	uint64_t batch;					  /* that the lane is of ... */
	uint64_t rows[BF_VALIDITY_WORDS]; /* ... and for which of its rows it is right */
	int32_t filled;					  /* CONST: rows that have a value */
	uint64_t *doubts;				  /* the program's; NULL: it is strict */
	BfArena *results;				  /* NUMERIC, ARRAY */
	BfiHeldNumerics *numerics;		  /* NUMERIC of BYTES: the data of its room */
	BfiMemo *memo;					  /* CALL */
	BfiTexts *texts;				  /* TEXT, PRINT */
	BfiPrinted *printed;			  /* PRINT */
	uint8_t *made;					  /* INTERVAL, NETWORK: the bytes of results */
	BfiJsons *jsons;				  /* JSON */
	int32_t *days;					  /* CALENDAR: pairs of a day's tag and its field */
	BfiSet *set;					  /* IN */
	BfBuffer *matches;				  /* LIKE, IN: a bit for each of so many entries ... */
	int32_t n_matched;
	uint64_t epoch; /* ... of this dictionary */
} BfiNode;

/* Each of these makes the node's lane, right for node->rows. Those without a status find
 * lane.valid set. false, or BF_ERR_VALUE: see expr.h. */
extern bool bfi_compute_ints(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n);
extern bool bfi_compute_floats(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n);
extern bool bfi_compute_math(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n);
extern bool bfi_compute_fitting(BfiNode *node, const BfLane *x, int32_t n);
extern bool bfi_compute_quotient(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n);
extern bool bfi_compute_decimal(BfiNode *node, const BfLane *x, int32_t n);
extern bool bfi_compute_step(BfiNode *node, const BfLane *x, int32_t n);
extern void bfi_compute_floor(BfiNode *node, const BfLane *x, int32_t n);
extern void bfi_compute_convert(BfiNode *node, const BfLane *x, int32_t n);
extern void bfi_compute_length(BfiNode *node, const BfLane *x, int32_t n);
extern void bfi_compute_compare(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n);
extern BfStatus
bfi_compute_like(BfArena *a, BfiNode *node, const BfLane *x, int32_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_compute_in(BfArena *a, BfiNode *node, const BfLane *x, int32_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_compute_call(BfArena *a, BfiNode *node, const BfLane *const *args, int32_t n,
								 BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_compute_calendar(BfArena *a, BfiNode *node, const BfLane *x, const BfLane *y,
									 int32_t n, BfError *err) BF_MUST_CHECK;

typedef struct BfiTextCall
{
	const BfLane *const *args;
	bool constants; /* all but the first are constants, and not NULL */
	uint64_t batch;
	int32_t n;
} BfiTextCall;

extern BfStatus
bfi_compute_text(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err) BF_MUST_CHECK;

extern BfStatus
bfi_compute_numeric(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err) BF_MUST_CHECK;

extern BfStatus
bfi_compute_print(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err) BF_MUST_CHECK;

extern BfStatus bfi_compute_interval(BfArena *a, BfiNode *node, const BfiTextCall *call,
									 BfError *err) BF_MUST_CHECK;

extern BfStatus
bfi_compute_array(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_compute_network(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err) BF_MUST_CHECK;
/*
 * Computes the rows of a BF_OP_NUMERIC whose arguments and result fit 64 bits, and clears their
 * bits in `rows`. Numerics are made at *room, which advances.
 */
extern void bfi_compute_small(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n,
							  uint64_t *rows, uint8_t **room);
/* `documents` is a lane of texts, or the first member lane. */
extern BfStatus bfi_compute_json(BfArena *a, BfiNode *node, const BfLane *documents, uint64_t batch,
								 int32_t n, BfError *err) BF_MUST_CHECK;

/* Starts over when the memo is larger than that. Not while its results are in use. */
extern void bfi_memo_trim(BfiMemo *m, size_t bytes_max);

/* Rounded quotients of n numbers and a positive one. */
extern void
bfi_divide_by_constant(BfMath way, const int64_t *in, int64_t by, int32_t n, int64_t *out);

/* Makes the node's lane NULL where one of the arguments is. */
static inline void
bfi_strict_validity(BfiNode *node, const BfLane *const *args, int32_t n_args, int32_t n)
{
	memset(node->room.valid, 0xff, sizeof node->room.valid);
	for (int32_t i = 0; i < n_args; i++)
	{
		for (int32_t w = 0; args[i]->valid != NULL && w < bf_lane_words(n); w++)
			node->room.valid[w] &= args[i]->valid[w];
		node->lane.valid = args[i]->valid != NULL ? node->room.valid : node->lane.valid;
	}
}

/* Allocates bytes for results. Those of the same batch stay, since other lanes may point to them.
 */
static inline BfStatus
bfi_results_room(BfArena *a, BfiNode *node, const BfiTextCall *call, size_t bytes, uint8_t **out,
				 BfError *err)
{
	if (node->results == NULL)
		BF_TRY(bf_arena_child(a, "results", SIZE_MAX, &node->results, err));
	if (node->epoch != call->batch)
		bf_arena_reset(node->results);
	node->epoch = call->batch;
	BF_NEW_RAW(node->results, *out, bytes, err);
	return BF_OK;
}

/* Zeroes the results, and sets `rows` to those that are asked for and whose arguments have values.
 */
static inline void
bfi_begin_strict(BfiNode *node, const BfiTextCall *call, uint64_t *rows)
{
	bfi_strict_validity(node, call->args, node->expr.n_args, call->n);
	memset(node->room.data, 0, (size_t) call->n * bf_lane_value_bytes(node->expr.kind));
	for (int32_t w = 0; w < bf_lane_words(call->n); w++)
		rows[w] = node->rows[w] & node->room.valid[w] &
				  (node->doubts == NULL ? UINT64_MAX : ~node->doubts[w]);
}

/* Is the row's result asked for, and not NULL? */
static inline bool
bfi_matters(const BfiNode *node, int32_t row)
{
	return bf_valid(node->rows, row) && bf_valid(node->lane.valid, row);
}

/* For a row whose result cannot be computed. Returns whether the whole operation must fail. */
static inline bool
bfi_gives_up(BfiNode *node, int32_t row)
{
	if (!bfi_matters(node, row))
		return false;
	if (node->doubts != NULL)
		bf_validity_set(node->doubts, row, true);
	return node->doubts == NULL;
}

/* Takes one more word into a hash. */
static inline uint64_t
bfi_compute_mix(uint64_t hash, uint64_t word)
{
	const bf_u128 product = (bf_u128) (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);

	return (uint64_t) product ^ (uint64_t) (product >> 64);
}

#endif
