/*
 * pg/maintain/consumer_holds.h: the consumers that keep a table's history from expiring.
 *
 * A consumer needs all snapshots since its position. One that has nothing to read needs none of
 * them, and is moved to the present. One that is lost needs nothing any more.
 */
#ifndef BIFANG_PG_MAINTAIN_CONSUMER_HOLDS_H
#define BIFANG_PG_MAINTAIN_CONSUMER_HOLDS_H

#include "postgres.h"

#include "pg/catalog/consumers.h"
#include "pg/table/table.h"

/*
 * Moves the consumers that have nothing to read, and were last read at least `idle_ms` ago. It
 * waits for none. Returns all consumers (BifangConsumer *) that have a position and are not lost.
 */
extern List *bifang_consumers_advance(const BifangTable *t, int64 idle_ms);

#endif
