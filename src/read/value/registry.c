/*
 * read/value/registry.c: see registry.h.
 */
#include "read/value/registry.h"

#include "base/ascii.h"
#include "base/map.h"
#include "base/protobuf.h"
#include "base/text.h"
#include "read/value/internal.h"
#include "net/http_service.h"

#define NODES_BYTES_MAX ((size_t) 16 << 20)
#define TEXT_BYTES_MAX ((size_t) 64 << 20)

struct BfRegistry
{
	BfArena *arena;
	BfHttpService service;
	const char *subject;
	BfRegistryCache cache;
	const BfValueEncoding *encoding;
	BfBuffer *nodes;
	BfBuffer *text; /* a path or a set of descriptors, while it is put together */
	BfMap numbers;	/* id -> place in `schemas` */
	const BfValueSchema *schemas[BF_REGISTRY_IDS_MAX];
	int32_t status; /* of the last answer */
	bool asked_latest;
	int64_t latest_id;
	const BfValueSchema *latest;
};

/* A schema and what it refers to. */
typedef struct Files
{
	int32_t n;
	const char *paths[1 + BF_REGISTRY_REFERENCES_MAX];
	BfView subjects[1 + BF_REGISTRY_REFERENCES_MAX]; /* as asked for, or only their contexts */
	BfView sources[1 + BF_REGISTRY_REFERENCES_MAX];	 /* of those that were asked for */
} Files;

BfStatus
bf_registry_new(const BfNetHost *net, BfArena *a, const BfRegistrySource *source,
				const BfValueEncoding *encoding, BfRegistry **out, BfError *err)
{
	BfRegistry *r;

	BF_NEW(a, r, 1, err);
	r->arena = a;
	r->subject = source->subject;
	r->cache = source->cache;
	r->encoding = encoding;
	BF_TRY(bf_http_service_init(&r->service, net, a, source->urls, &source->settings, err));
	r->service.settings.bytes_max = BF_REGISTRY_ANSWER_BYTES_MAX;
	r->service.tokens = source->tokens;
	bf_map_init(&r->numbers, a, 0);
	*out = r;
	BF_TRY(bf_buffer_new(a, TEXT_BYTES_MAX, &r->text, err));
	return bf_buffer_new(a, NODES_BYTES_MAX, &r->nodes, err);
}

static bool
member_is(const BfJsonNode *object, const char *name, const char *json)
{
	const BfJsonNode *n = bfi_json_member(object, name);

	return n != NULL && n->text.len == strlen(json) && memcmp(n->text.ptr, json, n->text.len) == 0;
}

/* The ":.context:" that a subject begins with; empty if it has none. */
static BfView
context_of(BfView subject)
{
	const uint8_t *end = subject.len > 2 && memcmp(subject.ptr, ":.", 2) == 0
							 ? memchr(subject.ptr + 2, ':', subject.len - 2)
							 : NULL;

	return (BfView){subject.ptr, end != NULL ? (uint32_t) (end + 1 - subject.ptr) : 0};
}

/* A reference without a context has `context`, that of the schema which refers. */
static BfStatus
add_reference(BfRegistry *r, const BfJsonNode *reference, BfView context, Files *files,
			  BfError *err)
{
	bool object = reference->kind == BF_JSON_OBJECT;
	const BfJsonNode *subject = object ? bfi_json_member(reference, "subject") : NULL;
	const BfJsonNode *version = object ? bfi_json_member(reference, "version") : NULL;
	const char *text;
	BfBuffer *url = r->text;
	BfView name;

	BF_DATA(err,
			subject != NULL && subject->kind == BF_JSON_STRING && version != NULL &&
				version->kind == BF_JSON_NUMBER,
			-1, "a reference has no subject or no version");
	BF_TRY(bfi_json_string(r->arena, subject, &name, err));
	/* Dots alone would lead out of the path. */
	BF_DATA(err, name.len > 2 || memcmp(name.ptr, "..", name.len) != 0, -1,
			"a reference has no subject");
	url->len = 0;
	BF_TRY(bf_buffer_printf(url, err, "subjects/"));
	if (context_of(name).len == 0)
		BF_TRY(bf_http_encode(url, context, "", err));
	BF_TRY(bf_http_encode(url, name, "", err));
	BF_TRY(bf_buffer_printf(url, err, "/versions/%.*s?%sdeleted=true", (int) version->text.len,
							(const char *) version->text.ptr,
							r->encoding->format == BF_VALUES_AVRO ? "" : "format=serialized&"));
	BF_TRY(bf_text_end(url, &text, err));
	for (int32_t i = 0; i < files->n; i++)
		if (strcmp(files->paths[i], text) == 0)
			return BF_OK;
	if (files->n > BF_REGISTRY_REFERENCES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a schema refers to more than %d others",
				BF_REGISTRY_REFERENCES_MAX);
	BF_TRY_PTR(r->arena, files->paths[files->n], bf_arena_strdup(r->arena, text), err);
	files->subjects[files->n++] = context_of(name).len == 0 ? context : name;
	return BF_OK;
}

