/*
 * pg/catalog/option/outside.h: the options by which a server names an outside catalog.
 */
#ifndef BIFANG_PG_CATALOG_OUTSIDE_OPTIONS_H
#define BIFANG_PG_CATALOG_OUTSIDE_OPTIONS_H

#include "postgres.h"

#include "nodes/pg_list.h"

typedef struct BifangAddress
{
	const char *host;
	const char *port;
} BifangAddress;

/* BifangAddress * of "thrift://host:9083,thrift://other:9083"; raises for any other text. */
extern List *bifang_hive_addresses(const char *uris);
/* Raises unless the catalog options among a server's, each of which is valid, fit together. */
extern void bifang_outside_check_options(List *options);

/* Names it, before its word is refused as an unknown one. */
extern void bifang_outside_refuse_kerberos(List *options);

#endif
