/*
 * options/combinations.h: checks that individually valid options fit together and apply to a table.
 */
#ifndef BF_OPTIONS_COMBINATIONS_H
#define BF_OPTIONS_COMBINATIONS_H

#include "iceberg/spec/shared.h"
#include "options/options.h"

#include "options/formats.h"
#include "options/words.h"

/* One option of a server, user mapping or table, as written. An array of them ends with a NULL
 * name. */
typedef struct BfGivenOption
{
	const char *name;
	const char *value;
} BfGivenOption;

/* Returns the value of the named option, or NULL if it was not given. */
extern const char *bf_given_value(const BfGivenOption *given, const char *name);

/* Rejects catalog_auth 'kerberos' as unsupported. Call it before validating single values, which
 * would only report an unknown word. */
extern BfStatus
bf_options_refuse_kerberos(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* Checks that a server's catalog options are complete and fit its type of catalog. */
extern BfStatus bf_options_check_catalog(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* Checks that a user mapping's credentials are complete. Without this check, a missing option would
 * go unnoticed until the first request. */
extern BfStatus
bf_options_check_credentials(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* Rejects "location" together with "namespace" or "table": a catalog supplies the location of its
 * tables. */
extern BfStatus bf_options_check_place(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* Checks the options that say how the values and keys of records are decoded. */
extern BfStatus bf_options_check_records(const BfTableOptions *o, BfRefusal *r) BF_MUST_CHECK;
/* Checks a foreign table's options for its location, snapshot and record decoding. */
extern BfStatus bf_options_check_table(const BfTableOptions *o, const BfTableFormat *format,
									   const char *table, BfRefusal *r) BF_MUST_CHECK;

typedef struct BfHiveAddress
{
	const char *host;
	const char *port;
	struct BfHiveAddress *next;
} BfHiveAddress;

/* Parses "thrift://host:9083,thrift://other:9083" into a list in the refusal's arena. */
extern BfStatus
bf_hive_addresses(const char *uris, BfHiveAddress **first, BfRefusal *r) BF_MUST_CHECK;

/* True if this extension compacts the table, expires its snapshots and removes its files. Only a
 * table of an outside catalog, whose metadata is a local copy, can opt out. */
extern bool bf_table_is_maintained(BfMaintenance option, const BfIceMetadata *m);

#endif
