/*
 * pg/catalog/tables/ownership.h: who owns a lake table, and which foreign table writes it.
 *
 * A lake table has at most one foreign table that writes it, its writer. Any other foreign table of
 * it is a second name, and only reads. The lake table's owner is the owner of its writer. Without a
 * writer, it is the role that created the lake table or last owned its writer, or else the owner of
 * the catalog's server.
 *
 * Like a view, a second name reads only while its own owner has the privileges of the lake table's
 * owner. A table of an outside catalog is exempt, because that catalog judges each reader's user
 * mapping.
 *
 * A role can give its foreign table any options, also before the lake table exists. So the options
 * prove nothing, and the writer is recorded with the lake table, in bifang.table_alias. The
 * writer's OID counts in this database alone. After a restore, a copy or pg_upgrade, it is found by
 * its SQL name. A recorded role counts only while it has its OID, so not after a restore elsewhere.
 *
 * A lake table of release 0.6 or before has no record until the extension's update, or the end of
 * its dump's restore. Its writer is then chosen by the rules of candidates.h.
 *
 * These are rights, so all functions see the newest rows and not a query's snapshot.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_OWNERSHIP_H
#define BIFANG_PG_CATALOG_TABLES_OWNERSHIP_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/tables/tables.h"

typedef struct BifangOwnership
{
	Oid writer;		 /* InvalidOid: no foreign table writes the lake table */
	Oid owner;		 /* InvalidOid: its catalog has no server, so only superusers count */
	BifangName name; /* the SQL name of the writer, or of the last one, if that is known */
	bool is_awaited; /* a dump has dropped that writer, and is about to create it again */
	bool is_recorded;
} BifangOwnership;

/* The foreign table `except` does not count as the writer. It may be InvalidOid. */
extern BifangOwnership bifang_ownership(const BifangLakeTable *row, Oid except);
extern Oid bifang_lake_owner(const BifangLakeTable *row);
extern Oid bifang_lake_writer(const BifangLakeTable *row);
/* True if a foreign table that names the lake table is its writer. */
extern bool bifang_is_writer(Oid relid, const BifangLakeTable *row);
/* True if the options' foreign table names a lake table that exists, *row, and does not write it.
 */
extern bool bifang_is_second_name(const BifangOptions *o, BifangLakeTable *row);

/* Returns the writer whose present rows a second name shows; InvalidOid for any other relation. */
extern Oid bifang_writer_behind(Oid relid);

/* True if the role has the privileges of the lake table's owner. */
extern bool bifang_lake_is_owned_by(const BifangLakeTable *row, Oid role);
/* Raises 42501 if it has not. */
extern void bifang_check_lake_owner(const BifangLakeTable *row, Oid role);
/* Raises the same error, for a caller that has found so itself. */
extern void bifang_refuse_stranger(const BifangLakeTable *row);
/* True if the foreign table of the options may read the lake table that they name. */
extern bool bifang_may_read_lake(const BifangOptions *o, const BifangLakeTable *row);
/* Raises 42501 if it may not. A server's options pass. */
extern void bifang_check_binding(const BifangOptions *o, const BifangLakeTable *row);

/*
 * Returns the OIDs of the writer and of the owner's second names, oldest first. Other roles' tables
 * are left out, also of an outside catalog, so that they cannot hold up the owner's work.
 */
extern List *bifang_bound_tables(const BifangLakeTable *row);
/* Returns those of them that belong to one server. */
extern List *bifang_tables_bound_to(const BifangLakeTable *row, Oid serverid);
/*
 * False if the record shows that the foreign table cannot read the lake table, and could not where
 * a dump's record was written.
 */
extern bool bifang_may_have_read(const BifangLakeTable *row, Oid relid);

/* Keeps others from changing the record until the transaction ends. */
extern void bifang_ownership_lock(const BifangLakeTable *row);
/* Records the writer, with its present SQL name and owner. */
extern void bifang_writer_set(const BifangLakeTable *row, Oid relid);
/* Lets a mirror's shadow table, which no other transaction ever sees, write beside the writer. */
extern void bifang_writer_stand_in(Oid relid);
/* Records that the writer leaves the lake table to its owner. */
extern void bifang_writer_release(const BifangLakeTable *row, Oid relid, bool is_awaited);
/* Records that the lake table has no writer. An invalid `owner` stands for the server's owner. */
extern void bifang_writer_clear(const BifangLakeTable *row, Oid owner);
/*
 * Gives a lake table without a writer to the role, or to the server's owner for InvalidOid. A
 * foreign table that waits under its name becomes the writer, if its owner has that role's
 * privileges and it is not read-only.
 */
extern void bifang_ownership_give(const BifangLakeTable *row, Oid owner);
/* Records the likely writer of a lake table that has no record, or that it has no writer. */
extern void bifang_ownership_settle(const BifangLakeTable *row, Oid except);
/*
 * The same for a lake table from a recovery or an old dump, where the age of foreign tables says
 * nothing. Between rivals (candidates.h) it records no writer, and warns.
 */
extern void bifang_ownership_resume(const BifangLakeTable *row, bool trusts_name);
/* Follows an engine's rename through the SQL catalog, which leaves the foreign tables behind. */
extern void bifang_ownership_follow_rename(const BifangLakeTable *old, BifangName to);
/* Gives the lake tables without a writer that these roles own to `heir`, or to the servers' owners.
 */
extern void bifang_ownership_reassign(const List *roles, Oid heir);
extern void bifang_ownership_forget(int64 table_id);
/* True if a row of bifang.table_alias with this catalog_name is a record. */
extern bool bifang_is_ownership_record(int64 table_id, const char *words);

#endif
