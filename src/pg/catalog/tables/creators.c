/*
 * pg/catalog/tables/creators.c: see creators.h.
 */
#include "pg/catalog/tables/creators.h"

#include "access/xlog.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"

#include "pg/server/roles.h"
#include "pg/server/spi.h"

#define DIGITS "0123456789"

/* A column of the extension's tables that has owners, in the rows that meet the condition. */
typedef struct Place
{
	const char *table;
	const char *column;
	const char *condition;
} Place;

static const Place places[] = {{"consumer", "owner", "true"},
							   {"feed_statement", "author", "true"},
							   {"iceberg_view", "owner", "true"},
							   {"iceberg_namespace_properties", "property_value",
								"property_key = '" BIFANG_NAMESPACE_CREATOR "'"}};

/* The parts of a stored text. */
typedef struct Stored
{
	const char *name;
	Oid role;		 /* InvalidOid: the text is of another cluster */
	bool is_of_here; /* no dump has brought it */
} Stored;

/* A restored extension has another table, though the cluster may be the same. */
static Oid
catalog_here(void)
{
	return get_relname_relid("iceberg_tables", get_namespace_oid("bifang", true));
}

const char *
bifang_creator_text(Oid role)
{
	return OidIsValid(role) ? psprintf(UINT64_FORMAT ".%u/%u/%s", GetSystemIdentifier(),
									   catalog_here(), role, GetUserNameFromId(role, false))
							: "";
}

/* Returns the text after a number and the separator, or NULL. `text` may be NULL. */
static const char *
after_number(const char *text, char separator)
{
	const size_t n = text != NULL ? strspn(text, DIGITS) : 0;

	return n > 0 && text[n] == separator ? text + n + 1 : NULL;
}

static Stored
parse(const char *text)
{
	const char *catalog = after_number(text, '.');
	const char *oid = after_number(catalog, '/');
	const char *name = after_number(oid, '/');

	if (name == NULL || strtou64(text, NULL, 10) != GetSystemIdentifier())
		return (Stored){name != NULL ? name : text};
	return (Stored){name, atooid(oid), atooid(catalog) == catalog_here()};
}

static bool
is_dropped(Stored s)
{
	return OidIsValid(s.role) && GetUserNameFromId(s.role, true) == NULL;
}

/* Clones share a system identifier, and a dump can come from one whose OIDs differ. So a dump's OID
 * does not count while another role has the name. */
Oid
bifang_creator_role(const char *text)
{
	const Stored s = parse(text);
	const Oid named = s.name != NULL ? get_role_oid(s.name, true) : InvalidOid;

	if (!OidIsValid(s.role))
		return named;
	return !is_dropped(s) && (s.is_of_here || named == s.role || !OidIsValid(named)) ? s.role
																					 : InvalidOid;
}

const char *
bifang_creator_name(const char *text)
{
	const Oid role = bifang_creator_role(text);

	return OidIsValid(role) ? GetUserNameFromId(role, false) : parse(text).name;
}

bool
bifang_is_creator(const char *text)
{
	const Oid role = bifang_creator_role(text);

	return OidIsValid(role) && has_privs_of_role(GetUserId(), role);
}

static void
reassign_in(const Place *place, const List *roles, Oid heir)
{
	const BifangSpiRows stored =
		bifang_spi_internal(psprintf("SELECT DISTINCT %s FROM bifang.%s WHERE %s", place->column,
									 place->table, place->condition),
							0, NULL);
	const char *update = psprintf("UPDATE bifang.%1$s SET %2$s = $2 WHERE %2$s = $1 AND %3$s",
								  place->table, place->column, place->condition);

	for (uint64 i = 0; i < stored.n; i++)
	{
		const char *old = bifang_spi_text(&stored, i, 1);
		const Oid role = bifang_creator_role(old);
		const char *texts[] = {old,
							   bifang_creator_text(list_member_oid(roles, role) ? heir : role)};

		/* A dropped role's name would count again in another cluster. Other texts may yet resolve.
		 */
		if ((OidIsValid(role) || is_dropped(parse(old))) && strcmp(old, texts[1]) != 0)
			(void) bifang_spi_internal(update, lengthof(texts), texts);
	}
}

/* Statements on roles come here from any database, also one without the extension's tables. */
void
bifang_creators_reassign(const List *roles, Oid heir)
{
	const Oid schema = get_namespace_oid("bifang", true);

	for (const Place *place = places; place < places + lengthof(places); place++)
	{
		const Oid relid = get_relname_relid(place->table, schema);
		BifangIdentitySwitch caller;

		if (!OidIsValid(relid) || !bifang_is_member(RelationRelationId, relid))
			continue;
		caller = bifang_become_owner(relid);
		reassign_in(place, roles, heir);
		bifang_become_again(caller);
	}
}

void
bifang_creators_pin(void)
{
	bifang_creators_reassign(NIL, InvalidOid);
}
