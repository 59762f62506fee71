/*
 * pg/maintain/lag.h: how far the lake may be behind what was inserted.
 */
#ifndef BIFANG_PG_LAKE_LAG_H
#define BIFANG_PG_LAKE_LAG_H

#include "postgres.h"

#include "pg/table/write/modify.h"
#include "lake/policy/policy.h"

/* What the table's options say, where they don't the settings. NULL: the settings alone. */
extern void bifang_lag_limits(const BifangOptions *o, BfLagLimits *out);
/* What is too much, for messages; palloc'd. */
extern char *bifang_lag_text(const BfBacklogPart *uncommitted, BfLagOver over);
/* For BifangWriteRules.before_rows: warns, waits or raises if the lake is too far behind. */
extern void bifang_lag_check(Oid relid, const BifangTable *t);
/* write_rules.c: what each write is handed by whoever begins it, with that check. The option
 * read_only does not refuse a mirror's own changes. */
extern const BifangWriteRules bifang_user_writes;
extern const BifangWriteRules bifang_mirror_writes;

/* For a foreign table that was just created: a NOTICE, once in a session, if no worker will look
 * after it. */
extern void bifang_lag_tell_of_no_worker(const BifangOptions *o);

/* How many more background workers max_worker_processes allows. */
extern int bifang_free_worker_slots(void);

#endif
