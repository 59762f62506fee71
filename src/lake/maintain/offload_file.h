/*
 * lake/maintain/offload_file.h: copies a closed ledger into its offload file.
 */
#ifndef BF_LAKE_MAINTAIN_OFFLOAD_FILE_H
#define BF_LAKE_MAINTAIN_OFFLOAD_FILE_H

#include "log/offload/offload.h"

typedef struct BfOffloadCopy
{
	const char *live_dir;
	const BfLogTail *tail; /* may be NULL */
	int64_t n_entries;
	int32_t key_id;
	bool keeps_batches; /* else the small ones of the tail are merged */
	BfStore *store;
	const char *path;
} BfOffloadCopy;

/* Sets *bytes to the size of the file. */
extern BfStatus
bf_offload_copy(BfArena *a, const BfOffloadCopy *c, int64_t *bytes, BfError *err) BF_MUST_CHECK;

/* How many entries there are to copy: all, or those before what was lost. -1: some were lost before
 * others that are there, and an offload file has no holes. */
extern int64_t bf_offload_entries_to_copy(int64_t end_entry, BfRangeSet lost);

#endif
