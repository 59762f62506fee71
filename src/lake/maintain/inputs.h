/*
 * lake/maintain/inputs.h: what optimize reads, partition by partition.
 */
#ifndef BF_LAKE_MAINTAIN_INPUTS_H
#define BF_LAKE_MAINTAIN_INPUTS_H

#include "iceberg/table/table.h"
#include "lake/policy/compact.h"
#include "lake/write/partitions.h"

/* A data file, or what main does not have of a logical one. */
typedef struct BfInput
{
	const BfIceDataFile *file; /* borrowed from the plan */
	const void *ledger;		   /* the row of its BfInputLedger; NULL: a data file */
	BfRangeSet ranges;		   /* that can be read; perhaps none */
	int64_t lost;			   /* entries that bifang.repair() has given up */
	BfView partition;		   /* spec and values as bytes (vec/key.h) */
	bool is_outdated;		   /* its rows move into the current partitioning */
} BfInput;

/* By partition, and in each in the order in which rows came. */
typedef struct BfInputs
{
	BfInput *all;
	int32_t n;
	int64_t lost;		 /* of all */
	int64_t next_ledger; /* the first that is left for another job; 0 = none is */
} BfInputs;

/* How many from `start` on are of one partition. */
extern int32_t bf_inputs_partition(const BfInputs *inputs, int32_t start);

/* ---- the log ---- */

/* May a job that has taken so many bytes take more? `bytes_max` 0 = it has no limit. */
static inline bool
bf_portion_fits(int64_t bytes_max, int64_t taken, int64_t more)
{
	BF_ASSERT(taken >= 0 && more >= 0);
	return bytes_max == 0 || taken == 0 || taken + more <= bytes_max;
}

typedef struct BfInputLedger
{
	int64_t id;
	const char *lost; /* as a text of log/rangeset.h; may be NULL */
	const void *row;  /* the caller's */
} BfInputLedger;

typedef struct BfLogChoice
{
	const BfInputLedger *ledgers; /* all of the table's, by id */
	int32_t n_ledgers;
	int64_t first_ledger; /* earlier ones are left out */
	int64_t bytes_max;	  /* whole ledgers are taken as long as they fit; 0 = all are */
} BfLogChoice;

/* Stops at a logical file whose ledger is unknown, and returns it in *stray, which else is NULL. */
extern BfStatus
bf_inputs_of_log(BfArena *a, const BfIcePlan *plan, const BfLogChoice *choice, BfInputs *out,
				 const BfIceDataFile **stray, BfError *err) BF_MUST_CHECK;

/* ---- data files ---- */

typedef struct BfFileChoice
{
	BfCompactRule rule;
	bool only_ours; /* the files of other engines stay */
	/* A snapshot whose files were just written; -1 = none. A partition is left out if only such
	 * files would be read. */
	int64_t fresh;
} BfFileChoice;

extern BfStatus
bf_inputs_of_files(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
				   const BfFileChoice *choice, BfInputs *out, BfError *err) BF_MUST_CHECK;

/* Fills in the input of each partition, for which `out` has room. Its file has only the partition's
 * values, which are copied into the arena. */
extern BfStatus
bf_inputs_of_partitions(BfArena *a, const BfIceSpec *spec, const BfPartitions *partitions,
						BfInputs *out, BfError *err) BF_MUST_CHECK;

/* The bytes that are announced of a file of that size. */
extern int64_t bf_input_prefetch_bytes(int64_t file_size);
/* The announcements last as long as the arena. */
extern void bf_input_prefetch(BfArena *a, const BfIceTable *t, const BfIceDataFile *f);

#endif
