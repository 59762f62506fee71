/*
 * pg/ingest/capture/message.c: see message.h.
 */
#include "pg/ingest/capture/message.h"

#include "access/transam.h"
#include "fmgr.h"
#include "libpq/pqformat.h"
#include "mb/pg_wchar.h"
#include "utils/lsyscache.h"

#include "pg/server/version.h"

#define HEAD_BYTES 5
#define LOGGED_FLAG 1

static void
refuse(const char *what)
{
	ereport(ERROR, (errcode(ERRCODE_PROTOCOL_VIOLATION),
					errmsg("a change of a mirror's source has %s", what)));
}

Oid
bifang_message_relid(const char *data, int length)
{
	uint32 relid;

	if (length < HEAD_BYTES)
		refuse("no table");
	memcpy(&relid, data + 1, sizeof relid);
	return pg_ntoh32(relid);
}

Oid
bifang_message_partition(StringInfo message)
{
	message->cursor = HEAD_BYTES;
	return pq_getmsgint(message, 4);
}

BifangSourceColumns *
bifang_message_layout(StringInfo message)
{
	BifangSourceColumns *layout = palloc(sizeof *layout);

	layout->relid = bifang_message_relid(message->data, message->len);
	message->cursor = HEAD_BYTES;
	(void) pq_getmsgrawstring(message);
	(void) pq_getmsgrawstring(message);
	(void) pq_getmsgbyte(message);
	layout->n = (int) pq_getmsgint(message, 2);
	layout->columns = palloc((Size) layout->n * sizeof *layout->columns);
	for (BfFileLayoutColumn *c = layout->columns; c < layout->columns + layout->n; c++)
	{
		c->is_logged = (pq_getmsgbyte(message) & LOGGED_FLAG) != 0;
		c->name = pstrdup(pq_getmsgrawstring(message));
		c->typid = pq_getmsgint(message, 4);
		(void) pq_getmsgint(message, 4);
	}
	return layout;
}

static void
read_row(StringInfo message, int n, bool is_local, BifangValue *values)
{
	if ((int) pq_getmsgint(message, 2) != n)
		refuse("another number of columns than its table");
	for (BifangValue *v = values; v < values + n; v++)
	{
		v->kind = (BifangValueKind) pq_getmsgbyte(message);
		if (v->kind == BIFANG_VALUE_NULL || v->kind == BIFANG_VALUE_UNCHANGED ||
			v->kind == BIFANG_VALUE_UNREADABLE)
			continue;
		if (v->kind != BIFANG_VALUE_TEXT && !(v->kind == BIFANG_VALUE_DATUM && is_local))
			refuse("a value of an unknown kind");
		v->length = (int32) pq_getmsgint(message, 4);
		v->data = unconstify(char *, pq_getmsgbytes(message, v->length));
		if (!is_local && !pg_verifymbstr(v->data, v->length, true))
			v->kind = BIFANG_VALUE_UNREADABLE;
	}
}

/* The byte behind a text has been read by now. */
static void
end_texts(BifangValue *values, int n)
{
	for (BifangValue *v = values; v < values + n; v++)
		if (v->kind == BIFANG_VALUE_TEXT)
			v->data[v->length] = '\0';
}

void
bifang_message_change(StringInfo message, int n, bool is_local, BifangRowChange *change)
{
	change->old_kind = '\0';
	change->has_new = false;
	for (message->cursor = HEAD_BYTES; message->cursor < message->len;)
	{
		const char kind = (char) pq_getmsgbyte(message);

		if (kind != 'N' && kind != 'K' && kind != 'O')
			refuse("a row of an unknown kind");
		read_row(message, n, is_local, kind == 'N' ? change->new : change->old);
		if (kind == 'N')
			change->has_new = true;
		else
			change->old_kind = kind;
	}
	if (change->has_new != (message->data[0] != 'D'))
		refuse("rows that do not fit its kind");
	end_texts(change->old, change->old_kind != '\0' ? n : 0);
	end_texts(change->new, change->has_new ? n : 0);
}

/* ---- values of this database ---- */

void
bifang_message_begin(StringInfo message, char kind, Oid relid)
{
	resetStringInfo(message);
	pq_sendbyte(message, (uint8) kind);
	pq_sendint32(message, relid);
}

static void
add_bytes(StringInfo message, BifangValueKind kind, const char *data, Size length)
{
	enlargeStringInfo(message, (int) length + HEAD_BYTES);
	pq_writeint8(message, (uint8) kind);
	pq_writeint32(message, (uint32) length);
	appendBinaryStringInfoNT(message, data, (int) length);
}

void
bifang_message_add_text(StringInfo message, Oid typid, Datum value)
{
	Oid output;
	bool is_varlena;
	const char *text;

	getTypeOutputInfo(typid, &output, &is_varlena);
	text = OidOutputFunctionCall(output, value);
	add_bytes(message, BIFANG_VALUE_TEXT, text, strlen(text));
}

/* A type of the user's may be gone when the change is applied, so its values travel as text. */
void
bifang_message_add_value(StringInfo message, Form_pg_attribute att, Datum value)
{
	if (att->atttypid >= FirstGenbkiObjectId)
		bifang_message_add_text(message, att->atttypid, value);
	else if (att->attbyval)
		add_bytes(message, BIFANG_VALUE_DATUM, (const char *) &value, sizeof value);
	else if (att->attlen > 0)
		add_bytes(message, BIFANG_VALUE_DATUM, DatumGetPointer(value), (Size) att->attlen);
	else
	{
		const struct varlena *whole = PG_DETOAST_DATUM_PACKED(value);

		add_bytes(message, BIFANG_VALUE_DATUM, (const char *) whole, VARSIZE_ANY(whole));
	}
}

Datum
bifang_value_datum(const BifangValue *v, bool by_value)
{
	Datum value;

	if (!by_value)
		return PointerGetDatum(memcpy(palloc((Size) v->length), v->data, (Size) v->length));
	memcpy(&value, v->data, sizeof value);
	return value;
}
