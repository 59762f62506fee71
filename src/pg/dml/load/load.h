/*
 * pg/dml/load/load.h: large writes that go straight to Parquet. README.md has the design.
 */
#ifndef BIFANG_PG_DML_LOAD_LOAD_H
#define BIFANG_PG_DML_LOAD_LOAD_H

#include "pg/table/write/modify.h"

/* For BifangWriteRules.new_load. */
extern BifangLoad *bifang_load_new(const BifangLoadSpec *spec);

#endif
