/*
 * pg/catalog/write_guard.c: see write_guard.h.
 */
#include "pg/catalog/write_guard.h"

#include "access/htup_details.h"
#include "catalog/pg_class.h"
#include "executor/spi.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/roles.h"

PG_FUNCTION_INFO_V1(bifang_guard_write);

#define OUR_PROPERTIES "bifang."

bool
bifang_writes_all_data(Oid role)
{
	return !superuser_arg(role) && has_privs_of_role(role, ROLE_PG_WRITE_ALL_DATA);
}

/* PostgreSQL has checked the grants on columns, unless pg_write_all_data has spared it that. */
static bool
has_grant(Oid relid, Oid role, AclMode needed)
{
	const Oid owner = bifang_relation_owner(relid);
	HeapTuple tuple;
	bool is_null;
	Datum acl;
	bool has;

	if (has_privs_of_role(role, owner))
		return true;
	tuple = SearchSysCache1(RELOID, ObjectIdGetDatum(relid));
	acl = SysCacheGetAttr(RELOID, tuple, Anum_pg_class_relacl, &is_null);
	has = !is_null && aclmask(DatumGetAclP(acl), role, owner, needed, ACLMASK_ALL) == needed;
	ReleaseSysCache(tuple);
	return has || (!bifang_writes_all_data(role) &&
				   pg_attribute_aclcheck_all(relid, role, needed, ACLMASK_ANY) == ACLCHECK_OK);
}

static void
refuse_write(Oid relid)
{
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("permission denied to write to \"bifang.%s\"", get_rel_name(relid)),
			 errdetail("It belongs to extension \"bifang_fdw\", and needs a grant of its own. The "
					   "role pg_write_all_data is not enough."),
			 errhint("Write to the lake table, or call the extension's functions.")));
}

bool
bifang_check_own_grant(Oid relid, Oid role, AclMode needed, bool raises)
{
	if (needed == 0 || !bifang_writes_all_data(role) ||
		!bifang_is_member(RelationRelationId, relid) || has_grant(relid, role, needed))
		return true;
	if (raises)
		refuse_write(relid);
	return false;
}

/* Such properties say who owns a namespace. An engine deletes them with the namespace. */
static void
check_property(TupleDesc desc, HeapTuple row)
{
	const char *key = row != NULL ? SPI_getvalue(row, desc, SPI_fnumber(desc, "property_key")) : "";

	if (key != NULL && strncmp(key, OUR_PROPERTIES, strlen(OUR_PROPERTIES)) == 0)
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("permission denied to set the namespace property \"%s\"", key),
				 errdetail("Properties that begin with \"%s\" are maintained by the extension.",
						   OUR_PROPERTIES)));
}

Datum
bifang_guard_write(PG_FUNCTION_ARGS)
{
	const TriggerData *trigger = (const TriggerData *) fcinfo->context;
	Oid relid;

	if (!CALLED_AS_TRIGGER(fcinfo))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("bifang.guard_write() must be called as trigger")));
	relid = RelationGetRelid(trigger->tg_relation);
	if (has_privs_of_role(GetUserId(), bifang_relation_owner(relid)))
		return PointerGetDatum(NULL);
	if (!has_grant(relid, GetUserId(),
				   TRIGGER_FIRED_BY_INSERT(trigger->tg_event)	? ACL_INSERT
				   : TRIGGER_FIRED_BY_UPDATE(trigger->tg_event) ? ACL_UPDATE
																: ACL_DELETE))
		refuse_write(relid);
	if (relid == bifang_rows_relid("iceberg_namespace_properties") &&
		TRIGGER_FIRED_FOR_ROW(trigger->tg_event) && !TRIGGER_FIRED_BY_DELETE(trigger->tg_event))
	{
		check_property(RelationGetDescr(trigger->tg_relation), trigger->tg_trigtuple);
		check_property(RelationGetDescr(trigger->tg_relation), trigger->tg_newtuple);
	}
	return PointerGetDatum(NULL);
}
