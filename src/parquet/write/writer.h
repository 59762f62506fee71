/*
 * parquet/write/writer.h: writing Apache Parquet files.
 *
 *     bf_parquet_writer_new(a, output, schema, &options, &w, err)
 *     bf_parquet_writer_write(w, batch, err)       any number of times
 *     bf_parquet_writer_close(w, &file, err)       the rest, the footer, and what the file has
 *
 * Batches have a vector for each field of the schema, of its type, in any form; their selected rows
 * count. Nothing of a batch is kept. A row group ends when what is held of it (encoded pages, pages
 * that are being filled, dictionaries) comes to row_group_bytes, or with row_group_rows; no more
 * than that is ever held, but for 4 MiB or one row, and for buffers that grow by doubling. It also
 * ends at 128 MiB of uncompressed text and list items, or at row_group_bytes of them if that is
 * more.
 *
 * How a column chunk is encoded is found out at its first page: the encodings that fit its type
 * race, in compressed bytes; a dictionary is reckoned with the entries that it is likely to have at
 * the end. One that outgrows dictionary_bytes, or what it saves, is left for the best of the
 * others.
 *
 * A variant comes as JSON text (../variant_text.h). Its columns are chosen by the first rows, of
 * which up to 8 MiB are held. A row group ends at 128 MiB of these texts, however small they are
 * stored.
 *
 * The same batches with the same options give the same bytes, however they are cut into batches.
 *
 * After a failure the writer can't be used, and what went to the output is no file. BF_ERR_VALUE: a
 * value does not fit its type (a NULL in a required field, a decimal with too many digits);
 * BF_ERR_UNSUPPORTED: a type that we don't write (structs without fields);
 * BF_ERR_LIMIT: a page beyond 1 GiB, more pages or row groups than the format can count, or a
 * footer that our reader would refuse.
 */
#ifndef BF_PARQUET_WRITE_WRITER_H
#define BF_PARQUET_WRITE_WRITER_H

#include "codec/codec.h"
#include "io/output.h"
#include "vec/batch.h"

typedef struct BfParquetWriter BfParquetWriter;

typedef struct BfParquetSort
{
	int32_t column; /* of the schema; not nested */
	bool descending;
	bool nulls_first;
} BfParquetSort;

/* Columns of JSON texts whose frequent members are stored as columns too (../directory.h). */
typedef struct BfParquetDocuments
{
	const int32_t *columns;	 /* of the schema; STRING or JSON */
	const bool *are_numbers; /* for each of them: its texts are numbers; may be NULL */
	int32_t n;
	size_t bytes; /* a row group also ends when it holds so many of these texts; 64 MiB */
} BfParquetDocuments;

typedef struct BfParquetWriteOptions
{
	BfCodec codec; /* ZSTD; NONE, SNAPPY, GZIP and LZ4_RAW are written, too */
	int level;	   /* of the codec, 1 to 22, GZIP's to 9; 0 = its default; 0 */

	size_t page_bytes;		 /* a page ends when its values come to that; 1 MiB */
	int32_t page_rows;		 /* or with so many rows; 20000 */
	size_t row_group_bytes;	 /* 32 MiB */
	int64_t row_group_rows;	 /* 1048576 */
	size_t dictionary_bytes; /* PLAIN, of a chunk; 0: no dictionaries; 1 MiB */

	/* For readers that know nothing else: PLAIN and dictionaries. */
	bool basic_encodings;
	/* Also those that Spark 3.5 fails on, whoever wrote them: DELTA_LENGTH_BYTE_ARRAY, the shortest
	 * for most texts, and BYTE_STREAM_SPLIT. */
	bool all_encodings;
	bool shreds_variants; /* those at the top of the schema */
	int32_t page_version; /* 1 or 2; 1 */
	bool page_index;
	bool checksums;

	uint32_t bound_bytes; /* that statistics have of a value of bytes, at most; 8 to 64; 64 */
	/* Columns with a Bloom filter, by index into the schema; not nested. */
	const int32_t *bloom;
	int32_t n_bloom;
	double bloom_false; /* how often a filter may say "perhaps" of what is not there; 0.01 */

	BfParquetDocuments documents;

	/* What the rows are sorted by, if they are: only said in the file. */
	const BfParquetSort *sort;
	int32_t n_sort;
	const char *created_by;
	/* Key-value metadata. */
	const char *const *keys;
	const char *const *key_values;
	int32_t n_keys;
} BfParquetWriteOptions;

