/*
 * options/combinations.c: see combinations.h.
 */
#include "options/combinations.h"

#include "base/ascii.h"
#include "catalogs/rest/rest.h"
#include "net/http.h"

#define THRIFT "thrift://"
#define THRIFT_PORT "9083"
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_"

const char *
bf_given_value(const BfGivenOption *given, const char *name)
{
	while (given->name != NULL && strcmp(given->name, name) != 0)
		given++;
	return given->value;
}

/* ---- catalogs ---- */

/* The text is not repeated: it may have a password in it. */
static BfStatus
parse_address(char *uri, BfHiveAddress *to, BfRefusal *r)
{
	char *host = uri + (strncmp(uri, THRIFT, strlen(THRIFT)) == 0 ? strlen(THRIFT) : strlen(uri));
	bool bracket = host[0] == '[';
	size_t n = strspn(host + bracket, bracket ? "0123456789abcdefABCDEF:." : NAME_CHARACTERS);
	const char *rest = host + bracket + n;
	bool closed = bracket && *rest == ']';
	int64_t port = 0;

	rest += closed;
	to->host = host + bracket;
	to->port = *rest == ':' ? rest + 1 : *rest == '\0' ? THRIFT_PORT : "";
	if (n == 0 || bracket != closed ||
		bf_ascii_number(to->port, strlen(to->port), UINT16_MAX, &port) != strlen(to->port) ||
		port <= 0)
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, "Separate several addresses by commas.",
						 "option \"catalog_uri\" of a Hive Metastore must be thrift://host:port");
	host[bracket + n] = '\0';
	return BF_OK;
}

BfStatus
bf_hive_addresses(const char *uris, BfHiveAddress **first, BfRefusal *r)
{
	BfHiveAddress **next = first;

	for (const char *p = uris;; p++, next = &(*next)->next)
	{
		char *uri;

		p += strspn(p, " ");
		BF_NEW(r->arena, *next, 1, &r->err);
		BF_TRY_PTR(r->arena, uri, bf_arena_strndup(r->arena, p, strcspn(p, ",")), &r->err);
		BF_TRY(parse_address(uri, *next, r));
		p += strcspn(p, ",");
		if (*p == '\0')
			return BF_OK;
	}
}

static bool
is(const char *value, const char *word)
{
	return value != NULL && bf_ascii_same(value, word);
}

static BfStatus
require(const BfGivenOption *options, const char *name, const char *by, const char *value,
		BfRefusal *r)
{
	if (bf_given_value(options, name) == NULL)
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL, "%s '%s' needs option \"%s\"", by,
						 value, name);
	return BF_OK;
}

static BfStatus
check_unused(const BfGivenOption *options, const char *catalog, BfRefusal *r)
{
	static const struct
	{
		const char *name;
		const char *catalogs;
	} rules[] = {{"catalog_uri", "'rest' or 'hive'"},
				 {"catalog_warehouse", "'rest', 'hive' or 'sql'"},
				 {"catalog_staleness", "'rest', 'hive' or 'sql'"},
				 {"lake_maintenance", "'rest', 'hive' or 'sql'"},
				 {"catalog_auth", "'rest'"},
				 {"catalog_oauth_uri", "'rest'"},
				 {"catalog_scope", "'rest'"},
				 {"catalog_signing_name", "'rest'"},
				 {"catalog_region", "'rest'"},
				 {"catalog_delegation", "'rest'"},
				 {"catalog_proxy", "'rest'"},
				 {"catalog_headers", "'rest'"},
				 {"catalog_updatable", "'rest', 'hive' or 'sql'"},
				 {"catalog_locks", "'hive'"},
				 {"catalog_host", "'local' or 'sql'"},
				 {"remote", "'local'"}};
	char *word;

	BF_TRY_PTR(r->arena, word, bf_arena_printf(r->arena, "'%s'", catalog), &r->err);
	for (char *p = word; *p != '\0'; p++)
		*p = (char) bf_ascii_lower(*p);
	for (size_t i = 0; i < sizeof rules / sizeof *rules; i++)
		if (bf_given_value(options, rules[i].name) != NULL &&
			strstr(rules[i].catalogs, word) == NULL)
			return bf_refuse(r, BF_REFUSED_NAME, NULL, NULL, "option \"%s\" needs catalog %s",
							 rules[i].name, rules[i].catalogs);
	return BF_OK;
}

/* Where and how to find a database means nothing without the host. Two options serve any catalog.
 */
