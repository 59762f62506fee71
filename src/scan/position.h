/*
 * scan/position.h: how far tables had come at one moment, as a text that people keep.
 *
 * Hexadecimal digits of the following; numbers are zigzag LEB128.
 *
 *   position  version, number of tables, table ..., uint32 BE CRC-32C of all before
 *   table     uuid, name, head of main, head of bifang, ends of ledgers, of lanes, cluster, xid;
 *             from version 2 on also the sequence numbers of the two heads
 *   ends      how many, of each: id, end, made at; ids ascend
 */
#ifndef BF_SCAN_POSITION_H
#define BF_SCAN_POSITION_H

#include "base/bytes.h"

#include "iceberg/spec/metadata.h"

typedef struct BfPositionEnd
{
	int64_t id;
	int64_t end;
	int64_t made_at; /* tells the ledger, or change, from another that got its number */
} BfPositionEnd;

typedef struct BfPositionEnds
{
	int32_t n;
	BfPositionEnd *items;
} BfPositionEnds;

/* Of one table. */
typedef struct BfPosition
{
	int64_t uuid; /* hashes */
	int64_t name;
	int64_t main_id; /* -1 = there was none */
	int64_t branch_id;
	int64_t main_sequence; /* -1 = not known */
	int64_t branch_sequence;
	BfPositionEnds ledgers; /* the next entry */
	BfPositionEnds lanes;	/* the last change */
	/* The transaction whose own rows it counts, before they are committed; both 0 = none. */
	int64_t cluster;
	int64_t xid;
} BfPosition;

/* 0 where it was not there yet. */
extern int64_t bf_position_end(const BfPositionEnds *ends, int64_t id);
extern BfStatus bf_position_format(BfArena *a, const BfPosition *tables, int32_t n,
								   const char **out, BfError *err) BF_MUST_CHECK;
/* BF_ERR_CORRUPT: it is none. */
extern BfStatus bf_position_parse(BfArena *a, const char *text, BfPosition **tables, int32_t *n,
								  BfError *err) BF_MUST_CHECK;

/* A table's position without its ledgers and lanes. */
extern BfPosition bf_position_of_heads(const BfIceMetadata *m, int64_t uuid, int64_t name);

#endif
