/*
 * options/parse.c: the types of options: what a text means, and what else it must be to be set.
 */
#include "options/internal.h"

#include "base/ascii.h"
#include "read/flat/flat.h"
#include "iceberg/spec/location.h"
#include "log/pulsar/store.h"
#include "net/http.h"
#include "options/location.h"
#include "store/uri.h"

static BfStatus
take_nothing(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	(void) d, (void) value, (void) at, (void) r;
	return BF_OK;
}

static BfStatus
take_text(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	(void) d, (void) r;
	*(const char **) at = value;
	return BF_OK;
}

static BfStatus
take_name(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	if (value[0] == '\0')
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL, "option \"%s\" must not be empty",
						 d->name);
	return take_text(d, value, at, r);
}

/* ---- places ---- */

static BfStatus
check_location(const BfOption *d, const char *value, bool may_be_uri, BfRefusal *r)
{
	const char *what;

	if (bf_location_is_valid(value, may_be_uri))
		return BF_OK;
	BF_TRY_PTR(r->arena, what, bf_arena_printf(r->arena, "option \"%s\"", d->name), &r->err);
	return bf_location_check(value, may_be_uri, what, r);
}

/* Copies the first item of a list of URLs. *rest becomes NULL after the last. */
static BfStatus
next_url(const char **rest, char **url, BfRefusal *r)
{
	const BfView item = bf_http_next_url(rest);

	BF_TRY_PTR(r->arena, *url, bf_arena_strndup(r->arena, (const char *) item.ptr, item.len),
			   &r->err);
	return BF_OK;
}

static BfStatus
take_path(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	BF_TRY(check_location(d, value, false, r));
	return take_text(d, value, at, r);
}

static BfStatus
take_location(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	BF_TRY(check_location(d, value, true, r));
	return take_text(d, value, at, r);
}

static BfStatus
take_prefixes(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	for (const char *rest = value; rest != NULL;)
	{
		char *prefix;

		BF_TRY(next_url(&rest, &prefix, r));
		if (bf_is_uri(prefix))
			BF_TRY(check_location(d, prefix, true, r));
		if (!bf_is_uri(prefix) || !bf_is_uri(bf_location_normalize(prefix)))
			return bf_refuse(r, BF_REFUSED_VALUE, NULL,
							 "Write it as 's3://bucket/prefix, s3://other'.",
							 "option \"%s\" must be a list of URIs", d->name);
	}
	return take_text(d, value, at, r);
}

/* The value is not repeated: it may have a password in it. */
static BfStatus
take_url(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	if (!bf_http_url_is_plain(value))
		return bf_refuse(
			r, BF_REFUSED_VALUE, NULL,
			strchr(value, '@') != NULL
				? "User and password belong in the user mapping."
				: "Write it as 'https://host:9000', or with http:// for a server without TLS.",
			"option \"%s\" must be http:// or https://, a host and perhaps a path", d->name);
	return take_text(d, value, at, r);
}

static BfStatus
take_urls(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	for (const char *rest = value; rest != NULL;)
	{
		char *url;

		BF_TRY(next_url(&rest, &url, r));
		BF_TRY(take_url(d, url, at, r));
	}
	return take_text(d, value, at, r);
}

static BfStatus
check_map(const BfOption *d, const char *value, BfRefusal *r)
{
	BfLocationMap *map;

	if (bf_location_map_parse(r->arena, value, &map, &r->err) == BF_OK)
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_VALUE, NULL,
					 "Write it as prefix=directory, more of them separated by commas.",
					 "option \"%s\": %s", d->name, r->err.text);
}

/* ---- numbers ---- */

static BfStatus
take_int(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	*(int32_t *) at = bf_spelled_amount(value, BF_AMOUNT_PLAIN, INT32_MAX);
	if (*(int32_t *) at != 0)
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
					 "option \"%s\" must be a positive integer: \"%s\"", d->name, value);
}

static BfStatus
take_count(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	if (strcmp(value, "0") != 0 && bf_spelled_amount(value, BF_AMOUNT_PLAIN, INT32_MAX) == 0)
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
						 "option \"%s\" must be 0 or a positive integer: \"%s\"", d->name, value);
	return take_text(d, value, at, r);
}

