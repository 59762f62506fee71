/*
 * pg/ddl/utility/keys.c: PRIMARY KEY and UNIQUE in CREATE and ALTER, as the option primary_key.
 *
 * A table has one key, whose columns have no NULLs. So a UNIQUE constraint becomes the key if its
 * columns are NOT NULL and the table has no other. PostgreSQL refuses what remains.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "catalog/namespace.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/indexes.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/redefine.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

bool
bifang_utility_is_key(const void *element)
{
	return IsA(element, Constraint) && (((const Constraint *) element)->contype == CONSTR_PRIMARY ||
										((const Constraint *) element)->contype == CONSTR_UNIQUE);
}

/* In a column's definition, DEFERRABLE and the like are elements of their own behind the key. */
List *
bifang_utility_take_keys(ColumnDef *column)
{
	Constraint *key = NULL;
	List *keys = NIL;
	ListCell *lc;

	foreach (lc, column->constraints)
	{
		Constraint *c = lfirst(lc);

		if (bifang_utility_is_key(c))
		{
			key = c;
			key->keys = list_make1(makeString(column->colname));
			keys = lappend(keys, key);
		}
		else if (key != NULL && c->contype >= CONSTR_ATTR_DEFERRABLE &&
				 c->contype <= CONSTR_ATTR_IMMEDIATE)
			key->deferrable |=
				c->contype == CONSTR_ATTR_DEFERRABLE || c->contype == CONSTR_ATTR_DEFERRED;
		else
			key = NULL;
		if (key != NULL)
			column->constraints = foreach_delete_current(column->constraints, lc);
	}
	return keys;
}

List *
bifang_utility_required(const Node *element)
{
	const ColumnDef *column = (const ColumnDef *) element;
	const List *serials =
		bifang_spelled_names("smallserial, serial2, serial, serial4, bigserial, serial8");
	bool is_required;

	if (IsA(element, Constraint) && ((const Constraint *) element)->contype == CONSTR_NOTNULL)
		return ((const Constraint *) element)->keys;
	if (!IsA(element, ColumnDef))
		return NIL;
	is_required = column->typeName != NULL && list_length(column->typeName->names) == 1 &&
				  bifang_has_text(serials, strVal(linitial(column->typeName->names)));
	bifang_foreach_node (Constraint, c, column->constraints)
		is_required |= c->contype == CONSTR_NOTNULL || c->contype == CONSTR_IDENTITY;
	return is_required ? list_make1(makeString(column->colname)) : NIL;
}

static bool
is_plain(const Constraint *c)
{
	return !c->deferrable && c->indexname == NULL && !bifang_key_has_period(c);
}

Constraint *
bifang_utility_choose_key(List **elements, const List *required, const char *table, bool has_key)
{
	Constraint *key = NULL;

	bifang_foreach (Constraint, c, *elements)
	{
		if (!bifang_utility_is_key(c) || c->contype != CONSTR_PRIMARY)
			continue;
		if (key != NULL || has_key)
			ereport(ERROR,
					(errcode(ERRCODE_INVALID_TABLE_DEFINITION),
					 errmsg("multiple primary keys for table \"%s\" are not allowed", table),
					 key == NULL ? errhint("Drop the present key first, by DROP CONSTRAINT or with "
										   "bifang.set_primary_key().")
								 : 0));
		if (!is_plain(c))
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("the primary key of a lake table can only be a list of columns"),
							errhint("Leave out DEFERRABLE, USING INDEX and WITHOUT OVERLAPS.")));
		key = c;
	}
	bifang_foreach (Constraint, c, *elements)
		if (key == NULL && !has_key && bifang_utility_is_key(c) && is_plain(c) &&
			list_difference(c->keys, required) == NIL)
			key = c;
	*elements = list_delete_ptr(*elements, key);
	return key;
}

List *
bifang_utility_not_null(Oid relid)
{
	Relation rel = table_open(relid, NoLock);
	List *names = NIL;

	for (int attnum = 1; attnum <= RelationGetNumberOfAttributes(rel); attnum++)
		if (bifang_has_no_nulls(rel, (AttrNumber) attnum))
			names = lappend(names, makeString(get_attname(relid, (AttrNumber) attnum, false)));
	table_close(rel, NoLock);
	return names;
}

Constraint *
bifang_utility_name_of_key(const Constraint *key, Oid schema, const char *table, const List *freed)
{
	const bool is_primary = key->contype == CONSTR_PRIMARY;
	const List *columns = is_primary ? NIL : bifang_spelled_names(bifang_utility_names(key->keys));

	return bifang_key_name_constraint(
		key->conname != NULL
			? key->conname
			: bifang_index_name(schema, table, columns, is_primary ? "pkey" : "key", NIL, freed),
		is_primary);
}

