/*
 * pg/scan/source/values.c: see values.h.
 */
#include "pg/catalog/option/logins.h"
#include "pg/scan/source/values.h"

#include <sys/stat.h>

#include "access/table.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_type.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "rewrite/rewriteHandler.h"
#include "utils/acl.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "read/value/registry_cache.h"
#include "read/value/source_columns.h"
#include "options/members.h"
#include "pg/catalog/feeds.h"
#include "pg/convert/clock.h"
#include "pg/convert/typemap.h"
#include "pg/server/cache.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/net.h"

#define SCALE_MAX 1000
#define SCHEMAS_BYTES_MAX ((size_t) 256 << 20)

/* Where the lake would store a wider type, the decoder has to know the declared one. */
static void
refine(BfField *f, Oid typid, int32 typmod)
{
	typid = getBaseTypeAndTypmod(typid, &typmod);
	if (f->type.kind == BF_KIND_LIST)
		refine(f->children,
			   f->children->type.kind == BF_KIND_LIST ? typid : get_element_type(typid), typmod);
	else if (f->type.kind == BF_KIND_STRUCT)
	{
		TupleDesc desc = lookup_rowtype_tupdesc_copy(typid, -1);
		int32 n = 0;

		for (int i = 0; i < desc->natts && n < f->n_children; i++)
			if (!TupleDescAttr(desc, i)->attisdropped)
				refine(&f->children[n++], TupleDescAttr(desc, i)->atttypid,
					   TupleDescAttr(desc, i)->atttypmod);
	}
	else if (typid == JSONOID || typid == JSONBOID)
		f->type = BF_TYPE(JSON);
	else if (typid == INT2OID)
		f->type = BF_TYPE(INT16);
	else if (typid == NUMERICOID)
		f->doc = typmod < 0 ? BF_VALUE_NUMERIC : bifang_pg_type_text(typid, typmod);
	else if (typid == INTERVALOID)
		f->doc = BF_VALUE_INTERVAL;
	else if ((typid == TIMEOID || typid == TIMESTAMPOID || typid == TIMESTAMPTZOID) && typmod >= 0)
		f->doc = psprintf("%d", typmod);
}

/* Its path is NULL if the column is no part of the key or value. */
static BfValueMember
member_of(const BifangOptions *o, Form_pg_attribute att, const BifangColumnOptions *co)
{
	const BifangLogColumns *log = o->format->log_columns;
	const BfRecordColumn column = {co, NameStr(att->attname),
								   bifang_to_utf8(bifang_column_name(co, NameStr(att->attname))),
								   getBaseType(att->atttypid) == BYTEAOID};
	BfRefusal *r = bifang_refusal();
	BfValueMember m;

	bifang_check_refusal(
		bf_column_member(&o->values, log->schema, log->value_field, &column, &m, r), r);
	if (m.path != NULL)
		m.path = pstrdup(m.is_named ? m.path : bifang_to_utf8(m.path));
	return m;
}

bool
bifang_values_reads_member(const BifangOptions *o, Form_pg_attribute att)
{
	BifangColumnOptions co;
	const char *path;

	bifang_column_options_get(o->relid, att->attnum, &co);
	path = co.meta == BF_FACT_NONE ? member_of(o, att, &co).path : NULL;
	return path != NULL && path[0] != '\0';
}

static int32
scale_of(const char *text)
{
	long scale = strtol(text, NULL, 10);

	if (scale < -SCALE_MAX || scale > SCALE_MAX)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"base64_scale\" must be between %d and %d", -SCALE_MAX,
							   SCALE_MAX)));
	return (int32) scale;
}

/* Until the extension's update, a table of the release before has neither option. */
bool
bifang_values_convert_offsets(const BifangOptions *o)
{
	return o->convert_offsets || o->time_zone == NULL;
}

bool
bifang_values_try_type(BfField *f, Form_pg_attribute att)
{
	if (bifang_type_try_member(att->atttypid, att->atttypmod, att->attndims, f) != NULL)
		return false;
	refine(f, att->atttypid, att->atttypmod);
	return true;
}

static void
set_type(BfField *f, Form_pg_attribute att)
{
	if (!bifang_values_try_type(f, att))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
				 errmsg("column \"%s\" of type %s cannot be a member of a record",
						NameStr(att->attname), bifang_pg_type_text(att->atttypid, att->atttypmod)),
				 errhint("Declare it as text or jsonb, and cast it in the query.")));
}

