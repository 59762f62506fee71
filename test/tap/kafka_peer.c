/*
 * Somebody else at a Kafka cluster, through librdkafka alone.
 *
 *   kafka_peer BROKERS     of real ones
 *   kafka_peer             runs the library's mock of three, and says their addresses first
 *
 * It answers each line of its input with one; the commands are in the table at the end.
 */
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <librdkafka/rdkafka.h>

#include <librdkafka/rdkafka_mock.h>

#define MOCK_BROKERS 3
#define WAIT_MS 170000
#define FIRST_TIME_MS 1700000000000LL
#define FETCH_REQUEST 1
#define PRODUCE_REQUEST 0
#define FIND_COORDINATOR_REQUEST 10
#define INIT_PRODUCER_ID_REQUEST 22

static char brokers[512];
static char why[512];
static rd_kafka_t *mock_owner;
static rd_kafka_mock_cluster_t *mock;
static rd_kafka_t *plain;
static rd_kafka_t *transactional;
static bool in_transaction;
static char *words[16];
static int next_word;
static int n_failed;

static const char *
word(void)
{
	return words[next_word] != NULL ? words[next_word++] : "";
}

static int
number(void)
{
	return atoi(word());
}

static void
check(rd_kafka_resp_err_t code)
{
	if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
		printf("failed: %s", rd_kafka_err2str(code));
}

static void
check_error(rd_kafka_error_t *error)
{
	if (error != NULL)
		printf("failed: %s", rd_kafka_error_string(error));
}

static void
on_delivery(rd_kafka_t *handle, const rd_kafka_message_t *m, void *arg)
{
	n_failed += m->err != RD_KAFKA_RESP_ERR_NO_ERROR;
}

/* Properties are names and values in turns, up to a NULL. */
static rd_kafka_t *
client(rd_kafka_type_t type, const char *const *properties)
{
	rd_kafka_conf_t *conf = rd_kafka_conf_new();

	rd_kafka_conf_set_log_cb(conf, NULL);
	rd_kafka_conf_set(conf, "bootstrap.servers", brokers, why, sizeof why);
	for (; *properties != NULL; properties += 2)
		rd_kafka_conf_set(conf, properties[0], properties[1], why, sizeof why);
	if (type == RD_KAFKA_PRODUCER)
		rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
	return rd_kafka_new(type, conf, why, sizeof why);
}

static rd_kafka_t *
producer(void)
{
	if (plain == NULL)
		plain = client(RD_KAFKA_PRODUCER,
					   (const char *[]){"enable.idempotence", mock != NULL ? "false" : "true",
										"topic.metadata.refresh.interval.ms", "1000", NULL});
	return in_transaction ? transactional : plain;
}

/* A producer knows topics that are gone, and where their leaders were. */
static void
forget(void)
{
	if (plain != NULL)
		rd_kafka_destroy(plain);
	plain = NULL;
}

/* ---- the mock ---- */

static in_port_t ports[MOCK_BROKERS];
static int n_bound;

/* The mock lets the system choose its ports; a second one must be where the first was. */
int
bind(int fd, const struct sockaddr *address, socklen_t n)
{
	struct sockaddr_in in = *(const struct sockaddr_in *) address;
	in_port_t *port = in.sin_port == 0 ? &ports[n_bound++ % MOCK_BROKERS] : &in.sin_port;

	in.sin_port = *port;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (syscall(SYS_bind, fd, &in, n) != 0 || getsockname(fd, (struct sockaddr *) &in, &n) != 0)
		return -1;
	*port = in.sin_port;
	return 0;
}

static _Atomic long long n_sent;

static _Atomic bool changes_ids;

/* In an answer with metadata, a topic has an error code, its name and its id. */
static void
change_id(const struct iovec *piece)
{
	static const char before[] = "\0\0\011restless";
	static unsigned char n_answers;
	unsigned char *bytes = piece->iov_base;

	for (size_t i = 0; i + sizeof before <= piece->iov_len; i++)
		if (memcmp(bytes + i, before, sizeof before - 1) == 0)
			bytes[i + sizeof before - 1] = ++n_answers;
}

/* From now on, the topic "restless" has another id in each answer, as if it was made again. */
static void
change_ids(void)
{
	changes_ids = true;
}

