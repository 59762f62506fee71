/*
 * pg/scan/read/unit.h: what kinds of tables share when they open a unit (kind.h, open_unit).
 *
 *   projection -> bifang_scan_filter -> bf_filter_projection -> a reader of the core
 *              -> bifang_scan_read_through -> s->reader
 *
 * or, of files, bifang_scan_row_filter and bifang_scan_read_file. Where a scan runs
 * again, what it decoded before may be there still (read/keep/keep.h): bifang_scan_keep says what
 * the rows of the unit depend on, bifang_scan_read_again may have them all.
 */
#ifndef BIFANG_PG_SCAN_UNIT_H
#define BIFANG_PG_SCAN_UNIT_H

#include "postgres.h"

#include "log/ledger/live.h"
#include "pg/scan/read/state.h"
#include "read/readers/ledger_columns.h"

/* Which rows count of a unit whose reader gives whole batches; `deletes` may be NULL. The reader is
 * opened for the filter's projection, and read through it. */
extern BfFilter *bifang_scan_filter(BifangScan *s, BfArena *a, const BfProjection *projection,
									int32 n_fields, BfDeletes *deletes);
/* The unit's rows are those of its path, its ranges and these bytes: what was kept of them counts,
 * and what is read from now on will be. Before anything of the unit is opened. */
extern void bifang_scan_keep(BifangScan *s, const BfScanUnit *u, const void *more, size_t n);
/* Makes s->reader of what is kept, unless something is missing. */
extern bool bifang_scan_read_again(BifangScan *s, BfArena *a, BfFilter *f);
/* The same for readers that filter themselves. */
extern bool
bifang_scan_read_row_groups_again(BifangScan *s, BfArena *a, const BfProjection *projection,
								  const BfRowFilter *what);
extern void bifang_scan_read_through(BifangScan *s, BfArena *a, BfFilter *f, BfReader *below);
/* The same for readers that filter themselves: facts about rows are no columns of theirs, n_fields
 * are. */
extern BfRowFilter bifang_scan_row_filter(BifangScan *s, BfArena *a, const BfPred *pred,
										  int32 n_fields, BfDeletes *deletes);
/* The reader of the unit's split of a file. Of `read` the caller sets the projection, the filter,
 * and perhaps the constants and the declared columns. */
extern void bifang_scan_read_file(BifangScan *s, BfArena *a, const BfScanUnit *u,
								  const BfOpenFile *file, BfFileRead read);
/* Are ledgers asked for some values of their key? */
extern bool bifang_scan_by_key(const BifangScan *s);
/* Is that cheaper than to keep them whole for the runs to come? */
extern bool bifang_scan_stays_by_key(const BifangScan *s);

typedef struct BifangLedgerAccess
{
	const BfLogTail *tail; /* may be NULL */
	BfColumnCache columns; /* without a file: the column cache is not used */
	bool exact;			   /* an index has chosen the entries, and no other index is asked */
} BifangLedgerAccess;

/* The reader of a unit of a ledger, live or offloaded, through the filter. */
extern void bifang_scan_read_ledger(BifangScan *s, BfArena *a, const BfScanUnit *u, BfFilter *f,
									const BifangLedgerAccess *access);
/* The number of a column where all tables have the same, which `what` has; raises when it has none
 * of the name. */
extern int32 bifang_scan_fixed_column(const BfSchema *schema, const char *what, const char *name);
/* The pushed clauses and the keys of joins, over the columns that are known now. NULL: all rows. */
extern const BfPred *bifang_scan_pred(BifangScan *s, BfArena *a);
/* A BifangPushColumnOf over the scan. */
extern bool bifang_scan_push_column(void *arg, AttrNumber attnum, BifangPushColumn *out);
/* What the table's options do to the column's values; field and type are left to the caller. */
extern BifangPushColumn bifang_scan_push_policy(const BifangScan *s, const BifangColumn *c);

/* The table's schema, or a unit's with a field for each vector, without members of structs that
 * nobody wants. */
extern const BfSchema *bifang_scan_narrow_schema(const BifangScan *s, const BfSchema *all);

#endif
