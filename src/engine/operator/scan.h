/*
 * engine/operator/scan.h: a source of the rows of readers (read/reader.h).
 *
 *   batch -> runtime filters -> each test -> the other columns
 *
 * Each step makes lanes only of its own columns, and only for the rows that are left. A reader
 * that can do so decodes a column only then.
 */
#ifndef BF_ENGINE_OPERATOR_SCAN_H
#define BF_ENGINE_OPERATOR_SCAN_H

#include "engine/operator/evaluator.h"
#include "engine/operator/scan_split.h"

/* The host's callbacks for a scan. All but `narrow` run on the main thread. */
typedef struct BfScanSupply
{
	/*
	 * Plans the scan's tasks, and may prune by the runtime filters. Sets *rules to an array that
	 * says how to load each input column.
	 */
	BfStatus (*start)(struct BfScanSupply *s, const BfLaneFilter *filters, int32_t n_filters,
					  const BfFeedRule **rules, BfError *err);
	/*
	 * Opens the next scan task. Sets the task's data, rows and owner_only. The data stays NULL at
	 * the end.
	 */
	BfStatus (*open)(struct BfScanSupply *s, BfTaskHints demand, BfTask *task, BfError *err);
	/* Passes a top-N sort's current bound to the split's reader. Called before each batch. */
	void (*narrow)(const struct BfScanSupply *s, BfScanSplit *split);
	BfStatus (*convert)(struct BfScanSupply *s, BfScanConversion *c, BfError *err);
	void (*close)(struct BfScanSupply *s, BfScanSplit *split);
	void (*stop)(struct BfScanSupply *s);
} BfScanSupply;

/*
 * The rows that readers have counted without returning them (BfBatch.n_unseen), for an aggregate
 * above.
 */
typedef struct BfCountedRows
{
	_Atomic int64_t rows;
	/* NULL count of each column, indexed as BfScanning.unseen_numbers says. */
	_Atomic int64_t *nulls;
} BfCountedRows;

/* A part of a scan's condition. */
typedef struct BfScanTest
{
	BfEvaluation condition; /* over all inputs of the scan */
	const int32_t *inputs;	/* those that it reads */
	int32_t n_inputs;
} BfScanTest;

/* The columns and the condition of a scan. All pointers are borrowed. */
typedef struct BfScanning
{
	BfScanSupply *supply;
	BfShape inputs; /* all columns that the scan loads; the first n_outputs are its output */
	int32_t n_outputs;
	const BfScanTest *tests;
	int32_t n_tests;
	BfCountedRows *unseen; /* receives the rows that readers only count; may be NULL */
	/* Each output's index in unseen->nulls; -1: NULLs are not counted. */
	const int32_t *unseen_numbers;
} BfScanning;

extern BfStatus
bf_scan_new(BfEngine *e, const BfScanning *how, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
