/*
 * pg/scan/follow/follow.h: finds the rows of pending deletes again after another engine has
 * rewritten their files. Such rows are called displaced.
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
	Oid relid; /* the foreign table whose owner reads the files; may be invalid */
	int64 table_id;
	const List *changes;
	Snapshot snap;
	/*
	 * A sequence number at which the changes' row positions were valid. -1: each change records its
	 * own.
	 */
	int64 seen;
	/*
	 * Other changes, committed or not. Of equal rows, the rows that these changes have deleted are
	 * chosen last.
	 */
	const List *spared;
} BifangFollowing;

/* The new position of a row whose data file another engine has rewritten. */
typedef struct BifangFoundRow
{
	BifangSource source;
	const BfIceDataFile *file; /* the row's new data file; NULL: the row is in the log again */
	int64 ordinal;
	BfDigestedRow digest;
} BifangFoundRow;

/* A change with rows that another engine's rewrite has moved. */
typedef struct BifangDisplaced
{
	const BifangChange *change;
	bool has_lost_file;
	BfDigestRecord record;
	List *found; /* BifangFoundRow *: the new positions of the rows */
	/* The files (const BfIceDataFile *) that the change deletes whole; used instead of `found`. */
	List *whole;
} BifangDisplaced;

typedef struct BifangFollowed
{
	List *displaced; /* BifangDisplaced *: the changes whose rows have moved */
	List *places;	 /* the rows' new positions, by file or ledger (bifang_touched_with) */
	/* Reason of the first conflict, or NULL. The lists above omit the rows in conflict. */
	const char *conflict;
} BifangFollowed;

/*
 * Finds the new positions of the changes' rows after other engines' rewrites. The result lives in
 * the current context.
 */
extern BifangFollowed bifang_follow(const BifangFollowing *in);
/*
 * Finds where other engines have moved the rows of pending changes, in the local copy of an outside
 * catalog's table or in a view of it. Leaves `displaced` empty. The session remembers the result.
 * For any other table the result is empty.
 */
extern BifangFollowed
bifang_follow_pending(const BfIceTable *t, Oid relid, int64 table_id, Snapshot snap);

#endif
