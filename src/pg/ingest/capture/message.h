/*
 * pg/ingest/capture/message.h: changes in the form of pgoutput's protocol, version 1.
 *
 *   'R' relid:4 schema\0 name\0 identity:1 n:2 { flags:1 name\0 type:4 typmod:4 }
 *   'I' relid:4 'N' row
 *   'U' relid:4 [ 'K' row | 'O' row ] 'N' row         K: the old key; O: the whole old row
 *   'D' relid:4 ( 'K' row | 'O' row )
 *   row = n:2 { 'n' | 'u' | 't' length:4 text | 'd' length:4 bytes | 'x' }
 *
 * https://www.postgresql.org/docs/current/protocol-logicalrep-message-formats.html specifies them,
 * except for 'd' and 'x'. A 'd' is a Datum of a built-in type, which only a source in this database
 * gives. These two messages are our own:
 *
 *   'T' relid:4                the table was truncated
 *   'P' relid:4 partition:4    this partition has changes that come as changes of its root
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_MESSAGE_H
#define BIFANG_PG_INGEST_CAPTURE_MESSAGE_H

#include "postgres.h"

#include "access/tupdesc.h"
#include "lib/stringinfo.h"

typedef enum BifangValueKind
{
	BIFANG_VALUE_NULL = 'n',
	BIFANG_VALUE_UNCHANGED = 'u', /* a large value that an UPDATE has left alone */
	BIFANG_VALUE_TEXT = 't',
	BIFANG_VALUE_DATUM = 'd',
	BIFANG_VALUE_UNREADABLE = 'x' /* too large for a message, or not in this database's encoding */
} BifangValueKind;

typedef struct BifangValue
{
	BifangValueKind kind;
	int32 length;
	char *data; /* borrowed from the message; text ends with a zero byte */
} BifangValue;

typedef struct BfFileLayoutColumn
{
	const char *name;
	Oid typid;
	bool is_logged; /* it belongs to the replica identity */
} BfFileLayoutColumn;

/* The columns that the following changes of a table have. */
typedef struct BifangSourceColumns
{
	Oid relid;
	int n;
	BfFileLayoutColumn *columns;
} BifangSourceColumns;

typedef struct BifangRowChange
{
	char old_kind; /* 'K' or 'O'; 0: there is no old row */
	bool has_new;
	BifangValue *old; /* the caller's, each with room for the layout's columns */
	BifangValue *new;
} BifangRowChange;

/* The table that a message is about. */
extern Oid bifang_message_relid(const char *data, int length);
/* The partition that a 'P' names. */
extern Oid bifang_message_partition(StringInfo message);
extern BifangSourceColumns *bifang_message_layout(StringInfo message);
/* Raises unless the rows have `n` columns. It writes zero bytes into the message. */
extern void
bifang_message_change(StringInfo message, int n, bool is_local, BifangRowChange *change);

extern void bifang_message_begin(StringInfo message, char kind, Oid relid);
/* A value of a column of this database, as 'd' or 't'. */
extern void bifang_message_add_value(StringInfo message, Form_pg_attribute att, Datum value);
extern void bifang_message_add_text(StringInfo message, Oid typid, Datum value);
/* The value of a 'd', palloc'd if it needs that. */
extern Datum bifang_value_datum(const BifangValue *v, bool by_value);

#endif
