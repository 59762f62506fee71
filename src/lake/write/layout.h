/*
 * lake/write/layout.h: a table's settings for new data files
 * (https://iceberg.apache.org/docs/latest/configuration/#write-properties).
 */
#ifndef BF_LAKE_WRITE_LAYOUT_H
#define BF_LAKE_WRITE_LAYOUT_H

#include "read/reader.h"
#include "parquet/write/data_files.h"
#include "iceberg/spec/file_metrics.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/spec/sort_order.h"
#include "iceberg/table/table.h"

#define BF_TARGET_FILE_BYTES_MAX ((int64_t) 1 << 40)

/*
 * Table properties for a column's declared PostgreSQL type (the field id follows the prefix; see
 * pg/convert/declared.h), and for storing JSON members as columns.
 */
#define BF_DECLARED_TYPE_KEY "bifang.declared-type."
#define BF_JSON_MEMBERS_KEY "write.parquet.json-members.enabled"

typedef struct BfFileLayout
{
	BfProjection columns; /* the table's stored columns, and with `lineage` those of row lineage */
	bool lineage;
	BfParquetWriteOptions parquet;
	BfIceSortOrder order;
	size_t sort_bytes;			 /* memory for sorting rows into `order` */
	BfIceMetricsColumn *metrics; /* the columns whose metrics go into manifests */
	int32_t n_metrics;
} BfFileLayout;

/*
 * Derives the settings for new data files from the table's properties. With `lineage`, the files
 * store their rows' ids. Of `memory_bytes`, half is for sorting and an eighth for a row group,
 * whose buffers may be twice as large as their content. The rest is left to readers and
 * compression. The layout borrows from the table.
 */
extern BfStatus bf_file_layout(BfArena *a, const BfIceTable *t, bool lineage, size_t memory_bytes,
							   BfFileLayout *out, BfError *err) BF_MUST_CHECK;

/* Builds the manifest entry of a file that was written by the layout, without its partition.
 * `schema` is the table's. */
extern BfStatus
bf_file_layout_entry(BfArena *a, const BfFileLayout *layout, const BfSchema *schema,
					 const BfDataFile *file, BfIceNewFile *out, BfError *err) BF_MUST_CHECK;

/* Returns the table's target size of data files. */
extern int64_t bf_target_file_bytes(const BfIceMetadata *m);

#endif
