/*
 * pg/rest/request.c: see request.h.
 */
#include "pg/rest/request.h"

#include "access/xact.h"
#include "mb/pg_wchar.h"
#include "utils/json.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/encoding.h"

#define NAME_CHARACTERS_MAX 255
#define SQL_ARGUMENTS_MAX 4

void
bifang_rest_set_error(BifangRest *r, BfIceServeError error, const char *message)
{
	r->status = bf_ice_serve_errors[error].status;
	r->etag = NULL;
	resetStringInfo(&r->answer);
	appendStringInfoString(&r->answer, "{\"error\":{\"message\":");
	bifang_rest_put_text(r, message);
	appendStringInfo(&r->answer, ",\"type\":\"%s\",\"code\":%d}}", bf_ice_serve_errors[error].type,
					 r->status);
}

void
bifang_rest_refuse(BifangRest *r, BfIceServeError error, const char *format, ...)
{
	StringInfoData message;
	int needed = 0;

	initStringInfo(&message);
	do
	{
		va_list args;

		enlargeStringInfo(&message, needed);
		va_start(args, format);
		needed = appendStringInfoVA(&message, format, args);
		va_end(args);
	} while (needed != 0);
	bifang_rest_set_error(r, error, message.data);
	ereport(ERROR, (errcode(ERRCODE_FDW_ERROR), errmsg_internal("%s", message.data)));
}

void
bifang_rest_check(BifangRest *r, BfStatus status, const BfError *err)
{
	if (status == BF_ERR_CONFLICT)
		bifang_rest_refuse(r, BF_SERVE_COMMIT_FAILED, "%s", bifang_shown(err->text));
	if (status == BF_ERR_CORRUPT || status == BF_ERR_UNSUPPORTED || status == BF_ERR_VALUE ||
		status == BF_ERR_LIMIT || status == BF_ERR_NOTFOUND)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "%s%s%s", bifang_shown(err->object),
						   err->object[0] != '\0' ? ": " : "", bifang_shown(err->text));
	BIFANG_CHECK(status, err);
}

void
bifang_rest_require_read_committed(BifangRest *r)
{
	if (IsolationUsesXactSnapshot())
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The request needs the isolation level READ COMMITTED");
}

/* Reading -------------------------------------------------------------------------------------- */

static char *
text_of(BifangRest *r, const json_t *value, const char *what)
{
	char *text;

	if (!json_is_string(value))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The request lacks a string for %s", what);
	text = bifang_from_utf8(json_string_value(value));
	if (text == NULL)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The value of %s has a character that the database's encoding %s lacks",
						   what, GetDatabaseEncodingName());
	return text;
}

char *
bifang_rest_text(BifangRest *r, const json_t *object, const char *key)
{
	return text_of(r, json_object_get(object, key), psprintf("\"%s\"", bifang_shown(key)));
}

static char *
checked_name(BifangRest *r, char *name, const char *what)
{
	if (name[0] == '\0' || pg_mbstrlen(name) > NAME_CHARACTERS_MAX)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The name of a %s must have 1 to %d characters",
						   what, NAME_CHARACTERS_MAX);
	return name;
}

char *
bifang_rest_namespace(BifangRest *r, const json_t *levels)
{
	StringInfoData ns;

	if (!json_is_array(levels))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The request lacks an array of strings for \"namespace\"");
	initStringInfo(&ns);
	for (size_t i = 0; i < json_array_size(levels); i++)
		appendStringInfo(&ns, "%s%s", i > 0 ? "." : "",
						 text_of(r, json_array_get(levels, i), "a level of the namespace"));
	/* A URL has this byte between the levels. */
	if (strchr(ns.data, '\x1f') != NULL)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "A namespace cannot have the character U+001F");
	return checked_name(r, ns.data, "namespace");
}

BifangName
bifang_rest_identifier(BifangRest *r, const json_t *identifier)
{
	const char *ns = bifang_rest_namespace(r, json_object_get(identifier, "namespace"));

	return (BifangName){ns, checked_name(r, bifang_rest_text(r, identifier, "name"), "table")};
}

char *
bifang_rest_path_namespace(BifangRest *r)
{
	return bifang_rest_namespace(r, json_object_get(r->parameters, "namespace"));
}

BifangName
bifang_rest_path_table(BifangRest *r)
{
	const char *ns = bifang_rest_path_namespace(r);
	const bool is_in_path = json_object_get(r->parameters, "table") != NULL;

	/* A request that makes a table has the name in its body. */
	return (BifangName){ns, checked_name(r,
										 is_in_path ? bifang_rest_text(r, r->parameters, "table")
													: bifang_rest_text(r, r->body, "name"),
										 "table")};
}

/* Answering ------------------------------------------------------------------------------------ */

void
bifang_rest_put_text(BifangRest *r, const char *text)
{
	escape_json(&r->answer, bifang_to_utf8(text));
}

void
bifang_rest_put_namespace(BifangRest *r, const char *ns)
{
	appendStringInfoChar(&r->answer, '[');
	for (const char *dot; (dot = strchr(ns, '.')) != NULL; ns = dot + 1)
	{
		bifang_rest_put_text(r, pnstrdup(ns, (Size) (dot - ns)));
		appendStringInfoChar(&r->answer, ',');
	}
	bifang_rest_put_text(r, ns);
	appendStringInfoChar(&r->answer, ']');
}

const char *
bifang_rest_location(const char *path)
{
	return path == NULL || bf_is_uri(path) ? path : psprintf("file://%s", path);
}

/* The catalog's tables ------------------------------------------------------------------------- */

BifangSpiRows
bifang_rest_sql(const char *sql, ...)
{
	const BifangIdentitySwitch before = bifang_become_owner(bifang_rows_relid("iceberg_tables"));
	const char *texts[SQL_ARGUMENTS_MAX + 1];
	BifangSpiRows rows;
	va_list args;
	int n = 0;

	va_start(args, sql);
	while (n < SQL_ARGUMENTS_MAX && (texts[n] = va_arg(args, const char *)) != NULL)
		n++;
	va_end(args);
	rows = bifang_spi_internal(sql, n, texts);
	bifang_become_again(before);
	return rows;
}
