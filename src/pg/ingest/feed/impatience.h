/*
 * pg/ingest/feed/impatience.h: how an ingest in the background keeps out of the application's way.
 */
#ifndef BIFANG_PG_INGEST_FEED_IMPATIENCE_H
#define BIFANG_PG_INGEST_FEED_IMPATIENCE_H

#include "postgres.h"

/* Runs the work in a subtransaction. False: it was undone because a lock was in use. */
extern bool bifang_ingest_or_give_way(void (*work)(void *arg), void *arg);
/* Is a restore still loading the table? */
extern bool bifang_awaits_rows_of_dump(Oid relid);

#endif
