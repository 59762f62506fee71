/*
 * engine/compute/lane.h: the values of one expression for the rows of a batch that count.
 *
 * Unlike a vector, a lane has no gaps and only four forms, so that each operation is one loop.
 * Whoever builds expressions knows what the values mean: integers, dates, times and decimals of a
 * known scale are all INT. Values of NULL rows are arbitrary, but may be read.
 */
#ifndef BF_ENGINE_COMPUTE_LANE_H
#define BF_ENGINE_COMPUTE_LANE_H

#include "vec/batch.h"

typedef enum BfLaneKind
{
	BF_LANE_INT,
	BF_LANE_FLOAT,
	BF_LANE_BYTES,
	BF_LANE_TRUTH
} BfLaneKind;

typedef struct BfLane
{
	BfLaneKind kind;
	const uint64_t *valid; /* NULL: no row is NULL */
	union
	{
		const void *raw;
		const int64_t *ints;
		const double *floats;
		const BfView *views;
		const uint64_t *truth; /* a bit per row */
	} data;
	/* INT: all values lie between, those of NULL rows too. */
	int64_t low;
	int64_t high;
	/* BYTES with codes: row i has views[codes[i]]. Under one epoch entries are only added. */
	const uint32_t *codes;
	int32_t n_entries;
	uint64_t epoch;
	const void *held;  /* BYTES: equals data.raw if these are numerics as in numeric_held.h */
	const void *ascii; /* BYTES: equals data.raw if all of them are known to be ASCII */
} BfLane;

/* One value of a lane that is not of TRUTH. */
typedef struct BfCell
{
	bool is_null;
	union
	{
		int64_t i;
		double f;
		BfView view;
	} v;
} BfCell;

/* Memory for the values of a lane. */
typedef struct BfLaneRoom
{
	uint64_t valid[BF_VALIDITY_WORDS];
	void *data;
} BfLaneRoom;

static inline int32_t
bf_lane_words(int32_t n)
{
	BF_ASSERT(n >= 0 && n <= BF_BATCH_ROWS);
	return (n + 63) / 64;
}

/* Which of 64 rows are not NULL. */
static inline uint64_t
bf_lane_valid(const BfLane *l, int32_t word)
{
	return l->valid == NULL ? UINT64_MAX : l->valid[word];
}

static inline BfView
bf_lane_view(const BfLane *l, int64_t row)
{
	BF_ASSERT(l->kind == BF_LANE_BYTES);
	return l->data.views[l->codes == NULL ? (uint32_t) row : l->codes[row]];
}

/* A number that orders floats as SQL does: NaN above all, -0 = 0. */
static inline int64_t
bf_float_rank(double f)
{
	int64_t bits;

	memcpy(&bits, &f, sizeof bits);
	return f != f ? INT64_MAX : bits < 0 ? -(bits & INT64_MAX) : bits;
}

/* A number that orders the values of an INT or FLOAT lane, from their bits. */
static inline int64_t
bf_lane_rank(BfLaneKind kind, const int64_t *word)
{
	double f;

	memcpy(&f, word, sizeof f);
	return kind == BF_LANE_FLOAT ? bf_float_rank(f) : (int64_t) bf_load64le(word);
}

/* Runs `body` for each row `i` below n whose bit is set; no bit is set from n on. */
#define BF_EACH_ROW(bits, n, body)                                            \
	for (int32_t word_ = 0; word_ < bf_lane_words(n); word_++)                \
	{                                                                         \
		uint64_t left_ = (bits)[word_];                                       \
                                                                              \
		if (left_ == UINT64_MAX)                                              \
		{                                                                     \
			_Pragma("GCC unroll 4") for (int64_t bit_ = 0; bit_ < 64; bit_++) \
			{                                                                 \
				int64_t i = word_ * INT64_C(64) + bit_;                       \
                                                                              \
				body;                                                         \
			}                                                                 \
		}                                                                     \
		else                                                                  \
			for (; left_ != 0; left_ &= left_ - 1)                            \
			{                                                                 \
				int64_t i = word_ * INT64_C(64) + __builtin_ctzll(left_);     \
                                                                              \
				body;                                                         \
			}                                                                 \
	}

/* Does nothing if the room has its memory. */
extern BfStatus
bf_lane_need_room(BfArena *a, BfLaneKind kind, BfLaneRoom *room, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_lane_room(BfArena *a, BfLaneKind kind, BfLaneRoom *out, BfError *err) BF_MUST_CHECK;
/* Of INT, and as long as any. */
extern const BfLane *bf_lane_zeros(void);
extern const BfLane *bf_lane_ones(void);
/* Likewise as long as any. Such a lane is called absent, and costs neither time nor memory. */
extern BfLane bf_lane_nulls(BfLaneKind kind);
extern const uint64_t bf_lane_no_rows[BF_VALIDITY_WORDS];

static inline bool
bf_lane_is_absent(const BfLane *l)
{
	return l->valid == bf_lane_no_rows;
}

static inline size_t
bf_lane_value_bytes(BfLaneKind kind)
{
	return kind == BF_LANE_BYTES ? sizeof(BfView) : sizeof(int64_t);
}

/* Returns an epoch that no other dictionary of the process has. */
extern uint64_t bf_lane_new_epoch(void);

/* Puts its n rows into a room. */
extern void bf_lane_copy(const BfLane *from, int32_t n, BfLaneRoom *room);

/* Makes a lane of the n listed rows. The room gets its memory from `a` when it is first needed. */
extern BfStatus bf_lane_gather(BfArena *a, const BfLane *from, const uint16_t *rows, int32_t n,
							   BfLaneRoom *room, BfLane *out, BfError *err) BF_MUST_CHECK;
extern BfCell bf_lane_cell(const BfLane *l, int32_t row);

/* Cell by cell: put all n rows, then close. Bytes are borrowed. */
extern void bf_lane_put(BfLaneRoom *room, BfLaneKind kind, int32_t row, BfCell cell);
extern BfLane bf_lane_close(const BfLaneRoom *room, BfLaneKind kind, int32_t n);

/* The n rows that `rows` lists (NULL: the first n) of a vector that is not nested; `plus` is added
 * to integers. The lane borrows from the vector where it can. false: a number needs more than 64
 * bits. */
extern bool bf_lane_of_vector(const BfVector *v, const uint16_t *rows, int32_t n, int64_t plus,
							  BfLaneRoom *room, BfLane *out);

#endif