static BfStatus
check_host(const BfGivenOption *options, BfRefusal *r)
{
#define NAME(member, name, ...) name,
	static const char *const names[] = {BF_REMOTE_OPTIONS(NAME)};

	for (int i = (int) (sizeof names / sizeof *names);
		 i-- > 0 && bf_given_value(options, "catalog_host") == NULL;)
		if (bf_given_value(options, names[i]) != NULL &&
			(bf_given_value(options, "catalog_uri") == NULL ||
			 !(is(names[i], "catalog_timeout") || is(names[i], "catalog_sslrootcert"))))
			return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
							 "option \"%s\" needs option \"catalog_host\"", names[i]);
	return BF_OK;
}

static BfStatus
check_headers(const char *list, BfRefusal *r)
{
	BfHttpRequest parsed;

	if (bf_rest_parse_headers(r->arena, list, &parsed, &r->err) == BF_OK)
		return BF_OK;
	return bf_refuse(
		r, BF_REFUSED_VALUE, NULL,
		"Write it as 'name: value, name: value'. Tokens and secrets belong in the user mapping.",
		"invalid value for option \"catalog_headers\": %s", r->err.text);
}

BfStatus
bf_options_refuse_kerberos(const BfGivenOption *options, BfRefusal *r)
{
	if (is(bf_given_value(options, "catalog_auth"), "kerberos"))
		return bf_refuse(r, BF_REFUSED_UNSUPPORTED, NULL, NULL,
						 "Kerberos authentication to a catalog is not supported");
	return BF_OK;
}

BfStatus
bf_options_check_catalog(const BfGivenOption *options, BfRefusal *r)
{
	const char *catalog = bf_given_value(options, "catalog");
	BfHiveAddress *addresses;

	BF_TRY(check_host(options, r));
	BF_TRY(check_unused(options, catalog != NULL ? catalog : "local", r));
	if (catalog == NULL || is(catalog, "local"))
		return BF_OK;
	BF_TRY(require(options, is(catalog, "sql") ? "catalog_host" : "catalog_uri", "catalog", catalog,
				   r));
	if (is(catalog, "hive"))
		BF_TRY(bf_hive_addresses(bf_given_value(options, "catalog_uri"), &addresses, r));
	if (is(catalog, "rest") && !bf_http_url_is_plain(bf_given_value(options, "catalog_uri")))
		return bf_refuse(
			r, BF_REFUSED_VALUE, NULL, "Tokens and secrets belong in the user mapping.",
			"option \"catalog_uri\" must be http:// or https://, a host and perhaps a path");
	if (bf_given_value(options, "catalog_headers") != NULL)
		BF_TRY(check_headers(bf_given_value(options, "catalog_headers"), r));
	if (is(bf_given_value(options, "catalog_auth"), "sigv4"))
		BF_TRY(require(options, "catalog_region", "catalog_auth", "sigv4", r));
	return BF_OK;
}

/* ---- user mappings and tables ---- */

BfStatus
bf_options_check_credentials(const BfGivenOption *options, BfRefusal *r)
{
	static const char *const needs[][2] = {{"s3_access_key_id", "s3_secret_access_key"},
										   {"s3_secret_access_key", "s3_access_key_id"},
										   {"s3_session_token", "s3_access_key_id"},
										   {"s3_external_id", "s3_role_arn"},
										   {"gcs_access_key_id", "gcs_secret_access_key"},
										   {"gcs_secret_access_key", "gcs_access_key_id"},
										   {"azure_client_secret", "azure_client_id"},
										   {"azure_client_secret", "azure_tenant_id"}};

	for (int i = 0; i < (int) (sizeof needs / sizeof *needs); i++)
		if (bf_given_value(options, needs[i][0]) != NULL &&
			bf_given_value(options, needs[i][1]) == NULL)
			return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL, "option \"%s\" needs option \"%s\"",
							 needs[i][0], needs[i][1]);
	return BF_OK;
}

BfStatus
bf_options_check_place(const BfGivenOption *options, BfRefusal *r)
{
	if (bf_given_value(options, "location") == NULL ||
		(bf_given_value(options, "namespace") == NULL && bf_given_value(options, "table") == NULL))
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_NAME, NULL, "A table is found by the one or the others.",
					 "option \"location\" contradicts options \"namespace\" and \"table\", which "
					 "name a table of the catalog");
}

