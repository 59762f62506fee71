/*
 * pg/catalog/option/option_table.c: see options.h.
 */
#include "pg/catalog/option/options.h"

#include "access/reloptions.h"
#include "catalog/pg_attribute.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_user_mapping.h"
#include "commands/defrem.h"
#include "funcapi.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "options/combinations.h"
#include "options/files.h"
#include "options/location.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/timestamp.h"
#include "utils/tuplestore.h"

#include "base/ascii.h"
#include "net/token/token.h"
#include "pg/catalog/option/removed.h"
#include "pg/server/attempt.h"
#include "pg/server/cache.h"
#include "pg/server/changed.h"
#include "pg/server/dump_script.h"
#include "io/recode.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/net.h"
#include "pg/server/settings.h"

#define AGE_YEARS_MAX 1000

/* Values that need the server ----------------------------------------------------------------- */

static bool
is_stored_in(Oid catalog, AttrNumber column, const DefElem *option)
{
	bifang_foreach (void, options, bifang_system_scan(catalog, InvalidOid, 0, NULL, column))
		if (options != NULL && list_member(untransformRelOptions(PointerGetDatum(options)), option))
			return true;
	return false;
}

/* A validator gets all options of an object, and is not told which of them the statement sets. */
static bool
is_stored(const char *name, const char *value)
{
	const DefElem *option = makeDefElem(pstrdup(name), (Node *) makeString(pstrdup(value)), -1);

	return is_stored_in(ForeignServerRelationId, Anum_pg_foreign_server_srvoptions, option) ||
		   is_stored_in(ForeignTableRelationId, Anum_pg_foreign_table_ftoptions, option);
}

/* A dump can have options that an earlier release accepted. */
static bool
may_be_dumped(void)
{
	return bifang_dump_form() != BIFANG_DUMP_NONE;
}

/* True if the option may be one that an earlier release has stored. */
static bool
may_be_old(const char *name, const char *value)
{
	return IsBinaryUpgrade || may_be_dumped() || is_stored(name, value);
}

/* A blank at the end is hard to see, and would name another directory. Release 0.3 took it. */
static void
check_path_end(const BfOption *d, const char *value)
{
	if (bf_ascii_space(value[strlen(value) - 1]) && !may_be_old(d->name, value))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" ends with a space or a line end", d->name),
						errhint("Remove it. If it is part of the name, write a slash after it.")));
}

/* Returns iconv's name for an encoding that may have one of PostgreSQL's names, or NULL for UTF-8.
 * PostgreSQL's SJIS, BIG5 and UHC are those of Windows, and Windows writes UTF-16LE. */
static const char *
iconv_name(const char *given)
{
	const int known = pg_char_to_encoding(given);
	char *name = pstrdup(known >= 0 ? pg_encoding_to_char(known) : given);

	for (char *c = name; *c != '\0'; c++)
		*c = (char) (*c == '_' ? '-' : pg_ascii_toupper((unsigned char) *c));
	if (known == PG_UTF8)
		return NULL;
	if (known == PG_SJIS || known == PG_BIG5 || known == PG_UHC)
		return known == PG_SJIS ? "CP932" : known == PG_BIG5 ? "CP950" : "CP949";
	if (known >= 0 && strncmp(name, "WIN", 3) == 0)
		return psprintf("CP%s", name + 3);
	if (strncmp(name, "UTF16", 5) == 0 || strncmp(name, "UTF32", 5) == 0)
		name = psprintf("UTF-%s", name + 3);
	return strcmp(name, "UTF-16") == 0 || strcmp(name, "UTF-32") == 0 ? psprintf("%sLE", name)
																	  : name;
}

/* Release 0.6 took names that iconv lacks, such as UTF-16-LE. Reading such a table fails. */
static void
check_encoding(const BfOption *d, const char *value)
{
	const char *name = iconv_name(value);

	if (name != NULL && !bf_recode_knows(name) && !may_be_old(d->name, value))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("option \"%s\" cannot be \"%s\"", d->name, value),
				 errhint("It can be WIN1252, SJIS, UTF-16LE, or another name that the server's "
						 "\"iconv -l\" lists.")));
}

static void
parse_interval(void *arg)
{
	Datum *io = arg;

	*io = DirectFunctionCall3(interval_in, *io, ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1));
}

/* Whoever writes '90' does not mean the seconds that an interval would make of it. */
static void
check_age(const BfOption *d, const char *value)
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

/* The setting TimeZone takes a bare number for hours to the east, and a zone's name to the west. */
static pg_tz *
zone_named(const char *name)
{
	pg_tz *zone = name[strspn(name, "0123456789.+- ")] != '\0' ? pg_tzset(name) : NULL;

	if (zone == NULL || !pg_tz_acceptable(zone))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("invalid value for option \"time_zone\": \"%s\"", name),
						errhint("Write a name from pg_timezone_names, such as 'Europe/Paris'.")));
	return zone;
}

