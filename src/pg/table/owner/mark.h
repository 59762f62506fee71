/*
 * pg/table/owner/mark.h: the file that says whose a directory is.
 *
 * Whoever makes a ledger's directory, or a lake table's, writes the file `_table` into it:
 *
 *   <uuid of the table>
 *   <system identifier>/<oid of the database>
 *   <the data directory's own identity>
 *   catalog <id>                what the database's catalog calls itself (pg/catalog/identity.h)
 *   namespace <name>            of the table at that time, UTF-8; % and ends of lines as %25, %0A
 *   name <name>
 *
 * and, said by a catalog that is dropped:
 *
 *   end <entry> <base entry of its segment> <position>   of a ledger: what was acknowledged
 *   lost <ranges>               of a ledger: what is gone
 *   metadata <name of a file>   of a table: its current metadata
 *   guest <name of a catalog>   see pg/maintain/gc/guests.h
 *
 * and by bifang.recover(), until the table is adopted:
 *
 *   heir <system identifier>/<oid of the database>
 *
 * Lines of the second kind may be missing, in files of older versions, and others may come: readers
 * pass over what they don't know. Written as a whole, durable. Version 0.1 called it
 * `table`, which is read too, and renamed by the first who claims the directory.
 */
#ifndef BIFANG_PG_TABLE_OWNER_MARK_H
#define BIFANG_PG_TABLE_OWNER_MARK_H

#include "postgres.h"

#include "log/ledger/owner_marker.h"
#include "pg/server/remove.h"
#include "store/store.h"

typedef BfOwnerMarker BifangMark;

/* Has its catalog taken leave? */
static inline bool
bifang_mark_has_left(const BifangMark *m)
{
	return m->end.entry >= 0 || m->metadata[0] != '\0';
}

typedef enum BifangMarkState
{
	BIFANG_MARK_NONE, /* no such file, or none that can be understood */
	BIFANG_MARK_READ,
	BIFANG_MARK_UNREADABLE /* there may be one */
} BifangMarkState;

/* Strings are palloc'd. `store` may be NULL for a local directory. If a store does not answer, this
 * raises: taking that for another owner would let a copy of the cluster write as a guest. */
extern BifangMarkState bifang_mark_read(BfStore *store, const char *dir, BifangMark *out);
/* While the context lives, a mark that was found in a store is not fetched again. */
extern void bifang_marks_remember(MemoryContext cxt);
/* A mark of this database; strings are borrowed. */
extern BifangMark bifang_mark_ours(const char *uuid, const char *ns, const char *name);
/* The file's text; palloc'd. */
extern char *bifang_mark_text(const BifangMark *m);
/* In place of what is there. A directory that isn't there is left so. */
extern void bifang_mark_write(BfStore *store, const char *dir, const BifangMark *m);
/* In a ledger's directory of version 0.1 the mark is just the table's uuid. NULL: there is no such.
 */
extern const char *bifang_mark_old_uuid(const char *dir);
/* Gives a mark of version 0.1 the name of today, if there is one. */
extern void bifang_mark_rename(const char *dir);
/* The greatest number of a ledger that a catalog of this database had when it was dropped: ledgers
 * that come back keep their numbers. 0 = there was none, or it did not say. */
extern int64 bifang_mark_last_ledger(void);
extern void bifang_mark_set_last_ledger(int64 id);
/* What tells this data directory from a copy of it; lives as long as the backend. */
extern const char *bifang_mark_identity(void);

#endif
