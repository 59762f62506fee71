/*
 * pg/maintain/inputs.h: what optimize reads, partition by partition.
 */
#ifndef BIFANG_PG_MAINTAIN_INPUTS_H
#define BIFANG_PG_MAINTAIN_INPUTS_H

#include "postgres.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/log/ledgers.h"
#include "policy/compact.h"

/* A data file, or what main does not have of a logical one. */
typedef struct BifangInput
{
	const BfIceDataFile *file;	/* borrowed from the lake's plan */
	const BifangLedger *ledger; /* NULL: a data file */
	BfRangeSet ranges;			/* that can be read; perhaps none */
	int64 lost;					/* entries that bifang.repair() has given up */
	BfView partition;			/* spec and values as bytes (vec/key.h) */
	bool is_outdated;			/* its rows move into the current partitioning */
} BifangInput;

/* The inputs from `first` to before `end`, which a store is fetching. */
typedef struct BifangInputPrefetch
{
	BfArena **arenas; /* owned, by input; each keeps its announcements alive */
	int first;
	int end;
	int64 bytes;
} BifangInputPrefetch;

/* By partition, and in each in the order in which rows came. */
typedef struct BifangInputs
{
	BifangInput *all;
	int n;
	int64 lost;		   /* of all */
	int64 next_ledger; /* the first that is left for another job; 0 = none is */
	BifangInputPrefetch ahead;
} BifangInputs;

/* One portion (pg/maintain/portion.h), or the `whole` log. `ledgers` are the table's, by id. */
extern BifangInputs bifang_inputs_of_log(BfArena *a, const BifangLake *lake, const List *ledgers,
										 int64 first_ledger, bool whole);
/* A partition of which only files of the snapshot `fresh` would be read (-1 = none is) is left out:
 * they were just written. With `is_routine`, another engine's table keeps that engine's files. */
extern BifangInputs bifang_inputs_of_files(BfArena *a, const BifangLake *lake, BfRewrite rewrite,
										   bool is_routine, int64 target_bytes, int64 fresh);
/* How many from `start` on are of one partition. */
extern int bifang_inputs_partition(const BifangInputs *inputs, int start);

#endif
