/*
 * store/test/test.h: a store for tests, with the scheme bifang-test.
 *
 * It behaves like an object store: objects have versions, listings are unordered, and there are no
 * renames or directories. Object bifang-test://B/K is the local file <test_dir>/B/K, so that all
 * processes share it and a test can look into it. If the file <test_dir>/B.key exists, the bucket
 * serves only the s3_access_key_id that it holds.
 *
 * BfStoreHost.test_faults is a list of these items, separated by commas. Requests are counted from
 * 1 in BfStoreHost.test_requests.
 *
 *   latency=MS   each request takes so many milliseconds
 *   down         each request fails as if the store could not be reached
 *   fail=N       request N fails so, and has no effect
 *   lose=N       request N has its effect, but the answer is lost
 *   stall=N      request N waits until it is cancelled
 */
#ifndef BF_STORE_TEST_TEST_H
#define BF_STORE_TEST_TEST_H

#include "store/driver.h"

#define BF_STORE_TEST_SCHEME "bifang-test"

typedef struct BfStoreFaults
{
	int64_t latency_ms;
	bool down;
	int64_t fail; /* number of the request that fails; 0 = none */
	int64_t lose;
	int64_t stall;
} BfStoreFaults;

/* Parses a list of faults such as "latency=5,fail=3". Returns false if it is malformed. NULL is the
 * empty list. */
extern bool bf_store_test_faults(const char *text, BfStoreFaults *out);

extern const BfStoreDriver bf_store_test;

#endif
