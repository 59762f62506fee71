/*
 * scan/change_pack.h: changes of one lane that were published together, packed into one value.
 *
 * A pack is a sequence of changes in the order of their ids. It lacks their table, lane, sequence
 * number and snapshot id, which they all share. Lengths are unsigned LEB128.
 *
 *     SIZE  DESCRIPTION
 *     1     the kind
 *     7-70  id, statement_id, the source's key, first_entry, end_entry, first_ordinal and made_at,
 *           each less that of the change before it, or less 0, as a zigzag LEB128
 *     1-5   n, the length of the file's name with its zero byte; 0 for a ledger, else its key is -1
 *     n     that name
 *     1-5   m, the length of the detail
 *     m     the detail
 *
 * Change 5 replaces rows of ledger 3, and change 6 of its statement adds entry 9 of that ledger:
 *
 *     62 0a 0a 06 00 00 00 00 00 00    61 02 00 00 12 14 00 00 00 00
 */
#ifndef BF_SCAN_CHANGE_PACK_H
#define BF_SCAN_CHANGE_PACK_H

#include "base/bytes.h"
#include "scan/change_row.h"

/* A pack and the change that carries it fit into a page of PostgreSQL. */
#define BF_CHANGE_PACK_BYTES 7000
#define BF_CHANGE_PACK_NUMBERS 7

/* A pack that is being filled. It is empty if `len` is 0. */
typedef struct BfChangePack
{
	size_t len;
	uint64_t last[BF_CHANGE_PACK_NUMBERS];
	uint8_t bytes[BF_CHANGE_PACK_BYTES];
} BfChangePack;

/* Appends a change. Returns false, and changes nothing, if the pack has no room for it. */
extern bool bf_change_pack_add(BfChangePack *p, const BfChangeRow *c);

/* A reader of a pack. To begin, set `bytes` and zero the rest. */
typedef struct BfChangeUnpacker
{
	BfCursor bytes;
	uint64_t last[BF_CHANGE_PACK_NUMBERS];
} BfChangeUnpacker;

/* Sets the members of *c that a pack has. Its file and its detail point into the pack. */
extern BfStatus bf_change_unpack(BfChangeUnpacker *u, BfChangeRow *c, BfError *err) BF_MUST_CHECK;

#endif
