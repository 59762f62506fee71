/*
 * pg/catalog/travel.h: the settings of time travel, and who may read by them.
 *
 * Any role can set bifang.as_of_snapshot, as_of_timestamp, ref and changes_since, and they also
 * reach the scans inside functions, triggers, views and policies. So they move only the tables that
 * the session's own role owns, and a scan of any other table fails. A role whose code has set
 * one of them must own the table too. Maintenance runs any role's code in a superuser's session, so
 * nothing travels in a security-restricted operation.
 */
#ifndef BIFANG_PG_CATALOG_TRAVEL_H
#define BIFANG_PG_CATALOG_TRAVEL_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/server/setters.h"

/* The values of the settings; NULL where one is empty. */
typedef struct BifangTravel
{
	const char *snapshot;
	const char *timestamp;
	const char *ref;
	const char *changes_since;
	BifangSetters setters;
} BifangTravel;

/* True if one of the settings is on. They count as off for pg_dump, which dumps the present. */
extern bool bifang_travel_is_on(void);
/* Returns the settings that apply to a lake table. None does if its own options select a state. */
extern BifangTravel bifang_travel_of(const BifangOptions *o);

/* True if the settings select an earlier state, and not only changes. */
static inline bool
bifang_travel_is_past(BifangTravel travel)
{
	return travel.snapshot != NULL || travel.timestamp != NULL || travel.ref != NULL;
}

/* Makes the options keep the settings' present values, so that a cursor has one state. */
extern void bifang_travel_keep(BifangOptions *o);
/* Makes the options disregard the settings. */
extern void bifang_travel_ignore(BifangOptions *o);

/* The partition whose earlier rows are being compared with its bounds, as its owner. It may travel
 * in that security-restricted operation. */
extern Oid bifang_travel_checked_partition;

/* True if both the session's own role and the current one have the table owner's privileges. */
extern bool bifang_travel_is_owner(Oid relid);
/* Raises unless the settings may move the table, and the table's option time_travel is on. */
extern void bifang_travel_check_allowed(const BifangOptions *o);

/* What the running statement, and those that have called it, do with the rows that they read. */
typedef enum BifangRowUse
{
	BIFANG_ROWS_RETURNED,
	BIFANG_ROWS_WRITTEN,
	BIFANG_ROWS_MATERIALIZED /* by REFRESH MATERIALIZED VIEW */
} BifangRowUse;

extern BifangRowUse bifang_row_use;

/*
 * Raises if the rows that the settings select would be stored, or would decide in a trigger. Only
 * a statement may write changes (`is_changes`), which is how a rollup follows its table.
 */
extern void bifang_travel_check_use(const BifangOptions *o, bool is_changes);

#endif
