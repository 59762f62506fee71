/*
 * scan/change_feed.h: what has happened to a lake table since a position, as tasks of a scan.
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
	/* Given by the caller, and borrowed. */
	BfArena *arena;
	const BfIceTable *table;
	const BfScanPins *pins;
	const BfPosition *since;
	BfIceCache *manifests; /* may be NULL */
	uint64_t seed;		   /* for hashing the names of files */
	bool has_deletes;	   /* else only added rows are wanted */
	/* The last error means that the changes are not known, and its text is a sentence that says
	 * why. */
	bool is_unknown;
	BfIceSince branch; /* the snapshots of the branch bifang since the position */
	/* The feed's own. */
	BfMap on_main; /* ids of its snapshots since the position */
	struct BfFeedState *states;
	struct BfFeedPart *parts;
	struct BfFeedPart **parts_end;
} BfChangeFeed;

/* A change of a data file that was made here. */
typedef struct BfFeedChange
{
	const char *file; /* its path from the table's directory */
	int64_t
		sequence_number; /* of the snapshot of the branch that published it; 0 = it is pending */
	int64_t snapshot_id; /* of main then */
	bool is_whole;		 /* it takes the whole file */
	const BfIceSnapshot
		*archived; /* an archived snapshot, or its parent, that should have the file; NULL = none */
} BfFeedChange;

/* Adds the rows that other engines have inserted and deleted. */
extern BfStatus bf_change_feed_begin(BfChangeFeed *f, BfError *err) BF_MUST_CHECK;
/* The snapshot of main that published the change, or the one in whose gap that was. NULL: main has
 * no such snapshot since the position. */
extern const BfIceSnapshot *bf_change_feed_publisher(const BfChangeFeed *f, const BfFeedChange *c);
/* The file as the last snapshot had it before it was deleted whole; else as any snapshot has it. */
extern BfStatus bf_change_feed_file(BfChangeFeed *f, const BfFeedChange *c,
									const BfIceDataFile **out, BfError *err) BF_MUST_CHECK;

extern BfStatus bf_change_feed_add_file(BfChangeFeed *f, const BfIceDataFile *file, BfScanPart rows,
										BfError *err) BF_MUST_CHECK;
/* Adds the ledger's entries beyond the position. Those in the n ranges have replaced a row. */
extern BfStatus
bf_change_feed_add_new_entries(BfChangeFeed *f, const BfScanLedger *l, const BfRange *updated,
							   int32_t n, BfError *err) BF_MUST_CHECK;
/* Adds deleted or replaced entries. `rows` is borrowed. */
extern BfStatus bf_change_feed_add_old_entries(BfChangeFeed *f, int64_t ledger_id, BfRows *rows,
											   BfChange change, BfError *err) BF_MUST_CHECK;

/* Adds a task for each part that the list's predicate leaves. */
extern BfStatus
bf_change_feed_plan(const BfChangeFeed *f, BfScanList *l, BfError *err) BF_MUST_CHECK;

extern BfFeedChange bf_feed_change_of(const BfChangeRow *c, bool is_whole);

#endif
