/*
 * iceberg/spec/sort_order.h: how a table wants the rows of its files sorted
 * (https://iceberg.apache.org/spec/#sorting).
 */
#ifndef BF_ICEBERG_SORT_ORDER_H
#define BF_ICEBERG_SORT_ORDER_H

#include "iceberg/spec/metadata.h"

typedef struct BfIceSortField
{
	int32_t column; /* index into the fields of the current schema */
	BfTransform transform;
	bool descending;
	bool nulls_first;
} BfIceSortField;

typedef struct BfIceSortOrder
{
	int32_t id; /* what files that are sorted so may claim; 0 = nothing */
	int32_t n_fields;
	BfIceSortField *fields;
} BfIceSortOrder;

/* The default one. Writers are free not to sort, so it ends before a field that we can't follow (a
 * member of a struct, a transform that is not known), and has the id 0 then. */
extern BfStatus bf_ice_sort_order(BfArena *a, const BfIceMetadata *m, BfIceSortOrder *out,
								  BfError *err) BF_MUST_CHECK;

#endif
