/*
 * The network's host for tests: POSIX threads, libraries by dlopen, and memory that is not counted,
 * because threads use it and the connection pool outlives a test.
 */
#ifndef TEST_UNIT_LIB_HOST_NET_H
#define TEST_UNIT_LIB_HOST_NET_H

#include "net/outside.h"

/* Returns the network host for tests. It has no cancellable background calls. */
extern const BfNetHost *test_net_host(void);

/* Sets the host's whole environment: alternating names and values, ended by NULL. The array is
 * borrowed. */
extern void test_net_environment(const char *const *pairs);

#endif
