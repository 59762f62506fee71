/*
 * net/token/azure.c: tokens of Microsoft Entra.
 *
 * An application posts its secret to AZURE_AUTHORITY_HOST/tenant/oauth2/v2.0/token. The server's
 * own identity is looked for where Azure's SDKs look, in this order:
 *
 *   client secret       AZURE_TENANT_ID, AZURE_CLIENT_ID, AZURE_CLIENT_SECRET
 *   workload identity   AZURE_TENANT_ID, AZURE_CLIENT_ID, AZURE_FEDERATED_TOKEN_FILE
 *   App Service         IDENTITY_ENDPOINT, IDENTITY_HEADER
 *   virtual machine     the instance metadata service, or AZURE_POD_IDENTITY_AUTHORITY_HOST
 */
#include "net/token/internal.h"

#define AUTHORITY "https://login.microsoftonline.com"
#define INSTANCE_ENDPOINT "http://169.254.169.254"
#define ALL_RIGHTS "/.default"
/* OneLake's catalog takes this scope too. */
#define STORAGE_SCOPE "https://storage.azure.com" ALL_RIGHTS
#define TENANT_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-."

typedef struct Application
{
	const char *tenant;
	const char *id; /* NULL for a managed identity: the machine's own */
	const char *secret;
	const char *assertion; /* a federated token, in place of the secret */
	const char *scope;
} Application;

static const char *
either(const char *text, const char *otherwise)
{
	return text != NULL ? text : otherwise;
}

static int
length_without_slash(const char *url)
{
	return (int) strlen(url) - (url[strlen(url) - 1] == '/');
}

static BfStatus
ask_entra(const BfiTokenFetch *f, const Application *app, BfLease *out, BfError *err)
{
	const char *authority = either(f->net->variable("AZURE_AUTHORITY_HOST"), AUTHORITY);
	const BfHttpHeader fields[] = {
		{"grant_type", "client_credentials"},
		{"client_id", app->id},
		{"client_secret", app->secret},
		{"client_assertion_type",
		 app->assertion != NULL ? "urn:ietf:params:oauth:client-assertion-type:jwt-bearer" : NULL},
		{"client_assertion", app->assertion},
		{"scope", app->scope}};
	BfHttpRequest request = {0};

	if (app->tenant == NULL || app->id == NULL || either(app->secret, app->assertion) == NULL)
		return bfi_token_fail(f, "a tenant, a client id and a secret are needed", err);
	if (app->tenant[0] == '.' || app->tenant[strspn(app->tenant, TENANT_CHARACTERS)] != '\0')
		return bfi_token_fail(f, "the tenant is no valid id or domain", err);
	BF_TRY_PTR(f->arena, request.url,
			   bf_arena_printf(f->arena, "%s%.*s/%s/oauth2/v2.0/token",
							   strstr(authority, "://") == NULL ? "https://" : "",
							   length_without_slash(authority), authority, app->tenant),
			   err);
	return bfi_token_post(f, &request, fields, BFI_TOKEN_COUNT(fields), out, err);
}

/* These services take the resource that the scope belongs to. */
static BfStatus
ask_managed_identity(BfiTokenFetch *f, const Application *app, BfLease *out, BfError *err)
{
	const char *base =
		either(f->net->variable("AZURE_POD_IDENTITY_AUTHORITY_HOST"), INSTANCE_ENDPOINT);
	const char *url = f->net->variable("IDENTITY_ENDPOINT");
	BfHttpHeader header = {"X-IDENTITY-HEADER", f->net->variable("IDENTITY_HEADER")};
	const char *version = "2019-08-01";
	BfArena *a = f->arena;
	const char *id;
	char *resource;
	char *rights;

	if (url == NULL || header.value == NULL)
	{
		header = (BfHttpHeader){"Metadata", "true"};
		version = "2018-02-01";
		f->asks_azure_instance = true;
		BF_TRY_PTR(a, url,
				   bf_arena_printf(a, "%.*s/metadata/identity/oauth2/token",
								   length_without_slash(base), base),
				   err);
	}
	BF_TRY_PTR(a, resource, bf_arena_strdup(a, app->scope), err);
	rights = strstr(resource, ALL_RIGHTS);
	if (rights != NULL)
		*rights = '\0';
	BF_TRY_PTR(a, resource, bf_http_encoded(a, resource, ""), err);
	BF_TRY_PTR(a, id, bf_http_encoded(a, either(app->id, ""), ""), err);
	BF_TRY_PTR(a, url,
			   bf_arena_printf(a, "%s?api-version=%s&resource=%s%s%s", url, version, resource,
							   app->id != NULL ? "&client_id=" : "", id),
			   err);
	return bfi_token_ask_machine(f, url, header, out, err);
}

/* The file is read each time, because its token is replaced before it expires. */
static BfStatus
from_server(BfiTokenFetch *f, Application app, BfLease *out, BfError *err)
{
	const char *own_id = f->net->variable("AZURE_CLIENT_ID");
	const char *token_file = f->net->variable("AZURE_FEDERATED_TOKEN_FILE");

	f->wanted = "a token of the server's Azure identity";
	f->hint = "Give the server process a workload identity, a managed identity, or the variables "
			  "AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET.";
	app.tenant = either(app.tenant, f->net->variable("AZURE_TENANT_ID"));
	app.id = either(app.id, own_id);
	if (own_id != NULL && strcmp(app.id, own_id) == 0)
		app.secret = f->net->variable("AZURE_CLIENT_SECRET");
	if (app.secret == NULL && token_file == NULL)
		return ask_managed_identity(f, &app, out, err);
	if (app.secret == NULL)
		BF_TRY(bfi_token_read_file(f, token_file, &app.assertion, err));
	return ask_entra(f, &app, out, err);
}

BfStatus
bfi_token_from_azure(BfiTokenFetch *f, BfLease *out, BfError *err)
{
	const Application app = {.tenant = f->login->tenant,
							 .id = f->login->client_id,
							 .secret = f->login->secret,
							 .scope = either(f->login->scope, STORAGE_SCOPE)};

	if (bfi_token_uses_server_identity(f->login))
		return from_server(f, app, out, err);
	f->wanted = "a token from Microsoft Entra";
	f->hint = "Check the user mapping's options \"azure_tenant_id\", \"azure_client_id\" and "
			  "\"azure_client_secret\", or \"use_server_identity\".";
	return ask_entra(f, &app, out, err);
}
