/*
 * Readers on threads give their batches and errors in order, copied or lent, with threads and
 * without, and each split is closed once.
 */
#include "engine/operator/read_ahead.h"

#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"

#define SPLITS 9
#define BATCHES 20
#define ROWS 100
#define NEVER (-1)

/* Row i of a batch has the value first + i, and the batches of all splits are numbered through. */
typedef struct Split
{
	BfScanSplit split; /* first: it stands for the whole */
	BfReader reader;
	int64_t next;
	int64_t end;
	int64_t fails_at;
	bool owner_only;
	int64_t values[ROWS];
	BfVector vector;
	BfBatch batch;
} Split;

typedef struct Supply
{
	BfSplitSupply supply; /* first: it stands for the whole */
	int64_t fails_at;
	int32_t n_opened;
	int32_t n_closed;
	Split splits[SPLITS];
} Supply;

static BfStatus
next_batch(BfReader *r, const BfBatch **out, BfError *err)
{
	Split *s = (Split *) (void *) ((char *) r - offsetof(Split, reader));

	*out = NULL;
	if (s->owner_only && !test_on_owner())
		BF_FAIL(err, BF_ERR_HOST, "read on a thread");
	if (s->next == s->end)
		return BF_OK;
	if (s->next == s->fails_at)
		BF_FAIL(err, BF_ERR_CORRUPT, "damaged");
	for (int32_t i = 0; i < ROWS; i++)
		s->values[i] = s->next * ROWS + i;
	s->next++;
	s->vector = (BfVector){.type = BF_TYPE(INT64),
						   .storage = BF_STORE_I64,
						   .form = BF_VEC_FLAT,
						   .n = ROWS,
						   .capacity = ROWS,
						   .data.i64 = s->values};
	s->batch = (BfBatch){.n_rows = ROWS, .n_cols = 1, .cols = &s->vector};
	*out = &s->batch;
	return BF_OK;
}

static BfStatus
open_split(BfSplitSupply *supply, BfTask *task, BfError *err)
{
	Supply *all = (Supply *) supply;
	const int64_t number = all->n_opened;
	Split *s = &all->splits[number];

	(void) err;
	if (number == SPLITS)
		return BF_OK;
	all->n_opened++;
	*s = (Split){.split = {&s->reader},
				 .reader.next = next_batch,
				 .next = number * BATCHES,
				 .end = (number + 1) * BATCHES,
				 .fails_at = all->fails_at,
				 .owner_only = number % 4 == 2};
	task->data = s;
	task->owner_only = s->owner_only;
	return BF_OK;
}

static void
close_split(BfSplitSupply *supply, BfScanSplit *split)
{
	(void) split;
	((Supply *) supply)->n_closed++;
}

/* Returns the number of batches that came, all in their order. */
static int64_t
read_all(BfReadAhead *r, const Supply *supply, int64_t n_wanted, BfStatus *status)
{
	const BfBatch *batch;
	BfScanSplit *split;
	BfError err = {0};
	int64_t n = 0;

	while (n != n_wanted && (*status = bf_read_ahead_next(r, &split, &batch, &err)) == BF_OK &&
		   split != NULL)
	{
		EXPECT(split == &supply->splits[n / BATCHES].split);
		EXPECT(batch != NULL || n % BATCHES == 0);
		for (int32_t i = 0; batch != NULL && i < ROWS; i++)
			EXPECT_EQ(batch->cols[0].data.i64[i], n * ROWS + i);
		n += batch != NULL;
	}
	return n;
}

static void
check(bool has_threads, BfStreamLimits limits, int64_t fails_at, int64_t n_wanted)
{
	Supply supply = {.supply = {open_split, close_split}, .fails_at = fails_at};
	const int64_t n_expected = n_wanted != NEVER ? n_wanted : SPLITS * BATCHES;
	BfStatus status = BF_OK;
	BfReadAhead *r;
	TestHost h;
	BfArena *a;

	test_host_init(&h);
	h.host.threads = has_threads ? h.host.threads : NULL;
	a = bf_arena_new(&h.host, "read ahead", SIZE_MAX);
	REQUIRE_OK(bf_read_ahead_new(a, &supply.supply, 3, limits, &r, &test_err));
	EXPECT_EQ(read_all(r, &supply, n_wanted, &status), fails_at != NEVER ? fails_at : n_expected);
	EXPECT_EQ(status, fails_at != NEVER ? BF_ERR_CORRUPT : BF_OK);
	EXPECT_EQ(bf_read_ahead_end(r) > 0, has_threads && fails_at == NEVER);
	EXPECT_EQ(supply.n_closed, supply.n_opened);
	EXPECT(limits.n_tasks > 1 || n_wanted == NEVER || supply.n_opened == n_wanted / BATCHES + 1);
	bf_arena_free(a);
}

TEST(engine_read_ahead_keeps_the_order)
{
	static const size_t queues[] = {1, 1000, 5000, 1 << 20};

	for (int i = 0; i < 16; i++)
	{
		const BfStreamLimits limits = {i % 2 == 0 ? 1 : 6, queues[i / 4]};

		check(i / 2 % 2 == 0, limits, NEVER, NEVER);
		check(i / 2 % 2 == 0, limits, 3 * BATCHES + 5, NEVER);
		check(i / 2 % 2 == 0, limits, NEVER, BATCHES + 7);
	}
}
