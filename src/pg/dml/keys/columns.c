/*
 * pg/dml/keys/columns.c: the columns of a foreign table that hold its lake table's primary key.
 */
#include "pg/dml/keys/keys.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/key/runs.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"

/* An engine may have renamed the columns. The identifier fields still tell them then. */
bool
bifang_keys_of_option(const BifangTable *t, BifangKey *out)
{
	const BfSchema *schema = t->ice->schema;
	const List *names =
		t->options.primary_key != NULL ? bifang_spelled_names(t->options.primary_key) : NIL;

	if (names == NIL || list_length(names) > BF_ICE_IDENTIFIER_MAX)
		return false;
	*out = (BifangKey){t->row.id};
	bifang_foreach (const char, name, names)
	{
		const int32 at = bf_fields_find(schema->fields, schema->n_fields, bifang_to_utf8(name));

		if (at >= 0)
			out->is.ids[out->is.n++] = schema->fields[at].id;
	}
	if (out->is.n < list_length(names))
		out->is = bf_ice_identifier(t->ice->metadata);
	return out->is.n > 0 && bifang_key_resolve(out, schema);
}

void
bifang_keys_adopt(const BifangTable *t)
{
	BifangKey key, declared;

	if (t->options.primary_key == NULL || bifang_key_find(t->row.id, SnapshotSelf, &declared) ||
		!bifang_keys_of_option(t, &key))
		return;
	(void) bifang_lock_table(t->row.id, BIFANG_TABLE_DROP);
	if (bifang_key_find(t->row.id, SnapshotSelf, &declared))
		return;
	bifang_key_declare(t->row.id, &key.is);
	/* The worker then indexes the files, so that a check reads only new ones. */
	if (bifang_catalog_ledgers(t->row.id, SnapshotSelf) == NIL)
		bifang_key_state_set(&key, &(BfCoverage){0});
	/* Nobody has compared the rows' keys yet. */
	if (t->ice->metadata->snapshots.n > 0)
		bifang_suspect_store(t->row.id, 0);
}

/* The option primary_key has no catalog row after recover(), and after another lake table has taken
 * the name. */
bool
bifang_keys_of_table(const BifangTable *t, BifangKey *out)
{
	if (!bifang_key_find(t->row.id, SnapshotSelf, out))
	{
		if (t->options.primary_key == NULL)
			return false;
		bifang_keys_adopt(t);
		if (!bifang_key_find(t->row.id, SnapshotSelf, out))
			bifang_key_refuse_lost(t->row.ns, t->row.name);
	}
	if (!bifang_key_resolve(out, t->ice->schema))
		bifang_key_refuse_lost(t->row.ns, t->row.name);
	return true;
}

AttrNumber
bifang_keys_need_column(Relation rel, const BfField *field)
{
	AttrNumber attnum = bifang_key_column(rel, field);

	if (attnum != InvalidAttrNumber)
		return attnum;
	ereport(ERROR, (errcode(ERRCODE_UNDEFINED_COLUMN),
					errmsg("foreign table \"%s\" lacks column \"%s\" of the primary key",
						   RelationGetRelationName(rel), bifang_shown(field->name))));
}

static bool
is_equal_as_stored(Oid typid, int32 typmod, BfType stored)
{
	switch (typid)
	{
		case TEXTOID:
		case VARCHAROID: return true;
		case BPCHAROID: return typmod >= 0;
		case BOOLOID:
		case INT2OID:
		case INT4OID:
		case INT8OID:
		case NUMERICOID:
		case DATEOID:
		case TIMEOID:
		case TIMESTAMPOID:
		case TIMESTAMPTZOID: return stored.kind != BF_KIND_STRING;
		case BYTEAOID:
		case OIDOID:
		case UUIDOID: return true;
		default: return type_is_enum(typid);
	}
}

bool
bifang_key_needs_literal(Oid typid, int32 typmod, Oid collation)
{
	BfField *field = bifang_fields_new(1);

	typid = getBaseTypeAndTypmod(typid, &typmod);
	return bifang_type_try_stored(typid, typmod, 0, field) != NULL ||
		   !bf_pk_supports_type(field->type) || !is_equal_as_stored(typid, typmod, field->type) ||
		   (OidIsValid(collation) && !get_collation_isdeterministic(collation));
}

void
bifang_keys_check_column(Relation rel, AttrNumber attnum, const BfField *field)
{
	Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	int32 typmod = att->atttypmod;
	Oid typid = getBaseTypeAndTypmod(att->atttypid, &typmod);

	if (field->type.kind == BF_KIND_STRING && bifang_column_is_literal(att->attrelid, attnum))
		return;
	if (!bf_pk_supports_type(field->type) || !is_equal_as_stored(typid, typmod, field->type))
		ereport(
			ERROR,
			(errcode(ERRCODE_DATATYPE_MISMATCH),
			 errmsg("column \"%s\" of type %s cannot be part of a primary key",
					NameStr(att->attname), format_type_with_typemod(att->atttypid, att->atttypmod)),
			 errhint("Use an integer, numeric with at most 38 digits, boolean, date, time, "
					 "timestamp, text, bytea, uuid or an enum. With the column option lake_type "
					 "'literal', a key of any type is compared by its text.")));
	if (OidIsValid(att->attcollation) && !get_collation_isdeterministic(att->attcollation))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("column \"%s\" of a primary key cannot have a nondeterministic "
							   "collation",
							   NameStr(att->attname)),
						errdetail("Keys of lake tables are compared by their bytes.")));
}

/* Finds the key as bifang_keys_of_table does, but without writing: the option counts before it is
 * adopted. */
static bool
find_key(BifangTable *t, Snapshot snap, BifangKey *key)
{
	bool declared;

	if (!bifang_options_show_present(&t->options) ||
		!bifang_catalog_lookup(&t->options, snap, &t->row))
		return false;
	declared = bifang_key_find(t->row.id, snap, key);
	if (!declared && t->options.primary_key == NULL)
		return false;
	bifang_table_open_named(t, snap);
	return declared || bifang_keys_of_option(t, key);
}

List *
bifang_key_attnums(Relation rel)
{
	Snapshot snap =
		RegisterSnapshot(IsInParallelMode() ? GetActiveSnapshot() : bifang_work_snapshot());
	List *attnums = NIL;
	BifangTable t;
	BifangKey key;
	bool keyed;

	bifang_options_get(RelationGetRelid(rel), &t.options);
	keyed = find_key(&t, snap, &key);
	UnregisterSnapshot(snap);
	if (keyed && !bifang_key_resolve(&key, t.ice->schema))
		bifang_key_refuse_lost(t.row.ns, t.row.name);
	for (int32 i = 0; keyed && i < key.is.n; i++)
		attnums = lappend_int(attnums,
							  bifang_keys_need_column(rel, &t.ice->schema->fields[key.fields[i]]));
	return attnums;
}
