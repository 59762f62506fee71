/*
 * net/kafka_client.c: see kafka_client.h.
 */
#include "net/kafka_client.h"

#include <stdio.h>

#include "base/minmax.h"
#include "net/internal.h"
#include "vec/batch.h"

#define CLIENT_BYTES_MAX ((size_t) 16 << 20)
#define FIRST_ATTEMPT_MS 500
/* A host may have further addresses, which are tried after the one that refused. */
#define IMPATIENT_MS 1000
#define ATTEMPT_MS_MAX 60000
/* Throttling postpones a deadline by so much at most. */
#define THROTTLED_MS_MAX 300000
#define FETCH_REQUEST 1
/* An answer without records has about 50 bytes for each partition. */
#define EMPTY_FETCH_BYTES_MAX 65536
/* A pipe for each broker that the library knows of, and perhaps a connection. */
#define BROKER_FILES 3
#define TEXT_OF(x) #x
#define TEXT(x) TEXT_OF(x)
#define COUNT(array) (sizeof(array) / sizeof *(array))

typedef struct Property
{
	const char *name;
	const char *value; /* NULL: as the library has it */
} Property;

static const Property of_all[] = {
	{"allow.auto.create.topics", "false"},
	{"ssl.endpoint.identification.algorithm", "https"},
	{"socket.nagle.disable", "true"},
	/* Also how soon the next broker is tried where the first is down. */
	{"reconnect.backoff.ms", "20"},
	{"reconnect.backoff.max.ms", "1000"},
	/* A leader that died does not say who follows it. */
	{"topic.metadata.refresh.interval.ms", "2000"},
	{"topic.metadata.propagation.max.ms", "0"},
};

static const Property of_fetchers[] = {
	{"auto.offset.reset", "error"},
	{"auto.commit.enable", "false"},
	{"enable.auto.offset.store", "false"},
	{"enable.partition.eof", "true"},
	{"check.crcs", "true"},
	{"fetch.error.backoff.ms", "100"},
	{"queued.min.messages", TEXT(BFI_KAFKA_QUEUE_RECORDS)},
	{"queued.max.messages.kbytes", TEXT(BFI_KAFKA_QUEUE_KB)},
	{"consume.callback.max.messages", TEXT(BF_BATCH_ROWS)},
};

static const Property of_reporters[] = {
	{"enable.auto.commit", "false"},
	/* How long a commit waits for a coordinator, and so delays the end of a closed client. */
	{"session.timeout.ms", "6000"},
};

static const Property of_producers[] = {
	/* Where Java's producer would put a key. */
	{"partitioner", "murmur2_random"},
	/* How long and how large is for our timeout and for the broker to say. */
	{"message.timeout.ms", "0"},
	{"message.max.bytes", "1000000000"},
	{"queue.buffering.max.messages", TEXT(BFI_KAFKA_QUEUE_RECORDS)},
	{"queue.buffering.max.kbytes", TEXT(BFI_KAFKA_QUEUE_KB)},
};

/* The settings that are texts, by what the library calls them; NULL: it is not told. */
static const struct
{
	const char *property;
	size_t at;
} texts[] = {
	{"security.protocol", offsetof(BfKafkaSettings, protocol)},
	{"bootstrap.servers", offsetof(BfKafkaSettings, brokers)},
	{"sasl.mechanism", offsetof(BfKafkaSettings, mechanism)},
	{"sasl.username", offsetof(BfKafkaSettings, user)},
	{"sasl.password", offsetof(BfKafkaSettings, password)},
	{"ssl.ca.location", offsetof(BfKafkaSettings, ca_file)},
	{"ssl.certificate.location", offsetof(BfKafkaSettings, cert_file)},
	{"ssl.key.location", offsetof(BfKafkaSettings, key_file)},
	{"ssl.key.password", offsetof(BfKafkaSettings, key_password)},
	{"client.id", offsetof(BfKafkaSettings, client_id)},
	{"client.rack", offsetof(BfKafkaSettings, rack)},
	{"group.id", offsetof(BfKafkaSettings, group)},
	{"compression.codec", offsetof(BfKafkaSettings, compression)},
	{NULL, offsetof(BfKafkaSettings, token_ca_file)},
	{NULL, offsetof(BfKafkaSettings, extensions)},
	{NULL, offsetof(BfKafkaSettings, topic)},
};

