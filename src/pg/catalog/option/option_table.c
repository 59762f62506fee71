/*
 * pg/catalog/option/option_table.c: see option_table.h.
 *
 * An option's type is a pair of functions (what a text means, what else it must be to be set) and
 * a row knows its member by its offset, as the server's own reloptions do.
 */
#include "pg/catalog/option/option_table.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/reloptions.h"
#include "access/table.h"
#include "catalog/pg_attribute.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_user_mapping.h"
#include "commands/defrem.h"
#include "funcapi.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/rel.h"
#include "utils/timestamp.h"

#include "base/ascii.h"
#include "iceberg/spec/location.h"
#include "log/pulsar/store.h"
#include "net/http.h"
#include "pg/catalog/option/logins.h"
#include "pg/catalog/option/option_list.h"
#include "pg/catalog/option/outside.h"
#include "pg/catalog/option/spelling.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/roles.h"
#include "pg/server/settings.h"

#define AGE_YEARS_MAX 1000

typedef struct OptionDef OptionDef;

typedef struct Word
{
	const char *text; /* NULL at the end */
	int value;
} Word;

typedef struct OptionType
{
	const char *kind; /* as bifang.options() says it; NULL: the words */
	BifangUnit unit;  /* of an amount */
	const Word *words;
	const Word *(*make_words)(void); /* where they are not known before the library is loaded */
	/* Stores what the text means, raises when it means nothing. */
	void (*take)(const OptionDef *d, const char *value, void *at);
	/* What else is looked at when the option is set; or NULL. */
	void (*check)(const OptionDef *d, const char *value);
} OptionType;

struct OptionDef
{
	const char *name;
	const OptionType *type;
	int places;
	const char *value;				   /* default; NULL = none or `told` */
	const char *told;				   /* what is done without it, for bifang.options() */
	Oid role;						   /* needed to set it and to use it */
	bool (*of)(const BifangFormat *f); /* tables that make use of it; NULL = all */
	const char *about;
	size_t offset; /* in the struct of its places */
};

/* Types --------------------------------------------------------------------------------------- */

static void
take_text(const OptionDef *d, const char *value, void *at)
{
	*(const char **) at = value;
}

static void
take_name(const OptionDef *d, const char *value, void *at)
{
	if (value[0] == '\0')
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" must not be empty", d->name)));
	*(const char **) at = value;
}

static void
take_path(const OptionDef *d, const char *value, void *at)
{
	/* Names of files are those that other programs read and write: UTF-8. */
	*(const char **) at =
		bifang_to_utf8(bifang_local_path(value, psprintf("option \"%s\"", d->name)));
}

static void
take_location(const OptionDef *d, const char *value, void *at)
{
	*(const char **) at =
		bifang_to_utf8(bifang_location(value, psprintf("option \"%s\"", d->name)));
}

static void
take_prefixes(const OptionDef *d, const char *value, void *at)
{
	for (const char *rest = value; rest != NULL;)
	{
		BfView item = bf_http_next_url(&rest);
		const char *prefix = pnstrdup((const char *) item.ptr, item.len);

		if (!bf_is_uri(prefix) ||
			!bf_is_uri(bifang_location(prefix, psprintf("option \"%s\"", d->name))))
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
							errmsg("option \"%s\" must be a list of URIs", d->name),
							errhint("Write it as 's3://bucket/prefix, s3://other'.")));
	}
	*(const char **) at = bifang_to_utf8(value);
}

static bool
is_stored_in(Oid catalog, AttrNumber column, const DefElem *option)
{
	Relation rel = table_open(catalog, AccessShareLock);
	SysScanDesc scan = systable_beginscan(rel, InvalidOid, false, NULL, 0, NULL);
	bool found = false;
	HeapTuple tuple;

	while (!found && (tuple = systable_getnext(scan)) != NULL)
	{
		bool is_null;
		const Datum options = heap_getattr(tuple, column, RelationGetDescr(rel), &is_null);

		found = !is_null && list_member(untransformRelOptions(options), option);
	}
	systable_endscan(scan);
	table_close(rel, AccessShareLock);
	return found;
}

/* A validator gets all options of an object, and is not told which of them the statement sets. */
static bool
is_stored(const OptionDef *d, const char *value)
{
	const DefElem *option = makeDefElem(pstrdup(d->name), (Node *) makeString(pstrdup(value)), -1);

	return is_stored_in(ForeignServerRelationId, Anum_pg_foreign_server_srvoptions, option) ||
		   is_stored_in(ForeignTableRelationId, Anum_pg_foreign_table_ftoptions, option);
}

/* A blank at the end is hard to see, and would name another directory. Release 0.3 took it. */
static void
check_path_end(const OptionDef *d, const char *value)
{
	if (bf_ascii_space(value[strlen(value) - 1]) && !IsBinaryUpgrade &&
		!bifang_session_restores_dump() && !is_stored(d, value))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" ends with a space or a line end", d->name),
						errhint("Remove it. If it is part of the name, write a slash after it.")));
}

static void
take_int(const OptionDef *d, const char *value, void *at)
{
	*(int32 *) at = bifang_spelled_amount(value, BIFANG_UNIT_NONE, PG_INT32_MAX);
	if (*(int32 *) at == 0)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("option \"%s\" must be a positive integer: \"%s\"", d->name, value)));
}

