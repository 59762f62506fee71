/*
 * The network's host for tests: POSIX threads, libraries by dlopen, and memory that is not counted,
 * because threads use it and the connection pool outlives a test.
 */
#ifndef TEST_UNIT_LIB_HOST_NET_H
#define TEST_UNIT_LIB_HOST_NET_H

#include "net/outside.h"

/* It has no errands. */
extern const BfNetHost *test_net_host(void);

/* All that it has for an environment: names and values in turn, and a NULL. They are borrowed. */
extern void test_net_environment(const char *const *pairs);

#endif
