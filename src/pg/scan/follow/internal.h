/*
 * pg/scan/follow/internal.h: declarations shared by the files that find rows again after another
 * engine's rewrite.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_INTERNAL_H
#define BIFANG_PG_SCAN_FOLLOW_INTERNAL_H

#include "postgres.h"

#include "pg/scan/follow/follow.h"

/*
 * Returns the changes whose rows another engine may have moved, as BifangChange *. It reads no
 * file.
 */
extern List *bifang_follow_candidates(const BifangFollowing *in);

/*
 * Records that change `c` conflicts with another engine's snapshot, and why. Does nothing on a
 * standby, and raises no error if the directory cannot be written.
 */
extern void bifang_store_row_conflict(const BfIceTable *t, const BifangChange *c,
									  int64 sequence_number, const char *why);
/*
 * Returns the reason of a stored conflict of one of these changes, unless main was set back to
 * before the other engine's snapshot. NULL = there is none.
 */
extern const char *bifang_stored_conflict_of(const BfIceTable *t, const List *changes);

#endif