static void
take_amount(const OptionDef *d, const char *value, void *at)
{
	*(int32 *) at = bifang_spelled_amount(value, d->type->unit, PG_INT32_MAX);
	if (*(int32 *) at == 0)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("invalid value for option \"%s\": \"%s\"", d->name, value),
				 errdetail("It must come to a whole number of %s from 1 to %d.", d->type->kind,
						   PG_INT32_MAX),
				 d->type->unit == BIFANG_UNIT_SECONDS
					 ? errhint("Write a number with one of the units s, min, h and d.")
					 : errhint("Write a number with one of the units B, kB, MB, GB and TB.")));
}

static void
take_mode(const OptionDef *d, const char *value, void *at)
{
	size_t digits = strspn(value, "01234567");
	long mode = value[digits] == '\0' && digits <= 4 ? strtol(value, NULL, 8) : 0;

	if ((mode & ~0066) != 0600 || ((mode & 0022) << 1 & ~mode) != 0)
		ereport(
			ERROR,
			(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
			 errmsg("invalid value for option \"%s\": \"%s\"", d->name, value),
			 errdetail("The owner must be able to read and write, and files are not executable."),
			 errhint("Use '0640' to let the group read, or '0660' to let it read and write.")));
	*(int32 *) at = (int32) mode;
}

static void
take_port(const OptionDef *d, const char *value, void *at)
{
	if (bifang_spelled_amount(value, BIFANG_UNIT_NONE, PG_UINT16_MAX) == 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" must be a port number: \"%s\"", d->name, value)));
	*(const char **) at = value;
}

static void
take_bool(const OptionDef *d, const char *value, void *at)
{
	if (!parse_bool(value, at))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" must be true or false: \"%s\"", d->name, value)));
}

static void
take_character(const OptionDef *d, const char *value, void *at)
{
	const bool is_tab = strcmp(value, "\\t") == 0 || bf_ascii_same(value, "tab");

	if (!is_tab &&
		(strlen(value) != 1 || IS_HIGHBIT_SET(value[0]) || strpbrk(value, "\r\n") != NULL))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("option \"%s\" must be one ASCII character, and no line end", d->name)));
	*(uint8 *) at = is_tab ? '\t' : (uint8) value[0];
}

static void
take_quote(const OptionDef *d, const char *value, void *at)
{
	*(uint8 *) at = 0;
	if (value[0] != '\0')
		take_character(d, value, at);
}

/* Does each character have one or two bytes, and lie in the first plane of Unicode? */
static bool
is_code_page(int encoding)
{
	return encoding == PG_SJIS || encoding == PG_GBK || encoding == PG_BIG5 || encoding == PG_UHC ||
		   encoding == PG_EUC_CN || encoding == PG_EUC_KR ||
		   (encoding > PG_SQL_ASCII && pg_encoding_max_length(encoding) == 1);
}

/* A file shows by itself that it is in UTF-16. PostgreSQL knows CP1252 as WINDOWS1252. */
static void
take_encoding(const OptionDef *d, const char *value, void *at)
{
	const bool is_utf16 =
		pg_strncasecmp(value, "UTF16", 5) == 0 || pg_strncasecmp(value, "UTF-16", 6) == 0;
	const char *name =
		pg_strncasecmp(value, "CP", 2) == 0 ? psprintf("WINDOWS%s", value + 2) : value;
	const int encoding = is_utf16 ? PG_UTF8 : pg_char_to_encoding(name);

	if (encoding != PG_UTF8 && !is_code_page(encoding))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("option \"%s\" cannot be \"%s\"", d->name, value),
				 errhint("It can be UTF8, UTF16, a single-byte encoding such as WIN1252, or SJIS, "
						 "GBK, BIG5, UHC, EUC_CN or EUC_KR. Convert other files to UTF-8.")));
	*(int *) at = encoding;
}

static void
check_int8(const OptionDef *d, const char *value)
{
	DirectFunctionCall1(int8in, CStringGetDatum(value));
}

static void
check_time(const OptionDef *d, const char *value)
{
	DirectFunctionCall3(timestamptz_in, CStringGetDatum(value), ObjectIdGetDatum(InvalidOid),
						Int32GetDatum(-1));
}

static void
parse_interval(void *arg)
{
	Datum *io = arg;

	*io = DirectFunctionCall3(interval_in, *io, ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1));
}

/* Whoever writes '90' does not mean the seconds that an interval would make of it. */
static void
check_age(const OptionDef *d, const char *value)
{
	Datum datum = CStringGetDatum(value);
	const bool has_unit = value[strspn(value, "0123456789.+ \t\n")] != '\0';
	const Interval *age = has_unit && bifang_attempt(parse_interval, &datum) == NULL
							  ? DatumGetIntervalP(datum)
							  : NULL;
	const double days = age == NULL ? 0
									: (double) age->month * DAYS_PER_MONTH + age->day +
										  (double) age->time / (double) USECS_PER_DAY;

	if (days <= 0 || days > AGE_YEARS_MAX * DAYS_PER_YEAR || age->month < 0 || age->day < 0 ||
		age->time < 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("invalid value for option \"%s\": \"%s\"", d->name, value),
						errhint("Write a positive interval of at most %d years with its unit, such "
								"as '90 days'.",
								AGE_YEARS_MAX)));
}

