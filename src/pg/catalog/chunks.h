/*
 * pg/catalog/chunks.h: a long value out of its TOAST table, at the speed of memory.
 */
#ifndef BIFANG_PG_CATALOG_CHUNKS_H
#define BIFANG_PG_CATALOG_CHUNKS_H

#include "postgres.h"

#include "access/detoast.h"

#include "pg/server/version.h"

/* All bytes of the value as they are stored. It must be of a row that a registered snapshot shows.
 * Raises what the server raises when they are damaged. */
extern void bifang_chunks_read(const struct varatt_external *stored, uint8 *to);

#endif