pg_tz *
bifang_options_zone(const BifangOptions *o)
{
	if (!bf_table_format_converts(&o->format->facts))
		return NULL;
	return zone_named(o->time_zone != NULL ? o->time_zone : BIFANG_OLD_TIME_ZONE);
}

/* A format's word has its number. Palloc'd. */
static const BfOptionWord *
format_words(void)
{
	const BifangFormat *const *formats = bifang_formats();
	int n = 0;
	BfOptionWord *words;

	while (formats[n] != NULL)
		n++;
	words = palloc0((Size) (n + 1) * sizeof *words);
	for (int i = 0; i < n; i++)
		words[i] = (BfOptionWord){formats[i]->name, i};
	return words;
}

static const BifangFormat *
format_named(const BfOption *d, const char *value)
{
	const BifangFormat *f = bifang_format_find(value);
	BfRefusal *r = bifang_refusal();
	const BfOptionWord *word;

	if (f == NULL)
		bifang_check_refusal(bf_option_word(d, format_words(), value, &word, r), r);
	return f;
}

/* Raises unless the text is a service account's key file that the current role may set. */
static void
check_google_key(const char *option, const char *text)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "key file", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	bool names_host;
	const BfStatus status =
		bf_token_check_google_key(bifang_net_host(), a, bifang_to_utf8(text), &names_host, &err);

	bifang_arena_free(a);
	if (status == BF_ERR_VALUE)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("invalid value for option \"%s\": %s", option, err.text),
						errhint("Give the whole content of the key file, not its name.")));
	if (status != BF_OK)
		bifang_report(&err);
	if (names_host && !has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for option \"%s\"", option),
						errdetail("A key whose token_uri is not Google's needs the privileges of "
								  "role \"pg_read_server_files\".")));
}

/* `out` is the struct of the option's place. */
static void
take(const BfOption *d, const char *value, void *out)
{
	void *at = (char *) out + d->offset;
	BfRefusal *r = bifang_refusal();

	bifang_check_refusal(d->type->take(d, value, at, r), r);
	/* Names of files are those that other programs read and write: UTF-8. */
	if (d->type->rest == BF_REST_LOCATION)
		*(const char **) at = bifang_to_utf8(bf_location_normalize(pstrdup(value)));
	else if (d->type->rest == BF_REST_UTF8)
		*(const char **) at = bifang_to_utf8(value);
	else if (d->type->rest == BF_REST_ENCODING)
		*(const char **) at = iconv_name(value);
	else if (d->type->rest == BF_REST_FORMAT)
		((BifangOptions *) out)->format = format_named(d, value);
}

/* What else is looked at when the option is set. */
static void
check(const BfOption *d, const char *value)
{
	BfRefusal *r = bifang_refusal();

	if (d->type->check != NULL)
		bifang_check_refusal(d->type->check(d, value, r), r);
	else if (d->type->rest == BF_REST_LOCATION)
		check_path_end(d, value);
	else if (d->type->rest == BF_REST_ENCODING)
		check_encoding(d, value);
	else if (d->type->rest == BF_REST_INT8)
		DirectFunctionCall1(int8in, CStringGetDatum(value));
	else if (d->type->rest == BF_REST_TIME)
		DirectFunctionCall3(timestamptz_in, CStringGetDatum(value), ObjectIdGetDatum(InvalidOid),
							Int32GetDatum(-1));
	else if (d->type->rest == BF_REST_ZONE)
		(void) zone_named(value);
	else if (d->type->rest == BF_REST_AGE)
		check_age(d, value);
	else if (d->type->rest == BF_REST_GOOGLE_KEY)
		check_google_key(d->name, value);
}

/* The table ----------------------------------------------------------------------------------- */

static const Oid roles[] = {[BF_SETTER_ANYONE] = InvalidOid,
							[BF_SETTER_READERS] = ROLE_PG_READ_SERVER_FILES,
							[BF_SETTER_SUPERUSERS] = BIFANG_SUPERUSER};

bool
bifang_option_is_of_text(const char *name)
{
	const BfOption *d = bf_option_find(name, BF_ON_TABLE);

	return d != NULL && (d->scope & (BF_SCOPE_FLAT | BF_SCOPE_DELIMITED | BF_SCOPE_JSON_FILES |
									 BF_SCOPE_DECODED));
}

void
bifang_option_defaults(int places, void *out)
{
	for (const BfOption *d = bf_options; d->name != NULL; d++)
		if ((d->places & places) != 0 && d->value != NULL)
			take(d, d->value, out);
}

void
bifang_option_take(List *options, BfOptionPlace place, void *io)
{
	bifang_foreach (DefElem, def, options)
	{
		const BfOption *d = bf_option_find(def->defname, place);

		if (d != NULL)
			take(d, defGetString(def), io);
	}
}

/* Setting -------------------------------------------------------------------------------------- */

static int
place_of(Oid catalog)
{
	switch (catalog)
	{
		case ForeignServerRelationId: return BF_ON_SERVER;
		case ForeignTableRelationId: return BF_ON_TABLE;
		case AttributeRelationId: return BF_ON_COLUMN;
		case UserMappingRelationId: return BF_ON_MAPPING;
		default: return 0; /* the wrapper itself takes none */
	}
}

