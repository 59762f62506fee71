/*
 * pg/ingest/capture/remote/recode.c: converts the texts of a change to this database's encoding.
 *
 * The source could do that, but a byte that it cannot convert would end its stream at each attempt,
 * whichever table or column has it. Here such a byte concerns one value.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "catalog/namespace.h"
#include "libpq/pqformat.h"
#include "mb/pg_wchar.h"
#include "utils/memutils.h"

#define STEP_BYTES 8192
#define OTHER_BYTES_MAX (1 << 20) /* room that a message keeps for what follows a text */

typedef struct Recoding
{
	StringInfo from;
	StringInfo to;
	int encoding;
	Oid function;
} Recoding;

static void
copy_bytes(const Recoding *r, int n)
{
	appendBinaryStringInfo(r->to, pq_getmsgbytes(r->from, n), n);
}

/* False: a character has no equivalent, or the result is too large. Then a part may be written. */
static bool
add_text(const Recoding *r, const char *text, int length)
{
	unsigned char converted[STEP_BYTES];

	while (length > 0)
	{
		const int taken = pg_do_encoding_conversion_buf(
			r->function, r->encoding, GetDatabaseEncoding(),
			(unsigned char *) unconstify(char *, text), length, converted, sizeof converted, true);

		if (taken == 0 || (Size) r->to->len > MaxAllocSize - OTHER_BYTES_MAX)
			return false;
		appendStringInfoString(r->to, (const char *) converted);
		text += taken;
		length -= taken;
	}
	return true;
}

static void
recode_name(const Recoding *r)
{
	const char *name = pq_getmsgrawstring(r->from);
	const int start = r->to->len;

	if (!add_text(r, name, (int) strlen(name)))
		r->to->len = start;
	pq_sendbyte(r->to, '\0');
}

static void
recode_value(const Recoding *r)
{
	const int start = r->to->len;
	int length;
	uint32 written;

	copy_bytes(r, 1);
	if (r->to->data[start] != BIFANG_VALUE_TEXT)
		return;
	length = (int) pq_getmsgint(r->from, 4);
	pq_sendint32(r->to, 0);
	if (!add_text(r, pq_getmsgbytes(r->from, length), length))
	{
		r->to->len = start;
		pq_sendbyte(r->to, BIFANG_VALUE_UNREADABLE);
		return;
	}
	written = pg_hton32((uint32) (r->to->len - start - 1) - (uint32) sizeof written);
	memcpy(r->to->data + start + 1, &written, sizeof written);
}

/* Both a layout and a row have a byte before their number of columns. */
static int
copy_count(const Recoding *r)
{
	int n;

	copy_bytes(r, 1);
	n = (int) pq_getmsgint(r->from, 2);
	pq_sendint16(r->to, (uint16) n);
	return n;
}

static void
recode_layout(const Recoding *r)
{
	recode_name(r);
	recode_name(r);
	for (int n = copy_count(r); n > 0; n--)
	{
		copy_bytes(r, 1);
		recode_name(r);
		copy_bytes(r, 2 * sizeof(int32));
	}
}

void
bifang_remote_recode(char kind, StringInfo from, int encoding, StringInfo to)
{
	static int known = -1;
	static Oid function = InvalidOid;
	Recoding r;

	if (encoding != known || !OidIsValid(function))
		function = FindDefaultConversionProc(encoding, GetDatabaseEncoding());
	if (!OidIsValid(function))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FUNCTION),
						errmsg("there is no conversion from encoding \"%s\" of the mirrors' source",
							   pg_encoding_to_char(encoding)),
						errhint("Create the mirrors in a database of the encoding UTF8.")));
	known = encoding;
	r = (Recoding){from, to, encoding, function};
	bifang_message_begin(to, kind, pq_getmsgint(from, 4));
	if (kind == 'R')
		recode_layout(&r);
	while (kind != 'R' && from->cursor < from->len)
		for (int n = copy_count(&r); n > 0; n--)
			recode_value(&r);
}
