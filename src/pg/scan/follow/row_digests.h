/*
 * pg/scan/follow/row_digests.h: the marks of rows of a data file.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_ROW_DIGESTS_H
#define BIFANG_PG_SCAN_FOLLOW_ROW_DIGESTS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "exec/row_digest/record.h"
#include "pg/catalog/cache.h"

/* By the primary key if the table has one, and else by values. */
extern BfMarkScheme bifang_mark_scheme(int64 table_id, const BfSchema *schema, Snapshot snap);
/* A record with values and without marks, for a file of the lake. It has row ids in place of values
 * where the file's are final. */
extern BfMarkRecord bifang_mark_record(const BifangLake *lake, const BfMarkScheme *scheme,
									   const BfIceDataFile *f, int64 seen);
/* Applies no deletes. With `shares`, all backends keep the result in the predicate cache. */
extern BfStatus
bifang_marks_of_file(BfArena *a, const BfIceTable *t, const BfIceDataFile *f, BfMarking what,
					 bool shares, BfMarks *out, BfError *err) BF_MUST_CHECK;
/* Leaves out the marks of these rows. */
extern void bifang_marks_remove(BfMarks *marks, const BfRows *rows);

#endif
