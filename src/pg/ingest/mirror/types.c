/*
 * pg/ingest/mirror/types.c: the type and the collation that a mirror's column gets.
 *
 * A single mirror has those of its source. The mirrors of a schema depend on nothing that their
 * source may drop: a domain becomes its base type, and their schema has copies of the source's
 * enums and collations. Such an enum only ever gains labels, so older rows and snapshots stay
 * readable.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_collation.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "mirror/collation.h"
#include "mirror/shape_json.h"
#include "mirror/texts.h"
#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "pg/dml/keys/keys.h"
#include "pg/ingest/capture/catalog_query.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/attempt.h"
#include "pg/server/cache.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"

static bool
copies_types(const BifangMirrorSet *set)
{
	return !bifang_set_rules(set)->keeps_definition;
}

/* ---- collations ---- */

static const BfSourceCollation *
default_collation(void)
{
	static BfSourceCollation known = {0};

	if (known.provider == 0)
	{
		const BifangSpiRows rows = bifang_spi_internal(BIFANG_DEFAULT_COLLATION_SQL, 0, NULL);
		BfArena *a = bifang_arena(TopMemoryContext, "collation", BIFANG_ARENA_MAX_METADATA);

		BIFANG_CALL(bf_collation_read, a, bifang_spi_text(&rows, 0, 1), &known);
	}
	return &known;
}

static Oid
collation_named(Oid schema, const char *name)
{
	return get_collation_oid(
		list_make2(makeString(get_namespace_name(schema)), makeString(pstrdup(name))), true);
}

/* The first name for the collation's copy that no collation of another role has. */
static const char *
name_of_copy(const BifangMirrorSet *set, const BfSourceCollation *c)
{
	char stem[BF_COLLATION_NAME_BYTES];

	bf_collation_name(c, stem);
	for (int n = 1;; n++)
	{
		const char *name = n > 1 ? psprintf("%s_%d", stem, n) : pstrdup(stem);
		const Oid other = collation_named(set->schema, name);

		if (!OidIsValid(other) ||
			bifang_is_same_role(
				GetSysCacheOid1(COLLOID, Anum_pg_collation_collowner, ObjectIdGetDatum(other)),
				set->owner))
			return name;
	}
}

/* InvalidOid: this database has none like it. */
static Oid
find_collation(const BifangMirrorSet *set, const BfSourceCollation *c)
{
	const Oid builtin = c->is_builtin ? collation_named(PG_CATALOG_NAMESPACE, c->name) : InvalidOid;

	if (c->name[0] == '\0' && bf_collations_agree(c, default_collation()))
		return DEFAULT_COLLATION_OID;
	if (OidIsValid(builtin) || bf_collation_is_c(c))
		return OidIsValid(builtin) ? builtin : C_COLLATION_OID;
	return collation_named(set->schema, name_of_copy(set, c));
}

static void
run_statement(void *sql)
{
	(void) bifang_capture_execute(sql);
}

/* A session that cannot act as the mirrors' owner must leave the step to the worker. */
static void
create_collation(const BifangMirrorSet *set, const BfSourceColumn *column)
{
	const BfSourceCollation *c = &column->collated;
	const char *name =
		quote_qualified_identifier(get_namespace_name(set->schema), name_of_copy(set, c));
	const ErrorData *error;

	bifang_check_utility_role((Node *) &(DefineStmt){T_DefineStmt, .kind = OBJECT_COLLATION});
	error = bifang_attempt(run_statement, BIFANG_TEXT(bf_collation_create_sql, c, name));
	if (error != NULL && (error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE ||
						  error->sqlerrcode == ERRCODE_UNIQUE_VIOLATION ||
						  ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK))
		ReThrowError(unconstify(ErrorData *, error));
	if (error != NULL)
		ereport(LOG, (errmsg("could not create a mirror's collation: %s", error->message)));
}

void
bifang_types_warn(const BifangMirrorSet *set, const BfSourceColumn *c)
{
	if (copies_types(set) && !c->own_type.is_enum && c->own_type.extension[0] != '\0' &&
		bifang_element_of(bifang_mirror_type(set, c, false, InvalidOid).typid) == TEXTOID)
		ereport(
			WARNING,
			(errmsg("column \"%s\" of the mirror is text instead of %s", c->name, c->own_type.name),
			 errhint("Create extension %s in this database, give the mirrors' owner USAGE on "
					 "its schema, and call bifang.mirror_schema() again.",
					 c->own_type.extension)));
	if (!copies_types(set) || c->collated.provider == 0)
		return;
	if (!OidIsValid(find_collation(set, &c->collated)))
		ereport(
			WARNING,
			(errmsg("column \"%s\" of the mirror may sort and compare otherwise than its source",
					c->name),
			 errhint("Install the locale \"%s\", and call bifang.mirror_schema() again.",
					 c->collated.locale)));
	if (bf_column_folds_otherwise(c, default_collation()))
		ereport(
			WARNING,
			(errmsg("column \"%s\" of the mirror may ignore case otherwise than its source",
					c->name),
			 errhint(
				 "citext uses the database's locale. Create this database with the source's.")));
}

