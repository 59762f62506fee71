/*
 * pg/scan/source/records.h: what kinds share whose rows are the records of a log.
 *
 * A log has columns of its own, one of which is the record's value and one its time. The table's
 * other columns are members of the value (values.h). The kind makes a reader of the log's columns,
 * and here it gets all that stands on top of it:
 *
 *   log's reader -> decoder of values -> filter -> what is kept for rescans
 */
#ifndef BIFANG_PG_SCAN_RECORDS_H
#define BIFANG_PG_SCAN_RECORDS_H

#include "postgres.h"

#include "read/value/decode.h"
#include "pg/scan/read/scan.h"
#include "pg/scan/source/values.h"

/* A work list's `own`. */
typedef struct BifangRecords
{
	const BifangLogColumns *log;
	BfValueSpec *values;
	BfSchema time_as_number;
	Oid relid;
	const void *fetched; /* the kind's own: records that it has at hand; may be NULL */
} BifangRecords;

/* Says w->own and w->schema; `log` is kept. */
extern void
bifang_records_describe(BifangWorklist *w, const BifangOptions *o, const BifangLogColumns *log);
/* Makes the scan count with the schema ids that a feed's ingests have assumed (BfValueSeen). */
extern void bifang_records_continue(const BifangWorklist *w, const int64 *schema_ids);
/* A kind's `column`. */
extern int32 bifang_records_column(const BifangWorklist *w, const char *relname, int32 field_id,
								   const char *name);

/* The times that the predicate leaves of a unit, in milliseconds and inclusive; the least and the
 * greatest int64 where there is no bound. */
extern void
bifang_records_times(const BifangScan *s, const BfScanUnit *u, int64 *first_ms, int64 *last_ms);

/* A reader of those fields of the log, as bf_value_decoder_over wants it. */
typedef BfReader *(*BifangRecordsOpen)(BifangScan *s, BfArena *a, const BfProjection *fields,
									   const void *arg);
/* The rest of a kind's open_unit, behind bifang_scan_keep. `open` is not called where all is kept.
 */
extern void bifang_records_read(BifangScan *s, BfArena *a, BifangRecordsOpen open, const void *arg);

/* record_checks.c */

/* Makes the checks for the scan's open task, in its memory context; NULL: there is nothing to
 * check. Only the backend may run them. While `ingesting`, a row that is bad and not tolerated
 * raises an error with its offset.
 */
extern BfValueJudge *
bifang_record_checks_new(const BifangScan *s, const BfValueSpec *spec, bool ingesting);
/* The same for a CSV or JSON file, whose fields are the table's columns. */
extern BfValueJudge *bifang_file_checks_new(const BifangScan *s, const BfFlatTable *table);

#endif
