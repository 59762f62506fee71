/*
 * iceberg/table/ledger_deletes.h: which entries of ledgers are deleted, as the lake has it.
 *
 * Iceberg's deletes are about positions in files, and logical files merge. So a ledger has one
 * deletion vector of entry numbers, in _bifang/_deleted-<number>.puffin, which each commit that
 * deletes more of it replaces. A text names them:
 *
 *     list = [ item *( ";" item ) ]                 ledgers ascend
 *     item = ledger ":" number ":" length ":" rows  length of the vector, in bytes
 *
 * The table's property has all ledgers that still have their bytes: a rollback of main makes them
 * count again. The summary of a snapshot of the bifang branch has those that it names logical files
 * of, for whoever reads it later.
 */
#ifndef BF_ICEBERG_LEDGER_DELETES_H
#define BF_ICEBERG_LEDGER_DELETES_H

#include "iceberg/table/table.h"

#define BF_ICE_DELETED_ENTRIES "bifang.deleted-entries"
#define BF_ICE_LEDGER_VECTOR_PREFIX "_deleted-"
#define BF_ICE_LEDGER_VECTOR_SUFFIX ".puffin"

typedef struct BfIceLedgerVector
{
	int64_t ledger_id;
	int64_t number;
	int64_t length;
	int64_t rows;
} BfIceLedgerVector;

typedef struct BfIceLedgerDeletes
{
	int32_t n;
	BfIceLedgerVector *items; /* ascending ledger_id */
} BfIceLedgerDeletes;

/* What a snapshot says; NULL: what the table says now. */
extern BfStatus bf_ice_ledger_deletes(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s,
									  BfIceLedgerDeletes *out, BfError *err) BF_MUST_CHECK;
/* NULL = none of its entries is deleted. */
extern const BfIceLedgerVector *
bf_ice_ledger_vector(const BfIceLedgerDeletes *d, int64_t ledger_id);
extern BfStatus bf_ice_ledger_vector_path(BfArena *a, const BfIceTable *t, int64_t number,
										  const char **out, BfError *err) BF_MUST_CHECK;
/* Appends an item to the text of a list. */
extern BfStatus
bf_ice_ledger_vector_format(const BfIceLedgerVector *v, BfBuffer *list, BfError *err) BF_MUST_CHECK;
/* The least number from which on no ledger has a vector: a new one must not inherit any. */
extern int64_t bf_ice_beyond_vectors(const BfIceMetadata *m);

#endif
