/*
 * read/value/member_order.h: notices that the members of change events have changed their order.
 *
 * Debezium sends a row's members in the order of the source's columns. A column that is dropped and
 * added again moves to the end, and two that swap their names change places. So the order shows
 * these changes even if no event lies between their steps. Other producers promise no order.
 *
 * A column's rank is the place of its member in the row, from 1; 0: it has none that counts.
 */
#ifndef BF_READ_VALUE_MEMBER_ORDER_H
#define BF_READ_VALUE_MEMBER_ORDER_H

#include "read/value/source_columns.h"

/* Further orders in one pass are not compared. */
#define BF_MEMBER_ORDERS_MAX 64

typedef struct BfRowOrder
{
	uint16_t *ranks;   /* by column */
	BfEventPlace last; /* event with them; all zero: it was ingested before this pass */
} BfRowOrder;

/* The different orders that one pass has met. */
typedef struct BfMemberOrder
{
	BfRowOrder rows[BF_MEMBER_ORDERS_MAX];
	int32_t n;
} BfMemberOrder;

/* Begins with the ranks in the watch's notes. */
extern BfStatus bf_member_order_begin(BfArena *a, const BfColumnWatch *w, BfMemberOrder *out,
									  BfError *err) BF_MUST_CHECK;
/* `states` are the bytes behind the change. */
extern void bf_member_order_note(BfMemberOrder *o, const BfColumnWatch *w, int32_t partition,
								 const BfEvent *change, const uint8_t *states);
/* Returns a column that has moved since the truncate at `emptied`, which may be all zero. If there
 * is none, it puts the latest ranks into the watch's notes, and returns -1. */
extern int32_t
bf_member_order_end(const BfMemberOrder *o, const BfColumnWatch *w, const BfEventPlace *emptied);

#endif
