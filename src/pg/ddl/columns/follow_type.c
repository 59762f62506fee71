/*
 * pg/ddl/columns/follow_type.c: see follow_type.h.
 */
#include "pg/ddl/columns/follow_type.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/convert/in.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/columns/alter_locally.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/spi.h"
#include "vec/lists.h"

bool
bifang_fields_have_same_type(const BfField *a, const BfField *b)
{
	if (!bf_type_equal(a->type, b->type) || a->n_children != b->n_children)
		return false;
	for (int32 i = 0; i < a->n_children; i++)
		if (a->children[i].id != b->children[i].id ||
			strcmp(a->children[i].name, b->children[i].name) != 0 ||
			!bifang_fields_have_same_type(&a->children[i], &b->children[i]))
			return false;
	return true;
}

char *
bifang_imported_type(const BfField *field)
{
	int32 typmod;
	Oid typid;

	if (!bifang_type_default(field, &typid, &typmod))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("column \"%s\" is of type %s, which is not supported",
							   bifang_shown(field->name), bifang_type_text(field->type)),
						errhint("Choose another type.")));
	return bifang_pg_type_text(typid, typmod);
}

typedef struct Pairing
{
	const BfField *field;
	Form_pg_attribute att;
	BifangColumnIn in;
} Pairing;

static void
pair_members(void *arg)
{
	Pairing *p = arg;

	bifang_in_prepare(&p->in, p->field, p->att, false);
}

bool
bifang_shows_all_members(const BfField *field, Form_pg_attribute att)
{
	Pairing p = {field, att};

	return field->n_children == 0 || (bifang_attempt(pair_members, &p) == NULL && !p.in.partial);
}

static const BfField *
innermost(const BfField *field)
{
	return bf_field_innermost(field, &(int32_t){0});
}

/* Can the type stay? A varchar can for a string, but an integer cannot for a long. */
static bool
suits(const BfField *field, Oid typid, int32 typmod)
{
	BfField stored = {.name = field->name};

	if (!bifang_out_can_read(field, typid, typmod))
		return false;
	if (strcmp(bifang_imported_type(field), bifang_pg_type_text(typid, typmod)) == 0 ||
		(typid == NUMERICOID && typmod < 0 && field->type.kind == BF_KIND_DECIMAL))
		return true;
	if (field->n_children > 0 && (innermost(field)->n_children > 0 || !type_is_array_domain(typid)))
		return true;
	return bifang_type_try_stored(typid, typmod, 1, &stored) == NULL &&
		   bf_type_equal(innermost(&stored)->type, innermost(field)->type);
}

/* Composite types ------------------------------------------------------------------------------ */

static bool follow_members(Oid typid, const BfField *old, const BfField *field, bool adds);

/* The columns and attributes that have the composite type $1, an array of it or a domain over it.
 */
static const char type_users_sql[] =
	"SELECT FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_class c ON c.oid = "
	"attrelid WHERE $1::oid IN (t.oid, typelem, typbasetype) AND relkind <> 'v'";

static void
check_unshared(Oid relid)
{
	const char *type = psprintf("%u", get_rel_type_id(relid));

	if (get_rel_relkind(relid) != RELKIND_COMPOSITE_TYPE ||
		bifang_spi_internal(type_users_sql, 1, &type).n > 1)
		ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
						errmsg("cannot change the members of type %s, because other columns use it",
							   get_rel_name(relid)),
						errhint("Give the column a composite type of its own, or add a column.")));
}

static void
alter_attribute(Oid relid, const char *verb, const BfField *member, const char *rest)
{
	check_unshared(relid);
	bifang_alter_locally(relid, psprintf("%s ATTRIBUTE %s %s", verb,
										 quote_identifier(bifang_shown(member->name)), rest));
}

static const BfField *
member_with_id(const BfField *field, int32 id)
{
	for (int32 i = 0; i < field->n_children; i++)
		if (field->children[i].id == id)
			return &field->children[i];
	return NULL;
}

/* Members can exchange their names, so a renamed attribute gets an unused name first. Returns the
 * number of such an attribute, or else InvalidAttrNumber. */
static AttrNumber
follow_member(Oid relid, const BfField *old, const BfField *member, bool adds)
{
	const AttrNumber attnum = get_attnum(relid, bifang_shown(old->name));
	Oid typid, collation;
	int32 typmod;

	if (attnum <= 0)
		return InvalidAttrNumber;
	get_atttypetypmodcoll(relid, attnum, &typid, &typmod, &collation);
	if (member == NULL)
		alter_attribute(relid, "DROP", old, "");
	else if (!bifang_fields_have_same_type(old, member) &&
			 !follow_members(typid, old, member, adds) && !suits(member, typid, typmod))
		alter_attribute(relid, "ALTER", old, psprintf("TYPE %s", bifang_imported_type(member)));
	if (member == NULL || strcmp(old->name, member->name) == 0)
		return InvalidAttrNumber;
	check_unshared(relid);
	bifang_rename_locally(relid, attnum, NULL);
	return attnum;
}

