/*
 * pg/scan/source/lake/served.c: a lake table whose log another database has (option remote).
 *
 * That database says what its rows alone say (pg/admin/inspect/serve.c): the pointer, the ledgers'
 * ends and pending deletes. Metadata, Parquet and offload files are read here as those of any
 * table. A live ledger looks to the core as if all of it were a tail (log/ledger/live.h), whose
 * pieces come over the connection; so batches are checked and decoded here, and a hole is an error.
 *
 * All of it is asked for in one transaction over there, which lasts as long as the snapshot here
 * and keeps that database from removing files. Workers of a parallel scan import its snapshot.
 */
#include "pg/scan/source/lake/internal.h"

#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "log/ledger/remote_batches.h"
#include "pg/catalog/remote/remote.h"
#include "pg/catalog/remote/remote_connection.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"
#include "pg/server/settings.h"
#include "scan/remote_manifest.h"

struct BifangServed
{
	BifangRemoteParams params;
	uint64 transaction;
	const char *names[3]; /* server, namespace and table there */
	BfArena *arena;
	int64 requests;
};

BIFANG_NORETURN static void
refuse(const BifangServed *s, const char *why)
{
	ereport(ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE_DESCRIPTORS),
			 errmsg("the answer of server \"%s\" is not understood: %s", s->params.server, why),
			 errhint("Its bifang_fdw may be newer than this one.")));
}

/* ---- the manifest ---- */

static BfServedRow
row_of(const BifangRemote *answer, int number)
{
	BfServedRow row;

	for (int i = 0; i < BF_SERVED_COLUMNS; i++)
		row.values[i] = bifang_remote_bytes(answer, number, i);
	return row;
}

static BifangChange *
change_of(const BfServedPart *part, BifangSource source)
{
	BifangChange *c = palloc0(sizeof *c);
	const BfView v = part->deleted;

	c->source = source;
	c->kind = part->is_truncated ? BIFANG_CHANGE_TRUNCATE : BIFANG_CHANGE_DELETE;
	if (c->kind == BIFANG_CHANGE_DELETE)
		c->detail = (BfView){memcpy(palloc(v.len), v.ptr, v.len), v.len};
	return c;
}

static void
take_manifest(BifangWorklist *w, const BifangOptions *o, const BifangRemote *answer)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BifangServed *s = lake->served;
	const int n = bifang_remote_rows(answer, BF_SERVED_COLUMNS);
	BfServedRow row = n > 0 ? row_of(answer, 0) : (BfServedRow){0};
	BfScanPins *pins = w->pins;
	BfServedManifest m;
	const char *metadata;
	BfError err = {0};

	if (bf_served_metadata(s->arena, &row, &metadata, &err) != BF_OK)
		refuse(s, err.text);
	pins->metadata_path = bifang_remote_metadata(o, bifang_shown(metadata));
	bifang_point_of(w->cxt, o, pins->metadata_path, true, &lake->point);
	pins->ledgers = palloc((Size) n * sizeof *pins->ledgers);
	pins->n_ledgers = 0;
	m = (BfServedManifest){s->arena, bifang_to_utf8(s->params.server),
						   bf_location_root(&lake->point.table->location), lake->point.current,
						   pins};
	for (int i = 1; i < n; i++)
	{
		BifangSource source;
		BfServedPart part;

		CHECK_FOR_INTERRUPTS();
		row = row_of(answer, i);
		if (bf_served_part(&m, &row, &part, &err) != BF_OK)
			refuse(s, err.text);
		source = part.file != NULL ? bifang_source_of_file(lake->point.table, part.file)
								   : (BifangSource){pins->ledgers[pins->n_ledgers - 1].id, NULL};
		if (part.has_deletes)
			lake->pending = lappend(lake->pending, change_of(&part, source));
	}
}

/* The scans of one snapshot share it. The leader of a parallel scan has left its own among the
 * pins. */
static uint64
transaction_for(BifangWorklist *w, const BifangRemoteParams *p)
{
	const char *key = psprintf("served %u %u", p->serverid, p->userid);
	Size n;
	const char *pinned = bifang_pin_get(w->snap, key, &n);
	uint64 transaction;

	if (pinned != NULL)
	{
		Assert(n == sizeof transaction);
		memcpy(&transaction, pinned, sizeof transaction);
		return transaction;
	}
	transaction = bifang_remote_begin(p, bifang_pins_context(w->snap, w->cxt),
									  (const char *) w->pins->own.ptr);
	bifang_pin_put(w->snap, key, (const char *) &transaction, sizeof transaction);
	return transaction;
}