/* Counts the bytes that the mock's brokers send. */
ssize_t
sendmsg(int fd, const struct msghdr *message, int flags)
{
	struct sockaddr_in in;
	ssize_t n;

	for (size_t i = 0; changes_ids && i < message->msg_iovlen; i++)
		change_id(&message->msg_iov[i]);
	n = syscall(SYS_sendmsg, fd, message, flags);
	if (n > 0 && getsockname(fd, (struct sockaddr *) &in, &(socklen_t){sizeof in}) == 0)
		for (int i = 0; i < MOCK_BROKERS; i++)
			n_sent += in.sin_port == ports[i] ? n : 0;
	return n;
}

static void
sent(void)
{
	printf("%lld", (long long) n_sent);
}

/* All topics are gone. */
static void
renew(void)
{
	forget();
	if (mock != NULL)
	{
		rd_kafka_mock_cluster_destroy(mock);
		/* As long as brokers take to delete a topic and to make it. */
		usleep(300 * 1000);
	}
	else
		mock_owner = client(RD_KAFKA_PRODUCER, (const char *[]){NULL});
	mock = rd_kafka_mock_cluster_new(mock_owner, MOCK_BROKERS);
	snprintf(brokers, sizeof brokers, "%s", rd_kafka_mock_cluster_bootstraps(mock));
	printf("%s", brokers);
}

/* topic partition broker */
static void
lead(void)
{
	const char *topic = word();
	int partition = number();

	check(rd_kafka_mock_partition_set_leader(mock, topic, partition, number()));
	forget();
}

static void
down(void)
{
	check(rd_kafka_mock_broker_set_down(mock, number()));
}

static void
up(void)
{
	check(rd_kafka_mock_broker_set_up(mock, number()));
}

/* milliseconds that all answers take */
static void
slow(void)
{
	int ms = number();

	for (int i = 1; i <= MOCK_BROKERS; i++)
		check(rd_kafka_mock_broker_set_rtt(mock, i, ms));
}

/* topic code */
static void
topic_error(void)
{
	const char *topic = word();

	rd_kafka_mock_topic_set_error(mock, topic, number());
}

/* fetch|produce|init code ...: what the next requests get */
static void
request_errors(void)
{
	const char *name = word();
	int16_t request = strcmp(name, "fetch") == 0	 ? FETCH_REQUEST
					  : strcmp(name, "produce") == 0 ? PRODUCE_REQUEST
													 : INIT_PRODUCER_ID_REQUEST;

	rd_kafka_mock_clear_request_errors(mock, request);
	while (words[next_word] != NULL)
		rd_kafka_mock_push_request_errors(mock, request, 1, number());
}

/* group broker: with 0, no group has a coordinator */
static void
coordinator(void)
{
	const char *group = word();
	int broker = number();

	rd_kafka_mock_clear_request_errors(mock, FIND_COORDINATOR_REQUEST);
	if (broker != 0)
		check(rd_kafka_mock_coordinator_set(mock, "group", group, broker));
	for (int i = 0; broker == 0 && i < 100000; i++)
		rd_kafka_mock_push_request_errors(mock, FIND_COORDINATOR_REQUEST, 1,
										  RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE);
}

/* ---- topics ---- */

static void
await_admin(rd_kafka_queue_t *queue)
{
	rd_kafka_event_t *event = rd_kafka_queue_poll(queue, WAIT_MS);
	const rd_kafka_topic_result_t **results = NULL;
	size_t n;

	check(event != NULL ? rd_kafka_event_error(event) : RD_KAFKA_RESP_ERR__TIMED_OUT);
	if (event != NULL && rd_kafka_event_CreateTopics_result(event) != NULL)
		results = rd_kafka_CreateTopics_result_topics(event, &n);
	if (results != NULL)
		check(rd_kafka_topic_result_error(results[0]));
	rd_kafka_event_destroy(event);
	rd_kafka_queue_destroy(queue);
	forget();
}

