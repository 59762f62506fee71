/*
 * pg/scan/follow/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_INTERNAL_H
#define BIFANG_PG_SCAN_FOLLOW_INTERNAL_H

#include "postgres.h"

#include "pg/scan/follow/follow.h"

/* The changes that may have displaced rows, as BifangChange *. It reads no file. */
extern List *bifang_follow_candidates(const BifangFollowing *in);

/* Does nothing on a standby, and raises no error if the directory cannot be written. */
extern void bifang_store_row_conflict(const BfIceTable *t, const BifangChange *c,
									  int64 sequence_number, const char *why);
/* The reason of a stored conflict of one of these changes, unless main was set back to before the
 * other engine's snapshot. NULL = there is none. */
extern const char *bifang_stored_conflict_of(const BfIceTable *t, const List *changes);

#endif