static void
check_map(const OptionDef *d, const char *value)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "location map", BIFANG_ARENA_MAX_METADATA);
	BfLocationMap *map;
	BfError err;

	bf_error_clear(&err);
	if (bf_location_map_parse(a, value, &map, &err) != BF_OK)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("option \"%s\": %s", d->name, err.text),
				 errhint("Write it as prefix=directory, more of them separated by commas.")));
	bifang_arena_free(a);
}

/* The value is not repeated: it may have a password in it. */
static void
take_url(const OptionDef *d, const char *value, void *at)
{
	if (!bf_http_url_is_plain(value))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("option \"%s\" must be http:// or https://, a host and perhaps a path",
						d->name),
				 strchr(value, '@') != NULL
					 ? errhint("User and password belong in the user mapping.")
					 : errhint("Write it as 'https://host:9000', or with http:// for a server "
							   "without TLS.")));
	*(const char **) at = value;
}

static void
take_urls(const OptionDef *d, const char *value, void *at)
{
	for (const char *rest = value; rest != NULL;)
	{
		BfView url = bf_http_next_url(&rest);

		take_url(d, pnstrdup((const char *) url.ptr, url.len), at);
	}
	*(const char **) at = value;
}

static void
take_token(const OptionDef *d, const char *value, void *at)
{
	if (!bf_http_is_token(value))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" must be ASCII without spaces or control characters",
							   d->name),
						pg_strncasecmp(value, "Bearer ", strlen("Bearer ")) == 0
							? errhint("Leave out the word \"Bearer\".")
							: 0));
	*(const char **) at = value;
}

static void
check_ids(const OptionDef *d, const char *value)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "ledger ids", BIFANG_ARENA_MAX_METADATA);
	BfRangeSet ids;
	BfError err;

	bf_error_clear(&err);
	if (bf_pulsar_ledger_list(a, value, &ids, &err) != BF_OK)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\": %s", d->name, err.text)));
	bifang_arena_free(a);
}

static void
check_google_key(const OptionDef *d, const char *value)
{
	bifang_check_google_key(d->name, value);
}

/* "a", "b" or "c". */
static char *
words_text(const Word *words)
{
	StringInfoData s;

	initStringInfo(&s);
	for (const Word *w = words; w->text != NULL; w++)
		appendStringInfo(&s, "%s\"%s\"",
						 s.len == 0			 ? ""
						 : w[1].text == NULL ? " or "
											 : ", ",
						 w->text);
	return s.data;
}

static const Word *
words_of(const OptionType *type)
{
	return type->make_words != NULL ? type->make_words() : type->words;
}

static const Word *
word_of(const OptionDef *d, const char *value)
{
	const Word *words = words_of(d->type);

	for (const Word *w = words; w->text != NULL; w++)
		if (bf_ascii_same(w->text, value))
			return w;
	ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
					errmsg("option \"%s\" cannot be \"%s\"", d->name, value),
					errhint("It can be %s.", words_text(words))));
}

static void
take_word(const OptionDef *d, const char *value, void *at)
{
	*(int *) at = word_of(d, value)->value;
}

static void
take_word_text(const OptionDef *d, const char *value, void *at)
{
	*(const char **) at = word_of(d, value)->text;
}

/* A format's word has its number. Palloc'd. */
static const Word *
format_words(void)
{
	const BifangFormat *const *formats = bifang_formats();
	int n = 0;
	Word *words;

	while (formats[n] != NULL)
		n++;
	words = palloc0((Size) (n + 1) * sizeof *words);
	for (int i = 0; i < n; i++)
		words[i] = (Word){formats[i]->name, i};
	return words;
}

static void
take_format(const OptionDef *d, const char *value, void *at)
{
	const BifangFormat *f = bifang_format_find(value);

	*(const BifangFormat **) at = f != NULL ? f : bifang_formats()[word_of(d, value)->value];
}

