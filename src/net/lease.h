/*
 * net/lease.h: a cache of expiring credentials (leases), which renews them before they expire.
 *
 * A lease is due for renewal five minutes before it expires, or after half of a shorter life. The
 * first caller that finds it due renews it, while other callers go on with the old credentials. If
 * the renewal fails, the old credentials serve for as long as they are valid.
 *
 * The key has everything that the credentials were fetched with, secrets included. So a caller
 * gets only a lease that it could have fetched itself, and processes can share their leases.
 */
#ifndef BF_NET_LEASE_H
#define BF_NET_LEASE_H

#include "base/arena.h"
#include "base/stash.h"
#include "net/outside.h"

/* Cached credentials in text form, with their expiry and renewal times as Unix times. */
typedef struct BfLease
{
	const char *text;
	/* Expiry; 0 = never, but the credentials are still fetched again every five minutes. */
	int64_t expires_us;
	int64_t renew_us; /* when renewal is due; set by bf_lease_get, not by `fetch` */
} BfLease;

typedef struct BfLeaseSource
{
	const char *const *key; /* the parts of the cache key; a part may be NULL */
	size_t n_key_parts;
	BfStatus (*fetch)(const BfNetHost *net, BfArena *a, const void *arg, BfLease *out,
					  BfError *err);
	const void *arg;
} BfLeaseSource;

/* Returns the cached credentials, and calls source->fetch if they are missing or due for renewal.
 * Any thread may call it. `refused` is NULL, or the start of a text that a service has just
 * rejected. That lease is renewed, unless another caller has done so meanwhile. */
extern BfStatus bf_lease_get(const BfNetHost *net, BfArena *a, const BfLeaseSource *source,
							 const char *refused, BfLease *out, BfError *err) BF_MUST_CHECK;
/*
 * Sets the shared-memory cache in which processes share expiring credentials. With NULL, the
 * default, each process caches its own.
 */
extern void bf_lease_share(const BfNetHost *net, BfStash *stash);

#endif
