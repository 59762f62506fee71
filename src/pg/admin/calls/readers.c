/*
 * pg/admin/calls/readers.c: bifang.consume() and bifang.read_point(), which like a query refuse a
 * mirror that is known to differ. They check the caller's privileges first.
 */
#include "postgres.h"

#include "fmgr.h"

#include "pg/ingest/feed/feed.h"
#include "pg/ingest/mirrors.h"
#include "pg/scan/source/readers.h"

PG_FUNCTION_INFO_V1(bifang_consume);
PG_FUNCTION_INFO_V1(bifang_read_point);

Datum
bifang_consume(PG_FUNCTION_ARGS)
{
	const Oid relid = bifang_consume_changes(fcinfo);

	bifang_mirror_check_load(relid);
	bifang_feeds_check_load(relid);
	return (Datum) 0;
}

Datum
bifang_read_point(PG_FUNCTION_ARGS)
{
	const Datum row = bifang_read_point_row(fcinfo);

	bifang_mirror_check_load(PG_GETARG_OID(0));
	bifang_feeds_check_load(PG_GETARG_OID(0));
	return row;
}
