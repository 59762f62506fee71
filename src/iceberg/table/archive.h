/*
 * iceberg/table/archive.h: snapshots of main that have left the metadata, but have not expired.
 *
 * Every metadata file repeats all snapshots, so it cannot list those of a table that is flushed
 * each second for days. Thinning (commit/commit_thin.h) hands the ones that are still needed to its
 * caller, who stores them and keeps their files. Time travel and the change feed ask for them when
 * the metadata has a gap. The REST catalog serves those within the horizon to incremental readers
 * (serve/lineage.h). To an engine that reads the metadata file, they are thinned.
 */
#ifndef BF_ICEBERG_ARCHIVE_H
#define BF_ICEBERG_ARCHIVE_H

#include "iceberg/table/table.h"

/* The summary key of a barrier (commit/commit_thin.h), and the prefix of all our keys. */
#define BF_ICE_BARRIER "bifang.barrier"
#define BF_ICE_OWN_KEYS "bifang."

/* How long a snapshot stays in the archive. */
#define BF_ICE_UNTIL_EXPIRY 'e'
#define BF_ICE_UNTIL_HORIZON 'h'

typedef struct BfIceArchived
{
	int64_t id;
	int64_t parent_id;
	int64_t sequence_number;
	int64_t made_ms;	 /* its time in the snapshot log, if it is there */
	int64_t replaced_ms; /* the time until which main had this snapshot's rows */
	bool is_step;		 /* true for the first half of a flush, which is no table state */
	bool is_barrier;
	char kept_until;  /* BF_ICE_UNTIL_EXPIRY or BF_ICE_UNTIL_HORIZON */
	const char *json; /* the result of bf_ice_archived_json */
} BfIceArchived;

/* The point in main's history from which incremental readers can read up to the head. */
typedef struct BfIceHorizon
{
	int64_t ms;				 /* later snapshots are within it */
	int64_t held_sequence;	 /* so are those after this sequence number, which a tag has */
	int64_t lowest_sequence; /* but none before this one, which bounds the cost of a load */
} BfIceHorizon;

/* Returns the horizon, which depends only on the metadata and not on the clock. */
extern BfIceHorizon bf_ice_horizon(const BfIceMetadata *m);
/* True if a history that begins with this snapshot reaches the horizon. */
extern bool bf_ice_is_beyond(const BfIceHorizon *h, int64_t sequence_number, int64_t ms);
/*
 * Returns the sequence number of main's oldest snapshot with a user's tag, among those from
 * `lowest_sequence` on. Returns INT64_MAX if there is none.
 */
extern int64_t bf_ice_oldest_tagged(const BfIceMetadata *m, int64_t lowest_sequence);
/* True if the snapshot is a barrier (commit/commit_thin.h). */
extern bool bf_ice_is_barrier(const BfIceSnapshot *s);

/*
 * Returns the JSON text with which a snapshot of `m` is archived. The text has no trace of a gap,
 * and ends with our own keys of the summary, so that a reader can cut those off.
 */
extern BfStatus bf_ice_archived_json(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s,
									 const char **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_ice_archived_snapshot(BfArena *a, const BfIceArchived *archived,
										 const BfIceSnapshot **out, BfError *err) BF_MUST_CHECK;
/* Returns the time travel point at which the archived snapshot was main's head. */
extern BfStatus
bf_ice_archived_point(BfArena *a, const BfIceTable *t, const BfIceArchived *archived,
					  BfIcePoint *out, BfError *err) BF_MUST_CHECK;
/* True if the archived snapshot is an ancestor of main's head; false if it was rolled back. */
extern bool bf_ice_archived_is_on_main(const BfIceMetadata *m, const BfIceArchived *archived);

#endif
