/*
 * options/layout.h: how SQL writes the partitioning and the order of a lake table.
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

/* Cuts off the first element of a list. *rest becomes NULL after the last. */
extern BfView bf_layout_next(const char **rest);

/* Its texts are in the refusal's arena. */
typedef struct BfLayoutElement
{
	const char *transform_text; /* as Iceberg spells it */
	BfTransform transform;
	const char *column; /* without quotes, in the case in which it was written */
	bool is_quoted;
	bool descending;
	bool nulls_first;
} BfLayoutElement;

extern BfStatus
bf_layout_parse(const char *text, bool is_sorted, BfLayoutElement *out, BfRefusal *r) BF_MUST_CHECK;
/* Refuses the spec's last field, which `text` has made, if Iceberg calls it redundant. */
extern BfStatus
bf_layout_check_last(const BfIceSpec *spec, const char *text, BfRefusal *r) BF_MUST_CHECK;
/* Appends an element. The transform is a known one, and `column` has the quotes that it needs. */
extern BfStatus bf_layout_print(BfTransform transform, const char *column, BfBuffer *out,
								BfError *err) BF_MUST_CHECK;

#endif
