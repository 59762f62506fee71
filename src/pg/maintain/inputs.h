/*
 * pg/maintain/inputs.h: the inputs of optimize (maintain/inputs.h), under the session's settings.
 */
#ifndef BIFANG_PG_MAINTAIN_INPUTS_H
#define BIFANG_PG_MAINTAIN_INPUTS_H

#include "postgres.h"

#include "lake/maintain/inputs.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/log/ledgers.h"

/* One portion (pg/maintain/portion.h), or the `whole` log. `ledgers` are the table's, by id. */
extern BfInputs
bifang_inputs_of_log(BfArena *a, const BifangLake *lake, const List *ledgers, bool whole);
/* A partition of which only files of the snapshot `fresh` would be read (-1 = none is) is left out:
 * they were just written. With `is_routine`, another engine's table keeps that engine's files. */
extern BfInputs bifang_inputs_of_files(BfArena *a, const BifangLake *lake, BfRewrite rewrite,
									   bool is_routine, int64 target_bytes, int64 fresh);

#endif
