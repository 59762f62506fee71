/*
 * pg/maintain/write_rules.c: see write_rules.h.
 */
#include "pg/maintain/write_rules.h"

#include "pg/dml/keys/unique.h"
#include "pg/dml/load/load.h"
#include "pg/maintain/lag.h"

const BifangWriteRules bifang_user_writes = {bifang_keys_new_guard, bifang_load_new,
											 bifang_lag_check};

const BifangWriteRules bifang_mirror_writes = {bifang_keys_new_guard, bifang_load_new,
											   bifang_lag_check, .for_mirror = true};