/* The names that an option lists, in UTF-8 and with NULL behind them. */
static char **
names_in(const char *option, const char *text)
{
	const List *names = text != NULL ? bifang_spelled_names(text) : NIL;
	char **all = text != NULL ? palloc0(sizeof(void *) * (Size) (list_length(names) + 1)) : NULL;

	if (text != NULL && names == NIL)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"%s\" must be a list of names", option),
						errhint("Put commas between the names, and quote them as in SQL.")));
	for (int i = 0; i < list_length(names); i++)
		all[i] = pstrdup(bifang_to_utf8(list_nth(names, i)));
	return all;
}

/* Semicolons stand between the columns. */
static void
add_dropped_columns(BfValueSpec *spec, const char *text)
{
	char *const **columns = palloc(sizeof(void *) * (strlen(text) + 1));
	const char *end = text + strlen(text);
	const char *start = text;
	bool is_quoted = false;

	for (const char *p = text; p <= end; p++)
	{
		is_quoted ^= *p == '"';
		if (*p != '\0' && (*p != ';' || is_quoted))
			continue;
		columns[spec->n_dropped_columns++] =
			names_in("dropped_columns", pnstrdup(start, (Size) (p - start)));
		start = p + 1;
	}
	spec->dropped_columns = columns;
}

/* A table that became a feed by ALTER has not inherited its parent's defaults. */
static Node *
default_of_feed(const BifangOptions *o, Relation rel, Form_pg_attribute att)
{
	const Oid parent = att->atthasdef ? InvalidOid : bifang_feed_target_oid(o);
	const AttrNumber attnum = OidIsValid(parent) ? get_attnum(parent, NameStr(att->attname)) : 0;
	Relation table = attnum > 0 ? table_open(parent, AccessShareLock) : NULL;
	Node *expr = table != NULL ? build_column_default(table, attnum)
							   : build_column_default(rel, att->attnum);

	if (table != NULL)
		table_close(table, NoLock);
	return expr;
}

static void
set_absent_value(BfValueMember *m, const char *option, Node *default_expr)
{
	const char *json =
		option != NULL || default_expr == NULL ? option : bifang_default_as_member(default_expr);

	if (json != NULL)
	{
		m->if_absent = pstrdup(bifang_to_utf8(json));
		m->absence_hint = NULL;
	}
	else if (default_expr != NULL)
		m->absence_hint = "The column's default is computed, which needs a feed that "
						  "bifang.create_feed() makes. Or set the column option \"if_absent\".";
}

static void
expect_in_events(BfValueMember *m, Form_pg_attribute att, bool may_be_absent)
{
	m->may_be_absent = may_be_absent;
	m->column_id = bf_source_column_id(bifang_to_utf8(NameStr(att->attname)), 0);
	if (att->attnotnull && m->if_absent == NULL && m->absence_hint == NULL)
		m->absence_hint = "If the source has dropped the column, drop it in the lake table too. "
						  "Otherwise set the column option \"if_absent\".";
}

/* A column "value" with room for a document is meant to have all of it, and so is a text that
 * stands alone. A key whose format is given is meant too. */
static void
settle_hiding(BfValueSpec *spec, const BifangOptions *o)
{
	bool has_named = false;

	for (int32 f = spec->reason_field + 1; f < spec->schema.n_fields; f++)
		has_named |= spec->members[f].is_named;
	for (int32 f = spec->reason_field + 1; f < spec->schema.n_fields; f++)
	{
		const BfField *field = &spec->schema.fields[f];
		const bool is_document = field->n_children > 0 || field->type.kind == BF_KIND_JSON ||
								 (field->type.kind == BF_KIND_STRING && !has_named);

		spec->members[f].may_hide &= !spec->members[f].of_key && !is_document;
	}
	spec->members[spec->value.field].may_hide = false;
	if (spec->key.field >= 0 && o->key != BF_VALUES_BYTES)
		spec->members[spec->key.field].may_hide = false;
}

bool
bifang_values_has_leaf(const BfField *f, bool (*is_wanted)(const BfField *f))
{
	for (int32 i = 0; i < f->n_children; i++)
		if (bifang_values_has_leaf(&f->children[i], is_wanted))
			return true;
	return is_wanted(f);
}

