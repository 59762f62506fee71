/*
 * pg/dml/apply/places.h: collects rows of a lake table by their files and ledgers.
 */
#ifndef BIFANG_PG_DML_APPLY_PLACES_H
#define BIFANG_PG_DML_APPLY_PLACES_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

typedef struct BifangPlaces BifangPlaces;

/* The set lives in the current memory context. */
extern BifangPlaces *bifang_places_new(void);
/* The ctid is one that a scan of this transaction has given (scan/read/ctid.h). */
extern void bifang_places_add(BifangPlaces *p, ItemPointerData ctid);
/* Returns BifangTouched * in their order, with the rows in `followed`. */
extern const List *bifang_places_touched(BifangPlaces *p);

#endif
