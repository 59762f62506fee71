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

#include "log/ledger/served.h"
#include "log/rangeset.h"
#include "pg/catalog/remote/remote.h"
#include "pg/catalog/remote/remote_connection.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"
#include "pg/server/settings.h"

struct BifangServed
{
	BifangRemoteParams params;
	uint64 transaction;
	const char *names[3]; /* server, namespace and table there */
	BfArena *arena;
	int64 requests;
};

/* Columns of the manifest. */
enum
{
	KIND,
	PATH,
	LEDGER,
	ENTRIES,
	ENTRY_BYTES,
	LOST,
	DELETED,
	MANIFEST_COLUMNS
};

static void refuse(const BifangServed *s, const char *why) BIFANG_NORETURN;

static void
refuse(const BifangServed *s, const char *why)
{
	ereport(ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE_DESCRIPTORS),
			 errmsg("the answer of server \"%s\" is not understood: %s", s->params.server, why),
			 errhint("Its bifang_fdw may be newer than this one.")));
}

/* ---- the manifest ---- */

typedef struct Row
{
	BifangServed *served;
	const BifangRemote *answer;
	int number;
} Row;

static BfView
bytes_in(Row row, int column)
{
	return bifang_remote_bytes(row.answer, row.number, column);
}

static bool
is_kind(Row row, const char *kind)
{
	return bf_view_equal(bytes_in(row, KIND), (BfView){(const uint8_t *) kind, strlen(kind)});
}

static int64
number_in(Row row, int column, int64 least)
{
	BfView v = bytes_in(row, column);
	int64 n = v.len == sizeof n ? (int64) bf_load64be(v.ptr) : -1;

	if (n < least || n >= BF_ENTRY_MAX)
		refuse(row.served, "a ledger has numbers that none can have");
	return n;
}

static char *
file_in(Row row)
{
	BfView v = bytes_in(row, PATH);

	if (v.len == 0 || memchr(v.ptr, 0, v.len) != NULL)
		refuse(row.served, "a file has no name");
	return pnstrdup((const char *) v.ptr, v.len);
}

static BfScanLedger
ledger_in(Row row, const BfIceTable *t, int64 id_before)
{
	BfScanLedger l = {.id = number_in(row, LEDGER, id_before + 1),
					  .end = number_in(row, ENTRIES, 0),
					  .entry_bytes = number_in(row, ENTRY_BYTES, 1)};
	BfView lost = bytes_in(row, LOST);
	BfError err = {0};

	if (lost.ptr != NULL && bf_rangeset_parse(row.served->arena, (const char *) lost.ptr, lost.len,
											  false, &l.lost, &err) != BF_OK)
		refuse(row.served, err.text);
	if (is_kind(row, "live"))
	{
		l.place = BF_SCAN_IN_DIRECTORY;
		l.path = psprintf("ledger " INT64_FORMAT " of server %s", l.id,
						  bifang_to_utf8(row.served->params.server));
		l.tail = l.end;
	}
	else if (is_kind(row, "offloaded"))
	{
		l.place = BF_SCAN_IN_FILE;
		l.path = file_in(row);
		if (l.path[0] != '/' && !bf_is_uri(l.path))
			l.path = psprintf("%s/%s", t->location.found, l.path);
	}
	else if (is_kind(row, "released"))
		l.place = BF_SCAN_GONE;
	else
		refuse(row.served, "a table has a part of an unknown kind");
	return l;
}

static BifangChange *
change_in(Row row, BifangSource source)
{
	BifangChange *c = palloc0(sizeof *c);
	BfView v = bytes_in(row, DELETED);

	c->source = source;
	c->kind = is_kind(row, "truncated") ? BIFANG_CHANGE_TRUNCATE : BIFANG_CHANGE_DELETE;
	if (c->kind == BIFANG_CHANGE_DELETE && v.len == 0)
		refuse(row.served, "rows are deleted, but none is named");
	if (c->kind == BIFANG_CHANGE_DELETE)
		c->detail = (BfView){memcpy(palloc(v.len), v.ptr, v.len), v.len};
	return c;
}

static void
take_manifest(BifangWorklist *w, const BifangOptions *o, const BifangRemote *answer)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	Row row = {lake->served, answer, 0};
	int n = bifang_remote_rows(answer, MANIFEST_COLUMNS);
	BfScanPins *pins = w->pins;

	if (n < 1 || !is_kind(row, "metadata"))
		refuse(row.served, "it does not begin with the table's metadata");
	pins->metadata_path = bifang_remote_metadata(o, bifang_shown(file_in(row)));
	bifang_point_of(w->cxt, o, pins->metadata_path, true, &lake->point);
	pins->ledgers = palloc((Size) n * sizeof *pins->ledgers);
	pins->n_ledgers = 0;
	while (++row.number < n)
	{
		BfScanLedger *l = &pins->ledgers[pins->n_ledgers];
		BifangSource source;

		CHECK_FOR_INTERRUPTS();
		if (is_kind(row, "file") || is_kind(row, "truncated"))
			source = bifang_source_of_file(lake->point.table, file_in(row));
		else
		{
			*l = ledger_in(row, lake->point.table, pins->n_ledgers > 0 ? l[-1].id : 0);
			pins->n_ledgers++;
			source = (BifangSource){l->id, NULL};
		}
		if (lake->point.current && (source.file != NULL || bytes_in(row, DELETED).ptr != NULL))
			lake->pending = lappend(lake->pending, change_in(row, source));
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
	BfError err = {0};

	t->answer->len = t->at = 0;
	BIFANG_CHECK(bf_served_request(&t->unit->ranges, first, t->answer, &err), &err);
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
	BIFANG_CHECK(bf_buffer_append(t->answer, batches.ptr, batches.len, &err), &err);
}

static BfStatus
read_served(void *arg, int64_t first, int64_t last, BfBuffer *out, BfError *err)
{
	volatile BfStatus status = BF_OK;
	Tail *t = arg;

	if (t->at == t->answer->len)
		BIFANG_GUARDED(status, fetch(t, first), err);
	return status == BF_OK ? bf_served_take(t->answer, &t->at, last, out, err) : status;
}

const BfLogTail *
bifang_served_tail(BifangServed *s, BfArena *a, const BfScanUnit *u)
{
	Tail *t = palloc(sizeof *t);
	BfError err = {0};

	Assert(u->tier == BF_SCAN_LIVE && u->ranges.n > 0);
	*t = (Tail){{.name = u->path, .read = read_served, .arg = t}, s, u};
	BIFANG_CHECK(bf_buffer_new(a, MaxAllocSize, &t->answer, &err), &err);
	/* The schema comes with the first answer. */
	fetch(t, u->ranges.ranges[0].first);
	return &t->base;
}
