/*
 * engine/operator/scan.h: a source of the rows of readers (read/reader.h).
 *
 *   batch -> runtime filters -> condition -> the other columns
 *
 * Each step makes lanes only of its own columns, and only for the rows that are left.
 */
#ifndef BF_ENGINE_OPERATOR_SCAN_H
#define BF_ENGINE_OPERATOR_SCAN_H

#include "engine/compute/feed.h"
#include "engine/operator/evaluator.h"
#include "read/reader.h"

/* The head of a task's data. The host's own members follow it. */
typedef struct BfScanSplit
{
	BfReader *reader;
} BfScanSplit;

/* A lane that the feed cannot make itself. */
typedef struct BfScanConversion
{
	BfScanSplit *split;
	const BfBatch *batch;
	BfFeed *feed; /* says which rows, and has the rooms and the lanes */
	int32_t input;
	BfArena *bytes;
	bool too_large; /* set by the host, for more than one row */
} BfScanConversion;

/* The host's side. The owner's thread calls all but `narrow`. */
typedef struct BfScanSupply
{
	/* Plans the tasks, which may use the filters. Sets *rules to one for each input. */
	BfStatus (*start)(struct BfScanSupply *s, const BfLaneFilter *filters, int32_t n_filters,
					  const BfFeedRule **rules, BfError *err);
	/* Sets the task's data, rows and owner_only. The data stays NULL at the end. */
	BfStatus (*open)(struct BfScanSupply *s, BfDemand demand, BfTask *task, BfError *err);
	/* Before each batch: lets the reader follow the filter of a top-N sort. */
	void (*narrow)(const struct BfScanSupply *s, BfScanSplit *split);
	BfStatus (*convert)(struct BfScanSupply *s, BfScanConversion *c, BfError *err);
	void (*close)(struct BfScanSupply *s, BfScanSplit *split);
	void (*stop)(struct BfScanSupply *s);
} BfScanSupply;

/* The rows that readers have only counted (BfBatch.n_unseen), for an aggregate above. */
typedef struct BfUnseen
{
	_Atomic int64_t rows;
	_Atomic int64_t *nulls; /* by a number that the aggregate and the scans agree on */
} BfUnseen;

/* The columns and the condition of a scan. All pointers are borrowed. */
typedef struct BfScanning
{
	BfScanSupply *supply;
	BfShape inputs; /* of the feed; the first are the operator's lanes */
	int32_t n_outputs;
	BfEvaluation test;	   /* over the inputs */
	const int32_t *tested; /* the inputs that it needs */
	int32_t n_tested;
	BfUnseen *unseen;			   /* may be NULL */
	const int32_t *unseen_numbers; /* by output; -1: its NULLs are not counted */
} BfScanning;

extern BfStatus
bf_scan_new(BfEngine *e, const BfScanning *how, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
