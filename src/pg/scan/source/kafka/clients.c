/*
 * pg/scan/source/kafka/clients.c: clients of brokers, lent to memory contexts.
 *
 * A client that comes back in good order is kept for the rest of the transaction, so that planner,
 * executor and the units of a scan connect once. A feed's client is kept for some seconds
 * longer (net/kafka_kept.h). Otherwise a backend has no threads of librdkafka between transactions.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/memutils.h"

#include "net/kafka_kept.h"
#include "pg/catalog/option/logins.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/net.h"

#define IDLE_MAX 4
/* For its queues and bootstrap brokers. A client reserves more when it learns of the cluster. */
#define CLIENT_FILES 12
/* A follower has other feeds to look after. */
#define FOLLOWER_WAIT_S 3

typedef struct Loan
{
	MemoryContextCallback callback;
	BfKafkaClient *client;
} Loan;

/* In the transaction's context; NULL: there is none, or it has had no client. */
static struct
{
	MemoryContextCallback callback;
	int n;
	BfKafkaClient *clients[IDLE_MAX];
} * idle;

static bool is_follower;
static uint64 n_connects;
static int64 throttled_us;

void
bifang_kafka_follow(void)
{
	is_follower = true;
}

bool
bifang_kafka_is_follower(void)
{
	return is_follower;
}

uint64
bifang_kafka_connects(void)
{
	return n_connects;
}

int64
bifang_kafka_throttled_us(void)
{
	return throttled_us;
}

static void
set_token(BfKafkaSettings *s, const BifangOptions *o, const BifangLoginOptions *login)
{
	s->mechanism = "OAUTHBEARER";
	s->login = bifang_broker_login(o, login);
	s->token_ca_file = o->oauth_sslrootcert;
	s->extensions = bifang_to_utf8_or_null(o->oauth_extensions);
}

BfKafkaSettings
bifang_kafka_settings(const BifangOptions *o, bool produces)
{
	BfKafkaSettings s = {.brokers = bifang_to_utf8_or_null(o->brokers),
						 .protocol = o->broker_protocol,
						 .client_id = bifang_to_utf8(o->broker_client_id),
						 .rack = bifang_to_utf8_or_null(o->broker_client_rack),
						 .compression = produces ? o->broker_compression : NULL,
						 .impatient = (o->feeds_parent || is_follower) && !produces,
						 .timeout_s = is_follower && !produces
										  ? Min(o->broker_timeout, FOLLOWER_WAIT_S)
										  : o->broker_timeout,
						 .batch_bytes = produces ? o->broker_batch_size : 0,
						 .idempotent = produces && o->broker_idempotence,
						 .committed = o->isolation == BF_READ_COMMITTED,
						 .produces = produces};
	const char *server = GetForeignServer(o->serverid)->servername;
	BifangLoginOptions login;

	if (o->brokers == NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("server \"%s\" has no option \"brokers\"", server)));
	bifang_options_check_read(o);
	if (bf_kafka_needs_client_per_topic(bifang_net_host()))
		s.topic = bifang_to_utf8_or_null(o->topic);
	bifang_login_options_find(o->userid, o->serverid, &login);
	if (strstr(s.protocol, "ssl") != NULL)
	{
		s.ca_file = o->broker_sslrootcert;
		s.cert_file = login.broker_sslcert;
		s.key_file = login.broker_sslkey;
		s.key_password = bifang_to_utf8_or_null(login.broker_sslpassword);
	}
	if (strstr(s.protocol, "sasl") == NULL)
		return s;
	if (strcmp(o->broker_mechanism, "AWS_MSK_IAM") == 0)
	{
		set_token(&s, o, &login);
		return s;
	}
	if (login.broker_user == NULL || login.broker_password == NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("role \"%s\" needs a user mapping on server \"%s\" with options "
							   "\"broker_user\" and \"broker_password\"",
							   GetUserNameFromId(o->userid, false), server)));
	s.mechanism = o->broker_mechanism;
	s.user = bifang_to_utf8_or_null(login.broker_user);
	s.password = bifang_to_utf8_or_null(login.broker_password);
	if (strcmp(s.mechanism, "OAUTHBEARER") == 0)
		set_token(&s, o, &login);
	return s;
}

static void
release_files(int n)
{
	while (n-- > 0)
		ReleaseExternalFD();
}

static BfKafkaClient *
open_client(const BfKafkaSettings *settings)
{
	const BfNetHost *net = bifang_net_host();
	BfKafkaClient *c;
	BfError err;

	for (int i = 0; i < CLIENT_FILES; i++)
		if (!AcquireExternalFD())
		{
			release_files(i);
			ereport(ERROR, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
							errmsg("too many open files for another connection to Kafka"),
							errhint("Raise max_files_per_process.")));
		}
	bf_error_clear(&err);
	c = settings->impatient ? bf_kafka_take_kept(net, settings) : NULL;
	n_connects += c == NULL && settings->group == NULL && !settings->produces;
	if (c != NULL || bf_kafka_open(net, settings, &c, &err) == BF_OK)
		return c;
	release_files(CLIENT_FILES);
	bifang_report(&err);
}

static void
close_client(BfKafkaClient *c)
{
	bf_kafka_close(c);
	release_files(CLIENT_FILES);
}

static void
retire_client(BfKafkaClient *c)
{
	if (bf_kafka_settings(c)->impatient)
		bf_kafka_keep(c);
	else
		bf_kafka_close(c);
	release_files(CLIENT_FILES);
}

static void
close_idle(void *arg)
{
	Assert(idle == arg);
	while (idle->n > 0)
		retire_client(idle->clients[--idle->n]);
	idle = NULL;
}

static void
give_back(void *arg)
{
	BfKafkaClient *c = ((Loan *) arg)->client;

	throttled_us += bf_kafka_take_throttled_ms(c) * 1000;
	if (idle != NULL && idle->n < IDLE_MAX && bf_kafka_rest(c))
		idle->clients[idle->n++] = c;
	else
		close_client(c);
}

BfKafkaClient *
bifang_kafka_client(MemoryContext cxt, const BfKafkaSettings *settings)
{
	Loan *loan = MemoryContextAllocZero(cxt, sizeof *loan);

	if (idle == NULL)
	{
		idle = MemoryContextAllocZero(TopTransactionContext, sizeof *idle);
		idle->callback = (MemoryContextCallback){close_idle, idle};
		MemoryContextRegisterResetCallback(TopTransactionContext, &idle->callback);
	}
	Assert(idle->n >= 0 && idle->n <= IDLE_MAX);
	for (int i = 0; i < idle->n && loan->client == NULL; i++)
		if (bf_kafka_serves(idle->clients[i], settings))
		{
			loan->client = idle->clients[i];
			idle->clients[i] = idle->clients[--idle->n];
		}
	if (loan->client == NULL && idle->n == IDLE_MAX)
		retire_client(idle->clients[--idle->n]);
	if (loan->client == NULL)
		loan->client = open_client(settings);
	bf_kafka_set_timeout(loan->client, settings->timeout_s);
	loan->callback = (MemoryContextCallback){give_back, loan};
	MemoryContextRegisterResetCallback(cxt, &loan->callback);
	return loan->client;
}
