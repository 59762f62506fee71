/*
 * pg/ingest/mirror/commands.c: the DDL that concerns mirrors.
 *
 * A schema's set ends with the schema or the extension, and keeps its servers from being dropped.
 * A single mirror has the enums and domains of its source, until a command would fail because of
 * it. Then its column gets the built-in type. So does any column with an extension's type whose
 * source is in this database. RENAME VALUE changes the rows instead (relabel.c).
 */
#include "pg/ingest/mirror/internal.h"

#include "catalog/dependency.h"
#include "catalog/namespace.h"
#include "catalog/pg_extension.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_type.h"
#include "commands/event_trigger.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/parse_type.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/feeds.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/hooks.h"
#include "pg/server/sql.h"
#include "pg/ddl/options/alter.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/table/binding.h"

PG_FUNCTION_INFO_V1(bifang_on_mirror_command);

/* ---- types ---- */

/* Returns the type without its enum or domains, if `object` is one of them or their extension. */
static bool
without_type(Form_pg_attribute att, ObjectAddress object, BifangColumnType *out)
{
	BfSourceColumn c = {
		.base = att->atttypid, .base_typmod = att->atttypmod, .collation = att->attcollation};
	bool found = false;

	for (Oid inner = c.base; OidIsValid(inner);)
	{
		HeapTuple tuple = SearchSysCache1(TYPEOID, ObjectIdGetDatum(inner));
		const FormData_pg_type *type = (Form_pg_type) GETSTRUCT(tuple);

		c.base = inner;
		c.base_typmod = Max(c.base_typmod, type->typtypmod);
		found |= object.objectId == (object.classId == TypeRelationId
										 ? inner
										 : getExtensionOfObject(TypeRelationId, inner));
		inner = type->typtype == TYPTYPE_DOMAIN ? type->typbasetype : get_element_type(inner);
		if (type->typtype != TYPTYPE_DOMAIN && OidIsValid(inner))
			c.n_dims = 1;
		ReleaseSysCache(tuple);
	}
	if (found && c.n_dims > 0)
		c.n_dims = Max(bifang_column_dimensions(att, bifang_work_snapshot()), 1);
	*out = bifang_builtin_type(&c);
	/* Only a domain is in the way. */
	if (object.classId == TypeRelationId && get_typtype(object.objectId) == TYPTYPE_DOMAIN &&
		(type_is_enum(c.base) || OidIsValid(getExtensionOfObject(TypeRelationId, c.base))))
		*out = (BifangColumnType){.typid = c.n_dims > 0 ? get_array_type(c.base) : c.base,
								  .typmod = c.base_typmod,
								  .n_dims = c.n_dims,
								  .collation = c.collation};
	return found && get_typtype(c.base) != TYPTYPE_COMPOSITE;
}

/* The stored shape now says that the source had the mirror's type, modifier and collation. So the
 * next ingest finds a change of each, and the column follows it. */
static void
note_as_source(Oid target, int at, BifangColumnType type)
{
	BifangMirrorSet *set = bifang_single_existing(target);
	BifangMirror *m = linitial(set->mirrors);
	const Oid collation =
		OidIsValid(type.collation) ? type.collation : get_typcollation(type.typid);

	m->has.stored = bifang_shape_with(m->has.stored, at, "type", psprintf("%u", type.typid));
	m->has.stored = bifang_shape_with(m->has.stored, at, "typmod", psprintf("%d", type.typmod));
	m->has.stored = bifang_shape_with(m->has.stored, at, "collation", psprintf("%u", collation));
	bifang_single_store(set);
}

/* Plain text would have another order until the next ingest. So the column takes at once the enum
 * that the source has in place of a dropped one, or the collation that it has in place of citext.
 */
static void
take_order(const BifangMirror *m, const BfSourceColumn *c, ObjectAddress dropped,
		   BifangColumnType *type)
{
	const AttrNumber attnum = get_attnum(m->source, c->name);
	BifangColumnType now = {.n_dims = type->n_dims};
	Oid element;

	if (attnum <= 0)
		return;
	get_atttypetypmodcoll(m->source, attnum, &now.typid, &now.typmod, &now.collation);
	element = bifang_element_of(now.typid);
	if (c->base == dropped.objectId && type_is_enum(c->base) && type_is_enum(element) &&
		element != c->base && type_is_array(now.typid) == (type->n_dims > 0))
		*type = now;
	else if (dropped.classId == ExtensionRelationId && type_is_collatable(type->typid) &&
			 OidIsValid(now.collation))
		type->collation = now.collation;
}

