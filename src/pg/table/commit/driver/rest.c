/*
 * pg/table/commit/driver/rest.c: the row of Iceberg REST catalogs.
 *
 * A backend keeps one session for each server, role and set of options, so that a query costs no
 * request for the configuration.
 */
#include "pg/table/commit/catalogs.h"

#include "utils/memutils.h"

#include "base/map.h"
#include "catalogs/rest/rest.h"
#include "catalogs/rest/vendor.h"
#include "pg/catalog/option/logins.h"
#include "pg/catalog/store/access.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/net.h"

typedef struct Session
{
	char *key; /* all that it was made from */
	BfRest *rest;
	List *tables; /* Vended * */
} Session;

typedef struct Vended
{
	BfCatalogName name;
	BfRestVendor *vendor;
	char *token;  /* for commits, from the last load; may be NULL */
	List *stores; /* VendedStore *: one for each state of the server's and the mapping's options */
} Vended;

typedef struct VendedStore
{
	BfRestAccess access;
	BfStore store;
} VendedStore;

/* In TopMemoryContext. No session is freed, since stores may still use one with old options. */
static List *sessions = NIL;

static BfRestSettings
settings_of(const BifangOptions *o)
{
	BifangLoginOptions login;

	bifang_login_options_find(o->userid, o->serverid, &login);
	return (BfRestSettings){.uri = o->catalog_uri,
							.warehouse = o->catalog_warehouse,
							.ca_file = o->catalog_sslrootcert,
							.proxy = o->catalog_proxy,
							.headers = o->catalog_headers,
							.timeout_s = o->catalog_timeout,
							.token = login.catalog_token,
							.login = bifang_catalog_login(o, &login),
							.aws_service =
								o->catalog_auth == BF_AUTH_SIGV4 ? o->catalog_signing_name : NULL,
							.delegation = o->catalog_delegation};
}

/* Returns a text that stands for the settings. With `keep`, their texts are copied too. */
static char *
describe(const BifangOptions *o, BfRestSettings *s, bool keep)
{
	const char **const texts[] = {&s->uri,	   &s->warehouse, &s->ca_file,	  &s->proxy,
								  &s->headers, &s->token,	  &s->aws_service};
	BfArena *a = bifang_arena(CurrentMemoryContext, "login", BIFANG_ARENA_MAX_METADATA);
	const char *login;
	StringInfoData key;
	BfError err = {0};

	BIFANG_CHECK(bf_login_describe(a, &s->login, &login, &err), &err);
	initStringInfo(&key);
	appendStringInfo(&key, "%u %u %d %d %s", o->serverid, o->userid, s->timeout_s, s->delegation,
					 login);
	if (keep)
		BIFANG_CHECK(bf_login_keep(a, &s->login, &err), &err);
	else
		bifang_arena_free(a);
	for (size_t i = 0; i < lengthof(texts); i++)
	{
		const char *text = *texts[i];

		appendStringInfo(&key, " %d:%s", text != NULL ? (int) strlen(text) : -1,
						 text != NULL ? text : "");
		if (keep && text != NULL)
			*texts[i] = pstrdup(texts[i] == &s->ca_file ? text : bifang_to_utf8(text));
	}
	return key.data;
}

static Session *
session_of(const BifangOptions *o)
{
	BfRestSettings settings = settings_of(o);
	const char *key = describe(o, &settings, false);
	MemoryContext old;
	Session *s;
	BfError err = {0};

	bifang_foreach (Session, known, sessions)
		if (strcmp(known->key, key) == 0)
			return known;
	old = MemoryContextSwitchTo(TopMemoryContext);
	s = palloc0(sizeof *s);
	s->key = describe(o, &settings, true);
	BIFANG_CHECK(
		bf_rest_new(bifang_arena(TopMemoryContext, "REST catalog", BIFANG_ARENA_MAX_METADATA),
					bifang_net_host(), &settings, &s->rest, &err),
		&err);
	sessions = lappend(sessions, s);
	MemoryContextSwitchTo(old);
	return s;
}

