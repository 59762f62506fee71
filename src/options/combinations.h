/*
 * options/combinations.h: whether options, each of which is valid, fit together and apply to a
 * table.
 */
#ifndef BF_OPTIONS_COMBINATIONS_H
#define BF_OPTIONS_COMBINATIONS_H

#include "iceberg/spec/shared.h"
#include "options/options.h"

#include "options/formats.h"
#include "options/words.h"

/* The options that one object was given. An array of these ends with a NULL name. */
typedef struct BfGivenOption
{
	const char *name;
	const char *value;
} BfGivenOption;

/* Returns NULL if the option is not among them. */
extern const char *bf_given_value(const BfGivenOption *given, const char *name);

/* Comes before the check of each value, which would refuse the word as an unknown one. */
extern BfStatus
bf_options_refuse_kerberos(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* The options by which a server names its catalog. */
extern BfStatus bf_options_check_catalog(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* For a user mapping: incomplete credentials would fail only at the first request. */
extern BfStatus
bf_options_check_credentials(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* A table of a catalog is found by its pointer, so it cannot have a location. */
extern BfStatus bf_options_check_place(const BfGivenOption *options, BfRefusal *r) BF_MUST_CHECK;
/* The options that say how the values and keys of records are decoded. */
extern BfStatus bf_options_check_records(const BfTableOptions *o, BfRefusal *r) BF_MUST_CHECK;
/* Those, and the options that say where a foreign table's rows are. */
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

/* Do we compact the table, expire its snapshots and remove its files? Only local copies can opt
 * out. */
extern bool bf_table_is_maintained(BfMaintenance option, const BfIceMetadata *m);

#endif
