/*
 * pg/capture/shape.c: see shape.h.
 */
#include "pg/capture/shape.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/sysattr.h"
#include "access/table.h"
#include "catalog/catalog.h"
#include "catalog/pg_am.h"
#include "catalog/pg_index.h"
#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

#include "pg/keys/apply.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"

/* ---- leaves and columns ---- */

static void
check_leaf(Relation rel)
{
	const char *why = NULL;

	if (rel->rd_rel->relkind != RELKIND_RELATION || rel->rd_rel->relam != HEAP_TABLE_AM_OID)
		why = "Only heap tables, and partitioned tables of them, can be mirrored.";
	else if (!RelationIsPermanent(rel))
		why = "Changes of temporary and unlogged tables are not in the WAL.";
	else if (IsCatalogRelation(rel) || RelationGetRelid(rel) < FirstNormalObjectId ||
			 bifang_is_member(RelationRelationId, RelationGetRelid(rel)))
		why = "System tables and the tables of this extension cannot be mirrored.";
	if (why != NULL)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("cannot mirror \"%s\"", RelationGetRelationName(rel)),
						errdetail_internal("%s", why)));
}

/* The lock keeps VACUUM FULL of the TOAST table alone away. */
static Oid
toast_filenode(Relation rel)
{
	Relation toast;
	Oid filenode;

	if (!OidIsValid(rel->rd_rel->reltoastrelid))
		return InvalidOid;
	toast = table_open(rel->rd_rel->reltoastrelid, AccessShareLock);
	filenode = toast->rd_rel->relfilenode;
	table_close(toast, NoLock);
	return filenode;
}

static List *
leaves_of(Relation source)
{
	List *relids = source->rd_rel->relkind == RELKIND_PARTITIONED_TABLE
					   ? find_all_inheritors(RelationGetRelid(source), AccessShareLock, NULL)
					   : list_make1_oid(RelationGetRelid(source));
	List *leaves = NIL;
	ListCell *lc;

	foreach (lc, relids)
	{
		Relation rel = RelationIdGetRelation(lfirst_oid(lc));

		if (rel->rd_rel->relkind != RELKIND_PARTITIONED_TABLE)
		{
			BifangLeaf *leaf = palloc(sizeof *leaf);

			check_leaf(rel);
			*leaf =
				(BifangLeaf){RelationGetRelid(rel), rel->rd_rel->relfilenode, toast_filenode(rel)};
			leaves = lappend(leaves, leaf);
		}
		RelationClose(rel);
	}
	return leaves;
}

/* Virtual generated columns are neither stored nor logged. */
static bool
is_stored(Form_pg_attribute att)
{
	return !att->attisdropped &&
		   (att->attgenerated == '\0' || att->attgenerated == ATTRIBUTE_GENERATED_STORED);
}

BifangShape
bifang_shape_of(Relation source)
{
	BifangShape shape = {.leaves = leaves_of(source)};

	for (int i = 0; i < RelationGetNumberOfAttributes(source); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(source), i);
		BifangSourceColumn *c;

		if (!is_stored(att))
			continue;
		c = palloc(sizeof *c);
		*c = (BifangSourceColumn){att->attnum, pstrdup(NameStr(att->attname)), att->atttypid,
								  att->atttypmod, 0};
		shape.columns = lappend(shape.columns, c);
	}
	return shape;
}

const BifangLeaf *
bifang_shape_leaf(const BifangShape *shape, Oid relid)
{
	ListCell *lc;

	foreach (lc, shape->leaves)
		if (((const BifangLeaf *) lfirst(lc))->relid == relid)
			return lfirst(lc);
	return NULL;
}

AttrNumber *
bifang_shape_attnums(const BifangShape *shape, Oid leaf)
{
	AttrNumber *attnums = palloc((Size) list_length(shape->columns) * sizeof *attnums);
	ListCell *lc;

	foreach (lc, shape->columns)
	{
		attnums[foreach_current_index(lc)] =
			get_attnum(leaf, ((const BifangSourceColumn *) lfirst(lc))->name);
		Assert(attnums[foreach_current_index(lc)] > 0);
	}
	return attnums;
}

/* ---- rights ---- */

void
bifang_source_check_rights(Oid relid, Oid role)
{
	if (pg_class_aclcheck(relid, role, ACL_SELECT) != ACLCHECK_OK)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to mirror table \"%s\"", get_rel_name(relid)),
						errhint("Grant SELECT on the table to \"%s\", who owns the mirror.",
								GetUserNameFromId(role, false))));
	if (check_enable_rls(relid, role, true) == RLS_ENABLED)
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("permission denied to mirror table \"%s\"", get_rel_name(relid)),
				 errdetail("Row-level security applies to \"%s\", but a mirror has all rows.",
						   GetUserNameFromId(role, false)),
				 errhint("The mirror needs an owner who bypasses the table's policies.")));
}

