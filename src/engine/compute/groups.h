/*
 * engine/compute/groups.h: a number for each distinct combination of keys.
 *
 * Groups are numbered from 0 in the order in which they first come. Keys are equal when their bits
 * are, and NULL equals NULL; without keys all rows are one group. Memory is the arena's and only
 * grows: to forget the groups, reset the arena and begin anew.
 */
#ifndef BF_ENGINE_COMPUTE_GROUPS_H
#define BF_ENGINE_COMPUTE_GROUPS_H

#include "engine/compute/lane.h"

#define BF_GROUPS_KEYS_MAX 32

typedef struct BfGroups BfGroups;

/* `shortcut_bytes`: what may be spent on finding groups without hashing. */
extern BfStatus bf_groups_new(BfArena *a, int32_t n_keys, size_t shortcut_bytes, BfGroups **out,
							  BfError *err) BF_MUST_CHECK;
/* ids[i] = the group of row i, for the rows whose bits are set; others stay or become 0. */
extern BfStatus bf_groups_find(BfGroups *g, const BfLane *const *keys, const uint64_t *rows,
							   int32_t n, uint32_t *ids, BfError *err) BF_MUST_CHECK;
/* The same where only the groups matter, not whose they are; `scratch` is as large as ids. Some
 * may be there only once they are settled, which can number all anew, in the order of an INT key.
 */
extern BfStatus bf_groups_add(BfGroups *g, const BfLane *const *keys, const uint64_t *rows,
							  int32_t n, uint32_t *scratch, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_groups_settle(BfGroups *g, BfError *err) BF_MUST_CHECK;
/*
 * Makes a group of each run of equal keys, without looking any up, so one key may get several. It
 * makes none if the runs are short. There must be no groups before, and the next batch needs
 * bf_groups_empty(). `ids` is as for bf_groups_find(), or NULL.
 */
extern BfStatus bf_groups_of_runs(BfGroups *g, const BfLane *const *keys, const uint64_t *rows,
								  int32_t n, uint32_t *ids, BfError *err) BF_MUST_CHECK;
/* Adds those of `from` that can be had without settling it, and takes them out there. */
extern BfStatus bf_groups_take_unsettled(BfGroups *g, BfGroups *from, uint32_t *scratch,
										 BfError *err) BF_MUST_CHECK;
extern uint32_t bf_groups_count(const BfGroups *g);
/* Forgets the groups, but keeps the memory. */
extern void bf_groups_empty(BfGroups *g);
/* Has the last batch needed a hash table? */
extern bool bf_groups_hashes(const BfGroups *g);
/* The rows of the last batch that were not looked up, because they continued a run of one key. */
extern int32_t bf_groups_repeats(const BfGroups *g);
/* Memory that goes with the arena, but that it does not count, or that settling will take. */
extern size_t bf_groups_bytes(const BfGroups *g);
extern BfCell bf_groups_key(const BfGroups *g, uint32_t group, int32_t key);
/* The same of n groups. */
extern BfLane
bf_groups_lane(const BfGroups *g, int32_t key, uint32_t first, int32_t n, BfLaneRoom *room);

#endif
