/*
 * pg/ddl/tables/grants.c: see grants.h.
 */
#include "pg/ddl/tables/grants.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/dependency.h"
#include "catalog/indexing.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/rel.h"
#include "utils/syscache.h"

#include "pg/server/roles.h"
#include "pg/server/spi.h"

static const char grants_sql[] =
	"SELECT coalesce(json_agg(a), '[]') FROM (SELECT NULL AS attname, relowner, e.* "
	"FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner))) e WHERE oid = $1::oid "
	"UNION ALL SELECT attname, relowner, e.* FROM pg_class, pg_attribute, aclexplode(attacl) e "
	"WHERE oid = $1::oid AND attrelid = oid AND NOT attisdropped) a";

const char *
bifang_grants_of(Oid relid)
{
	const char *oid = psprintf("%u", relid);
	const BifangSpiRows rows = bifang_spi_internal(grants_sql, 1, &oid);

	return bifang_spi_text(&rows, 0, 1);
}

/*
 * The number of each column of the table $1, or 0 for the table, and its items from the privileges
 * $3. The table's owner $2 takes the former owner's place as a grantor. TRIGGER passes only between
 * tables of one owner, because it lets a role run code as that owner. pg_dump needs the old order.
 */
static const char lists_sql[] =
	"WITH RECURSIVE given AS (SELECT * FROM ROWS FROM (json_to_recordset($3::json) AS (attname "
	"name, relowner oid, grantor oid, grantee oid, privilege_type text, is_grantable bool)) WITH "
	"ORDINALITY), "
	"item AS (SELECT ordinality AS n, attname, CASE grantor WHEN relowner THEN $2::oid ELSE "
	"grantor END AS grantor, grantee, privilege_type, is_grantable FROM given "
	"WHERE (grantee = 0 OR grantee IN (SELECT oid FROM pg_roles)) "
	"AND (privilege_type <> 'TRIGGER' OR relowner = $2::oid) "
	"UNION ALL SELECT 0, NULL, * FROM aclexplode(acldefault('r', $2::oid)) "
	"WHERE NOT EXISTS (SELECT FROM given WHERE relowner = $2::oid)), "
	"kept AS (SELECT * FROM item WHERE grantor = $2::oid UNION SELECT i.* FROM item i, kept k "
	"WHERE k.is_grantable AND (k.grantee, k.privilege_type) = (i.grantor, i.privilege_type) "
	"AND (k.attname IS NULL OR k.attname = i.attname)) "
	"SELECT attnum, (SELECT array_agg(makeaclitem(grantee, grantor, privilege_type, is_grantable) "
	"ORDER BY n) FROM kept k WHERE k.attname IS NOT DISTINCT FROM a.attname) "
	"FROM (SELECT attnum, attname FROM pg_attribute WHERE attrelid = $1::oid AND NOT attisdropped "
	"UNION ALL SELECT 0::int2, NULL) a";

/* A list has one item for each pair of a grantee and a grantor. */
static Acl *
merged(Acl *acl)
{
	AclItem *items = ACL_DAT(acl);
	int n = 0;

	for (int i = 0; i < ACL_NUM(acl); i++)
	{
		int at = 0;

		while (at < n && (items[at].ai_grantee != items[i].ai_grantee ||
						  items[at].ai_grantor != items[i].ai_grantor))
			at++;
		if (at == n)
			items[n++] = items[i];
		items[at].ai_privs |= items[i].ai_privs;
	}
	ARR_DIMS(acl)[0] = n;
	SET_VARSIZE(acl, ACL_N_SIZE(n));
	return acl;
}

/* `attnum` 0 stands for the table, and a NULL `acl` for the owner's privileges alone. */
static void
store_list(Oid relid, AttrNumber attnum, Acl *acl)
{
	Relation rel =
		table_open(attnum == 0 ? RelationRelationId : AttributeRelationId, RowExclusiveLock);
	int at = attnum == 0 ? Anum_pg_class_relacl : Anum_pg_attribute_attacl;
	HeapTuple row = attnum == 0 ? SearchSysCacheCopy1(RELOID, ObjectIdGetDatum(relid))
								: SearchSysCacheCopyAttNum(relid, attnum);
	Datum value = PointerGetDatum(acl);
	bool has_none = acl == NULL;
	bool had_none;
	const Datum had = heap_getattr(row, at, RelationGetDescr(rel), &had_none);
	Oid *old_roles;
	Oid *new_roles;
	const int n_old = aclmembers(had_none ? NULL : DatumGetAclP(had), &old_roles);
	const int n_new = aclmembers(acl, &new_roles);

	if (!had_none || !has_none)
	{
		row = heap_modify_tuple_by_cols(row, RelationGetDescr(rel), 1, &at, &value, &has_none);
		CatalogTupleUpdate(rel, &row->t_self, row);
		updateAclDependencies(RelationRelationId, relid, attnum, bifang_relation_owner(relid),
							  n_old, old_roles, n_new, new_roles);
	}
	table_close(rel, RowExclusiveLock);
}

void
bifang_grants_replace(Oid relid, const char *grants)
{
	const char *args[] = {psprintf("%u", relid), NULL, grants};
	BifangSpiRows lists;
	Oid owner;

	LockRelationOid(relid, AccessExclusiveLock);
	owner = bifang_relation_owner(relid);
	args[1] = psprintf("%u", owner);
	lists = bifang_spi_internal(lists_sql, lengthof(args), args);
	for (uint64 i = 0; i < lists.n; i++)
	{
		const AttrNumber attnum = DatumGetInt16(bifang_spi_value(&lists, i, 1));
		const Datum items = bifang_spi_value(&lists, i, 2);
		Acl *acl = items != (Datum) 0 ? merged(DatumGetAclPCopy(items)) : NULL;

		if (attnum == 0 && acl != NULL && aclequal(acl, acldefault(OBJECT_TABLE, owner)))
			acl = NULL;
		store_list(relid, attnum, acl);
	}
	CommandCounterIncrement();
}
