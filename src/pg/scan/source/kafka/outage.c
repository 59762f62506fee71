/*
 * pg/scan/source/kafka/outage.c: remembers, for all backends, since when brokers have not answered.
 *
 * A feed's timeout counts from the beginning of the outage, so it is waited for once. Later queries
 * still try for a second, because a query must see records as soon as the brokers are back. A
 * second may be too short to connect, so an outage that no whole wait confirms is forgotten.
 *
 * The slots are read and written without a lock. A torn or lost entry only changes a wait.
 */
#include "pg/scan/source/kafka/kafka.h"

#include <errno.h>

#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/timestamp.h"

#include "pg/server/shared.h"

#define REMEMBERED_S 60

typedef struct Outage
{
	pg_atomic_uint32 key; /* 0: the slot is free */
	pg_atomic_uint32 since_s;
	pg_atomic_uint32 confirmed_s;
} Outage;

static uint32
now_s(void)
{
	return (uint32) (GetCurrentTimestamp() / USECS_PER_SEC);
}

static uint32
key_of(const BifangOptions *o)
{
	return hash_combine(hash_combine(MyDatabaseId, o->serverid),
						hash_bytes((const unsigned char *) o->brokers, (int) strlen(o->brokers))) |
		   1U << 31;
}

/* NULL: there is no shared memory. */
static Outage *
slot_of(const BifangOptions *o)
{
	Outage *all = bifang_shared(BIFANG_SHARED_OUTAGES);

	return all == NULL
			   ? NULL
			   : &all[key_of(o) % (bifang_shared_bytes(BIFANG_SHARED_OUTAGES) / sizeof *all)];
}

static Outage *
known_outage(const BifangOptions *o)
{
	Outage *slot = slot_of(o);

	return slot != NULL && pg_atomic_read_u32(&slot->key) == key_of(o) &&
				   now_s() - pg_atomic_read_u32(&slot->confirmed_s) < REMEMBERED_S
			   ? slot
			   : NULL;
}

bool
bifang_is_outage(const BfError *err)
{
	return err->code == BF_ERR_IO && err->sys_errno == ENOTCONN;
}

int32
bifang_outage_patience(const BifangOptions *o, int32 timeout_s)
{
	Outage *known = known_outage(o);
	const uint32 lasted_s = known != NULL ? now_s() - pg_atomic_read_u32(&known->since_s) : 0;

	return lasted_s < (uint32) timeout_s ? timeout_s - (int32) lasted_s : 1;
}

void
bifang_outage_note(const BifangOptions *o, TimestampTz began)
{
	Outage *slot = slot_of(o);

	if (slot == NULL || known_outage(o) != NULL)
		return;
	pg_atomic_write_u32(&slot->since_s, (uint32) (began / USECS_PER_SEC));
	pg_atomic_write_u32(&slot->confirmed_s, now_s());
	pg_atomic_write_u32(&slot->key, key_of(o));
}

void
bifang_outage_confirm(const BifangOptions *o)
{
	Outage *known = known_outage(o);

	if (known != NULL)
		pg_atomic_write_u32(&known->confirmed_s, now_s());
}

void
bifang_outage_end(const BifangOptions *o)
{
	Outage *known = known_outage(o);

	if (known != NULL)
		pg_atomic_write_u32(&known->key, 0);
}
