/*
 * engine/operator/scan_split.h: what a scan and its host share about one task.
 */
#ifndef BF_ENGINE_OPERATOR_SCAN_SPLIT_H
#define BF_ENGINE_OPERATOR_SCAN_SPLIT_H

#include "engine/compute/feed.h"
#include "read/reader.h"

/* The data of one scan task: its open reader. The host's own members follow this struct. */
typedef struct BfScanSplit
{
	BfReader *reader;
	uint64_t identity; /* a hash of the file's name */
	/* The scan counts the rows of all batches so far, and of those before the last one. */
	int64_t rows;
	int64_t rows_before;
} BfScanSplit;

/*
 * A request that PostgreSQL convert a batch's column to the engine's form, because the engine
 * cannot.
 */
typedef struct BfScanConversion
{
	BfScanSplit *split;
	const BfBatch *batch;
	BfFeed *feed; /* has the rows to convert, and the buffers and columns for the result */
	int32_t input;
	BfArena *bytes;
	bool too_large; /* set by the host to ask for fewer rows at once; never for a single row */
} BfScanConversion;

#endif
