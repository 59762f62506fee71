/*
 * pg/ingest/capture/slot.h: the replication slots of mirrors.
 *
 * PostgreSQL creates and drops slots outside of transactions. Here a slot follows its transaction:
 *
 *   create   temporary, so that a crash or an error removes it; persistent just before the commit
 *   drop     after the commit
 *
 * A crash in the moment between those steps and the commit leaves a slot without a mirror, which
 * bifang_capture_sweep drops.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SLOT_H
#define BIFANG_PG_INGEST_CAPTURE_SLOT_H

#include "postgres.h"

#include "access/xlogdefs.h"
#include "nodes/pg_list.h"

#define BIFANG_OUTPUT_PLUGIN "bifang_fdw"

typedef enum BifangSlotState
{
	BIFANG_SLOT_USABLE,
	BIFANG_SLOT_MISSING,
	BIFANG_SLOT_FOREIGN, /* the slot belongs to another database or plugin */
	BIFANG_SLOT_INVALIDATED
} BifangSlotState;

/* Raises, with a hint, if the server's configuration does not allow mirrors. */
extern void bifang_slot_check_server(void);
/* Raises if the server's configuration does not allow mirrors, or no replication slot is free. */
extern void bifang_slot_check_room(void);
/* Returns a random name that no other slot has, on any server. */
extern char *bifang_slot_new_name(void);
/* Creates a slot. This must come before the transaction's first write, and waits for running
 * transactions. Returns the slot's name. The slot decodes the transactions that commit from *start
 * on. */
extern char *bifang_slot_create(XLogRecPtr *start);
/*
 * Drops the slot after the commit, unless by then it is missing, or belongs to another database or
 * plugin.
 */
extern void bifang_slot_drop_at_commit(const char *name);
/*
 * Drops the slot at once, and only warns if that fails. Use it for a slot that is useless whether
 * or not the transaction commits.
 */
extern void bifang_slot_drop_now(const char *name);

/* Returns the state of the named slot. For a usable slot, *confirmed gets its confirmed LSN. */
extern BifangSlotState bifang_slot_state(const char *name, XLogRecPtr *confirmed);
/* Returns the names of this database's persistent slots that mirrors have created. */
extern List *bifang_slot_names(void);

#endif
