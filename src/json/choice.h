/*
 * json/choice.h: chooses the members of JSON documents that get columns of their own.
 *
 * The paths of a sample are counted, and a member is chosen if all of this holds:
 *
 *   - At least 1 in 2048 documents has it, and at least 16 do. Inside a *map*, which is an object
 *     with more than 768 different keys, 1 in 64 must have it.
 *   - It lies at most 8 keys deep, and its key has at most 255 bytes.
 *   - Its values that are no objects have at most 512 bytes on average.
 *   - It keeps the caller's limits, and is among the most frequent of those members.
 *
 * Nothing is chosen from fewer than 200 documents, or if most of them are no objects. The choice
 * depends only on the documents and their order, and its memory is bounded whatever keys they have.
 */
#ifndef BF_JSON_CHOICE_H
#define BF_JSON_CHOICE_H

#include "json/members.h"
#include "json/walk.h"

#define BF_CHOICE_MEMBERS_MAX 1024
#define BF_CHOICE_DEPTH_MAX 8
#define BF_CHOICE_NAME_BYTES_MAX 255
#define BF_CHOICE_DOCUMENTS_MIN 200

/* Statistics on the values of one JSON member in the sampled documents. */
typedef struct BfMemberCounts
{
	int32_t n;
	int32_t kinds[BF_JSON_OBJECT + 1]; /* number of values of each JSON type (bf_json_kind) */
	int32_t parts[BF_MEMBER_PARTS]; /* number of values for each typed column (bf_member_part_of) */
	int32_t scale_max;				/* most digits after the point among the DECIMAL values */
	int64_t bytes;					/* total size of the values other than objects */
} BfMemberCounts;

typedef struct BfMemberChoice
{
	/*
	 * The chosen members; only node 0 if nothing was chosen. No node is `whole`, and siblings are
	 * sorted by the bytes of their names.
	 */
	BfMemberTree tree;
	BfMemberCounts *counts; /* statistics for each node of `tree` */
} BfMemberChoice;

typedef struct BfMemberLimits
{
	int32_t members;	 /* most members to choose; at most BF_CHOICE_MEMBERS_MAX */
	int32_t rarity;		 /* a member must occur in at least 1 of this many documents */
	uint32_t path_bytes; /* greatest total length of the keys on a member's path */
} BfMemberLimits;

/* The loosest limits, under which only the fixed rules at the top of this file apply. */
extern const BfMemberLimits bf_member_widest_limits;

/*
 * Chooses the members that deserve columns, from a sample of n texts, which need not be valid JSON.
 * The result lives in `a` and borrows nothing.
 */
extern BfStatus
bf_member_choose(BfArena *a, const BfView *documents, int32_t n, BfMemberLimits limits,
				 BfMemberChoice *out, BfError *err) BF_MUST_CHECK;

#endif
