/*
 * scan/ledger_entries.h: computes the sets of a ledger's live entries, and reads its deletion
 * vector.
 */
#ifndef BF_SCAN_LEDGER_ENTRIES_H
#define BF_SCAN_LEDGER_ENTRIES_H

#include "read/filter/rows.h"
#include "iceberg/table/ledger_deletes.h"
#include "iceberg/table/table.h"
#include "scan/change_row.h"

/*
 * Computes the ledger entries below `end` that are neither in `lost` nor in `covered`. `covered`
 * may be NULL.
 */
extern BfStatus
bf_entries_left(BfArena *a, int64_t end, const BfRangeSet *lost, const BfRangeSet *covered,
				BfRangeSet *out, BfError *err) BF_MUST_CHECK;
/* Adds the entries of the ranges that are not in `except`. */
extern BfStatus bf_entries_except(const BfRangeSet *ranges, const BfRows *except, BfRows *out,
								  BfError *err) BF_MUST_CHECK;
/* Does one of the entries lie in the ranges? */
extern BfStatus bf_entries_overlap(const BfRangeSet *ranges, const BfRows *entries, bool *out,
								   BfError *err) BF_MUST_CHECK;
/*
 * Begins the set of rows that some changes delete from one source. It starts with the serialized
 * rows `told` that another database has sent, or else with the entries that the change `truncated`
 * deletes, which may be NULL.
 */
extern BfStatus
bf_deleted_rows_begin(BfArena *a, BfView told, int32_t n_changes, const BfChangeRow *truncated,
					  BfRows **out, BfError *err) BF_MUST_CHECK;
/* Reads a ledger's published deletion vector into `out`. */
extern BfStatus bf_ledger_vector_read(BfArena *a, const BfIceTable *t, const BfIceLedgerVector *v,
									  BfRows *out, BfError *err) BF_MUST_CHECK;
/* Sets *out to true if the ledger has a deletion vector that is missing or damaged. */
extern BfStatus bf_ledger_vector_is_lost(BfArena *a, const BfIceTable *t, int64_t ledger_id,
										 bool *out, BfError *err) BF_MUST_CHECK;

#endif
