/*
 * pg/maintain/write_rules.h: what every write is handed by whoever begins it.
 *
 * The rules are here because the check of the lag is the highest of their parts.
 */
#ifndef BIFANG_PG_MAINTAIN_WRITE_RULES_H
#define BIFANG_PG_MAINTAIN_WRITE_RULES_H

#include "postgres.h"

#include "pg/table/write/modify.h"

extern const BifangWriteRules bifang_user_writes;
/* The same for a mirror's own changes, which the option read_only does not refuse. */
extern const BifangWriteRules bifang_mirror_writes;

#endif
