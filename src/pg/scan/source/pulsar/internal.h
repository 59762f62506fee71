/*
 * pg/scan/source/pulsar/internal.h: what the files of pulsar.h share.
 */
#ifndef BIFANG_PG_SCAN_PULSAR_INTERNAL_H
#define BIFANG_PG_SCAN_PULSAR_INTERNAL_H

#include "pg/scan/read/kind.h"

#include "log/pulsar/store.h"
#include "pg/scan/read/import.h"

/* store.c */
/* What the options mean, as it is now; raises when that is no ledger. That a directory below a glob
 * can't be read is said at `elevel`. */
extern const BfPulsarStore *bifang_pulsar_store(BfArena *a, const BifangOptions *o, int elevel);

/* import.c */
extern void bifang_pulsar_import(BifangImport *im);

#endif