/* ---- the source's types ---- */

bool
bifang_type_is_native(BifangColumnType type, bool is_key)
{
	BfField *field = bifang_fields_new(1);
	int32 typmod = type.typmod;
	const Oid base = getBaseTypeAndTypmod(type.typid, &typmod);

	field->name = "";
	if (bifang_type_try_native(type.typid, type.typmod, type.n_dims, field) != NULL)
		return false;
	return !is_key ||
		   !(field->n_children > 0 || base == FLOAT4OID || base == FLOAT8OID || base == JSONBOID ||
			 base == JSONOID || base == NAMEOID || (base == BPCHAROID && typmod < 0) ||
			 (base == NUMERICOID && field->type.kind != BF_KIND_DECIMAL));
}

/* The column with another type in place of its base type. */
static BifangColumnType
with_base(const BfSourceColumn *c, Oid base)
{
	return (BifangColumnType){c->n_dims > 0 ? get_array_type(base) : base, c->base_typmod,
							  c->n_dims};
}

static BifangColumnType
as_text(const BfSourceColumn *c, bool is_key)
{
	return c->n_dims > 0 && !is_key ? (BifangColumnType){TEXTARRAYOID, -1, c->n_dims}
									: (BifangColumnType){TEXTOID, -1};
}

static BifangColumnType
declared_type(const BfSourceColumn *c, bool is_key)
{
	BifangColumnType type = {c->typid, c->typmod, c->n_dims};

	if (!bifang_type_is_native(type, is_key))
		return (BifangColumnType){TEXTOID, -1};
	if (c->collation != get_typcollation(c->typid) && get_collation_isdeterministic(c->collation))
		type.collation = c->collation;
	return type;
}

/* The type $1 of the extension $2, if the role $3 may use it. */
#define EXTENSION_TYPE_SQL                                                                     \
	"SELECT t.oid FROM pg_type t"                                                              \
	" JOIN pg_depend ON classid = 'pg_type'::regclass AND objid = t.oid AND deptype = 'e'"     \
	" JOIN pg_extension e ON e.oid = refobjid WHERE typname = $1::name AND extname = $2::name" \
	" AND has_schema_privilege($3::oid, typnamespace, 'USAGE')"                                \
	" AND has_type_privilege($3::oid, t.oid, 'USAGE')"

static Oid
extension_type(const BifangMirrorSet *set, const BfSourceType *type)
{
	const BifangSpiRows rows = bifang_spi_internal(
		EXTENSION_TYPE_SQL, 3,
		(const char *[]){type->name, type->extension, psprintf("%u", set->owner)});

	return rows.n == 1 ? DatumGetObjectId(bifang_spi_value(&rows, 0, 1)) : InvalidOid;
}

Oid
bifang_element_of(Oid typid)
{
	return type_is_array(typid) ? get_element_type(typid) : typid;
}

static Oid
base_here(const BifangMirrorSet *set, const BfSourceColumn *c, Oid had)
{
	if (c->base < FirstGenbkiObjectId)
		return get_typisdefined(c->base) && !type_is_rowtype(c->base) ? c->base : InvalidOid;
	if (c->own_type.is_enum)
		return bifang_enum_find(set, &c->own_type, bifang_element_of(had));
	return c->own_type.extension[0] != '\0' ? extension_type(set, &c->own_type) : InvalidOid;
}

/* The name of a table or a role means nothing where that is missing. */
static bool
is_storable(BifangColumnType type)
{
	BfField *field = bifang_fields_new(1);

	field->name = "";
	return OidIsValid(type.typid) && bifang_element_of(getBaseType(type.typid)) != ACLITEMOID &&
		   (bifang_literal_needs(type.typid) & BIFANG_LITERAL_NAMES) == 0 &&
		   bifang_type_try_stored(type.typid, type.typmod, type.n_dims, field) == NULL;
}

static Oid
collation_here(const BifangMirrorSet *set, const BfSourceColumn *c)
{
	const Oid found = c->collated.provider != 0 ? find_collation(set, &c->collated) : InvalidOid;

	return !OidIsValid(found) && bf_collation_is_bytewise(&c->collated) &&
				   !bf_collation_is_bytewise(default_collation())
			   ? C_COLLATION_OID
			   : found;
}