/* ---- keys ---- */

/* The key columns of an index that keeps them unique at all times, as Strings; else NIL. */
static List *
unique_columns(Relation index)
{
	Form_pg_index form = index->rd_index;
	List *names = NIL;

	if (!form->indisunique || !form->indimmediate || !form->indisvalid ||
		RelationGetIndexPredicate(index) != NIL || RelationGetIndexExpressions(index) != NIL)
		return NIL;
	for (int i = 0; i < form->indnkeyatts; i++)
		names =
			lappend(names, makeString(get_attname(form->indrelid, form->indkey.values[i], false)));
	return names;
}

List *
bifang_source_key(Relation source)
{
	List *key = NIL;
	ListCell *lc;

	foreach (lc, RelationGetIndexList(source))
	{
		Relation index = index_open(lfirst_oid(lc), AccessShareLock);

		if (index->rd_index->indisreplident || (index->rd_index->indisprimary && key == NIL))
			key = unique_columns(index);
		index_close(index, AccessShareLock);
	}
	return key;
}

static bool
is_unique_in(Relation source, const List *key)
{
	bool unique = false;
	ListCell *lc;

	foreach (lc, RelationGetIndexList(source))
	{
		Relation index = index_open(lfirst_oid(lc), AccessShareLock);
		List *columns = unique_columns(index);

		unique |= columns != NIL && list_difference(columns, key) == NIL;
		index_close(index, AccessShareLock);
	}
	return unique;
}

static void
check_identity(Oid leaf, const List *key, Relation target)
{
	Relation rel = table_open(leaf, NoLock);
	const Bitmapset *logged = RelationGetIndexAttrBitmap(rel, INDEX_ATTR_BITMAP_IDENTITY_KEY);
	ListCell *lc;

	foreach (lc, rel->rd_rel->relreplident == REPLICA_IDENTITY_FULL ? NIL : key)
		if (!bms_is_member(
				get_attnum(leaf, strVal(lfirst(lc))) - FirstLowInvalidHeapAttributeNumber, logged))
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("the replica identity of \"%s\" lacks column \"%s\"",
							RelationGetRelationName(rel), strVal(lfirst(lc))),
					 errdetail("The column belongs to the primary key of mirror \"%s\".",
							   RelationGetRelationName(target)),
					 errhint("Set the table's REPLICA IDENTITY to DEFAULT, to FULL, or to an index "
							 "on that key.")));
	table_close(rel, NoLock);
}

static int
position_of_target(const BifangShape *shape, Relation source, Relation target, int attnum)
{
	ListCell *lc;

	foreach (lc, shape->columns)
		if (((const BifangSourceColumn *) lfirst(lc))->target == attnum)
			return foreach_current_index(lc);
	ereport(ERROR, (errcode(ERRCODE_UNDEFINED_COLUMN),
					errmsg("table \"%s\" has no column for key column \"%s\" of mirror \"%s\"",
						   RelationGetRelationName(source),
						   get_attname(RelationGetRelid(target), (AttrNumber) attnum, false),
						   RelationGetRelationName(target))));
	pg_unreachable();
}

Bitmapset *
bifang_shape_check_key(const BifangShape *shape, Relation source, Relation target)
{
	Bitmapset *positions = NULL;
	List *key = NIL;
	ListCell *lc;

	foreach (lc, bifang_key_attnums(target))
	{
		int i = position_of_target(shape, source, target, lfirst_int(lc));

		positions = bms_add_member(positions, i);
		key = lappend(
			key, makeString(pstrdup(((BifangSourceColumn *) list_nth(shape->columns, i))->name)));
	}
	if (key == NIL)
		return NULL;
	if (!is_unique_in(source, key))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("the primary key of mirror \"%s\" is not unique in table \"%s\"",
						RelationGetRelationName(target), RelationGetRelationName(source)),
				 errhint("The table needs a primary key or unique index on those columns "
						 "that is not deferrable. Otherwise give the mirror the table's key "
						 "with bifang.set_primary_key(), and call bifang.reload_mirror().")));
	foreach (lc, shape->leaves)
		check_identity(((const BifangLeaf *) lfirst(lc))->relid, key, target);
	return positions;
}
