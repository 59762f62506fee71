/*
 * pg/ingest/mirror/faults.h: the differences that a round finds, and that no copy can mend.
 *
 * A fault is stored with its mirror at the round's end, unless its subtransaction is rolled back.
 * It then fails queries, until the owner acknowledges it (alerts.h).
 */
#ifndef BIFANG_PG_INGEST_MIRROR_FAULTS_H
#define BIFANG_PG_INGEST_MIRROR_FAULTS_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* Notes a fault of the mirror's rows. `what` completes a sentence that begins with the mirror. */
extern void bifang_fault_note(Oid target, const char *what);
/* Notes that a view of the mirror may no longer mean what its author wrote. */
extern void bifang_fault_note_view(Oid target, Oid view);

/* Returns the number of noted faults. */
extern int bifang_faults_count(void);
/* Forgets the noted faults but for the first `n_kept`. */
extern void bifang_faults_forget(int n_kept);
/* Moves the noted faults into the set's mirrors. */
extern void bifang_faults_record(const BifangMirrorSet *set);

#endif
