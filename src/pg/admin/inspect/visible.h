/*
 * pg/admin/inspect/visible.h: how much of a lake table's metadata the functions show to a role.
 *
 * SELECT on a foreign table covers the columns of that foreign table, and the lake table may have
 * others. Their values also stand in partition tuples, in the directories that other engines name
 * after partitions, and in snapshot summaries.
 */
#ifndef BIFANG_PG_ADMIN_INSPECT_VISIBLE_H
#define BIFANG_PG_ADMIN_INSPECT_VISIBLE_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "inspect/rows.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/show.h"
#include "vec/type.h"

/* Does the current user have USAGE on the server? Then it can bind a table to every column. */
extern bool bifang_sees_all_columns(const BifangOptions *o);
/* Is the field with this id a column of the foreign table, or are all columns visible? */
extern bool bifang_sees_field(const BifangOptions *o, const BfSchema *schema, int32 id);

/* What a monitoring role sees in place of a message, which may quote a table's values. */
#define BIFANG_HIDDEN "(hidden)"
/* Runs `work` on a table. If the current user may monitor the table but not read it, `work` has the
 * owner's rights, the functions above show no path and no column, and an error keeps only its
 * SQLSTATE. */
extern void bifang_inspect(Oid relid, void (*work)(void *arg), void *arg);
/* Is `work` running for such a role? */
extern bool bifang_inspects_for_monitor(void);
/* bifang_show_each() under bifang_inspect(). */
extern Datum
bifang_inspect_each(FunctionCallInfo fcinfo, void (*show)(BifangShow *r, const BifangOptions *o));

/* The next columns, with paths as far as the caller may see them. */
extern void bifang_show_values(BifangShow *r, BfShownRow row);
/* The same as a whole row, unless there are no values. */
extern void bifang_show_row(BifangShow *r, BfShownRow row);

#endif
