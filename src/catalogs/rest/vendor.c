/*
 * catalogs/rest/vendor.c: see vendor.h.
 *
 * Scan threads ask for credentials, so the last answer is kept as text under the host's lock, and
 * each caller parses a copy.
 */
#include "catalogs/rest/vendor.h"

#include "base/ascii.h"
#include "base/same_text.h"
#include "catalogs/rest/internal.h"
#include "store/driver.h"

#define GRANT_BYTES_MAX ((size_t) 1 << 20)
#define MARGIN_US (INT64_C(300) * 1000000)
#define CREDENTIALS_ENDPOINT "GET /v1/{prefix}/namespaces/{namespace}/tables/{table}/credentials"
#define SIGN_ENDPOINT "POST /v1/{prefix}/namespaces/{namespace}/tables/{table}/sign"
#define KEY_BYTES 320

struct BfRestVendor
{
	BfRest *rest;
	BfCatalogName name;
	BfBuffer *grant; /* the members of a load that bf_rest_vendor_update names; empty = none yet */
	int64_t granted_us;
};

/* Where the catalog's properties for a URI stand. An earlier layer counts before a later one. */
enum
{
	ENTRY, /* of storage-credentials */
	TABLE,
	OVERRIDES,
	DEFAULTS,
	N_LAYERS
};

/* What counts for one URI. Its pointers may be NULL. */
typedef struct Choice
{
	json_t *grant;
	int64_t granted_us;
	const json_t *layers[N_LAYERS]; /* none for the user's own directories */
	const char *prefix;				/* of the entry */
	bool vended;					/* the catalog gives keys or signs */
	BfStoreCredentials credentials;
} Choice;

static int64_t
now_us(const BfRestVendor *v)
{
	return v->rest->net->host->now_us(v->rest->net->host);
}

static BfStatus
make_vendor(BfRest *r, BfCatalogName name, BfRestVendor **out, BfError *err)
{
	BfRestVendor *v;

	BF_NEW(r->arena, v, 1, err);
	v->rest = r;
	BF_TRY_PTR(r->arena, v->name.ns, bf_arena_strdup(r->arena, name.ns), err);
	BF_TRY_PTR(r->arena, v->name.table, bf_arena_strdup(r->arena, name.table), err);
	*out = v;
	return bf_buffer_new(r->arena, GRANT_BYTES_MAX, &v->grant, err);
}

BfStatus
bf_rest_vendor_new(BfRest *r, BfCatalogName name, BfRestVendor **out, BfError *err)
{
	BfStatus status;

	r->net->lock();
	status = make_vendor(r, name, out, err);
	r->net->unlock();
	return status;
}

/* ---- the grant ---- */

/* Takes `grant` over. */
static BfStatus
keep(BfRestVendor *v, BfArena *a, json_t *grant, BfError *err)
{
	const BfNetHost *net = v->rest->net;
	const char *text;
	BfStatus status;

	BF_TRY(bf_ice_json_take(a, grant, &text, err));
	net->lock();
	v->grant->len = 0;
	v->granted_us = now_us(v);
	status = bf_buffer_append(v->grant, text, strlen(text), err);
	net->unlock();
	return status;
}

BfStatus
bf_rest_vendor_update(BfRestVendor *v, BfArena *a, const BfRestTable *t, BfError *err)
{
	return keep(v, a,
				json_pack("{s:O*, s:O*, s:O*, s:O*}", "location",
						  json_object_get(t->metadata, "location"), "config",
						  json_object_get(t->body, "config"), "storage-credentials",
						  json_object_get(t->body, "storage-credentials"), "remote-signing-config",
						  json_object_get(t->body, "remote-signing-config")),
				err);
}

/* *out = NULL: there is none yet. */
static BfStatus
current(const BfRestVendor *v, BfArena *a, json_t **out, int64_t *granted_us, BfError *err)
{
	BfView text;

	*out = NULL;
	v->rest->net->lock();
	text.len = (uint32_t) v->grant->len;
	text.ptr = bf_arena_memdup(a, text.len > 0 ? (const void *) v->grant->data : "", text.len);
	*granted_us = v->granted_us;
	v->rest->net->unlock();
	if (text.ptr == NULL)
		return bf_arena_fail(a, text.len, err);
	return text.len > 0 ? bf_ice_json_load(a, text, "credentials", out, err) : BF_OK;
}