/* A restore gives the source another OID, and may give the mirror's columns other numbers. */
static const BfSourceColumn *
source_of(BifangMirror *m, Form_pg_attribute att)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);

	if (shape->relid == m->source)
		return bf_shape_source_of(shape, att->attnum);
	bifang_foreach_int (field, m->has.fields)
		if (field > 0 && field == bifang_field_of_column(m->target, att->attnum))
			return &shape->columns[foreach_current_index(field)];
	return m->has.fields == NIL ? bf_shape_column_named(shape, NameStr(att->attname)) : NULL;
}

typedef struct Altering
{
	Oid target;
	BifangPlan *plan;
} Altering;

static void
alter_mirror(void *arg)
{
	const Altering *a = arg;
	const BifangIdentitySwitch before = bifang_become_owner(a->target);
	BifangMirrorSet *set;

	bifang_capture_fix_settings();
	bifang_faults_forget(0);
	bifang_target_alter(&(BifangRun){0}, a->plan, a->target);
	bifang_become_again(before);
	set = bifang_faults_count() > 0 ? bifang_set_lock_of_mirror(a->target) : NULL;
	if (set == NULL)
		return;
	bifang_faults_record(set);
	bifang_set_store(set);
}

/* A column that cannot change, such as one under a materialized view, must not keep a schema. */
static void
try_to_alter(Altering *a)
{
	ErrorData *error = bifang_attempt(alter_mirror, a);

	if (error != NULL && bifang_error_is_transient(error))
		ReThrowError(error);
	if (error != NULL)
		ereport(
			WARNING,
			(errmsg("mirror \"%s\" loses its columns of that type, and gets no new ones: %s",
					get_rel_name(a->target), error->message),
			 errhint(
				 bifang_is_single_mirror(a->target)
					 ? "To get them back, add them to the mirror."
					 : "To get them back, call bifang.mirror_schema() with the argument admit.")));
}

static bool
cascades(const Node *command)
{
	return IsA(command, DropStmt) ? ((const DropStmt *) command)->behavior == DROP_CASCADE
								  : IsA(command, DropOwnedStmt) &&
										((const DropOwnedStmt *) command)->behavior == DROP_CASCADE;
}

static bool
drops_many(const Node *command)
{
	return cascades(command) && (IsA(command, DropOwnedStmt) ||
								 ((const DropStmt *) command)->removeType == OBJECT_SCHEMA);
}

/* If the type is dropped, a single mirror's column that has had its source's type follows the
 * source again at the next ingest. The values have their new types in the lake already. CASCADE
 * takes the columns that have no source. */
static void
release_in(const BifangMirrorSet *set, BifangMirror *m, ObjectAddress object, const Node *command)
{
	BifangPlan plan = {.alters = true, .types_go = object.classId == ExtensionRelationId};
	const bool follows = !IsA(command, AlterDomainStmt) && bifang_set_rules(set)->keeps_definition;
	HeapTuple tuple;

	for (AttrNumber attnum = 1; (tuple = SearchSysCacheCopy2(ATTNUM, ObjectIdGetDatum(m->target),
															 Int16GetDatum(attnum))) != NULL;
		 attnum++)
	{
		Form_pg_attribute att = (Form_pg_attribute) GETSTRUCT(tuple);
		BifangPlannedColumn *c = palloc(sizeof *c);
		const BfSourceColumn *source;
		BifangColumnType type;

		if (att->attisdropped || att->attgenerated != '\0' || !without_type(att, object, &type))
			continue;
		source = follows ? source_of(m, att) : NULL;
		if (cascades(command) && m->has.fields != NIL &&
			!list_member_int(m->has.fields, bifang_field_of_column(m->target, attnum)))
			continue;
		if (source != NULL && (bifang_type_was_of_source(m, source, att->atttypid) ||
							   source->base == bifang_element_of(att->atttypid)))
		{
			(void) bifang_set_lock(m->target, BIFANG_SET_STREAM, true);
			take_order(m, source, object, &type);
			note_as_source(m->target, (int) (source - bifang_mirror_shape(m)->columns), type);
		}
		ereport(NOTICE, (errmsg("column \"%s\" of mirror \"%s\" becomes of type %s",
								NameStr(att->attname), get_rel_name(m->target),
								format_type_with_typemod(type.typid, type.typmod))));
		type.is_literal = bifang_column_is_literal(m->target, att->attnum);
		*c = (BifangPlannedColumn){att->attnum, NameStr(att->attname), NameStr(att->attname), type,
								   .is_retyped = true};
		plan.columns = lappend(plan.columns, c);
	}
	if (plan.columns == NIL)
		return;
	if (drops_many(command))
		try_to_alter(&(Altering){m->target, &plan});
	else
		alter_mirror(&(Altering){m->target, &plan});
}