/* topic partitions [replicas like 2,3 [property value ...]] */
static void
create(void)
{
	const char *topic = word();
	int partitions = number();
	int32_t ids[3];
	int n = sscanf(word(), "%d,%d,%d", &ids[0], &ids[1], &ids[2]);
	rd_kafka_NewTopic_t *t;
	rd_kafka_queue_t *queue;

	if (mock != NULL)
	{
		check(rd_kafka_mock_topic_create(mock, topic, partitions, MOCK_BROKERS));
		for (int i = 0; i < partitions; i++)
			check(rd_kafka_mock_partition_set_leader(mock, topic, i, i % MOCK_BROKERS + 1));
		return;
	}
	t = rd_kafka_NewTopic_new(topic, partitions, -1, why, sizeof why);
	for (int i = 0; i < partitions; i++)
		check(rd_kafka_NewTopic_set_replica_assignment(t, i, ids, (size_t) n, why, sizeof why));
	while (words[next_word] != NULL)
	{
		const char *name = word();

		check(rd_kafka_NewTopic_set_config(t, name, word()));
	}
	queue = rd_kafka_queue_new(producer());
	rd_kafka_CreateTopics(producer(), &t, 1, NULL, queue);
	await_admin(queue);
}

static void
drop(void)
{
	rd_kafka_DeleteTopic_t *t = rd_kafka_DeleteTopic_new(word());
	rd_kafka_queue_t *queue = rd_kafka_queue_new(producer());

	rd_kafka_DeleteTopics(producer(), &t, 1, NULL, queue);
	await_admin(queue);
}

/* topic offset: of partition 0 all before it */
static void
trim(void)
{
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
	rd_kafka_topic_partition_t *p = rd_kafka_topic_partition_list_add(list, word(), 0);
	rd_kafka_queue_t *queue = rd_kafka_queue_new(producer());
	rd_kafka_DeleteRecords_t *records;

	p->offset = number();
	records = rd_kafka_DeleteRecords_new(list);
	rd_kafka_DeleteRecords(producer(), &records, 1, NULL, queue);
	await_admin(queue);
}

/* Of each partition of a topic. */
static void
leaders(void)
{
	rd_kafka_topic_t *topic = rd_kafka_topic_new(producer(), word(), NULL);
	const rd_kafka_metadata_t *m = NULL;

	rd_kafka_metadata(producer(), 0, topic, &m, 5000);
	for (int i = 0; m != NULL && i < m->topics[0].partition_cnt; i++)
		printf("%d", m->topics[0].partitions[i].leader);
	rd_kafka_topic_destroy(topic);
	forget();
}

/* ---- records ---- */

static double
seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double) now.tv_sec + (double) now.tv_nsec / 1e9;
}

static void
flush(void)
{
	check(rd_kafka_flush(producer(), WAIT_MS));
	if (n_failed > 0)
		printf("failed: %d records", n_failed);
	n_failed = 0;
}

/* topic partition n text [bytes [keys]]: record i has key k<i % keys>, value <text><i> with spaces
 * behind it, and is i seconds younger than the first, but every tenth a minute older than that. */
static void
produce(void)
{
	static char value[100000];
	const char *topic = word();
	int partition = number();
	int n = number();
	const char *text = word();
	int bytes = number();
	int keys = number();

	for (int i = 0; i < n; i++)
	{
		char key[16];
		size_t key_len = (size_t) sprintf(key, "k%d", keys > 0 ? i % keys : i);
		size_t len = (size_t) sprintf(value, "%s%-*d", text, bytes, i);
		int64_t time = FIRST_TIME_MS + (i - (i % 10 == 9 ? 60 : 0)) * 1000LL;

		while (rd_kafka_producev(producer(), RD_KAFKA_V_TOPIC(topic),
								 RD_KAFKA_V_PARTITION(partition), RD_KAFKA_V_KEY(key, key_len),
								 RD_KAFKA_V_VALUE(value, len), RD_KAFKA_V_TIMESTAMP(time),
								 RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
								 RD_KAFKA_V_END) == RD_KAFKA_RESP_ERR__QUEUE_FULL)
			rd_kafka_poll(producer(), 10);
	}
	flush();
}

/* topic partitions first n [keys [rate]]: JSON of about 140 bytes for the numbers from `first` on.
 * A record's id is its number modulo `keys`, and chooses its partition. `rate` is for a second. */