extern const BfParquetWriteOptions bf_parquet_write_defaults;

/* Memory is from `a`, and lives as long. `schema`, what it points to, and the options' arrays are
 * borrowed as long as the writer is used. options NULL: the defaults. */
extern BfStatus bf_parquet_writer_new(BfArena *a, BfOutput output, const BfSchema *schema,
									  const BfParquetWriteOptions *options, BfParquetWriter **out,
									  BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_parquet_writer_write(BfParquetWriter *w, const BfBatch *batch, BfError *err) BF_MUST_CHECK;

/*
 * The same for several batches without variants, with threads that take a column each, and
 * share the pages of a wide one:
 *
 *     bf_parquet_writer_share(w, batches, n, lanes, err)
 *     bf_parquet_writer_help(w, lane)     on any threads, at least one, each with its own lane
 *     bf_parquet_writer_gather(w, err)    when all of those calls have returned
 *
 * Only the first and the last call use the output. The batches are borrowed until the last, and go
 * into one row group, so they must not have more than row_group_rows rows. The file does not depend
 * on the number of threads.
 */
#define BF_PARQUET_LANES_MAX 16
extern BfStatus
bf_parquet_writer_share(BfParquetWriter *w, const BfBatch *const *batches, int32_t n_batches,
						int32_t n_lanes, BfError *err) BF_MUST_CHECK;
/* Returns true if another thread may yet leave work. Calling it again then is useful, but optional.
 */
extern bool bf_parquet_writer_help(const BfParquetWriter *w, int32_t lane);
extern BfStatus bf_parquet_writer_gather(BfParquetWriter *w, BfError *err) BF_MUST_CHECK;
/* Returns the bytes of the batch's texts and lists, which a row group would have to take at once.
 */
extern size_t bf_parquet_batch_bytes(const BfBatch *batch);

extern int64_t bf_parquet_writer_rows(const BfParquetWriter *w);
/* How long the file would be if it were closed now, about: for whoever begins another one at some
 * size. */
extern int64_t bf_parquet_writer_bytes(const BfParquetWriter *w);
/* The footer or the directory of members has half of the bytes that a reader takes, or the file has
 * half of the row groups that it can count. The caller should close it. From a quarter on, row
 * groups have at least the default sizes. */
extern bool bf_parquet_writer_is_full(const BfParquetWriter *w);

/* Of a leaf column in the whole file: what Iceberg's manifests have. The first leaf of a variant at
 * the top of the schema stands for all of it, and has bounds without values if it is shredded. */
typedef struct BfParquetColumnMetrics
{
	int32_t field_id; /* 0 = none */
	BfType type;
	bool repeated;	/* below a list or map: bounds are of items, counts of items and empty lists */
	int64_t bytes;	/* in the file */
	int64_t values; /* NULLs included */
	int64_t nulls;
	int64_t nans; /* 0 for types that have none */
	/* Never NaN; -0 lies below +0. Bytes are cut to bound_bytes, texts between
	 * characters; a cut upper bound is above all values. */
	bool has_lower;
	bool has_upper;
	bool lower_exact; /* a value of the column */
	bool upper_exact;
	BfValue lower;
	BfValue upper;
} BfParquetColumnMetrics;

typedef struct BfParquetWritten
{
	int64_t bytes;
	int64_t rows;
	int32_t n_row_groups;
	const int64_t *splits; /* where each row group begins: Iceberg's split_offsets */
	int32_t n_columns;
	const BfParquetColumnMetrics *columns; /* leaves, in the schema's depth-first order */
} BfParquetWritten;

/* The output is complete then, and still the caller's to finish. `out` lives as long as the
 * writer. */
extern BfStatus
bf_parquet_writer_close(BfParquetWriter *w, BfParquetWritten *out, BfError *err) BF_MUST_CHECK;

#endif