BfRest *
bifang_rest_session(const BifangOptions *o)
{
	return session_of(o)->rest;
}

/* ---- vended credentials ---- */

static Vended *
vended_of(Session *s, BfCatalogName name)
{
	MemoryContext old;
	Vended *v;
	BfError err = {0};

	bifang_foreach (Vended, known, s->tables)
		if (strcmp(known->name.table, name.table) == 0 && strcmp(known->name.ns, name.ns) == 0)
			return known;
	old = MemoryContextSwitchTo(TopMemoryContext);
	v = palloc0(sizeof *v);
	v->name = (BfCatalogName){pstrdup(name.ns), pstrdup(name.table)};
	BIFANG_CHECK(bf_rest_vendor_new(s->rest, name, &v->vendor, &err), &err);
	s->tables = lappend(s->tables, v);
	MemoryContextSwitchTo(old);
	return v;
}

static BfStore *
new_store(const BifangOptions *o, const Session *s, Vended *v, const BfStore *own)
{
	char *rights = psprintf("%s %s %zu:%s %s", own->config.principal, s->key, strlen(v->name.ns),
							v->name.ns, v->name.table);
	char *principal = bifang_store_principal(rights, strlen(rights));
	MemoryContext old = MemoryContextSwitchTo(TopMemoryContext);
	VendedStore *x = palloc0(sizeof *x);

	x->access = (BfRestAccess){
		v->vendor,
		&own->config,
		{pstrdup(o->warehouse), o->offload_location != NULL ? pstrdup(o->offload_location) : NULL},
		!o->catalog_delegation};
	x->store.host = own->host;
	x->store.config = own->config;
	x->store.config.principal = pstrdup(principal);
	x->store.config.vendor = bf_rest_store_vendor(&x->access, x->store.config.principal);
	v->stores = lappend(v->stores, x);
	MemoryContextSwitchTo(old);
	return &x->store;
}

BfStore *
bifang_rest_store(const BifangOptions *o, Oid userid, BfStore *own)
{
	BifangOptions of_user = *o;
	Session *s;
	Vended *v;

	of_user.userid = userid;
	s = session_of(&of_user);
	v = vended_of(s, (BfCatalogName){bifang_to_utf8(o->ns), bifang_to_utf8(o->table)});
	bifang_foreach (VendedStore, x, v->stores)
		if (x->access.own == &own->config && strcmp(x->access.own_dirs[0], o->warehouse) == 0)
			return &x->store;
	return new_store(o, s, v, own);
}

/* ---- the row ---- */

/* Returns false for BF_ERR_NOTFOUND, and raises any other failure. */
static bool
found(const BifangOptions *o, BfStatus status, const BfError *err)
{
	if (status != BF_OK && status != BF_ERR_NOTFOUND)
		bifang_catalog_report(o, err);
	return status == BF_OK;
}

static void
check(const BifangOptions *o, BfStatus status, const BfError *err)
{
	if (status != BF_OK)
		bifang_catalog_report(o, err);
}

static bool
rest_names(const BifangOptions *o, BfArena *a, const char *ns, BfCatalogNames *out)
{
	BfError err = {0};

	return found(o, bf_rest_list(session_of(o)->rest, a, ns, out, &err), &err);
}

/* A catalog need not tell where the metadata file is. */
static const char *
version_of(BfArena *a, const BfRestTable *t)
{
	const char *text = t->location;
	BfError err = {0};

	if (text[0] == '\0')
		BIFANG_CHECK(bf_ice_json_take(a, json_incref(t->metadata), &text, &err), &err);
	return psprintf(
		"%016llx-%lld", (unsigned long long) bf_hash(0, text, strlen(text)),
		(long long) json_integer_value(json_object_get(t->metadata, "last-updated-ms")));
}

static BfIceOutside
outside_of(const BifangOptions *o, BfArena *a, const BfRestTable *t, const char *known)
{
	const char *version = version_of(a, t);
	BfIceMetadata *metadata = NULL;
	BfError err = {0};

	if (known == NULL || strcmp(known, version) != 0)
		check(o, bf_ice_json_metadata(a, t->metadata, &metadata, &err), &err);
	return (BfIceOutside){metadata, t->location, version};
}

