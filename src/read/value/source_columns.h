/*
 * read/value/source_columns.h: finds the columns that the source of change events has dropped.
 *
 * Debezium sends no event for DROP COLUMN. Its rows have all columns, also the NULL ones, so a row
 * that lacks a member of an earlier row shows the drop. Rows from before an ADD lack it too, and
 * may be read later, from another partition or because the connector has sent them again. So the
 * order is that of the source's own times.
 *
 *   has ... lacks           the feed stops until the lake table drops the column too
 *   has ... lacks ... has   the source has added the name again. If that was before the lake
 *                           table's DROP, the feed would ignore the new values, so it stops
 *   taken ... has           a column with the dropped one's name has read an event from before
 *                           its own ADD, so it would get the dropped column's values
 */
#ifndef BF_READ_VALUE_SOURCE_COLUMNS_H
#define BF_READ_VALUE_SOURCE_COLUMNS_H

#include "read/value/decode.h"
#include "read/value/ingest_offsets.h"

/* The id of a lake table's column in BfIngestPast. `dropped_ms` is the time of its DROP, or else 0.
 * An id is never 0, and is the same in every release. */
extern uint32_t bf_source_column_id(const char *name, int64_t dropped_ms);

/* The columns that one pass over a topic watches. */
typedef struct BfColumnWatch
{
	const BfValueSpec *spec; /* borrowed */
	int32_t n;
	BfWatchedColumn *columns;
	int32_t *states;	   /* by column: the index of its BfEventMember */
	BfEventPlace *taken;   /* by column: the first event of this pass with BF_MEMBER_TAKEN */
	int32_t bad_partition; /* of the record that an error names */
} BfColumnWatch;

/* Takes from `past` what earlier events have shown of the spec's columns. */
extern BfStatus bf_column_watch_begin(BfArena *a, const BfValueSpec *spec, const BfIngestPast *past,
									  BfColumnWatch *out, BfError *err) BF_MUST_CHECK;
/* `states` are the bytes behind the change. Fails with BF_ERR_VALUE if the feed must stop. */
extern BfStatus bf_column_watch_note(BfColumnWatch *w, int32_t partition, const BfEvent *change,
									 const uint8_t *states, BfError *err) BF_MUST_CHECK;

#endif
