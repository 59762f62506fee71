/*
 * pg/table/linked_copy.h: gives a copied database its own directory for a table in the embedded
 * warehouse.
 *
 * pg_basebackup refuses a path of more than 99 bytes, which leaves no room for a directory below
 * the table's. The copy gets one beside it instead, with hard links to the table's files. It is
 * then a table that was moved (iceberg/spec/location.h), and outlives its original.
 */
#ifndef BIFANG_PG_TABLE_LINKED_COPY_H
#define BIFANG_PG_TABLE_LINKED_COPY_H

#include "postgres.h"

#include "log/ledger/owner_marker.h"
#include "pg/catalog/tables/tables.h"

/*
 * Creates a directory with hard links to the table's files, writes the ownership marker `ours`
 * there, and points the table's ledgers to it. Returns the path of the current metadata file there.
 * An abort removes it all.
 */
extern const char *bifang_link_table(const BifangLakeTable *row, const BfOwnerMarker *ours);

#endif
