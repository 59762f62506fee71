/*
 * Shared code of the engine's tests: tables of cells, random plans, and the check of a plan.
 *
 * A node is an operator together with the rows that a naive model expects of it. Each generator
 * takes any node as its input, so operators can be stacked at will.
 *
 *     TestNode *rows = test_source(test_random_table(test_size(), false));
 *
 *     test_check(test_random_group(rows, true));
 *     test_case_end();
 */
#ifndef TEST_UNIT_TEST_EXEC_ENGINE_H
#define TEST_UNIT_TEST_EXEC_ENGINE_H

#include "engine/compute/float_sum.h"
#include "engine/compute/numeric.h"
#include "engine/operator/call.h"
#include "engine/operator/evaluator.h"
#include "engine/operator/limit.h"
#include "engine/pipeline/driver.h"
#include "engine/sort/order.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"

#define TEST_LANES_MAX 64
#define TEST_ALL_LANES UINT64_MAX
/* Rows enough to spill under a tiny budget. */
#define TEST_LARGE 12000
#define TEST_SCALE 2

/* Tables -------------------------------------------------------------------------------------- */

/* The lanes of a random table. Only a table with numerics has the last three. */
enum
{
	TEST_ID,
	TEST_INT,
	TEST_TEXT,
	TEST_FLOAT,
	TEST_SMALL,
	TEST_DECIMAL,
	TEST_OVERFLOW,
	TEST_NUMERIC
};

typedef struct TestTable
{
	int32_t n_lanes;
	BfLaneKind kinds[TEST_LANES_MAX];
	bool has_numerics;
	int32_t n;
	BfBuffer *cells; /* the cells, row by row; NULL before the first row */
} TestTable;

/* Allocates zeroed memory that lasts until the test case ends. */
extern void *test_alloc(size_t bytes);
#define TEST_NEW(type, n) ((type *) test_alloc(sizeof(type) * (size_t) (n)))
extern BfArena *test_case_arena(void);
extern void test_case_end(void);

/* Aborts on a failure while a case is being made. */
extern void test_must(BfStatus status);
extern int32_t test_below(int32_t n);
extern bool test_one_in(int32_t n);
/* Returns a random row count: mostly small, and sometimes more than a chunk. */
extern int32_t test_size(void);

static inline BfCell *
test_row(const TestTable *t, int32_t row)
{
	return (BfCell *) (void *) t->cells->data + (size_t) row * (size_t) t->n_lanes;
}

/* Appends a row of NULL cells, and returns it. Earlier rows may move. */
extern BfCell *test_add_row(TestTable *t);
extern TestTable *test_random_table(int32_t n, bool numerics);
/* Returns about n rows of `from`, of which some are changed, with their lanes in reverse. */
extern TestTable *test_sample(const TestTable *from, int32_t n);
/* Returns a random lane of that kind; -1: there is none. */
extern int32_t test_lane_of(const TestTable *t, BfLaneKind kind);
extern BfCell test_numeric(BfDecimal d);
/* Stores a decimal as an INT cell and its overflow cell. */
extern void test_split(BfDecimal d, BfCell *out);

/* A collation that sorts shorter texts first. It fails the test if a thread other than the owner's
 * calls it. */
extern const BfCollation test_collation;
extern int test_compare(const BfSortKey *key, BfLaneKind kind, BfCell a, BfCell b);
extern int test_compare_rows(const TestTable *t, BfOrder order, const BfCell *a, const BfCell *b);
/* Returns the table's row numbers, stably sorted by `order`. */
extern int32_t *test_sorted(const TestTable *t, BfOrder order);
extern BfSortKey test_random_key(const TestTable *t, int32_t lane);

/* Nodes --------------------------------------------------------------------------------------- */

typedef struct TestNode TestNode;
typedef BfStatus (*TestMake)(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out);

struct TestNode
{
	TestMake make;
	void *how;
	int32_t n_inputs;
	TestNode *inputs[3];
	TestTable rows;
	uint64_t in_order; /* the lanes in which a stream gives the rows in the model's order */
	uint64_t inexact;  /* the FLOAT lanes that depend on rounding */
	BfOperator *op;	   /* the node's operator in the latest engine */
};

extern TestNode *test_node(TestMake make, void *how, TestNode *input);

