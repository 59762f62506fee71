/*
 * exec/compute/internal.h: what the files of this folder share.
 */
#ifndef BF_EXEC_COMPUTE_INTERNAL_H
#define BF_EXEC_COMPUTE_INTERNAL_H

#include "exec/compute/expr.h"
#include "exec/compute/numbers.h"

#define BFI_DAYS_KEPT 4096

typedef struct BfiMemo BfiMemo;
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
	int32_t filled;					  /* CONST, JOINED: rows that have a value */
	BfiMemo *memo;					  /* CALL */
	BfiTexts *texts;				  /* TEXT */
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
extern bool bfi_compute_long_quotient(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n);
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
extern BfStatus bfi_compute_joined(BfiNode *node, const BfJoinedColumn *from, int32_t n,
								   BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_compute_calendar(BfArena *a, BfiNode *node, const BfLane *x, int32_t n,
									 BfError *err) BF_MUST_CHECK;

typedef struct BfiTextCall
{
	const BfLane *const *args;
	bool constants; /* all but the first are constants, and not NULL */
	uint64_t batch;
	int32_t n;
} BfiTextCall;

extern BfStatus
bfi_compute_text(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err) BF_MUST_CHECK;

/* The first result that a call has had. Returns false if there is none. */
extern bool bfi_memo_first(const BfiNode *node, BfCell *out);
/* Starts over when the memo is larger than that. Not while its results are in use. */
extern void bfi_memo_trim(BfiMemo *m, size_t bytes_max);

/* Rounded quotients of n numbers and a positive one. */
extern void
bfi_divide_by_constant(BfMath way, const int64_t *in, int64_t by, int32_t n, int64_t *out);

/* Is the row's result asked for, and not NULL? */
static inline bool
bfi_matters(const BfiNode *node, int32_t row)
{
	return bf_valid(node->rows, row) && bf_valid(node->lane.valid, row);
}

/* Takes one more word into a hash. */
static inline uint64_t
bfi_compute_mix(uint64_t hash, uint64_t word)
{
	const bf_u128 product = (bf_u128) (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);

	return (uint64_t) product ^ (uint64_t) (product >> 64);
}

/* Makes `b` at least so long; what is new is zero. */
static inline BfStatus
bfi_compute_grow(BfBuffer *b, size_t bytes, BfError *err)
{
	if (bytes <= b->len)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(b, bytes - b->len, err));
	memset(b->data + b->len, 0, bytes - b->len);
	b->len = bytes;
	return BF_OK;
}

#endif
