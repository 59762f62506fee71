/*
 * pg/scan/read/worklist.c: what a scan has to read; see worklist.h.
 */
#include "pg/scan/read/worklist.h"

#include "read/format/formats.h"
#include "utils/memutils.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/scan/read/kind.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

static BifangWorklist *
new_worklist(MemoryContext cxt, const BifangOptions *o)
{
	BifangWorklist *w = palloc0(sizeof *w);

	w->kind = bifang_kind_of(o);
	w->cxt = cxt;
	w->unindexed_rows = -1;
	w->store = bifang_store_of(o);
	w->schema = w->kind->schema;
	return w;
}

BifangWorklist *
bifang_worklist_open_for(MemoryContext cxt, const BifangOptions *o, Snapshot snap, bool searches,
						 bool estimates)
{
	MemoryContext old = MemoryContextSwitchTo(cxt);
	BifangWorklist *w = new_worklist(cxt, o);

	w->snap = snap;
	w->searches = searches;
	w->estimates = estimates;
	w->pins = palloc0(sizeof *w->pins);
	w->pins->snapshot_id = -1;
	w->kind->open(w, o);
	Assert((w->schema == NULL) == (w->kind->column == NULL));
	MemoryContextSwitchTo(old);
	return w;
}

BifangWorklist *
bifang_worklist_open(MemoryContext cxt, const BifangOptions *o, Snapshot snap)
{
	return bifang_worklist_open_for(cxt, o, snap, false, false);
}

BifangWorklist *
bifang_worklist_join(MemoryContext cxt, const BifangOptions *o, Snapshot snap, BfView pins)
{
	MemoryContext old = MemoryContextSwitchTo(cxt);
	BifangWorklist *w = new_worklist(cxt, o);
	BfArena *a = bifang_arena(cxt, "pins", BIFANG_ARENA_MAX_METADATA);

	w->snap = snap;
	BIFANG_CALL(bf_scan_pins_unpack, a, pins, &w->pins);
	if (w->kind->join != NULL)
		w->kind->join(w, o);
	Assert((w->schema == NULL) == (w->kind->column == NULL));
	MemoryContextSwitchTo(old);
	return w;
}

BfView
bifang_worklist_pack(BifangWorklist *w, const BifangOptions *o, BfArena *a)
{
	if (w->kind->fix != NULL)
		w->kind->fix(w, o);
	return BIFANG_RESULT(BfView, bf_scan_pins_pack, a, w->pins);
}

void
bifang_worklist_plan(BifangWorklist *w, const BfPred *pred, uint32 prune, BfScanHow how)
{
	MemoryContext old;

	if (w->plan_cxt != NULL)
		MemoryContextDelete(w->plan_cxt);
	w->plan_cxt = AllocSetContextCreate(w->cxt, "bifang plan", ALLOCSET_DEFAULT_SIZES);
	old = MemoryContextSwitchTo(w->plan_cxt);
	w->list = (BfScanList){.tiers = w->kind->tiers,
						   .n_fields = bifang_worklist_fields(w),
						   .field_stats = w->kind->field_stats,
						   .pred = pred,
						   .how = how,
						   .arena = bifang_arena(w->plan_cxt, "plan", BIFANG_ARENA_MAX_METADATA)};
	w->kind->plan(w, prune);
	Assert(bf_scan_list_adds_up(&w->list));
	MemoryContextSwitchTo(old);
}

BfFileRef
bifang_unit_file(const BifangWorklist *w, const BfScanUnit *u)
{
	if (u->source != NULL)
		return bifang_source_file(w, u->source);
	if (!w->kind->format.lake)
		return bf_file_ref(w->store, u->path);
	return bf_file_ref_immutable(w->store, u->path, u->file != NULL ? u->file->file_size : 0);
}

const BfFileFormat *
bifang_unit_format(const BifangWorklist *w, const BfScanUnit *u)
{
	return u->file != NULL ? bf_file_format_of(u->file) : w->kind->format.file_format;
}

BfStatus
bifang_unit_open(const BifangWorklist *w, BfArena *a, const BfScanUnit *u, BfIoCounters *io,
				 BfOpenFile **out, BfError *err)
{
	const BfFileAccess access = {bifang_unit_file(w, u), bifang_footer_cache(), io, w->files};

	return bf_file_open(a, bifang_unit_format(w, u), access, out, err);
}

bool
bifang_worklist_has_row_groups(const BifangWorklist *w)
{
	const BfFileFormat *format = w->kind->format.file_format;

	return format == NULL || format->row_groups != NULL;
}
