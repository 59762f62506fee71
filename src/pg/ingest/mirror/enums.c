/*
 * pg/ingest/mirror/enums.c: the copies of a source's enums; see types.c.
 *
 * Other roles may create types in the mirrors' schema, with any name and comment, and a type's
 * owner can give it casts. So a type is a copy only if the mirrors' owner owns it. Its comment
 * then says of which enum.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_enum.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_type.h"
#include "commands/comment.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/catcache.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "mirror/labels.h"
#include "pg/catalog/feeds.h"
#include "pg/ddl/columns/types_used.h"
#include "pg/ingest/capture/locks.h"
#include "pg/server/cache.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

#define SWAP_LABEL "bifang_fdw renames this label"

/* How an enum's labels compare with those of the source. */
typedef enum Fit
{
	FIT_ALL,
	FIT_SOME, /* it lacks labels */
	FIT_NONE  /* it has another order, or is no enum */
} Fit;

static Oid
type_named(Oid schema, const char *name)
{
	return GetSysCacheOid2(TYPENAMENSP, Anum_pg_type_oid, CStringGetDatum(name),
						   ObjectIdGetDatum(schema));
}

static const FormData_pg_enum *
find_label(Oid typid, const char *label)
{
	HeapTuple tuple =
		SearchSysCacheCopy2(ENUMTYPOIDNAME, ObjectIdGetDatum(typid), CStringGetDatum(label));

	return tuple != NULL ? (Form_pg_enum) GETSTRUCT(tuple) : NULL;
}

static Fit
fit_of(Oid typid, BfSourceTexts labels)
{
	Fit fit = type_is_enum(typid) ? FIT_ALL : FIT_NONE;
	const FormData_pg_enum *last = NULL;

	for (int i = 0; fit != FIT_NONE && i < labels.n; i++)
	{
		const FormData_pg_enum *row = find_label(typid, labels.all[i]);

		if (row == NULL)
		{
			fit = FIT_SOME;
			continue;
		}
		if (last != NULL && row->enumsortorder < last->enumsortorder)
			fit = FIT_NONE;
		last = row;
	}
	return fit;
}

static bool
is_owned(Oid typid, Oid owner)
{
	return bifang_is_same_role(
		GetSysCacheOid1(TYPEOID, Anum_pg_type_typowner, ObjectIdGetDatum(typid)), owner);
}

bool
bifang_enum_is_copy(Oid typid, Oid owner)
{
	const char *comment =
		type_is_enum(typid) && is_owned(typid, owner) ? GetComment(typid, TypeRelationId, 0) : NULL;

	return comment != NULL &&
		   strncmp(comment, BF_OWN_TYPE_COMMENT, strlen(BF_OWN_TYPE_COMMENT)) == 0;
}

static bool
is_copy_of(const BifangMirrorSet *set, Oid typid, const BfSourceColumn *c)
{
	return bifang_enum_is_copy(typid, set->owner) &&
		   bf_labels_are_of(GetComment(typid, TypeRelationId, 0), c);
}

/* The source's name, or else the first of bifang_<name>, bifang_<name>_2 and so on that no other
 * type has. */
static const char *
name_of_copy(const BifangMirrorSet *set, const BfSourceType *type)
{
	const char *name = type->name;

	for (int n = 1;; n++)
	{
		const Oid other = type_named(set->schema, name);

		if (!OidIsValid(other) || bifang_enum_is_copy(other, set->owner))
			return name;
		name = makeObjectName("bifang", type->name, n > 1 ? psprintf("%d", n) : NULL);
	}
}

Oid
bifang_enum_named(const BifangMirrorSet *set, const BfSourceType *type)
{
	return type_named(set->schema, name_of_copy(set, type));
}

Oid
bifang_enum_find(const BifangMirrorSet *set, const BfSourceType *type, Oid had)
{
	const Oid named = bifang_enum_named(set, type);

	if (fit_of(named, type->labels) == FIT_ALL)
		return named;
	return fit_of(had, type->labels) == FIT_ALL && is_owned(had, set->owner) ? had : InvalidOid;
}

bool
bifang_labels_are_reused(const BifangRun *r, const BfSourceShape *shape)
{
	const char *sql = BIFANG_TEXT(bf_labels_reused_sql, shape);

	return sql[0] != '\0' && r->upstream->calls->query(r->upstream, sql, false) != NIL;
}

/* ---- changes ---- */

static void
alter(Oid typid, const char *action)
{
	(void) bifang_capture_execute(
		psprintf("ALTER TYPE %s %s", format_type_be_qualified(typid), action));
}

static void
note_labels(Oid typid, const BfSourceColumn *c)
{
	CreateComments(typid, TypeRelationId, 0, BIFANG_TEXT(bf_labels_comment, c));
	CommandCounterIncrement();
}

void
bifang_enum_rename_label(Oid typid, const char *from, const char *to)
{
	RenameEnumLabel(typid, from, to);
	CommandCounterIncrement();
}

/* The constants of views have a label's OID, so that goes with the new name. Stored rows have its
 * text, so another label gets the former name. Returns false if the label has that name already. */
static bool
give_name(Oid typid, Oid label, const char *to)
{
	HeapTuple tuple = SearchSysCacheCopy1(ENUMOID, ObjectIdGetDatum(label));
	const FormData_pg_enum *row = (Form_pg_enum) GETSTRUCT(tuple);

	if (strcmp(NameStr(row->enumlabel), to) == 0)
		return false;
	if (find_label(typid, to) == NULL)
		alter(typid, psprintf("ADD VALUE %s AFTER %s", quote_literal_cstr(to),
							  quote_literal_cstr(NameStr(row->enumlabel))));
	bifang_enum_rename_label(typid, to, SWAP_LABEL);
	bifang_enum_rename_label(typid, NameStr(row->enumlabel), to);
	bifang_enum_rename_label(typid, SWAP_LABEL, NameStr(row->enumlabel));
	return true;
}

