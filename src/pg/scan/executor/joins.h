/*
 * pg/scan/executor/joins.h: what the joins of a plan tell the scans below them.
 *
 * A hash join drops rows whose key is not in its table: the scan that the key comes from can do so
 * first (sieve.h). And where one input of inner joins has no row, the others need not be read: each
 * scan first looks whether the cheapest filtered one has any (node.h).
 *
 * A node does not know its parents, so this is found out when the executor has set up all of them.
 */
#ifndef BIFANG_PG_SCAN_JOINS_H
#define BIFANG_PG_SCAN_JOINS_H

/* Once, when the library is loaded. */
extern void bifang_joins_init(void);
/* The plan that is being set up has a scan of ours; others are not looked at. */
extern void bifang_joins_note_scan(void);

#endif
