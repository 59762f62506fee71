/*
 * iceberg/spec/file_metrics.h: what a new entry of a manifest says of its file's columns.
 *
 * Which of it, the table's properties tell, as for Iceberg's own writers:
 *
 *   write.metadata.metrics.default          none, counts, truncate(N), full; else truncate(16)
 *   write.metadata.metrics.column.<name>    the same for one column
 *   write.metadata.metrics.max-inferred-column-defaults
 *                                           without a default: no more columns than that; else 100
 *
 * A mode that can't be understood is as good as none given. Logical files have metrics of the
 * columns at the top of the schema that are not nested, Parquet files also of the members of
 * structs, whose <name> has dots. UUIDs have counts alone: their order is not the same to
 * everybody. A variant has counts in Parquet files. A shredded one also has bounds that name no
 * path: Iceberg's reader for Spark takes a file without them for one that is not shredded.
 */
#ifndef BF_ICEBERG_FILE_METRICS_H
#define BF_ICEBERG_FILE_METRICS_H

#include "iceberg/spec/metadata.h"
#include "vec/bounds.h"

typedef enum BfIceMetricsKind
{
	BF_ICE_METRICS_NONE,
	BF_ICE_METRICS_COUNTS,
	BF_ICE_METRICS_TRUNCATE,
	BF_ICE_METRICS_FULL
} BfIceMetricsKind;

typedef struct BfIceMetricsColumn
{
	int32_t field; /* index into the schema's; of a member, that of its outermost struct */
	int32_t field_id;
	BfIceMetricsKind kind; /* never NONE */
	int32_t length;		   /* TRUNCATE: of texts in characters, of others in bytes */
} BfIceMetricsColumn;

/* The columns of the current schema that have metrics, ascending by id. */
extern BfStatus bf_ice_metrics_columns(BfArena *a, const BfIceMetadata *m, BfIceMetricsColumn **out,
									   int32_t *n, BfError *err) BF_MUST_CHECK;
/* The same with the members of structs, outside of lists and maps. */
extern BfStatus bf_ice_metrics_leaves(BfArena *a, const BfIceMetadata *m, BfIceMetricsColumn **out,
									  int32_t *n, BfError *err) BF_MUST_CHECK;
extern void
bf_ice_metrics_begin(const BfSchema *schema, const BfIceMetricsColumn *c, BfBounds *bounds);
/* The entry's fields 108 to 128, from column_sizes to upper_bounds, as bytes of the manifest; in
 * `a`. Of bounds to which nothing was added nothing is said. BF_ERR_LIMIT when it is too much. */
extern BfStatus
bf_ice_metrics_write(BfArena *a, const BfIceMetricsColumn *columns, const BfBounds *bounds,
					 int32_t n, BfView *out, BfError *err) BF_MUST_CHECK;
/* The same for a Parquet file: `sizes` are the bytes of its columns, -1 = not known, and a bound of
 * zero keeps its sign, since Spark answers MIN and MAX from bounds. */
extern BfStatus bf_ice_metrics_write_parquet(BfArena *a, const BfIceMetricsColumn *columns,
											 const BfBounds *bounds, const int64_t *sizes,
											 int32_t n, BfView *out, BfError *err) BF_MUST_CHECK;

#endif
