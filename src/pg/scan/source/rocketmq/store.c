/*
 * pg/scan/source/rocketmq/store.c: opening a store, and where it ends for a snapshot.
 */
#include "pg/scan/source/rocketmq/rocketmq.h"

#include "pg/scan/source/location.h"
#include "pg/server/encoding.h"
#include "pg/server/pins.h"

BfRocketStore *
bifang_rocket_open(BfArena *a, const char *path, const char *topic, BfLogCounters *counters)
{
	if (bifang_path_kind(NULL, path) != BF_PATH_DIR)
		return NULL;
	return BIFANG_RESULT(BfRocketStore *, bf_rocket_open, a, path, topic, counters);
}

void
bifang_rocket_no_store(const char *location)
{
	ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
					errmsg("location \"%s\" names no store of RocketMQ", bifang_shown(location)),
					errhint("A store is the directory that has \"commitlog\" in it, or "
							"\"dledger-<member>\".")));
}

void
bifang_rocket_fix_end(const BifangWorklist *w, BfScanSource *f, BfRocketStore *store)
{
	if (bifang_pinned_number(w->snap, "commit log end", f->path, &f->offset_end))
		return;
	BIFANG_CALL(bf_rocket_end, store, &f->offset_end);
	Assert(f->offset_end >= 0);
	bifang_pin_number(w->snap, "commit log end", f->path, f->offset_end);
}
