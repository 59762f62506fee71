/*
 * iceberg/commit/layout_move.h: updates a table's partition spec, sort order and key column when
 * columns get new field ids.
 */
#ifndef BF_ICEBERG_COMMIT_LAYOUT_MOVE_H
#define BF_ICEBERG_COMMIT_LAYOUT_MOVE_H

#include "iceberg/commit/change_list.h"
#include "iceberg/commit/commit_internal.h"

/* Returns the field that the list adds in place of the dropped field `id`, or NULL. */
extern const BfField *bfi_successor(const BfIceChangeList *list, int32_t id);
/* Changes the default spec, the sort order and the key column in c->root, so that none has a field
 * that the list drops. `schema` is the new one. */
extern BfStatus bfi_move_layout(BfiCommit *c, const BfIceChangeList *list, const BfSchema *schema,
								BfIceLayoutMove *move, BfError *err) BF_MUST_CHECK;
/*
 * Renames the partition fields in c->root whose names clash with a column of `schema` other than
 * their source. This is safe, because manifests identify a partition field by its id.
 */
extern BfStatus
bfi_free_column_names(BfiCommit *c, const BfSchema *schema, BfError *err) BF_MUST_CHECK;

#endif
