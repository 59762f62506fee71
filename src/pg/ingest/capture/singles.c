/*
 * pg/ingest/capture/singles.c: see singles.h.
 *
 * Three arrays have the source's columns with their targets, and its leaves. A file node of 0 in
 * them says that the mirror needs a copy, and a 1 after it that its slot was lost.
 */
#include "pg/ingest/capture/singles.h"

#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "catalog/pg_type.h"
#include "utils/acl.h"
#include "utils/array.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "mirror/texts.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/capture/slot.h"
#include "pg/ingest/capture/state.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

typedef struct Row
{
	BifangMirrorSet set;
	BifangMirror mirror;
	List *names;
	Datum columns;
	Datum leaves;
} Row;

#define AT(member) offsetof(Row, member)
static const Size offsets[] = {AT(mirror.target),
							   AT(mirror.source),
							   AT(set.slot),
							   AT(set.applied_lsn),
							   AT(set.applied_at),
							   AT(set.caught_up),
							   AT(names),
							   AT(columns),
							   AT(leaves),
							   AT(mirror.has.left_out),
							   AT(mirror.has.stored),
							   AT(mirror.has.kept),
							   AT(mirror.has.fields),
							   AT(mirror.follows),
							   AT(set.rules),
							   AT(mirror.entries),
							   AT(mirror.former_names),
							   AT(mirror.acknowledged),
							   AT(mirror.check.verified_at),
							   AT(mirror.check.checked_at),
							   AT(mirror.check.rests_until),
							   AT(mirror.check.shape),
							   AT(mirror.check.snapshot),
							   AT(mirror.check.sequence),
							   AT(mirror.check.differences),
							   AT(mirror.check.probation),
							   AT(mirror.check.missing),
							   AT(mirror.faults),
							   AT(mirror.stale_views),
							   AT(mirror.has.is_incomplete),
							   AT(mirror.changed_lsn),
							   AT(set.slot_created_at)};
static const BifangFields fields = {"mirror",		   sizeof(Row), AT(set.row),
									lengthof(offsets), offsets,		.n_new = 5};

/* ---- shapes as arrays ---- */

static BfStoredNumbers
numbers_of(Datum datum)
{
	ArrayType *array = DatumGetArrayTypeP(datum);

	return (BfStoredNumbers){
		array_contains_nulls(array) ? 0 : ArrayGetNItems(ARR_NDIM(array), ARR_DIMS(array)),
		(const int64_t *) ARR_DATA_PTR(array)};
}

static void
read_arrays(Row *r)
{
	BfSourceShape *shape = BIFANG_NEW(BfSourceShape, .relid = r->mirror.source);

	BIFANG_CALL(bf_shape_of_arrays,
				bifang_arena(CurrentMemoryContext, "shape", BIFANG_ARENA_MAX_METADATA),
				numbers_of(r->columns), numbers_of(r->leaves), shape);
	shape->n_columns = Min(shape->n_columns, list_length(r->names));
	for (int i = 0; i < shape->n_columns; i++)
	{
		shape->columns[i].name = strVal(list_nth(r->names, i));
		r->mirror.has.targets = lappend_int(r->mirror.has.targets, shape->columns[i].target);
	}
	for (int i = 0; i < shape->n_leaves; i++)
		if (!OidIsValid(shape->leaves[i].filenode))
		{
			r->mirror.state = BIFANG_MIRROR_OUTDATED;
			r->mirror.has.by_names = shape->leaves[i].toast_filenode == 1;
		}
	r->mirror.leaves = bifang_shape_leaf_oids(shape);
	if (r->mirror.has.stored == 0)
		r->mirror.has.shape = shape;
}

static void
write_arrays(Row *r)
{
	const BfSourceShape *shape = bifang_mirror_shape(&r->mirror);
	char *leaves = bifang_mirror_lacks_rows(&r->mirror)
					   ? psprintf("{%u,0,%d}", r->mirror.source, r->mirror.has.by_names)
					   : BIFANG_TEXT(bf_leaves_array, shape);

	for (int i = 0; i < shape->n_columns; i++)
		r->names = lappend(r->names, makeString(pstrdup(shape->columns[i].name)));
	r->columns =
		OidInputFunctionCall(F_ARRAY_IN, BIFANG_TEXT(bf_columns_array, shape), INT8OID, -1);
	r->leaves = OidInputFunctionCall(F_ARRAY_IN, leaves, INT8OID, -1);
}

