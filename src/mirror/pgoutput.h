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

#define BF_PGOUTPUT_HEAD_BYTES 5 /* the kind and the table of a message */
#define BF_PGOUTPUT_STATUS_BYTES 34

typedef enum BfPgValueKind
{
	BF_PG_VALUE_NULL = 'n',
	BF_PG_VALUE_UNCHANGED = 'u', /* a large value that an UPDATE has left alone */
	BF_PG_VALUE_TEXT = 't',
	BF_PG_VALUE_DATUM = 'd',
	BF_PG_VALUE_UNREADABLE = 'x' /* too large for a message, or not in the reader's encoding */
} BfPgValueKind;

typedef struct BfPgValue
{
	BfPgValueKind kind;
	int32_t length;
	char *data; /* borrowed from the message; text ends with a zero byte */
} BfPgValue;

typedef struct BfPgColumn
{
	const char *name;
	uint32_t typid;
	bool is_logged; /* it belongs to the replica identity */
} BfPgColumn;

/* The columns that the following changes of a table have. */
typedef struct BfPgLayout
{
	uint32_t relid;
	int32_t n;
	BfPgColumn *columns;
	const char *name; /* the table's */
} BfPgLayout;

typedef struct BfPgChange
{
	char old_kind; /* 'K' or 'O'; 0: there is no old row */
	bool has_new;
	BfPgValue *old; /* the caller's, each with room for the layout's columns */
	BfPgValue *new;
} BfPgChange;

/* The table that a message is about. */
extern BfStatus bf_pgoutput_relid(BfView message, uint32_t *out, BfError *err) BF_MUST_CHECK;
/* The partition that a 'P' names. */
extern BfStatus bf_pgoutput_partition(BfView message, uint32_t *out, BfError *err) BF_MUST_CHECK;
/* The layout in a 'P', without columns if it logs none: such a partition takes only inserts. */
extern BfStatus bf_pgoutput_partition_layout(BfArena *a, BfView message, BfPgLayout *out,
											 BfError *err) BF_MUST_CHECK;
/* Reads an 'R'. The names are copied into the arena. */
extern BfStatus
bf_pgoutput_layout(BfArena *a, BfView message, BfPgLayout *out, BfError *err) BF_MUST_CHECK;
/* Reads an 'I', 'U' or 'D' whose rows have `n` columns. It writes a zero byte behind each text, so
 * the message needs one spare byte at its end, and can be read only once. */
extern BfStatus bf_pgoutput_change(char *message, uint32_t length, int32_t n, bool allows_datums,
								   BfPgChange *out, BfError *err) BF_MUST_CHECK;

/* ---- frames ---- */

typedef struct BfPgFrame
{
	char kind;	  /* 'k', or the kind of the message in a 'w'; 0: a frame to be skipped */
	uint64_t lsn; /* 'k': the server has decoded up to it; 'B', 'C': where the commit record begins,
					 ends */
	int64_t time; /* 'B', 'C': of the commit */
	uint32_t xid; /* 'B' */
	bool wants_reply; /* 'k' */
	uint32_t relid;	  /* 'R', 'I', 'U', 'D' */
	BfView body;	  /* of these four, the whole message; 'T': four bytes for each table */
} BfPgFrame;

extern BfStatus bf_pgoutput_frame(BfView bytes, BfPgFrame *out, BfError *err) BF_MUST_CHECK;
/* Writes a status in which `applied` is also the written position. */
extern void bf_pgoutput_status(uint64_t applied, uint64_t flushed, int64_t time, bool wants_reply,
							   uint8_t out[BF_PGOUTPUT_STATUS_BYTES]);

/* ---- the texts of a message, for a change of encoding ---- */

/* An iterator. It begins with only `message` set, which is an 'R', 'I', 'U' or 'D'. */
typedef struct BfPgTexts
{
	BfView message;
	uint32_t offset;
	int32_t n_names;	  /* that have been returned */
	int32_t columns_left; /* of the layout, or of the current row */
} BfPgTexts;

typedef struct BfPgText
{
	BfView before; /* the bytes since the last text, without the kind and length of this one */
	enum
	{
		BF_PG_TEXT_END, /* the message has no further text */
		BF_PG_TEXT_NAME,
		BF_PG_TEXT_VALUE
	} kind;
	BfView text; /* a name lacks its zero byte */
} BfPgText;

extern BfStatus bf_pgoutput_next_text(BfPgTexts *texts, BfPgText *out, BfError *err) BF_MUST_CHECK;

/* ---- rows of COPY ---- */

static inline size_t
bf_pgoutput_copy_room(int32_t n, BfView line)
{
	return line.len + ((size_t) n + 2) * BF_PGOUTPUT_HEAD_BYTES;
}

/* Writes a line of COPY's text format, without its line feed, as an 'I' with `n` values. Missing
 * fields are empty. `out` has bf_pgoutput_copy_room() bytes. Returns the message's length. */
extern size_t bf_pgoutput_from_copy(uint32_t relid, int32_t n, BfView line, uint8_t *out);

#endif
