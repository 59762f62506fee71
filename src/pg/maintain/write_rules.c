/*
 * pg/maintain/write_rules.c: what every write is handed by whoever begins it.
 *
 * The rules are here because the check of the lag is the highest of their parts.
 */
#include "pg/maintain/lag.h"

#include "pg/dml/writes.h"

const BifangWriteRules bifang_user_writes = {bifang_keys_new_guard, bifang_load_new,
											 bifang_lag_check};

const BifangWriteRules bifang_mirror_writes = {bifang_keys_new_guard, bifang_load_new,
											   bifang_lag_check, .for_mirror = true};