/* The functions of a type write what option_list.h says that it is. */
#define OPTION_TYPE(type, ctype, ...)                                         \
	StaticAssertDecl(__builtin_types_compatible_p(BIFANG_TYPE_##type, ctype), \
					 "option type " #type " is not stored as " #ctype);       \
	static const OptionType type_##type = {__VA_ARGS__}

/* One of the words that follow, each with the value of the enum. */
#define OPTION_WORDS(type, ...)                                                       \
	StaticAssertDecl(sizeof(BIFANG_TYPE_##type) == sizeof(int), #type " is no enum"); \
	static const Word words_##type[] = {__VA_ARGS__, {NULL, 0}};                      \
	static const OptionType type_##type = {.words = words_##type, .take = take_word}

OPTION_TYPE(TEXT, const char *, .kind = "text", .take = take_name);
OPTION_TYPE(ANY, const char *, .kind = "text", .take = take_text);
OPTION_TYPE(PATH, const char *, .kind = "path", .take = take_path, .check = check_path_end);
OPTION_TYPE(LOCATION, const char *, .kind = "path or URI", .take = take_location,
			.check = check_path_end);
OPTION_TYPE(PREFIXES, const char *, .kind = "list of URIs", .take = take_prefixes);
OPTION_TYPE(INT, int32, .kind = "positive integer", .take = take_int);
OPTION_TYPE(SECONDS, int32, .kind = "seconds", .unit = BIFANG_UNIT_SECONDS, .take = take_amount);
OPTION_TYPE(BYTES, int32, .kind = "bytes", .unit = BIFANG_UNIT_BYTES, .take = take_amount);
OPTION_TYPE(MEGABYTES, int32, .kind = "megabytes", .unit = BIFANG_UNIT_MEGABYTES,
			.take = take_amount);
OPTION_TYPE(PORT, const char *, .kind = "port number", .take = take_port);
OPTION_TYPE(MODE, int32, .kind = "octal mode", .take = take_mode);
OPTION_TYPE(CHARACTER, uint8, .kind = "character", .take = take_character);
OPTION_TYPE(QUOTE, uint8, .kind = "character", .take = take_quote);
OPTION_TYPE(ENCODING, int, .kind = "encoding", .take = take_encoding);
OPTION_TYPE(BOOL, bool, .kind = "boolean", .take = take_bool);
OPTION_TYPE(INT8, const char *, .kind = "bigint", .take = take_text, .check = check_int8);
OPTION_TYPE(TIME, const char *, .kind = "timestamptz", .take = take_text, .check = check_time);
OPTION_TYPE(AGE, const char *, .kind = "interval", .take = take_text, .check = check_age);
OPTION_TYPE(MAP, const char *, .kind = "prefix=directory, ...", .take = take_text,
			.check = check_map);
OPTION_TYPE(IDS, const char *, .kind = "id, ...", .take = take_text, .check = check_ids);

static const Word words_SSLMODE[] = {{"disable"},	{"allow"},		 {"prefer"}, {"require"},
									 {"verify-ca"}, {"verify-full"}, {NULL}};
OPTION_TYPE(SSLMODE, const char *, .words = words_SSLMODE, .take = take_word_text);

static const Word words_PROTOCOL[] = {
	{"plaintext"}, {"ssl"}, {"sasl_plaintext"}, {"sasl_ssl"}, {NULL}};
OPTION_TYPE(PROTOCOL, const char *, .words = words_PROTOCOL, .take = take_word_text);

/* Not Kerberos: the server's tickets are nobody else's. */
static const Word words_MECHANISM[] = {{"PLAIN"},		{"SCRAM-SHA-256"}, {"SCRAM-SHA-512"},
									   {"OAUTHBEARER"}, {"AWS_MSK_IAM"},   {NULL}};
OPTION_TYPE(MECHANISM, const char *, .words = words_MECHANISM, .take = take_word_text);

static const Word words_COMPRESSION[] = {{"none"}, {"gzip"}, {"snappy"}, {"lz4"}, {"zstd"}, {NULL}};
OPTION_TYPE(COMPRESSION, const char *, .words = words_COMPRESSION, .take = take_word_text);

static const Word words_URL_STYLE[] = {{"path"}, {"virtual"}, {NULL}};
OPTION_TYPE(URL_STYLE, const char *, .words = words_URL_STYLE, .take = take_word_text);

static const Word words_SSE[] = {{"AES256"}, {"aws:kms"}, {NULL}};
OPTION_TYPE(SSE, const char *, .words = words_SSE, .take = take_word_text);

OPTION_TYPE(URL, const char *, .kind = "URL", .take = take_url);
OPTION_TYPE(URLS, const char *, .kind = "list of URLs", .take = take_urls);
OPTION_TYPE(TOKEN, const char *, .kind = "text", .take = take_token);
OPTION_TYPE(GOOGLE_KEY, const char *, .kind = "JSON", .take = take_name, .check = check_google_key);
OPTION_TYPE(FORMAT, const BifangFormat *, .make_words = format_words, .take = take_format);

OPTION_WORDS(ISOLATION, {"read_committed", BIFANG_READ_COMMITTED},
			 {"read_uncommitted", BIFANG_READ_UNCOMMITTED});
OPTION_WORDS(DELIVER, {"commit", BIFANG_DELIVER_AT_COMMIT},
			 {"statement", BIFANG_DELIVER_AT_STATEMENT});
OPTION_WORDS(TEXT_POLICY, {"error", BIFANG_TEXT_ERROR}, {"replace", BIFANG_TEXT_REPLACE},
			 {"null", BIFANG_TEXT_NULL});
OPTION_WORDS(RANGE_POLICY, {"error", BIFANG_RANGE_ERROR}, {"null", BIFANG_RANGE_NULL});
OPTION_WORDS(MISSING_COLUMNS, {"error", BIFANG_MISSING_ERROR},
			 {"per_file", BIFANG_MISSING_PER_FILE}, {"null", BIFANG_MISSING_NULL});
OPTION_WORDS(HIVE_MODE, {"auto", BIFANG_HIVE_AUTO}, {"true", BIFANG_HIVE_ON},
			 {"false", BIFANG_HIVE_OFF});
OPTION_WORDS(HEADER, {"auto", BF_HEADER_AUTO}, {"true", BF_HEADER_ON}, {"false", BF_HEADER_OFF});
OPTION_WORDS(DATE_ORDER, {"dmy", BF_DATES_DMY}, {"mdy", BF_DATES_MDY});
OPTION_WORDS(DECIMAL_SEPARATOR, {".", '.'}, {",", ','});
OPTION_WORDS(LAG_ACTION, {"warn", BIFANG_LAG_WARN}, {"wait", BIFANG_LAG_WAIT},
			 {"error", BIFANG_LAG_ERROR});
OPTION_WORDS(DIRECT_LOAD, {"auto", BIFANG_DIRECT_AUTO}, {"true", BIFANG_DIRECT_ON},
			 {"false", BIFANG_DIRECT_OFF});
OPTION_WORDS(ALTER_COLUMNS, {"lake", BIFANG_ALTER_LAKE}, {"local", BIFANG_ALTER_LOCAL});
OPTION_WORDS(COMPATIBILITY, {"current", BIFANG_RULES_CURRENT}, {"0.2", BIFANG_RULES_0_2});
OPTION_WORDS(CATALOG, {"local", BIFANG_CATALOG_LOCAL}, {"rest", BIFANG_CATALOG_REST},
			 {"hive", BIFANG_CATALOG_HIVE}, {"sql", BIFANG_CATALOG_SQL});
OPTION_WORDS(CATALOG_AUTH, {"oauth2", BIFANG_AUTH_OAUTH}, {"sigv4", BIFANG_AUTH_SIGV4},
			 {"azure", BIFANG_AUTH_AZURE}, {"google", BIFANG_AUTH_GOOGLE});
OPTION_WORDS(REGISTRY_AUTH, {"basic", BIFANG_REGISTRY_BASIC}, {"oauth2", BIFANG_REGISTRY_OAUTH});
OPTION_WORDS(MAINTENANCE, {"auto", BIFANG_MAINTENANCE_AUTO}, {"true", BIFANG_MAINTENANCE_ON},
			 {"false", BIFANG_MAINTENANCE_OFF});
OPTION_WORDS(LOG_STORAGE, {"wal", BIFANG_LOG_WAL}, {"files", BIFANG_LOG_FILES});
OPTION_WORDS(ON_CONFLICT, {"error", BIFANG_CONFLICT_ERROR}, {"update", BIFANG_CONFLICT_UPDATE},
			 {"ignore", BIFANG_CONFLICT_IGNORE});
OPTION_WORDS(LOGICAL_FILES, {"branch", BIFANG_LOGICAL_BRANCH}, {"private", BIFANG_LOGICAL_PRIVATE});
OPTION_WORDS(VALUE_FORMAT, {"bytes", BF_VALUES_BYTES}, {"text", BF_VALUES_TEXT},
			 {"json", BF_VALUES_JSON}, {"avro", BF_VALUES_AVRO}, {"protobuf", BF_VALUES_PROTOBUF},
			 {"integer", BF_VALUES_INTEGER});
OPTION_WORDS(FRAMING, {"none", BF_FRAMING_NONE}, {"confluent", BF_FRAMING_CONFLUENT});
OPTION_WORDS(BAD_RECORDS, {"error", BF_BAD_ERROR}, {"null", BF_BAD_NULL}, {"skip", BF_BAD_SKIP});
OPTION_WORDS(BAD_MEMBERS, {"record", BF_BAD_MEMBER_RECORD}, {"null", BF_BAD_MEMBER_NULL});
OPTION_WORDS(BAD_VALUES, {"error", BIFANG_BAD_VALUE_ERROR}, {"null", BIFANG_BAD_VALUE_NULL},
			 {"limit", BIFANG_BAD_VALUE_LIMIT});
OPTION_WORDS(DROPPED_PARTITIONS, {"delete", BIFANG_DROPPED_DELETE}, {"keep", BIFANG_DROPPED_KEEP});
OPTION_WORDS(VALUE_ROWS, {"record", BF_VALUE_ROWS_RECORD}, {"array", BF_VALUE_ROWS_ARRAY},
			 {"lines", BF_VALUE_ROWS_LINES});
OPTION_WORDS(ENVELOPE, {"none", BF_ENVELOPE_NONE}, {"debezium", BF_ENVELOPE_DEBEZIUM});
OPTION_WORDS(TIME_UNIT, {"s", BF_UNIT_S}, {"ms", BF_UNIT_MS}, {"us", BF_UNIT_US},
			 {"ns", BF_UNIT_NS});
OPTION_WORDS(BROKERS_DOWN, {"error", BIFANG_DOWN_ERROR}, {"warn", BIFANG_DOWN_WARN});
OPTION_WORDS(META, {"ledger", BF_FACT_LEDGER}, {"entry", BF_FACT_ENTRY},
			 {"timestamp", BF_FACT_TIMESTAMP}, {"tier", BF_FACT_TIER}, {"file", BF_FACT_FILE},
			 {"pos", BF_FACT_POS}, {"row_id", BF_FACT_ROW_ID},
			 {"last_updated_sequence_number", BF_FACT_SEQUENCE}, {"change", BF_FACT_CHANGE});

StaticAssertDecl(lengthof(words_META) == BF_FACT_COUNT, "a fact about rows lacks its word");

/* The table ----------------------------------------------------------------------------------- */

static bool
of_lakes(const BifangFormat *f)
{
	return f->lake;
}

static bool
of_logs(const BifangFormat *f)
{
	return f->log;
}

static bool
of_transactions(const BifangFormat *f)
{
	return f->transactions;
}

static bool
of_clusters(const BifangFormat *f)
{
	return f->cluster;
}

static bool
of_parquet(const BifangFormat *f)
{
	return bifang_format_takes(f, BIFANG_OPTIONS_CHECKSUMS);
}

static bool
of_files(const BifangFormat *f)
{
	return bifang_format_takes(f, BIFANG_OPTIONS_PLAIN_FILES);
}

static bool
of_flat(const BifangFormat *f)
{
	return bifang_format_takes(f, BIFANG_OPTIONS_TEXT);
}

static bool
of_delimited(const BifangFormat *f)
{
	return bifang_format_takes(f, BIFANG_OPTIONS_DELIMITED);
}

static bool
of_members(const BifangFormat *f)
{
	return f->values || bifang_format_takes(f, BIFANG_OPTIONS_MEMBERS);
}

static bool
of_decoded(const BifangFormat *f)
{
	return f->values || bifang_format_takes(f, BIFANG_OPTIONS_TEXT);
}

static bool
of_records(const BifangFormat *f)
{
	return f->values;
}

static bool
of_ledgers(const BifangFormat *f)
{
	return f->ledgers;
}

static bool
of_databases(const BifangFormat *f)
{
	return f->database;
}

/* What the columns of option_list.h mean here. */
#define ON_SERVER BIFANG_ON_SERVER
#define ON_TABLE BIFANG_ON_TABLE
#define ON_COLUMN BIFANG_ON_COLUMN
#define ON_IMPORT BIFANG_ON_IMPORT
#define ON_MAPPING BIFANG_ON_MAPPING
#define NO_DEFAULT .value = NULL
#define VALUE(text) .value = text
#define TOLD(text) .told = text
#define ANYONE InvalidOid
#define READERS ROLE_PG_READ_SERVER_FILES
#define SUPERUSERS BIFANG_SUPERUSER
#define ALL NULL
#define LAKES of_lakes
#define LOGS of_logs
#define TRANSACTIONS of_transactions
#define CLUSTERS of_clusters
#define PARQUET of_parquet
#define FILES of_files
#define FLAT of_flat
#define DELIMITED of_delimited
#define MEMBERS of_members
#define DECODED of_decoded
#define RECORDS of_records
#define LEDGERS of_ledgers
#define DATABASES of_databases

#define ROW(target, m, n, t, p, standard, r, k, text) \
	{.name = n,                                       \
	 .type = &type_##t,                               \
	 .places = p,                                     \
	 standard,                                        \
	 .role = r,                                       \
	 .of = k,                                         \
	 .about = text,                                   \
	 .offset = offsetof(target, m)},
#define TABLE_ROW(...) ROW(BifangOptions, __VA_ARGS__)
#define LOGIN_ROW(...) ROW(BifangLoginOptions, __VA_ARGS__)
#define COLUMN_ROW(...) ROW(BifangColumnOptions, __VA_ARGS__)
#define PART_ROWS(list) list(TABLE_ROW)

/* clang-format off */
static const OptionDef option_defs[] = {
	BIFANG_TABLE_OPTION_PARTS(PART_ROWS)
	BIFANG_LOGIN_OPTIONS(LOGIN_ROW)
	BIFANG_STORE_LOGIN_OPTIONS(LOGIN_ROW)
	BIFANG_COLUMN_OPTIONS(COLUMN_ROW)
};
/* clang-format on */

/* A row stands only in places whose struct has its member. */
#define PLACES_WITHIN(all, name, places)                        \
	StaticAssertDecl((places) != 0 && ((places) & ~(all)) == 0, \
					 "option " name " in another's place");
#define TABLE_PLACES(member, name, type, places, ...) \
	PLACES_WITHIN(ON_SERVER | ON_TABLE | ON_IMPORT, name, places)
#define LOGIN_PLACES(member, name, type, places, ...) PLACES_WITHIN(ON_MAPPING, name, places)
#define COLUMN_PLACES(member, name, type, places, ...) PLACES_WITHIN(ON_COLUMN, name, places)
#define PART_PLACES(list) list(TABLE_PLACES)

BIFANG_TABLE_OPTION_PARTS(PART_PLACES)
BIFANG_LOGIN_OPTIONS(LOGIN_PLACES)
BIFANG_STORE_LOGIN_OPTIONS(LOGIN_PLACES)
BIFANG_COLUMN_OPTIONS(COLUMN_PLACES)

static const OptionDef *
find_option(const char *name, int place)
{
	for (int i = 0; i < (int) lengthof(option_defs); i++)
		if ((option_defs[i].places & place) != 0 && strcmp(option_defs[i].name, name) == 0)
			return &option_defs[i];
	return NULL;
}

bool
bifang_option_is_of_text(const char *name)
{
	const OptionDef *d = find_option(name, ON_TABLE);

	return d != NULL && (d->of == FLAT || d->of == DELIMITED);
}

void
bifang_option_defaults(int places, void *out)
{
	for (int i = 0; i < (int) lengthof(option_defs); i++)
	{
		const OptionDef *d = &option_defs[i];

		if ((d->places & places) != 0 && d->value != NULL)
			d->type->take(d, d->value, (char *) out + d->offset);
	}
}

void
bifang_option_take(List *options, BifangOptionPlace place, void *io)
{
	ListCell *lc;

	foreach (lc, options)
	{
		DefElem *def = lfirst(lc);
		const OptionDef *d = find_option(def->defname, place);

		if (d != NULL)
			d->type->take(d, defGetString(def), (char *) io + d->offset);
	}
}

/* Setting -------------------------------------------------------------------------------------- */

static int
place_of(Oid catalog)
{
	switch (catalog)
	{
		case ForeignServerRelationId: return ON_SERVER;
		case ForeignTableRelationId: return ON_TABLE;
		case AttributeRelationId: return ON_COLUMN;
		case UserMappingRelationId: return ON_MAPPING;
		default: return 0; /* the wrapper itself takes none */
	}
}

static const char *
place_text(int place)
{
	switch (place)
	{
		case ON_SERVER: return "server";
		case ON_TABLE: return "foreign table";
		case ON_COLUMN: return "column";
		case ON_IMPORT: return "IMPORT FOREIGN SCHEMA";
		case ON_MAPPING: return "user mapping";
		default: return "foreign-data wrapper";
	}
}

/* What other programs call the things that have another name here. */
static const struct
{
	const char *names; /* each between blanks */
	int places;
	const char *hint;
} other_names[] = {
	{" path paths file files filename dir dirname directory uri url ", ON_TABLE | ON_IMPORT,
	 "Perhaps you meant \"location\"."},
	{" path dir directory bucket ", ON_SERVER, "Perhaps you meant \"warehouse\"."},
	{" partitioning partitions ", ON_TABLE, "Perhaps you meant \"partition_by\"."},
	{" sort_by sorted_by sorted sort_order order_by cluster_by ", ON_TABLE,
	 "Call bifang.set_sort_order() once the table exists."},
	{" compression codec ", ON_TABLE | ON_SERVER,
	 "Call bifang.set_property() with \"write.parquet.compression-codec\" once the table exists. "
	 "For a Kafka topic the option is \"broker_compression\"."},
	{" format_version format-version ", ON_TABLE | ON_SERVER,
	 "Call bifang.set_property() with \"format-version\" once the table exists."},
};

/* The HINT for a name that no option of this place has. */
static const char *
hint_for(const char *name, int place)
{
	const OptionDef *elsewhere = find_option(name, ~0);
	BifangNearest nearest = {name};

	if (elsewhere != NULL)
		return psprintf("\"%s\" is an option of a %s.", name,
						place_text(elsewhere->places & -elsewhere->places));
	if (place == 0)
		return psprintf("There are no options of a %s.", place_text(place));
	for (size_t i = 0; i < lengthof(other_names); i++)
		if ((other_names[i].places & place) != 0 &&
			strstr(other_names[i].names, psprintf(" %s ", name)) != NULL)
			return other_names[i].hint;
	for (size_t i = 0; i < lengthof(option_defs); i++)
		if ((option_defs[i].places & place) != 0)
			bifang_nearest_offer(&nearest, option_defs[i].name);
	if (nearest.name != NULL)
		return psprintf("Perhaps you meant \"%s\".", nearest.name);
	return "The function bifang.options() lists all options.";
}

/* The words of the formats whose tables make use of an option. */
static char *
formats_of(const OptionDef *d, const char *between)
{
	StringInfoData s;

	initStringInfo(&s);
	for (const BifangFormat *const *f = bifang_formats(); *f != NULL; f++)
		if (d->of(*f))
			appendStringInfo(&s, "%s%s", s.len == 0 ? "" : between, (*f)->name);
	return s.data;
}

void
bifang_option_check_format(List *options, BifangOptionPlace place, const BifangFormat *format)
{
	ListCell *lc;

	if (bifang_session_restores_dump())
		return;
	foreach (lc, options)
	{
		const OptionDef *d = find_option(((DefElem *) lfirst(lc))->defname, place);

		if (d != NULL && d->of != NULL && !d->of(format))
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
							errmsg("option \"%s\" means nothing for tables of format \"%s\"",
								   d->name, format->name),
							errhint("Drop it; it is for tables of format \"%s\".",
									formats_of(d, "\" or \""))));
	}
}

/* What a catalog names is found by its pointer, not by a path. */
static void
check_place(List *options)
{
	bool location = false;
	bool name = false;
	ListCell *lc;

	foreach (lc, options)
	{
		const char *given = ((DefElem *) lfirst(lc))->defname;

		location |= strcmp(given, "location") == 0;
		name |= strcmp(given, "namespace") == 0 || strcmp(given, "table") == 0;
	}
	if (location && name && !bifang_session_restores_dump())
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
				 errmsg("option \"location\" contradicts options \"namespace\" and \"table\", "
						"which name a table of the catalog"),
				 errhint("A table is found by the one or the others.")));
}