void
bifang_values_refuse_option(const char *option, Form_pg_attribute att, const char *purpose)
{
	ereport(ERROR,
			(errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
			 errmsg("option \"%s\" has no effect on column \"%s\"", option, NameStr(att->attname)),
			 errdetail("It is for %s, and the column has type %s.", purpose,
					   bifang_pg_type_text(att->atttypid, att->atttypmod)),
			 errhint("Drop option \"%s\", or give the column such a type.", option)));
}

void
bifang_values_check_column(const BifangColumnOptions *co, const BfField *f, Form_pg_attribute att)
{
	if (co->unit != BF_UNIT_NONE && !bifang_values_has_leaf(f, bf_value_takes_unit))
		bifang_values_refuse_option("unit", att,
									"dates, times and intervals that are given as numbers");
	if (co->base64_scale != NULL && !bifang_values_has_leaf(f, bf_value_wants_number))
		bifang_values_refuse_option("base64_scale", att, "numbers");
}

void
bifang_values_check_columns(const BifangOptions *o, List *columns)
{
	bifang_foreach (FormData_pg_attribute, att, columns)
	{
		BfField field = {.name = NameStr(att->attname)};
		BifangColumnOptions co;

		bifang_column_options_get(o->relid, att->attnum, &co);
		if (bifang_values_try_type(&field, att))
			bifang_values_check_column(&co, &field, att);
	}
}

static void
add_members(BfValueSpec *spec, const BifangOptions *o, Relation rel)
{
	List *names = NIL;

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BfField *f = &spec->schema.fields[spec->schema.n_fields];
		BifangColumnOptions co;
		BfValueMember m;
		char *name;

		if (att->attisdropped || bifang_is_virtual(att->attgenerated))
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &co);
		if (co.meta != BF_FACT_NONE)
			continue;
		name = pstrdup(bifang_to_utf8(bifang_column_name(&co, NameStr(att->attname))));
		if (spec->schema.n_fields > spec->reason_field && list_member(names, makeString(name)))
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_COLUMN_NAME),
							errmsg("two columns read \"%s\"", bifang_shown(name)),
							errhint("Use option \"member\" instead of \"column_name\".")));
		names = lappend(names, makeString(name));
		m = member_of(o, att, &co);
		if (co.may_be_absent && o->envelope == BF_ENVELOPE_NONE)
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
							errmsg("option \"may_be_absent\" needs option \"envelope\""),
							errhint("Drop the option of column \"%s\".", NameStr(att->attname))));
		if (m.path == NULL &&
			(co.unit != BF_UNIT_NONE || co.base64_scale != NULL || co.if_absent != NULL))
			ereport(
				ERROR,
				(errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
				 errmsg("column \"%s\" is no member of the record's key or value",
						NameStr(att->attname)),
				 errdetail("Options \"unit\", \"base64_scale\" and \"if_absent\" are for members."),
				 errhint("Set the table's option \"value\", or the column's option \"member\".")));
		if (m.path == NULL && m.may_hide)
			spec->members[bf_schema_find_name(&spec->schema, name)].may_hide = true;
		if (m.path == NULL)
			continue;
		m.former_names = m.is_named ? names_in("former_names", co.former_names) : NULL;
		set_absent_value(&m, co.if_absent,
						 o->feeds_parent && att->attgenerated == '\0' ? default_of_feed(o, rel, att)
																	  : NULL);
		if (o->envelope != BF_ENVELOPE_NONE && att->attinhcount > 0 && !m.of_key)
			expect_in_events(&m, att, co.may_be_absent || o->may_be_absent);
		Assert(spec->schema.n_fields > spec->reason_field);
		f->name = name;
		set_type(f, att);
		if (co.if_absent != NULL)
			(void) DirectFunctionCall1(json_in, CStringGetDatum(co.if_absent));
		m.in_base64 = co.base64_scale != NULL;
		m.scale = m.in_base64 ? scale_of(co.base64_scale) : 0;
		m.for_lake = o->feeds_parent;
		m.clock = bifang_clock_of(bifang_options_zone(o));
		m.converts_offsets = bifang_values_convert_offsets(o);
		m.nulls_out_of_range = o->out_of_range == BF_RANGE_NULL;
		m.may_quote = bifang_may_read_all_rows(att->attrelid, att->attnum);
		spec->members[spec->schema.n_fields++] = m;
	}
}

