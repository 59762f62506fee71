/*
 * net/memo.h: a small per-process cache of strings that describe remote systems.
 *
 * Examples are the region of a bucket, the active namenode, and temporary credentials. Any thread
 * may use it. It keeps the entries that were used last, and may forget any.
 */
#ifndef BF_NET_MEMO_H
#define BF_NET_MEMO_H

#include "base/arena.h"
#include "net/outside.h"

/* Returns a copy of the cached value in the arena, or NULL on a miss. A NULL key, as from a failed
 * bf_arena_printf, is a miss. */
extern char *bf_memo_get(const BfNetHost *net, BfArena *a, const char *key);
/* Caches a value under a key. Does nothing if the key or the value is NULL. */
extern void bf_memo_put(const BfNetHost *net, const char *key, const char *value);

#endif
