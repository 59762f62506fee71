/*
 * pg/scan/source/record_checks.h: checks of a record's row that need the server.
 *
 * The decoder knows the types of the lake. Whether a value fits varchar(3), an enum or a domain is
 * decided here, while the record can still be treated as a bad one. A topic that feeds a lake table
 * is also checked against NOT NULL and CHECK: the planner trusts them, and ingest would fail on
 * them.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_RECORD_CHECKS_H
#define BIFANG_PG_SCAN_SOURCE_RECORD_CHECKS_H

#include "postgres.h"

#include "exec/value/decode.h"
#include "pg/scan/read/scan.h"

/* Makes the checks for the scan's open task, in its memory context; NULL: there is nothing to
 * check. Only the backend may run them. While `ingesting`, a row that is bad and not tolerated
 * raises an error with its offset.
 */
extern BfValueJudge *
bifang_record_checks_new(const BifangScan *s, const BfValueSpec *spec, bool ingesting);

#endif
