/*
 * pg/scan/read/kind.h: a kind of tables, as functions.
 *
 * What differs between a lake table, plain files and the directory of a log is here, a row of
 * functions per kind; nobody else asks which one a table is. A kind is a folder below this one with
 * its row, and a line in kinds.c. What it reads need not be local, nor files: a source is whatever
 * text finds it again.
 *
 *   option format -> kind            bifang_kind_of
 *   planner, executor, ANALYZE:      open, plan, (per unit) open_unit
 *   parallel:  leader                open, fix -> pins as bytes, plan -> pack_plan
 *              worker                join, plan, open_unit
 *   IMPORT FOREIGN SCHEMA            import
 *
 * Functions are called in a memory context that lives as long as what they make: the work list's
 * for open and join, the plan's for plan, the unit's for open_unit. They raise errors.
 */
#ifndef BIFANG_PG_SCAN_KIND_H
#define BIFANG_PG_SCAN_KIND_H

#include "postgres.h"

#include "commands/explain.h"

#include "pg/catalog/changes/changes.h"
#include "pg/catalog/feeds.h"
#include "read/value/decode.h"
#include "pg/scan/read/scan.h"
#include "pg/scan/read/worklist.h"
#include "pg/server/version.h"
#include "scan/statistics.h"

struct BifangImport;
struct BifangListing;

/* Where in EXPLAIN's output a kind may say something. */
typedef enum BifangExplainPart
{
	BIFANG_EXPLAIN_TABLE,  /* what is read, before the tiers */
	BIFANG_EXPLAIN_PRUNED, /* what was left out, before units that facts left out */
	BIFANG_EXPLAIN_REST	   /* behind them */
} BifangExplainPart;

/* What a kind does for a table that feeds a lake table (catalog/feeds.h). */
typedef struct BifangFeedCalls
{
	int32 (*partitions)(const BifangOptions *o); /* raises if there is no such topic */
	BifangFeedLag (*lag)(const BifangOptions *o, const BifangFeedMark *mark);
	/* Fixes what all scans of the feed read, for as long as the current memory context lives. What
	 * is lost is an error, or with `accept_loss` a warning. Without a mark they read nothing. */
	BifangIntake *(*take)(const BifangOptions *o, const BifangFeedMark *mark,
						  const BifangTaking *how);
	/* Returns the mark behind the intake's records before `ends`, with the past of `mark`. */
	BifangFeedMark (*mark_after)(BifangIntake *in, const BifangFeedMark *mark, const int64 *ends);
	/* Gives *out the bytes of one of the intake's records, palloc'd. False: the offset has none. */
	bool (*record)(BifangIntake *in, int32 partition, int64 offset, BfBadRecord *out);
	/* Moves the mark there. */
	void (*seek)(const BifangOptions *o, const BifangFeedSeek *to, BifangFeedMark *mark);
	/* Makes a pinned work list also read the ingested records from that time on. */
	void (*reach_back)(BifangWorklist *w, const BifangOptions *o, int64 time_ms);
	/* Makes it read what `take` has left, instead of what it has taken. */
	void (*read_rest)(BifangWorklist *w, const BifangOptions *o);
	/* Makes this process a follower, which keeps its connections and waits only briefly. */
	void (*follow)(void);
	/* For how long in all the brokers have throttled this process. */
	int64 (*throttled_us)(void);
	/* Asks for the ends of BifangFeedEnds *, all of one server and user. False: that has failed. */
	bool (*poll)(const List *feeds);
	/* Tells the feed's consumer group of the mark. */
	void (*report)(const BifangOptions *o, const BifangFeedMark *mark);
} BifangFeedCalls;

/* A section of a ledger or a former file, and the positions of its rows in a data file. */
typedef struct BifangOrigin
{
	BfScanUnit section; /* it has a key, but cannot be read */
	BfRange rows;
} BifangOrigin;

/* What a kind does whose data files never change. */
typedef struct BifangFileCalls
{
	/* For who deletes a unit's data file whole: its rows that are not deleted yet, or -1 if only
	 * reading tells. The key of *file is 0 if they cannot be changed. */
	int64 (*rows_left)(BifangScan *s, const BfScanUnit *u, BifangSource *file);
	/* For the aggregate cache. Two scans get the same rows of a unit if
	 * both append the same. False: not of this unit. With no key, it only answers that. */
	void (*identify_columns)(const BifangScan *s, StringInfo key);
	bool (*identify_unit)(BifangScan *s, const BfScanUnit *u, StringInfo key);
	/* Are rows of such a unit being deleted, so that its key may soon be another? */
	bool (*is_changing)(BifangScan *s, const BfScanUnit *u);
	/* Such a unit in sections (BfScanUnit *) of rows_min rows or more, if some of them fulfil more
	 * of `conditions` than it does, or its rows are being deleted; else NIL. The unit learns which
	 * conditions on members it fulfils. A ledger has sections of its own size. */
	List *(*sections)(BifangScan *s, BfScanUnit *u, uint32 conditions, int64 rows_min);
	/* The known origins (BifangOrigin *) of such a unit. NIL if it has deletes, or if the query
	 * shows where its rows are. */
	List *(*origins)(BifangScan *s, const BfScanUnit *u);
	bool (*has_former_labels)(const BifangWorklist *w); /* see iceberg/commit/relabeled.h */
	/* Before the first plan: treats the `followed` rows of BifangTouched * as deleted, or `all`. */
	void (*hide)(BifangWorklist *w, const List *rows, bool all);
} BifangFileCalls;

