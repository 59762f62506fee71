/*
 * pg/scan/source/lake/read_point.c: bifang.read_point(), and the functions that read its remainder
 * (remainder.c) for a cluster engine.
 */
#include "postgres.h"

#include "access/htup_details.h"
#include "access/xlog.h"
#include "catalog/namespace.h"
#include "catalog/pg_control.h"
#include "common/hmac.h"
#include "common/sha2.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/show.h"
#include "pg/catalog/hidden_history.h"
#include "pg/catalog/travel.h"
#include "pg/scan/source/lake/internal.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/source/lake/lake.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_read_point_rows);
PG_FUNCTION_INFO_V1(bifang_read_point_deletes);

#define SIGNATURE_DIGITS 32
#define PIECES_MAX 100000
#define VALID_MS_MAX ((int64) 365 * 24 * 3600 * 1000)

/* A token shows rows that were deleted after it was made, so it counts as time travel. */
static const BifangOptions *
table_of(Oid relid)
{
	const BifangOptions *o;

	if (get_rel_relkind(relid) == RELKIND_PARTITIONED_TABLE)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("partitioned table \"%s\" has no read point", get_rel_name(relid)),
						errhint("Take the read points of its partitions in one statement.")));
	o = linitial(bifang_show_lake_tables(relid));
	if (!bifang_options_own(o) || bifang_hides_history(o))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("foreign table \"%s\" has no read points", get_rel_name(relid)),
						errdetail("They need a table that this database writes, with option "
								  "\"time_travel\" on.")));
	return o;
}

static BifangWorklist *
open_table(const BifangOptions *o)
{
	BifangWorklist *w = bifang_worklist_open(CurrentMemoryContext, o, GetActiveSnapshot());
	const BifangLakeWork *lake = bifang_lake_work(w);

	if (!lake->point.current || lake->since != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("read points cannot be combined with time travel or changes_since"),
				 errhint("Use a foreign table without such options, and RESET the settings.")));
	bifang_modify_check_settled(lake->point.table_id, "bifang.read_point()");
	return w;
}

/* Tokens -------------------------------------------------------------------------------------- */

/* The key is the cluster's secret nonce, which its standbys share. */
static const char *
signature_of(const char *fields)
{
	const char *message = psprintf("bifang read point %s", fields);
	pg_hmac_ctx *hmac = pg_hmac_create(PG_SHA256);
	uint8 digest[PG_SHA256_DIGEST_LENGTH];
	char *hex = palloc0(SIGNATURE_DIGITS + 1);

	if (pg_hmac_init(hmac, (const uint8 *) GetMockAuthenticationNonce(), MOCK_AUTH_NONCE_LEN) < 0 ||
		pg_hmac_update(hmac, (const uint8 *) message, strlen(message)) < 0 ||
		pg_hmac_final(hmac, digest, sizeof digest) < 0)
		elog(ERROR, "could not sign a read point: %s", pg_hmac_error(hmac));
	pg_hmac_free(hmac);
	(void) hex_encode((const char *) digest, SIGNATURE_DIGITS / 2, hex);
	return hex;
}

/* A token is a signature, a colon and the fields. With fields of its own making, a reader could
 * read any earlier state of the log, which only the table's owner may. */
static BifangRemainderToken
parse_token(Oid relid, const text *argument)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "token", BIFANG_ARENA_MAX_METADATA);
	char *given = text_to_cstring(argument);
	const bool has_signature =
		strcspn(given, ":") == SIGNATURE_DIGITS && given[SIGNATURE_DIGITS] == ':';
	char *fields = has_signature ? given + SIGNATURE_DIGITS + 1 : given;
	const bool is_signed =
		has_signature && strncmp(given, signature_of(fields), SIGNATURE_DIGITS) == 0;
	BifangRemainderToken token;

	if ((!is_signed && !bifang_travel_is_owner(relid)) || !bf_read_point_parse(a, fields, &token))
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("invalid token of a read point"),
				 errhint("Use the column \"token\" of bifang.read_point().")));
	return token;
}

