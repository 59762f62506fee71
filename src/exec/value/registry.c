/*
 * exec/value/registry.c: see registry.h.
 */
#include "exec/value/registry.h"

#include "base/map.h"
#include "exec/value/internal.h"

#define NODES_BYTES_MAX ((size_t) 16 << 20)

struct BfRegistry
{
	const BfNetHost *net;
	BfArena *arena;
	const char *url;
	BfHttpSettings settings;
	BfBuffer *nodes;
	BfMap numbers; /* id -> place in `types` */
	const BfAvroDatumType *types[BF_REGISTRY_IDS_MAX];
};

BfStatus
bf_registry_new(const BfNetHost *net, BfArena *a, const char *url, const BfHttpSettings *settings,
				BfRegistry **out, BfError *err)
{
	BfRegistry *r;

	BF_ASSERT(url[0] != '\0');
	BF_NEW(a, r, 1, err);
	r->net = net;
	r->arena = a;
	r->url = url;
	r->settings = *settings;
	r->settings.bytes_max = BF_REGISTRY_ANSWER_BYTES_MAX;
	bf_map_init(&r->numbers, a, 0);
	*out = r;
	return bf_buffer_new(a, NODES_BYTES_MAX, &r->nodes, err);
}

static bool
member_is(const BfJsonNode *object, const char *name, const char *json)
{
	const BfJsonNode *n = bfi_json_member(object, name);

	return n != NULL && n->text.len == strlen(json) && memcmp(n->text.ptr, json, n->text.len) == 0;
}

static BfStatus
read_schema(BfRegistry *r, const BfJsonNode *root, const BfAvroDatumType **out, BfError *err)
{
	const BfJsonNode *schema = bfi_json_member(root, "schema");
	const BfJsonNode *references = bfi_json_member(root, "references");
	BfAvroDatumType *type;
	BfView text;

	BF_ASSERT(root->kind == BF_JSON_OBJECT);
	BF_DATA(err, schema != NULL && schema->kind == BF_JSON_STRING, -1, "the answer has no schema");
	if (bfi_json_member(root, "schemaType") != NULL && !member_is(root, "schemaType", "\"AVRO\""))
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the schema is none of Avro");
	if (references != NULL && references->n_nodes > 1)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "schemas that refer to others are not supported");
	BF_TRY(bfi_json_unescape(r->arena, (BfView){schema->text.ptr + 1, schema->text.len - 2}, &text,
							 err));
	BF_NEW(r->arena, type, 1, err);
	*out = type;
	return bf_avro_datum_type(r->arena, text, type, err);
}

/* What the registry says of a failure is not repeated: it may be what it was told. */
static BfStatus
ask(BfRegistry *r, const char *url, const BfAvroDatumType **out, BfError *err)
{
	const BfJsonNode *root;
	int32_t status;
	BfView body;

	*out = NULL;
	BF_TRY(bf_http_get(r->net, r->arena, &r->settings, url, &status, &body, err));
	if (status == 401 || status == 403)
		BF_FAIL(err, BF_ERR_AUTH, "the schema registry refuses with status %d", status);
	if (status != 200 && status != 404)
		BF_FAIL(err, BF_ERR_IO, "the schema registry answers with status %d", status);
	BF_DATA(err,
			bfi_json_parse(r->arena, body, r->nodes, &root, err) == BF_OK &&
				root->kind == BF_JSON_OBJECT &&
				(status == 200 || member_is(root, "error_code", "40403")),
			-1, "the answer, with status %d, is none of a schema registry", status);
	return status == 200 ? read_schema(r, root, out, err) : BF_OK;
}

BfStatus
bf_registry_type(BfRegistry *r, int64_t id, const BfAvroDatumType **out, BfError *err)
{
	int64_t *number = bf_map_find_number(&r->numbers, id);
	const char *url;

	BF_ASSERT(id >= 0 && id <= UINT32_MAX);
	if (number != NULL)
	{
		*out = r->types[*number];
		return BF_OK;
	}
	if (r->numbers.n == BF_REGISTRY_IDS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the records name more than %d schemas", BF_REGISTRY_IDS_MAX);
	BF_TRY_PTR(r->arena, url,
			   bf_arena_printf(r->arena, "%s%sschemas/ids/%lld", r->url,
							   r->url[strlen(r->url) - 1] == '/' ? "" : "/", (long long) id),
			   err);
	*out = NULL;
	/* Ids are Java's int. */
	if (id <= INT32_MAX && ask(r, url, out, err) != BF_OK)
	{
		err->code = err->code == BF_ERR_CORRUPT ? BF_ERR_VALUE : err->code;
		return bf_error_object(err, url);
	}
	r->types[r->numbers.n] = *out;
	return bf_map_put_number(&r->numbers, id, r->numbers.n, &number, err);
}