static BfStatus
renew(BfRestVendor *v, BfArena *a, json_t *old, BfError *err)
{
	BfiRestCall call = {.rest = v->rest};
	BfRestTable t;
	json_t *answer;

	if (json_object_get(old, "storage-credentials") == NULL ||
		!bfi_rest_has_endpoint(v->rest, CREDENTIALS_ENDPOINT, false))
	{
		BF_TRY(bf_rest_load(v->rest, a, v->name, NULL, &t, err));
		return bf_rest_vendor_update(v, a, &t, err);
	}
	call.table_token = bf_ice_json_text(json_object_get(old, "config"), "token");
	BF_TRY(bfi_rest_table_url(v->rest, a, v->name, &call.url, err));
	BF_TRY_PTR(a, call.url, bf_arena_printf(a, "%s/credentials", call.url), err);
	BF_TRY(bfi_rest_ask(&call, a, "renew the table's credentials", &answer, err));
	if (json_object_set(old, "storage-credentials",
						json_object_get(answer, "storage-credentials")) != 0)
		BF_FAIL(err, BF_ERR_AUTH, "the catalog's answer has no credentials");
	return keep(v, a, json_incref(old), err);
}

/* ---- choosing ---- */

/* The canonical scheme of a URI, or of a prefix that may be a bare scheme; "" = unknown. */
static const char *
store_of(const char *uri)
{
	const BfStoreScheme *row = bf_store_scheme(bf_store_schemes, uri, strcspn(uri, ":"));

	return row != NULL ? row->canonical : "";
}

static bool
is_in(const char *uri, const char *store)
{
	return strcmp(store_of(uri), store) == 0;
}

/* 0 = it is no prefix. A directory's own name counts as lying below "directory/". */
static size_t
prefix_length(const char *prefix, const char *uri)
{
	const char *rest = prefix != NULL ? strstr(prefix, "://") : NULL;
	size_t n = rest != NULL ? strlen(rest) : 0;

	/* A bare scheme may be cut short, as "abf" for all of Azure's. */
	if (rest == NULL)
		return prefix != NULL && (strncmp(prefix, uri, 2) == 0 || is_in(uri, store_of(prefix)));
	if (!is_in(uri, store_of(prefix)))
		return 0;
	uri = strstr(uri, "://");
	return strncmp(rest, uri, n - (rest[n - 1] == '/' && strlen(uri) == n - 1)) == 0 ? n : 0;
}

static int64_t
time_us(const json_t *config, const char *key)
{
	const char *text = bf_ice_json_text(config, key);
	int64_t ms = 0;

	if (text != NULL)
		(void) bf_ascii_number(text, strlen(text), INT64_MAX / 1000, &ms);
	return ms > 0 ? ms * 1000 : 0;
}

/* A token stands under the name of the host, or of the account, with which that begins. */
static void
take_sas(const json_t *config, const char *uri, BfStoreCredentials *out)
{
	const char *host = strstr(uri, "://") + 3;
	const char *at = memchr(host, '@', strcspn(host, "/"));
	char key[KEY_BYTES];

	host = at != NULL ? at + 1 : host;
	for (int pass = 0; pass < 2 && out->azure_sas_token == NULL; pass++)
	{
		int n = (int) strcspn(host, pass == 0 ? "/" : "./");

		(void) snprintf(key, sizeof key, "adls.sas-token.%.*s", n, host);
		out->azure_sas_token = bf_ice_json_text(config, key);
		(void) snprintf(key, sizeof key, "adls.sas-token-expires-at-ms.%.*s", n, host);
		out->expires_us = time_us(config, key);
	}
}

