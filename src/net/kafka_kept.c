/*
 * net/kafka_kept.c: see kafka_kept.h.
 */
#include "net/kafka_kept.h"

#include "net/internal.h"

#define KEPT_MAX 16
#define KEEP_US INT64_C(10000000)
#define LOOK_MS 1000

/* Under the host's lock. */
static struct
{
	int32_t n;
	BfKafkaClient *clients[KEPT_MAX];
	bool is_watched;
} kept;

static BfKafkaClient *
remove_client(int32_t i)
{
	BfKafkaClient *c = kept.clients[i];

	kept.clients[i] = kept.clients[--kept.n];
	return c;
}

static BfKafkaClient *
remove_expired(const BfNetHost *net)
{
	for (int32_t i = 0; i < kept.n; i++)
		if (net->host->now_us(net->host) - kept.clients[i]->kept_us >= KEEP_US)
			return remove_client(i);
	return NULL;
}

/* Returns the client that must go if all places are taken. One that reports is used least. */
static BfKafkaClient *
make_room(BfKafkaClient *c)
{
	for (int32_t i = 0; i < kept.n && c->settings.group == NULL; i++)
		if (kept.clients[i]->settings.group != NULL)
			return remove_client(i);
	return c;
}

/* Runs on a thread for as long as any client is kept. */
static void
close_expired(void *arg)
{
	const BfNetHost *net = arg;

	net->lock();
	for (net->wait(LOOK_MS); kept.n > 0;)
	{
		BfKafkaClient *c = remove_expired(net);

		if (c == NULL)
		{
			net->wait(LOOK_MS);
			continue;
		}
		net->unlock();
		bfi_kafka_leave(c);
		net->lock();
	}
	kept.is_watched = false;
	net->unlock();
}

void
bf_kafka_keep(BfKafkaClient *c)
{
	const BfNetHost *net = c->net;
	BfKafkaClient *spare = c;

	net->release_files(c->n_files);
	c->n_files = 0;
	if (c->patient != NULL)
		bf_kafka_close(c->patient);
	c->patient = NULL;
	c->kept_us = net->host->now_us(net->host);
	net->lock();
	kept.is_watched = kept.is_watched || net->start(close_expired, (void *) (uintptr_t) net);
	if (kept.is_watched)
		spare = kept.n == KEPT_MAX ? make_room(c) : NULL;
	if (spare != c)
		kept.clients[kept.n++] = c;
	net->unlock();
	if (spare != NULL)
		bf_kafka_close(spare);
}

BfKafkaClient *
bf_kafka_take_kept(const BfNetHost *net, const BfKafkaSettings *settings)
{
	BfKafkaClient *c = NULL;

	net->lock();
	for (int32_t i = 0; i < kept.n && c == NULL; i++)
		if (bf_kafka_serves(kept.clients[i], settings))
			c = remove_client(i);
	net->unlock();
	if (c == NULL)
		return NULL;
	c->rd->poll(c->handle, 0);
	if (!c->all_down && c->trouble[0] == '\0')
		return c;
	bf_kafka_close(c);
	return NULL;
}

bool
bf_kafka_may_be_stale(const BfKafkaClient *c)
{
	return c->kept_us != 0;
}