static const char *
text_at(const BfKafkaSettings *s, size_t i)
{
	BF_ASSERT(i < COUNT(texts));
	return *(const char *const *) (const void *) ((const char *) s + texts[i].at);
}

BfStatus
bf_kafka_settings_copy(BfArena *a, const BfKafkaSettings *from, BfKafkaSettings *to, BfError *err)
{
	*to = *from;
	for (size_t i = 0; i < COUNT(texts); i++)
	{
		const char **copy = (const char **) (void *) ((char *) to + texts[i].at);

		if (*copy != NULL)
			BF_TRY_PTR(a, *copy, bf_arena_strdup(a, *copy), err);
	}
	return bf_login_keep(a, &to->login, err);
}

bool
bf_kafka_settings_equal(const BfKafkaSettings *x, const BfKafkaSettings *y)
{
	for (size_t i = 0; i < COUNT(texts); i++)
	{
		const char *one = text_at(x, i);
		const char *other = text_at(y, i);

		if (one == NULL || other == NULL ? one != other : strcmp(one, other) != 0)
			return false;
	}
	return x->timeout_s == y->timeout_s && x->committed == y->committed &&
		   x->produces == y->produces && x->batch_bytes == y->batch_bytes &&
		   x->fetch_wait_ms == y->fetch_wait_ms && x->idempotent == y->idempotent &&
		   x->impatient == y->impatient && bf_login_equal(&x->login, &y->login);
}

/* ---- trouble ---- */

/* Brokers may repeat what they were told. */
static const char *
without_secrets(const BfKafkaClient *c, const char *text)
{
	const char *const secrets[] = {c->settings.password, c->settings.key_password,
								   c->token[0] != '\0' ? c->token : NULL};

	for (size_t i = 0; i < COUNT(secrets); i++)
		if (secrets[i] != NULL && strstr(text, secrets[i]) != NULL)
			return "(text that has a password in it is left out)";
	return text;
}

/* The library has the same codes for a connection that was lost during a handshake, as to a load
 * balancer's dead address. Only its text tells that from a verdict of TLS or of the broker. */
static bool
is_refusal(const BfKafkaClient *c, int code, const char *reason)
{
	static const rd_kafka_resp_err_t passing[] = {
		RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR__TIMED_OUT, RD_KAFKA_RESP_ERR__DESTROY};

	if (code == RD_KAFKA_RESP_ERR__SSL)
		return strstr(reason, "certificate verify failed") != NULL ||
			   strstr(reason, " alert ") != NULL;
	for (size_t i = 0; i < COUNT(passing); i++)
		if (strstr(reason, c->rd->err2str(passing[i])) != NULL)
			return false;
	return code == RD_KAFKA_RESP_ERR__AUTHENTICATION;
}

/* As the next one, called by rd->poll and rd->flush, on the caller's thread. */
static void
on_error(rd_kafka_t *handle, int code, const char *reason, void *arg)
{
	BfKafkaClient *c = arg;

	(void) handle;
	c->all_down |= code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN;
	if (code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN || c->refusal != RD_KAFKA_RESP_ERR_NO_ERROR)
		return;
	c->only_refused =
		(c->only_refused || c->trouble[0] == '\0') && strstr(reason, "Connection refused") != NULL;
	snprintf(c->trouble, sizeof c->trouble, "%s", without_secrets(c, reason));
	/* Later it is more likely a broker that went away in the middle of it. */
	if (!c->answered && is_refusal(c, code, reason))
		c->refusal = (rd_kafka_resp_err_t) code;
}

static void
on_delivery(rd_kafka_t *handle, const rd_kafka_message_t *m, void *arg)
{
	BfKafkaClient *c = arg;

	(void) handle;
	if (m->err == RD_KAFKA_RESP_ERR_NO_ERROR)
		c->produce.delivered++;
	else if (c->produce.failure == RD_KAFKA_RESP_ERR_NO_ERROR)
		c->produce.failure = m->err;
	BF_ASSERT(c->produce.delivered <= c->produce.given);
}

static int64_t
now_ms(const BfKafkaClient *c)
{
	return c->net->host->now_us(c->net->host) / 1000;
}