/* InvalidOid: the command is going to fail. */
static Oid
owned_type(TypeName *name)
{
	const Oid typid = LookupTypeNameOid(NULL, name, true);
	const Oid owner = GetSysCacheOid1(TYPEOID, Anum_pg_type_typowner, ObjectIdGetDatum(typid));

	return OidIsValid(owner) && has_privs_of_role(GetUserId(), owner) ? typid : InvalidOid;
}

static void
release_type(TypeName *name, const Node *command)
{
	const Oid typid = owned_type(name);

	bifang_foreach (BifangMirrorSet, set, OidIsValid(typid) ? bifang_singles() : NIL)
		release_in(set, linitial(set->mirrors), (ObjectAddress){TypeRelationId, typid}, command);
}

/* Does the command drop the mirror itself? */
static bool
drops_mirror(const Node *command, Oid target)
{
	const DropStmt *drop = (const DropStmt *) command;

	bifang_foreach (RoleSpec, role,
					IsA(command, DropOwnedStmt) ? ((const DropOwnedStmt *) command)->roles : NIL)
		if (get_rolespec_oid(role, true) == bifang_relation_owner(target))
			return true;
	return IsA(command, DropStmt) && drop->removeType == OBJECT_SCHEMA &&
		   list_member(drop->objects, makeString(get_namespace_name(get_rel_namespace(target))));
}

/* The query gives the catalog and the OID of each object. Only single mirrors use the source's
 * enums and domains. */
static void
release_objects(const char *query, const char *name, const Node *command)
{
	const BifangSpiRows dropped = bifang_spi_internal(query, 1, &name);
	const List *singles = dropped.n > 0 ? bifang_singles() : NIL;
	List *all = list_copy(singles);

	bifang_foreach (const BifangMirrorSet, other, dropped.n > 0 ? bifang_schema_sets() : NIL)
		if (bifang_set_is_local(other) && get_namespace_name(other->schema) != NULL)
			all = lappend(all, bifang_set_of_schema(other->schema));
	/* A column may get its source's new enum, which goes too. So each object comes twice. */
	for (uint64 k = 0; k < 2 * dropped.n; k++)
	{
		const uint64 i = k % dropped.n;
		const ObjectAddress object = {DatumGetObjectId(bifang_spi_value(&dropped, i, 1)),
									  DatumGetObjectId(bifang_spi_value(&dropped, i, 2))};

		bifang_foreach (BifangMirrorSet, set, object.classId == TypeRelationId ? singles : all)
			bifang_foreach (BifangMirror, m, set->mirrors)
				if (get_rel_name(m->target) != NULL && !drops_mirror(command, m->target))
					release_in(set, m, object, command);
	}
}

#define OWN_SCHEMA_SQL \
	"(SELECT oid FROM pg_namespace WHERE nspname = $1::name AND pg_has_role(nspowner, 'USAGE'))"

/* The catalog and the OID of the extensions that go with the object $1, if the current user may
 * drop it. */
#define EXTENSIONS_SQL(condition)                                         \
	"WITH RECURSIVE e AS (SELECT oid FROM pg_extension WHERE " condition  \
	" UNION SELECT objid FROM pg_depend JOIN e ON refobjid = e.oid"       \
	" WHERE classid = 'pg_extension'::regclass AND refclassid = classid)" \
	" SELECT 'pg_extension'::regclass::oid, oid FROM e"

/* The same with the enums and domains. */
#define DROPPED_SQL(extensions, types) \
	EXTENSIONS_SQL(extensions)         \
	" UNION ALL SELECT tableoid, oid FROM pg_type WHERE typtype IN ('e', 'd') AND " types

#define DROPPED_WITH_SCHEMA_SQL \
	DROPPED_SQL("extnamespace = " OWN_SCHEMA_SQL, "typnamespace = " OWN_SCHEMA_SQL)

#define OWNED_SQL(owner, schema)                                        \
	"pg_has_role($1::oid, 'USAGE') AND (" owner " = $1::oid OR " schema \
	" IN (SELECT oid FROM pg_namespace WHERE nspowner = $1::oid))"

#define DROPPED_WITH_OWNER_SQL \
	DROPPED_SQL(OWNED_SQL("extowner", "extnamespace"), OWNED_SQL("typowner", "typnamespace"))

#define EXTENSIONS_NAMED_SQL EXTENSIONS_SQL("extname = $1::name AND pg_has_role(extowner, 'USAGE')")

