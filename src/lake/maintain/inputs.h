/*
 * lake/maintain/inputs.h: chooses the log ranges and data files that optimize reads, groups them by
 * partition, and prefetches the files.
 */
#ifndef BF_LAKE_MAINTAIN_INPUTS_H
#define BF_LAKE_MAINTAIN_INPUTS_H

#include "iceberg/table/table.h"
#include "lake/policy/compact.h"
#include "lake/write/partitions.h"

/* One input of optimize: a data file, or the entries of a logical file that main lacks. */
typedef struct BfInput
{
	const BfIceDataFile *file; /* the data file or logical file; borrowed from the plan */
	/* The caller's catalog row of the input's ledger; NULL for a data file. */
	const void *ledger;
	BfRangeSet ranges; /* the ledger entries that can be read; perhaps none */
	int64_t lost;	   /* number of entries that bifang.repair() has declared lost */
	BfView partition;  /* partition spec and values as bytes (vec/key.h) */
	bool is_outdated;  /* the input's rows must be repartitioned by the current spec */
} BfInput;

/* The inputs of a job, sorted by partition and then by the arrival of their rows. */
typedef struct BfInputs
{
	BfInput *all;
	int32_t n;
	int64_t lost; /* total number of lost entries in the inputs */
} BfInputs;

/* Returns the number of inputs from `start` on that belong to the same partition. */
extern int32_t bf_inputs_partition(const BfInputs *inputs, int32_t start);

/* ---- the log ---- */

/* True if a job that has `taken` bytes of input may add `more`. The first input always fits. A
 * `bytes_max` of 0 means no limit. */
static inline bool
bf_portion_fits(int64_t bytes_max, int64_t taken, int64_t more)
{
	BF_ASSERT(taken >= 0 && more >= 0);
	return bytes_max == 0 || taken == 0 || taken + more <= bytes_max;
}

typedef struct BfInputLedger
{
	int64_t id;
	const char *lost; /* the lost entries, as a text of log/rangeset.h; may be NULL */
	const void *row;  /* the caller's catalog row of the ledger; opaque here */
} BfInputLedger;

typedef struct BfLogChoice
{
	const BfInputLedger *ledgers; /* all ledgers of the table, sorted by id */
	int32_t n_ledgers;
	int64_t bytes_max; /* size limit, applied to whole ledgers; 0 = none */
} BfLogChoice;

/*
 * Chooses the logical files whose entries are to become Parquet. Stops at a logical file whose
 * ledger is unknown, and returns it in *stray; otherwise *stray is NULL.
 */
extern BfStatus
bf_inputs_of_log(BfArena *a, const BfIcePlan *plan, const BfLogChoice *choice, BfInputs *out,
				 const BfIceDataFile **stray, BfError *err) BF_MUST_CHECK;

/* ---- data files ---- */

typedef struct BfFileChoice
{
	BfCompactRule rule;
	bool only_ours; /* compact only our own files, not those of other engines */
	/* A snapshot whose files were just written; -1 = none. A partition is left out if only such
	 * files would be read. */
	int64_t fresh;
} BfFileChoice;

/* Chooses the data files to compact. */
extern BfStatus
bf_inputs_of_files(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
				   const BfFileChoice *choice, BfInputs *out, BfError *err) BF_MUST_CHECK;

/*
 * Creates a placeholder input for each of the first out->n partitions; the caller allocates
 * out->all. Each input's file has only the spec id and the partition's values, which are copied
 * into the arena.
 */
extern BfStatus
bf_inputs_of_partitions(BfArena *a, const BfIceSpec *spec, const BfPartitions *partitions,
						BfInputs *out, BfError *err) BF_MUST_CHECK;

/* Returns how many bytes of an input file are prefetched: all of a small file, and the footer of a
 * large one. */
extern int64_t bf_input_prefetch_bytes(int64_t file_size);
/* Starts to prefetch a data file and its own delete files. The prefetches last as long as the
 * arena. */
extern void bf_input_prefetch(BfArena *a, const BfIceTable *t, const BfIceDataFile *f);

#endif
