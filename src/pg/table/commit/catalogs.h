/*
 * pg/table/commit/catalogs.h: the interface that each kind of Iceberg catalog implements.
 *
 * Each kind of catalog is one BifangCatalogKind. Its functions raise an error for any failure that
 * a retry cannot fix. Only commit.c calls `commit`.
 *
 * A transaction always commits to this database's catalog. Where the table is the local copy of one
 * in an outside catalog (iceberg/outside/outside.h), that commit leaves an intent
 * (catalog/work/intents.h), and pg/outside/ calls the outside catalog's functions after the
 * transaction has committed.
 */
#ifndef BIFANG_PG_TABLE_COMMIT_CATALOGS_H
#define BIFANG_PG_TABLE_COMMIT_CATALOGS_H

#include "postgres.h"

#include "catalogs/catalog.h"
#include "iceberg/outside/outside.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/error.h"
#include "store/store.h"

/* A private property of a local copy: the catalog took no commits when the local copy was made. */
#define BIFANG_READ_ONLY_PROPERTY "bifang.mirror.read-only"

typedef struct BifangCatalogKind BifangCatalogKind;

/* The arguments and the result of loading a table from an outside catalog. */
typedef struct BifangLoaded
{
	/* Input: the metadata version that the caller already has, and its ETag. Both may be NULL. */
	const char *known;
	const char *etag;
	BfIceOutside outside; /* the loaded table; has no metadata if its version is `known` */
} BifangLoaded;

/* One attempt to commit. */
typedef struct BifangUpdate
{
	/* The catalog to commit to; NULL = there is nothing to commit. */
	const BifangCatalogKind *catalog;
	const BifangOptions *options;

	/* Members for a commit to this database's catalog. */
	BifangLakeTable base;	   /* the state that the update was made from */
	const char *metadata_path; /* the new metadata file, which is durable */
	BfStore *store;
	/* The update changes a local copy, and must be sent to its outside catalog. */
	bool needs_delivery;

	/* Members for a commit to an outside catalog. */
	BfCatalogName name;
	const BfIceLocalCopy *local;
	/* The commit's requirements and updates; NULL = the table is to be created. */
	const char *request;
	BfIceOutside *result; /* gets the new state if the catalog tells it */
} BifangUpdate;

/* The operations and capabilities of one kind of catalog. Results are in the arena, or palloc'd. */
struct BifangCatalogKind
{
	/* Visits at least the tables of the namespace, until `visit` returns false. NULL for an outside
	 * catalog, which has the four functions after `commit` instead. */
	void (*list)(const BifangOptions *o, const char *ns, BifangTableVisit visit, void *arg);
	/* Makes one attempt to commit the update. NULL = the catalog is read-only. */
	BfCatalogAnswer (*commit)(const BifangUpdate *update);

	/*
	 * Lists the tables of a namespace, which need not all be Iceberg tables. Returns false if the
	 * namespace does not exist.
	 */
	bool (*names)(const BifangOptions *o, BfArena *a, const char *ns, BfCatalogNames *out);
	/* Loads a table. Returns false if the catalog has no Iceberg table of that name. */
	bool (*load)(const BifangOptions *o, BfArena *a, BfCatalogName name, BifangLoaded *io);
	BfCatalogAnswer (*rename)(const BifangOptions *o, BfArena *a, BfCatalogName from,
							  BfCatalogName to);
	BfCatalogAnswer (*drop)(const BifangOptions *o, BfArena *a, BfCatalogName name, bool purge);
	/*
	 * Returns false if the catalog says that it does not support this kind of change. Without
	 * `may_ask`, no request is made and only the session's cached knowledge counts. NULL = all
	 * changes are supported.
	 */
	bool (*takes)(const BifangOptions *o, BfCatalogChange change, bool may_ask);
	/*
	 * True if the last load showed that the table's files in `dir` need an encryption that was
	 * unknown before the table's creation. NULL = never.
	 */
	bool (*adds_encryption)(const BifangOptions *o, BfArena *a, BfCatalogName name,
							const char *dir);
	bool chooses_location; /* the catalog chooses a new table's location */
	bool chooses_ids;	   /* the catalog assigns a new table's field ids */
	bool may_lag;		   /* a load can return a state older than a confirmed commit */
	bool purges;
	bool folds_names; /* the catalog folds names to lower case */
};

/*
 * This database's own catalog, stored in bifang.iceberg_tables. A commit belongs to the caller's
 * transaction.
 */
extern const BifangCatalogKind bifang_local_catalog;

/* Returns the catalog that a server's options name. */
extern const BifangCatalogKind *bifang_catalog_kind(const BifangOptions *o);

/* Returns false if the server's options or its outside catalog rule the change out. `may_ask`
 * allows a request to the catalog. */
extern bool bifang_catalog_supports(const BifangOptions *o, BfCatalogChange change, bool may_ask);
/* Raises an error if the server's options or its outside catalog rule the change out. */
extern void
bifang_catalog_check_supports(const BifangOptions *o, BfCatalogChange change, bool may_ask);
/* Raises if the table is a local copy whose commits could not be delivered. It makes a request only
 * if the catalog took no commits when the local copy was made. */
extern void bifang_catalog_check_commits(const BifangOptions *o, const BfIceMetadata *m);

/* The implementations of outside catalogs, and their helpers. */

extern const BifangCatalogKind bifang_rest_catalog;
extern const BifangCatalogKind bifang_hive_catalog;
extern const BifangCatalogKind bifang_sql_catalog;

/* Raises the error, and says which server's catalog it is about. */
extern void bifang_catalog_report(const BifangOptions *o, const BfError *err) BIFANG_NORETURN;
/* Completes a load with the metadata file that the catalog points to. */
extern void bifang_catalog_load_file(const BifangOptions *o, BfArena *a, const char *location,
									 BifangLoaded *io);
/*
 * Writes the metadata file that the update leads to, and returns its location. No abort removes the
 * file, because the catalog may have accepted the commit.
 */
extern const char *bifang_catalog_write_file(const BifangUpdate *update, BfArena *a);

/* ---- sessions of a REST catalog, and stores with vended credentials ---- */

/* Returns the REST catalog session of o->userid, which lives as long as the backend. */
extern struct BfRest *bifang_rest_session(const BifangOptions *o);
/*
 * Returns the table's store, with the credentials that the catalog vends. It lives as long as the
 * backend.
 */
extern BfStore *bifang_rest_store(const BifangOptions *o, Oid userid, BfStore *own);

#endif