/* A broker whose quota is used up answers without records, and then ignores the connection. */
static void
on_throttle(rd_kafka_t *handle, const char *broker, int32_t id, int ms, void *arg)
{
	BfKafkaClient *c = arg;
	const int64_t now = now_ms(c);
	const int64_t from = BF_MAX(now, c->throttled_until_ms);

	(void) handle, (void) broker, (void) id;
	if (now + ms <= from)
		return;
	c->throttled_ms += now + ms - from;
	c->throttled_until_ms = now + ms;
}

int64_t
bf_kafka_take_throttled_ms(BfKafkaClient *c)
{
	const int64_t ms = c->throttled_ms;

	c->throttled_ms = 0;
	return ms + (c->patient != NULL ? bf_kafka_take_throttled_ms(c->patient) : 0);
}

static int64_t
postponed(const BfKafkaClient *c, int64_t deadline)
{
	const int64_t after_throttling = c->throttled_until_ms + (int64_t) c->settings.timeout_s * 1000;

	return BF_MAX(deadline, BF_MIN(after_throttling, deadline + THROTTLED_MS_MAX));
}

/* On the library's threads. */
static rd_kafka_resp_err_t
on_response(rd_kafka_t *handle, int socket, const char *broker, int32_t id, int16_t request,
			int16_t version, int32_t number, size_t bytes, int64_t round_trip,
			rd_kafka_resp_err_t code, void *arg)
{
	BfKafkaClient *c = arg;

	(void) handle, (void) socket, (void) broker, (void) id, (void) version, (void) number;
	(void) round_trip;
	if (request == FETCH_REQUEST && code == RD_KAFKA_RESP_ERR_NO_ERROR &&
		bytes < EMPTY_FETCH_BYTES_MAX)
		atomic_fetch_add(&c->n_empty_fetches, 1);
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t
on_new(rd_kafka_t *handle, const rd_kafka_conf_t *conf, void *arg, char *why, size_t room)
{
	BfKafkaClient *c = arg;

	(void) conf, (void) why, (void) room;
	c->has_hooks = true;
	if (bfi_kafka_needs_gate(c->rd))
		bfi_kafka_gate_install(&c->gate, c->rd, handle);
	return c->rd->on_response(handle, "bifang", on_response, c);
}

bool
bfi_kafka_fetches_nothing(BfKafkaClient *c, unsigned *mark, unsigned n)
{
	const unsigned count = atomic_load(&c->n_empty_fetches);

	if (now_ms(c) < c->throttled_until_ms + BFI_KAFKA_WAIT_MS)
		*mark = count;
	return count - *mark >= n;
}

int64_t
bfi_kafka_deadline(const BfKafkaClient *c)
{
	BF_ASSERT(c->settings.timeout_s > 0);
	return now_ms(c) + (int64_t) c->settings.timeout_s * 1000;
}

static bool
is_turned_away(const BfKafkaClient *c)
{
	return c->settings.impatient && !c->answered && c->all_down && c->only_refused;
}

BfStatus
bfi_kafka_go_on(BfKafkaClient *c, int wait_ms, int64_t deadline, rd_kafka_resp_err_t code,
				BfError *err)
{
	bool may_pass;

	BF_ASSERT(wait_ms <= BFI_KAFKA_WAIT_MS);
	c->rd->poll(c->handle, wait_ms);
	BF_TRY(bf_check_cancel(c->net->host, err));
	if (is_turned_away(c) && now_ms(c) >= c->opened_ms + IMPATIENT_MS)
	{
		c->broken = true;
		return bf_net_unreachable(err, "the brokers refuse the connection: %s", c->trouble);
	}
	BF_TRY(bfi_kafka_replace_refused_token(c, &may_pass, err));
	if ((c->refusal == RD_KAFKA_RESP_ERR_NO_ERROR || may_pass) &&
		now_ms(c) < postponed(c, deadline))
		return bfi_kafka_renew_token(c, err);
	c->broken = true;
	if (c->refusal == RD_KAFKA_RESP_ERR__AUTHENTICATION)
		BF_FAIL(err, BF_ERR_AUTH, "the brokers refuse the login: %s", c->trouble);
	if (c->refusal != RD_KAFKA_RESP_ERR_NO_ERROR)
		return bf_net_unreachable(err, "no secure connection to the brokers: %s", c->trouble);
	return bf_net_unreachable(err, "no answer from the brokers within %d s: %s",
							  c->settings.timeout_s,
							  c->trouble[0] != '\0' ? c->trouble : c->rd->err2str(code));
}

BfStatus
bfi_kafka_await(BfKafkaClient *c, rd_kafka_queue_t *queue, rd_kafka_event_t **answer, BfError *err)
{
	const int64_t deadline = bfi_kafka_deadline(c);
	BfStatus status = BF_OK;

	while ((*answer = c->rd->queue_poll(queue, BFI_KAFKA_WAIT_MS)) == NULL &&
		   (status = bf_check_cancel(c->net->host, err)) == BF_OK && now_ms(c) < deadline)
		continue;
	c->broken |= *answer == NULL;
	return status;
}

BfStatus
bfi_kafka_refused(BfKafkaClient *c, rd_kafka_resp_err_t code, BfError *err)
{
	switch (code)
	{
		case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
		case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
			bf_error(err, BF_ERR_AUTH, "%s", c->rd->err2str(code));
			break;
		case RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION:
			bf_error(err, BF_ERR_NOTFOUND, "no topic can have this name");
			break;
		case RD_KAFKA_RESP_ERR__BAD_MSG:
		case RD_KAFKA_RESP_ERR__BAD_COMPRESSION:
		case RD_KAFKA_RESP_ERR_INVALID_MSG:
			bf_error(err, BF_ERR_CORRUPT, "damaged bytes: %s", c->rd->err2str(code));
			break;
		case RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED:
		case RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE:
		case RD_KAFKA_RESP_ERR_UNSUPPORTED_VERSION:
		case RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT:
		case RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE:
			bf_error(err, BF_ERR_UNSUPPORTED, "%s", c->rd->err2str(code));
			break;
		default: return BF_OK;
	}
	c->broken = true;
	return err->code;
}

/* ---- opening and closing ---- */

static BfStatus
set_all(const BfKafkaClient *c, rd_kafka_conf_t *conf, const Property *p, size_t n, BfError *err)
{
	char why[BF_ERROR_TEXT_MAX];

	for (size_t i = 0; i < n; i++)
		if (p[i].name != NULL && p[i].value != NULL &&
			c->rd->conf_set(conf, p[i].name, p[i].value, why, sizeof why) != RD_KAFKA_CONF_OK)
			BF_FAIL(err, BF_ERR_UNSUPPORTED, "librdkafka refuses %s: %s", p[i].name,
					without_secrets(c, why));
	return BF_OK;
}

/* false: this version of the library does not know it. */
static bool
set_if_known(const BfKafkaClient *c, rd_kafka_conf_t *conf, const char *name, const char *value)
{
	char why[BF_ERROR_TEXT_MAX];

	return c->rd->conf_set(conf, name, value, why, sizeof why) == RD_KAFKA_CONF_OK;
}

bool
bf_kafka_needs_client_per_topic(const BfNetHost *net)
{
	const BfiRdkafka *rd;
	BfError ignored = {0};

	return bfi_rdkafka(net, &rd, &ignored) == BF_OK && bfi_kafka_needs_gate(rd);
}

/* Without idempotence, one request at a time keeps the order of records that are sent again. */
static BfStatus
configure_producer(BfKafkaClient *c, rd_kafka_conf_t *conf, BfError *err)
{
	char bytes[16];
	const Property chosen[] = {{"enable.idempotence", c->settings.idempotent ? "true" : "false"},
							   {"max.in.flight", c->settings.idempotent ? NULL : "1"},
							   {"batch.size", c->settings.batch_bytes > 0 ? bytes : NULL}};

	snprintf(bytes, sizeof bytes, "%d", c->settings.batch_bytes);
	c->rd->conf_set_dr_msg_cb(conf, on_delivery);
	BF_TRY(set_all(c, conf, of_producers, COUNT(of_producers), err));
	return set_all(c, conf, chosen, COUNT(chosen), err);
}

static BfStatus
configure(BfKafkaClient *c, rd_kafka_conf_t *conf, BfError *err)
{
	const Property isolation = {"isolation.level",
								c->settings.committed ? "read_committed" : "read_uncommitted"};
	const Property cache = {"metadata.max.age.ms",
							bfi_kafka_needs_gate(c->rd) ? TEXT(BFI_KAFKA_GATE_CACHE_MS) : "900000"};
	char wait_ms[16];

	c->rd->conf_set_opaque(conf, c);
	c->rd->conf_set_log_cb(conf, NULL);
	c->rd->conf_set_error_cb(conf, on_error);
	c->rd->conf_set_throttle_cb(conf, on_throttle);
	if (c->rd->on_response != NULL)
		c->rd->conf_interceptor_add_on_new(conf, "bifang", on_new, c);
	set_if_known(c, conf, "enable.metrics.push", "false");
	for (size_t i = 0; i < COUNT(texts); i++)
		BF_TRY(set_all(c, conf, &(Property){texts[i].property, text_at(&c->settings, i)}, 1, err));
	BF_TRY(set_all(c, conf, of_all, COUNT(of_all), err));
	BF_TRY(set_all(c, conf, &cache, 1, err));
	if (c->settings.produces)
		return configure_producer(c, conf, err);
	if (c->settings.group != NULL)
		return set_all(c, conf, of_reporters, COUNT(of_reporters), err);
	c->sleeps = !set_if_known(c, conf, "fetch.queue.backoff.ms", "5");
	BF_TRY(set_all(c, conf, &isolation, 1, err));
	/* At the end of a log the broker keeps the next request waiting for so long. */
	snprintf(wait_ms, sizeof wait_ms, "%d", BF_MAX(c->settings.fetch_wait_ms, 5));
	BF_TRY(set_all(c, conf, &(Property){"fetch.wait.max.ms", wait_ms}, 1, err));
	return set_all(c, conf, of_fetchers, COUNT(of_fetchers), err);
}

static BfStatus
make_client(const BfNetHost *net, BfArena *a, const BfKafkaSettings *settings, BfKafkaClient **out,
			BfError *err)
{
	char why[BF_ERROR_TEXT_MAX];
	rd_kafka_conf_t *conf;
	BfKafkaClient *c;

	BF_NEW(a, c, 1, err);
	*c = (BfKafkaClient){.net = net, .arena = a, .users = 1, .fetch.partition = -1};
	BF_TRY(bf_kafka_settings_copy(a, settings, &c->settings, err));
	c->opened_ms = now_ms(c);
	BF_TRY(bfi_rdkafka(net, &c->rd, err));
	conf = c->rd->conf_new();
	if (configure(c, conf, err) == BF_OK)
	{
		c->handle = c->rd->new (settings->produces ? RD_KAFKA_PRODUCER : RD_KAFKA_CONSUMER, conf,
								why, sizeof why);
		*out = c;
		if (c->handle != NULL)
			return BF_OK;
		bf_net_unreachable(err, "no client of the brokers can be made: %s",
						   without_secrets(c, why));
	}
	/* If the library fails after on_new(), it has freed the hooks but left them in `conf`. Those
	 * few kilobytes cannot be freed any more. */
	if (!c->has_hooks)
		c->rd->conf_destroy(conf);
	return err->code;
}

BfStatus
bf_kafka_open(const BfNetHost *net, const BfKafkaSettings *settings, BfKafkaClient **out,
			  BfError *err)
{
	BfArena *a = bf_arena_new(net->host, "Kafka client", CLIENT_BYTES_MAX);
	BfStatus status;

	BF_ASSERT(settings->brokers != NULL && settings->timeout_s > 0);
	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = make_client(net, a, settings, out, err);
	if (status != BF_OK)
		bf_arena_free(a);
	return status;
}

static void
forget_answer(BfKafkaClient *c)
{
	if (c->question.metadata != NULL)
		c->rd->metadata_destroy(c->question.metadata);
	if (c->question.offsets != NULL)
		c->rd->topic_partition_list_destroy(c->question.offsets);
	c->question = (BfiKafkaQuestion){0};
}

void
bfi_kafka_leave(void *client)
{
	BfKafkaClient *c = client;

	if (atomic_fetch_sub(&c->users, 1) > 1)
		return;
	forget_answer(c);
	bfi_kafka_fetch_stop(c);
	if (c->patient != NULL)
		bfi_kafka_leave(c->patient);
	if (c->topic != NULL)
		c->rd->topic_destroy(c->topic);
	c->rd->destroy(c->handle);
	bf_arena_free(c->arena);
}

void
bf_kafka_close(BfKafkaClient *c)
{
	BF_ASSERT(atomic_load(&c->users) >= 1);
	c->net->release_files(c->n_files);
	c->net->errand(bfi_kafka_leave, c, BF_ERRAND_BRIEFLY);
}

/* What is in the partition's queue, and the answer that is still on its way, would stay there as
 * long as the client. Should the partition be deleted they even keep older versions of the library
 * from ever closing. So they go to a queue that is gone. */
void
bfi_kafka_fetch_halt(BfKafkaClient *c)
{
	if (c->fetch.partition >= 0 && !c->fetch.halted &&
		c->rd->consume_stop(c->topic, c->fetch.partition) != 0)
		c->broken = true;
	if (c->fetch.queue != NULL)
	{
		rd_kafka_queue_t *nowhere = c->rd->queue_new(c->handle);

		c->rd->queue_forward(c->fetch.queue, nowhere);
		c->rd->queue_destroy(nowhere);
		c->rd->queue_destroy(c->fetch.queue);
	}
	c->fetch.queue = NULL;
	c->fetch.halted = true;
}

void
bfi_kafka_fetch_stop(BfKafkaClient *c)
{
	while (c->fetch.next < c->fetch.n_held)
		c->rd->message_destroy(c->fetch.held[c->fetch.next++]);
	bfi_kafka_fetch_halt(c);
	if (c->fetch.is_passed_on)
	{
		bfi_kafka_fetch_stop(c->patient);
		c->broken |= c->patient->broken;
	}
	c->fetch.is_passed_on = false;
	c->fetch.next = c->fetch.n_held = 0;
	c->fetch.copies = NULL;
	c->fetch.halted = false;
	c->fetch.partition = -1;
}

bool
bf_kafka_rest(BfKafkaClient *c)
{
	c->window = NULL;
	if (!c->broken)
		bfi_kafka_fetch_stop(c);
	return !c->broken && c->produce.delivered == c->produce.given;
}

const BfKafkaSettings *
bf_kafka_settings(const BfKafkaClient *c)
{
	return &c->settings;
}

bool
bf_kafka_serves(const BfKafkaClient *c, const BfKafkaSettings *settings)
{
	BfKafkaSettings own = c->settings;

	own.timeout_s = settings->timeout_s;
	return bf_kafka_settings_equal(&own, settings);
}

void
bf_kafka_set_timeout(BfKafkaClient *c, int32_t timeout_s)
{
	BF_ASSERT(timeout_s > 0);
	c->settings.timeout_s = timeout_s;
}

BfStatus
bfi_kafka_use_topic(BfKafkaClient *c, const char *topic, BfError *err)
{
	BF_ASSERT(c->fetch.partition < 0);
	if (c->broken)
		return bf_net_unreachable(err, "the connection to the brokers has failed before");
	BF_TRY(bfi_kafka_renew_token(c, err));
	if (c->topic != NULL && strcmp(c->rd->topic_name(c->topic), topic) == 0)
		return BF_OK;
	BF_NEVER(err, c->topic != NULL && bfi_kafka_needs_gate(c->rd));
	if (c->topic != NULL)
		c->rd->topic_destroy(c->topic);
	c->n_partitions = c->local.n = 0;
	c->topic = c->rd->topic_new(c->handle, topic, NULL);
	return c->topic != NULL ? BF_OK : bfi_kafka_refused(c, RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION, err);
}

/* ---- questions ---- */

/* An errand. */
static void
attempt(void *arg)
{
	BfKafkaClient *c = arg;
	BfiKafkaQuestion *q = &c->question;

	BF_ASSERT(q->metadata == NULL && q->timeout_ms > 0);
	if (q->wants_metadata)
		q->code = c->rd->metadata(c->handle, q->all_topics, q->all_topics ? NULL : c->topic,
								  &q->metadata, q->timeout_ms);
	if (q->metadata != NULL && !q->all_topics)
		q->code =
			q->metadata->topic_cnt == 1 ? q->metadata->topics[0].err : RD_KAFKA_RESP_ERR__BAD_MSG;
	if (q->code == RD_KAFKA_RESP_ERR_NO_ERROR && q->offsets != NULL)
		q->code = c->rd->offsets_for_times(c->handle, q->offsets, q->timeout_ms);
	for (int i = 0; q->offsets != NULL && i < q->offsets->cnt; i++)
		if (q->code == RD_KAFKA_RESP_ERR_NO_ERROR)
			q->code = q->offsets->elems[i].err;
	bfi_kafka_leave(c);
}

/* Attempts are short at first, for between them a refusal of the login is heard. */
typedef struct Attempts
{
	int64_t deadline;
	int timeout_ms;
	bool done;
} Attempts;

static BfStatus
ask_once(BfKafkaClient *c, Attempts *t, BfError *err)
{
	BfiKafkaQuestion *q = &c->question;
	int64_t throttled, left;

	BF_ASSERT(!t->done && !c->broken);
	c->rd->poll(c->handle, 0);
	throttled = BF_MAX(c->throttled_until_ms - now_ms(c), 0);
	left = postponed(c, t->deadline) - now_ms(c);
	q->timeout_ms = (int) BF_MAX(BF_MIN(left, t->timeout_ms + throttled), 1);
	if (is_turned_away(c) && q->timeout_ms > FIRST_ATTEMPT_MS)
		q->timeout_ms = FIRST_ATTEMPT_MS;
	t->timeout_ms = t->timeout_ms < ATTEMPT_MS_MAX ? t->timeout_ms * 2 : t->timeout_ms;
	atomic_fetch_add(&c->users, 1);
	if (!c->net->errand(attempt, c, BF_ERRAND_UNTIL_CANCELLED))
	{
		c->broken = true;
		BF_FAIL(err, BF_ERR_CANCEL, "cancelled on request");
	}
	t->done = q->code == RD_KAFKA_RESP_ERR_NO_ERROR;
	c->answered |= q->metadata != NULL || t->done;
	if (c->answered && c->replaced_ms != 0)
		c->refusal = RD_KAFKA_RESP_ERR_NO_ERROR;
	if (q->metadata != NULL && q->metadata->broker_cnt > c->n_files / BROKER_FILES)
		c->n_files += c->net->reserve_files(q->metadata->broker_cnt * BROKER_FILES - c->n_files);
	if (t->done && q->offsets != NULL)
		c->kept_us = 0;
	return BF_OK;
}

/* Fails unless the question is answered, or worth asking again. */
static BfStatus
ask(BfKafkaClient *c, Attempts *t, BfError *err)
{
	const BfiKafkaQuestion *q = &c->question;

	BF_TRY(ask_once(c, t, err));
	if (t->done)
		return BF_OK;
	if (q->metadata != NULL && q->metadata->topic_cnt == 1 &&
		q->metadata->topics[0].err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
	{
		c->broken = true;
		bf_error(err, BF_ERR_NOTFOUND, "the brokers have no such topic");
		err->hint = "Create the topic on the brokers, or correct option \"topic\".";
		return err->code;
	}
	BF_TRY(bfi_kafka_refused(c, q->code, err));
	return bfi_kafka_go_on(c, BFI_KAFKA_WAIT_MS, t->deadline, q->code, err);
}

static BfStatus
ask_metadata(BfKafkaClient *c, bool all_topics, BfError *err)
{
	for (Attempts t = {bfi_kafka_deadline(c), FIRST_ATTEMPT_MS, false}; !t.done;)
	{
		forget_answer(c);
		c->question.wants_metadata = true;
		c->question.all_topics = all_topics;
		BF_TRY(ask(c, &t, err));
	}
	BF_ASSERT(c->question.metadata != NULL);
	return BF_OK;
}

BfStatus
bf_kafka_topics(BfKafkaClient *c, BfArena *a, const char ***names, int32_t *n, BfError *err)
{
	BF_TRY(bfi_kafka_renew_token(c, err));
	BF_TRY(ask_metadata(c, true, err));
	*n = c->question.metadata->topic_cnt;
	BF_NEW(a, *names, *n, err);
	for (int32_t i = 0; i < *n; i++)
		BF_TRY_PTR(a, (*names)[i], bf_arena_strdup(a, c->question.metadata->topics[i].topic), err);
	return BF_OK;
}

BfStatus
bf_kafka_partitions(BfKafkaClient *c, const char *topic, int32_t *n, BfError *err)
{
	BF_TRY(bfi_kafka_use_topic(c, topic, err));
	BF_TRY(ask_metadata(c, false, err));
	*n = c->n_partitions = c->question.metadata->topics[0].partition_cnt;
	BF_DATA(err, *n > 0, -1, "the topic has no partitions");
	return BF_OK;
}

static void
pose_offsets(BfKafkaClient *c, int32_t first, int32_t n, int64_t when)
{
	BfiKafkaQuestion *q = &c->question;
	const char *topic = c->rd->topic_name(c->topic);

	forget_answer(c);
	q->wants_metadata = bfi_kafka_needs_gate(c->rd);
	q->offsets = c->rd->topic_partition_list_new(n);
	for (int32_t i = 0; i < n; i++)
		c->rd->topic_partition_list_add(q->offsets, topic, first + i)->offset = when;
}

BfStatus
bfi_kafka_try_offsets(BfKafkaClient *c, int32_t n, int64_t when, int timeout_ms, int64_t *offsets,
					  rd_kafka_resp_err_t *code, BfError *err)
{
	const BfiKafkaQuestion *q = &c->question;
	Attempts t = {bfi_kafka_deadline(c), timeout_ms, false};

	pose_offsets(c, 0, n, when);
	BF_TRY(ask_once(c, &t, err));
	*code = q->code;
	for (int32_t i = 0; t.done && i < n; i++)
		offsets[q->offsets->elems[i].partition] = q->offsets->elems[i].offset;
	return BF_OK;
}

BfStatus
bf_kafka_offsets(BfKafkaClient *c, const char *topic, int32_t first, int32_t n, int64_t when,
				 int64_t *offsets, BfError *err)
{
	BfiKafkaQuestion *q = &c->question;

	BF_ASSERT(first >= 0 && n > 0 && when >= BF_KAFKA_START);
	BF_TRY(bfi_kafka_use_topic(c, topic, err));
	for (Attempts t = {bfi_kafka_deadline(c), FIRST_ATTEMPT_MS, false}; !t.done;)
	{
		pose_offsets(c, first, n, when);
		/* What failed may have gone to a broker that leads no more. */
		q->wants_metadata |= t.timeout_ms > FIRST_ATTEMPT_MS;
		BF_TRY(ask(c, &t, err));
	}
	BF_ASSERT(q->offsets->cnt == n);
	for (const rd_kafka_topic_partition_t *p = q->offsets->elems; p < q->offsets->elems + n; p++)
	{
		BF_DATA(err, p->offset >= (when < 0 ? 0 : -1) && p->offset < INT64_MAX, -1,
				"a broker says offset %lld", (long long) p->offset);
		offsets[p->partition - first] = p->offset;
	}
	return BF_OK;
}

static BfStatus
ask_ends(BfKafkaClient *c, const BfKafkaEnds *topics, int32_t n, BfError *err)
{
	for (Attempts t = {bfi_kafka_deadline(c), FIRST_ATTEMPT_MS, false}; !t.done;)
	{
		rd_kafka_topic_partition_list_t *list = c->rd->topic_partition_list_new(n);

		forget_answer(c);
		c->question.offsets = list;
		for (const BfKafkaEnds *e = topics; e < topics + n; e++)
			for (int32_t p = 0; p < e->n_partitions; p++)
				c->rd->topic_partition_list_add(list, e->topic, p)->offset = BF_KAFKA_END;
		BF_TRY(ask(c, &t, err));
	}
	return BF_OK;
}

BfStatus
bf_kafka_ends(BfKafkaClient *c, const BfKafkaEnds *topics, int32_t n, BfError *err)
{
	const BfKafkaEnds *e = topics;

	if (n == 1)
		return bf_kafka_offsets(c, e->topic, 0, e->n_partitions, BF_KAFKA_END, e->ends, err);
	BF_TRY(bfi_kafka_use_topic(c, e->topic, err));
	BF_TRY(ask_ends(c, topics, n, err));
	for (int i = 0; i < c->question.offsets->cnt; i++)
	{
		const rd_kafka_topic_partition_t *p = &c->question.offsets->elems[i];

		while (strcmp(e->topic, p->topic) != 0)
			e = e + 1 < topics + n ? e + 1 : topics;
		e->ends[p->partition] = p->offset;
	}
	return BF_OK;
}
