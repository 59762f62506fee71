/*
 * pg/catalog/position.c: see position.h.
 */
#include "pg/catalog/position.h"

#include "access/xlog.h"
#include "access/xlog_internal.h"
#include "common/hashfn.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/xid8.h"

#include "lake/maintain/times.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/travel.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

static int64
hash_of(const char *text)
{
	return (int64) hash_bytes_extended((const unsigned char *) text, (int) strlen(text), 0);
}

static int64
uuid_of(const BifangPoint *p)
{
	const BfIceMetadata *m = p->table->metadata;

	return hash_of(m->uuid[0] != '\0' ? m->uuid : m->location);
}

/* By which a table that took the place of another one is told from one that is not meant. */
static int64
name_of(const BifangOptions *o)
{
	Assert(o->location != NULL || (o->ns != NULL && o->table != NULL));
	return hash_of(o->location != NULL ? o->location
									   : psprintf("%s/%s/%s", o->catalog_name, o->ns, o->table));
}

BfPosition
bifang_position_now(const BifangOptions *o, const BifangPoint *p, Snapshot snap)
{
	BfPosition now = bf_position_of_heads(p->table->metadata, uuid_of(p), name_of(o));
	List *ledgers = p->table_id == 0 ? NIL : bifang_catalog_read_ledgers(p->table_id, snap);
	List *lanes = p->table_id == 0 ? NIL : bifang_changes_last(p->table_id, snap);

	Assert(p->newest);
	now.ledgers.items = palloc(sizeof(BfPositionEnd) * (Size) list_length(ledgers));
	now.lanes.items = palloc(sizeof(BfPositionEnd) * (Size) list_length(lanes));
	bifang_foreach (const BifangLedger, l, ledgers)
		if (l->state != BIFANG_LEDGER_TRIMMED && l->end_entry > 0)
			now.ledgers.items[now.ledgers.n++] =
				(BfPositionEnd){l->id, l->end_entry, l->created_at, false};
	bifang_foreach (const BifangChange, c, lanes)
		now.lanes.items[now.lanes.n++] =
			(BfPositionEnd){c->lane, c->id, c->made_at, c->sequence_number == 0};
	return now;
}

bool
bifang_position_is_of(const BfPosition *position, const BifangPoint *p)
{
	return position->uuid == uuid_of(p);
}

void
bifang_position_make_durable(void)
{
	XLogRecPtr end;

	if (RecoveryInProgress())
		return;
	end = GetXLogInsertRecPtr();
	/* That is where the next record will be, perhaps behind a header that is not there yet. */
	if (end % XLOG_BLCKSZ == SizeOfXLogShortPHD ||
		XLogSegmentOffset(end, wal_segment_size) == SizeOfXLogLongPHD)
		end -= end % XLOG_BLCKSZ;
	XLogFlush(end);
}

const char *
bifang_position_text(const BfPosition *tables, int32 n)
{
	return BIFANG_RESULT(const char *, bf_position_format,
						 bifang_arena(CurrentMemoryContext, "position", BIFANG_ARENA_MAX_METADATA),
						 tables, n);
}

static BfPosition *
parse(MemoryContext cxt, const char *text, int32 *n)
{
	BfPosition *tables;
	BfError err = {0};
	BfStatus status = bf_position_parse(bifang_arena(cxt, "position", BIFANG_ARENA_MAX_METADATA),
										text, &tables, n, &err);

	if (status == BF_ERR_CORRUPT)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("changes_since is not a valid position: %s", err.text),
						errhint("Use a result of bifang.position().")));
	BIFANG_CHECK(status, &err);
	return tables;
}

const BfPosition *
bifang_position_wanted(MemoryContext cxt, const BifangOptions *o, const BifangPoint *p)
{
	bool meant = o->changes_since != NULL;
	const char *text = meant ? o->changes_since : bifang_travel_of(o).changes_since;
	const BfPosition *tables;
	int32 n;

	if (text == NULL)
		return NULL;
	tables = parse(cxt, text, &n);
	for (int32 i = 0; i < n; i++)
	{
		meant |= tables[i].name == name_of(o);
		if (!bifang_position_is_of(&tables[i], p))
			continue;
		if (!p->newest)
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
							errmsg("changes_since cannot be combined with as_of_snapshot, "
								   "as_of_timestamp or ref")));
		if (o->changes_since == NULL)
			bifang_travel_check_allowed(o);
		return &tables[i];
	}
	if (meant)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("changes_since is not a position of the lake table of \"%s\"",
							   get_rel_name(o->relid)),
						errhint("If the table was dropped and created again, take a new position "
								"with bifang.position().")));
	return NULL;
}

/* Of another cluster's transactions, and of very old ones, nothing is known. */
static bool
was_rolled_back(const BfPosition *since)
{
	FullTransactionId xid = FullTransactionIdFromU64((uint64) since->xid);
	LOCAL_FCINFO(call, 1);
	Datum status;

	if ((uint64) since->cluster != GetSystemIdentifier() ||
		!FullTransactionIdPrecedes(xid, ReadNextFullTransactionId()))
		return false;
	InitFunctionCallInfoData(*call, NULL, 1, InvalidOid, NULL, NULL);
	call->args[0] = (NullableDatum){FullTransactionIdGetDatum(xid), false};
	status = pg_xact_status(call);
	return !call->isnull && strcmp(TextDatumGetCString(status), "aborted") == 0;
}

/* The oldest changes are forgotten first. A pending one outlasts its position. */
static bool
may_be_missing(const BfPositionEnd *e, const BifangPoint *p, Snapshot snap)
{
	const BfIceMetadata *m = p->table->metadata;

	return !e->is_pending &&
		   (bf_change_may_be_forgotten(m, e->made_at) ||
			bf_change_may_precede_catalog(
				m, e->made_at, list_length(bifang_changes_published(p->table_id, 1, snap))));
}

bool
bifang_position_is_undone(const BfPosition *since, const BifangPoint *p, Snapshot snap)
{
	int64 released = bf_ice_released(p->table->metadata);

	Assert(p->newest);
	if (p->table_id == 0)
		return false;
	for (int32 i = 0; i < since->ledgers.n; i++)
	{
		const BfPositionEnd *e = &since->ledgers.items[i];
		const BifangLedger *l = e->id < released ? NULL : bifang_catalog_ledger(e->id, snap);

		if (e->id >= released &&
			(l == NULL || l->table_id != p->table_id || l->end_entry < e->end ||
			 (l->timeline != 0 && l->created_at != e->made_at)))
			return true;
	}
	for (int32 i = 0; i < since->lanes.n; i++)
	{
		const BfPositionEnd *e = &since->lanes.items[i];
		const BifangChange *c = bifang_changes_up_to(p->table_id, e->id, e->end, snap);

		if (c != NULL ? c->id != e->end || c->made_at != e->made_at : !may_be_missing(e, p, snap))
			return true;
	}
	return was_rolled_back(since);
}

const char *
bifang_position_under(const BifangOptions *options, Snapshot snap)
{
	BifangOptions o = *options;
	BifangPoint point;
	BfPosition position;

	snap = RegisterSnapshot(snap);
	bifang_travel_ignore(&o);
	bifang_point_open(CurrentMemoryContext, &o, snap, &point);
	position = bifang_position_now(&o, &point, snap);
	UnregisterSnapshot(snap);
	return bifang_position_text(&position, 1);
}