/* The table's own format; that of its server is not known to a validator. NULL: not given. */
/* NULL: it is not among them. */
static const char *
given_value(List *options, const char *name)
{
	ListCell *lc;

	foreach (lc, options)
		if (strcmp(((DefElem *) lfirst(lc))->defname, name) == 0)
			return defGetString(lfirst(lc));
	return NULL;
}

static const BifangFormat *
given_format(List *options)
{
	const char *format = given_value(options, "format");

	return format == NULL ? NULL : bifang_format_find(format);
}

/* Nobody else can enter the data directory, and PostgreSQL refuses to start if they could. */
static void
check_file_mode(List *options)
{
	const char *warehouse = given_value(options, "warehouse");

	if (given_value(options, "file_mode") == NULL)
		return;
	if (warehouse != NULL && bf_is_uri(bifang_location(warehouse, "warehouse")))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"file_mode\" needs a local warehouse")));
	if (warehouse == NULL ||
		path_is_prefix_of_path(DataDir, bifang_local_path(warehouse, "warehouse")))
		ereport(
			ERROR,
			(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
			 errmsg("option \"file_mode\" needs a warehouse outside of the data directory"),
			 errhint("Set option \"warehouse\" to a directory that the other users can reach.")));
}

/* Incomplete credentials would fail only at the first request. */
static void
check_credentials(List *options)
{
	static const char *const needs[][2] = {{"s3_access_key_id", "s3_secret_access_key"},
										   {"s3_secret_access_key", "s3_access_key_id"},
										   {"s3_session_token", "s3_access_key_id"},
										   {"s3_external_id", "s3_role_arn"},
										   {"gcs_access_key_id", "gcs_secret_access_key"},
										   {"gcs_secret_access_key", "gcs_access_key_id"},
										   {"azure_client_secret", "azure_client_id"},
										   {"azure_client_secret", "azure_tenant_id"}};

	for (int i = 0; i < (int) lengthof(needs); i++)
		if (given_value(options, needs[i][0]) != NULL && given_value(options, needs[i][1]) == NULL)
			ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
							errmsg("option \"%s\" needs option \"%s\"", needs[i][0], needs[i][1])));
}