bool
bifang_type_is_range_or_composite(const BfSourceColumn *c)
{
	return c->base >= FirstGenbkiObjectId && !c->own_type.is_enum &&
		   c->own_type.extension[0] == '\0';
}

BifangColumnType
bifang_mirror_type(const BifangMirrorSet *set, const BfSourceColumn *c, bool is_key, Oid had)
{
	const bool is_single = bifang_set_rules(set)->keeps_definition;
	BifangColumnType type;

	/* A range or a composite type would keep commands from the types that it is made of. */
	if (is_single && bifang_type_is_range_or_composite(c))
		return declared_type(c, is_key);
	type = is_single ? (BifangColumnType){c->typid, c->typmod, c->n_dims}
					 : with_base(c, base_here(set, c, had));
	if (!is_storable(type))
		type = is_single ? (BifangColumnType){TEXTOID, -1} : as_text(c, is_key);
	if (type_is_collatable(type.typid))
		type.collation = is_single ? c->collation : collation_here(set, c);
	if (type.collation == get_typcollation(type.typid))
		type.collation = InvalidOid;
	type.is_literal = is_key && bifang_key_needs_literal(type.typid, type.typmod, type.collation);
	return type;
}

BifangColumnType
bifang_builtin_type(const BfSourceColumn *c)
{
	BifangColumnType type = with_base(c, c->base < FirstGenbkiObjectId ? c->base : InvalidOid);

	type = is_storable(type) ? type : as_text(c, false);
	type.collation = type_is_collatable(type.typid) ? c->collation : InvalidOid;
	return type;
}

/* A restore gives the source and the user's types other OIDs, so then only the base can tell. */
bool
bifang_type_was_of_source(const BifangMirror *m, const BfSourceColumn *old, Oid typid)
{
	int32 typmod = -1;
	Oid base;

	if (typid == old->typid || m->has.shape->relid == m->source ||
		Min(typid, old->typid) < FirstNormalObjectId)
		return typid == old->typid;
	base = getBaseTypeAndTypmod(bifang_element_of(getBaseTypeAndTypmod(typid, &typmod)), &typmod);
	if (Min(base, old->base) < FirstNormalObjectId)
		return base == old->base && typmod == old->base_typmod;
	if (type_is_enum(base))
		return old->own_type.is_enum;
	bifang_foreach (FormData_pg_type, t,
					bifang_system_rows(TypeRelationId, TypeOidIndexId, Anum_pg_type_oid, base))
		return namestrcmp(&t->typname, old->own_type.name) == 0;
	return false;
}

bool
bifang_types_provide(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json)
{
	const BfSourceShape *old = m->has.by_names ? NULL : bifang_mirror_shape(m);
	const BfSourceShape *now = bifang_shape_parse(json);
	bool has_renamed = false;

	for (int i = 0; copies_types(set) && i < now->n_columns; i++)
	{
		const BfSourceColumn *c = &now->columns[i];
		const BfSourceColumn *before = old != NULL ? bf_shape_column(old, c->attnum) : NULL;
		const bool had_type = before != NULL && before->base == c->base && before->target > 0;

		if (bifang_is_excluded(set, m->name, c->name) ||
			bifang_column_is_marked_excluded(m, c->attnum) ||
			(before != NULL && before->target == 0 && old->relid == now->relid))
			continue;
		if (c->own_type.is_enum)
			has_renamed |= bifang_enum_provide(
				set, c,
				had_type ? bifang_element_of(get_atttype(m->target, before->target)) : InvalidOid);
		if (c->collated.provider != 0 && !OidIsValid(find_collation(set, &c->collated)))
			create_collation(set, c);
		if (m->has.stored != 0 &&
			(set->digest == NULL || !had_type || before->collation != c->collation))
			bifang_types_warn(set, c);
	}
	return has_renamed;
}

bool
bifang_types_may_change(const BifangMirrorSet *set, const BfSourceShape *shape)
{
	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
		if (c->own_type.is_enum ||
			(c->collated.provider != 0 && !OidIsValid(find_collation(set, &c->collated))))
			return true;
	return false;
}

Oid
bifang_type_family(Oid typid)
{
	typid = getBaseType(typid);
	if (type_is_array(typid))
		return get_array_type(bifang_type_family(get_element_type(typid)));
	if (type_is_enum(typid))
		return ANYENUMOID;
	return typid == VARCHAROID ? TEXTOID : typid == INT4OID ? INT8OID : typid;
}
