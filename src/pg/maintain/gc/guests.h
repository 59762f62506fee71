/*
 * pg/maintain/gc/guests.h: what a catalog that goes says of tables whose directories have no mark.
 *
 * A table that was registered, or that another engine made, gets no mark: that would allow to
 * remove its files. Its ledgers and its pointer are ours all the same, so DROP EXTENSION writes the
 * mark elsewhere, with the whole path of the metadata and the catalog's name:
 *
 *   <data directory>/bifang/guests/<database>/<hash of the uuid>/_table
 *
 * recover() reads it, adopt() takes it away.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_GUESTS_H
#define BIFANG_PG_MAINTAIN_GC_GUESTS_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"
#include "pg/table/owner/owner.h"

/* Taken back when the transaction aborts. */
extern void bifang_guest_note(const BifangLakeTable *row);
/* BifangMark *, palloc'd: those of catalogs that are no more. */
extern List *bifang_guests(void);
extern bool bifang_guest_waits(const char *uuid);
extern void bifang_guest_forget(const char *uuid);

#endif
