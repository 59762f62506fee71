/*
 * pg/ingest/capture/slot.c: see slot.h.
 */
#include "pg/ingest/capture/slot.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "access/xlogutils.h"
#include "miscadmin.h"
#include "replication/logical.h"
#include "replication/slot.h"
#include "replication/walreceiver.h"
#include "storage/lmgr.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/varlena.h"

#include "pg/catalog/rows/rows.h"
#include "pg/ingest/hooks.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

#define NAME_PREFIX "bifang_mirror_"

/* What the end of the transaction does to a slot. */
typedef struct Pending
{
	NameData name;
	bool created; /* else it is to be dropped */
	int level;	  /* of the subtransaction */
} Pending;

static List *pending = NIL; /* Pending *, in TopTransactionContext */

/* ---- looking at slots ---- */

static bool
is_ours(const ReplicationSlot *slot)
{
	return slot->data.database == MyDatabaseId &&
		   strcmp(NameStr(slot->data.plugin), BIFANG_OUTPUT_PLUGIN) == 0;
}

/* The caller holds ReplicationSlotControlLock. */
static ReplicationSlot
copy_of(ReplicationSlot *slot)
{
	ReplicationSlot copy;

	SpinLockAcquire(&slot->mutex);
	copy = *slot;
	SpinLockRelease(&slot->mutex);
	return copy;
}

BifangSlotState
bifang_slot_state(const char *name, XLogRecPtr *confirmed)
{
	ReplicationSlot copy = {0};
	ReplicationSlot *slot;

	if (max_replication_slots == 0)
		return BIFANG_SLOT_MISSING;
	LWLockAcquire(ReplicationSlotControlLock, LW_SHARED);
	slot = SearchNamedReplicationSlot(name, false);
	if (slot != NULL)
		copy = copy_of(slot);
	LWLockRelease(ReplicationSlotControlLock);
	*confirmed = copy.data.confirmed_flush;
	if (slot == NULL)
		return BIFANG_SLOT_MISSING;
	if (!is_ours(&copy))
		return BIFANG_SLOT_FOREIGN;
	return bifang_slot_is_invalidated(&copy) ? BIFANG_SLOT_INVALIDATED : BIFANG_SLOT_USABLE;
}

/* ReplicationSlot * of all slots in use, as copies. */
static List *
all_slots(void)
{
	List *slots = NIL;

	LWLockAcquire(ReplicationSlotControlLock, LW_SHARED);
	for (int i = 0; i < max_replication_slots; i++)
		if (ReplicationSlotCtl->replication_slots[i].in_use)
		{
			ReplicationSlot *copy = palloc(sizeof *copy);

			*copy = copy_of(&ReplicationSlotCtl->replication_slots[i]);
			slots = lappend(slots, copy);
		}
	LWLockRelease(ReplicationSlotControlLock);
	return slots;
}

static bool
is_of_mirror(const ReplicationSlot *slot)
{
	return slot->data.persistency == RS_PERSISTENT &&
		   strncmp(NameStr(slot->data.name), NAME_PREFIX, strlen(NAME_PREFIX)) == 0;
}

List *
bifang_slot_names(void)
{
	List *names = NIL;

	bifang_foreach (ReplicationSlot, slot, all_slots())
		if (is_ours(slot) && is_of_mirror(slot))
			names = lappend(names, NameStr(slot->data.name));
	return names;
}

/* A primary that only passes through recovery receives no WAL, and keeps its slots. */
void
bifang_slots_drop_on_standby(void)
{
	static bool is_done = false;
	XLogRecPtr chunk_start;

	if (is_done || GetWalRcvFlushRecPtr(&chunk_start, NULL) <= chunk_start)
		return;
	is_done = true;
	bifang_foreach (const ReplicationSlot, slot, all_slots())
		if (strcmp(NameStr(slot->data.plugin), BIFANG_OUTPUT_PLUGIN) == 0 && is_of_mirror(slot) &&
			!bifang_slot_is_synced(slot) && !bifang_slot_is_active(slot))
		{
			ereport(
				LOG,
				(errmsg("dropping replication slot \"%s\", because this server is a standby now",
						NameStr(slot->data.name))));
			ReplicationSlotDrop(NameStr(slot->data.name), true);
		}
}

/* ---- the end of a transaction ---- */

static bool
exists(const char *name)
{
	XLogRecPtr ignored;
	BifangSlotState state = bifang_slot_state(name, &ignored);

	return state == BIFANG_SLOT_USABLE || state == BIFANG_SLOT_INVALIDATED;
}

/* The transaction's outcome is decided, so a failure is only a warning. */
void
bifang_slot_drop_now(const char *name)
{
	MemoryContext cxt = CurrentMemoryContext;
	uint32 holdoff = InterruptHoldoffCount;

	if (!exists(name))
		return;
	PG_TRY();
	{
		ReplicationSlotDrop(name, true);
	}
	PG_CATCH();
	{
		ErrorData *error;

		InterruptHoldoffCount = holdoff;
		MemoryContextSwitchTo(cxt);
		error = CopyErrorData();
		FlushErrorState();
		ereport(WARNING, (errmsg("could not drop replication slot \"%s\"", name),
						  errdetail_internal("%s", error->message),
						  errhint("The background worker drops it later.")));
	}
	PG_END_TRY();
}

