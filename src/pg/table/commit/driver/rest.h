/*
 * pg/table/commit/driver/rest.h: sessions of an Iceberg REST catalog, and stores with what it
 * vends.
 */
#ifndef BIFANG_PG_TABLE_COMMIT_DRIVER_REST_H
#define BIFANG_PG_TABLE_COMMIT_DRIVER_REST_H

#include "postgres.h"

#include "catalogs/rest/rest.h"
#include "pg/catalog/option/options.h"
#include "store/store.h"

/* The session of o->userid, which lives as long as the backend. */
extern BfRest *bifang_rest_session(const BifangOptions *o);
/* A BifangStoreVended (pg/catalog/store/access.h). The store lives as long as the backend. */
extern BfStore *bifang_rest_store(const BifangOptions *o, Oid userid, BfStore *own);

#endif