/* False: it has no keys for the URI's store. */
static bool
take_keys(const json_t *config, const char *uri, BfStoreCredentials *out)
{
	*out = (BfStoreCredentials){.anonymous = false};
	if (is_in(uri, "s3"))
	{
		out->s3_access_key_id = bf_ice_json_text(config, "s3.access-key-id");
		out->s3_secret_access_key = bf_ice_json_text(config, "s3.secret-access-key");
		out->s3_session_token = bf_ice_json_text(config, "s3.session-token");
		out->expires_us = time_us(config, "s3.session-token-expires-at-ms");
		return out->s3_access_key_id != NULL && out->s3_secret_access_key != NULL;
	}
	if (is_in(uri, "gs"))
	{
		out->gcs_token = bf_ice_json_text(config, "gcs.oauth2.token");
		out->expires_us = time_us(config, "gcs.oauth2.token-expires-at");
		return out->gcs_token != NULL;
	}
	take_sas(config, uri, out);
	return out->azure_sas_token != NULL;
}

static size_t
own_length(const BfRestAccess *x, const char *uri)
{
	size_t longest = 0;

	for (int i = 0; i < BF_REST_OWN_DIRS; i++)
		if (prefix_length(x->own_dirs[i], uri) > longest)
			longest = prefix_length(x->own_dirs[i], uri);
	return longest;
}

static const char *
property(const Choice *c, const char *key)
{
	const char *text = NULL;

	for (int i = 0; i < N_LAYERS && text == NULL; i++)
		text = bf_ice_json_text(c->layers[i], key);
	return text;
}

/* Does that layer turn on remote signing, and no earlier layer turn it off? */
static bool
signs(const Choice *c, int layer)
{
	const char *text = property(c, "s3.remote-signing-enabled");

	if (text == NULL)
		return layer == TABLE && json_is_object(json_object_get(c->grant, "remote-signing-config"));
	return text == bf_ice_json_text(c->layers[layer], "s3.remote-signing-enabled") &&
		   bf_ascii_same(text, "true");
}

static bool
has_own_login(const BfStoreCredentials *own)
{
	return own->s3_access_key_id != NULL || own->anonymous || own->use_server_identity;
}

/* Returns the length of the entry's prefix; 0 = no entry has keys for the URI. */
static size_t
find_entry(Choice *c, const char *uri)
{
	const json_t *list = json_object_get(c->grant, "storage-credentials");
	BfStoreCredentials ignored;
	size_t longest = 0;

	for (size_t i = 0; i < json_array_size(list); i++)
	{
		const json_t *entry = json_array_get(list, i);
		const char *prefix = bf_ice_json_text(entry, "prefix");
		size_t n = prefix_length(prefix, uri);

		if (n > longest && take_keys(json_object_get(entry, "config"), uri, &ignored))
		{
			longest = n;
			c->prefix = prefix;
			c->layers[ENTRY] = json_object_get(entry, "config");
		}
	}
	return longest;
}

/* Keys are taken from one layer, because a token fits only its own key. */
static bool
take_vended(const BfRestAccess *x, Choice *c, const char *uri)
{
	const bool s3 = is_in(uri, "s3");
	int last = s3 && !has_own_login(&x->own->credentials) ? DEFAULTS : s3 ? OVERRIDES : TABLE;

	for (int i = 0; i <= last; i++)
	{
		if (take_keys(c->layers[i], uri, &c->credentials))
			return true;
		c->credentials = (BfStoreCredentials){.anonymous = false};
		if (s3 && signs(c, i))
			return true;
	}
	return false;
}

static void
take_encryption(Choice *c, const char *uri)
{
	static const char *const of_gcs[] = {"gcs.encryption-key", "gcs.kms-key-name"};

	if (is_in(uri, "s3"))
	{
		c->credentials.encryption.s3_type = property(c, "s3.sse.type");
		c->credentials.encryption.s3_key = property(c, "s3.sse.key");
	}
	for (size_t i = 0; i < sizeof of_gcs / sizeof *of_gcs; i++)
		if (is_in(uri, "gs") && property(c, of_gcs[i]) != NULL)
			c->credentials.encryption.unknown = of_gcs[i];
}

