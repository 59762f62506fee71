/*
 * pg/scan/source/values.c: see values.h.
 */
#include "pg/scan/source/values.h"

#include "access/table.h"
#include "catalog/pg_type.h"
#include "lib/stringinfo.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/convert/typemap.h"
#include "pg/scan/source/schema_cache.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/net.h"

#define REASON_COLUMN "value_error"
#define SCHEMAS_BYTES_MAX ((size_t) 256 << 20)

/* Where the lake would store a wider type, the decoder has to know the declared one. */
static void
refine(BfField *f, Oid typid)
{
	typid = getBaseType(typid);
	if (f->type.kind == BF_KIND_LIST)
		refine(f->children,
			   f->children->type.kind == BF_KIND_LIST ? typid : get_element_type(typid));
	else if (f->type.kind == BF_KIND_STRUCT)
	{
		TupleDesc desc = lookup_rowtype_tupdesc_copy(typid, -1);
		int32 n = 0;

		for (int i = 0; i < desc->natts && n < f->n_children; i++)
			if (!TupleDescAttr(desc, i)->attisdropped)
				refine(&f->children[n++], TupleDescAttr(desc, i)->atttypid);
	}
	else if (typid == JSONOID || typid == JSONBOID)
		f->type = BF_TYPE(JSON);
	else if (typid == INT2OID)
		f->type = BF_TYPE(INT16);
	else if (typid == NUMERICOID)
		f->doc = BF_VALUE_NUMERIC;
}

static const char *
pointer_to(const char *name)
{
	StringInfoData s;

	initStringInfo(&s);
	appendStringInfoChar(&s, '/');
	for (; *name != '\0'; name++)
		if (*name == '~' || *name == '/')
			appendStringInfoString(&s, *name == '~' ? "~0" : "~1");
		else
			appendStringInfoChar(&s, *name);
	return s.data;
}

/* NULL: the column is no part of the value. */
static const char *
path_of(const BfValueSpec *spec, const char *name, const char *member, Oid typid)
{
	int32 field = bf_schema_find_name(&spec->schema, name);
	BfValueFormat format = spec->encoding.format;
	bool has_members = format == BF_VALUES_JSON || bf_values_have_schemas(format);

	if (member != NULL && !has_members)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
						errmsg("option \"member\" needs values in JSON, Avro or protobuf")));
	if (member != NULL)
		return bifang_to_utf8(member[0] == '/' ? member : pointer_to(member));
	if (field == spec->value_field)
		return format == BF_VALUES_BYTES || getBaseType(typid) == BYTEAOID ? NULL : "";
	return field >= 0 || !has_members || strcmp(name, BIFANG_VALUE_BYTES_COLUMN) == 0
			   ? NULL
			   : pointer_to(name);
}

static void
add_members(BfValueSpec *spec, Relation rel)
{
	List *names = NIL;

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BfField *f = &spec->schema.fields[spec->schema.n_fields];
		BifangColumnOptions co;
		const char *path;
		char *name;

		if (att->attisdropped)
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &co);
		if (co.meta != BF_FACT_NONE)
			continue;
		name = pstrdup(bifang_to_utf8(bifang_column_name(&co, NameStr(att->attname))));
		if (spec->encoding.format != BF_VALUES_BYTES && list_member(names, makeString(name)))
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_COLUMN_NAME),
							errmsg("two columns read \"%s\"", bifang_shown(name)),
							errhint("Use option \"member\" instead of \"column_name\".")));
		names = lappend(names, makeString(name));
		path = path_of(spec, name, co.member, att->atttypid);
		if (path == NULL)
			continue;
		Assert(spec->schema.n_fields > spec->reason_field);
		f->name = name;
		bifang_type_stored(att->atttypid, att->atttypmod, att->attndims, f);
		refine(f, att->atttypid);
		spec->paths[spec->schema.n_fields++] = path;
	}
}

static BfHttpSettings
registry_settings(const BifangOptions *o)
{
	BifangLoginOptions login;

	bifang_login_options_find(o->userid, o->serverid, &login);
	return (BfHttpSettings){.user = bifang_to_utf8_or_null(login.registry_user),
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
}

static BfRegistry *
new_registry(const BifangOptions *o, const BfValueEncoding *encoding)
{
	BfRegistrySource source = {.urls = bifang_to_utf8(o->schema_registry),
							   .subject = bifang_to_utf8_or_null(o->value_subject)};
	BfRegistry *r;
	BfError err;

	if (source.subject == NULL && o->topic != NULL)
		source.subject = psprintf("%s-value", bifang_to_utf8(o->topic));
	if (o->registry_cache)
		source.cache = bifang_schema_cache(o->serverid, o->userid);
	source.settings = registry_settings(o);
	bf_error_clear(&err);
	BIFANG_CHECK(bf_registry_new(bifang_net_host(),
								 bifang_arena(CurrentMemoryContext, "schemas", SCHEMAS_BYTES_MAX),
								 &source, encoding, &r, &err),
				 &err);
	return r;
}

BfValueSpec *
bifang_values_spec(const BifangOptions *o, const BfSchema *log, int32 value_field)
{
	Relation rel = table_open(o->relid, AccessShareLock);
	int n = log->n_fields + 1 + RelationGetNumberOfAttributes(rel);
	BfValueSpec *spec = palloc(sizeof *spec);

	Assert(o->format->values && value_field < log->n_fields);
	*spec = (BfValueSpec){.encoding = {o->value, o->value_framing, NULL},
						  .bad_records = o->bad_records,
						  .schema = {.n_fields = log->n_fields, .fields = bifang_fields_new(n)},
						  .value_field = value_field,
						  .reason_field = log->n_fields,
						  .paths = palloc0((Size) n * sizeof *spec->paths)};
	memcpy(spec->schema.fields, log->fields, (Size) log->n_fields * sizeof *log->fields);
	if (o->value_schema != NULL)
		spec->schemas = pstrdup(bifang_to_utf8(o->value_schema));
	if (o->value_message != NULL)
		spec->encoding.message = pstrdup(bifang_to_utf8(o->value_message));
	if (bifang_options_ask_registry(o))
		spec->registry = new_registry(o, &spec->encoding);
	if (o->value != BF_VALUES_BYTES)
		spec->schema.fields[spec->schema.n_fields++] =
			(BfField){.name = REASON_COLUMN, .type = BF_TYPE(STRING)};
	add_members(spec, rel);
	table_close(rel, NoLock);
	return spec;
}

int32
bifang_values_column(const BfValueSpec *spec, const char *name)
{
	name = bifang_to_utf8(name);
	for (int32 i = spec->reason_field + 1; i < spec->schema.n_fields; i++)
		if (strcmp(spec->schema.fields[i].name, name) == 0)
			return i;
	return strcmp(name, BIFANG_VALUE_BYTES_COLUMN) == 0 ? spec->value_field : -1;
}
