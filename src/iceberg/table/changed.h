/*
 * iceberg/table/changed.h: when PostgreSQL made the changes that a flush has published.
 *
 * Main lags behind the table, so these times tell until when an earlier snapshot was complete.
 * Only the flushes of a table that is thinned (commit/commit_thin.h) record them.
 */
#ifndef BF_ICEBERG_CHANGED_H
#define BF_ICEBERG_CHANGED_H

#include "iceberg/table/table.h"

/*
 * Summary key of a flush: how many milliseconds before the snapshot PostgreSQL made the flush's
 * first and last change, as in "830,12". The second number is missing if the changes came from a
 * source, in which they are older.
 */
#define BF_ICE_CHANGED "bifang.changed"

/* The times of the first and the last change in a flush. A time that is not known is 0. */
typedef struct BfIceChanged
{
	int64_t first_ms;
	int64_t last_ms;
} BfIceChanged;

/* Returns a snapshot's BF_ICE_CHANGED. Without both numbers, last_ms is the snapshot's own time. */
extern BfIceChanged bf_ice_changed(const BfIceSnapshot *s);
/* Returns the summary's text for a snapshot of that time, or NULL if memory is short. */
extern const char *bf_ice_changed_text(BfArena *a, const BfIceChanged *changed, int64_t ms);

/*
 * Returns when PostgreSQL made the first change that the snapshot's parent lacks. That is 0 if it
 * was not recorded, and INT64_MAX if the snapshot completes no flush.
 */
extern int64_t bf_ice_first_change(const BfIceSnapshot *s);
/* The same for the thinned snapshots before this one. */
extern int64_t bf_ice_first_thinned_change(const BfIceSnapshot *s);

#endif