static BfStatus
take_amount(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	*(int32_t *) at = bf_spelled_amount(value, d->type->unit, INT32_MAX);
	if (*(int32_t *) at != 0)
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_VALUE,
					 bf_arena_printf(r->arena, "It must come to a whole number of %s from 1 to %d.",
									 d->type->kind, INT32_MAX),
					 d->type->unit == BF_AMOUNT_SECONDS
						 ? "Write a number with one of the units s, min, h and d."
						 : "Write a number with one of the units B, kB, MB, GB and TB.",
					 "invalid value for option \"%s\": \"%s\"", d->name, value);
}

static BfStatus
take_mode(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	const size_t digits = strspn(value, "01234567");
	int32_t mode = 0;

	for (size_t i = 0; i < digits && value[digits] == '\0' && digits <= 4; i++)
		mode = mode * 8 + (value[i] - '0');
	if ((mode & ~0066) != 0600 || ((mode & 0022) << 1 & ~mode) != 0)
		return bf_refuse(r, BF_REFUSED_VALUE,
						 "The owner must be able to read and write, and files are not executable.",
						 "Use '0640' to let the group read, or '0660' to let it read and write.",
						 "invalid value for option \"%s\": \"%s\"", d->name, value);
	*(int32_t *) at = mode;
	return BF_OK;
}

static BfStatus
take_port(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	if (bf_spelled_amount(value, BF_AMOUNT_PLAIN, UINT16_MAX) == 0)
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
						 "option \"%s\" must be a port number: \"%s\"", d->name, value);
	return take_text(d, value, at, r);
}

static BfStatus
check_ids(const BfOption *d, const char *value, BfRefusal *r)
{
	BfRangeSet ids;

	if (bf_pulsar_ledger_list(r->arena, value, &ids, &r->err) == BF_OK)
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL, "option \"%s\": %s", d->name, r->err.text);
}

/* ---- characters and words ---- */

static BfStatus
take_bool(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	if (bf_spelled_bool(value, at))
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL, "option \"%s\" must be true or false: \"%s\"",
					 d->name, value);
}

static BfStatus
take_character(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	const bool is_tab = strcmp(value, "\\t") == 0 || bf_ascii_same(value, "tab");

	if (!is_tab && (strlen(value) != 1 || (value[0] & 0x80) != 0 || strcspn(value, "\r\n") == 0))
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
						 "option \"%s\" must be one ASCII character, and no line end", d->name);
	*(uint8_t *) at = is_tab ? '\t' : (uint8_t) value[0];
	return BF_OK;
}

static BfStatus
take_quote(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	BfQuoteOption *quote = at;

	*quote = (BfQuoteOption){.is_set = true};
	return value[0] != '\0' ? take_character(d, value, &quote->character, r) : BF_OK;
}

static BfStatus
take_date_format(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	if (!bf_flat_is_date_format(value))
		return bf_refuse(r, BF_REFUSED_VALUE,
						 "A pattern needs a year and a month, and has each field at most once.",
						 "Write it with YYYY, YY, MM, Mon, DD, Day, HH24, HH12, MI, SS, US and AM, "
						 "as in 'DD-Mon-YY HH24:MI'. Put other words in double quotes.",
						 "invalid value for option \"%s\": \"%s\"", d->name, value);
	return take_text(d, value, at, r);
}

static BfStatus
take_token(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	const size_t n = strlen("Bearer ");

	if (!bf_http_is_token(value))
		return bf_refuse(r, BF_REFUSED_VALUE, NULL,
						 strlen(value) >= n && bf_ascii_same_bytes(value, "Bearer ", n)
							 ? "Leave out the word \"Bearer\"."
							 : NULL,
						 "option \"%s\" must be ASCII without spaces or control characters",
						 d->name);
	return take_text(d, value, at, r);
}

const char *
bf_option_words_text(BfArena *a, const BfOptionWord *words)
{
	const char *text = "";

	for (const BfOptionWord *w = words; w->text != NULL && text != NULL; w++)
		text = bf_arena_printf(a, "%s%s\"%s\"", text,
							   w == words		   ? ""
							   : w[1].text == NULL ? " or "
												   : ", ",
							   w->text);
	return text;
}

BfStatus
bf_option_word(const BfOption *d, const BfOptionWord *words, const char *value,
			   const BfOptionWord **out, BfRefusal *r)
{
	const char *all;

	for (*out = words; (*out)->text != NULL; ++*out)
		if (bf_ascii_same((*out)->text, value))
			return BF_OK;
	BF_TRY_PTR(r->arena, all, bf_option_words_text(r->arena, words), &r->err);
	return bf_refuse(r, BF_REFUSED_VALUE, NULL, bf_arena_printf(r->arena, "It can be %s.", all),
					 "option \"%s\" cannot be \"%s\"", d->name, value);
}