static void
make_persistent(const char *name)
{
	if (!exists(name))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("the replication slot of a new mirror no longer exists"),
						errdetail("Any error before the commit drops it, also one that a savepoint "
								  "has undone."),
						errhint("Run the transaction again.")));
	bifang_slot_acquire(name);
	bifang_slot_allow_failover(MyReplicationSlot);
	ReplicationSlotPersist();
	ReplicationSlotRelease();
}

void
bifang_slots_refuse_prepare(void)
{
	if (pending != NIL)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot PREPARE a transaction that has created or dropped a mirror")));
}

void
bifang_slots_persist(void)
{
	bifang_foreach (const Pending, slot, pending)
		if (slot->created)
			make_persistent(NameStr(slot->name));
}

void
bifang_slots_end(bool committed)
{
	bifang_foreach (const Pending, slot, pending)
		if (slot->created != committed)
			bifang_slot_drop_now(NameStr(slot->name));
	pending = NIL;
}

void
bifang_slots_end_sub(bool abort)
{
	int level = GetCurrentTransactionNestLevel();
	ListCell *lc;

	foreach (lc, pending)
	{
		Pending *p = lfirst(lc);

		if (p->level >= level && !abort)
			p->level = level - 1;
		else if (p->level >= level)
		{
			pending = foreach_delete_current(pending, lc);
			if (p->created)
				bifang_slot_drop_now(NameStr(p->name));
		}
	}
}

static void
add_pending(const char *name, bool created)
{
	MemoryContext old = MemoryContextSwitchTo(TopTransactionContext);
	Pending *p = palloc0(sizeof *p);

	strlcpy(NameStr(p->name), name, NAMEDATALEN);
	p->created = created;
	p->level = GetCurrentTransactionNestLevel();
	pending = lappend(pending, p);
	MemoryContextSwitchTo(old);
}

/* The slot must not go before the commit is durable. */
void
bifang_slot_drop_at_commit(const char *name)
{
	ForceSyncCommit();
	add_pending(name, false);
}

/* ---- creating ---- */

/* Minor releases without the setting allow every plugin. */
static bool
plugin_is_allowed(void)
{
	const char *setting = GetConfigOption("output_plugin_libraries", true, false);
	List *libraries;

	if (setting == NULL || !SplitGUCList(pstrdup(setting), ',', &libraries))
		return true;
	bifang_foreach (const char, library, libraries)
		if (strcmp(library, BIFANG_OUTPUT_PLUGIN) == 0)
			return true;
	return false;
}

void
bifang_slot_check_server(void)
{
	if (wal_level < WAL_LEVEL_LOGICAL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("mirrors need wal_level \"logical\""),
				 errhint("Run ALTER SYSTEM SET wal_level = logical, and restart the server.")));
	if (!plugin_is_allowed())
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("mirrors need \"%s\" in output_plugin_libraries", BIFANG_OUTPUT_PLUGIN),
				 errhint("Add it to that setting in the server's configuration, and reload "
						 "the configuration. With ALTER SYSTEM, write the list without quotes.")));
}

void
bifang_slot_check_room(void)
{
	bifang_slot_check_server();
	if (list_length(all_slots()) >= max_replication_slots)
		ereport(ERROR, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
						errmsg("no replication slot is free for the mirror"),
						errhint("Increase max_replication_slots, and restart the server. "
								"bifang.mirror_schema() needs one slot for all its tables.")));
}

static void
check_can_create(void)
{
	bifang_slot_check_room();
	if (TransactionIdIsValid(GetTopTransactionIdIfAny()))
		ereport(ERROR,
				(errcode(ERRCODE_ACTIVE_SQL_TRANSACTION),
				 errmsg("cannot create a mirror's replication slot in a transaction that has "
						"written"),
				 errhint("Create or reload each mirror in a transaction of its own.")));
}

static XLogRecPtr
find_start(void)
{
	LogicalDecodingContext *ctx = bifang_slot_init_decoding(BIFANG_OUTPUT_PLUGIN);

	InvalidateCatalogSnapshot();
	DecodingContextFindStartpoint(ctx);
	FreeDecodingContext(ctx);
	return MyReplicationSlot->data.confirmed_flush;
}

char *
bifang_slot_new_name(void)
{
	uint64 random;

	if (!pg_strong_random(&random, sizeof random))
		elog(ERROR, "could not generate a random slot name");
	return psprintf(NAME_PREFIX "%016llx", (unsigned long long) random);
}

/* The lock keeps bifang_capture_sweep away until the slot's set is committed. */
char *
bifang_slot_create(XLogRecPtr *start)
{
	char *name = bifang_slot_new_name();

	check_can_create();
	LockRelationOid(bifang_rows_relid("mirror"), RowExclusiveLock);
	add_pending(name, true);
	bifang_slot_create_temporary(name);
	PG_TRY();
	{
		*start = find_start();
	}
	PG_FINALLY();
	{
		ReplicationSlotRelease();
	}
	PG_END_TRY();
	return name;
}
