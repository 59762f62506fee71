/*
 * pg/table/write/xact.h: what becomes of what a transaction wrote when it ends.
 *
 * pg/entry/xact.c calls these, and has their order.
 */
#ifndef BIFANG_PG_TABLE_WRITE_XACT_H
#define BIFANG_PG_TABLE_WRITE_XACT_H

#include "postgres.h"

#include "access/xact.h"

/* Once, when the library is loaded: readers of ledgers write out buffered rows from then on. */
extern void bifang_write_init(void);

/* Writes out buffered rows, closes full ledgers and syncs every writer. An error aborts. */
extern void bifang_writes_make_durable(void);
/* The transaction is being prepared, so its files stay even if this backend fails from here on. */
extern void bifang_writes_hand_over(void);
/* Forgets the writers. After COMMIT, files may stay open (log_cache.h), and directories are told
 * which metadata counts now (witness.h). After ABORT, what was written is cut off as far as that
 * is possible; the ledger's next writer cuts too. */
extern void bifang_writes_end(XactEvent event);
/* Marks and writers pass to the parent. On abort, writers opened inside are dropped with their
 * locks, and the others go back to their end at the start of the subtransaction. */
extern void bifang_writes_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);

#endif
