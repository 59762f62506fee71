/*
 * pg/scan/read/lanes.h: columns of a scan's batch as lanes, for the rows that count.
 *
 * A lane has the values that the executor would see. Mostly they are taken straight from the
 * vector; where a conversion has more to do (another type or encoding, a domain, a value that does
 * not fit) they go through their Datums, with the errors of that.
 */
#ifndef BIFANG_PG_SCAN_LANES_H
#define BIFANG_PG_SCAN_LANES_H

#include "postgres.h"

#include "pg/scan/read/state.h"
#include "pg/scan/read/vectors.h"

/* Begins the program's next batch. NULL: its values need a conversion. */
extern BfFeed *bifang_lanes_load(BifangLanes *l);
/* Makes the lanes of a column of the open unit through its Datums. */
extern void bifang_lanes_convert(BifangScan *s, BifangColumn *c, const BifangField *field,
								 BfScanConversion *to);

/* Which values of the column are taken straight from the vector. */
extern BfFeedRule bifang_lane_rule(const BifangColumn *c);
/* Sets a rule for each member lane of the tree. */
extern void
bifang_lane_member_rules(const BifangColumn *c, const BfMemberTree *tree, BfFeedRule *rules);
/* The value in the lake of an INT of a column declared so; false: there is none. */
extern bool bifang_lane_value(const BifangForm *form, int64 value, BfType type, BfValue *out);

#endif
