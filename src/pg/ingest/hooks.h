/*
 * pg/ingest/hooks.h: the callbacks of feeds and mirrors for the server's hooks. Only pg/entry calls
 * them.
 */
#ifndef BIFANG_PG_INGEST_HOOKS_H
#define BIFANG_PG_INGEST_HOOKS_H

#include "postgres.h"

#include "nodes/plannodes.h"
#include "utils/snapshot.h"

/*
 * Collects a warning of a running ingest, to be stored for bifang.lag. Returns false if the message
 * is not to be logged.
 */
extern bool bifang_warnings_note(ErrorData *e);
/* Keeps the routine messages of logical decoding out of the server's log. */
extern void bifang_decoder_quieten(ErrorData *e);

/* Raises if the statement reads ONLY a fed table that has half a snapshot of its source. */
extern void bifang_feeds_check_statement(const PlannedStmt *stmt, Snapshot snap);

/* Is this backend applying the changes of a mirror, or copying one? */
extern bool bifang_mirrors_are_running(void);
/*
 * Raises if the statement reads a mirror that is known to differ from its source, or two mirrors
 * that show different moments of it.
 */
extern void bifang_mirrors_check_statement(const PlannedStmt *stmt, Snapshot snap);
/* At the end of a transaction: forgets which mirrors were read under its snapshots. */
extern void bifang_mirrors_forget_reads(void);
/*
 * Ends the single mirrors whose source or target is being dropped. A mirror that follows its
 * source's name goes on if another table has taken that name.
 */
extern void bifang_capture_follow_drop(Oid relid);
/*
 * Ends the mirrors of a dropped schema, and refuses to drop a server that mirrors use. A dump's
 * DROP SERVER ends those mirrors instead.
 */
extern void bifang_mirrors_follow_drop(Oid class, Oid object);

/* Replication slots are not transactional, so these make them follow the transaction's outcome. */

/* Raises if the transaction has created or dropped a mirror. */
extern void bifang_slots_refuse_prepare(void);
/* Makes the slots that the transaction has created outlive the session. */
extern void bifang_slots_persist(void);
/* Drops the slots of dropped mirrors after a commit, and those of new mirrors after an abort. */
extern void bifang_slots_end(bool committed);
extern void bifang_slots_end_sub(bool abort);

#endif