void
bifang_option_check(List *options, int place)
{
	union
	{
		int64 number;
		const char *text;
	} ignored;
	ListCell *lc;

	if (place == ON_SERVER)
		bifang_outside_refuse_kerberos(options);
	foreach (lc, options)
	{
		DefElem *def = lfirst(lc);
		const OptionDef *d = find_option(def->defname, place);

		if (d == NULL)
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
							errmsg("invalid option \"%s\"", def->defname),
							errhint("%s", hint_for(def->defname, place))));
		d->type->take(d, defGetString(def), &ignored);
		if (d->type->check != NULL)
			d->type->check(d, defGetString(def));
		if (OidIsValid(d->role))
			bifang_check_option_role(GetUserId(), d->role, d->name);
	}
	if (place == ON_SERVER)
	{
		bifang_outside_check_options(options);
		check_file_mode(options);
	}
	if (place == ON_TABLE && given_format(options) != NULL)
		bifang_option_check_format(options, BIFANG_ON_TABLE, given_format(options));
	if (place == ON_TABLE)
		check_place(options);
	if (place == ON_MAPPING)
		check_credentials(options);
}

PG_FUNCTION_INFO_V1(bifang_fdw_validator);

Datum
bifang_fdw_validator(PG_FUNCTION_ARGS)
{
	bifang_option_check(untransformRelOptions(PG_GETARG_DATUM(0)), place_of(PG_GETARG_OID(1)));
	bifang_changed_note(BIFANG_CHANGED_LIST);
	PG_RETURN_VOID();
}

