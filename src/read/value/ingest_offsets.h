/*
 * read/value/ingest_offsets.h: how far a lake table has ingested a topic, as the text of a
 * property.
 *
 *   bifang.topic.<name> = all|some <first offset that is not ingested>/<witness> ...
 *
 * There is one offset for each partition. After all|some come those of these words that apply
 * (event.h has the reasons):
 *
 *   truncated@<partition>:<timestamp>:<lsn>:<event time>   the last truncate among partitions
 *   snapshot@<oldest>:<first>:<row>:<end>:<change>         the times of BfIngestSnapshot
 *   accepted@<first>                                       the snapshot that may lack its end
 *   positions@<newest>:<previous>                          its BfSnapshotRuns, of three numbers
 *   columns@<stage>:<first>:<last>:<gap>:<id>:<id>...      BfWatchedColumns that differ only in
 *                                                          their ids; a place is five numbers
 *   ranks@<rank>:<rank>...                                 of each of those columns
 *   keys@<partition>:<excess>:<hash>:<hash>...             for each partition with doubted keys
 *   last@<letters>                                         each partition's BfEventLast, or -
 *   expired@<time>:<rule>                                  what the table's retention has deleted
 *   skipped@<number>                                       bad records since the last row
 *   outdated@                                              the table has rows of later records
 *   schemas@<value's id>:<key's id>                        the last that were assumed, or -1
 */
#ifndef BF_READ_VALUE_INGEST_OFFSETS_H
#define BF_READ_VALUE_INGEST_OFFSETS_H

#include "base/bytes.h"
#include "read/value/event.h"

typedef struct BfIngestTruncate
{
	bool happened;
	int32_t partition;
	BfEventOrder order;
} BfIngestTruncate;

#define BF_SNAPSHOT_MANY_ROWS (-1)

/* The rows of snapshots that have one position in the source's log. All zero: there are none. */
typedef struct BfSnapshotRun
{
	int64_t position;
	int64_t latest_ns;
	/* BF_SNAPSHOT_MANY_ROWS, or the hash of the only row's key, times 4, plus its mark. */
	int64_t row;
} BfSnapshotRun;

/* The times of the oldest change event and of the latest of each kind, in nanoseconds; 0: none. */
typedef struct BfIngestSnapshot
{
	int64_t oldest_ns;
	int64_t first_ns;	 /* a snapshot's first row */
	int64_t row_ns;		 /* a row of a snapshot that is not its last */
	int64_t end_ns;		 /* a snapshot's last row */
	int64_t change_ns;	 /* any other event */
	int64_t accepted_ns; /* the first row of the snapshot that the owner has accepted as it is */
	BfSnapshotRun newest;
	BfSnapshotRun previous;
} BfIngestSnapshot;

/* Does a snapshot lack its last row? Debezium marks the only row of its first table as the first
 * and not as the last, so one row passes if no event came before it. */
static inline bool
bf_ingest_snapshot_is_open(const BfIngestSnapshot *s)
{
	return s->first_ns > s->end_ns && s->first_ns != s->accepted_ns &&
		   (s->oldest_ns < s->first_ns || s->row_ns > s->first_ns);
}

/* Where an event stands among those of its topic. All zero: there is no such event. */
typedef struct BfEventPlace
{
	int64_t source_ms;
	int64_t position; /* in the source's log; -1: unknown */
	int64_t event_ns;
	int64_t partition;
	int64_t next_offset;
} BfEventPlace;

/* Are both events known, and is `a` the later one? The partition of `a` may be unknown, as -1. */
extern bool bf_event_place_follows(const BfEventPlace *a, const BfEventPlace *b);

/* The events that have a column at one of its stages (source_columns.h). */
typedef struct BfWatchedColumn
{
	uint32_t id;
	int32_t stage;
	BfEventPlace first; /* for stage 0, of any stage */
	BfEventPlace last;
	BfEventPlace gap; /* for stage 0, the last event that lacks the column */
	uint16_t rank;	  /* for stage 0 (member_order.h) */
} BfWatchedColumn;

/* What the ingested records mean for those that follow. */
typedef struct BfIngestPast
{
	BfIngestTruncate truncate;
	BfIngestSnapshot snapshot;
	int32_t n_trust; /* partitions beyond are without doubt */
	BfEventTrust *trust;
	int32_t n_columns;
	BfWatchedColumn *columns;
	bool has_schema_ids;
	int64_t schema_ids[2];
	/* A retention has deleted the rows before this time. `expiry_rule` is its age in seconds; 0:
	 * none has. */
	int64_t expired_before;
	uint32_t expiry_rule;
	int64_t n_skipped;
	bool is_outdated;
} BfIngestPast;

typedef struct BfIngestOffsets
{
	int32_t n; /* partitions; 0: nothing was ever ingested */
	int64_t *offsets;
	bool all;		  /* that there was then */
	char **witnesses; /* words of the kind's, by which it knows each partition again */
	BfIngestPast past;
} BfIngestOffsets;

/* There must be a partition. */
extern BfStatus
bf_ingest_offsets_write(const BfIngestOffsets *mark, BfBuffer *text, BfError *err) BF_MUST_CHECK;
/* Other engines can change properties, so the text is BF_ERR_CORRUPT unless it is exactly what the
 * function above would write. */
extern BfStatus bf_ingest_offsets_parse(BfArena *a, const char *text, BfIngestOffsets *out,
										BfError *err) BF_MUST_CHECK;

#endif
