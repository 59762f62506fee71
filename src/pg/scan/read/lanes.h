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

#include "exec/compute/feed.h"
#include "pg/compute/compile.h"
#include "pg/scan/read/scan.h"

typedef struct BifangLanes BifangLanes;

/* For the inputs of a program that is complete; in the current context. `may_convert`: false
 * where no error may come of rows that nobody has asked for yet. */
extern BifangLanes *bifang_lanes_new(BifangScan *s, BifangCompiler *c, bool may_convert);
/* Begins the program's next batch. NULL: its values cannot be had as lanes. */
extern BfFeed *bifang_lanes_load(BifangLanes *l);
/* By input, once the scan is planned; in the current context. */
extern BfFeedRule *bifang_lanes_rules(const BifangLanes *l);
/* Which values of the column are taken straight from the vector. */
extern BfFeedRule bifang_lane_rule(const BifangColumn *c);
/* The value in the lake of an INT of a column declared so; false: there is none. */
extern bool bifang_lane_value(const BifangForm *form, int64 value, BfType type, BfValue *out);

#endif
