/*
 * mirror/transactions.h: tells a source's recent transactions from its old ones.
 *
 * Transaction ids have 32 bits here, as in the WAL.
 */
#ifndef BF_MIRROR_TRANSACTIONS_H
#define BF_MIRROR_TRANSACTIONS_H

#include "base/status.h"

/*
 * Width of the window of recent transactions: a row is recent if its xmin is among this many ids
 * from a given id on. A frozen row keeps its xmin, so after a wraparound it may count as recent.
 * But no row ever changes between recent and old.
 */
#define BF_RECENT_XIDS (UINT32_C(1) << 30)
#define BF_FIRST_XID 3 /* the first normal transaction id */

static inline bool
bf_xid_is_recent(uint32_t xid, uint32_t since)
{
	return xid >= BF_FIRST_XID && xid - since < BF_RECENT_XIDS;
}

#endif
