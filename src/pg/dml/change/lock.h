/*
 * pg/dml/change/lock.h: SELECT ... FOR UPDATE, FOR SHARE and their relatives; see README.md here.
 *
 * The scan gives each row a ctid, as for a DELETE, and the server's LockRows node asks for the
 * lock. FOR NO KEY UPDATE is taken as FOR UPDATE, and FOR KEY SHARE as FOR SHARE.
 */
#ifndef BIFANG_PG_DML_CHANGE_LOCK_H
#define BIFANG_PG_DML_CHANGE_LOCK_H

#include "postgres.h"

#include "foreign/fdwapi.h"

/*
 * Raises if the query asks to lock the scan's rows. Call it only for a scan that does not support
 * row locks.
 */
extern void bifang_lock_refuse(const ScanState *node);
/*
 * Lets compaction proceed once a query has returned its last row and will lock no more. A driver's
 * portal stays open until its next statement, and must not keep the worker waiting.
 */
extern void bifang_lock_after_last_row(const EState *estate);

#endif
