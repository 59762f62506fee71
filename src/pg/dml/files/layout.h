/*
 * pg/dml/files/layout.h: how a table's new data files are laid out and sorted, for optimize
 * and for direct loads.
 */
#ifndef BIFANG_PG_DML_FILES_LAYOUT_H
#define BIFANG_PG_DML_FILES_LAYOUT_H

#include "postgres.h"

#include "exec/reader.h"
#include "exec/write/data_files.h"
#include "iceberg/spec/file_metrics.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/spec/sort_order.h"
#include "iceberg/table/table.h"
#include "pg/dml/change/moves.h"

/* What new files are like. */
typedef struct BifangLayout
{
	BfProjection columns; /* all of the table's, and with `lineage` those of that */
	bool lineage;
	BfParquetWriteOptions parquet;
	BfIceSortOrder order;
	int sort_kb;				 /* of memory */
	BfIceMetricsColumn *metrics; /* the columns that manifests tell of */
	int32_t n_metrics;
} BifangLayout;

typedef struct BifangSort BifangSort;

/* layout.c. `lineage`: rows have ids, and keep them. */
extern void bifang_layout_of(BfArena *a, const BfIceTable *t, bool lineage, BifangLayout *out);

/* write.c: a manifest's entry of a new file, without its partition. Metrics are in `a`. */
extern BfIceNewFile bifang_layout_file(BfArena *a, const BifangLayout *layout,
									   const BfSchema *schema, const BfDataFile *file);

/* sort.c */
extern BifangSort *bifang_sort_begin(BfArena *a, const BifangLayout *layout);
/* Sorts by a group number instead of the layout's order. */
extern BifangSort *bifang_sort_begin_grouped(BfArena *a, const BifangLayout *layout);
/* `places` has one for each row of the batch. In a grouped sort, a row's input is its group. */
extern void bifang_sort_put(BifangSort *s, const BfBatch *batch, const BifangInputRow *places);
/* After the last put: rows of the group (0 if not grouped), or NULL at its end. Groups are asked
 * for in ascending order, and those that are left out are dropped. */
extern const BfBatch *bifang_sort_next(BifangSort *s, int32 group);
/* Of the rows of that batch. */
extern const BifangInputRow *bifang_sort_places(const BifangSort *s);
extern void bifang_sort_end(BifangSort *s);

#endif
