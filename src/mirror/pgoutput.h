/*
 * mirror/pgoutput.h: the messages of PostgreSQL's logical replication, as pgoutput's protocol
 * version 1 has them. Numbers are big-endian.
 *
 *   'R' relid:4 schema\0 name\0 identity:1 n:2 { flags:1 name\0 type:4 typmod:4 }     a layout
 *   'I' relid:4 'N' row
 *   'U' relid:4 [ 'K' row | 'O' row ] 'N' row         K: the old key; O: the whole old row
 *   'D' relid:4 ( 'K' row | 'O' row )
 *   row = n:2 { 'n' | 'u' | 't' length:4 text | 'd' length:4 bytes | 'x' }
 *
 * https://www.postgresql.org/docs/current/protocol-logicalrep-message-formats.html specifies them,
 * except for 'd' and 'x'. A 'd' is a Datum of a built-in type, which only a source in the same
 * database gives. These two messages are our own:
 *
 *   'T' relid:4                         the table was truncated
 *   'P' relid:4 partition:4 [ layout ]  this partition's changes come as its root's, or not at all
 *
 * A replication connection sends frames:
 *
 *   'k' end:8 time:8 wants_reply:1
 *   'w' start:8 end:8 time:8 and one of
 *       'B' lsn:8 time:8 xid:4            'C' flags:1 lsn:8 end:8 time:8
 *       'T' n:4 flags:1 { relid:4 }       'R', 'I', 'U' or 'D' as above
 *
 * It gets this one as a status:
 *
 *   'r' written:8 flushed:8 applied:8 time:8 wants_reply:1
 *
 * Every function fails with BF_ERR_CORRUPT for a malformed message.
 */
#ifndef BF_MIRROR_PGOUTPUT_H
#define BF_MIRROR_PGOUTPUT_H

#include "base/bytes.h"

#define BF_PGOUTPUT_HEAD_BYTES 5 /* size of a message's kind byte and table OID */
#define BF_PGOUTPUT_STATUS_BYTES 34

typedef enum BfPgValueKind
{
	BF_PG_VALUE_NULL = 'n',
	BF_PG_VALUE_UNCHANGED = 'u', /* a TOASTed value that an UPDATE has not changed */
	BF_PG_VALUE_TEXT = 't',
	BF_PG_VALUE_DATUM = 'd',
	/* a value too large for a message, or invalid in the reader's encoding */
	BF_PG_VALUE_UNREADABLE = 'x'
} BfPgValueKind;

typedef struct BfPgValue
{
	BfPgValueKind kind;
	int32_t length;
	char *data; /* the value's bytes, borrowed from the message; text ends with a zero byte */
} BfPgValue;

typedef struct BfPgColumn
{
	const char *name;
	uint32_t typid;
	bool is_logged; /* the column belongs to the replica identity */
} BfPgColumn;

/* A decoded Relation ('R') message: the columns of the table's following changes. */
typedef struct BfPgLayout
{
	uint32_t relid;
	int32_t n;
	BfPgColumn *columns;
	const char *name; /* the table's name */
} BfPgLayout;

typedef struct BfPgChange
{
	char old_kind; /* 'K': `old` has the key; 'O': it has the whole row; 0: no old row */
	bool has_new;
	/* the old and new rows; the caller allocates both, with room for the layout's columns */
	BfPgValue *old;
	BfPgValue *new;
} BfPgChange;

/* Reads the OID of the table that a message is about. */
extern BfStatus bf_pgoutput_relid(BfView message, uint32_t *out, BfError *err) BF_MUST_CHECK;
/* Reads the partition's OID from a partition ('P') message. */
extern BfStatus bf_pgoutput_partition(BfView message, uint32_t *out, BfError *err) BF_MUST_CHECK;
/*
 * Reads the column layout from a partition ('P') message. The result has no columns if the
 * partition has no replica identity: such a partition accepts only inserts.
 */
extern BfStatus bf_pgoutput_partition_layout(BfArena *a, BfView message, BfPgLayout *out,
											 BfError *err) BF_MUST_CHECK;
/* Decodes a Relation ('R') message. The names are copied into the arena. */
extern BfStatus
bf_pgoutput_layout(BfArena *a, BfView message, BfPgLayout *out, BfError *err) BF_MUST_CHECK;
/*
 * Decodes an Insert, Update or Delete message whose rows have `n` columns. It writes a zero byte
 * behind each text, so the message needs one spare byte at its end, and can be read only once.
 */
extern BfStatus bf_pgoutput_change(char *message, uint32_t length, int32_t n, bool allows_datums,
								   BfPgChange *out, BfError *err) BF_MUST_CHECK;

/* ---- frames ---- */

/* A decoded frame of the replication protocol. */
typedef struct BfPgFrame
{
	/* 'k' for a keepalive, or the kind of the message in a 'w' frame; 0: skip the frame */
	char kind;
	/*
	 * A WAL position: the end of the decoded WAL in a keepalive, the start of the commit record in
	 * Begin, and the end of that record in Commit.
	 */
	uint64_t lsn;
	int64_t time;	  /* the commit time, in Begin and Commit */
	uint32_t xid;	  /* the transaction's id, in Begin */
	bool wants_reply; /* a keepalive asks for a status update */
	uint32_t relid;	  /* the table's OID, in Relation, Insert, Update and Delete */
	/* the whole 'R', 'I', 'U' or 'D' message; in Truncate, the 4-byte OIDs of the tables */
	BfView body;
} BfPgFrame;

extern BfStatus bf_pgoutput_frame(BfView bytes, BfPgFrame *out, BfError *err) BF_MUST_CHECK;
/* Encodes a standby status update. `applied` is also sent as the written position. */
extern void bf_pgoutput_status(uint64_t applied, uint64_t flushed, int64_t time, bool wants_reply,
							   uint8_t out[BF_PGOUTPUT_STATUS_BYTES]);

/* ---- iterating over a message's strings, to convert their encoding ---- */

/*
 * An iterator over the names and text values in an 'R', 'I', 'U' or 'D' message. Initialize it with
 * only `message` set.
 */
typedef struct BfPgTexts
{
	BfView message;
	uint32_t offset;
	int32_t n_names;	  /* number of names returned so far */
	int32_t columns_left; /* unread columns of the layout, or of the current row */
} BfPgTexts;

typedef struct BfPgText
{
	BfView before; /* the bytes since the previous text, without this text's kind and length */
	enum
	{
		BF_PG_TEXT_END, /* the message has no further text */
		BF_PG_TEXT_NAME,
		BF_PG_TEXT_VALUE
	} kind;
	BfView text; /* the name or value, without a terminating zero byte */
} BfPgText;

extern BfStatus bf_pgoutput_next_text(BfPgTexts *texts, BfPgText *out, BfError *err) BF_MUST_CHECK;

/* ---- rows of COPY ---- */

static inline size_t
bf_pgoutput_copy_room(int32_t n, BfView line)
{
	return line.len + ((size_t) n + 2) * BF_PGOUTPUT_HEAD_BYTES;
}

/*
 * Converts a line of COPY's text format, without its line feed, into an Insert message with `n`
 * values. Missing fields are empty. `out` has bf_pgoutput_copy_room() bytes. Returns the message's
 * length.
 */
extern size_t bf_pgoutput_from_copy(uint32_t relid, int32_t n, BfView line, uint8_t *out);

#endif