/* The registry may find an id in another context than it was asked for, and then says so. */
static BfStatus
read_answer(BfRegistry *r, const BfJsonNode *root, Files *files, int32_t file, BfError *err)
{
	const BfJsonNode *subject = bfi_json_member(root, "subject");
	BfView *source = &files->sources[file];
	const BfJsonNode *schema = bfi_json_member(root, "schema");
	const BfJsonNode *references = bfi_json_member(root, "references");
	BfValueFormat format = r->encoding->format;
	bool avro = format == BF_VALUES_AVRO;
	bool json = format == BF_VALUES_JSON;

	BF_ASSERT(root->kind == BF_JSON_OBJECT);
	BF_DATA(err, schema != NULL && schema->kind == BF_JSON_STRING, -1, "the answer has no schema");
	if (bfi_json_member(root, "schemaType") == NULL ? !avro
													: !member_is(root, "schemaType",
																 avro	? "\"AVRO\""
																 : json ? "\"JSON\""
																		: "\"PROTOBUF\""))
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the schema is none of %s",
				avro   ? "Avro"
				: json ? "JSON"
					   : "Protocol Buffers");
	if (subject != NULL && subject->kind == BF_JSON_STRING)
		BF_TRY(bfi_json_string(r->arena, subject, &files->subjects[file], err));
	for (int32_t i = 1; !json && references != NULL && i < references->n_nodes;
		 i += references[i].n_nodes)
		BF_TRY(add_reference(r, &references[i], context_of(files->subjects[file]), files, err));
	BF_TRY(bfi_json_string(r->arena, schema, source, err));
	return avro || json ? BF_OK : bfi_descriptors(r->arena, *source, source, err);
}

/* What the registry says of a failure is not repeated: it may be what it was told. */
static BfStatus
get(BfRegistry *r, const char *path, bool by_id, BfHttpResponse *out, BfError *err)
{
	BfHttpResponse answer;

	BF_TRY(bf_http_service_get(&r->service, r->arena, path, &answer, err));
	r->status = answer.status;
	if (answer.status == 401 || answer.status == 403 || answer.status == 407)
	{
		bf_error(err, BF_ERR_AUTH, "the %s refuses with status %d",
				 answer.status == 407 ? "proxy" : "schema registry", answer.status);
		return bfi_hinted(err, answer.status == 407
								   ? "Check the user mapping's options \"registry_proxy_user\" and "
									 "\"registry_proxy_password\"."
								   : "Check the user mapping's options \"registry_user\" and "
									 "\"registry_password\", or \"registry_token\".");
	}
	if (answer.status != 200 && (answer.status != 404 || !by_id))
		BF_FAIL(err, BF_ERR_IO, "the schema registry answers with status %d%s", answer.status,
				answer.status == 307 || answer.status == 308
					? ", which is followed only to the addresses in option \"schema_registry\""
					: "");
	*out = answer;
	return BF_OK;
}

