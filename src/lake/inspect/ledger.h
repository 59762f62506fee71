/*
 * lake/inspect/ledger.h: reads the batches of a ledger to find out how much of it is intact.
 */
#ifndef BF_LAKE_INSPECT_LEDGER_H
#define BF_LAKE_INSPECT_LEDGER_H

#include "read/readers/ledger_schema.h"
#include "read/reader.h"
#include "log/ledger/row.h"
#include "log/ledger/writer.h"
#include "log/offload/gone.h"

/* A ledger's storage location, and its acknowledged end. */
typedef struct BfStoredLedger
{
	BfLedgerPlace place;
	BfFileRef file;		   /* the offload file, or the directory of the live files */
	const BfLogTail *tail; /* the entries from files_entry on, which are not in the files */
	int64_t files_entry;
	int64_t end_entry;
	/* Byte position in the last live file at which the entries before files_entry end. */
	int64_t end_position;
} BfStoredLedger;

/*
 * Verifies the checksum of each batch that has these entries, that no entry is missing, and that
 * the schema can be read. *problem is NULL, or says what is damaged. Fails only for a cancellation,
 * a lack of memory or an error of the host.
 */
extern BfStatus bf_inspect_batches(BfArena *a, const BfStoredLedger *l, const BfRangeSet *entries,
								   const char **problem, BfError *err) BF_MUST_CHECK;
/* Reads a live ledger from `entry` to its end. Sets *intact_end to the end of the readable entries,
 * even on failure. */
extern BfStatus bf_inspect_tail(BfArena *a, const BfStoredLedger *l, int64_t entry,
								int64_t *intact_end, BfError *err) BF_MUST_CHECK;
/*
 * Finds the entry number, segment and byte position after the last complete batch in a ledger's
 * directory.
 */
extern BfStatus
bf_inspect_end(BfArena *a, const char *dir, BfLedgerEnd *end, BfError *err) BF_MUST_CHECK;

/* Checks that the ledger's schema can be read. If not, no entry is readable, so all are added to
 * the empty list `gone`. */
extern BfStatus bf_inspect_schema(BfArena *a, const BfStoredLedger *l, BfGoneList *gone,
								  BfError *err) BF_MUST_CHECK;
/* Returns the entries of `gone` that are neither known losses nor in Parquet, and adds them to
 * `known`. */
extern BfStatus
bf_inspect_new_losses(BfArena *a, BfRange gone, const BfRangeSet *in_parquet, BfRangeSet *known,
					  BfRangeSet *out, BfError *err) BF_MUST_CHECK;

/* Describes a ledger's storage from its catalog row. Reads through the result bypass every
 * cache. */
extern BfStoredLedger bf_stored_ledger(BfStore *store, const BfLedgerRow *l, const BfLogTail *tail);

/* Does the path exist, and was it last changed at least that long ago? */
extern bool bf_inspect_is_older(BfArena *a, BfStore *store, const char *path, int64_t age_us);
/*
 * Adds to *n the number of the reader's entries with a timestamp up to `until_ms`. Stops after the
 * first batch that ends with a later timestamp.
 */
extern BfStatus
bf_inspect_count_until(BfReader *reader, int64_t until_ms, int64_t *n, BfError *err) BF_MUST_CHECK;

#endif
