/*
 * exec/read/ledger_schema.c: see ledger_schema.h.
 */
#include "exec/read/ledger_schema.h"

#include "avro/rowcodec.h"
#include "io/source.h"

#define SCHEMA_BYTES_MAX ((size_t) 1 << 24)

static BfStatus
live_json(BfArena *a, const char *dir, const BfLogTail *tail, BfView *out, const char **where,
		  BfError *err)
{
	if (tail != NULL && tail->schema_json != NULL)
	{
		*out = (BfView){(const uint8_t *) tail->schema_json, (uint32_t) strlen(tail->schema_json)};
		*where = tail->name;
		return BF_OK;
	}
	BF_TRY_PTR(a, *where, bf_arena_printf(a, "%s/%s", dir, BF_LEDGER_SCHEMA_FILE), err);
	return bf_source_read_all(a, *where, SCHEMA_BYTES_MAX, NULL, out, err);
}

BfStatus
bf_exec_ledger_live_json(BfArena *a, const char *dir, const BfLogTail *tail, BfView *out,
						 BfError *err)
{
	const char *where;

	return live_json(a, dir, tail, out, &where, err);
}

BfStatus
bfi_ledger_live_schema(BfArena *a, const char *dir, const BfLogTail *tail, BfSchema **out,
					   BfError *err)
{
	const char *where;
	BfView json;

	BF_TRY(live_json(a, dir, tail, &json, &where, err));
	if (bf_avro_schema_to_table(a, (const char *) json.ptr, json.len, out, err) != BF_OK)
		return bf_error_object(err, where);
	return BF_OK;
}

BfStatus
bfi_ledger_offload_schema(BfArena *a, const BfOffloadFile *f, BfSchema **out, BfError *err)
{
	const char *json = bf_offload_info(f)->schema_json;

	BF_ASSERT(json != NULL);

	return bf_avro_schema_to_table(a, json, strlen(json), out, err);
}

BfStatus
bf_exec_ledger_schema(BfArena *a, BfLedgerPlace place, BfFileRef ref, const BfLogTail *tail,
					  BfSchema **out, BfError *err)
{
	BfOffloadFile *f;

	if (place == BF_LEDGER_LIVE)
		return bfi_ledger_live_schema(a, ref.uri, tail, out, err);
	BF_TRY(bf_offload_open(a, ref, NULL, &f, err));
	if (bfi_ledger_offload_schema(a, f, out, err) != BF_OK)
		return bf_error_object(err, ref.uri);
	return BF_OK;
}
