/*
 * read/format/seen_row_groups.h: what the files of each table have shown of their row groups, for
 * later plans.
 *
 * A map is keyed by the numbers of tables. One without an arena is empty.
 */
#ifndef BF_READ_FORMAT_SEEN_ROW_GROUPS_H
#define BF_READ_FORMAT_SEEN_ROW_GROUPS_H

#include "base/map.h"
#include "read/format/format.h"

extern BfStatus bf_seen_row_groups_add(BfMap *tables, int64_t table, const BfOpenFile *file,
									   BfError *err) BF_MUST_CHECK;
/* How many rows have to be decoded for one, about. */
extern double bf_seen_unit_rows(const BfMap *tables, int64_t table);
/* Were files seen, and did all of them call their bounds exact? */
extern bool bf_seen_exact_bounds(const BfMap *tables, int64_t table);

#endif
