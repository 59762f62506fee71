/*
 * catalogs/hive/hive.h: Iceberg tables in a Hive Metastore, from version 2.3 on.
 *
 * A table's parameter metadata_location is its pointer. A commit compares and swaps it, in the way
 * that all writers of the table must share:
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
	const char *user;  /* owns new tables and locks */
	int32_t timeout_s; /* of the wait for a lock */
} BfHive;

typedef struct BfHiveSwap
{
	const char *old_location;
	const char *new_location;
	bool locks;
	/* Marks our lock. Only one process at a time commits under one such name, so another lock with
	 * it was left by a crash, and is released. */
	const char *agent;
} BfHiveSwap;

/* Results are in the arena. BF_ERR_NOTFOUND: there is no such database or table. */

/* All tables of the database, also those that are not Iceberg's. */
extern BfStatus bf_hive_list(const BfHive *h, BfArena *a, const char *ns, BfCatalogNames *out,
							 BfError *err) BF_MUST_CHECK;
/* *location = NULL: it is another kind of table. */
extern BfStatus bf_hive_load(const BfHive *h, BfArena *a, BfCatalogName name, const char **location,
							 BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_hive_commit(const BfHive *h, BfArena *a, BfCatalogName name, const BfHiveSwap *swap,
			   BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
/* `location` is the file of `m`. Creates a missing database too. */
extern BfStatus
bf_hive_create(const BfHive *h, BfArena *a, BfCatalogName name, const BfIceMetadata *m,
			   const char *location, BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_hive_rename(const BfHive *h, BfArena *a, BfCatalogName from, BfCatalogName to,
							   BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
/* The files stay. */
extern BfStatus bf_hive_drop(const BfHive *h, BfArena *a, BfCatalogName name,
							 BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;

#endif
