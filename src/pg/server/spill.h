/*
 * pg/server/spill.h: records in a temporary file, which are found again by a hash.
 *
 * Only an index stays in memory, with 11 to 22 bytes for each record. It detects most misses
 * without reading the file.
 */
#ifndef BIFANG_PG_SERVER_SPILL_H
#define BIFANG_PG_SERVER_SPILL_H

#include "postgres.h"

typedef struct BifangSpill BifangSpill;

/* Creates an empty spill file, which belongs to the current memory context and resource owner. */
extern BifangSpill *bifang_spill_new(void);
extern void bifang_spill_free(BifangSpill *s);

extern void bifang_spill_put(BifangSpill *s, uint32 hash, const void *record, uint32 bytes);
/*
 * Removes the record that has this hash and passes `matches`, and returns it, palloc'd. NULL: there
 * is none.
 */
extern void *
bifang_spill_take(BifangSpill *s, uint32 hash, bool (*matches)(void *arg, void *record), void *arg);
/* Returns a copy of the only record with that hash, which must exist. */
extern void *bifang_spill_get(BifangSpill *s, uint32 hash);
/* Removes and returns the oldest record, palloc'd. NULL: there is none. */
extern void *bifang_spill_take_next(BifangSpill *s);

#endif