/* The settings, hook and counters of a test source. */
typedef struct TestSource
{
	uint64_t seed;
	int32_t task_rows;
	/* Called before a chunk that starts at this row; may be NULL. */
	BfStatus (*visit)(struct TestSource *s, int32_t row, BfError *err);
	void *arg;
	int32_t n_open;
	int32_t n_tasks;
	_Atomic int32_t rows_read;
} TestSource;

/* Returns a source node for a table. Its chunks vary in their lengths, gaps and dictionaries, and
 * each frees the one before it. */
extern TestNode *test_source(const TestTable *t);

/* Cuts a range of rows into chunks, as test_source() does. */
typedef struct TestCutter TestCutter;

extern BfStatus test_cutter_new(BfArena *a, const TestTable *t, TestCutter **out, BfError *err);
extern BfStatus
test_cutter_seek(TestCutter *c, int32_t first, int32_t end, uint64_t seed, BfError *err);
extern BfStatus test_cutter_next(TestCutter *c, const BfChunk **out, BfError *err);

/* Makes a random node above `input`. `last` means that it is the plan's root, so its results may
 * depend on rounding. */
typedef TestNode *(*TestGenerator)(TestNode *input, bool last);

extern TestNode *test_rows(const TestTable *t);
extern TestNode *test_scan(const TestTable *t);
extern TestNode *test_limit(TestNode *input, int64_t offset, int64_t count);
extern TestNode *test_append(TestNode *first, TestNode *second);
extern BfRowRange *test_range(int64_t offset, int64_t count);
extern TestNode *test_random_project(TestNode *input, bool last);
extern TestNode *test_random_limit(TestNode *input, bool last);
extern TestNode *test_random_append(TestNode *input, bool last);
extern TestNode *test_random_materialize(TestNode *input, bool last);
extern TestNode *test_random_unnest(TestNode *input, bool last);
extern TestNode *test_random_expand(TestNode *input, bool last);
extern TestNode *test_random_probe(TestNode *input, bool last);
extern TestNode *test_random_build(TestNode *input, bool last);
extern TestNode *test_random_top_join(TestNode *input, bool last);
extern TestNode *test_random_group(TestNode *input, bool last);
extern TestNode *test_random_sort(TestNode *input, bool last);
extern TestNode *test_random_top(TestNode *input, bool last);
extern TestNode *test_random_window(TestNode *input, bool last);

/* Aggregates ---------------------------------------------------------------------------------- */

/* The naive model of an aggregate call, fed row by row. Starts zeroed except for `call` and
 * `table`. */
typedef struct TestFold
{
	const BfCall *call;
	const TestTable *table;
	int64_t n;
	BfDecimal sum;
	double sums[5]; /* sums of x, x * x, y, y * y and x * y */
	BfCell best[2];
} TestFold;

/* Makes a random aggregate call of a kind up to BF_CALL_VARIANCE. Returns false if the table has no
 * lane for it. */
extern bool test_random_fold(const TestTable *t, BfCallKind kind, BfCall *call);
extern void test_fold_add(TestFold *f, const BfCell *row);
extern void test_fold_result(const TestFold *f, BfCell *out);

/* Running ------------------------------------------------------------------------------------- */

typedef struct TestEngine
{
	/* The spill file's callbacks; first, so that they can cast it to this struct. */
	BfSpoolFile file;
	int handle; /* handle of the spill file; -1 if there is none */
	const char *path;
	TestHost host;
	BfSpool spool;
	BfArena *arena;
	BfEngine *engine;
} TestEngine;

extern TestEngine *test_engine(int32_t n_workers, bool tiny);
/* Makes the operators of the node and of its inputs. */
extern BfStatus test_build(TestEngine *t, TestNode *node);
/* Halts and frees the engine, and checks that it has leaked nothing. */
extern void test_engine_end(TestEngine *t);
/* Reads all rows as a stream or a drain, and compares them with the model's. */
extern BfStatus test_read(const TestNode *node, bool stream);

/* Reads the node with one worker and several, with a large budget and a tiny one, after a restart,
 * and with a fault. Returns whether it has spilled. */
extern bool test_check(TestNode *node);
/* Checks the node against its model, with one random setting of test_check(). */
extern void test_check_once(TestNode *node);
/* Checks the generator's nodes on random tables. It must spill on a large one, if there is one. */
extern void test_generator(TestGenerator generate, int small_rounds, int large_rounds);

#endif
