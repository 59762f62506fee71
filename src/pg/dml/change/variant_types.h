/*
 * pg/dml/change/variant_types.h: an UPDATE must not change the types in another engine's variants.
 *
 * The new version of a row is made of the jsonb that the scan has read, in which dates, floats and
 * the like have become strings and numbers. So a row is refused if a column that the statement does
 * not assign has such a value. Only data files can have them.
 */
#ifndef BIFANG_PG_DML_CHANGE_VARIANT_TYPES_H
#define BIFANG_PG_DML_CHANGE_VARIANT_TYPES_H

#include "postgres.h"

#include "nodes/bitmapset.h"

#include "pg/catalog/changes/changes.h"
#include "pg/table/binding.h"

typedef struct BifangVariantGuard BifangVariantGuard;

/*
 * Creates the check that an UPDATE does not change the types inside variant values. `assigned` is
 * as ExecGetUpdatedCols returns it, and `snap` is the scan's. Returns NULL if the statement carries
 * no variant over. The guard lives in the current context.
 */
extern BifangVariantGuard *
bifang_variant_guard_new(const BifangBinding *to, const Bitmapset *assigned, Snapshot snap);
/*
 * Raises if updating the row would change a type inside one of its variants. The guard may be NULL.
 */
extern void bifang_variant_guard_check(BifangVariantGuard *g, BifangSource source, int64 row);
/*
 * Raises if any row of any data file, even a deleted row, has a variant with a type that jsonb
 * lacks.
 */
extern void bifang_variant_guard_check_all(BifangVariantGuard *g);

#endif
