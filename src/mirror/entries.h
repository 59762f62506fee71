/*
 * mirror/entries.h: the events whose older writers a mirror must know of.
 *
 * The stream lacks what a transaction wrote before its table entered the publication. What it wrote
 * before the mirror saw a column's type, or that type's present labels and members, may have other
 * texts. Each of these three events is an entry.
 *
 * Mirrors store their entries as two numbers each: a hash of the event, and a transaction id that
 * is above those of its writers, or 0 once a copy has awaited them.
 */
#ifndef BF_MIRROR_ENTRIES_H
#define BF_MIRROR_ENTRIES_H

#include "mirror/shape.h"

/* Which entries a copy waits for. */
typedef enum BfAwaited
{
	BF_AWAITS_NOTHING,
	BF_AWAITS_LEAVES, /* those into the publication */
	BF_AWAITS_ALL
} BfAwaited;

typedef struct BfEntries
{
	BfSourceIds numbers;
	const BfSourceShape *shape;
	BfAwaited awaited;
} BfEntries;

/* How many numbers the shape's entries can take. */
extern int32_t bf_entries_room(const BfSourceShape *shape);
/* Returns the shape's entries, in `room`. One that was missing gets the id `next` if it is awaited,
 * or if it is of a type and new since `stored`. That may be NULL. */
extern BfSourceIds
bf_entries_renew(const BfEntries *e, const BfSourceShape *stored, uint32_t next, uint32_t *room);
/* Must a copy of the leaf still wait? */
extern bool bf_entries_are_open(const BfEntries *e, const BfSourceLeaf *leaf);
/* The newest id of the awaited entries; 0: their wait is over. */
extern uint32_t bf_entries_newest(const BfEntries *e);
/* Ends the wait for the awaited entries. */
extern void bf_entries_close(const BfEntries *e);

/* For which writers an event is news. */
typedef struct BfUnaware
{
	bool all;
	uint32_t below; /* 0: no other is */
} BfUnaware;

/* Why a column's values may have texts that are not, or mean something else, by now. */
typedef struct BfDoubt
{
	const BfSourceColumn *column;
	BfUnaware of_type;
	BfUnaware of_parts;
} BfDoubt;

/* For changes that take the rows of `old` to a shape with this column. Returns false if every value
 * is certain. */
extern bool
bf_doubt_of(BfSourceIds entries, const BfSourceShape *old, const BfSourceColumn *c, BfDoubt *out);
/* Does the text mean now what it meant to the transaction `xid`? */
extern bool bf_doubt_allows(const BfDoubt *d, const char *text, uint32_t xid);

#endif