PG_FUNCTION_INFO_V1(bifang_options);

static Datum
text_or_null(const char *text, bool *null)
{
	*null = text == NULL;
	return text == NULL ? (Datum) 0 : CStringGetTextDatum(text);
}

static void
describe_option(const OptionDef *d, Datum *values, bool *nulls)
{
	const char *role = d->role == BIFANG_SUPERUSER ? "superuser"
					   : OidIsValid(d->role)	   ? GetUserNameFromId(d->role, false)
												   : NULL;
	StringInfoData places;

	initStringInfo(&places);
	for (int bit = ON_SERVER; bit <= ON_MAPPING; bit <<= 1)
		if (d->places & bit)
			appendStringInfo(&places, "%s%s", places.len == 0 ? "" : ", ", place_text(bit));
	values[0] = CStringGetTextDatum(d->name);
	values[1] = CStringGetTextDatum(places.data);
	values[2] =
		CStringGetTextDatum(d->type->kind != NULL ? d->type->kind : words_text(words_of(d->type)));
	values[3] = text_or_null(d->value != NULL ? d->value : d->told, &nulls[3]);
	values[4] = text_or_null(role, &nulls[4]);
	values[5] =
		CStringGetTextDatum(d->of == NULL ? bifang_formats_text(d->about)
										  : psprintf("%s: %s", formats_of(d, ", "), d->about));
}

/* bifang.options(name, applies_to, kind, default, role, description) */
Datum
bifang_options(PG_FUNCTION_ARGS)
{
	ReturnSetInfo *rsinfo = (ReturnSetInfo *) fcinfo->resultinfo;

	InitMaterializedSRF(fcinfo, 0);
	for (int i = 0; i < (int) lengthof(option_defs); i++)
	{
		Datum values[6];
		bool nulls[6] = {false};

		describe_option(&option_defs[i], values, nulls);
		tuplestore_putvalues(rsinfo->setResult, rsinfo->setDesc, values, nulls);
	}
	return (Datum) 0;
}
