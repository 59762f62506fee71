/*
 * pg/catalog/option/formats.h: the kinds of tables, as options and messages know them.
 *
 * A kind is a row of the table in pg/scan/source/kinds.c, which stands above; here is what those
 * below have to know of it. The rows are made known when the library is loaded.
 */
#ifndef BIFANG_PG_CATALOG_FORMATS_H
#define BIFANG_PG_CATALOG_FORMATS_H

#include "postgres.h"

struct BifangOptions;
struct RelationData;
struct TupleDescData;
struct TupleTableSlot;

/* Where the rows of one INSERT or COPY go that are for no lake table. */
typedef struct BifangSink BifangSink;
struct BifangSink
{
	void (*add)(BifangSink *sink, struct TupleTableSlot *row);
	void (*end)(BifangSink *sink);
};

/* Options that only the formats which read files take. */
typedef enum BifangOptionGroup
{
	BIFANG_OPTIONS_CHECKSUMS = 1 << 0, /* verify_checksums */
	BIFANG_OPTIONS_PLAIN_FILES = 1
								 << 1, /* which files of a location count, and their directories */
	BIFANG_OPTIONS_TEXT = 1 << 2,	   /* encodings, and the spelling of values */
	BIFANG_OPTIONS_DELIMITED = 1 << 3, /* delimiter, quotes and header */
	BIFANG_OPTIONS_MEMBERS = 1 << 4	   /* columns that are members of objects */
} BifangOptionGroup;

/* Gets one row; the values last until it returns. */
typedef void (*BifangRowVisitor)(void *arg, const Datum *values, const bool *nulls);

typedef struct BifangFormat
{
	const char *name;	  /* the option's word: "kafka_log" */
	const char *is;		  /* what a table of it is: "plain Parquet files" */
	const char *location; /* what option location names; NULL = it has none */
	bool lake;			  /* an Iceberg table, in the catalog unless there is a location */
	bool log;			  /* records of a log, in topics */
	bool transactions;	  /* of producers: records may be aborted, or not committed yet */
	bool cluster;		  /* rows are asked of brokers, by the backend itself */
	uint32 option_groups; /* BifangOptionGroup bits */
	/* Of a table over plain files; else NULL. */
	const struct BfFileFormat *file_format;
	bool needs_location; /* without one there is no table */
	bool values;		 /* values of records can be decoded into columns */
	bool ledgers;		 /* a topic is a list of ledgers */
	bool database;		 /* a server of it is a source of mirrors, and has no foreign tables */
	/* Makes one in the current context, which lives as long as the statement. NULL: tables are lake
	 * tables, or read only. */
	BifangSink *(*sink)(struct RelationData *rel, const struct BifangOptions *o);
	const struct BifangLogColumns *log_columns; /* with `values`; see scan/source/values.h */
	/* With `cluster`: how many topics the server's brokers show to o->userid. */
	int32 (*count_topics)(const struct BifangOptions *o);
	/* For COPY FROM: reads the files of a path without a foreign table, with assignment casts to
	 * the columns' types. NULL: COPY does not read this format. */
	void (*read_path)(const char *path, struct TupleDescData *columns, BifangRowVisitor visit,
					  void *arg);
} BifangFormat;

static inline bool
bifang_format_takes(const BifangFormat *format, BifangOptionGroup group)
{
	return (format->option_groups & group) != 0;
}

/* The array ends with NULL, and is kept. */
extern void bifang_formats_set(const BifangFormat *const *formats);
extern const BifangFormat *const *bifang_formats(void);
/* The format that a word of option format means; NULL: none. */
extern const BifangFormat *bifang_format_find(const char *name);
/* A text in which {formats} stands for what tables of each are, {locations} for what their
 * locations name. Palloc'd unless neither is in it. */
extern const char *bifang_formats_text(const char *text);

#endif
