/*
 * scan/position.h: how far tables had come at one moment, as a text that people keep.
 *
 * Hexadecimal digits of the following; numbers are zigzag LEB128.
 *
 *   position  version, number of tables, table ..., uint32 BE CRC-32C of all before
 *   table     uuid, name, head of main, head of bifang, ends of ledgers, of lanes, cluster, xid;
 *             from version 2 on also the sequence numbers of the two heads;
 *             in version 3 also the time of the heads, and the foreign sequence number
 *   ends      how many, of each: id, end, made at, in version 3 also "is pending"; ids ascend
 *
 * Version 3 is written only for a position that bf_position_describe_history() has completed.
 */
#ifndef BF_SCAN_POSITION_H
#define BF_SCAN_POSITION_H

#include "base/bytes.h"

#include "iceberg/spec/metadata.h"
#include "scan/change_row.h"

typedef struct BfPositionEnd
{
	int64_t id;
	int64_t end;
	int64_t made_at; /* tells the ledger, or change, from another that got its number */
	bool is_pending; /* it is a change that no snapshot had published */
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
	/* The latest time of the heads, and of the ancestors with which they may be thinned; 0 =
	 * neither this nor foreign_sequence is known. */
	int64_t heads_ms;
	/* Of main's newest snapshot in which another engine has changed rows; 0 = there was none. */
	int64_t foreign_sequence;
} BfPosition;

/* 0 where it was not there yet. */
extern int64_t bf_position_end(const BfPositionEnds *ends, int64_t id);
/* Is the change, or its origin, older than the position? */
extern bool bf_position_counts(const BfPosition *p, const BfChangeRow *c);
extern BfStatus bf_position_format(BfArena *a, const BfPosition *tables, int32_t n,
								   const char **out, BfError *err) BF_MUST_CHECK;
/* BF_ERR_CORRUPT: it is none. */
extern BfStatus bf_position_parse(BfArena *a, const char *text, BfPosition **tables, int32_t *n,
								  BfError *err) BF_MUST_CHECK;

/* A table's position without its ledgers and lanes. */
extern BfPosition bf_position_of_heads(const BfIceMetadata *m, int64_t uuid, int64_t name);
/* Adds heads_ms and foreign_sequence. Libraries before 0.5 refuse the text of such a position. */
extern void bf_position_describe_history(BfPosition *p, const BfIceMetadata *m);
/* The sequence number of one of the position's heads lies in the gap before `s`. Can that head have
 * been thinned there? If not, a failover or a restore has lost it, and given its number again. */
extern bool
bf_position_fits_gap(const BfPosition *p, const BfIceMetadata *m, const BfIceSnapshot *s);

#endif
