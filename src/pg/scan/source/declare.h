/*
 * pg/scan/source/declare.h: declaring the members of records as columns.
 */
#ifndef BIFANG_PG_SCAN_DECLARE_H
#define BIFANG_PG_SCAN_DECLARE_H

#include "postgres.h"

#include "pg/scan/read/import.h"

/*
 * Begins to import a table with the standard columns of a log, as bifang_import_begin does. With
 * the option "value", the members of the value's schemas become columns too. `topic` is UTF-8, or
 * NULL.
 */
extern bool bifang_records_import_begin(BifangImport *im, const char *table, const char *topic,
										const BfSchema *usual);

#endif
