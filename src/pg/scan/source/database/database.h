/*
 * pg/scan/source/database/database.h: another PostgreSQL server, which mirrors follow.
 *
 * It is a source type only for its options. No table of it is scanned.
 */
#ifndef BIFANG_PG_SCAN_DATABASE_DATABASE_H
#define BIFANG_PG_SCAN_DATABASE_DATABASE_H

#include "pg/scan/read/kind.h"

extern const BifangKind bifang_kind_database;

#endif
