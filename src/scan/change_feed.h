/*
 * scan/change_feed.h: the row changes of a lake table since a position, as tasks of a scan.
 *
 * The feed finds what other engines have done on main, and checks that the history is complete. The
 * caller knows the changes that were made here, and adds their rows.
 */
#ifndef BF_SCAN_CHANGE_FEED_H
#define BF_SCAN_CHANGE_FEED_H

#include "base/map.h"
#include "iceberg/table/history.h"
#include "scan/change_row.h"
#include "scan/position.h"
#include "manifest/work.h"

typedef struct BfChangeFeed
{
	/* Inputs, which the caller sets. The pointers are borrowed. */
	BfArena *arena;
	const BfIceTable *table;
	const BfScanPins *pins;
	const BfPosition *since;
	BfIceCache *manifests; /* cache of manifests; may be NULL */
	uint64_t seed;		   /* seed for hashing file names */
	bool has_deletes;	   /* deleted rows are wanted too, not only added rows */
	/*
	 * True if the last error means that the changes are not known, and its text is a sentence that
	 * says why.
	 */
	bool is_unknown;
	BfIceSince branch; /* a summary of the branch bifang's snapshots since the position */
	/* The members below are private to change_feed.c. */
	BfMap on_main; /* ids of main's snapshots since the position */
	struct BfFeedState *states;
	struct BfFeedPart *parts;
	struct BfFeedPart **parts_end;
} BfChangeFeed;

/* A change that this database has made to the rows of a data file. */
typedef struct BfFeedChange
{
	const char *file; /* the data file's path, relative to the table's directory */
	/* Sequence number of the branch's snapshot that published the change; 0 = pending. */
	int64_t sequence_number;
	int64_t snapshot_id; /* main's snapshot when the change was published */
	bool is_whole;		 /* the change deletes the whole file */
	/* An archived snapshot, or its parent, that should have the data file; NULL = none. */
	const BfIceSnapshot *archived;
} BfFeedChange;

/*
 * Begins the feed: checks that the history is complete, and adds the rows that other engines have
 * inserted and deleted.
 */
extern BfStatus bf_change_feed_begin(BfChangeFeed *f, BfError *err) BF_MUST_CHECK;
/*
 * Returns the snapshot of main that published the change, or the snapshot that records the gap in
 * the history where that happened. NULL: main has no such snapshot since the position.
 */
extern const BfIceSnapshot *bf_change_feed_publisher(const BfChangeFeed *f, const BfFeedChange *c);
/*
 * Finds the data file of a change. A file that was deleted whole is taken from the last snapshot
 * before that, and any other file from any snapshot.
 */
extern BfStatus bf_change_feed_file(BfChangeFeed *f, const BfFeedChange *c,
									const BfIceDataFile **out, BfError *err) BF_MUST_CHECK;

extern BfStatus bf_change_feed_add_file(BfChangeFeed *f, const BfIceDataFile *file, BfScanPart rows,
										BfError *err) BF_MUST_CHECK;
/*
 * Adds the ledger's entries after the position to the feed. Entries in the n ranges `updated` are
 * new versions of updated rows.
 */
extern BfStatus
bf_change_feed_add_new_entries(BfChangeFeed *f, const BfScanLedger *l, const BfRange *updated,
							   int32_t n, BfError *err) BF_MUST_CHECK;
/* Adds a ledger's deleted or replaced entries to the feed. `rows` is borrowed. */
extern BfStatus bf_change_feed_add_old_entries(BfChangeFeed *f, int64_t ledger_id, BfRows *rows,
											   BfChange change, BfError *err) BF_MUST_CHECK;

/* Adds a scan task to `l` for each part of the feed that the list's predicate does not rule out. */
extern BfStatus
bf_change_feed_plan(const BfChangeFeed *f, BfScanList *l, BfError *err) BF_MUST_CHECK;

extern BfFeedChange bf_feed_change_of(const BfChangeRow *c, bool is_whole);

#endif
