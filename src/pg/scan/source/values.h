/*
 * pg/scan/source/values.h: which columns of a foreign table over a log are parts of its records'
 * values.
 */
#ifndef BIFANG_PG_SCAN_VALUES_H
#define BIFANG_PG_SCAN_VALUES_H

#include "postgres.h"

#include "exec/value/decode.h"
#include "pg/catalog/options.h"

/* The value as it is stored, whatever column value makes of it. */
#define BIFANG_VALUE_BYTES_COLUMN "value_bytes"

/* Palloc'd. Where values are bytes its schema is the log's. */
extern BfValueSpec *
bifang_values_spec(const BifangOptions *o, const BfSchema *log, int32 value_field);
/* The field that a column of this name reads; -1: it is for the log to say. */
extern int32 bifang_values_column(const BfValueSpec *spec, const char *name);

#endif