/* What becomes of the records that a transaction holds back for another system. */
typedef enum BifangOutboxStep
{
	BIFANG_OUTBOX_SEND,			  /* may raise; what was sent cannot be taken back */
	BIFANG_OUTBOX_REFUSE_PREPARE, /* raises if there are any */
	BIFANG_OUTBOX_ABORT_SUB,	  /* those of a subtransaction are dropped */
	BIFANG_OUTBOX_FORGET
} BifangOutboxStep;

typedef struct BifangKind
{
	BifangFormat format; /* what options know; first, so that it can be taken for the whole */
	/* Forms of rows, in the order of EXPLAIN; at most BF_SCAN_TIERS_MAX, the last has no name. */
	const BfScanTier *tiers;
	/* Columns, where all tables of the kind have the same; else NULL. */
	const BfSchema *schema;
	/* NULL: INSERT holds nothing back until the commit. */
	void (*outbox)(BifangOutboxStep step, SubTransactionId subid);

	/* ---- the work list ---- */

	/* Looks up, under w->snap, what the scan reads: fills w->pins, and w->schema where tables have
	 * columns of their own. What a snapshot of this database does not decide is looked up once per
	 * snapshot (server/pins.h). Opens no data. */
	void (*open)(BifangWorklist *w, const BifangOptions *o);
	/* The rest of open, from pins of another process. NULL: pins are all there is. */
	void (*join)(BifangWorklist *w, const BifangOptions *o);
	/* Pins what open leaves to the first pass. NULL: nothing. */
	void (*fix)(BifangWorklist *w, const BifangOptions *o);
	/* Before each plan of a scan: notes for `plan` which sources the conditions on columns without
	 * a field in w->schema rule out. NULL: none. */
	void (*prune)(BifangScan *s);
	/* Units into w->list, which says what for; none that could have a row is left out. */
	void (*plan)(BifangWorklist *w, uint32 prune);
	/* What is known of a field in all rows of a unit; NULL: nothing. */
	BfScanFieldStats field_stats;
	/* The plan as bytes, for the w->given of other processes. NULL: each of them plans. */
	BfView (*pack_plan)(const BifangWorklist *w, BfArena *a);

	/* ---- rows ---- */

	/* The number in w->schema of the column with that field id (0 = none) or name; raises when
	 * there is none. NULL: units have columns of their own, found by name when one is opened. */
	int32 (*column)(const BifangWorklist *w, const char *relname, int32 field_id, const char *name);
	/* Makes s->open.reader, which gives the unit's rows that count, and says s->open.schema.
	 * unit.h has what kinds share. */
	void (*open_unit)(BifangScan *s, BfArena *a, BfScanUnit *u);
	bool units_share; /* what their readers use, so only one may be open, and not on a thread */
	const BifangFileCalls *files; /* NULL but for lake tables */

	/* ---- planner ---- */

	/* Rows of the whole table, whatever the plan left out. NULL: those of the sources, which are
	 * what ANALYZE found where nobody has counted them. */
	double (*table_rows)(const BifangWorklist *w);
	/* Counts sources that nobody has counted yet, where a few small reads tell; for the planner,
	 * which has looked at the rights that the scan would need. What can't be read is left as it is:
	 * it is for the scan to say so. NULL: nothing tells. */
	void (*look)(BifangWorklist *w, Oid relid);
	/* Is the column searched for by an index, so that the rows read are those that match? NULL: no
	 * column is, and their order decides. */
	bool (*searches)(const char *column);
	bool searches_lists; /* also for texts among the elements of a list */

	/* A number that changes whenever `known` could say something else. */
	uint64 (*news)(const BifangWorklist *w);
	/* Answers what is known of the columns without reading anything; the work list is planned.
	 * NULL, and then `news` is too: nothing is, ever. */
	void (*known)(const BifangWorklist *w, BfStatistics *k);

	/* ---- feeds; NULL unless format.cluster ---- */

	const BifangFeedCalls *feed;

	/* ---- people ---- */

	/* NULL: there is nothing to say. */
	void (*explain)(const BifangWorklist *w, BifangExplainPart part, ExplainState *es);
	/* Sends the NOTICE about the lines that a scan has left out. NULL: its readers count none. */
	void (*tell_left_out)(const BifangScan *s);
	/* Raises if an option has no effect on one of these attributes of the table. NULL: the table
	 * is a log, or its columns' options do not depend on their types. */
	void (*check_columns)(const BifangOptions *o, List *columns);
	/* A command for each table that im->stmt asks for. */
	void (*import)(struct BifangImport *im);
} BifangKind;

static inline const BifangKind *
bifang_kind_of(const BifangOptions *o)
{
	return (const BifangKind *) o->format;
}

static inline bool
bifang_reads_on_threads(const BifangKind *kind)
{
	return !kind->format.cluster && !kind->units_share;
}

/* Makes the kinds known to options. Once, when the library is loaded. */
extern void bifang_kinds_init(void);
/* Calls BifangFeedCalls.follow of every kind that has it. */
extern void bifang_kinds_follow(void);
/* The sum of BifangFeedCalls.throttled_us. */
extern int64 bifang_kinds_throttled_us(void);
/* Takes the step for every kind that has an outbox. `subid` is for BIFANG_OUTBOX_ABORT_SUB. */
extern void bifang_outboxes(BifangOutboxStep step, SubTransactionId subid);
/* The sorted paths of the plain files that a location names. Warns of files of other formats, and
 * raises if there is nothing else. */
extern List *bifang_files_of_format(const BifangFormat *format, struct BifangListing *listing,
									const char *location);

/* ---- IMPORT FOREIGN SCHEMA (import.h) ---- */

extern List *bifangImportForeignSchema(ImportForeignSchemaStmt *stmt, Oid serverOid);

#endif
