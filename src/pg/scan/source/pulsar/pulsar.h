/*
 * pg/scan/source/pulsar/pulsar.h: ledgers of Pulsar, offloaded or in a bookie's entry logs.
 *
 * Their columns are in read/readers/broker/pulsar_reader.h and records.h. Which ledgers there are
 * and where each ends (log/pulsar/store.h) is found by the first scan of a snapshot, and kept for
 * all of it.
 */
#ifndef BIFANG_PG_SCAN_PULSAR_PULSAR_H
#define BIFANG_PG_SCAN_PULSAR_PULSAR_H

#include "postgres.h"

#include "log/pulsar/store.h"
#include "pg/scan/read/import.h"
#include "pg/scan/read/kind.h"

extern const BifangKind bifang_kind_pulsar;

/* store.c */
/* What the options mean, as it is now; raises when that is no ledger. That a directory below a glob
 * can't be read is said at `elevel`. */
extern const BfPulsarStore *bifang_pulsar_store(BfArena *a, const BifangOptions *o, int elevel);

/* import.c */
extern void bifang_pulsar_import(BifangImport *im);

#endif
