/*
 * options/layout.h: the SQL syntax for the partitioning and sort order of a lake table.
 *
 *   sorted := element [ ASC | DESC ] [ NULLS FIRST | NULLS LAST ]      as in ORDER BY
 *   element := column | transform '(' argument [ ',' argument ] ')'
 *   transform := identity | year | month | day | hour | void | bucket | truncate   (years, ... too)
 *
 * bucket and truncate take a number beside the column, in either order: bucket(16, id). A column
 * may be written in double quotes. In one text, elements are separated by commas.
 */
#ifndef BF_OPTIONS_LAYOUT_H
#define BF_OPTIONS_LAYOUT_H

#include "iceberg/spec/metadata.h"
#include "options/refusal.h"

/* Returns the first element of the comma-separated list *rest, and advances *rest, to NULL after
 * the last element. */
extern BfView bf_layout_next(const char **rest);

/* One parsed partition field or sort key. Its strings are in the BfRefusal's arena. */
typedef struct BfLayoutElement
{
	const char *transform_text; /* the transform as Iceberg spells it, such as "bucket[16]" */
	BfTransform transform;
	const char *column; /* the column name without quotes, in its original case */
	bool is_quoted;
	bool descending;
	bool nulls_first;
} BfLayoutElement;

extern BfStatus
bf_layout_parse(const char *text, bool is_sorted, BfLayoutElement *out, BfRefusal *r) BF_MUST_CHECK;
/* Rejects the partition spec's last field, parsed from `text`, if Iceberg considers it
 * redundant. */
extern BfStatus
bf_layout_check_last(const BfIceSpec *spec, const char *text, BfRefusal *r) BF_MUST_CHECK;
/* Appends the SQL form of a transform of a column. The transform must be known, and `column`
 * already quoted if necessary. */
extern BfStatus bf_layout_print(BfTransform transform, const char *column, BfBuffer *out,
								BfError *err) BF_MUST_CHECK;

#endif
