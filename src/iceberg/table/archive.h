/*
 * iceberg/table/archive.h: snapshots of main that have left the metadata, but have not expired.
 *
 * Every metadata file repeats all snapshots, so it cannot list those of a table that is flushed
 * each second for days. Thinning (commit/commit_thin.h) hands the ones that are still needed to its
 * caller, who stores them and keeps their files. Time travel and the change feed ask for them when
 * the metadata has a gap. To other engines, an archived snapshot is a thinned one.
 */
#ifndef BF_ICEBERG_ARCHIVE_H
#define BF_ICEBERG_ARCHIVE_H

#include "iceberg/table/table.h"

typedef struct BfIceArchived
{
	int64_t id;
	int64_t sequence_number;
	int64_t made_ms;
	int64_t replaced_ms; /* the time until which main had this snapshot's rows */
	bool is_step;		 /* true for an intermediate snapshot of a flush, which is no table state */
	const char *json;	 /* the snapshot's JSON from the table metadata */
} BfIceArchived;

extern BfStatus bf_ice_archived_snapshot(BfArena *a, const BfIceArchived *archived,
										 const BfIceSnapshot **out, BfError *err) BF_MUST_CHECK;
/* Returns the time travel point at which the archived snapshot was main's head. */
extern BfStatus
bf_ice_archived_point(BfArena *a, const BfIceTable *t, const BfIceArchived *archived,
					  BfIcePoint *out, BfError *err) BF_MUST_CHECK;
/* True if the archived snapshot is an ancestor of main's head; false if it was rolled back. */
extern bool bf_ice_archived_is_on_main(const BfIceMetadata *m, const BfIceArchived *archived);

#endif