static void
set_registry_login(BfRegistrySource *source, const BifangOptions *o)
{
	BifangLoginOptions login;
	BfTokenSource *tokens;

	bifang_login_options_find(o->userid, o->serverid, &login);
	source->settings =
		(BfHttpSettings){.user = bifang_to_utf8_or_null(login.registry_user),
						 .password = bifang_to_utf8_or_null(login.registry_password),
						 .token = login.registry_token,
						 .ca_file = o->registry_sslrootcert,
						 .cert_file = login.registry_sslcert,
						 .key_file = login.registry_sslkey,
						 .key_password = bifang_to_utf8_or_null(login.registry_sslpassword),
						 .proxy = bifang_to_utf8_or_null(o->registry_proxy),
						 .proxy_user = bifang_to_utf8_or_null(login.registry_proxy_user),
						 .proxy_password = bifang_to_utf8_or_null(login.registry_proxy_password),
						 .timeout_s = o->registry_timeout};
	if (o->registry_auth != BF_REGISTRY_OAUTH)
		return;
	source->settings.user = source->settings.password = NULL;
	source->tokens = tokens = palloc(sizeof *tokens);
	*tokens =
		(BfTokenSource){.login = bifang_registry_login(o, &login),
						.http = {.ca_file = o->oauth_sslrootcert, .timeout_s = o->registry_timeout},
						.hint = "Check the options \"registry_user\", \"registry_password\", "
								"\"oauth_scope\", \"oauth_audience\" and \"oauth_resource\"."};
}

BfRegistry *
bifang_values_registry(const BifangOptions *o, const BfValueSource *of)
{
	BfValueEncoding *encoding = memcpy(palloc(sizeof *encoding), &of->encoding, sizeof *encoding);
	BfRegistrySource source = {
		.urls = bifang_to_utf8(o->schema_registry),
		.subject = bifang_to_utf8_or_null(of->is_key ? o->key_subject : o->value_subject)};

	if (source.subject == NULL && o->topic != NULL)
		source.subject = psprintf("%s-%s", bifang_to_utf8(o->topic), of->is_key ? "key" : "value");
	if (o->registry_cache)
	{
		BfRegistryUser *who = palloc(sizeof *who);

		*who = (BfRegistryUser){bifang_host(), o->serverid, o->userid,
								bifang_cache_version(BIFANG_WATCH_SERVERS | BIFANG_WATCH_MAPPINGS)};
		source.cache = bf_registry_cache(who);
	}
	set_registry_login(&source, o);
	return BIFANG_RESULT(BfRegistry *, bf_registry_new, bifang_net_host(),
						 bifang_arena(CurrentMemoryContext, "schemas", SCHEMAS_BYTES_MAX), &source,
						 encoding);
}

BfValueSource
bifang_values_source(const BifangOptions *o, bool of_key)
{
	const char *schemas = of_key ? o->key_schema : o->value_schema;
	const char *message = of_key ? o->key_message : o->value_message;
	BfValueSource s = {.encoding = {of_key ? o->key : o->value,
									of_key ? o->key_framing : o->value_framing,
									message != NULL ? pstrdup(bifang_to_utf8(message)) : NULL,
									!of_key && o->envelope != BF_ENVELOPE_NONE},
					   .schemas = schemas != NULL ? pstrdup(bifang_to_utf8(schemas)) : NULL,
					   .is_key = of_key,
					   .mends_text = o->invalid_text == BF_INVALID_TEXT_REPLACE,
					   .nulls_text = o->invalid_text == BF_INVALID_TEXT_NULL};

	if (bf_values_have_schemas(s.encoding.format) && schemas == NULL)
		s.registry = bifang_values_registry(o, &s);
	return s;
}

