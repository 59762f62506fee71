/*
 * pg/ingest/warnings.h: keeps the warnings of an ingest for the view bifang.lag.
 *
 * Nobody reads a worker's warnings, and the values that they warn of stay in the table. So every
 * WARNING of an ingest is stored with its rows, until bifang.forget_warnings() removes it.
 */
#ifndef BIFANG_PG_INGEST_WARNINGS_H
#define BIFANG_PG_INGEST_WARNINGS_H

#include "postgres.h"

/*
 * Calls `work`, stores the warnings that it raises for the lake table, and returns its result. The
 * caller holds the locks that catalog/work/warnings.h asks for.
 */
extern int64 bifang_keep_warnings(int64 table_id, int64 (*work)(void *arg), void *arg);
/* Makes this process store and log each warning at most once a minute, as a follower must. */
extern void bifang_warnings_thin_out(void);

#endif
