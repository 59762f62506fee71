/*
 * lake/maintain/offload_file.h: copies a closed ledger into its offload file.
 */
#ifndef BF_LAKE_MAINTAIN_OFFLOAD_FILE_H
#define BF_LAKE_MAINTAIN_OFFLOAD_FILE_H

#include "log/offload/offload.h"

typedef struct BfOffloadCopy
{
	const char *live_dir;
	const BfLogTail *tail; /* the entries that are not in live_dir; may be NULL */
	int64_t n_entries;
	int32_t key_id;
	bool keeps_batches; /* copy batches unchanged; otherwise the tail's small batches are merged */
	BfStore *store;
	const char *path;
} BfOffloadCopy;

/* Writes a closed ledger's offload file. Sets *bytes to the size of the file. */
extern BfStatus
bf_offload_copy(BfArena *a, const BfOffloadCopy *c, int64_t *bytes, BfError *err) BF_MUST_CHECK;

/* Returns the number of entries to offload: all, or those before a lost tail. Returns -1 if intact
 * entries follow lost ones, because an offload file has no holes. */
extern int64_t bf_offload_entries_to_copy(int64_t end_entry, BfRangeSet lost);

#endif
