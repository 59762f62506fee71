/*
 * pg/rest/statements.c: see statements.h.
 */
#include "pg/rest/statements.h"

#include "access/xact.h"
#include "miscadmin.h"

#include "iceberg/serve/validate.h"

/* Clients end without notice, so each load also removes some rows that are a day old. */
static const char record_sql[] =
	"WITH old AS (DELETE FROM bifang.engine_load WHERE ctid = ANY (ARRAY(SELECT ctid FROM "
	"bifang.engine_load WHERE loaded_at < now() - interval '1 day' AND client <> $1 ORDER BY "
	"loaded_at LIMIT 10 FOR UPDATE SKIP LOCKED))) "
	"INSERT INTO bifang.engine_load VALUES ($1, $2::bigint, $3, now(), 0) ON CONFLICT (client, "
	"table_id) DO UPDATE SET metadata_location = $3, loaded_at = now(), refreshes = 0";

/* A transaction of Java refreshes the table when it begins and when it commits. */
static const char refresh_sql[] =
	"UPDATE bifang.engine_load SET refreshes = refreshes + 1 WHERE client = $1 AND table_id = "
	"$2::bigint AND refreshes < 2 RETURNING metadata_location";

static const char forget_sql[] =
	"DELETE FROM bifang.engine_load WHERE client = $1 AND table_id = $2::bigint";

bool
bifang_rest_is_of_statement(const BifangRest *r)
{
	return json_is_integer(json_object_get(r->parameters, "client"));
}

/* Returns NULL unless the loads of the request's client are recorded. */
static const char *
client_of(const BifangRest *r)
{
	if (!bifang_rest_is_of_statement(r) || XactReadOnly || IsolationUsesXactSnapshot())
		return NULL;
	return psprintf("%u " INT64_FORMAT, GetUserId(),
					(int64) json_integer_value(json_object_get(r->parameters, "client")));
}

static bool
is_refresh(const BifangRest *r)
{
	return json_object_get(r->parameters, "snapshots") == NULL;
}

/* The loaded snapshot may be archived by now. A gap, and the snapshot after it, are always ours. */
static bool
can_rebase(const BfIceMetadata *now, const BfIceMetadata *loaded)
{
	const BfIceSnapshot *seen = bf_ice_ref(loaded, BF_ICE_BRANCH_MAIN);
	const int64 id = loaded->snapshots.current_id;
	const BfIceSince since = bf_ice_since_thinned(now, BF_ICE_BRANCH_MAIN, id,
												  seen != NULL ? seen->sequence_number : -1);

	return bf_ice_only_ours_since(now, since.in_gap ? since.oldest->id : id);
}

/* Returns the table as the client has loaded it, or NULL if a commit could not be rebased on that.
 */
static const BfIceTable *
read_loaded(BifangRest *r, const BfIceTable *now, const char *path)
{
	BfIceTable *loaded;
	BfError err = {0};
	const BfStatus status = bf_ice_load_mapped(r->arena, bf_ice_file(now, path, 0), NULL,
											   now->metadata, NULL, &loaded, &err);

	if (status == BF_ERR_NOTFOUND)
		return NULL;
	BIFANG_CHECK(status, &err);
	return can_rebase(now->metadata, loaded->metadata) ? loaded : NULL;
}

const BifangRestTable *
bifang_rest_repeated_load(BifangRest *r, BifangName name)
{
	const char *client = client_of(r);
	BifangRestTable *t;
	BifangSpiRows rows;

	if (client == NULL)
		return NULL;
	/* A client's loads take turns, so that the recorded state is the latest one that it has got. */
	bifang_lock_uuid(psprintf("load %s %s.%s", client, name.ns, name.name));
	if (!is_refresh(r))
		return NULL;
	t = bifang_rest_open(r, name);
	rows = bifang_rest_sql(refresh_sql, client, psprintf(INT64_FORMAT, t->table.row.id), NULL);
	if (rows.n == 0)
		return NULL;
	t->table.row.metadata_location = bifang_spi_text(&rows, 0, 1);
	t->table.ice = read_loaded(r, t->table.ice, t->table.row.metadata_location);
	if (t->table.ice == NULL)
	{
		bifang_rest_forget_load(r, t->table.row.id);
		return NULL;
	}
	return t;
}

void
bifang_rest_record_load(const BifangRest *r, const BifangRestTable *t)
{
	const char *client = client_of(r);

	if (client != NULL && !is_refresh(r) && t->right >= BIFANG_REST_WRITE)
		(void) bifang_rest_sql(record_sql, client, psprintf(INT64_FORMAT, t->table.row.id),
							   t->table.row.metadata_location, NULL);
}

void
bifang_rest_forget_load(const BifangRest *r, int64 table_id)
{
	const char *client = client_of(r);

	if (client != NULL)
		(void) bifang_rest_sql(forget_sql, client, psprintf(INT64_FORMAT, table_id), NULL);
}