BfStatus
bf_registry_try_listing(BfRegistry *r, bool *logged_in, BfError *err)
{
	BfHttpResponse answer;
	BfStatus status = get(r, "subjects?limit=1", false, &answer, err);

	*logged_in = r->status == 403;
	BF_TRY(status);
	BF_DATA(err, answer.body.ptr[strspn((const char *) answer.body.ptr, " \t\r\n")] == '[', -1,
			"the answer is no schema registry's list of subjects");
	*logged_in = true;
	return BF_OK;
}

/* *root = NULL: it knows no such id. */
static BfStatus
ask(BfRegistry *r, const char *path, bool by_id, const BfJsonNode **root, BfError *err)
{
	BfHttpResponse answer;

	BF_TRY(get(r, path, by_id, &answer, err));
	BF_DATA(err,
			bfi_json_parse(r->arena, answer.body, r->nodes, root, err) == BF_OK &&
				(*root)->kind == BF_JSON_OBJECT &&
				(answer.status == 200 || member_is(*root, "error_code", "40403") ||
				 (r->subject != NULL && member_is(*root, "error_code", "40401"))),
			-1, "the answer, with status %d, is none of a schema registry", answer.status);
	*root = answer.status == 200 ? *root : NULL;
	return BF_OK;
}

/* From the cache, else from the registry. `plain` is the path of an id without the subject, and
 * NULL for a reference. */
static BfStatus
look_up(BfRegistry *r, const char *path, const char *plain, const BfJsonNode **root, BfError *err)
{
	BfView kept;

	if (r->cache.find != NULL && r->cache.find(r->cache.arg, path, &kept))
	{
		BF_TRY_PTR(r->arena, kept.ptr, bf_arena_memdup(r->arena, kept.ptr, kept.len), err);
		return bfi_json_parse(r->arena, kept, r->nodes, root, err);
	}
	BF_TRY(ask(r, path, plain != NULL, root, err));
	if (*root == NULL && r->subject != NULL)
		BF_TRY(ask(r, plain, true, root, err));
	if (*root != NULL && r->cache.keep != NULL && bfi_json_member(*root, "schema") != NULL)
		r->cache.keep(r->cache.arg, path, (*root)->text);
	return BF_OK;
}

/* A FileDescriptorSet, which ends with the file that was asked for. */
static BfStatus
join_files(BfRegistry *r, const Files *files, BfView *out, BfError *err)
{
	BfBuffer *set = r->text;

	set->len = 0;
	for (int32_t i = files->n - 1; i >= 0; i--)
	{
		BF_TRY(bf_buffer_u8(set, BF_PROTO_BYTES(1), err));
		BF_TRY(bf_buffer_uvarint(set, files->sources[i].len, err));
		BF_TRY(bf_buffer_append(set, files->sources[i].ptr, files->sources[i].len, err));
	}
	BF_TRY_PTR(r->arena, out->ptr, bf_arena_memdup(r->arena, set->data, set->len), err);
	out->len = (uint32_t) set->len;
	return BF_OK;
}

/* `subject` may be NULL. */
static BfStatus
path_of_id(BfRegistry *r, int64_t id, const char *subject, const char **out, BfError *err)
{
	bool avro = r->encoding->format == BF_VALUES_AVRO;
	BfBuffer *path = r->text;

	path->len = 0;
	BF_TRY(bf_buffer_printf(path, err, "schemas/ids/%lld%s", (long long) id,
							avro ? "" : "?format=serialized"));
	if (subject != NULL)
	{
		BF_TRY(bf_buffer_printf(path, err, "%csubject=", avro ? '?' : '&'));
		BF_TRY(bf_http_encode(path, (BfView){(const uint8_t *) subject, (uint32_t) strlen(subject)},
							  "", err));
	}
	BF_TRY(bf_text_end(path, out, err));
	BF_TRY_PTR(r->arena, *out, bf_arena_strdup(r->arena, *out), err);
	return BF_OK;
}