static void
check_file_options(List *options, BfOptionPlace place, const BifangFormat *format)
{
	BifangColumnOptions column = {0};
	BifangOptions table = {0};
	BfRefusal *r = bifang_refusal();

	bifang_option_take(options, place, place == BF_ON_COLUMN ? (void *) &column : &table);
	bifang_check_refusal(place == BF_ON_COLUMN
							 ? bf_options_check_file_column(&column, &format->facts, r)
							 : bf_options_check_file_table(&table.values, r),
						 r);
}

void
bifang_option_check_format(List *options, BfOptionPlace place, const BifangFormat *format)
{
	if (may_be_dumped())
		return;
	bifang_foreach (DefElem, option, options)
	{
		const BfOption *d = bf_option_find(option->defname, place);
		BfRefusal *r = bifang_refusal();

		if (d != NULL)
			bifang_check_refusal(
				bf_option_check_format(bifang_format_facts(), d, &format->facts, r), r);
	}
	if (bifang_format_takes(format, BF_OPTIONS_PLAIN_FILES))
		check_file_options(options, place, format);
}

/* Nobody else can enter the data directory, and PostgreSQL refuses to start if they could. */
static void
check_file_mode(const BfGivenOption *options)
{
	const char *warehouse = bf_given_value(options, "warehouse");

	if (bf_given_value(options, "file_mode") == NULL)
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

static const BfGivenOption *
given_of(List *options)
{
	BfGivenOption *given = palloc0(sizeof *given * (Size) (list_length(options) + 1));

	bifang_foreach (DefElem, option, options)
		given[foreach_current_index(option)] =
			(BfGivenOption){option->defname, defGetString(option)};
	return given;
}

void
bifang_option_check(List *options, int place)
{
	const BfGivenOption *given = given_of(options);
	/* The table's own format; that of its server is not known to a validator. */
	const char *format = bf_given_value(given, "format");
	BfRefusal *r = bifang_refusal();
	union
	{
		BifangOptions table;
		BifangLoginOptions login;
		BifangColumnOptions column;
	} ignored;

	if (place == BF_ON_SERVER)
		bifang_check_refusal(bf_options_refuse_kerberos(given, r), r);
	for (const BfGivenOption *g = given; g->name != NULL; g++)
	{
		const BfOption *d;

		if (bifang_option_is_removed(g->name) && may_be_old(g->name, g->value))
			continue;
		bifang_check_refusal(bf_option_expect(g->name, place, &d, r), r);
		take(d, g->value, &ignored);
		check(d, g->value);
		if (d->setter != BF_SETTER_ANYONE)
			bifang_check_option_role(GetUserId(), roles[d->setter], d->name);
	}
	if (place == BF_ON_SERVER)
	{
		bifang_check_refusal(bf_options_check_catalog(given, r), r);
		check_file_mode(given);
	}
	if (place == BF_ON_TABLE && format != NULL)
		bifang_option_check_format(options, BF_ON_TABLE, bifang_format_find(format));
	if (place == BF_ON_TABLE && !may_be_dumped())
		bifang_check_refusal(bf_options_check_place(given, r), r);
	if (place == BF_ON_MAPPING)
		bifang_check_refusal(bf_options_check_credentials(given, r), r);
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
describe_option(const BfOption *d, Datum *values, bool *nulls)
{
	const char *role = roles[d->setter] == BIFANG_SUPERUSER ? "superuser"
					   : OidIsValid(roles[d->setter]) ? GetUserNameFromId(roles[d->setter], false)
													  : NULL;
	const BfOptionWord *words = d->type->rest == BF_REST_FORMAT ? format_words() : d->type->words;
	BfRefusal *r = bifang_refusal();
	BfOptionTexts texts;

	BIFANG_CHECK(bf_option_texts(r->arena, bifang_format_facts(), d, &texts, &r->err), &r->err);
	values[0] = CStringGetTextDatum(d->name);
	values[1] = CStringGetTextDatum(texts.places);
	values[2] = CStringGetTextDatum(d->type->kind != NULL ? d->type->kind
														  : bf_option_words_text(r->arena, words));
	values[3] = text_or_null(d->value != NULL ? d->value : d->told, &nulls[3]);
	values[4] = text_or_null(role, &nulls[4]);
	values[5] = CStringGetTextDatum(texts.about);
}

/* bifang.options(name, applies_to, kind, default, role, description) */
Datum
bifang_options(PG_FUNCTION_ARGS)
{
	ReturnSetInfo *rsinfo = (ReturnSetInfo *) fcinfo->resultinfo;

	InitMaterializedSRF(fcinfo, 0);
	for (const BfOption *d = bf_options; d->name != NULL; d++)
	{
		Datum values[6];
		bool nulls[6] = {false};

		describe_option(d, values, nulls);
		tuplestore_putvalues(rsinfo->setResult, rsinfo->setDesc, values, nulls);
	}
	return (Datum) 0;
}