/* Returns false unless the type is a composite type for a struct, or an array of that. */
static bool
follow_members(Oid typid, const BfField *old, const BfField *field, bool adds)
{
	const Oid element = get_base_element_type(typid);
	const Oid relid = get_typ_typrelid(getBaseType(OidIsValid(element) ? element : typid));
	AttrNumber *renamed;

	if (!OidIsValid(relid) || old->type.kind != field->type.kind ||
		innermost(field)->type.kind != BF_KIND_STRUCT)
		return false;
	if (!bifang_may_alter(relid))
		return true;
	old = innermost(old);
	field = innermost(field);
	renamed = palloc(sizeof *renamed * (Size) old->n_children);
	for (int32 i = 0; i < old->n_children; i++)
		renamed[i] = follow_member(relid, &old->children[i],
								   member_with_id(field, old->children[i].id), adds);
	for (int32 i = 0; i < old->n_children; i++)
		if (renamed[i] != InvalidAttrNumber)
			bifang_rename_locally(relid, renamed[i],
								  bifang_shown(member_with_id(field, old->children[i].id)->name));
	for (const BfField *m = field->children; adds && m < field->children + field->n_children; m++)
		if (member_with_id(old, m->id) == NULL && get_attnum(relid, bifang_shown(m->name)) <= 0)
			alter_attribute(relid, "ADD", m, bifang_imported_type(m));
	return true;
}

/* Columns -------------------------------------------------------------------------------------- */

/* The subcommands that remove the identity, the default and the checks of column $2 of table $1. */
static const char declarations_sql[] =
	"SELECT format('ALTER %I DROP %s', attname, CASE attidentity WHEN '' THEN 'DEFAULT' ELSE "
	"'IDENTITY' END) "
	"FROM pg_attribute WHERE (attrelid, attnum) = ($1::oid, $2::int2) AND attgenerated = '' UNION "
	"ALL "
	"SELECT format('DROP CONSTRAINT %I', conname) FROM pg_constraint "
	"WHERE conrelid = $1::oid AND contype = 'c' AND $2::int2 = ANY (conkey)";

static void
alter_type(void *pairing)
{
	const Pairing *p = pairing;

	bifang_alter_locally(
		p->att->attrelid,
		psprintf("ALTER %s TYPE %s",
				 quote_identifier(get_attname(p->att->attrelid, p->att->attnum, false)),
				 bifang_imported_type(p->field)));
}

/* The column of a new lake table gives up the declarations that were written for another type. */
static void
replace_type(Pairing *p)
{
	const char *args[] = {psprintf("%u", p->att->attrelid), psprintf("%d", p->att->attnum)};
	BifangSpiRows drops;

	if (bifang_attempt(alter_type, p) == NULL)
		return;
	drops = bifang_spi_internal(declarations_sql, lengthof(args), args);
	for (uint64 i = 0; i < drops.n; i++)
		bifang_alter_locally(p->att->attrelid, bifang_spi_text(&drops, i, 1));
	alter_type(p);
}

void
bifang_follow_type(Form_pg_attribute att, const BfField *old, const BfField *field,
				   bool adds_members)
{
	const char *column = quote_identifier(get_attname(att->attrelid, att->attnum, false));
	BifangColumnOptions o;

	if (old != NULL && (bifang_fields_have_same_type(old, field) ||
						follow_members(att->atttypid, old, field, adds_members)))
		return;
	bifang_column_options_get(att->attrelid, att->attnum, &o);
	if (o.lake_type != BF_LAKE_TYPE_USUAL)
	{
		if (field->type.kind ==
			(o.lake_type == BF_LAKE_TYPE_VARIANT ? BF_KIND_VARIANT : BF_KIND_STRING))
			return;
		bifang_alter_locally(att->attrelid, psprintf("ALTER %s OPTIONS (DROP lake_type)", column));
	}
	if (suits(field, att->atttypid, att->atttypmod) &&
		(!adds_members || bifang_shows_all_members(field, att)))
		return;
	if (old == NULL)
		replace_type(&(Pairing){field, att});
	else
		alter_type(&(Pairing){field, att});
}
