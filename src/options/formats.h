/*
 * options/formats.h: the values of option "format", and the options that each of them makes use of.
 */
#ifndef BF_OPTIONS_FORMATS_H
#define BF_OPTIONS_FORMATS_H

#include "options/options.h"

/* Groups of options that apply only to table formats that read files, as bit flags. */
typedef enum BfOptionGroup
{
	BF_OPTIONS_CHECKSUMS = 1 << 0, /* the option verify_checksums */
	/* Options that select a location's files and interpret their directories. */
	BF_OPTIONS_PLAIN_FILES = 1 << 1,
	BF_OPTIONS_TEXT = 1 << 2,	   /* options for encodings and value formats */
	BF_OPTIONS_DELIMITED = 1 << 3, /* options for the delimiter, quotes and header */
	BF_OPTIONS_MEMBERS = 1 << 4	   /* options that map members of objects to columns */
} BfOptionGroup;

/* The properties of a table format. This is a macro so that the PostgreSQL layer's struct can have
 * the same members. */
#define BF_TABLE_FORMAT_MEMBERS                                                               \
	const char *name;		/* value of option "format": "kafka_log" */                       \
	const char *is;			/* description, such as "plain Parquet files" */                  \
	const char *location;	/* describes option "location"; NULL if there is none */          \
	bool lake;				/* an Iceberg table, in the catalog unless there is a location */ \
	bool log;				/* rows are the records of a log's topics */                      \
	bool transactions;		/* records may be in aborted or open producer transactions */     \
	bool cluster;			/* the backend itself fetches the rows from brokers */            \
	uint32_t option_groups; /* BfOptionGroup bits */                                          \
	bool needs_location;	/* option "location" is required */                               \
	bool values;			/* values of records can be decoded into columns */               \
	bool ledgers;			/* a topic is a list of ledgers */                                \
	bool database;			/* the server is a source of mirrors, and has no foreign tables */

typedef struct BfTableFormat
{
	BF_TABLE_FORMAT_MEMBERS
} BfTableFormat;

/* True if the values are those of plain files or of records, which are converted to a column's type
 * as in COPY, with the option time_zone. */
static inline bool
bf_table_format_converts(const BfTableFormat *f)
{
	return f->values || (f->option_groups & BF_OPTIONS_PLAIN_FILES) != 0;
}

/* In the functions below, `all` is the NULL-terminated array of all formats. */

/* Rejects an option that does not apply to the format. */
extern BfStatus bf_option_check_format(const BfTableFormat *const *all, const BfOption *d,
									   const BfTableFormat *format, BfRefusal *r) BF_MUST_CHECK;

/* Two columns of bifang.options(): where an option may be set, and its description. */
typedef struct BfOptionTexts
{
	const char *places;
	const char *about;
} BfOptionTexts;

extern BfStatus bf_option_texts(BfArena *a, const BfTableFormat *const *all, const BfOption *d,
								BfOptionTexts *out, BfError *err) BF_MUST_CHECK;

#endif