/* A registry also tells the writers of a table that has a single Avro schema. */
static BfValueSource
scan_source(const BifangOptions *o, bool of_key)
{
	BfValueSource s = bifang_values_source(o, of_key);

	if (s.registry == NULL && o->schema_registry != NULL && s.encoding.format == BF_VALUES_AVRO &&
		s.encoding.framing == BF_FRAMING_CONFLUENT &&
		has_privs_of_role(GetForeignServer(o->serverid)->owner, ROLE_PG_READ_SERVER_FILES) &&
		bf_value_has_one_schema(bifang_arena(CurrentMemoryContext, "schema", SCHEMAS_BYTES_MAX),
								&s))
		s.registry = bifang_values_registry(o, &s);
	return s;
}

/* The server has no function that tells. */
const char *
bifang_zone_dir(void)
{
	static const char flag[] = "--with-system-tzdata=";
	static char dir[MAXPGPATH];
	const char *configured = strstr(CONFIGURE_ARGS, flag);
	struct stat st;

	if (dir[0] != '\0')
		return dir;
	if (configured != NULL)
	{
		configured += strlen(flag);
		snprintf(dir, sizeof dir, "%.*s", (int) strcspn(configured, "'"), configured);
	}
	else
	{
		get_share_path(my_exec_path, dir);
		strlcat(dir, "/timezone", sizeof dir);
	}
	/* A build with Meson does not record its options. */
	if (stat(dir, &st) != 0)
		strlcpy(dir, "/usr/share/zoneinfo", sizeof dir);
	return dir;
}

BfValueSpec *
bifang_values_spec(const BifangOptions *o, const BfSchema *log, int32 value_field)
{
	Relation rel = table_open(o->relid, AccessShareLock);
	int n = log->n_fields + 2 + RelationGetNumberOfAttributes(rel);
	BfValueSpec *spec = palloc(sizeof *spec);

	Assert(o->format->values && value_field < log->n_fields);
	*spec = (BfValueSpec){.value = scan_source(o, false),
						  .key = scan_source(o, true),
						  .rows = o->value_rows,
						  .bad_members = o->bad_members,
						  .bad_records = o->bad_records,
						  .schema = {.n_fields = log->n_fields, .fields = bifang_fields_new(n)},
						  .reason_field = log->n_fields,
						  .members = palloc0((Size) n * sizeof *spec->members),
						  .seen = BIFANG_NEW(BfValueSeen, {-1, -1}),
						  .zone_dir = bifang_zone_dir(),
						  .envelope = o->envelope,
						  .is_feed = o->feeds_parent,
						  .has_whole_rows = o->envelope != BF_ENVELOPE_NONE && !o->may_be_absent,
						  .has_source_keys = o->envelope != BF_ENVELOPE_NONE && !o->custom_keys,
						  .has_fixed_scales = o->fixed_scales,
						  .ignored_members = names_in("ignored_members", o->ignored_members)};
	memcpy(spec->schema.fields, log->fields, (Size) log->n_fields * sizeof *log->fields);
	spec->value.field = value_field;
	spec->key.field = bf_schema_find_name(log, "key");
	if (o->value != BF_VALUES_BYTES || o->key != BF_VALUES_BYTES)
		spec->schema.fields[spec->schema.n_fields++] =
			(BfField){.name = BF_REASON_COLUMN, .type = BF_TYPE(STRING)};
	add_members(spec, o, rel);
	if (o->dropped_columns != NULL)
		add_dropped_columns(spec, o->dropped_columns);
	settle_hiding(spec, o);
	table_close(rel, NoLock);
	return spec;
}

void
bifang_values_as_changes(BfValueSpec *spec, const BifangOptions *o, const List *key)
{
	ListCell *lc;

	foreach (lc, key)
	{
		int32 field = bifang_values_field(spec, o->relid, (AttrNumber) lfirst_int(lc));

		if (field >= 0)
			spec->members[field].in_primary_key = true;
	}
	bf_value_read_changes(spec, o->envelope, list_length(key), palloc(sizeof(BfValueChanges)));
}

int32
bifang_values_field(const BfValueSpec *spec, Oid relid, AttrNumber attnum)
{
	BifangColumnOptions co;
	const char *name;
	int32 field;

	bifang_column_options_get(relid, attnum, &co);
	if (co.meta != BF_FACT_NONE)
		return -1;
	name = bifang_column_name(&co, get_attname(relid, attnum, false));
	field = bf_value_column(spec, bifang_to_utf8(name));
	return field >= 0 ? field : bf_schema_find_name(&spec->schema, bifang_to_utf8(name));
}
