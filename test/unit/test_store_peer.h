/*
 * Stores for tests that speak HTTP: the scripted peer (test/tap/store_peer.pl), and files on them.
 */
#ifndef TEST_UNIT_TEST_STORE_PEER_H
#define TEST_UNIT_TEST_STORE_PEER_H

#include "store/store.h"
#include "unit/lib/host_net.h"
#include "unit/lib/runner.h"

#define KIB ((int64_t) 1 << 10)
#define MIB ((int64_t) 1 << 20)

/* Starts a peer that ends with the test. Every endpoint of the store is that peer, and it has
 * credentials for all its protocols, 16 MiB for prefetching and no cache. */
extern BfStore *peer_start(void);
extern const char *peer_url(void);
extern void peer_script(const char *commands);
/* Returns the requests since the last call, one on each line, with their headers. */
extern const char *peer_log(void);
extern int count_of(const char *text, const char *part);

/* Returns bytes that differ by position and seed; they live as long as the test. */
extern BfView some_bytes(int64_t n, uint64_t seed);
extern BfStatus put_file(BfStore *store, const char *uri, BfStoreCreate how, BfView bytes);
/* Reads a whole file, and fails the test unless it has exactly these bytes. */
extern BfStatus expect_file(BfFileRef ref, BfView bytes);
/* Returns a store's listing: sorted names with spaces between them, and a slash behind a
 * directory. */
extern const char *listing_of(BfStore *store, const char *prefix, bool recursive);

#endif
