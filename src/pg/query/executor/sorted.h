/*
 * pg/query/executor/sorted.h: ORDER BY without sorting, where the rows are stored in that order.
 *
 *   Custom Scan (Stored Order)
 *     Sort                       passed by, if the order is proved
 *       Foreign Scan
 *
 * What files say of their order is no proof, logs say nothing, and a plan outlives both. So the
 * column itself is read first, which costs a small part of a sort and stops at the first row out of
 * place. If each unit is in order and no two overlap, the scan reads them one after the other.
 * For columns that are INT in lanes and have no NULL, and that ANALYZE has found in order.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_SORTED_H
#define BIFANG_PG_QUERY_EXECUTOR_SORTED_H

/* Once, when the library is loaded. */
extern void bifang_sorted_init(void);

#endif
