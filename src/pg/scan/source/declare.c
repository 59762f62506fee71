/*
 * pg/scan/source/declare.c: see declare.h.
 */
#include "pg/scan/source/declare.h"

#include "access/table.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_type.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "utils/lsyscache.h"

#include "options/members.h"
#include "pg/catalog/option/options.h"
#include "pg/scan/source/values.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

static BfStatus
schema_members(const BifangOptions *o, BfValueColumns *out, BfError *err)
{
	BfValueSource *source = palloc(sizeof *source);

	*source = bifang_values_source(o, false);
	if (o->value == BF_VALUES_JSON && o->schema_registry != NULL)
		source->registry = bifang_values_registry(o, source);
	bf_error_clear(err);
	return bf_value_columns(
		bifang_arena(CurrentMemoryContext, "members", BIFANG_ARENA_MAX_METADATA), source, out, err);
}

/* ---- IMPORT ---- */

static void
pass_options(BifangImport *im, const BifangOptions *o)
{
	bool has_framing = false;
	bool has_key_framing = false;

	bifang_foreach (DefElem, option, im->stmt->options)
	{
		has_framing |= strcmp(option->defname, "value_framing") == 0;
		has_key_framing |= strcmp(option->defname, "key_framing") == 0;
		if (strncmp(option->defname, "value", strlen("value")) == 0 ||
			strncmp(option->defname, "key", strlen("key")) == 0 ||
			strcmp(option->defname, "convert_offsets") == 0 ||
			strncmp(option->defname, "bad_", strlen("bad_")) == 0)
			bifang_import_option(im, option->defname, defGetString(option));
	}
	if (!has_framing && o->value_framing == BF_FRAMING_CONFLUENT)
		bifang_import_option(im, "value_framing", "confluent");
	if (!has_key_framing && bf_values_have_schemas(o->key) && o->key_schema == NULL)
		bifang_import_option(im, "key_framing", "confluent");
}

/* Returns false if no schema declares members. */
static bool
find_members(const BifangOptions *o, const char *table, BfValueColumns *out)
{
	bool needs_registry = bifang_options_ask_registry(o);
	BfStatus status;
	BfError err;

	if (bf_values_have_schemas(o->value) && o->value_schema == NULL && !needs_registry)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("Avro and protobuf values need option \"value_schema\", or the "
							   "server's option \"schema_registry\"")));
	if (needs_registry || (o->value == BF_VALUES_JSON && o->schema_registry != NULL))
		bifang_check_option_role(GetForeignServer(o->serverid)->owner, ROLE_PG_READ_SERVER_FILES,
								 "schema_registry");
	status = schema_members(o, out, &err);
	/* The topics of one cluster can have different formats. */
	if (status == BF_ERR_UNSUPPORTED && o->value_schema == NULL)
	{
		out->schema.n_fields = 0;
		ereport(WARNING,
				(errmsg("table \"%s\" is declared without members", table),
				 errdetail("\"%s\": %s.", bifang_shown(err.object), bifang_shown(err.text)),
				 errhint("Import it with another value of option \"value\".")));
		return false;
	}
	BIFANG_CHECK(status, &err);
	if (out->schema.n_fields == 0 && needs_registry)
		ereport(WARNING,
				(errmsg("the schema registry has no record schema for table \"%s\"", table),
				 errdetail("The table is declared without members."),
				 errhint("Option \"value_subject\" names another subject.")));
	return out->schema.n_fields > 0;
}

bool
bifang_records_import_begin(BifangImport *im, const char *table, const char *topic,
							const BfSchema *usual)
{
	const BifangLogColumns *log = im->options.format->log_columns;
	BifangOptions o = im->options;
	BfImportedRecords records = {log->schema, log->value_field, o.key, o.value};
	BfValueColumns members;
	bool has_members;
	bool begun;

	if (!bifang_import_wants(im, table))
		return false;
	im->valid_json = true;
	o.topic = topic != NULL ? bifang_shown(topic) : NULL;
	o.registry_cache = false;
	if (bf_values_have_schemas(o.value) && o.value_schema == NULL)
		o.value_framing = BF_FRAMING_CONFLUENT;
	has_members = find_members(&o, table, &members);
	/* A producer that registers a JSON Schema writes its id too. */
	if (has_members && o.value == BF_VALUES_JSON)
		o.value_framing = BF_FRAMING_CONFLUENT;
	BIFANG_CALL(bf_value_import,
				bifang_arena(CurrentMemoryContext, "columns", BIFANG_ARENA_MAX_METADATA), &records,
				usual, &members);
	im->columns = records.columns;
	begun = bifang_import_begin(im, table, &records.schema);
	im->columns = NULL;
	if (begun)
		pass_options(im, &o);
	return begun;
}