static void
keep_token(const BifangOptions *o, BfCatalogName name, const char *token)
{
	Vended *v = vended_of(session_of(o), name);
	char *old = v->token;

	v->token = token != NULL ? MemoryContextStrdup(TopMemoryContext, token) : NULL;
	if (old != NULL)
		pfree(old);
}

static bool
rest_load(const BifangOptions *o, BfArena *a, BfCatalogName name, BifangLoaded *io)
{
	BfRestTable t;
	BfError err = {0};

	Assert(io->etag == NULL || io->known != NULL);
	if (!found(o, bf_rest_load(session_of(o)->rest, a, name, io->etag, &t, &err), &err))
		return false;
	io->outside = (BfIceOutside){.version = io->known};
	if (t.unchanged)
		return true;
	check(o, bf_rest_vendor_offer(vended_of(session_of(o), name)->vendor, a, &t, &err), &err);
	keep_token(o, name, t.token);
	io->etag = t.etag;
	io->outside = outside_of(o, a, &t, io->known);
	return true;
}

static BfCatalogAnswer
rest_commit(const BifangUpdate *u)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "REST commit", BIFANG_ARENA_MAX_METADATA);
	BfRest *rest = session_of(u->options)->rest;
	BfCatalogAnswer answer;
	const char *request;
	BfRestTable t;
	BfError err = {0};

	if (u->request == NULL)
	{
		BIFANG_CHECK(bf_ice_local_creation(a, u->local, u->name.table, &request, &err), &err);
		check(u->options, bf_rest_create(rest, a, u->name.ns, request, &answer, &t, &err), &err);
		keep_token(u->options, u->name, t.token);
	}
	else
	{
		const char *token = vended_of(session_of(u->options), u->name)->token;

		check(u->options, bf_rest_commit(rest, a, u->name, token, u->request, &answer, &t, &err),
			  &err);
	}
	if (t.metadata != NULL)
		*u->result = outside_of(u->options, a, &t, NULL);
	return answer;
}

static BfCatalogAnswer
rest_rename(const BifangOptions *o, BfArena *a, BfCatalogName from, BfCatalogName to)
{
	BfCatalogAnswer answer;
	BfError err = {0};

	check(o, bf_rest_rename(session_of(o)->rest, a, from, to, &answer, &err), &err);
	return answer;
}

static BfCatalogAnswer
rest_drop(const BifangOptions *o, BfArena *a, BfCatalogName name, bool purge)
{
	BfCatalogAnswer answer;
	BfError err = {0};

	check(o, bf_rest_drop(session_of(o)->rest, a, name, purge, &answer, &err), &err);
	return answer;
}

static bool
rest_takes(const BifangOptions *o, BfCatalogChange change, bool may_ask)
{
	BfRest *rest = session_of(o)->rest;
	BfError err = {0};
	BfArena *a;
	bool takes;

	if (!may_ask && !bf_rest_is_configured(rest))
		return true;
	a = bifang_arena(CurrentMemoryContext, "REST configuration", BIFANG_ARENA_MAX_METADATA);
	check(o, bf_rest_takes(rest, a, change, &takes, &err), &err);
	bifang_arena_free(a);
	return takes;
}

static bool
rest_adds_encryption(const BifangOptions *o, BfArena *a, BfCatalogName name, const char *dir)
{
	BfRestVendor *v = vended_of(session_of(o), name)->vendor;
	BfError err = {0};
	bool adds;

	check(o, bf_rest_vendor_adds_encryption(v, a, dir, &adds, &err), &err);
	return adds;
}

const BifangCatalogKind bifang_rest_catalog = {.commit = rest_commit,
											   .names = rest_names,
											   .load = rest_load,
											   .rename = rest_rename,
											   .drop = rest_drop,
											   .takes = rest_takes,
											   .adds_encryption = rest_adds_encryption,
											   .chooses_location = true,
											   .chooses_ids = true,
											   .may_lag = true,
											   .purges = true};
