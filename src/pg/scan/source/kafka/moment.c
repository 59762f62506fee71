/*
 * pg/scan/source/kafka/moment.c: where the partitions of a topic start and end, once per snapshot.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "net/kafka_kept.h"
#include "read/readers/broker/kafka_ingest.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

/* A client that was kept gets this long, and then a new one tries. */
#define KEPT_WAIT_S 2

MemoryContext
bifang_asking_context(void)
{
	return AllocSetContextCreate(CurrentMemoryContext, "bifang brokers", ALLOCSET_SMALL_SIZES);
}

void
bifang_moment_pin(Snapshot snap, const char *key, const BfKafkaMoment *m)
{
	bifang_pin_put(snap, key, bf_moment_pack(m, palloc0(bf_moment_bytes(m))), bf_moment_bytes(m));
}

bool
bifang_moment_pinned(Snapshot snap, const char *key, BfKafkaMoment *out)
{
	Size bytes;
	const char *pin = bifang_pin_get(snap, key, &bytes);

	if (pin != NULL)
		*out = bf_moment_unpack(memcpy(palloc(bytes), pin, bytes));
	return pin != NULL;
}

static char *
pin_key(const BifangOptions *o, bool committed)
{
	return psprintf("topic %d %s %s", committed, o->topic, o->brokers);
}

static char *
ends_key(const BifangOptions *o, bool committed)
{
	return psprintf("ends of %s", pin_key(o, committed));
}

static BfStatus
ask(MemoryContext cxt, BfKafkaClient *c, const char *topic, BfKafkaMoment *out, BfError *err)
{
	BF_TRY(
		bf_kafka_moment(c, bifang_arena(cxt, "ends", BIFANG_ARENA_MAX_METADATA), topic, out, err));
	*out = bf_moment_unpack(bf_moment_pack(out, palloc0(bf_moment_bytes(out))));
	return BF_OK;
}

BfStatus
bifang_moment_try(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m, BfError *err)
{
	const char *topic = bifang_to_utf8(o->topic);
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	MemoryContext cxt = bifang_asking_context();
	BfKafkaClient *c = bifang_kafka_client(cxt, &settings);
	bool pinned = bifang_moment_pinned(snap, pin_key(o, settings.committed), m);
	BfStatus status =
		pinned ? bf_kafka_check_witness(c, topic, &m->witness, err) : ask(cxt, c, topic, m, err);
	BfKafkaMoment all;

	if (status == BF_OK && !pinned)
	{
		/* What counts as committed is no more than all that the snapshot has seen. */
		if (settings.committed && bifang_moment_pinned(snap, pin_key(o, false), &all))
			bf_moment_keep_within(m, &all);
		if (bifang_moment_pinned(snap, ends_key(o, settings.committed), &all))
			bf_moment_keep_within(m, &all);
		bifang_moment_pin(snap, pin_key(o, settings.committed), m);
	}
	MemoryContextDelete(cxt);
	return status;
}

BfKafkaMoment
bifang_moment_of(const BifangOptions *o, Snapshot snap)
{
	BfKafkaMoment m = {0};

	BIFANG_CALL_OF(bifang_to_utf8(o->topic), bifang_moment_try, o, snap, &m);
	return m;
}

static BfStatus
ask_ends(const BifangOptions *o, const BfKafkaSettings *settings, BfKafkaMoment *m, BfError *err)
{
	for (;;)
	{
		MemoryContext cxt = bifang_asking_context();
		BfKafkaClient *c = bifang_kafka_client(cxt, settings);
		const bool may_be_stale = bf_kafka_may_be_stale(c);
		BfStatus status;

		if (may_be_stale)
			bf_kafka_set_timeout(c, Min(settings->timeout_s, KEPT_WAIT_S));
		status = bf_kafka_moment_ends(c, bifang_arena(cxt, "ends", BIFANG_ARENA_MAX_METADATA),
									  bifang_to_utf8(o->topic), m, err);
		if (status == BF_OK)
			*m = bf_moment_unpack(bf_moment_pack(m, palloc0(bf_moment_bytes(m))));
		MemoryContextDelete(cxt);
		if (status == BF_OK || !may_be_stale || !bifang_is_outage(err))
			return status;
		bf_error_clear(err);
	}
}

BfStatus
bifang_ends_try(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m, BfError *err)
{
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	const TimestampTz began = GetCurrentTimestamp();
	BfKafkaMoment all;
	BfStatus status;

	if (bifang_moment_pinned(snap, pin_key(o, settings.committed), m) ||
		bifang_moment_pinned(snap, ends_key(o, settings.committed), m))
		return BF_OK;
	if (!bifang_kafka_is_follower())
		settings.timeout_s = bifang_outage_patience(o, settings.timeout_s);
	status = ask_ends(o, &settings, m, err);
	if (status != BF_OK && bifang_is_outage(err))
	{
		bifang_outage_note(o, began);
		if (settings.timeout_s > 1)
			bifang_outage_confirm(o);
	}
	if (status != BF_OK)
		return status;
	bifang_outage_end(o);
	if (settings.committed && bifang_moment_pinned(snap, pin_key(o, false), &all))
		bf_moment_keep_within(m, &all);
	bifang_moment_pin(snap, ends_key(o, settings.committed), m);
	return BF_OK;
}
