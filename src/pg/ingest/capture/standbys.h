/*
 * pg/ingest/capture/standbys.h: keeps a slot on another server useful for this server's standbys.
 *
 * A promoted standby can continue from the slot only if the slot still has the changes that the
 * standby lacks. So the slot learns a position once all standbys have the commit that stored it. A
 * standby that lags or is gone delays each position by a minute at most, because the source's disk
 * pays for that. If such a standby is promoted, it copies the tables again.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_STANDBYS_H
#define BIFANG_PG_INGEST_CAPTURE_STANDBYS_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/*
 * Returns the position that may be confirmed to the source's slot without outrunning this server's
 * standbys. That is `stored`, which is durable here, or the position of an earlier call, or
 * InvalidXLogRecPtr. It does not wait.
 */
extern XLogRecPtr bifang_standbys_position(BifangSetPosition stored);

#endif
