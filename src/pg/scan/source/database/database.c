/*
 * pg/scan/source/database/database.c: see database.h.
 */
#include "pg/scan/source/database/database.h"

#include "pg/scan/read/import.h"

static void
refuse_import(BifangImport *im)
{
	bifang_options_refuse_database(&im->options);
}

const BifangKind bifang_kind_database = {
	.format = {.name = "postgres", .is = "a PostgreSQL server to mirror", .database = true},
	.import = refuse_import,
};
