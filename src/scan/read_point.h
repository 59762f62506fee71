/*
 * scan/read_point.h: the token of a read point.
 *
 * A token is the position of one table, the number of entries and the number of pending changes,
 * with dots between them.
 */
#ifndef BF_SCAN_READ_POINT_H
#define BF_SCAN_READ_POINT_H

#include "log/rangeset.h"
#include "manifest/pins.h"
#include "scan/position.h"

typedef struct BfReadPointToken
{
	BfPosition position;
	/* Number of ledger entries that main does not cover, including deleted entries. */
	int64_t n_entries;
	int64_t n_pending; /* number of pending changes */
} BfReadPointToken;

/*
 * Parses the token of a read point. Returns false if the text, which is overwritten, is no token. A
 * number that is too large becomes -1, which equals no count.
 */
extern bool bf_read_point_parse(BfArena *a, char *text, BfReadPointToken *out);

/*
 * Adds the entries of the token's ledgers that main does not cover to its count. Ledgers that main
 * covers entirely are left out, which keeps the token short.
 */
extern BfStatus
bf_read_point_count_entries(BfArena *a, const BfScanPins *pins, const BfCoverage *covered,
							BfReadPointToken *token, BfError *err) BF_MUST_CHECK;

#endif
