/*
 * mirror/older_writers.h: tracks the source's transactions that began before certain catalog
 * events.
 *
 * The replication stream lacks the rows that a transaction wrote before its table entered the
 * publication. Values may have an outdated text form if they were written before the mirror saw the
 * column's type, or saw that type's current enum labels and composite members. Each of these three
 * events is called an entry.
 *
 * A mirror stores two numbers for each entry: a hash of the event, and a transaction id that is
 * above the ids of all older writers. The id becomes 0 once a copy has waited for those writers.
 */
#ifndef BF_MIRROR_OLDER_WRITERS_H
#define BF_MIRROR_OLDER_WRITERS_H

#include "mirror/shape.h"

/* The kinds of catalog events whose older writing transactions a copy must wait for. */
typedef enum BfAwaited
{
	BF_AWAITS_NOTHING,
	BF_AWAITS_LEAVES, /* only the addition of a leaf table to the publication */
	BF_AWAITS_ALL
} BfAwaited;

/*
 * The catalog changes of a mirror's source whose older writing transactions are tracked, as (event
 * hash, transaction id) pairs, with the table definition that they refer to.
 */
typedef struct BfEntries
{
	BfSourceIds numbers;
	const BfSourceShape *shape;
	BfAwaited awaited;
} BfEntries;

/*
 * Returns the array length that holds an (event hash, transaction id) pair for every catalog event
 * of this table. bf_entries_renew() needs such an array.
 */
extern int32_t bf_entries_room(const BfSourceShape *shape);
/*
 * Updates the list of catalog events whose older writers are tracked, to match e->shape. Returns
 * its (event hash, transaction id) pairs, built in `room`. An event without a pair gets the id
 * `next` if a copy must wait for it, or if it concerns a type and is newer than the shape `stored`.
 * `stored` may be NULL.
 */
extern BfSourceIds
bf_entries_renew(const BfEntries *e, const BfSourceShape *stored, uint32_t next, uint32_t *room);
/* True if a copy of the leaf table must still wait for older writing transactions. */
extern bool bf_copy_must_wait(const BfEntries *e, const BfSourceLeaf *leaf);
/* Returns the id below which transactions must end before a copy starts; 0 if the wait is over. */
extern uint32_t bf_entries_newest(const BfEntries *e);
/* Records that the transactions which a copy had to wait for have ended. */
extern void bf_entries_close(const BfEntries *e);

/* The transactions that may have written rows before a catalog change: all, or the older ones. */
typedef struct BfOlderWriters
{
	bool all;
	uint32_t below; /* transactions below this id are affected; 0: none, unless `all` is set */
} BfOlderWriters;

/*
 * A column whose decoded values may have an outdated text form. It names the transactions that
 * predate the column's type, and those that predate the type's current labels or members.
 */
typedef struct BfStaleTextCheck
{
	const BfSourceColumn *column;
	BfOlderWriters of_type;
	BfOlderWriters of_parts;
} BfStaleTextCheck;

/*
 * Finds the transactions that may have written column `c` in an outdated text form, for a mirror
 * whose rows have the definition `old`. Returns false if no value needs a check.
 */
extern bool bf_stale_text_check(BfSourceIds entries, const BfSourceShape *old,
								const BfSourceColumn *c, BfStaleTextCheck *out);
/* True if a value that transaction `xid` wrote as `text` certainly has the same meaning today. */
extern bool bf_text_is_current(const BfStaleTextCheck *d, const char *text, uint32_t xid);

#endif
