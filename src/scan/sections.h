/*
 * scan/sections.h: splits a data file into sections of consecutive row groups, and a ledger into
 * sections of consecutive entries.
 *
 * The aggregate cache keeps a result for each section. That pays at the edge of a time window, and
 * while rows of the file are being deleted. A ledger's sections stay the same while it grows.
 */
#ifndef BF_SCAN_SECTIONS_H
#define BF_SCAN_SECTIONS_H

#include "read/format/format.h"
#include "manifest/work.h"

typedef struct BfSectionRule
{
	const BfSchema *schema; /* the schema that the conditions refer to */
	int32_t n_fields;		/* number of the table's fields; the metadata columns follow them */
	uint32_t prune;
	uint32_t conditions; /* the bits of BfScanUnit.matches that are asked for */
	/* For each condition's bit, a predicate for the rows that fail the condition. */
	const BfPred *const *misses;
	/* For each condition on a JSON member, by bit, a filter for the rows that fail it. */
	const BfRowFilter *member_misses;
	int64_t rows_min; /* minimum number of rows in a section */
	bool is_changing; /* rows of the file are being deleted */
} BfSectionRule;

/*
 * Returns the bits of the conditions that are on JSON members. Manifests know nothing of members,
 * so only a file's footer can decide such a condition.
 */
extern uint32_t bf_scan_member_windows(const BfRowFilter *member_misses);
/*
 * Splits the task of a whole data file into *n sections of consecutive row groups. *n is 0 if that
 * gains nothing. The task itself gets the bits of the conditions on JSON members that all its rows
 * fulfil.
 */
extern BfStatus
bf_scan_sections(BfArena *a, const BfOpenFile *file, BfScanUnit *whole, const BfSectionRule *rule,
				 BfScanUnit **out, int32_t *n, BfError *err) BF_MUST_CHECK;
/* Stores in each of a file's sections (ranges of row groups) a hash of its deleted rows. */
extern void bf_scan_sections_digest(BfScanUnit *sections, int32_t n, const BfRows *deleted);

/* A ledger's sections begin at multiples of this number. */
#define BF_LEDGER_SECTION_ENTRIES (4 * BF_LEDGER_BLOCK_ENTRIES)

/* A set of entries of one section. */
typedef struct BfSectionEntries
{
	uint64_t bits[BF_LEDGER_SECTION_ENTRIES / 64];
} BfSectionEntries;

/* Hashes the set, with the number of the section that has `any_entry`. */
extern void
bf_section_digest(const BfSectionEntries *entries, int64_t any_entry, uint64_t digest[2]);
/*
 * Splits the task of a ledger into *n tasks. They are its sections below entry `final`, each with
 * the digest of its entries that are not deleted, and perhaps one task for the rest. With
 * `is_closed`, the last section ends at `final`. *n is 0 if there is no section.
 */
extern BfStatus bf_scan_ledger_sections(BfArena *a, const BfScanUnit *whole, int64_t final,
										bool is_closed, const BfRows *deleted, BfScanUnit **out,
										int32_t *n, BfError *err) BF_MUST_CHECK;

#endif
