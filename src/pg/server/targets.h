/*
 * pg/server/targets.h: which code of users does a table run for the rows that it is given?
 */
#ifndef BIFANG_PG_SERVER_TARGETS_H
#define BIFANG_PG_SERVER_TARGETS_H

#include "postgres.h"

/*
 * True if a write to the relation, or to one of its children, can change a setting before its last
 * row is computed: by a BEFORE or INSTEAD OF trigger, or by a volatile check. Takes no lock on
 * them.
 */
extern bool bifang_target_may_set_settings(Oid relid);

#endif
