/*
 * pg/scan/source/kafka/moment.c: where the partitions of a topic start and end, once per snapshot.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "utils/memutils.h"

#include "read/readers/broker/kafka_ingest.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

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
