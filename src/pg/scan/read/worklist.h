/*
 * pg/scan/read/worklist.h: what a scan has to read, decided once per statement.
 *
 * The list itself is the core's (manifest/work.h). Here is what it takes to make one of a foreign
 * table: its kind (kind.h) pins what the scan's snapshot decides, in the catalog, in directories
 * and in metadata, and plans that into units that may have rows for a predicate, again whenever the
 * predicate changes. Both read metadata and directories only, never a data file; planner, ANALYZE
 * and EXPLAIN use them too.
 *
 * For parallel scans units are cut into pieces: every process plans the same list out of what the
 * leader pinned, and takes the next piece from a shared counter.
 */
#ifndef BIFANG_PG_SCAN_WORKLIST_H
#define BIFANG_PG_SCAN_WORKLIST_H

#include "postgres.h"

#include "read/format/format.h"
#include "utils/snapshot.h"

#include "pg/catalog/option/options.h"
#include "read/filter/filter.h"
#include "manifest/work.h"

struct BifangKey;
struct BifangKind;
struct BifangScan;

typedef struct BifangWorklist
{
	const struct BifangKind *kind;
	MemoryContext cxt;
	BfStore *store; /* of the user who reads */
	Snapshot snap;	/* under which it was pinned, while its query runs */
	bool searches;	/* it is of a query with conditions, which may name keys */
	bool estimates; /* no row will be read */
	/* Pinned. */
	BfScanPins *pins;
	const BfSchema *schema; /* columns; NULL: each unit has its own, found by name */
	int32 key_id;			/* field id of the column that its ledgers have an index of; 0 = none */
	const struct BifangKey *primary; /* by which rows can be looked up; NULL = none */
	int64 unindexed_rows; /* of an estimate with that: those that are scanned anyway; -1 = all */
	BfFileSet *files;	  /* of a table over plain files; else NULL */
	void *own;			  /* the kind's */
	/* Warns of what the scan has met, when it ends; may be NULL. */
	void (*at_end)(const struct BifangWorklist *w);
	/* Announces the first row groups of a remote file that is opened later (prefetch.c), for as
	 * long as `a` lives, and sets *bytes to their size. Raises nothing. May be NULL. */
	BfStatus (*announce_unit)(struct BifangScan *s, BfArena *a, const BfScanUnit *u, int64 *bytes,
							  BfError *err);
	BfView given; /* the plan that another process made for the first planning; ptr NULL = none */
	/* Lake tables: nothing is read but this ledger from that entry on, deleted or not; 0 = all is.
	 */
	int64 only_ledger;
	int64 from_entry;
	int64 only_source; /* likewise: little more than these rows of this file or ledger */
	BfRangeSet only_rows;
	/* Lake tables: the BfIceScan.misses of the next plan, and the files that a DELETE took whole.
	 */
	const BfPred *misses[BF_ICE_MISSES_MAX];
	BfRowFilter member_misses[BF_ICE_MISSES_MAX]; /* the same for windows on members of documents */
	int64 files_dropped;
	/* Planned; in a context of its own. */
	MemoryContext plan_cxt;
	BfScanList list;
} BifangWorklist;

/* Pins; lives in cxt. Raises when table or files cannot be found. */
extern BifangWorklist *
bifang_worklist_open(MemoryContext cxt, const BifangOptions *o, Snapshot snap);
/* The same for a scan; the flags are those of a BifangWorklist. */
extern BifangWorklist *bifang_worklist_open_for(MemoryContext cxt, const BifangOptions *o,
												Snapshot snap, bool searches, bool estimates);
/* From what another process pinned and packed; nothing is looked up again. */
extern BifangWorklist *
bifang_worklist_join(MemoryContext cxt, const BifangOptions *o, Snapshot snap, BfView pins);
/* What bifang_worklist_join wants, of a scan in which nothing is open any more: all that a first
 * pass would find out is fixed. In `a`. */
extern BfView bifang_worklist_pack(BifangWorklist *w, const BifangOptions *o, BfArena *a);

/* Plans: units that may have rows for `pred` (over the schema's fields and facts; NULL = all rows).
 * `prune`: BF_PRUNE_*. Units of an earlier plan are gone. */
extern void
bifang_worklist_plan(BifangWorklist *w, const BfPred *pred, uint32 prune, BfScanHow how);

/* Fields of a predicate before the facts. */
static inline int32
bifang_worklist_fields(const BifangWorklist *w)
{
	return w->schema == NULL ? 0 : w->schema->n_fields;
}

/* A file without metadata, as it was pinned. */
static inline BfFileRef
bifang_source_file(const BifangWorklist *w, const BfScanSource *source)
{
	return (BfFileRef){.store = w->store,
					   .uri = source->path,
					   .size = bf_is_uri(source->path) ? source->bytes : BF_STORE_SIZE_UNKNOWN,
					   .version = source->version};
}

/* The file of a unit; of a live ledger, its directory. */
extern BfFileRef bifang_unit_file(const BifangWorklist *w, const BfScanUnit *u);

/* The format of a unit that is a data file or a plain file. */
extern const BfFileFormat *bifang_unit_format(const BifangWorklist *w, const BfScanUnit *u);
/* Opens such a unit's file, with the backend's cache of footers. `io` may be NULL. */
extern BfStatus bifang_unit_open(const BifangWorklist *w, BfArena *a, const BfScanUnit *u,
								 BfIoCounters *io, BfOpenFile **out, BfError *err) BF_MUST_CHECK;
/* May the table have files with row groups, whose footers can answer a query? */
extern bool bifang_worklist_has_row_groups(const BifangWorklist *w);

static inline const char *
bifang_unit_tier(const BifangWorklist *w, const BfScanUnit *u)
{
	return w->list.tiers[u->tier].name;
}

/* ---- what a backend has seen of a table's files, for estimates (learned.c) ----
 *
 * Planning opens none but a few plain ones, so how files are cut into row groups is known only once
 * one of them was read. Nothing here decides a result. */

/* A file of the table is open. */
extern void bifang_learned_file(Oid relid, const BfOpenFile *file);
/* Rows of what is read or left out as a whole: pages with an index, else row groups; a guess where
 * nothing is known of the table. */
extern double bifang_learned_unit_rows(Oid relid);
/* Have files been seen, and did they all call their bounds exact? */
extern bool bifang_learned_exact_bounds(Oid relid);

#endif
