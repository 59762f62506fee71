/*
 * pg/write/kept_options.h: options of the table that this backend wrote last. Reading them anew is
 * a good part of what a statement of one row costs.
 */
#ifndef BIFANG_PG_WRITE_KEPT_OPTIONS_H
#define BIFANG_PG_WRITE_KEPT_OPTIONS_H

#include "postgres.h"

#include "pg/catalog/options.h"

typedef struct BifangKeptOptions
{
	BifangOptions table;
	BifangColumnOptions *columns; /* by attribute, from 0 */
} BifangKeptOptions;

/* As they are now; borrowed: they live as long as the current memory context. */
extern const BifangKeptOptions *bifang_kept_options(Relation rel);

#endif
