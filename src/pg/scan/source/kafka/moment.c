/*
 * pg/scan/source/kafka/moment.c: see moment.h.
 */
#include "pg/scan/source/kafka/moment.h"

#include "utils/memutils.h"

#include "exec/read/broker/kafka_ingest.h"
#include "pg/scan/source/kafka/clients.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

/* A moment in one piece. */
typedef struct Packed
{
	BfKafkaWitness witness;
	int32 n;
	int64 offsets[FLEXIBLE_ARRAY_MEMBER]; /* starts, then ends */
} Packed;

MemoryContext
bifang_asking_context(void)
{
	return AllocSetContextCreate(CurrentMemoryContext, "bifang brokers", ALLOCSET_SMALL_SIZES);
}

static Packed *
pack(const BfKafkaMoment *m, Size *bytes)
{
	Size each = (Size) m->n_partitions * sizeof(int64);
	Packed *p = palloc0(*bytes = offsetof(Packed, offsets) + 2 * each);

	p->witness = m->witness;
	p->n = m->n_partitions;
	memcpy(p->offsets, m->starts, each);
	memcpy(p->offsets + p->n, m->ends, each);
	return p;
}

static BfKafkaMoment
unpack(Packed *p)
{
	return (BfKafkaMoment){p->n, p->offsets, p->offsets + p->n, p->witness};
}

void
bifang_moment_pin(Snapshot snap, const char *key, const BfKafkaMoment *m)
{
	Size bytes;
	const Packed *p = pack(m, &bytes);

	bifang_pin_put(snap, key, (const char *) p, bytes);
}

bool
bifang_moment_pinned(Snapshot snap, const char *key, BfKafkaMoment *out)
{
	Size bytes;
	const char *pin = bifang_pin_get(snap, key, &bytes);

	if (pin != NULL)
		*out = unpack(memcpy(palloc(bytes), pin, bytes));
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
	Size bytes;

	BF_TRY(
		bf_kafka_moment(c, bifang_arena(cxt, "ends", BIFANG_ARENA_MAX_METADATA), topic, out, err));
	*out = unpack(pack(out, &bytes));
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
	BfError err = {0};

	bifang_kafka_check(bifang_moment_try(o, snap, &m, &err), bifang_to_utf8(o->topic), &err);
	return m;
}