/* bifang.read_point() ------------------------------------------------------------------------- */

/* The worker thins and expires main's snapshot only that long after the next one was made. */
static TimestampTz
valid_until(const BifangOptions *o, const BfIceMetadata *m)
{
	const int64 thin_s = bifang_thin_age(o).seconds;
	BfIceExpiry rule;
	int64 ms;

	(void) bf_ice_expiry(m, &rule);
	ms = Min(rule.max_snapshot_age_ms, thin_s < 0 ? VALID_MS_MAX : thin_s * 1000);
	return GetCurrentTransactionStartTimestamp() + Min(ms, VALID_MS_MAX) * 1000;
}

static void
warn_of_older_schema(const BifangOptions *o, const BifangPoint *p)
{
	const BfIceSnapshot *main = p->at.main;

	if (main != NULL && main->schema_id >= 0 &&
		bf_ice_schema(p->table->metadata, main->schema_id) != p->table->schema)
		ereport(WARNING,
				(errmsg("columns of \"%s\" have changed since its snapshot " INT64_FORMAT,
						get_rel_name(o->relid), main->id),
				 errdetail("Other engines read a snapshot with the columns of its time."),
				 errhint("Insert a row, call bifang.flush(), and take a new read point.")));
}

/* An engine could not find the snapshot in an outside catalog. */
static void
refuse_undelivered(const BifangOptions *o, const BifangPoint *p)
{
	if (bifang_options_outside(o) && p->at.main != NULL &&
		p->at.main->sequence_number > bf_ice_local_sequence(p->table->metadata))
		ereport(ERROR,
				(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
				 errmsg("snapshot " INT64_FORMAT " of \"%s\" is not delivered to its catalog yet",
						p->at.main->id, get_rel_name(o->relid)),
				 errhint("Try again, or call bifang.sync() first.")));
}

/* The token names deleted rows by the files that their changes have. */
static void
refuse_displaced(const BifangOptions *o, const BifangPoint *p, Snapshot snap)
{
	if (bifang_follow_pending(p->table, o->relid, p->table_id, snap).places != NIL)
		ereport(ERROR,
				(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
				 errmsg("another engine has rewritten files of \"%s\" that have pending deletes",
						get_rel_name(o->relid)),
				 errhint("Try again, or call bifang.flush() first.")));
}

Datum
bifang_lake_read_point(FunctionCallInfo fcinfo)
{
	const BifangOptions *o = table_of(PG_GETARG_OID(0));
	BifangWorklist *w = open_table(o);
	const BifangPoint *p = &bifang_lake_work(w)->point;
	const BifangRemainderToken token = bifang_remainder_token_now(w, o);
	Datum values[5];
	bool nulls[5] = {p->at.main == NULL};
	const char *fields;
	TupleDesc desc;

	if (get_call_result_type(fcinfo, NULL, &desc) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	refuse_undelivered(o, p);
	refuse_displaced(o, p, w->snap);
	warn_of_older_schema(o, p);
	bifang_position_make_durable();
	values[0] = Int64GetDatum(token.position.main_id);
	fields = psprintf("%s." INT64_FORMAT "." INT64_FORMAT, bifang_position_text(&token.position, 1),
					  token.n_entries, token.n_pending);
	values[1] = CStringGetTextDatum(psprintf("%s:%s", signature_of(fields), fields));
	values[2] = Int64GetDatum(token.n_entries);
	values[3] = Int32GetDatum(list_length(bifang_remainder_find(w, o, &token)->files));
	values[4] = TimestampTzGetDatum(valid_until(o, p->table->metadata));
	PG_RETURN_DATUM(HeapTupleGetDatum(heap_form_tuple(BlessTupleDesc(desc), values, nulls)));
}

/* bifang.read_point_rows() -------------------------------------------------------------------- */

static BifangRemainderRequest
request_of(FunctionCallInfo fcinfo)
{
	BifangRemainderRequest r = {.relid = get_typ_typrelid(get_fn_expr_argtype(fcinfo->flinfo, 0))};

	if (!OidIsValid(r.relid))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("the first argument must have the row type of a lake table"),
						errhint("Write NULL::events for the table events.")));
	(void) open_table(table_of(r.relid));
	if (PG_ARGISNULL(1) || PG_ARGISNULL(2) || PG_ARGISNULL(3) || PG_ARGISNULL(4))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
						errmsg("only the first argument of bifang.read_point_rows() can be NULL")));
	r.token = parse_token(r.relid, PG_GETARG_TEXT_PP(1));
	r.piece = PG_GETARG_INT32(2);
	r.pieces = PG_GETARG_INT32(3);
	r.changed_files = PG_GETARG_BOOL(4);
	if (r.piece < 0 || r.piece >= r.pieces || r.pieces > PIECES_MAX)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("there is no piece %d of %d", r.piece, r.pieces),
				 errhint("Pieces are counted from 0, and there are at most %d.", PIECES_MAX)));
	return r;
}

