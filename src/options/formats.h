/*
 * options/formats.h: the values of option "format", and the options that each of them makes use of.
 */
#ifndef BF_OPTIONS_FORMATS_H
#define BF_OPTIONS_FORMATS_H

#include "options/options.h"

/* Options that only the formats which read files take. */
typedef enum BfOptionGroup
{
	BF_OPTIONS_CHECKSUMS = 1 << 0,	 /* verify_checksums */
	BF_OPTIONS_PLAIN_FILES = 1 << 1, /* which files of a location count, and their directories */
	BF_OPTIONS_TEXT = 1 << 2,		 /* encodings, and the spelling of values */
	BF_OPTIONS_DELIMITED = 1 << 3,	 /* delimiter, quotes and header */
	BF_OPTIONS_MEMBERS = 1 << 4		 /* columns that are members of objects */
} BfOptionGroup;

/* The server's struct has these members under the same names. */
#define BF_TABLE_FORMAT_MEMBERS                                                               \
	const char *name;		/* the option's word: "kafka_log" */                              \
	const char *is;			/* what a table of it is: "plain Parquet files" */                \
	const char *location;	/* what option location names; NULL = it has none */              \
	bool lake;				/* an Iceberg table, in the catalog unless there is a location */ \
	bool log;				/* records of a log, in topics */                                 \
	bool transactions;		/* of producers: records may be aborted, or not committed yet */  \
	bool cluster;			/* rows are asked of brokers, by the backend itself */            \
	uint32_t option_groups; /* BfOptionGroup bits */                                          \
	bool needs_location;	/* without one there is no table */                               \
	bool values;			/* values of records can be decoded into columns */               \
	bool ledgers;			/* a topic is a list of ledgers */                                \
	bool database;			/* a server of it is a source of mirrors, and has no foreign tables */

typedef struct BfTableFormat
{
	BF_TABLE_FORMAT_MEMBERS
} BfTableFormat;

/* In the following, `all` has all formats and ends with NULL. */

/* Refuses an option that means nothing for the format. */
extern BfStatus bf_option_check_format(const BfTableFormat *const *all, const BfOption *d,
									   const BfTableFormat *format, BfRefusal *r) BF_MUST_CHECK;

/* Two columns of bifang.options(). */
typedef struct BfOptionTexts
{
	const char *places;
	const char *about;
} BfOptionTexts;

extern BfStatus bf_option_texts(BfArena *a, const BfTableFormat *const *all, const BfOption *d,
								BfOptionTexts *out, BfError *err) BF_MUST_CHECK;

#endif
