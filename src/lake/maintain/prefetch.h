/*
 * lake/maintain/prefetch.h: a compaction's announcement of an input to its store.
 *
 * Most inputs are small, so each would cost a round trip. They are announced whole, with their own
 * delete files. Of a large one only the end is announced, and its reader fetches ahead by itself.
 */
#ifndef BF_LAKE_MAINTAIN_PREFETCH_H
#define BF_LAKE_MAINTAIN_PREFETCH_H

#include "iceberg/table/table.h"

/* The bytes that are announced of a file of that size. */
extern int64_t bf_input_prefetch_bytes(int64_t file_size);
/* The announcements last as long as the arena. */
extern void bf_input_prefetch(BfArena *a, const BfIceTable *t, const BfIceDataFile *f);

#endif