static void
release_dropped_objects(const Node *command)
{
	const DropStmt *drop = (const DropStmt *) command;

	bifang_foreach (RoleSpec, role,
					IsA(command, DropOwnedStmt) ? ((const DropOwnedStmt *) command)->roles : NIL)
		release_objects(DROPPED_WITH_OWNER_SQL, psprintf("%u", get_rolespec_oid(role, true)),
						command);
	if (!IsA(command, DropStmt))
		return;
	bifang_foreach (String, name, drop->removeType == OBJECT_EXTENSION ? drop->objects : NIL)
		release_objects(EXTENSIONS_NAMED_SQL, strVal(name), command);
	bifang_foreach (String, name,
					drop->removeType == OBJECT_SCHEMA && cascades(command) ? drop->objects : NIL)
		release_objects(DROPPED_WITH_SCHEMA_SQL, strVal(name), command);
}

static void
release_types(const Node *command)
{
	const DropStmt *drop = (const DropStmt *) command;
	const AlterEnumStmt *labels = (const AlterEnumStmt *) command;
	const AlterDomainStmt *domain = (const AlterDomainStmt *) command;

	if (IsA(command, AlterEnumStmt) && labels->oldVal != NULL)
		bifang_enum_relabel_singles(owned_type(makeTypeNameFromNameList(labels->typeName)), labels);
	else if (IsA(command, AlterDomainStmt) && (domain->subtype == 'C' || domain->subtype == 'O'))
		release_type(makeTypeNameFromNameList(domain->typeName), command);
	else if (IsA(command, DropStmt) &&
			 (drop->removeType == OBJECT_TYPE || drop->removeType == OBJECT_DOMAIN))
		bifang_foreach (TypeName, name, drop->objects)
			release_type(name, command);
	else if (!bifang_drops_extension(command))
		release_dropped_objects(command);
}

/* ---- schemas, servers and the extension ---- */

/* Background work must not hold the set while it waits for a table that the command has. */
static void
take_sets(const Node *command)
{
	const DropStmt *drop = (const DropStmt *) command;
	const RenameStmt *rename = (const RenameStmt *) command;
	const bool ends_all = superuser() && bifang_drops_extension(command) &&
						  (!IsA(command, DropStmt) || drop->behavior == DROP_CASCADE);

	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
	{
		const Oid schema = set->schema;
		char *name = get_namespace_name(schema);

		if (name == NULL)
			continue;
		if (IsA(command, RenameStmt) && rename->renameType == OBJECT_SCHEMA &&
			strcmp(rename->subname, name) == 0 &&
			!OidIsValid(get_namespace_oid(rename->newname, true)))
			bifang_set_rename(bifang_set_take(schema), rename->newname);
		else if (ends_all)
			bifang_set_end(bifang_set_take(schema));
		else if (IsA(command, DropStmt) && drop->removeType == OBJECT_SCHEMA &&
				 list_member(drop->objects, makeString(name)))
			(void) bifang_set_take(schema);
	}
}

/* A restore with --clean drops a server after its tables, and before their schema. */
static void
end_sets_of_server(Oid server)
{
	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
		if ((set->asked.server == server || set->asked.source_server == server) &&
			bifang_set_is_ours(set))
		{
			ereport(WARNING, (errmsg("the mirrors of schema \"%s\" end with their server",
									 get_namespace_name(set->schema)),
							  errhint("After the restore, call bifang.mirror_schema() again.")));
			bifang_set_end(bifang_set_take(set->schema));
		}
}

static void
check_server_unused(Oid server)
{
	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
		if ((set->asked.server == server || set->asked.source_server == server) &&
			bifang_set_is_ours(set))
			ereport(
				ERROR,
				(errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
				 errmsg("cannot drop server \"%s\", because the mirrors of schema \"%s\" use it",
						GetForeignServer(server)->servername, get_namespace_name(set->schema)),
				 errhint("Call bifang.drop_mirror_schema() first.")));
}

void
bifang_mirrors_follow_drop(Oid class, Oid object)
{
	if (IsBinaryUpgrade)
		return;
	if (class == ForeignServerRelationId && bifang_dump_form() == BIFANG_DUMP_DROP)
		end_sets_of_server(object);
	else if (class == ForeignServerRelationId)
		check_server_unused(object);
	else if (class == NamespaceRelationId && bifang_set_of_schema(object) != NULL)
		bifang_set_end(bifang_set_take(object));
}

Datum
bifang_on_mirror_command(PG_FUNCTION_ARGS)
{
	bifang_check_event(fcinfo, "bifang.on_mirror_command()");
	if (IsBinaryUpgrade)
		PG_RETURN_NULL();
	release_types(((const EventTriggerData *) fcinfo->context)->parsetree);
	take_sets(((const EventTriggerData *) fcinfo->context)->parsetree);
	PG_RETURN_NULL();
}
