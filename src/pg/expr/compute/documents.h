/*
 * pg/expr/compute/documents.h: a jsonb as member lanes (engine/compute/json.h), and back.
 */
#ifndef BIFANG_PG_EXPR_COMPUTE_DOCUMENTS_H
#define BIFANG_PG_EXPR_COMPUTE_DOCUMENTS_H

#include "postgres.h"

#include "engine/compute/json.h"

/* Sets a cell for each lane. Their bytes are in the current context. */
extern void bifang_document_cells(const BfMemberTree *tree, NullableDatum d, BfCell *cells);
/* Makes a jsonb that has only the tree's members, in the current context. */
extern NullableDatum
bifang_document_datum(const BfMemberTree *tree, const BfLane *lanes, int32 row);

#endif
