/*
 * pg/join/paths.h: the planner's hook for joins. It has pipelines chosen (choose.h), and adds paths
 * that return their rows (node.h).
 */
#ifndef BIFANG_PG_JOIN_PATHS_H
#define BIFANG_PG_JOIN_PATHS_H

/* Once, when the library is loaded. */
extern void bifang_join_init(void);

#endif