static BfStatus
choose(const BfRestAccess *x, BfArena *a, const char *uri, Choice *c, BfError *err)
{
	const BfRest *r = x->vendor->rest;
	size_t own = own_length(x, uri);

	*c = (Choice){.vended = false};
	BF_TRY(current(x->vendor, a, &c->grant, &c->granted_us, err));
	if (own > find_entry(c, uri) &&
		own > prefix_length(bf_ice_json_text(c->grant, "location"), uri))
	{
		*c = (Choice){.grant = c->grant, .credentials = x->own->credentials};
		return BF_OK;
	}
	c->layers[TABLE] = json_object_get(c->grant, "config");
	r->net->lock();
	c->layers[OVERRIDES] = r->overrides;
	c->layers[DEFAULTS] = r->defaults;
	r->net->unlock();
	c->vended = !x->keeps_own_keys && take_vended(x, c, uri);
	if (c->vended)
	{
		c->credentials.s3_sse_customer_key = x->own->credentials.s3_sse_customer_key;
		c->credentials.s3_region = property(c, "client.region");
		if (c->credentials.s3_region == NULL)
			c->credentials.s3_region = property(c, "s3.region");
	}
	else
		c->credentials = x->own->credentials;
	take_encryption(c, uri);
	return BF_OK;
}

BfStatus
bf_rest_vendor_adds_encryption(BfRestVendor *v, BfArena *a, const char *uri, bool *out,
							   BfError *err)
{
	static const BfStoreConfig no_options;
	const BfRestAccess x = {.vendor = v, .own = &no_options, .keeps_own_keys = true};
	BfStoreEncryption asked, before;
	Choice c;

	BF_TRY(choose(&x, a, uri, &c, err));
	asked = c.credentials.encryption;
	c = (Choice){.layers = {[OVERRIDES] = c.layers[OVERRIDES], [DEFAULTS] = c.layers[DEFAULTS]}};
	take_encryption(&c, uri);
	before = c.credentials.encryption;
	*out =
		asked.unknown != NULL || (asked.s3_type != NULL && !bf_ascii_same(asked.s3_type, "none") &&
								  !(bf_same_text(asked.s3_type, before.s3_type) &&
									bf_same_text(asked.s3_key, before.s3_key)));
	return BF_OK;
}

static BfStatus
check_endpoint(const BfRestAccess *x, const Choice *c, BfError *err)
{
	const char *endpoint = property(c, "s3.endpoint");

	if (endpoint == NULL || x->own->settings.s3_endpoint != NULL ||
		strstr(endpoint, ".amazonaws.") != NULL)
		return BF_OK;
	(void) bf_error(err, BF_ERR_AUTH,
					"the catalog's credentials are for the S3 endpoint \"%.200s\"", endpoint);
	err->hint = "Set the server's option \"s3_endpoint\" to it.";
	return BF_ERR_AUTH;
}

/* Credentials that live for less than twice the margin are used for half of their life. */
static bool
is_due(const BfRestVendor *v, const BfStoreCredentials *c, int64_t granted_us)
{
	int64_t half_us = (c->expires_us - granted_us) / 2;

	return c->expires_us != 0 &&
		   now_us(v) >= c->expires_us - (half_us < MARGIN_US ? half_us : MARGIN_US);
}

/* A renewal that fails early is tried again with the next request. */
static BfStatus
choose_fresh(const BfRestAccess *x, BfArena *a, const char *uri, bool refused, Choice *c,
			 BfError *err)
{
	BfStatus status;

	BF_TRY(choose(x, a, uri, c, err));
	if (c->grant == NULL
			? own_length(x, uri) > 0 && !refused
			: !c->vended || (!refused && !is_due(x->vendor, &c->credentials, c->granted_us)))
		return BF_OK;
	status = renew(x->vendor, a, c->grant, err);
	/* A table that is yet to be created has only the catalog's configuration. */
	if (status == BF_ERR_NOTFOUND && c->grant == NULL)
		status = BF_OK;
	if (status != BF_OK && (c->grant == NULL || refused || status == BF_ERR_CANCEL ||
							now_us(x->vendor) >= c->credentials.expires_us))
		return status == BF_ERR_NOTFOUND ? (err->code = BF_ERR_AUTH) : status;
	bf_error_clear(err);
	return choose(x, a, uri, c, err);
}

