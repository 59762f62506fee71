/*
 * catalogs/rest/table_cache.c: see table_cache.h.
 */
#include "catalogs/rest/table_cache.h"

#include "base/map.h"
#include "iceberg/spec/json.h"

#define TOKEN_BYTES_MAX ((size_t) 1 << 30)

typedef struct Store
{
	struct Store *next;
	BfRestAccess access;
	BfStore store;
} Store;

typedef struct BfRestCachedTable
{
	struct BfRestCachedTable *next;
	BfCatalogName name;
	BfRestVendor *vendor;
	BfBuffer *token; /* for commits, from the last load, with its NUL; empty if there is none */
	Store *stores;	 /* one for each state of the server's and the mapping's options */
} Table;

static Table *
find_table(const BfRestTableCache *k, BfCatalogName name)
{
	for (Table *t = k->tables; t != NULL; t = t->next)
		if (strcmp(t->name.table, name.table) == 0 && strcmp(t->name.ns, name.ns) == 0)
			return t;
	return NULL;
}

static BfStatus
table_of(BfRestTableCache *k, BfCatalogName name, Table **out, BfError *err)
{
	Table *t;

	*out = find_table(k, name);
	if (*out != NULL)
		return BF_OK;
	BF_NEW(k->arena, t, 1, err);
	BF_TRY_PTR(k->arena, t->name.ns, bf_arena_strdup(k->arena, name.ns), err);
	BF_TRY_PTR(k->arena, t->name.table, bf_arena_strdup(k->arena, name.table), err);
	BF_TRY(bf_buffer_new(k->arena, TOKEN_BYTES_MAX, &t->token, err));
	BF_TRY(bf_rest_vendor_new(k->rest, name, &t->vendor, err));
	t->next = k->tables;
	*out = k->tables = t;
	return BF_OK;
}

BfStatus
bf_rest_cache_vendor(BfRestTableCache *k, BfCatalogName name, BfRestVendor **out, BfError *err)
{
	Table *t;

	BF_TRY(table_of(k, name, &t, err));
	*out = t->vendor;
	return BF_OK;
}

/* ---- stores ---- */

BfStore *
bf_rest_cache_find_store(const BfRestTableCache *k, const BfRestStoreSpec *spec)
{
	const Table *t = find_table(k, spec->name);

	for (Store *x = t != NULL ? t->stores : NULL; x != NULL; x = x->next)
		if (x->access.own == &spec->own->config &&
			strcmp(x->access.own_dirs[0], spec->own_dirs[0]) == 0)
			return &x->store;
	return NULL;
}

BfStatus
bf_rest_cache_add_store(BfRestTableCache *k, const BfRestStoreSpec *spec, const char *principal,
						BfStore **out, BfError *err)
{
	BfArena *a = k->arena;
	Table *t;
	Store *x;

	BF_TRY(table_of(k, spec->name, &t, err));
	BF_NEW(a, x, 1, err);
	x->access = (BfRestAccess){
		.vendor = t->vendor, .own = &spec->own->config, .keeps_own_keys = spec->keeps_own_keys};
	for (int i = 0; i < BF_REST_OWN_DIRS; i++)
		if (spec->own_dirs[i] != NULL)
			BF_TRY_PTR(a, x->access.own_dirs[i], bf_arena_strdup(a, spec->own_dirs[i]), err);
	x->store.host = spec->own->host;
	x->store.config = spec->own->config;
	BF_TRY_PTR(a, x->store.config.principal, bf_arena_strdup(a, principal), err);
	x->store.config.vendor = bf_rest_store_vendor(&x->access, x->store.config.principal);
	x->next = t->stores;
	t->stores = x;
	*out = &x->store;
	return BF_OK;
}

/* ---- answers ---- */

/* A catalog need not tell where the metadata file is. */
static BfStatus
version_of(BfArena *a, const BfRestTable *t, const char **out, BfError *err)
{
	const long long updated_ms =
		json_integer_value(json_object_get(t->metadata, "last-updated-ms"));
	const char *text = t->location;

	if (text[0] == '\0')
		BF_TRY(bf_ice_json_take(a, json_incref(t->metadata), &text, err));
	BF_TRY_PTR(a, *out,
			   bf_arena_printf(a, "%016llx-%lld",
							   (unsigned long long) bf_hash(0, text, strlen(text)), updated_ms),
			   err);
	return BF_OK;
}

static BfStatus
outside_of(BfArena *a, const BfRestTable *t, const char *known, BfIceOutside *out, BfError *err)
{
	BfIceMetadata *metadata = NULL;
	const char *version;

	BF_TRY(version_of(a, t, &version, err));
	if (known == NULL || strcmp(known, version) != 0)
		BF_TRY(bf_ice_json_metadata(a, t->metadata, &metadata, err));
	*out = (BfIceOutside){.metadata = metadata, .location = t->location, .version = version};
	return BF_OK;
}

static BfStatus
keep_token(Table *t, const char *token, BfError *err)
{
	t->token->len = 0;
	return token != NULL ? bf_buffer_append(t->token, token, strlen(token) + 1, err) : BF_OK;
}

BfStatus
bf_rest_cache_record_load(BfRestTableCache *k, BfArena *a, BfCatalogName name, const BfRestTable *t,
						  const char *known, BfIceOutside *out, BfError *err)
{
	Table *table;

	BF_TRY(table_of(k, name, &table, err));
	BF_TRY(bf_rest_vendor_update(table->vendor, a, t, err));
	BF_TRY(keep_token(table, t->token, err));
	return outside_of(a, t, known, out, err);
}

BfStatus
bf_rest_cache_create_table(BfRestTableCache *k, BfArena *a, BfCatalogName name, const char *request,
						   BfCatalogAnswer *answer, BfIceOutside *result, BfError *err)
{
	BfRestTable t;
	Table *table;

	BF_TRY(bf_rest_create(k->rest, a, name.ns, request, answer, &t, err));
	BF_TRY(table_of(k, name, &table, err));
	BF_TRY(keep_token(table, t.token, err));
	return t.metadata != NULL ? outside_of(a, &t, NULL, result, err) : BF_OK;
}

BfStatus
bf_rest_cache_commit_table(BfRestTableCache *k, BfArena *a, BfCatalogName name, const char *request,
						   BfCatalogAnswer *answer, BfIceOutside *result, BfError *err)
{
	const char *token;
	BfRestTable t;
	Table *table;

	BF_TRY(table_of(k, name, &table, err));
	token = table->token->len > 0 ? (const char *) table->token->data : NULL;
	BF_TRY(bf_rest_commit(k->rest, a, name, token, request, answer, &t, err));
	return t.metadata != NULL ? outside_of(a, &t, NULL, result, err) : BF_OK;
}