Datum
bifang_read_point_rows(PG_FUNCTION_ARGS)
{
	const BifangRemainderRequest request = request_of(fcinfo);

	InitMaterializedSRF(fcinfo, 0);
	bifang_remainder_read(&request, ((ReturnSetInfo *) fcinfo->resultinfo)->setResult);
	return (Datum) 0;
}

/* bifang.read_point_deletes() ----------------------------------------------------------------- */

typedef struct Listing
{
	BifangShow result;
	Datum file;
} Listing;

static BfStatus
list_position(void *arg, uint64_t position, BfError *err)
{
	Listing *l = arg;

	(void) err;
	CHECK_FOR_INTERRUPTS();
	bifang_show(&l->result, l->file);
	bifang_show(&l->result, Int64GetDatum((int64) position));
	bifang_show_end_row(&l->result);
	return BF_OK;
}

/* Engines know a file by the path in its manifest, wherever this server finds it. */
static const BfIceThinned *
recorded_paths(const BfIceTable *t, const BifangRemainder *rest)
{
	BfIceDeleting d = {.n_files = list_length(rest->files)};

	d.files = palloc0(sizeof *d.files * (Size) d.n_files);
	for (int32 i = 0; i < d.n_files; i++)
		d.files[i].data = ((const BifangChangedFile *) list_nth(rest->files, i))->file;
	BIFANG_CALL(bf_ice_find_recorded, rest->arena, t, rest->main, &d);
	return d.files;
}

/* The result has whole paths, so it needs the privilege by which engines find the table's files. */
Datum
bifang_read_point_deletes(PG_FUNCTION_ARGS)
{
	const BifangOptions *o = table_of(PG_GETARG_OID(0));
	const BifangRemainderToken token = parse_token(o->relid, PG_GETARG_TEXT_PP(1));
	const Oid catalog = get_relname_relid("iceberg_tables", get_namespace_oid("bifang", false));
	const BfIceThinned *paths;
	const BifangRemainder *rest;
	BifangWorklist *w;
	Listing l;

	if (pg_class_aclcheck(catalog, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_TABLE, "iceberg_tables");
	w = open_table(o);
	rest = bifang_remainder_find(w, o, &token);
	paths = recorded_paths(bifang_lake_work(w)->point.table, rest);
	l.result = bifang_show_begin(fcinfo);
	for (int i = 0; i < list_length(rest->files); i++)
	{
		const BifangChangedFile *f = list_nth(rest->files, i);

		l.file = CStringGetTextDatum(bifang_shown(paths[i].recorded));
		if (f->deleted != NULL)
			BIFANG_CALL(bf_rows_visit, f->deleted, list_position, &l);
		else
		{
			bifang_show(&l.result, l.file);
			bifang_show_null(&l.result);
			bifang_show_end_row(&l.result);
		}
	}
	return (Datum) 0;
}
