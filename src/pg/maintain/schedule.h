/*
 * pg/maintain/schedule.h: the schedule that options and settings ask of a table's maintenance.
 */
#ifndef BIFANG_PG_MAINTAIN_SCHEDULE_H
#define BIFANG_PG_MAINTAIN_SCHEDULE_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "policy/policy.h"

/* With NULL, that of the settings alone. */
extern void bifang_limits_of(const BifangOptions *o, BfPolicyLimits *l);

#endif
