/*
 * pg/catalog/key/key.c: see key.h.
 */
#include "pg/catalog/key/key.h"

#include "common/cryptohash.h"
#include "common/sha2.h"
#include "lib/stringinfo.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "pg/catalog/option/options.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"

bool
bifang_key_resolve(BifangKey *key, const BfSchema *schema)
{
	return bf_pk_resolve(schema, key->is.ids, key->is.n, key->fields, &key->format);
}

void
bifang_key_refuse_lost(const char *ns, const char *table)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("lake table %s.%s has lost a column of its primary key", ns, table),
					errhint("Choose another key, or none, with bifang.set_primary_key().")));
}

char *
bifang_key_text(const BfIceIdentifier *is, const BfSchema *schema)
{
	BifangKey key = {.is = *is};
	StringInfoData text;

	if (is->n == 0 || !bifang_key_resolve(&key, schema))
		return NULL;
	initStringInfo(&text);
	for (int32 i = 0; i < is->n; i++)
	{
		const char *name = bifang_from_utf8(schema->fields[key.fields[i]].name);

		if (name == NULL)
			return NULL;
		appendStringInfo(&text, "%s%s", i > 0 ? ", " : "", quote_identifier(name));
	}
	return text.data;
}

AttrNumber
bifang_key_column(Relation rel, const BfField *field)
{
	TupleDesc desc = RelationGetDescr(rel);

	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		BifangColumnOptions options;

		if (att->attisdropped)
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &options);
		if (options.meta == BF_FACT_NONE &&
			(options.field_id > 0
				 ? options.field_id == field->id
				 : strcmp(bifang_to_utf8(bifang_column_name(&options, NameStr(att->attname))),
						  field->name) == 0))
			return att->attnum;
	}
	return InvalidAttrNumber;
}

/* ---- values ---- */

static void
digest(const BfBuffer *whole, BfPkKey *out)
{
	pg_cryptohash_ctx *hash = pg_cryptohash_create(PG_SHA256);
	uint8 bytes[PG_SHA256_DIGEST_LENGTH];

	if (pg_cryptohash_init(hash) < 0 || pg_cryptohash_update(hash, whole->data, whole->len) < 0 ||
		pg_cryptohash_final(hash, bytes, sizeof bytes) < 0)
		elog(ERROR, "could not compute the digest of a key: %s", pg_cryptohash_error(hash));
	pg_cryptohash_free(hash);
	out->len = 1 + BF_PK_DIGEST_BYTES;
	out->bytes[0] = BF_PK_DIGEST;
	memcpy(out->bytes + 1, bytes, BF_PK_DIGEST_BYTES);
}

bool
bifang_key_encode(const BifangKey *key, const BfValue *values, BfPkKey *out)
{
	static BfBuffer whole;

	if (whole.host == NULL)
		bf_buffer_init(&whole, bifang_host(), MaxAllocSize);
	if (!BIFANG_RESULT(bool, bf_pk_encode, &whole, values, key->is.n))
		return false;
	if (whole.len <= BF_PK_BYTES_MAX)
	{
		out->len = (uint8) whole.len;
		memcpy(out->bytes, whole.data, whole.len);
		return true;
	}
	digest(&whole, out);
	if (whole.len > BLCKSZ)
	{
		bf_buffer_free(&whole);
		whole.host = NULL;
	}
	return true;
}

bool
bifang_key_of_row(const BifangKey *key, const BfVector *cols, int32 row, BfPkKey *out)
{
	BfValue values[BF_ICE_IDENTIFIER_MAX];

	for (int32 i = 0; i < key->is.n; i++)
		(void) bf_vector_get(&cols[i], row, &values[i]);
	return bifang_key_encode(key, values, out);
}