static void
produce_json(void)
{
	const char *topic = word();
	const int partitions = number();
	const long first = number();
	const long n = number();
	const long keys = number();
	const long rate = number();
	const double began = seconds();

	for (long i = first; i < first + n; i++)
	{
		const long id = keys > 0 ? i % keys : i;
		char key[24], value[256];
		const size_t key_len = (size_t) sprintf(key, "%ld", id);
		const size_t len = (size_t) sprintf(
			value,
			"{\"id\": %ld, \"version\": %ld, \"kind\": \"kind %ld\", \"amount\": %ld.%02ld, "
			"\"at\": %lld, \"note\": \"order %ld of customer %ld\"}",
			id, i, i % 7, i % 1000, i % 100, FIRST_TIME_MS + i, i, i * 7919 % 100000);

		while (rate > 0 && (seconds() - began) * (double) rate < (double) (i - first))
			rd_kafka_poll(producer(), 2);
		while (rd_kafka_producev(producer(), RD_KAFKA_V_TOPIC(topic),
								 RD_KAFKA_V_PARTITION((int) (id % partitions)),
								 RD_KAFKA_V_KEY(key, key_len), RD_KAFKA_V_VALUE(value, len),
								 RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
								 RD_KAFKA_V_END) == RD_KAFKA_RESP_ERR__QUEUE_FULL)
			rd_kafka_poll(producer(), 10);
	}
	flush();
}

/* group topic partitions: the offsets that the group has */
static void
committed(void)
{
	rd_kafka_t *consumer = client(RD_KAFKA_CONSUMER, (const char *[]){"group.id", word(), NULL});
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
	const char *topic = word();

	rd_kafka_topic_partition_list_add_range(list, topic, 0, number() - 1);
	check(rd_kafka_committed(consumer, list, WAIT_MS));
	for (int i = 0; i < list->cnt; i++)
		printf("%s%lld", i > 0 ? "," : "", (long long) list->elems[i].offset);
	rd_kafka_topic_partition_list_destroy(list);
	rd_kafka_destroy(consumer);
}

/* group topic seconds: is a member for so long */
static void
member(void)
{
	rd_kafka_t *consumer = client(RD_KAFKA_CONSUMER, (const char *[]){"group.id", word(), NULL});
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);

	rd_kafka_topic_partition_list_add(list, word(), RD_KAFKA_PARTITION_UA);
	check(rd_kafka_subscribe(consumer, list));
	sleep((unsigned) number());
	check(rd_kafka_consumer_close(consumer));
}

/* topic: into partition 0 what is NULL, empty, or has headers */
static void
produce_odd(void)
{
	const char *topic = word();

	check(rd_kafka_producev(producer(), RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(0),
							RD_KAFKA_V_TIMESTAMP(1), RD_KAFKA_V_END));
	check(rd_kafka_producev(producer(), RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(0),
							RD_KAFKA_V_TIMESTAMP(2), RD_KAFKA_V_KEY("", 0), RD_KAFKA_V_VALUE("", 0),
							RD_KAFKA_V_HEADER("a", "one", 3), RD_KAFKA_V_HEADER("a", NULL, 0),
							RD_KAFKA_V_HEADER("\"\xff", "", 0), RD_KAFKA_V_END));
	flush();
}

static void
begin(void)
{
	if (transactional == NULL)
	{
		transactional =
			client(RD_KAFKA_PRODUCER, (const char *[]){"transactional.id", "peer",
													   "transaction.timeout.ms", "600000", NULL});
		check_error(rd_kafka_init_transactions(transactional, WAIT_MS));
	}
	check_error(rd_kafka_begin_transaction(transactional));
	in_transaction = true;
}

/* What is produced from now on is no part of the transaction, which stays open. */
static void
aside(void)
{
	in_transaction = false;
}

/* commit|abort */
static void
end(void)
{
	check_error(strcmp(word(), "commit") == 0 ? rd_kafka_commit_transaction(transactional, WAIT_MS)
											  : rd_kafka_abort_transaction(transactional, WAIT_MS));
	in_transaction = false;
}

static void
show_bytes(const char *before, const void *bytes, size_t n)
{
	printf("%s%.*s", before, bytes != NULL ? (int) n : 1, bytes != NULL ? (char *) bytes : "-");
}