static BfStatus
get(void *arg, BfArena *a, const char *uri, bool refused, BfStoreCredentials *out, BfError *err)
{
	Choice c;

	BF_TRY(choose_fresh(arg, a, uri, refused, &c, err));
	*out = c.credentials;
	return c.vended && is_in(uri, "s3") ? check_endpoint(arg, &c, err) : BF_OK;
}

/* Keys for a whole bucket say nothing about where a table's files are. */
static bool
is_directory_of(const char *prefix, const char *uri)
{
	size_t n = prefix_length(prefix, uri);
	const char *key;

	if (n <= strlen("://"))
		return false;
	prefix = strstr(prefix, "://");
	uri = strstr(uri, "://");
	key = strchr(prefix + strlen("://"), '/');
	return key != NULL && key[strspn(key, "/")] != '\0' &&
		   (prefix[n - 1] == '/' || uri[n] == '/' || uri[n] == '\0');
}

static BfStatus
covers(void *arg, const char *uri, bool *covered, BfError *err)
{
	const BfRestAccess *x = arg;
	BfArena *a = bf_arena_new(x->vendor->rest->net->host, "credentials", BF_ICE_JSON_BYTES_MAX);
	BfStatus status;
	Choice c;

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = choose_fresh(x, a, uri, false, &c, err);
	*covered = status == BF_OK && c.vended && is_directory_of(c.prefix, uri);
	bf_arena_free(a);
	return status;
}

/* ---- remote signing ---- */

/* Older catalogs put "s3." before the key. */
static const char *
signer_property(const Choice *c, const char *key)
{
	const char *text = property(c, key + strlen("s3."));

	return text != NULL ? text : property(c, key);
}

/* Before Iceberg 1.11, one route served all tables. */
static BfStatus
signer_url(const BfRestVendor *v, BfArena *a, const Choice *c, const char **out, BfError *err)
{
	BfRest *r = v->rest;
	const char *base = signer_property(c, "s3.signer.uri");
	const char *path = signer_property(c, "s3.signer.endpoint");
	size_t n;

	if (path == NULL && (json_object_get(c->grant, "remote-signing-config") != NULL ||
						 (base == NULL && bfi_rest_has_endpoint(r, SIGN_ENDPOINT, false))))
	{
		BF_TRY(bfi_rest_table_url(r, a, v->name, out, err));
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s/sign", *out), err);
		return BF_OK;
	}
	base = base != NULL ? base : r->root;
	path = path != NULL ? path : "v1/aws/s3/sign";
	for (n = strlen(base); n > 0 && base[n - 1] == '/';)
		n--;
	*out = path;
	if (strstr(path, "://") == NULL)
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%.*s/%s", (int) n, base, path + strspn(path, "/")),
				   err);
	if (!bf_http_url_same_origin(r->root, *out))
		BF_FAIL(err, BF_ERR_AUTH,
				"the catalog names a signer on another host, which does not get the token");
	return BF_OK;
}

/* Each name has a list of values, which HTTP allows to join with commas. */
static BfStatus
add_headers(BfArena *a, json_t *headers, BfHttpRequest *to, BfError *err)
{
	const char *name;
	json_t *values;

	json_object_foreach(headers, name, values)
	{
		const char *text = json_string_value(json_array_get(values, 0));

		for (size_t i = 1; text != NULL && json_is_string(json_array_get(values, i)); i++)
			BF_TRY_PTR(
				a, text,
				bf_arena_printf(a, "%s,%s", text, json_string_value(json_array_get(values, i))),
				err);
		if (!bf_ascii_same(name, "host"))
			BF_TRY(bf_http_set_header(to, name, text, err));
	}
	return BF_OK;
}

static json_t *
headers_json(const BfHttpRequest *attempt)
{
	json_t *headers = json_pack("{}");

	for (int32_t i = 0; i < attempt->n_headers; i++)
		if (json_object_set_new(headers, attempt->headers[i].name,
								json_pack("[s]", attempt->headers[i].value)) != 0)
		{
			json_decref(headers);
			return NULL;
		}
	return headers;
}

