/*
 * read/readers/ledger_schema.c: see ledger_schema.h.
 */
#include "read/readers/ledger_schema.h"

#include "avro/rowcodec.h"
#include "io/source.h"

#define SCHEMA_BYTES_MAX ((size_t) 1 << 24)
#define PARSED_BYTES_MAX ((size_t) 1 << 30)

typedef struct Parsed
{
	BfLruItem item; /* its path is the schema's text */
	BfSchema *schema;
} Parsed;

void
bf_ledger_schemas_init(BfLedgerSchemas *known, const BfHost *host, size_t bytes_max)
{
	bf_lru_init(&known->lru, host, bytes_max, NULL);
}

void
bf_ledger_schemas_clear(BfLedgerSchemas *known)
{
	bf_lru_clear(&known->lru);
}

static BfStatus
add_parsed(BfLru *l, const char *text, BfLruItem **out, BfError *err)
{
	BfStatus status;

	BF_TRY(bf_lru_item_new(l, "ledger schema", text, sizeof(Parsed), PARSED_BYTES_MAX, out, err));
	status = bf_avro_schema_to_table((*out)->arena, (*out)->path, strlen(text),
									 &((Parsed *) *out)->schema, err);
	if (status != BF_OK)
	{
		bf_lru_item_drop(*out);
		return status;
	}
	bf_lru_insert(l, *out);
	bf_lru_trim(l);
	return BF_OK;
}

/* A zero byte would cut the key short. The parser refuses such a text. */
static BfStatus
parse(BfArena *a, BfView json, BfLedgerSchemas *known, const BfSchema **out, BfError *err)
{
	BfSchema *own;
	BfLruItem *item;
	const char *text;

	if (known == NULL || memchr(json.ptr, 0, json.len) != NULL)
	{
		BF_TRY(bf_avro_schema_to_table(a, (const char *) json.ptr, json.len, &own, err));
		*out = own;
		return BF_OK;
	}
	BF_TRY_PTR(a, text, bf_arena_strndup(a, (const char *) json.ptr, json.len), err);
	item = bf_lru_find(&known->lru, text, NULL);
	if (item == NULL)
		BF_TRY(add_parsed(&known->lru, text, &item, err));
	bf_lru_touch(&known->lru, item);
	*out = ((Parsed *) item)->schema;
	return bf_lru_hold(item, a, err);
}

static BfView
view_of(const char *text)
{
	BF_ASSERT(text != NULL);
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

static BfStatus
live_json(BfArena *a, const char *dir, const BfLogTail *tail, BfView *out, const char **where,
		  BfError *err)
{
	if (tail != NULL && tail->schema_json != NULL)
	{
		*out = view_of(tail->schema_json);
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
bfi_ledger_live_schema(BfArena *a, const char *dir, const BfLogTail *tail, BfLedgerSchemas *known,
					   const BfSchema **out, BfError *err)
{
	const char *where;
	BfView json;

	BF_TRY(live_json(a, dir, tail, &json, &where, err));
	if (parse(a, json, known, out, err) != BF_OK)
		return bf_error_object(err, where);
	return BF_OK;
}

BfStatus
bfi_ledger_offload_schema(BfArena *a, const BfOffloadFile *f, BfLedgerSchemas *known,
						  const BfSchema **out, BfError *err)
{
	return parse(a, view_of(bf_offload_info(f)->schema_json), known, out, err);
}

BfStatus
bf_exec_ledger_schema(BfArena *a, BfLedgerPlace place, BfFileRef ref, const BfLogTail *tail,
					  BfSchema **out, BfError *err)
{
	const char *where = ref.uri;
	BfOffloadFile *f;
	BfView json;

	if (place == BF_LEDGER_LIVE)
		BF_TRY(live_json(a, ref.uri, tail, &json, &where, err));
	else
	{
		BF_TRY(bf_offload_open(a, ref, NULL, &f, err));
		json = view_of(bf_offload_info(f)->schema_json);
	}
	if (bf_avro_schema_to_table(a, (const char *) json.ptr, json.len, out, err) != BF_OK)
		return bf_error_object(err, where);
	return BF_OK;
}
