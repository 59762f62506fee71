/*
 * exec/group/spooler.h: one thread's rows of one side of a join, on their way to partitions.
 *
 * The partitions are ranges of the hash of the join's keys, as the passes of its table are.
 */
#ifndef BF_EXEC_GROUP_SPOOLER_H
#define BF_EXEC_GROUP_SPOOLER_H

#include "exec/compute/expr.h"
#include "exec/compute/hash.h"
#include "exec/compute/join_table.h"
#include "exec/compute/top.h"
#include "exec/group/parts.h"

/* Numbers are those of expressions. All of it is borrowed. */
typedef struct BfSpooling
{
	BfPartsShape shape;
	const int32_t *values; /* by lane; BF_EXPR_NONE: zeros */
	int32_t keys[BF_JOIN_KEYS_MAX];
	int32_t n_keys;
	BfHashFilter filter; /* of the keys that are wanted */
	BfTop top; /* with a limit: only rows that may be among the best of this key are wanted */
	int32_t top_key;
} BfSpooling;

typedef struct BfSpooler
{
	const BfSpooling *how; /* borrowed, as are the next two */
	BfProgram *program;
	BfArena *arena;
	BfTop top;
	BfParts *parts;
	BfLane *lanes;
	size_t text_bytes; /* of the rows that it has kept */
	int64_t hashes[BF_BATCH_ROWS];
} BfSpooler;

/* Those of all threads of a side. Only one thread may add to the list. */
typedef struct BfSpoolers
{
	BfArena *arena; /* borrowed, as is the next */
	const BfSpooling *how;
	BfBuffer *list; /* BfSpooler * */
} BfSpoolers;

/* It gets an arena of its own. */
extern BfStatus bf_spoolers_add_new(BfSpoolers *all, BfProgram *program, BfSpooler **out,
									BfError *err) BF_MUST_CHECK;
/* A BfJoinedVisit (probe.h). */
extern BfStatus bf_spooler_visit(void *spooler, const uint64_t *rows, int32_t n, bool trial,
								 BfError *err) BF_MUST_CHECK;
/* Takes the rows that the caller has put into the spooler's lanes. */
extern BfStatus bf_spooler_add(BfSpooler *s, const BfLane *const *keys, const uint64_t *rows,
							   int32_t n, BfError *err) BF_MUST_CHECK;

#endif