/* The schema of the answer, with all that it refers to. *path: what is being asked for. */
static BfStatus
assemble(BfRegistry *r, const BfJsonNode *root, const char **path, const BfValueSchema **out,
		 BfError *err)
{
	Files files = {.n = 1, .paths = {*path}};

	if (r->subject != NULL)
		files.subjects[0] = (BfView){(const uint8_t *) r->subject, (uint32_t) strlen(r->subject)};
	BF_TRY(read_answer(r, root, &files, 0, err));
	for (int32_t i = 1; i < files.n; i++)
	{
		*path = files.paths[i];
		BF_TRY(look_up(r, files.paths[i], NULL, &root, err));
		BF_TRY(read_answer(r, root, &files, i, err));
	}
	*path = files.paths[0];
	if (r->encoding->format == BF_VALUES_PROTOBUF)
		BF_TRY(join_files(r, &files, &files.sources[0], err));
	return bf_value_schema_new(r->arena, r->encoding, files.sources, files.n, out, err);
}

static BfStatus
fetch(BfRegistry *r, int64_t id, const char **path, const BfValueSchema **out, BfError *err)
{
	const char *with_subject;
	const BfJsonNode *root;

	BF_TRY(path_of_id(r, id, r->subject, &with_subject, err));
	BF_TRY(path_of_id(r, id, NULL, path, err));
	BF_TRY(look_up(r, with_subject, *path, &root, err));
	return root != NULL ? assemble(r, root, path, out, err) : BF_OK;
}

/* A user who may read schemas by id need not have the right to read the subject, and some
 * registries serve ids alone. */
static BfStatus
fetch_latest(BfRegistry *r, const char **path, BfError *err)
{
	const BfJsonNode *root, *id;

	r->text->len = 0;
	BF_TRY(bf_text_put(r->text, "subjects/", err));
	BF_TRY(bf_http_encode(
		r->text, (BfView){(const uint8_t *) r->subject, (uint32_t) strlen(r->subject)}, "", err));
	BF_TRY_PTR(
		r->arena, *path,
		bf_arena_printf(r->arena, "%.*s/versions/latest%s", (int) r->text->len,
						(const char *) r->text->data,
						r->encoding->format == BF_VALUES_PROTOBUF ? "?format=serialized" : ""),
		err);
	r->status = 0;
	if (look_up(r, *path, NULL, &root, err) != BF_OK)
		return r->status == 403 || r->status == 404 || err->code == BF_ERR_CORRUPT ? BF_OK
																				   : err->code;
	id = bfi_json_member(root, "id");
	BF_DATA(err,
			id != NULL && bf_ascii_number(id->text.ptr, id->text.len, INT32_MAX, &r->latest_id) > 0,
			-1, "the answer has no id");
	return assemble(r, root, path, &r->latest, err);
}

static BfStatus
blame(BfRegistry *r, const char *path, BfError *err)
{
	const char *url = bf_arena_printf(r->arena, "%s%s", r->service.urls[r->service.current], path);

	err->code = err->code == BF_ERR_CORRUPT ? BF_ERR_VALUE : err->code;
	return bf_error_object(err, url != NULL ? url : path);
}

BfStatus
bf_registry_latest(BfRegistry *r, int64_t *id, const BfValueSchema **out, BfError *err)
{
	const char *path = "";

	/* Dots alone would lead out of the path. */
	if (!r->asked_latest && r->subject != NULL && r->subject[strspn(r->subject, ".")] != '\0' &&
		fetch_latest(r, &path, err) != BF_OK)
		return blame(r, path, err);
	r->asked_latest = true;
	*id = r->latest_id;
	*out = r->latest;
	return BF_OK;
}

BfStatus
bf_registry_schema(BfRegistry *r, int64_t id, const BfValueSchema **out, BfError *err)
{
	int64_t *number = bf_map_find_number(&r->numbers, id);
	const char *path = "";

	BF_ASSERT(id >= 0 && id <= UINT32_MAX);
	if (number != NULL)
	{
		*out = r->schemas[*number];
		return BF_OK;
	}
	if (r->numbers.n == BF_REGISTRY_IDS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the records name more than %d schemas", BF_REGISTRY_IDS_MAX);
	*out = NULL;
	/* Ids are Java's int. */
	if (id <= INT32_MAX && fetch(r, id, &path, out, err) != BF_OK)
		return blame(r, path, err);
	r->schemas[r->numbers.n] = *out;
	return bf_map_put_number(&r->numbers, id, r->numbers.n, &number, err);
}
