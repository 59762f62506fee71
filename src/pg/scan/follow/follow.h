/*
 * pg/scan/follow/follow.h: deletes follow their rows through the rewrites of other engines.
 *
 * The core finds the rows (lake/moved_rows/follow.h). Nothing is stored here but a conflict
 * (conflicts.c), so this works on a standby.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_H
#define BIFANG_PG_SCAN_FOLLOW_H

#include "postgres.h"

#include "read/row_digest/record.h"
#include "pg/catalog/cache.h"
#include "pg/scan/read/taken.h"

typedef struct BifangFollowing
{
	const BifangLake *lake;
	Oid relid; /* whose owner reads the files; may be invalid */
	int64 table_id;
	const List *changes;
	Snapshot snap;
	/* The changes fitted the table at that sequence number. -1: each tells what it has seen. */
	int64 seen;
	/* Other changes, committed or not. Of equal rows, those that they have taken are chosen last.
	 */
	const List *spared;
} BifangFollowing;

/* A displaced row at its new place. */
typedef struct BifangFoundRow
{
	BifangSource source;
	const BfIceDataFile *file; /* NULL: the row is in the log again */
	int64 ordinal;
	BfDigestedRow digest;
} BifangFoundRow;

/* A change with displaced rows. */
typedef struct BifangDisplaced
{
	const BifangChange *change;
	bool has_lost_file;
	BfDigestRecord record;
	List *found; /* BifangFoundRow * */
	List *whole; /* instead: const BfIceDataFile *, of which it takes all rows */
} BifangDisplaced;

typedef struct BifangFollowed
{
	List *displaced;	  /* BifangDisplaced * */
	List *places;		  /* the found rows, as a list for bifang_touched_with */
	const char *conflict; /* the first; NULL = none. The rows in conflict are left out above. */
} BifangFollowed;

/* The result lives in the current context. */
extern BifangFollowed bifang_follow(const BifangFollowing *in);
/* The same for the pending changes of a local copy or a view of one, without `displaced`. The
 * session remembers the result. Any other table has no displaced rows. */
extern BifangFollowed
bifang_follow_pending(const BfIceTable *t, Oid relid, int64 table_id, Snapshot snap);

#endif
