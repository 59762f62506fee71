/* rest/program/statement.c: see statement.h. */
#include "rest/program/statement.h"

#include <libpq-fe.h>
#include <stdio.h>

#include "rest/protocol/errors.h"

#define LOGIN_CHANGED "28000"
#define UNDEFINED_SCHEMA "3F000"
#define UNDEFINED_FUNCTION "42883"

#define QUOTED(number) #number
#define TEXT_OF(number) QUOTED(number)
#define PIECE TEXT_OF(BFI_PIECE_BYTES)

/* A function in FROM would copy its answer, and beyond work_mem into a temporary file. */
#define STATEMENT                                                                        \
	"SELECT status, etag, pg_catalog.octet_length(answer), pg_catalog.substr(answer, "   \
	"pg_catalog.generate_series(1, greatest(pg_catalog.octet_length(answer), 1), " PIECE \
	"), " PIECE ") FROM (SELECT (r).* FROM "                                             \
	"(SELECT bifang.rest_request($1, $2, $3, $4) AS r OFFSET 0) called) result"

#define FLUSH_STATEMENT "CALL bifang.rest_flush($1, $2)"
#define FLUSH_COLUMNS 3 /* the status, the ETag and the whole answer */

enum
{
	STATUS,
	ETAG,
	ANSWER_SIZE,
	ANSWER_PIECE,
	COLUMNS
};

enum
{
	TEXT_FORMAT,
	BINARY_FORMAT
};

enum
{
	BYTEA_OID = 17,
	TEXT_OID = 25,
	JSONB_OID = 3802
};

bool
bfi_statement_send(struct pg_conn *pg, const BfiCall *call)
{
	static const Oid types[] = {TEXT_OID, TEXT_OID, JSONB_OID, BYTEA_OID};
	static const int formats[] = {TEXT_FORMAT, TEXT_FORMAT, TEXT_FORMAT, BINARY_FORMAT};
	const char *const values[] = {call->warehouse, call->operation, call->parameters,
								  (const char *) call->body.ptr};
	const int lengths[] = {0, 0, 0, (int) call->body.len};

	if (call->kind == BFI_CALL_FLUSH)
		return PQsendQueryParams(pg, FLUSH_STATEMENT, 2, (const Oid[]){TEXT_OID, JSONB_OID},
								 (const char *const[]){call->warehouse, call->parameters}, NULL,
								 NULL, BINARY_FORMAT) &&
			   PQsetSingleRowMode(pg);
	return PQsendQueryParams(pg, STATEMENT, 4, types, values, lengths, formats, BINARY_FORMAT) &&
		   PQsetSingleRowMode(pg);
}

/* 0 for NULL. */
static uint32_t
integer_at(const PGresult *row, int column)
{
	return PQgetlength(row, 0, column) == 4 ? bf_load32be(PQgetvalue(row, 0, column)) : 0;
}

size_t
bfi_statement_answer_size(const struct pg_result *result)
{
	return PQresultStatus(result) == PGRES_SINGLE_TUPLE && PQnfields(result) == COLUMNS
			   ? integer_at(result, ANSWER_SIZE)
			   : 0;
}

static bool
take_row(const PGresult *row, BfiReply *reply)
{
	const uint32_t status = integer_at(row, STATUS);
	const int piece = PQnfields(row) - 1;
	BfError ignored = {0};

	if ((PQnfields(row) != COLUMNS && PQnfields(row) != FLUSH_COLUMNS) || status < 200 ||
		status > 599)
		return false;
	if (reply->status == 0)
	{
		reply->status = (int32_t) status;
		if ((size_t) PQgetlength(row, 0, ETAG) < sizeof reply->etag)
			snprintf(reply->etag, sizeof reply->etag, "%s", PQgetvalue(row, 0, ETAG));
		if (bf_buffer_reserve(&reply->body, bfi_statement_answer_size(row), &ignored) != BF_OK)
			return false;
	}
	return bf_buffer_append(&reply->body, PQgetvalue(row, 0, piece),
							(size_t) PQgetlength(row, 0, piece), &ignored) == BF_OK;
}

static const char *
field(const PGresult *error, int code)
{
	const char *text = PQresultErrorField(error, code);

	return text != NULL ? text : "";
}

/* Only an error in the text of our own statement has a position and no context. */
static bool
lacks_function(const PGresult *error)
{
	const char *sqlstate = field(error, PG_DIAG_SQLSTATE);

	return (strcmp(sqlstate, UNDEFINED_SCHEMA) == 0 || strcmp(sqlstate, UNDEFINED_FUNCTION) == 0) &&
		   field(error, PG_DIAG_STATEMENT_POSITION)[0] != '\0' &&
		   field(error, PG_DIAG_CONTEXT)[0] == '\0';
}

static bool
take_error(const PGresult *error, BfiCall *call)
{
	const char *sqlstate = field(error, PG_DIAG_SQLSTATE);
	const char *message = field(error, PG_DIAG_MESSAGE_PRIMARY);
	const char *detail = field(error, PG_DIAG_MESSAGE_DETAIL);
	const char *hint = field(error, PG_DIAG_MESSAGE_HINT);
	int32_t status = bf_api_sql_status(sqlstate, call->is_commit);

	/* An error without an SQLSTATE is libpq's own. */
	if (sqlstate[0] == '\0')
		return false;
	/* A login that the server has made elsewhere, as to a mirror's source, is not the caller's. */
	if (status == 401 && strcmp(sqlstate, LOGIN_CHANGED) != 0)
		status = 503;
	if (lacks_function(error))
	{
		status = 503;
		hint = "Run CREATE EXTENSION bifang_fdw, or ALTER EXTENSION bifang_fdw UPDATE, in the "
			   "database that bifang_rest serves.";
	}
	bfi_reply_fail(call->reply, status, "%s%s%s%s%s", message,
				   detail[0] != '\0' ? "\nDETAIL: " : "", detail, hint[0] != '\0' ? "\nHINT: " : "",
				   hint);
	return true;
}

bool
bfi_statement_take(const struct pg_result *result, BfiCall *call)
{
	BfiReply *reply = call->reply;

	switch (PQresultStatus(result))
	{
		case PGRES_SINGLE_TUPLE: return take_row(result, reply);
		case PGRES_TUPLES_OK:
			if (reply->status >= 400)
				bf_api_error_message(bfi_reply_body(reply), reply->message, sizeof reply->message);
			return reply->status != 0;
		case PGRES_FATAL_ERROR: return take_error(result, call);
		default: return false;
	}
}
