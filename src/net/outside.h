/*
 * net/outside.h: what clients of other systems need beyond base/host.h.
 *
 * Their libraries are loaded at first use, for most processes need none and loading takes
 * milliseconds. And they have calls that wait and cannot be interrupted: those are errands, run on
 * a thread that the caller can walk away from.
 */
#ifndef BF_NET_OUTSIDE_H
#define BF_NET_OUTSIDE_H

#include "base/host.h"

typedef enum BfErrandWait
{
	BF_ERRAND_UNTIL_CANCELLED,
	BF_ERRAND_BRIEFLY /* a part of a second, cancelled or not */
} BfErrandWait;

typedef struct BfNetHost
{
	const BfHost *host;
	/* The address of a function of a shared library, which stays loaded; NULL: it has none. */
	BfStatus (*function)(const char *library, const char *name, void **out, BfError *err);
	/* Runs work(arg) with all signals blocked. It may use the host's memory and `cancelled`, which
	 * says that nobody waits for it any more. false: it is still running. */
	bool (*errand)(void (*work)(void *arg), void *arg, BfErrandWait wait);
	/* Sleeps for so long, or until it is cancelled. */
	void (*pause)(int32_t ms);
	/* Makes room for up to n more file descriptors, and returns for how many: on a thread, 0. */
	int32_t (*reserve_files)(int32_t n);
	void (*release_files)(int32_t n);

	/* Any thread may call the rest. */

	/* Runs work(arg) on a new thread like an errand's, and does not wait. false: there is none. */
	bool (*start)(void (*work)(void *arg), void *arg);
	/* The one lock of the process. It is held briefly, and never around `cancelled`. */
	void (*lock)(void);
	void (*unlock)(void);
	/* Under the lock: releases it until the next wake(), or for at most so long. */
	void (*wait)(int32_t ms);
	void (*wake)(void);
	/* A socket that programs which the process starts do not inherit, or -1. */
	int (*socket)(int family, int type, int protocol);
	/* A variable of the environment; NULL: it is not set, or empty. */
	const char *(*variable)(const char *name);
	/* All of a small regular file; BF_ERR_LIMIT if it fills the room. */
	BfStatus (*read_file)(const char *path, char *buf, size_t room, size_t *len, BfError *err);
} BfNetHost;

typedef struct BfNetFunction
{
	const char *name;
	void *pointer; /* to the pointer that gets its address */
} BfNetFunction;

/* All of them, or BF_ERR_UNSUPPORTED. */
extern BfStatus bf_net_load(const BfNetHost *net, const char *library,
							const BfNetFunction *functions, size_t n, BfError *err) BF_MUST_CHECK;
/* BF_ERR_IO with ENOTCONN: the other system cannot be reached, or does not answer. */
extern BfStatus bf_net_unreachable(BfError *err, const char *fmt, ...) BF_PRINTF(2, 3);

#endif
