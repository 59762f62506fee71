/*
 * pg/table/commit/driver/rest.c: the row of Iceberg REST catalogs.
 *
 * A backend keeps one session for each server, role and set of options, so that a query costs no
 * request for the configuration.
 */
#include "pg/table/commit/catalogs.h"

#include "utils/memutils.h"

#include "catalogs/rest/table_cache.h"
#include "pg/catalog/option/logins.h"
#include "pg/catalog/store/access.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/net.h"

typedef struct Session
{
	char *key; /* all that it was made from */
	BfRestTableCache known;
} Session;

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
	const char *login = BIFANG_RESULT(const char *, bf_login_describe, a, &s->login);
	StringInfoData key;

	initStringInfo(&key);
	appendStringInfo(&key, "%u %u %d %d %s", o->serverid, o->userid, s->timeout_s, s->delegation,
					 login);
	if (keep)
		BIFANG_CALL(bf_login_keep, a, &s->login);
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

	bifang_foreach (Session, known, sessions)
		if (strcmp(known->key, key) == 0)
			return known;
	old = MemoryContextSwitchTo(TopMemoryContext);
	s = palloc0(sizeof *s);
	s->key = describe(o, &settings, true);
	BIFANG_CALL(bf_rest_new,
				bifang_arena(TopMemoryContext, "REST catalog", BIFANG_ARENA_MAX_METADATA),
				bifang_net_host(), &settings, &s->known.rest);
	s->known.arena = bifang_arena(TopMemoryContext, "REST tables", BIFANG_ARENA_MAX_METADATA);
	sessions = lappend(sessions, s);
	MemoryContextSwitchTo(old);
	return s;
}

BfRest *
bifang_rest_session(const BifangOptions *o)
{
	return session_of(o)->known.rest;
}

/* ---- vended credentials ---- */

BfStore *
bifang_rest_store(const BifangOptions *o, Oid userid, BfStore *own)
{
	const BfCatalogName name = {bifang_to_utf8(o->ns), bifang_to_utf8(o->table)};
	const BfRestStoreSpec spec = {
		name, own, {o->warehouse, o->offload_location}, !o->catalog_delegation};
	BifangOptions of_user = *o;
	const char *rights;
	BfStore *store;
	Session *s;

	of_user.userid = userid;
	s = session_of(&of_user);
	store = bf_rest_cache_find_store(&s->known, &spec);
	if (store != NULL)
		return store;
	rights = psprintf("%s %s %zu:%s %s", own->config.principal, s->key, strlen(name.ns), name.ns,
					  name.table);
	BIFANG_CALL(bf_rest_cache_add_store, &s->known, &spec,
				bifang_store_principal(rights, strlen(rights)), &store);
	return store;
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

	return found(o, bf_rest_list(session_of(o)->known.rest, a, ns, out, &err), &err);
}

static bool
rest_load(const BifangOptions *o, BfArena *a, BfCatalogName name, BifangLoaded *io)
{
	BfRestTable t;
	BfError err = {0};

	Assert(io->etag == NULL || io->known != NULL);
	if (!found(o, bf_rest_load(session_of(o)->known.rest, a, name, io->etag, &t, &err), &err))
		return false;
	io->outside = (BfIceOutside){.version = io->known};
	if (t.unchanged)
		return true;
	check(o,
		  bf_rest_cache_record_load(&session_of(o)->known, a, name, &t, io->known, &io->outside,
									&err),
		  &err);
	io->etag = t.etag;
	return true;
}

static BfCatalogAnswer
rest_commit(const BifangUpdate *u)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "REST commit", BIFANG_ARENA_MAX_METADATA);
	BfRestTableCache *k = &session_of(u->options)->known;
	BfCatalogAnswer answer;
	const char *request;
	BfError err = {0};

	if (u->request == NULL)
	{
		BIFANG_CALL(bf_ice_local_creation, a, u->local, u->name.table, &request);
		check(u->options,
			  bf_rest_cache_create_table(k, a, u->name, request, &answer, u->result, &err), &err);
	}
	else
		check(u->options,
			  bf_rest_cache_commit_table(k, a, u->name, u->request, &answer, u->result, &err),
			  &err);
	return answer;
}

static BfCatalogAnswer
rest_rename(const BifangOptions *o, BfArena *a, BfCatalogName from, BfCatalogName to)
{
	BfCatalogAnswer answer;
	BfError err = {0};

	check(o, bf_rest_rename(session_of(o)->known.rest, a, from, to, &answer, &err), &err);
	return answer;
}

static BfCatalogAnswer
rest_drop(const BifangOptions *o, BfArena *a, BfCatalogName name, bool purge)
{
	BfCatalogAnswer answer;
	BfError err = {0};

	check(o, bf_rest_drop(session_of(o)->known.rest, a, name, purge, &answer, &err), &err);
	return answer;
}

static bool
rest_takes(const BifangOptions *o, BfCatalogChange change, bool may_ask)
{
	BfRest *rest = session_of(o)->known.rest;
	BfError err = {0};
	BfArena *a;
	bool takes;

	if (!may_ask && !bf_rest_is_configured(rest))
		return true;
	a = bifang_arena(CurrentMemoryContext, "REST configuration", BIFANG_ARENA_MAX_METADATA);
	check(o, bf_rest_supports(rest, a, change, &takes, &err), &err);
	bifang_arena_free(a);
	return takes;
}

static bool
rest_adds_encryption(const BifangOptions *o, BfArena *a, BfCatalogName name, const char *dir)
{
	BfRestVendor *v;
	BfError err = {0};
	bool adds;

	BIFANG_CALL(bf_rest_cache_vendor, &session_of(o)->known, name, &v);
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
