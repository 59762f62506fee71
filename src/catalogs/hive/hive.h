/*
 * catalogs/hive/hive.h: Iceberg tables in a Hive Metastore, from version 2.3 on.
 *
 * A table's parameter metadata_location points to its current metadata file. A commit compares and
 * swaps it, in the way that all writers of the table must share:
 *
 *   with locks      lock, check_lock while waiting, get_table_req, heartbeat, alter, unlock
 *   without locks   get_table_req, alter; the server compares the old value (HIVE-26882)
 *
 * The alter always names the value that it expects, which older servers ignore.
 */
#ifndef BF_CATALOGS_HIVE_H
#define BF_CATALOGS_HIVE_H

#include "catalogs/catalog.h"
#include "catalogs/hive/thrift.h"
#include "iceberg/spec/metadata.h"
#include "net/outside.h"

typedef struct BfHive
{
	BfWire wire;
	const BfNetHost *net;
	const char *user;  /* the user name recorded as the owner of new tables and locks */
	int32_t timeout_s; /* longest wait for a table lock */
} BfHive;

/* The arguments of a commit, which compares and swaps a table's metadata location. */
typedef struct BfHiveSwap
{
	const char *old_location;
	const char *new_location;
	bool locks;
	/* The agent name that identifies our metastore lock. Only one process at a time commits under a
	 * given name, so another lock with this name was left by a crash, and is released. */
	const char *agent;
} BfHiveSwap;

/* The functions below allocate results in the arena, and return BF_ERR_NOTFOUND if a database or
 * table that they read is missing. A change that the metastore refuses, such as dropping a missing
 * table, is BF_CATALOG_CONFLICT. */

/* Lists all tables of the Hive database `ns`, including non-Iceberg tables. */
extern BfStatus bf_hive_list(const BfHive *h, BfArena *a, const char *ns, BfCatalogNames *out,
							 BfError *err) BF_MUST_CHECK;
/* Returns the location of a table's current metadata file, or NULL if it is not an Iceberg
 * table. */
extern BfStatus bf_hive_load(const BfHive *h, BfArena *a, BfCatalogName name, const char **location,
							 BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_hive_commit(const BfHive *h, BfArena *a, BfCatalogName name, const BfHiveSwap *swap,
			   BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
/* Creates a table whose metadata `m` is stored in the file `location`. Creates a missing database
 * too. */
extern BfStatus
bf_hive_create(const BfHive *h, BfArena *a, BfCatalogName name, const BfIceMetadata *m,
			   const char *location, BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_hive_rename(const BfHive *h, BfArena *a, BfCatalogName from, BfCatalogName to,
							   BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
/* Drops a table from the metastore, without deleting its files. */
extern BfStatus bf_hive_drop(const BfHive *h, BfArena *a, BfCatalogName name,
							 BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;

#endif