static void
show(const rd_kafka_message_t *m)
{
	rd_kafka_headers_t *headers = NULL;
	const char *name;
	const void *value;
	size_t n;

	printf("[%d %lld", m->partition, (long long) rd_kafka_message_timestamp(m, NULL));
	show_bytes(" ", m->key, m->key_len);
	show_bytes(" ", m->payload, m->len);
	rd_kafka_message_headers(m, &headers);
	for (size_t i = 0; headers != NULL && !rd_kafka_header_get_all(headers, i, &name, &value, &n);
		 i++)
	{
		printf(" %s", name);
		show_bytes("=", value, n);
	}
	printf("]");
}

/* topic partitions [show | property value ...]: all records; how many, and their values' bytes */
static void
consume(void)
{
	const char *properties[20] = {"enable.partition.eof", "true", "fetch.wait.max.ms", "5"};
	const char *name = word();
	int partitions = number();
	bool shows = words[next_word] != NULL && words[next_word + 1] == NULL;
	long long n = 0, bytes = 0;
	rd_kafka_t *consumer;
	rd_kafka_topic_t *topic;
	rd_kafka_queue_t *queue;

	for (int i = 4; !shows && words[next_word] != NULL; i++)
		properties[i] = word();
	consumer = client(RD_KAFKA_CONSUMER, properties);
	topic = rd_kafka_topic_new(consumer, name, NULL);
	queue = rd_kafka_queue_new(consumer);
	for (int i = 0; i < partitions; i++)
		rd_kafka_consume_start_queue(topic, i, 0, queue);
	for (int left = partitions; left > 0;)
	{
		rd_kafka_message_t *m = rd_kafka_consume_queue(queue, WAIT_MS);

		left -= m->err != RD_KAFKA_RESP_ERR_NO_ERROR;
		n += m->err == RD_KAFKA_RESP_ERR_NO_ERROR;
		bytes += m->err == RD_KAFKA_RESP_ERR_NO_ERROR ? (long long) m->len : 0;
		if (shows && m->err == RD_KAFKA_RESP_ERR_NO_ERROR)
			show(m);
		rd_kafka_message_destroy(m);
	}
	for (int i = 0; i < partitions; i++)
		rd_kafka_consume_stop(topic, i);
	rd_kafka_queue_destroy(queue);
	rd_kafka_topic_destroy(topic);
	rd_kafka_destroy(consumer);
	if (!shows)
		printf("%lld|%lld", n, bytes);
}

static void
version(void)
{
	printf("%d", rd_kafka_version());
}

static void
pid(void)
{
	printf("%d", (int) getpid());
}

static const struct
{
	const char *name;
	void (*run)(void);
} commands[] = {
	/* Of the mock. */
	{"renew", renew},
	{"lead", lead},
	{"down", down},
	{"up", up},
	{"slow", slow},
	{"topic_error", topic_error},
	{"request_errors", request_errors},
	{"coordinator", coordinator},
	{"sent", sent},
	{"change_ids", change_ids},
	/* Of real brokers. */
	{"drop", drop},
	{"trim", trim},
	{"leaders", leaders},
	{"begin", begin},
	{"aside", aside},
	{"member", member},
	{"end", end},
	/* Of both. */
	{"version", version},
	{"pid", pid},
	{"create", create},
	{"produce", produce},
	{"produce_json", produce_json},
	{"produce_odd", produce_odd},
	{"committed", committed},
	{"consume", consume},
};

int
main(int argc, char **argv)
{
	char line[1024];

	if (argc > 1)
		printf("%s", strncpy(brokers, argv[1], sizeof brokers - 1));
	else
		renew();
	while (puts(""), fflush(stdout), fgets(line, sizeof line, stdin) != NULL)
	{
		size_t i = 0;

		memset(words, 0, sizeof words);
		for (char *w = strtok(line, " \n"); w != NULL && i < 15; w = strtok(NULL, " \n"))
			words[i++] = w;
		next_word = 1;
		for (i = 0; strcmp(commands[i].name, words[0]) != 0;)
			if (++i == sizeof commands / sizeof *commands)
				return 2;
		commands[i].run();
	}
	_exit(0);
}
