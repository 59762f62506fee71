/*
 * pg/server/stashes.c: see stashes.h.
 */
#include "pg/server/stashes.h"

#include "miscadmin.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "utils/resowner.h"

#include "net/lease.h"
#include "pg/server/net.h"
#include "pg/server/settings.h"
#include "pg/server/shared.h"

static const int leases_kb = 512;

static const struct
{
	const char *name; /* of its setting, if it has one */
	const int *kb;
	size_t usual_bytes;
} kinds[BIFANG_STASH_KINDS] = {
	[BIFANG_STASH_PREDICATES] = {"bifang.predicate_cache", &bifang_predicate_cache_kb, 256},
	[BIFANG_STASH_LEASES] = {"shared logins", &leases_kb, 1024},
	[BIFANG_STASH_AGGREGATES] = {"bifang.aggregate_cache", &bifang_aggregate_cache_kb, 512},
};

typedef struct Listing
{
	pg_atomic_uint32 handle;
	pg_atomic_uint32 refused_kb; /* a size that is not tried again */
} Listing;

StaticAssertDecl(DSM_HANDLE_INVALID == 0 && BIFANG_STASH_KINDS == 3,
				 "shared.c has two counters for each stash, which begin at 0");

/* Of backends that make one at the same time, the first to be done is right. */
static dsm_segment *
attach_or_create(BifangStashKind kind, Listing *l)
{
	size_t bytes = Max((size_t) *kinds[kind].kb * 1024, BF_STASH_BYTES_MIN);
	uint32 handle = pg_atomic_read_u32(&l->handle);
	dsm_segment *segment;

	if (handle != DSM_HANDLE_INVALID)
		return dsm_attach(handle);
	if (pg_atomic_read_u32(&l->refused_kb) == (uint32) *kinds[kind].kb)
		return NULL;
	segment = dsm_create(bytes, 0);
	bf_stash_init(dsm_segment_address(segment), bytes, kinds[kind].usual_bytes);
	dsm_pin_segment(segment);
	if (pg_atomic_compare_exchange_u32(&l->handle, &handle, dsm_segment_handle(segment)))
		return segment;
	dsm_unpin_segment(dsm_segment_handle(segment));
	dsm_detach(segment);
	return dsm_attach(handle);
}

/* A thread that was left behind may still ask for credentials while the process ends. */
static void
keep_leases_private(dsm_segment *segment, Datum arg)
{
	bf_lease_share(bifang_net_host(), NULL);
}

/* A query does not fail for want of a cache. There are no subtransactions in parallel mode, and
 * none is needed: these errors come without a lock, and leave only the descriptor of a segment. */
static BfStash *
try_to_map(BifangStashKind kind, Listing *l)
{
	MemoryContext cxt = CurrentMemoryContext;
	ResourceOwner outer = CurrentResourceOwner;
	ResourceOwner owner = ResourceOwnerCreate(outer, "bifang cache");
	dsm_segment *volatile segment = NULL;

	Assert(INTERRUPTS_CAN_BE_PROCESSED());
	CurrentResourceOwner = owner;
	PG_TRY();
	{
		dsm_segment *attached = attach_or_create(kind, l);

		if (attached != NULL && kind == BIFANG_STASH_LEASES)
			on_dsm_detach(attached, keep_leases_private, (Datum) 0);
		segment = attached;
	}
	PG_CATCH();
	{
		ErrorData *e;

		MemoryContextSwitchTo(cxt);
		CurrentResourceOwner = outer;
		e = CopyErrorData();
		if (ERRCODE_TO_CATEGORY(e->sqlerrcode) != ERRCODE_INSUFFICIENT_RESOURCES)
			PG_RE_THROW();
		FlushErrorState();
		pg_atomic_write_u32(&l->refused_kb, (uint32) *kinds[kind].kb);
		ereport(LOG, (errcode(e->sqlerrcode),
					  errmsg("continuing without %s: %s", kinds[kind].name, e->message),
					  kind == BIFANG_STASH_LEASES ? 0 : errhint("Make the setting smaller.")));
	}
	PG_END_TRY();
	CurrentResourceOwner = outer;
	if (segment != NULL)
		dsm_pin_mapping(segment);
	ResourceOwnerRelease(owner, RESOURCE_RELEASE_BEFORE_LOCKS, false, false);
	ResourceOwnerDelete(owner);
	return segment == NULL ? NULL : dsm_segment_address(segment);
}

BfStash *
bifang_stash(BifangStashKind kind)
{
	static BfStash *mapped[BIFANG_STASH_KINDS];
	static int tried_kb[BIFANG_STASH_KINDS];

	Assert(kind < BIFANG_STASH_KINDS);
	if (*kinds[kind].kb == 0 || !IsUnderPostmaster)
		return NULL;
	if (mapped[kind] == NULL && tried_kb[kind] != *kinds[kind].kb && INTERRUPTS_CAN_BE_PROCESSED())
	{
		Listing *all = (Listing *) bifang_shared(BIFANG_SHARED_STASHES);

		mapped[kind] = all == NULL ? NULL : try_to_map(kind, &all[kind]);
		tried_kb[kind] = *kinds[kind].kb;
	}
	return mapped[kind];
}

void
bifang_share_leases(void)
{
	if (!proc_exit_inprogress)
		bf_lease_share(bifang_net_host(), bifang_stash(BIFANG_STASH_LEASES));
}

/* A cache that the settings have switched off since still has its bytes. */
static bool
wipe(dsm_handle handle)
{
	dsm_segment *mapped = dsm_find_mapping(handle);
	dsm_segment *segment = mapped != NULL ? mapped : dsm_attach(handle);
	bool done;

	if (segment == NULL)
		elog(ERROR, "a shared cache has disappeared");
	done = bf_stash_wipe(dsm_segment_address(segment));
	if (mapped == NULL)
		dsm_detach(segment);
	return done;
}

bool
bifang_stashes_wipe(void)
{
	Listing *all = (Listing *) bifang_shared(BIFANG_SHARED_STASHES);

	for (int kind = 0; all != NULL && kind < BIFANG_STASH_KINDS; kind++)
	{
		const dsm_handle handle = pg_atomic_read_u32(&all[kind].handle);

		CHECK_FOR_INTERRUPTS();
		if (kind != BIFANG_STASH_LEASES && handle != DSM_HANDLE_INVALID && !wipe(handle))
			return false;
	}
	return true;
}
