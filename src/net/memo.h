/*
 * net/memo.h: short texts that a process remembers about other systems.
 *
 * Examples are the region of a bucket, the active namenode, and temporary credentials. Any thread
 * may use it. It keeps the entries that were used last, and may forget any.
 */
#ifndef BF_NET_MEMO_H
#define BF_NET_MEMO_H

#include "base/arena.h"
#include "net/outside.h"

/* A copy in the arena; NULL = unknown. A NULL key, as bf_arena_printf may give, is unknown. */
extern char *bf_memo_get(const BfNetHost *net, BfArena *a, const char *key);
/* Does nothing if the key or the value is NULL. */
extern void bf_memo_put(const BfNetHost *net, const char *key, const char *value);

#endif
