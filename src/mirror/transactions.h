/*
 * mirror/transactions.h: tells a source's recent transactions from its old ones.
 *
 * Transaction ids have 32 bits here, as in the WAL.
 */
#ifndef BF_MIRROR_TRANSACTIONS_H
#define BF_MIRROR_TRANSACTIONS_H

#include "base/status.h"

/* A row is recent if its xmin is among so many ids from a given one on. A frozen row keeps its
 * xmin, so after a wraparound it may count as recent. But no row ever changes its side. */
#define BF_RECENT_XIDS (UINT32_C(1) << 30)
#define BF_FIRST_XID 3 /* lower ids stand for no transaction */

static inline bool
bf_xid_is_recent(uint32_t xid, uint32_t since)
{
	return xid >= BF_FIRST_XID && xid - since < BF_RECENT_XIDS;
}

#endif
