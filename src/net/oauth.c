/*
 * net/oauth.c: see oauth.h.
 */
#include "net/oauth.h"

#include "base/ascii.h"
#include "base/json_pick.h"
#include "base/text.h"
#include "net/http/call.h"

#define ANSWER_BYTES_MAX ((size_t) 1 << 18)
#define REQUEST_BYTES_MAX ((size_t) 4 << 20)
/* Where the answer does not say. */
#define LIFETIME_S 300
#define NAME(text)                                 \
	{                                              \
		(const uint8_t *) (text), sizeof(text) - 1 \
	}

static BfStatus
make_form(BfArena *a, const char *scope, const char **out, BfError *err)
{
	BfBuffer *form;

	BF_TRY(bf_buffer_new(a, ANSWER_BYTES_MAX, &form, err));
	BF_TRY(bf_text_put(form, "grant_type=client_credentials", err));
	if (scope != NULL)
	{
		BF_TRY(bf_text_put(form, "&scope=", err));
		BF_TRY(bf_http_encode(form, (BfView){(const uint8_t *) scope, (uint32_t) strlen(scope)}, "",
							  err));
	}
	return bf_text_end(form, out, err);
}

static BfStatus
read_answer(BfArena *a, BfView body, int64_t now_ms, BfOauthToken *out, BfError *err)
{
	BfMembers members[] = {{.name = NAME("access_token")}, {.name = NAME("expires_in")}};
	const BfMembers wanted = {.n = 2, .list = members};
	int64_t lifetime_s = 0;
	char *token = NULL;
	BfJsonNode *nodes;

	BF_NEW(a, nodes, BF_JSON_NODES_MAX, err);
	if (!bf_json_pick(body, &wanted, nodes) || nodes->kind != BF_JSON_OBJECT)
		BF_FAIL(err, BF_ERR_AUTH, "the answer of the token endpoint is no JSON object");
	for (const BfJsonNode *n = nodes + 1; n < nodes + nodes->n_nodes; n += n->n_nodes)
		if (n->kind < BF_JSON_NUMBER || n->kind > BF_JSON_ESCAPED)
			continue;
		else if (bf_members_find(&wanted, n->name) == &members[1])
			(void) bf_ascii_number(n->text.ptr, n->text.len, INT32_MAX, &lifetime_s);
		else
		{
			BF_NEW(a, token, n->text.len + 1, err);
			(void) bf_json_unescape(n->text, (uint8_t *) token);
		}
	if (token == NULL || !bf_http_is_token(token) || strlen(token) >= sizeof out->text)
		BF_FAIL(err, BF_ERR_AUTH, "the answer of the token endpoint has no valid access token");
	lifetime_s = lifetime_s > 0 ? lifetime_s : LIFETIME_S;
	memcpy(out->text, token, strlen(token) + 1);
	out->expires_ms = now_ms + lifetime_s * 1000;
	out->renew_ms = now_ms + lifetime_s * 800;
	return BF_OK;
}

static BfStatus
request(const BfNetHost *net, BfArena *a, const BfOauthClient *client, BfOauthToken *out,
		BfError *err)
{
	BfHttpCall call = {.net = net,
					   .request = {.method = "POST",
								   .url = client->url,
								   .settings = {.user = client->id,
												.password = client->secret,
												.ca_file = client->ca_file,
												.timeout_s = client->timeout_s,
												.bytes_max = ANSWER_BYTES_MAX},
								   .own_connection = true}};
	int64_t now_ms = net->host->now_us(net->host) / 1000;
	BfHttpResponse answer;
	const char *form;

	BF_TRY(make_form(a, client->scope, &form, err));
	call.request.body = bf_http_text(form);
	BF_TRY(bf_http_set_header(&call.request, "Content-Type", "application/x-www-form-urlencoded",
							  err));
	BF_TRY(bf_http_call(&call, a, err));
	answer = call.response;
	if (answer.status >= 400 && answer.status <= 403)
		BF_FAIL(err, BF_ERR_AUTH,
				"the token endpoint refuses the client with status %d; check the options "
				"\"broker_user\", \"broker_password\" and \"oauth_scope\"",
				answer.status);
	if (answer.status != 200)
		return bf_net_unreachable(err, "the token endpoint answers with status %d", answer.status);
	return read_answer(a, answer.body, now_ms, out, err);
}

BfStatus
bf_oauth_request(const BfNetHost *net, const BfOauthClient *client, BfOauthToken *out, BfError *err)
{
	BfArena *a = bf_arena_new(net->host, "token", REQUEST_BYTES_MAX);
	BfStatus status;

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = request(net, a, client, out, err);
	bf_arena_free(a);
	return status == BF_OK ? BF_OK : bf_error_object(err, client->url);
}
