/*
 * pg/ingest/mirror/writers.h: waits for the transactions that have written a table before it
 * entered the publication.
 *
 * The stream lacks those changes, so a copy must have them. Each entry is awaited once. Its mirror
 * stores a transaction id that is above those of its writers, so later writers delay nothing, and
 * the wait goes on where it was in each round.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_WRITERS_H
#define BIFANG_PG_INGEST_MIRROR_WRITERS_H

#include "postgres.h"

#include "pg/ingest/mirror/run.h"

/* Waits as long as the runner may. Returns whether the writers of some entry have ended just now.
 */
extern bool bifang_writers_await(const BifangRun *r, const List *mirrors);
/* Have the writers ended, for all entries of the shape? */
extern bool bifang_writers_have_ended(const BifangMirror *m, const BfSourceShape *shape);

#endif
