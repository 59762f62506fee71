/*
 * pg/admin/inspect/internal.h: private declarations of the functions that inspect tables and
 * servers.
 */
#ifndef BIFANG_PG_ADMIN_INSPECT_INTERNAL_H
#define BIFANG_PG_ADMIN_INSPECT_INTERNAL_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "lake/inspect/rows.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/show.h"
#include "store/access_check.h"
#include "vec/type.h"

/* Shows a row for each consumer of the table. */
extern void bifang_show_consumers(BifangShow *r, const BifangOptions *o);

/* Short timeouts for servers that do not answer. See short_timeout.c. */
extern bool bifang_server_is_unresponsive(Oid serverid);
/*
 * Marks a server as unresponsive for this statement, if a failed request that started at `began`
 * took more than `wait_ms`.
 */
extern void bifang_note_if_unresponsive(Oid serverid, TimestampTz began, int wait_ms);

/*
 * Runs `work` in a subtransaction, with a short store_timeout. Returns NULL, or the reason why it
 * failed or was skipped.
 */
extern const char *
bifang_attempt_with_short_timeout(Oid serverid, void (*work)(void *arg), void *arg);

/* The columns and paths that a role may see. See visible.c. */

/*
 * True if the user may see all columns of the lake table. USAGE on the server allows that, since it
 * lets the user bind a table to every column; a table at a location needs pg_read_server_files.
 */
extern bool bifang_sees_all_columns(const BifangOptions *o);
/* True if the user may see this field: the foreign table has it, or all columns are visible. */
extern bool bifang_sees_field(const BifangOptions *o, const BfSchema *schema, int32 id);

/* The text shown to a monitoring role in place of a message, which may quote a table's values. */
#define BIFANG_HIDDEN "(hidden)"
/*
 * Runs `work` on a table. If the current user may monitor the table but not read it, `work` has the
 * owner's rights, no path and no column is shown, and an error keeps only its SQLSTATE.
 */
extern void bifang_inspect(Oid relid, void (*work)(void *arg), void *arg);
/* True while bifang_inspect() runs for a role that may monitor the table but not read it. */
extern bool bifang_inspects_for_monitor(void);
/*
 * Implements a set-returning SQL function whose first argument is a table: `show` adds the result
 * rows. A role that may only monitor the table sees no paths or columns; see bifang_inspect().
 */
extern Datum
bifang_inspect_each(FunctionCallInfo fcinfo, void (*show)(BifangShow *r, const BifangOptions *o));

/*
 * Appends values to the current result row. Paths are shown only as far as the user may see them.
 */
extern void bifang_show_values(BifangShow *r, BfShownRow row);
/* Adds the values as a complete result row. Does nothing if there are none. */
extern void bifang_show_row(BifangShow *r, BfShownRow row);

/* The state and the steps of bifang.check_server(). See check_server*.c. */
typedef struct BifangServerCheck
{
	BifangShow rows;
	BifangOptions options; /* the options of the server being checked */
	const char *read_only; /* why write tests are skipped; NULL if they may run */
	const char *part;	   /* the component being checked, for the result's first column */
	/* the address being checked, for the second column; in the database's encoding */
	const char *target;

	/* A sample table loaded from the outside catalog, in UTF-8; `location` is NULL if none. */
	struct
	{
		const char *ns;
		const char *name;
		const char *location;
		const char *file; /* the table's metadata file; NULL if the catalog names none */
	} table;
	bool has_logged_in; /* at the directory that was tried last */
} BifangServerCheck;

/* These add a result row for a passed or skipped check. Texts are in the database's encoding. */
extern void bifang_step_passed(BifangServerCheck *t, BfAccessStep step, const char *remark);
extern void bifang_step_skipped(BifangServerCheck *t, BfAccessStep step, const char *why);
/* Adds a result row for a failed check. `hint`, or NULL, is used if the error has no hint. */
extern void bifang_step_failed(BifangServerCheck *t, BfAccessStep step, const ErrorData *error,
							   const char *hint);

extern void bifang_check_server_catalog(BifangServerCheck *t);
extern void bifang_check_server_stores(BifangServerCheck *t);

#endif