/* ---- rows ---- */

static BifangMirrorSet *
set_of(Row *r)
{
	r->set.mirrors = list_make1(&r->mirror);
	r->set.history = "";
	r->mirror.copy_bytes = -1;
	return &r->set;
}

List *
bifang_singles(void)
{
	List *sets = NIL;

	bifang_foreach (Row, row,
					bifang_fields_read(&fields, NULL, InvalidAttrNumber, InvalidOid, NULL))
	{
		read_arrays(row);
		sets = lappend(sets, set_of(row));
	}
	return sets;
}

BifangMirrorSet *
bifang_single_of(Oid target)
{
	bool is_own = false;
	const List *rows = bifang_fields_read(&fields, NULL, 1, target, &is_own);
	Row *r = rows != NIL ? linitial(rows) : NULL;

	if (r == NULL)
		return NULL;
	read_arrays(r);
	r->set.is_committed = !is_own;
	return set_of(r);
}

BifangMirror *
bifang_single_seen(Oid target, Snapshot snap)
{
	Row *r = palloc(sizeof *r);

	if (!bifang_fields_find(&fields, &(BifangLookup){"mirror_pkey", {BIFANG_IS_OID(target)}, snap},
							r))
		return NULL;
	read_arrays(r);
	r->mirror.slot_created_at = r->set.slot_created_at;
	r->mirror.applied_lsn = r->set.applied_lsn;
	r->mirror.applied_at = r->set.applied_at;
	return &r->mirror;
}

BifangMirrorProgress
bifang_mirror_progress(Oid target)
{
	const BifangMirrorSet *set = bifang_single_of(target);

	return set != NULL ? (BifangMirrorProgress){true, set->caught_up, set->applied_at}
					   : (BifangMirrorProgress){0};
}

BifangMirrorSet *
bifang_single_new(Oid source, Oid target)
{
	Row *r = palloc0(sizeof *r);

	r->mirror = (BifangMirror){.source = source,
							   .target = target,
							   .state = BIFANG_MIRROR_OUTDATED,
							   .follows = BIFANG_FOLLOWS_NAME};
	r->set.rules = BIFANG_MIRROR_RULES;
	return set_of(r);
}

void
bifang_single_store(const BifangMirrorSet *set)
{
	Row r = {.set = *set, .mirror = *(const BifangMirror *) linitial(set->mirrors)};

	r.mirror.has.is_incomplete = bifang_mirror_is_incomplete(&r.mirror);
	write_arrays(&r);
	bifang_fields_write(&fields, &r);
}

void
bifang_single_drop(const BifangMirrorSet *set)
{
	const Oid target = bifang_set_id(set);

	if (bifang_table_is_ours(target))
		bifang_set_read_only(target, false);
	bifang_fields_delete(&fields, &(Row){.set = *set});
	bifang_slot_drop_at_commit(set->slot);
}

/* Any role that can create tables in the source's schema could take a name that is free. */
static bool
may_succeed(const BifangMirror *m, Oid table)
{
	const Oid owner = bifang_relation_owner(table);

	return get_rel_name(m->source) == NULL || get_rel_name(m->target) == NULL ||
		   has_privs_of_role(owner, bifang_relation_owner(m->source)) ||
		   has_privs_of_role(owner, bifang_relation_owner(m->target));
}

bool
bifang_single_follow_name(BifangMirrorSet *set)
{
	BifangMirror *m = linitial(set->mirrors);
	const BfSourceShape *shape = bifang_mirror_shape(m);
	Oid named;

	if (shape == NULL || shape->json == NULL)
		return false;
	named = get_relname_relid(shape->name, get_namespace_oid(shape->schema, true));
	if (named == m->source ||
		(get_rel_relkind(named) != RELKIND_RELATION &&
		 get_rel_relkind(named) != RELKIND_PARTITIONED_TABLE) ||
		!may_succeed(m, named))
		return false;
	bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	m->source = named;
	return true;
}
