/*
 * pg/admin/inspect/short_timeout.h: the monitoring views answer while a store or a cluster of
 * brokers does not.
 *
 * A server that has been waited for in vain is not asked again in the same statement.
 */
#ifndef BIFANG_PG_ADMIN_INSPECT_SHORT_TIMEOUT_H
#define BIFANG_PG_ADMIN_INSPECT_SHORT_TIMEOUT_H

#include "postgres.h"

#include "datatype/timestamp.h"

extern bool bifang_server_is_silent(Oid serverid);
/* Call it after a failure. The server counts as silent if more than wait_ms have passed since it
 * was asked. */
extern void bifang_note_if_silent(Oid serverid, TimestampTz began, int wait_ms);

/* As bifang_attempt(), but with a short store_timeout. Returns why the work failed
 * or was not begun, or NULL. */
extern const char *
bifang_attempt_with_short_timeout(Oid serverid, void (*work)(void *arg), void *arg);

#endif
