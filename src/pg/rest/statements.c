/*
 * pg/rest/statements.c: see statements.h.
 */
#include "pg/rest/statements.h"

#include "access/xact.h"
#include "miscadmin.h"

#include "pg/catalog/rows/release.h"

/* Clients end without notice, so each load also removes some rows that are a day old. */
static const char record_sql[] =
	"WITH old AS (DELETE FROM bifang.engine_load WHERE ctid = ANY (ARRAY(SELECT ctid FROM "
	"bifang.engine_load WHERE loaded_at < now() - interval '1 day' AND client <> $1 ORDER BY "
	"loaded_at LIMIT 10 FOR UPDATE SKIP LOCKED))) "
	"INSERT INTO bifang.engine_load VALUES ($1, $2::bigint, $3, now()) ON CONFLICT (client, "
	"table_id) DO UPDATE SET metadata_location = $3, loaded_at = now()";

static const char take_sql[] = "DELETE FROM bifang.engine_load WHERE client = $1 AND table_id = "
							   "$2::bigint RETURNING metadata_location";

bool
bifang_rest_is_of_statement(const BifangRest *r)
{
	return json_is_integer(json_object_get(r->parameters, "client"));
}

/* Returns NULL unless the loads of the request's client are recorded. */
static const char *
client_of(const BifangRest *r)
{
	if (!bifang_rest_is_of_statement(r) || XactReadOnly || IsolationUsesXactSnapshot() ||
		!bifang_release_is_reached(BIFANG_RELEASE_0_6))
		return NULL;
	return psprintf("%u " INT64_FORMAT, GetUserId(),
					(int64) json_integer_value(json_object_get(r->parameters, "client")));
}

static bool
is_refresh(const BifangRest *r)
{
	return json_object_get(r->parameters, "snapshots") == NULL;
}

/* Removes the record of the client's load, and returns its metadata file, or NULL. */
static const char *
take_load(const char *client, int64 table_id)
{
	const BifangSpiRows rows =
		bifang_rest_sql(take_sql, client, psprintf(INT64_FORMAT, table_id), NULL);

	return rows.n > 0 ? bifang_spi_text(&rows, 0, 1) : NULL;
}

bool
bifang_rest_repeat_load(BifangRest *r, BifangName name)
{
	const char *client = client_of(r);
	const char *path;
	BifangRestTable *t;
	BfIceTable *loaded;
	BfError err = {0};
	BfStatus status;

	if (client == NULL)
		return false;
	/* A client's loads take turns, so that the recorded state is the latest one that it has got. */
	bifang_lock_uuid(psprintf("load %s %s.%s", client, name.ns, name.name));
	if (!is_refresh(r))
		return false;
	t = bifang_rest_open(r, name);
	path = take_load(client, t->table.row.id);
	if (path == NULL)
		return false;
	status = bf_ice_load_mapped(r->arena, bf_ice_file(t->table.ice, path, 0), NULL,
								t->table.ice->metadata, NULL, &loaded, &err);
	if (status == BF_ERR_NOTFOUND)
		return false;
	BIFANG_CHECK(status, &err);
	t->table.ice = loaded;
	t->table.row.metadata_location = path;
	bifang_rest_put_table(r, t);
	return true;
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
		(void) take_load(client, table_id);
}
