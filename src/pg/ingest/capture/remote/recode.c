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

/* False: a character has no equivalent, or the result is too large. Then a part may be written. */
static bool
add_text(StringInfo to, Oid function, int encoding, BfView text)
{
	unsigned char converted[STEP_BYTES];

	for (uint32 done = 0; done < text.len;)
	{
		const int n = pg_do_encoding_conversion_buf(
			function, encoding, GetDatabaseEncoding(), unconstify(uint8_t *, text.ptr) + done,
			(int) (text.len - done), converted, sizeof converted, true);

		if (n == 0 || (Size) to->len > MaxAllocSize - OTHER_BYTES_MAX)
			return false;
		appendStringInfoString(to, (const char *) converted);
		done += (uint32) n;
	}
	return true;
}

static void
add_name(StringInfo to, Oid function, int encoding, BfView name)
{
	const int start = to->len;

	if (!add_text(to, function, encoding, name))
		to->len = start;
	pq_sendbyte(to, '\0');
}

static void
add_value(StringInfo to, Oid function, int encoding, BfView text)
{
	const int start = to->len;

	pq_sendbyte(to, BF_PG_VALUE_TEXT);
	pq_sendint32(to, 0);
	if (add_text(to, function, encoding, text))
		bf_store32be(to->data + start + 1,
					 (uint32) (to->len - start - 1) - (uint32) sizeof(uint32));
	else
	{
		to->len = start;
		pq_sendbyte(to, BF_PG_VALUE_UNREADABLE);
	}
}

void
bifang_remote_recode(BfView message, int encoding, StringInfo to)
{
	static int known = -1;
	static Oid function = InvalidOid;
	BfPgTexts texts = {.message = message};
	BfPgText next;
	BfError err;

	if (encoding != known || !OidIsValid(function))
		function = FindDefaultConversionProc(encoding, GetDatabaseEncoding());
	if (!OidIsValid(function))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FUNCTION),
						errmsg("there is no conversion from encoding \"%s\" of the mirrors' source",
							   pg_encoding_to_char(encoding)),
						errhint("Create the mirrors in a database of the encoding UTF8.")));
	known = encoding;
	resetStringInfo(to);
	do
	{
		bifang_message_check(bf_pgoutput_next_text(&texts, &next, &err), &err);
		appendBinaryStringInfo(to, (const char *) next.before.ptr, (int) next.before.len);
		if (next.kind == BF_PG_TEXT_NAME)
			add_name(to, function, encoding, next.text);
		else if (next.kind == BF_PG_TEXT_VALUE)
			add_value(to, function, encoding, next.text);
	} while (next.kind != BF_PG_TEXT_END);
}
