/*
 * pg/scan/follow/note.h: the notes of a table's conflicts with its outside catalog.
 *
 * Whoever finds a conflict is about to fail, so the note is a file in the local copy's directory.
 * It is never removed, and says what it depends on.
 *
 *   metadata/_conflict.rows       change, lane, sequence number of the other engine's snapshot
 *   metadata/_conflict.catalog    the name of the local copy's base
 *
 * The second line of either is the reason. The first note keeps the table stopped after the traces
 * of the conflict have expired. Monitoring shows both.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_NOTE_H
#define BIFANG_PG_SCAN_FOLLOW_NOTE_H

#include "postgres.h"

#include "pg/catalog/changes/changes.h"

/* These two do nothing on a standby, and raise no error if the directory cannot be written. */
extern void bifang_note_rows(const BfIceTable *t, const BifangChange *c, int64 sequence_number,
							 const char *why);
extern void bifang_note_catalog(const BfIceTable *t, const char *why);

/* The reason of a noted conflict of one of these changes, unless main was set back to before the
 * other engine's snapshot. NULL = there is none. */
extern const char *bifang_noted_for(const BfIceTable *t, const List *changes);
/* The reason of any note that still holds for the local copy. */
extern const char *bifang_noted(const BfIceTable *t, int64 table_id, Snapshot snap);

#endif