static bool
shows(const BfError *err, const char *secret)
{
	return secret != NULL && secret[0] != '\0' && strstr(err->text, secret) != NULL;
}

/* A signer may quote what it was sent, which includes a customer key and the catalog's secrets. */
static BfStatus
signer_failure(const BfiRestCall *call, const Choice *c, json_t *properties, BfError *err)
{
	bool withheld = shows(err, c->credentials.s3_sse_customer_key) ||
					shows(err, c->credentials.encryption.s3_key);
	const char *name;
	json_t *value;

	json_object_foreach(properties, name, value)
	{
		withheld |= shows(err, json_string_value(value));
	}
	for (int32_t i = 0; i < call->headers->n_headers; i++)
		withheld |= shows(err, call->headers->headers[i].value);
	if (withheld && call->response.status >= 300)
		(void) snprintf(err->text, sizeof err->text,
						"could not have the request signed: HTTP status %d", call->response.status);
	return err->code == BF_ERR_NOTFOUND ? (err->code = BF_ERR_AUTH) : err->code;
}

static BfStatus
ask_signer(const BfRestVendor *v, BfArena *a, const Choice *c, const char *region,
		   const BfHttpRequest *attempt, json_t **answer, BfError *err)
{
	json_t *config = json_object_get(c->grant, "remote-signing-config");
	json_t *properties = json_object_get(config, "properties");
	BfHttpRequest headers = {.n_headers = 0};
	BfiRestCall call = {.rest = v->rest,
						.method = "POST",
						.headers = &headers,
						.table_token = bf_ice_json_text(c->layers[TABLE], "token")};

	BF_TRY(signer_url(v, a, c, &call.url, err));
	BF_TRY(add_headers(a, json_object_get(config, "headers"), &headers, err));
	BF_TRY(bf_ice_json_take(a,
							json_pack("{s:s, s:s, s:s, s:o, s:O*}", "region", region, "uri",
									  attempt->url, "method", bf_http_method(attempt), "headers",
									  headers_json(attempt), "properties", properties),
							&call.body, err));
	if (bfi_rest_ask(&call, a, "have the request signed", answer, err) != BF_OK)
		return signer_failure(&call, c, properties, err);
	return BF_OK;
}

static BfStatus
sign(void *arg, BfArena *a, const char *uri, const char *region, bool refused,
	 BfHttpRequest *attempt, BfError *err)
{
	const BfRestAccess *x = arg;
	json_t *answer = NULL;
	const char *url;
	BfStatus status;
	Choice c;

	(void) refused;
	BF_TRY(choose(x, a, uri, &c, err));
	if (!c.vended)
	{
		(void) bf_error(err, BF_ERR_AUTH,
						"neither the catalog nor the user mapping gives credentials for S3");
		err->hint = "Let the catalog vend credentials, or set s3_access_key_id and "
					"s3_secret_access_key in the user mapping.";
		return BF_ERR_AUTH;
	}
	status = ask_signer(x->vendor, a, &c, region, attempt, &answer, err);
	/* The table's token and the signer's properties expire, and a load brings new ones. */
	if (status == BF_ERR_AUTH && json_object_get(c.grant, "remote-signing-config") != NULL)
	{
		if (renew(x->vendor, a, NULL, err) != BF_OK)
			return err->code == BF_ERR_NOTFOUND ? (err->code = BF_ERR_AUTH) : err->code;
		BF_TRY(choose(x, a, uri, &c, err));
		status = ask_signer(x->vendor, a, &c, region, attempt, &answer, err);
	}
	BF_TRY(status);
	url = bf_ice_json_text(answer, "uri");
	BF_DATA(err, url != NULL && bf_http_url_same_origin(attempt->url, url), -1,
			"the signer's answer is not for the host that was asked about");
	attempt->url = url;
	return add_headers(a, json_object_get(answer, "headers"), attempt, err);
}

BfStoreVendor
bf_rest_store_vendor(BfRestAccess *access, const char *identity)
{
	return (BfStoreVendor){.get = get,
						   .sign = access->keeps_own_keys ? NULL : sign,
						   .covers = access->keeps_own_keys ? NULL : covers,
						   .arg = access,
						   .identity = identity};
}