static char *
lake_name(char *column, const List *elements, Oid relid)
{
	const AttrNumber attnum = OidIsValid(relid) ? get_attnum(relid, column) : InvalidAttrNumber;
	const BfField *field;
	BifangTable t;

	bifang_foreach (const ColumnDef, def, elements)
		if (IsA(def, ColumnDef) && strcmp(def->colname, column) == 0)
		{
			const char *option = bifang_option_given(def->fdwoptions, "column_name");

			return option != NULL ? pstrdup(option) : column;
		}
	if (attnum <= 0)
		return column;
	bifang_open_newest(relid, &t);
	field = bf_ice_field(t.ice->schema, bifang_field_of_column(relid, attnum));
	return field != NULL ? pstrdup(bifang_shown(field->name)) : column;
}

char *
bifang_utility_key_option(const Constraint *key, const List *elements, Oid relid)
{
	List *names = NIL;

	bifang_foreach (String, column, key->keys)
		names = lappend(names, lake_name(strVal(column), elements, relid));
	return bifang_quoted_names(names);
}

/* In CREATE TABLE, a constraint with the same columns as the key is no second one. */
static List *
without_repeats(List *elements, Constraint *key)
{
	bifang_foreach (Constraint, c, list_copy(elements))
		if (bifang_utility_is_key(c) && is_plain(c) && equal(c->keys, key->keys))
		{
			key->conname = key->conname != NULL ? key->conname : c->conname;
			elements = list_delete_ptr(elements, c);
		}
	return elements;
}

List *
bifang_utility_declare_key(CreateForeignTableStmt *stmt)
{
	const RangeVar *table = stmt->base.relation;
	List *elements = NIL;
	List *required = NIL;
	List *inherited;
	Constraint *key;

	bifang_foreach (RangeVar, parent,
					bifang_utility_constraints_hint(stmt->base.tableElts).text != NULL
						? stmt->base.inhRelations
						: NIL)
		required = list_concat(
			required, bifang_utility_not_null(RangeVarGetRelid(parent, AccessShareLock, false)));
	bifang_foreach (Node, element, stmt->base.tableElts)
	{
		required = list_concat(required, bifang_utility_required(element));
		elements = lappend(elements, element);
		if (IsA(element, ColumnDef))
			elements = list_concat(elements, bifang_utility_take_keys((ColumnDef *) element));
	}
	key = bifang_utility_choose_key(&elements, required, table->relname,
									bifang_option_in(stmt->options, "primary_key") != NULL);
	stmt->base.tableElts = elements;
	if (key == NULL)
		return NIL;
	elements = without_repeats(elements, key);
	inherited = list_copy(key->keys);
	stmt->options = lappend(
		stmt->options,
		bifang_option_change("primary_key", bifang_utility_key_option(key, elements, InvalidOid)));
	bifang_foreach (ColumnDef, column, elements)
		if (IsA(column, ColumnDef) && list_member(inherited, makeString(column->colname)))
		{
			Constraint *not_null = makeNode(Constraint);

			not_null->contype = CONSTR_NOTNULL;
			not_null->location = -1;
			bifang_constraint_enforce(not_null);
			column->constraints = lappend(column->constraints, not_null);
			inherited = list_delete(inherited, makeString(column->colname));
		}
	stmt->base.tableElts =
		lappend(elements, bifang_utility_name_of_key(key, RangeVarGetCreationNamespace(table),
													 table->relname, NIL));
	return stmt->base.inhRelations != NIL ? inherited : NIL;
}

BifangHint
bifang_utility_constraints_hint(const List *elements)
{
	BifangHint hint = {ERRCODE_FEATURE_NOT_SUPPORTED, NULL};

	bifang_foreach (const Constraint, c, elements)
	{
		if (hint.text != NULL || !(IsA(c, ColumnDef) || IsA(c, Constraint)))
			continue;
		if (IsA(c, ColumnDef))
			hint = bifang_utility_constraints_hint(((const ColumnDef *) c)->constraints);
		else if (c->contype == CONSTR_UNIQUE)
			hint.text = BIFANG_UNIQUE_HINT;
		else if (c->contype == CONSTR_EXCLUSION || c->contype == CONSTR_FOREIGN)
			hint.text = "A lake table can have NOT NULL, CHECK and one PRIMARY KEY. Leave other "
						"constraints out.";
	}
	return hint;
}