static BfStatus
take_word(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	const BfOptionWord *word;

	BF_TRY(bf_option_word(d, d->type->words, value, &word, r));
	*(int *) at = word->value;
	return BF_OK;
}

static BfStatus
take_word_text(const BfOption *d, const char *value, void *at, BfRefusal *r)
{
	const BfOptionWord *word;

	BF_TRY(bf_option_word(d, d->type->words, value, &word, r));
	return take_text(d, word->text, at, r);
}

/* ---- the types ---- */

/* The functions of a type write what list.h says that it is. */
#define OPTION_TYPE(type, ctype, ...)                                          \
	_Static_assert(__builtin_types_compatible_p(BF_OPTION_TYPE_##type, ctype), \
				   "option type " #type " is not stored as " #ctype);          \
	const BfOptionType bfi_option_##type = {__VA_ARGS__}

/* One of the words that follow, each with the value of the enum. */
#define OPTION_WORDS(type, ...)                                                        \
	_Static_assert(sizeof(BF_OPTION_TYPE_##type) == sizeof(int), #type " is no enum"); \
	static const BfOptionWord words_##type[] = {__VA_ARGS__, {NULL, 0}};               \
	const BfOptionType bfi_option_##type = {.words = words_##type, .take = take_word}

OPTION_TYPE(TEXT, const char *, .kind = "text", .take = take_name);
OPTION_TYPE(ANY, const char *, .kind = "text", .take = take_text);
OPTION_TYPE(UTF8, const char *, .kind = "text", .take = take_name, .rest = BF_REST_UTF8);
OPTION_TYPE(COUNT, const char *, .kind = "integer", .take = take_count);
OPTION_TYPE(DATE_FORMAT, const char *, .kind = "text", .take = take_date_format,
			.rest = BF_REST_UTF8);
OPTION_TYPE(PATH, const char *, .kind = "path", .take = take_path, .rest = BF_REST_LOCATION);
OPTION_TYPE(LOCATION, const char *, .kind = "path or URI", .take = take_location,
			.rest = BF_REST_LOCATION);
OPTION_TYPE(PREFIXES, const char *, .kind = "list of URIs", .take = take_prefixes,
			.rest = BF_REST_UTF8);
OPTION_TYPE(INT, int32_t, .kind = "positive integer", .take = take_int);
OPTION_TYPE(SECONDS, int32_t, .kind = "seconds", .unit = BF_AMOUNT_SECONDS, .take = take_amount);
OPTION_TYPE(BYTES, int32_t, .kind = "bytes", .unit = BF_AMOUNT_BYTES, .take = take_amount);
OPTION_TYPE(MEGABYTES, int32_t, .kind = "megabytes", .unit = BF_AMOUNT_MEGABYTES,
			.take = take_amount);
OPTION_TYPE(PORT, const char *, .kind = "port number", .take = take_port);
OPTION_TYPE(MODE, int32_t, .kind = "octal mode", .take = take_mode);
OPTION_TYPE(CHARACTER, uint8_t, .kind = "character", .take = take_character);
OPTION_TYPE(QUOTE, BfQuoteOption, .kind = "character", .take = take_quote);
OPTION_TYPE(ENCODING, const char *, .kind = "encoding", .take = take_nothing,
			.rest = BF_REST_ENCODING);
OPTION_TYPE(BOOL, bool, .kind = "boolean", .take = take_bool);
OPTION_TYPE(INT8, const char *, .kind = "bigint", .take = take_text, .rest = BF_REST_INT8);
OPTION_TYPE(TIME, const char *, .kind = "timestamptz", .take = take_text, .rest = BF_REST_TIME);
OPTION_TYPE(ZONE, const char *, .kind = "time zone", .take = take_text, .rest = BF_REST_ZONE);
OPTION_TYPE(AGE, const char *, .kind = "interval", .take = take_text, .rest = BF_REST_AGE);
OPTION_TYPE(MAP, const char *, .kind = "prefix=directory, ...", .take = take_text,
			.check = check_map);
OPTION_TYPE(IDS, const char *, .kind = "id, ...", .take = take_text, .check = check_ids);

static const BfOptionWord words_SSLMODE[] = {{"disable", 0}, {"allow", 0},	   {"prefer", 0},
											 {"require", 0}, {"verify-ca", 0}, {"verify-full", 0},
											 {NULL, 0}};
OPTION_TYPE(SSLMODE, const char *, .words = words_SSLMODE, .take = take_word_text);

static const BfOptionWord words_PROTOCOL[] = {
	{"plaintext", 0}, {"ssl", 0}, {"sasl_plaintext", 0}, {"sasl_ssl", 0}, {NULL, 0}};
OPTION_TYPE(PROTOCOL, const char *, .words = words_PROTOCOL, .take = take_word_text);

/* Not Kerberos: the server's tickets are nobody else's. */
static const BfOptionWord words_MECHANISM[] = {{"PLAIN", 0},		 {"SCRAM-SHA-256", 0},
											   {"SCRAM-SHA-512", 0}, {"OAUTHBEARER", 0},
											   {"AWS_MSK_IAM", 0},	 {NULL, 0}};
OPTION_TYPE(MECHANISM, const char *, .words = words_MECHANISM, .take = take_word_text);

static const BfOptionWord words_COMPRESSION[] = {{"none", 0}, {"gzip", 0}, {"snappy", 0},
												 {"lz4", 0},  {"zstd", 0}, {NULL, 0}};
OPTION_TYPE(COMPRESSION, const char *, .words = words_COMPRESSION, .take = take_word_text);

static const BfOptionWord words_URL_STYLE[] = {{"path", 0}, {"virtual", 0}, {NULL, 0}};
OPTION_TYPE(URL_STYLE, const char *, .words = words_URL_STYLE, .take = take_word_text);

static const BfOptionWord words_SSE[] = {{"AES256", 0}, {"aws:kms", 0}, {NULL, 0}};
OPTION_TYPE(SSE, const char *, .words = words_SSE, .take = take_word_text);

OPTION_TYPE(URL, const char *, .kind = "URL", .take = take_url);
OPTION_TYPE(URLS, const char *, .kind = "list of URLs", .take = take_urls);
OPTION_TYPE(TOKEN, const char *, .kind = "text", .take = take_token);
OPTION_TYPE(GOOGLE_KEY, const char *, .kind = "JSON", .take = take_name,
			.rest = BF_REST_GOOGLE_KEY);
OPTION_TYPE(FORMAT, const char *, .take = take_text, .rest = BF_REST_FORMAT);

OPTION_WORDS(ISOLATION, {"read_committed", BF_READ_COMMITTED},
			 {"read_uncommitted", BF_READ_UNCOMMITTED});
OPTION_WORDS(DELIVER, {"commit", BF_DELIVER_AT_COMMIT}, {"statement", BF_DELIVER_AT_STATEMENT});
OPTION_WORDS(TEXT_POLICY, {"error", BF_INVALID_TEXT_ERROR}, {"replace", BF_INVALID_TEXT_REPLACE},
			 {"null", BF_INVALID_TEXT_NULL});
OPTION_WORDS(RANGE_POLICY, {"error", BF_RANGE_ERROR}, {"null", BF_RANGE_NULL});
OPTION_WORDS(MISSING_COLUMNS, {"error", BF_MISSING_ERROR}, {"per_file", BF_MISSING_PER_FILE},
			 {"null", BF_MISSING_NULL});
OPTION_WORDS(HIVE_MODE, {"auto", BF_HIVE_AUTO}, {"true", BF_HIVE_ON}, {"false", BF_HIVE_OFF});
OPTION_WORDS(HEADER, {"auto", BF_HEADER_AUTO}, {"true", BF_HEADER_ON}, {"false", BF_HEADER_OFF},
			 {"2", BF_HEADER_TWO_LINES}, {"3", BF_HEADER_THREE_LINES});
OPTION_WORDS(DATE_ORDER, {"dmy", BF_DATES_DMY}, {"mdy", BF_DATES_MDY});
OPTION_WORDS(DECIMAL_SEPARATOR, {".", '.'}, {",", ','});
OPTION_WORDS(LAG_ACTION, {"warn", BF_LAG_WARN}, {"wait", BF_LAG_WAIT}, {"error", BF_LAG_ERROR});
OPTION_WORDS(LAKE_TYPE, {"variant", BF_LAKE_TYPE_VARIANT}, {"literal", BF_LAKE_TYPE_LITERAL});
OPTION_WORDS(DIRECT_LOAD, {"auto", BF_DIRECT_AUTO}, {"true", BF_DIRECT_ON},
			 {"false", BF_DIRECT_OFF});
OPTION_WORDS(ALTER_COLUMNS, {"lake", BF_ALTER_LAKE}, {"local", BF_ALTER_LOCAL});
OPTION_WORDS(CATALOG, {"local", BF_CATALOG_LOCAL}, {"rest", BF_CATALOG_REST},
			 {"hive", BF_CATALOG_HIVE}, {"sql", BF_CATALOG_SQL});
OPTION_WORDS(CATALOG_AUTH, {"oauth2", BF_AUTH_OAUTH}, {"sigv4", BF_AUTH_SIGV4},
			 {"azure", BF_AUTH_AZURE}, {"google", BF_AUTH_GOOGLE});
OPTION_WORDS(REGISTRY_AUTH, {"basic", BF_REGISTRY_BASIC}, {"oauth2", BF_REGISTRY_OAUTH});
OPTION_WORDS(MAINTENANCE, {"auto", BF_MAINTENANCE_AUTO}, {"true", BF_MAINTENANCE_ON},
			 {"false", BF_MAINTENANCE_OFF});
OPTION_WORDS(LOG_STORAGE, {"wal", BF_LOG_WAL}, {"files", BF_LOG_FILES});
OPTION_WORDS(ON_CONFLICT, {"error", BF_CONFLICT_ERROR}, {"update", BF_CONFLICT_UPDATE},
			 {"ignore", BF_CONFLICT_IGNORE});
OPTION_WORDS(VALUE_FORMAT, {"bytes", BF_VALUES_BYTES}, {"text", BF_VALUES_TEXT},
			 {"json", BF_VALUES_JSON}, {"avro", BF_VALUES_AVRO}, {"protobuf", BF_VALUES_PROTOBUF},
			 {"integer", BF_VALUES_INTEGER});
OPTION_WORDS(FRAMING, {"none", BF_FRAMING_NONE}, {"confluent", BF_FRAMING_CONFLUENT});
OPTION_WORDS(BAD_RECORDS, {"error", BF_BAD_ERROR}, {"null", BF_BAD_NULL}, {"skip", BF_BAD_SKIP});
OPTION_WORDS(BAD_MEMBERS, {"record", BF_BAD_MEMBER_RECORD}, {"null", BF_BAD_MEMBER_NULL});
OPTION_WORDS(BAD_VALUES, {"error", BF_BAD_VALUE_ERROR}, {"null", BF_BAD_VALUE_NULL},
			 {"limit", BF_BAD_VALUE_LIMIT});
OPTION_WORDS(DROPPED_PARTITIONS, {"delete", BF_DROPPED_DELETE}, {"keep", BF_DROPPED_KEEP});
OPTION_WORDS(REPLICA_IDENTITY, {"key", BF_REPLICA_KEY}, {"full", BF_REPLICA_FULL});
OPTION_WORDS(VALUE_ROWS, {"record", BF_VALUE_ROWS_RECORD}, {"array", BF_VALUE_ROWS_ARRAY},
			 {"lines", BF_VALUE_ROWS_LINES});
OPTION_WORDS(ENVELOPE, {"none", BF_ENVELOPE_NONE}, {"debezium", BF_ENVELOPE_DEBEZIUM});
OPTION_WORDS(SNAPSHOTS, {"error", BF_SNAPSHOTS_ERROR}, {"replace", BF_SNAPSHOTS_REPLACE},
			 {"merge", BF_SNAPSHOTS_MERGE});
OPTION_WORDS(TIME_UNIT, {"s", BF_UNIT_S}, {"ms", BF_UNIT_MS}, {"us", BF_UNIT_US},
			 {"ns", BF_UNIT_NS}, {"days", BF_UNIT_DAYS});
OPTION_WORDS(BROKERS_DOWN, {"error", BF_DOWN_ERROR}, {"warn", BF_DOWN_WARN});
OPTION_WORDS(META, {"ledger", BF_FACT_LEDGER}, {"entry", BF_FACT_ENTRY},
			 {"timestamp", BF_FACT_TIMESTAMP}, {"tier", BF_FACT_TIER}, {"file", BF_FACT_FILE},
			 {"pos", BF_FACT_POS}, {"row_id", BF_FACT_ROW_ID},
			 {"last_updated_sequence_number", BF_FACT_SEQUENCE}, {"change", BF_FACT_CHANGE});

_Static_assert(sizeof words_META / sizeof *words_META == BF_FACT_COUNT,
			   "a fact about rows lacks its word");