static bool
is_new_table(Oid relid)
{
	Relation rel = bifang_table_is_altered(relid) ? table_open(relid, NoLock) : NULL;
	const bool is_new = rel != NULL && rel->rd_createSubid != InvalidSubTransactionId;

	if (rel != NULL)
		table_close(rel, NoLock);
	return is_new;
}

/* A mirror that this transaction has made is not stored yet. */
static bool
is_other_table(Oid relid)
{
	return bifang_table_is_ours(relid) && !bifang_is_mirror(relid) &&
		   !bifang_is_staging_table(relid) && !is_new_table(relid);
}

/* The comment gets the new names at once, or the next call would swap them back. */
static bool
rename_labels(Oid typid, const BfSourceColumn *c)
{
	const char *comment = GetComment(typid, TypeRelationId, 0);
	CatCList *before = SearchSysCacheList1(ENUMTYPOIDNAME, ObjectIdGetDatum(typid));
	bool any = false;

	for (int i = 0; i < c->type_parts.n; i++)
	{
		const uint32 hash = bf_labels_find(comment, c->type_parts.all[i]);

		for (int k = 0; hash != 0 && k < before->n_members; k++)
		{
			const FormData_pg_enum *row = (Form_pg_enum) GETSTRUCT(&before->members[k]->tuple);

			if (bf_label_hash(NameStr(row->enumlabel)) == hash)
				any |= give_name(typid, row->oid, bf_part_label(c->type_parts.all[i]));
		}
	}
	ReleaseSysCacheList(before);
	note_labels(typid, c);
	bifang_foreach (const ObjectAddress, column,
					any ? bifang_columns_of_type(typid, is_other_table) : NIL)
		ereport(ERROR,
				(errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
				 errmsg("cannot rename a label of %s, because foreign table \"%s\" uses that type",
						format_type_be(typid), get_rel_name(column->objectId)),
				 errdetail("Its rows would keep the former name."),
				 errhint("Change the type of its column to text.")));
	return any;
}

/* Each label goes before the next one, which exists by then. */
static void
add_labels(Oid typid, BfSourceTexts labels)
{
	for (int i = labels.n - 1; i >= 0; i--)
		if (find_label(typid, labels.all[i]) == NULL)
			alter(typid, psprintf("ADD VALUE %s%s%s", quote_literal_cstr(labels.all[i]),
								  i + 1 < labels.n ? " BEFORE " : "",
								  i + 1 < labels.n ? quote_literal_cstr(labels.all[i + 1]) : ""));
}

/* The server refuses a new label until it is committed, because an index would keep its OID after a
 * rollback. Mirrors store the text, and need it at once. So the server's list of such labels is put
 * back as it was. */
bool
bifang_enum_follow(const BifangMirrorSet *set, Oid typid, const BfSourceColumn *c)
{
	const Size bytes = EstimateUncommittedEnumsSpace();
	void *uncommitted = palloc(bytes);
	bool has_renamed;

	SerializeUncommittedEnums(uncommitted, bytes);
	LockDatabaseObject(TypeRelationId, typid, 0, ExclusiveLock);
	has_renamed = is_copy_of(set, typid, c) && rename_labels(typid, c);
	if (fit_of(typid, c->own_type.labels) == FIT_SOME)
		add_labels(typid, c->own_type.labels);
	AtEOXact_Enum();
	RestoreUncommittedEnums(uncommitted);
	return has_renamed;
}

void
bifang_enum_make_room(Oid schema, const char *name)
{
	const Oid typid = type_named(schema, name);

	if (bifang_enum_is_copy(typid, GetUserId()))
		alter(typid, psprintf("RENAME TO bifang_replaced_%u", typid));
}

/* The copy of an enum that has got another name, or InvalidOid. A copy that was put aside has
 * another order. One from before a restore may have the OIDs of another enum. */
static Oid
renamed_copy(const BifangMirrorSet *set, const BfSourceColumn *c, Oid had)
{
	if (is_copy_of(set, had, c))
		return had;
	bifang_foreach (const FormData_pg_depend, d,
					bifang_system_dependents(NamespaceRelationId, set->schema))
		if (d->classid == TypeRelationId && is_copy_of(set, d->objid, c) &&
			bf_labels_keep_a_name(GetComment(d->objid, TypeRelationId, 0), c) &&
			fit_of(d->objid, c->own_type.labels) != FIT_NONE)
			return d->objid;
	return InvalidOid;
}

bool
bifang_enum_provide(const BifangMirrorSet *set, const BfSourceColumn *c, Oid had)
{
	const BfSourceType *type = &c->own_type;
	const char *name = name_of_copy(set, type);
	Oid typid = type_named(set->schema, name);
	bool has_renamed = false;

	if (!OidIsValid(typid) && OidIsValid(typid = renamed_copy(set, c, had)))
		alter(typid, psprintf("RENAME TO %s", quote_identifier(name)));
	if (OidIsValid(typid))
	{
		if (strcmp(GetComment(typid, TypeRelationId, 0), BIFANG_TEXT(bf_labels_comment, c)) == 0 &&
			fit_of(typid, type->labels) == FIT_ALL)
			return false;
		has_renamed = bifang_enum_follow(set, typid, c);
	}
	if (fit_of(typid, type->labels) != FIT_ALL)
	{
		bifang_enum_make_room(set->schema, name);
		(void) bifang_capture_execute(BIFANG_TEXT(
			bf_labels_create_sql, quote_qualified_identifier(get_namespace_name(set->schema), name),
			type->labels));
	}
	note_labels(type_named(set->schema, name), c);
	return has_renamed;
}
