/*
 * pg/catalog/point.h: which metadata file of a lake table is read, and which point of the history
 * that it tells.
 *
 * The metadata file is the one that the catalog's pointer names, or the newest of the option
 * location. The point is what the table's options name, else the settings (travel.h), else the
 * current one. A time means the snapshot that main had then. A time whose snapshot was thinned, and
 * the first half of a flush, are refused (neighbours.h).
 */
#ifndef BIFANG_PG_CATALOG_POINT_H
#define BIFANG_PG_CATALOG_POINT_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "iceberg/table/table.h"
#include "pg/catalog/tables/tables.h"

typedef struct BifangPoint
{
	const char *metadata_path;
	const BfIceTable *table;
	int64 table_id; /* whose ledgers count; 0 = it is no table of this database's catalog */
	BfIcePoint at;
	bool current; /* rows that the lake does not have yet belong to it */
	bool newest;  /* it is no point of the past */
} BifangPoint;

/* The point in the table's history that options or settings name. Raises if the session may not
 * move the table. */
extern BfIceAt bifang_point_wanted(const BifangOptions *o);
/* Could the nodes in `query` ask for rows of the foreign table that break its constraints? NIL
 * stands for any query. */
extern bool bifang_may_break_constraints(Oid relid, List *query);
/* The current metadata file; NULL when the table exists nowhere. Palloc'd. */
extern const char *bifang_metadata_path(const BifangOptions *o, Snapshot snap);
/* The id that this database's catalog has for the table with that metadata file, or 0. */
extern int64
bifang_point_table_id(const BifangOptions *o, const char *metadata_path, Snapshot snap);
/* Lives as long as cxt. Raises when there is no such table or point. */
extern void
bifang_point_open(MemoryContext cxt, const BifangOptions *o, Snapshot snap, BifangPoint *out);
/* The same, but returns false if the table's history has no such state. */
extern bool
bifang_point_try_open(MemoryContext cxt, const BifangOptions *o, Snapshot snap, BifangPoint *out);
/* The same of a metadata file that is known; `current`: it is what the catalog names. */
extern void bifang_point_of(MemoryContext cxt, const BifangOptions *o, const char *metadata_path,
							bool current, BifangPoint *out);

/* Raises for a time before a table's first snapshot. A parent or child opens without a snapshot
 * then, since it adds no rows to those of the others. */
extern void bifang_point_refuse_unborn(const BifangOptions *o, const BifangPoint *p);

/* How long the points of a lake table are all kept. */
typedef struct BifangThinAge
{
	int64 seconds;	/* below 0: nothing is thinned */
	bool is_option; /* the option thin_age promises streams all snapshots of that time */
} BifangThinAge;

/* The longest option thin_age of all foreign tables of that lake table, else the setting. So the
 * history does not depend on which of them is flushed. */
extern BifangThinAge bifang_thin_age(const BifangOptions *o);

#endif