/* ---- CREATE ---- */

/* Without a schema, these are the names that members often have. */
static bool
may_hide_member(const BifangLogColumns *log, const char *name, Oid typid)
{
	int32 field = bf_schema_find_name(log->schema, name);

	typid = getBaseType(typid);
	if (field == log->value_field)
		return typid != JSONOID && typid != JSONBOID && typid != BYTEAOID &&
			   !type_is_rowtype(typid);
	return strcmp(name, "timestamp") == 0 || (strcmp(name, "key") == 0 && typid != BYTEAOID);
}

static void
check_column(const BifangOptions *o, const BfSchema *members, Form_pg_attribute att)
{
	const BifangLogColumns *log = o->format->log_columns;
	const char *column = NameStr(att->attname);
	const char *name, *path, *start;
	BifangColumnOptions co;

	bifang_column_options_get(o->relid, att->attnum, &co);
	name = bifang_to_utf8(bifang_column_name(&co, column));
	if (co.meta != BF_FACT_NONE)
		return;
	if (co.member == NULL && co.key_member == NULL && bf_schema_find_name(log->schema, name) >= 0 &&
		!bf_column_row_hides(&o->values, &co))
	{
		if (co.column_name == NULL && (strcmp(name, "key") != 0 || o->key == BF_VALUES_BYTES) &&
			(members->n_fields > 0 ? bf_value_declares(members, name)
								   : may_hide_member(log, name, att->atttypid)))
			ereport(NOTICE,
					(errmsg("column \"%s\" is the record's own %s, not a member of its value",
							column, column),
					 errhint("To read the member of that name, give the column the option member "
							 "'/%s'.",
							 column)));
		return;
	}
	if (co.member == NULL && co.key_member == NULL && o->envelope == BF_ENVELOPE_NONE &&
		bf_value_declares(members, psprintf("after.%s", name)))
		ereport(NOTICE,
				(errmsg("column \"%s\" is a member of the change event, not of its row", column),
				 errhint("To read the row's member, give the column the option member 'after.%s'.",
						 column)));
	path = bifang_to_utf8_or_null(co.key_member != NULL ? co.key_member : co.member);
	start = name;
	if (path != NULL)
		BIFANG_CALL(bf_value_path_start,
					bifang_arena(CurrentMemoryContext, "path", BIFANG_ARENA_MAX_METADATA), path,
					&start);
	if (members->n_fields > 0 && co.key_member == NULL && start != NULL && !o->feeds_parent &&
		co.if_absent == NULL && bifang_values_reads_member(o, att) &&
		!bf_value_declares(members, start))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
				 errmsg("option \"value_schema\" has no member \"%s\"", bifang_shown(start)),
				 errdetail("Column \"%s\" would be NULL in every row.", column),
				 errhint("Rename the column, or set its option \"member\" or \"if_absent\".")));
}

/* Neither brokers nor the registry are asked, and faulty options are for the scan to report. */
void
bifang_records_check_columns(Oid relid)
{
	BfValueColumns members = {0};
	BifangOptions o;
	Relation rel;
	BfError err;

	bifang_server_options_get(GetForeignTable(relid)->serverid, &o);
	bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, &o);
	o.relid = relid;
	if (!o.format->values || !bf_values_have_members(o.value))
		return;
	/* The framing of protobuf can name any message. */
	if (o.value_schema != NULL &&
		(o.value == BF_VALUES_AVRO ||
		 (o.value == BF_VALUES_PROTOBUF &&
		  (o.value_framing == BF_FRAMING_NONE || o.value_message != NULL))) &&
		schema_members(&o, &members, &err) != BF_OK)
		members.schema.n_fields = 0;
	rel = table_open(relid, NoLock);
	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
		if (!TupleDescAttr(RelationGetDescr(rel), i)->attisdropped)
			check_column(&o, &members.schema, TupleDescAttr(RelationGetDescr(rel), i));
	table_close(rel, NoLock);
}