void
bifang_served_open(BifangWorklist *w, const BifangOptions *o)
{
	BifangServed *s = palloc(sizeof *s);

	Assert(o->remote != NULL && o->location == NULL);
	bifang_options_check_named(o);
	*s = (BifangServed){.names = {o->remote, o->ns, o->table},
						.arena = bifang_arena(w->cxt, "served", BIFANG_ARENA_MAX_METADATA)};
	bifang_lake_work(w)->served = s;
	bifang_remote_params(o, &s->params);
	s->transaction = transaction_for(w, &s->params);
	take_manifest(
		w, o,
		bifang_remote_fetch(&s->params, s->transaction,
							"SELECT kind, path, ledger_id, entries, entry_bytes, lost, "
							"deleted FROM bifang.serve_manifest($1::pg_catalog.name, $2, $3)",
							lengthof(s->names), s->names));
}

void
bifang_served_share(BifangWorklist *w)
{
	const BifangServed *s = bifang_lake_work(w)->served;
	const BifangRemote *answer = bifang_remote_fetch(
		&s->params, s->transaction, "SELECT pg_catalog.pg_export_snapshot()", 0, NULL);
	const char *snapshot;

	if (bifang_remote_rows(answer, 1) != 1 || bifang_remote_bytes(answer, 0, 0).ptr == NULL)
		refuse(s, "it has no snapshot");
	snapshot = MemoryContextStrdup(w->cxt, bifang_remote_value(answer, 0, 0));
	w->pins->own = (BfView){(const uint8_t *) snapshot, strlen(snapshot) + 1};
}

int64
bifang_served_requests(const BifangServed *s)
{
	return s->requests;
}

/* ---- ranges ---- */

typedef struct Tail
{
	BfLogTail base;
	BifangServed *served;
	const BfScanUnit *unit;
	BfBuffer *answer; /* batches of any of the unit's ranges */
	size_t at;		  /* of the next one */
} Tail;

static void
fetch(Tail *t, int64 first)
{
	BifangServed *s = t->served;
	char ledger[MAXINT8LEN + 1];
	char enough[MAXINT8LEN + 1];
	const BifangRemote *answer;
	BfView schema;
	BfView batches;

	t->answer->len = t->at = 0;
	BIFANG_CALL(bf_remote_batches_request, &t->unit->ranges, first, t->answer);
	pg_lltoa(t->unit->ledger_id, ledger);
	pg_lltoa((int64) bifang_remote_fetch_kb * 1024, enough);
	answer = bifang_remote_fetch(
		&s->params, s->transaction,
		"SELECT avro_schema, batches FROM bifang.serve_ranges($1::pg_catalog.name, $2, $3, "
		"$4::pg_catalog.int8, $5, $6::pg_catalog.int4)",
		6,
		(const char *[]){s->names[0], s->names[1], s->names[2], ledger, (char *) t->answer->data,
						 enough});
	s->requests++;
	t->answer->len = 0;
	if (bifang_remote_rows(answer, 2) != 1 || (schema = bifang_remote_bytes(answer, 0, 0)).len == 0)
		refuse(s, "a ledger has no schema");
	if (t->base.schema_json == NULL)
		t->base.schema_json = pnstrdup((const char *) schema.ptr, schema.len);
	batches = bifang_remote_bytes(answer, 0, 1);
	BIFANG_CALL(bf_buffer_append, t->answer, batches.ptr, batches.len);
}

static BfStatus
read_served(void *arg, int64_t first, int64_t last, BfBuffer *out, BfError *err)
{
	volatile BfStatus status = BF_OK;
	Tail *t = arg;

	if (t->at == t->answer->len)
		BIFANG_GUARDED(status, fetch(t, first), err);
	return status == BF_OK ? bf_remote_batches_take(t->answer, &t->at, last, out, err) : status;
}

const BfLogTail *
bifang_served_tail(BifangServed *s, BfArena *a, const BfScanUnit *u)
{
	Tail *t = palloc(sizeof *t);

	Assert(u->tier == BF_SCAN_LIVE && u->ranges.n > 0);
	*t = (Tail){{.name = u->path, .read = read_served, .arg = t}, s, u};
	BIFANG_CALL(bf_buffer_new, a, MaxAllocSize, &t->answer);
	/* The schema comes with the first answer. */
	fetch(t, u->ranges.ranges[0].first);
	return &t->base;
}
