/*
 * pg/catalog/option/formats.h: the kinds of tables, as options and messages know them.
 *
 * A kind is a row of the table in pg/scan/source/kinds.c, which stands above; here is what those
 * below have to know of it. The rows are made known when the library is loaded.
 */
#ifndef BIFANG_PG_CATALOG_FORMATS_H
#define BIFANG_PG_CATALOG_FORMATS_H

#include "postgres.h"

#include "options/formats.h"

struct BifangOptions;
struct RelationData;
struct TupleTableSlot;

/* Where the rows of one INSERT or COPY go that are for no lake table. */
typedef struct BifangSink BifangSink;
struct BifangSink
{
	void (*add)(BifangSink *sink, struct TupleTableSlot *row);
	void (*end)(BifangSink *sink);
};

typedef struct BifangFormat
{
	union
	{
		BfTableFormat facts;
		struct
		{
			BF_TABLE_FORMAT_MEMBERS
		};
	};
	/* Of a table over plain files; else NULL. */
	const struct BfFileFormat *file_format;
	/* Makes one in the current context, which lives as long as the statement. NULL: tables are lake
	 * tables, or read only. */
	BifangSink *(*sink)(struct RelationData *rel, const struct BifangOptions *o);
	const struct BifangLogColumns *log_columns; /* with `values`; see scan/source/values.h */
	/* With `cluster`: how many topics the server's brokers show to o->userid. */
	int32 (*count_topics)(const struct BifangOptions *o);
	const struct BifangPathCalls *paths; /* for COPY FROM; see scan/source/path.h. May be NULL. */
} BifangFormat;

static inline bool
bifang_format_takes(const BifangFormat *format, BfOptionGroup group)
{
	return (format->option_groups & group) != 0;
}

/* The array ends with NULL, and is kept. */
extern void bifang_formats_set(const BifangFormat *const *formats);
extern const BifangFormat *const *bifang_formats(void);
extern const BfTableFormat *const *bifang_format_facts(void);
/* The format that a word of option format means; NULL: none. */
extern const BifangFormat *bifang_format_find(const char *name);

#endif
