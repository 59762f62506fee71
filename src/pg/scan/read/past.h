/*
 * pg/scan/read/past.h: a statement that travels by a setting reads one true state, or fails.
 *
 * Each scan finds its own table's snapshot. This module checks what no scan can see:
 *
 *   - Every table below a parent must travel. A heap partition has only its present rows.
 *   - A parent must have had its present partitions at the wanted time.
 *   - A table without a snapshot at that time is empty, but only beside one that had a snapshot.
 *   - A partition's earlier rows must lie within its present bounds, by which PostgreSQL prunes,
 *     orders and joins partitions.
 *   - Tables are flushed one by one. No table may lack a change that is older than the snapshot of
 *     another table, or the statement could see half of a transaction. A table whose history does
 *     not tell counts as lacking one.
 */
#ifndef BIFANG_PG_SCAN_READ_PAST_H
#define BIFANG_PG_SCAN_READ_PAST_H

#include "postgres.h"

#include "executor/execdesc.h"

#include "pg/catalog/travel.h"

/*
 * Raises if the settings of time travel would give a started query no true state of its tables.
 * Called for every statement of the session.
 */
extern void bifang_check_past(const QueryDesc *query);
/* Return whether a query, or a utility statement, stores what it reads. */
extern BifangRowUse bifang_row_use_of(const QueryDesc *query);
extern BifangRowUse bifang_row_use_of_utility(const Node *stmt);
/* Turns off time travel and constraint exclusion until the caller's GUC nesting level ends. */
extern void bifang_read_newest_rows(void);

#endif
