/*
 * net/kafka_gate.c: see kafka_gate.h. All of it runs on the library's threads.
 *
 * The library's main thread takes turns between its queue of work and its timers, of which one
 * removes the expired entries (rd_kafka_thread_main). A broker's thread calls on_response() before
 * it queues an answer, and the main thread calls it again before it reads the answer. The first
 * call queues a spacer, which makes the main thread sleep until the entries have expired, and then
 * turn to its timers. The queue is then: answer, spacer, answer, spacer, answer.
 *
 * A broker's thread must not wait for that itself, because the main thread sometimes waits for it.
 */
#include "net/kafka_gate.h"

#define VERSION(major, minor) ((major) << 24 | (minor) << 16)
#define METADATA_REQUEST 3
#define NAME "bifang gate"
/* If the main thread waits for us, an answer that has passed so long ago is taken to be queued. */
#define QUEUED_AFTER_MS 1000

static _Thread_local bool is_main_thread;

bool
bfi_kafka_needs_gate(const BfiRdkafka *rd)
{
	return rd->version() >= VERSION(2, 4) && rd->version() < VERSION(2, 10);
}

static void
sleep_ms(const BfiKafkaGate *g, rd_kafka_t *handle, int ms)
{
	rd_kafka_queue_t *silent = g->rd->queue_new(handle);

	(void) g->rd->queue_poll(silent, ms);
	g->rd->queue_destroy(silent);
}

/* The main thread calls this as it puts a spacer's result into the empty `results`. */
static void
on_spacer(rd_kafka_t *handle, void *arg)
{
	const BfiKafkaGate *g = arg;

	sleep_ms(g, handle, BFI_KAFKA_GATE_CACHE_MS + 1);
	g->rd->yield(handle);
}

/* A spacer is a request without any time, which the main thread fails without asking a broker. */
static void
queue_spacer(const BfiKafkaGate *g, rd_kafka_t *handle)
{
	rd_kafka_ConfigResource_t *what = g->rd->ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "none");
	rd_kafka_AdminOptions_t *options = g->rd->AdminOptions_new(handle, RD_KAFKA_ADMIN_OP_ANY);

	g->rd->AdminOptions_set_request_timeout(options, 0, NULL, 0);
	g->rd->DescribeConfigs(handle, &what, 1, options, g->results);
	g->rd->AdminOptions_destroy(options);
	g->rd->ConfigResource_destroy(what);
}

static void
lock(BfiKafkaGate *g, rd_kafka_t *handle)
{
	while (atomic_exchange(&g->is_locked, true))
		sleep_ms(g, handle, 1);
}

/* The spacer must follow the answer that passed last, which another thread may not have queued yet.
 */
static void
let_pass(BfiKafkaGate *g, rd_kafka_t *handle)
{
	const void *const this_thread = &is_main_thread;

	for (int ms = 0;; ms++)
	{
		lock(g, handle);
		if (g->results == NULL || g->n_read == g->n_passed || g->last_thread == this_thread ||
			ms == QUEUED_AFTER_MS)
			break;
		g->is_locked = false;
		sleep_ms(g, handle, 1);
	}
	if (g->results != NULL && g->n_passed > 0)
		queue_spacer(g, handle);
	g->n_passed++;
	g->last_thread = this_thread;
	g->is_locked = false;
}

static void
begin_reading(BfiKafkaGate *g)
{
	rd_kafka_event_t *result;

	while (g->results != NULL && (result = g->rd->queue_poll(g->results, 0)) != NULL)
		g->rd->event_destroy(result);
	g->n_read++;
}

static rd_kafka_resp_err_t
on_response(rd_kafka_t *handle, int socket, const char *broker, int32_t id, int16_t request,
			int16_t version, int32_t number, size_t bytes, int64_t round_trip,
			rd_kafka_resp_err_t code, void *arg)
{
	BfiKafkaGate *g = arg;

	(void) socket, (void) broker, (void) id, (void) version, (void) number, (void) bytes;
	(void) round_trip;
	if (request != METADATA_REQUEST || code != RD_KAFKA_RESP_ERR_NO_ERROR)
		return RD_KAFKA_RESP_ERR_NO_ERROR;
	if (is_main_thread)
		begin_reading(g);
	else
		let_pass(g, handle);
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t
on_thread_start(rd_kafka_t *handle, rd_kafka_thread_type_t type, const char *name, void *arg)
{
	(void) handle, (void) name, (void) arg;
	is_main_thread = type == RD_KAFKA_THREAD_MAIN;
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t
on_destroy(rd_kafka_t *handle, void *arg)
{
	BfiKafkaGate *g = arg;

	lock(g, handle);
	g->rd->queue_destroy(g->results);
	g->results = NULL;
	g->is_locked = false;
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t
bfi_kafka_gate_install(BfiKafkaGate *g, const BfiRdkafka *rd, rd_kafka_t *handle)
{
	g->rd = rd;
	g->results = rd->queue_new(handle);
	rd->queue_cb_event_enable(g->results, on_spacer, g);
	rd->interceptor_add_on_thread_start(handle, NAME, on_thread_start, g);
	rd->interceptor_add_on_destroy(handle, NAME, on_destroy, g);
	return rd->on_response(handle, NAME, on_response, g);
}
