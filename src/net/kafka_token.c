/*
 * net/kafka_token.c: the token of SASL OAUTHBEARER; see internal.h.
 *
 * The library connects only once it has a token, and uses the newest one for each new connection.
 */
#include "net/internal.h"

#define EXTENSIONS_MAX 16

/* "name=value,name=value" as the library takes it: names and values in turns. */
static BfStatus
split_extensions(BfArena *a, const char *text, const char **words, size_t *n, BfError *err)
{
	for (*n = 0; text != NULL && *text != '\0'; *n += 2)
	{
		size_t pair, name;

		text += strspn(text, " ");
		pair = strcspn(text, ",");
		name = strcspn(text, "=");
		if (name >= pair || *n == (size_t) 2 * EXTENSIONS_MAX)
			BF_FAIL(err, BF_ERR_VALUE, "SASL extensions must be at most %d pairs like a=1,b=2",
					EXTENSIONS_MAX);
		BF_TRY_PTR(a, words[*n], bf_arena_strndup(a, text, name), err);
		BF_TRY_PTR(a, words[*n + 1], bf_arena_strndup(a, text + name + 1, pair - name - 1), err);
		text += pair + (text[pair] == ',');
	}
	return BF_OK;
}

static BfStatus
hand_over(BfKafkaClient *c, const BfOauthToken *token, BfError *err)
{
	const char *words[2 * EXTENSIONS_MAX];
	char why[BF_ERROR_TEXT_MAX];
	size_t n;

	BF_TRY(split_extensions(c->arena, c->settings.extensions, words, &n, err));
	if (c->rd->oauthbearer_set_token(c->handle, token->text, token->expires_ms, c->settings.user,
									 words, n, why, sizeof why) != RD_KAFKA_RESP_ERR_NO_ERROR)
		BF_FAIL(err, BF_ERR_AUTH, "librdkafka refuses the token or its extensions: %s", why);
	c->renew_ms = token->renew_ms;
	return BF_OK;
}

BfStatus
bfi_kafka_renew_token(BfKafkaClient *c, BfError *err)
{
	const BfKafkaSettings *s = &c->settings;
	BfArenaMark mark;
	BfStatus status;
	int64_t now_ms;

	if (s->token_url == NULL)
		return BF_OK;
	now_ms = c->net->host->now_us(c->net->host) / 1000;
	if (now_ms < c->renew_ms)
		return BF_OK;
	if (now_ms >= s->token->renew_ms)
		BF_TRY(bf_oauth_request(c->net,
								&(BfOauthClient){s->token_url, s->user, s->password, s->scope,
												 s->token_ca_file, s->timeout_s},
								s->token, err));
	mark = bf_arena_mark(c->arena);
	status = hand_over(c, s->token, err);
	bf_arena_rewind(c->arena, mark);
	return status;
}