/* `word` is "value" or "key". */
static BfStatus
check_encoding(const BfTableOptions *o, const char *word, BfValueEncoding e, const char *schema,
			   BfRefusal *r)
{
	bool from_registry = bf_values_have_schemas(e.format) && e.framing == BF_FRAMING_CONFLUENT &&
						 o->schema_registry != NULL;

	if (bf_values_have_schemas(e.format) != (schema != NULL || from_registry))
		return bf_refuse(
			r, BF_REFUSED_MISSING, NULL,
			bf_arena_printf(r->arena,
							"With option \"%s_framing\", the schemas can come from the "
							"server's \"schema_registry\" instead.",
							word),
			"option \"%s_schema\" is required for Avro and protobuf %ss, "
			"and not allowed for others",
			word, word);
	if (e.message != NULL && e.format != BF_VALUES_PROTOBUF)
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "option \"%s_message\" needs %ss in protobuf", word, word);
	if (e.format == BF_VALUES_BYTES && e.framing != BF_FRAMING_NONE)
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "option \"%s_framing\" needs option \"%s\"", word, word);
	return BF_OK;
}

static BfStatus
check_decoding(const BfTableOptions *o, BfRefusal *r)
{
	const char *of_events = o->snapshots != BF_SNAPSHOTS_ERROR ? "snapshots"
							: o->may_be_absent				   ? "may_be_absent"
							: o->dropped_columns != NULL	   ? "dropped_columns"
							: o->accept_reuse != NULL		   ? "accept_reuse"
							: o->custom_keys				   ? "custom_keys"
															   : NULL;

	if (o->value == BF_VALUES_BYTES && o->key == BF_VALUES_BYTES &&
		(o->bad_records != BF_BAD_ERROR || o->bad_members != BF_BAD_MEMBER_RECORD))
		return bf_refuse(
			r, BF_REFUSED_MISSING, NULL, NULL,
			"options \"bad_records\" and \"bad_members\" need option \"value\" or \"key\"");
	if (o->envelope != BF_ENVELOPE_NONE && (!o->feeds_parent || !bf_values_have_members(o->value)))
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "option \"envelope\" needs option \"feeds_parent\", and values in "
						 "JSON, Avro or protobuf");
	if (of_events != NULL && o->envelope == BF_ENVELOPE_NONE)
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "option \"%s\" needs option \"envelope\"", of_events);
	if (o->ignored_members != NULL && !bf_values_have_members(o->value))
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "option \"ignored_members\" needs values in JSON, Avro or protobuf");
	if (o->value_rows == BF_VALUE_ROWS_ARRAY && !bf_values_have_members(o->value))
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "value_rows 'array' needs values in JSON, Avro or protobuf");
	if (o->value_rows == BF_VALUE_ROWS_LINES && o->value != BF_VALUES_JSON &&
		o->value != BF_VALUES_TEXT)
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "value_rows 'lines' needs values in JSON or text");
	return BF_OK;
}

BfStatus
bf_options_check_records(const BfTableOptions *o, BfRefusal *r)
{
	BF_TRY(check_encoding(o, "value",
						  (BfValueEncoding){o->value, o->value_framing, o->value_message, false},
						  o->value_schema, r));
	BF_TRY(check_encoding(o, "key",
						  (BfValueEncoding){o->key, o->key_framing, o->key_message, false},
						  o->key_schema, r));
	return check_decoding(o, r);
}
BfStatus
bf_options_check_table(const BfTableOptions *o, const BfTableFormat *format, const char *table,
					   BfRefusal *r)
{
	if ((o->as_of_snapshot != NULL) + (o->as_of_timestamp != NULL) + (o->ref != NULL) > 1)
		return bf_refuse(r, BF_REFUSED_NAME, NULL, NULL,
						 "foreign table \"%s\" has more than one of the options "
						 "\"as_of_snapshot\", \"as_of_timestamp\" and \"ref\"",
						 table);
	if (o->location != NULL && (o->ns != NULL || o->table != NULL))
		return bf_refuse(
			r, BF_REFUSED_NAME, NULL, "Drop either \"location\" or \"namespace\" and \"table\".",
			"foreign table \"%s\" has option \"location\" and options that name a table "
			"of the catalog",
			table);
	if ((format->option_groups & BF_OPTIONS_TEXT) == 0)
		BF_TRY(bf_options_check_records(o, r));
	if (format->cluster && (o->topic == NULL || o->location != NULL))
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "foreign table \"%s\" of format \"%s\" needs option \"topic\", and "
						 "has no \"location\"",
						 table, format->name);
	if (format->needs_location && o->location == NULL)
		return bf_refuse(r, BF_REFUSED_MISSING, NULL, NULL,
						 "foreign table \"%s\" of format \"%s\" needs option \"location\"", table,
						 format->name);
	return BF_OK;
}

bool
bf_table_is_maintained(BfMaintenance option, const BfIceMetadata *m)
{
	if (!bf_ice_is_local_copy(m) || option == BF_MAINTENANCE_ON)
		return true;
	return option == BF_MAINTENANCE_AUTO && bf_ice_property(m, BF_ICE_LOCAL_CREATED) != NULL;
}
