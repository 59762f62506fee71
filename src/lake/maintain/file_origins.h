/*
 * lake/maintain/file_origins.h: finds the sections of ledgers (scan/sections.h) that a flush copies
 * into its data files, and the whole files that a compaction copies.
 *
 *   ledger   ...|= section 3 =|= section 4 =|= section 5 =|...
 *   file           |--origin--|---origin----|-origin-|
 *
 * An origin has the digest that a scan gives that file, or a section with the same entries. So the
 * aggregate cache can answer for these rows with the groups that it has kept under that digest.
 *
 * Origins are taken from the rows as they are written. Partitions, a sort order and deletes
 * therefore need no rule of their own: at worst no scan has had a section with those entries.
 */
#ifndef BF_LAKE_MAINTAIN_FILE_ORIGINS_H
#define BF_LAKE_MAINTAIN_FILE_ORIGINS_H

#include "lake/maintain/inputs.h"
#include "lake/write/input_rows.h"

/* Consecutive rows of a file that come from one section, or are all rows of another file. */
typedef struct BfFileOrigin
{
	int64_t ledger_id; /* -1: the origin is a data file */
	int64_t ledger_created_at;
	BfRange entries; /* the lowest and the highest */
	BfRange rows;
	uint64_t digest[2];
} BfFileOrigin;

typedef struct BfFileOrigins BfFileOrigins;

/* The inputs are borrowed. Origins below `rows_min` rows are left out. */
extern BfStatus bf_file_origins_new(BfArena *a, const BfInputs *inputs, int64_t rows_min,
									BfFileOrigins **out, BfError *err) BF_MUST_CHECK;
/* Notes the next written rows. `places` has an element for each row of the batch. */
extern BfStatus bf_file_origins_add(BfFileOrigins *o, const BfBatch *batch,
									const BfInputRow *places, BfError *err) BF_MUST_CHECK;
/*
 * Assigns the next `rows` noted rows to a file, once all are noted. *out has the *n origins that
 * lie wholly in that file, in the order of their rows.
 */
extern BfStatus bf_file_origins_of_file(BfFileOrigins *o, int64_t rows, const BfFileOrigin **out,
										int32_t *n, BfError *err) BF_MUST_CHECK;

#endif
