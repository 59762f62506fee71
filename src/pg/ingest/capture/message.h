/*
 * pg/ingest/capture/message.h: the server's wrappers for the messages of mirror/pgoutput.h. The
 * readers raise errors, and the writers take Datums.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_MESSAGE_H
#define BIFANG_PG_INGEST_CAPTURE_MESSAGE_H

#include "postgres.h"

#include "access/tupdesc.h"
#include "lib/stringinfo.h"

#include "mirror/pgoutput.h"

/* Raises the error of a failed call of mirror/pgoutput.h; a malformed message gives 08P01. */
extern void bifang_message_check(BfStatus status, const BfError *err);

/* Returns the OID of the message's table, or of the partition for a partition ('P') message. */
extern Oid bifang_message_leaf(StringInfo message);
/* Decodes the column layout in a Relation ('R') or partition ('P') message. */
extern BfPgLayout *bifang_message_layout(StringInfo message);
/*
 * Decodes an Insert, Update or Delete message, and raises unless its rows have `n` columns. This
 * writes zero bytes into the message.
 */
extern void bifang_message_change(StringInfo message, int n, bool is_local, BfPgChange *change);

extern void bifang_message_begin(StringInfo message, char kind, Oid relid);
/* Appends a local column's value: as a Datum for a built-in type, and otherwise as text. */
extern void bifang_message_add_value(StringInfo message, Form_pg_attribute att, Datum value);
extern void bifang_message_add_text(StringInfo message, Oid typid, Datum value);

#endif
