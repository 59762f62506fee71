/*
 * pg/ingest/capture/set.c: see set.h.
 */
#include "pg/ingest/capture/set.h"

#include "access/transam.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "pg/ingest/capture/shape.h"
#include "pg/server/lists.h"

const BfSetRules *
bifang_set_rules(const BifangMirrorSet *set)
{
	return OidIsValid(set->schema) ? &bf_rules_of_schema : &bf_rules_of_single;
}

/* The database that a set follows, and the WAL that its positions belong to. Zero stands for a part
 * that is not known yet. */
typedef struct Source
{
	uint64 cluster;
	uint64 database;
	uint64 wal_cluster; /* differs from `cluster` in a local set of a restored dump */
	uint64 timeline;	/* not known of a local set, whose positions are part of its own WAL */
} Source;

/* remote/remote.c describes the history. */
static Source
source_of(const BifangMirrorSet *set)
{
	uint64 numbers[6] = {0};
	char *rest = unconstify(char *, set->history);

	if (bifang_set_is_local(set))
		return (Source){GetSystemIdentifier(), MyDatabaseId,
						set->holder != NULL ? strtou64(set->holder, NULL, 10) : 0};
	for (size_t i = 0; rest != NULL && i < lengthof(numbers); i++)
		numbers[i] = strtou64(rest, &rest, 10);
	return (Source){numbers[0], numbers[5], numbers[0], numbers[2]};
}

static bool
may_be_equal(uint64 a, uint64 b)
{
	return a == b || a == 0 || b == 0;
}

bool
bifang_sets_share_source(const BifangMirrorSet *a, const BifangMirrorSet *b)
{
	const Source of_a = source_of(a);
	const Source of_b = source_of(b);

	return a->asked.source_server == b->asked.source_server ||
		   (may_be_equal(of_a.cluster, of_b.cluster) && may_be_equal(of_a.database, of_b.database));
}

bool
bifang_set_shares_local_source(const BifangMirrorSet *set)
{
	return bifang_sets_share_source(set, &(BifangMirrorSet){0});
}

/* A system identifier begins with the time of the cluster's creation. */
bool
bifang_set_has_earlier_wal(const BifangMirrorSet *set, const BifangMirrorSet *other)
{
	const Source a = source_of(set);
	const Source b = source_of(other);

	if (!may_be_equal(a.wal_cluster, b.wal_cluster))
		return a.wal_cluster < b.wal_cluster;
	return !may_be_equal(a.timeline, b.timeline) && a.timeline < b.timeline;
}

bool
bifang_set_predates_slot(const BifangMirrorSet *set, const BifangMirrorSet *other)
{
	return set->applied_at < other->slot_created_at &&
		   (!bifang_set_is_local(set) || bifang_sets_share_source(set, other));
}

BfSourceShape *
bifang_mirror_shape(BifangMirror *m)
{
	if (m->has.shape != NULL || m->has.stored == 0)
		return m->has.shape;
	m->has.shape = bifang_shape_parse(DatumGetJsonbPCopy(m->has.stored));
	for (int i = 0; i < Min(m->has.shape->n_columns, list_length(m->has.targets)); i++)
		m->has.shape->columns[i].target = (AttrNumber) list_nth_int(m->has.targets, i);
	return m->has.shape;
}

void
bifang_mirror_set_shape(BifangMirror *m, BfSourceShape *shape)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	const bool is_same = old != NULL && bifang_json_equal(old->json, shape->json);
	List *targets = NIL;

	for (int i = 0; i < shape->n_columns; i++)
		targets = lappend_int(targets, shape->columns[i].target);
	m->is_changed |= !is_same || !equal(targets, m->has.targets);
	/* Each round with changes stores the row, which then keeps its toasted value. */
	if (!is_same || m->has.stored == 0)
		m->has.stored = PointerGetDatum(shape->json);
	m->has.targets = targets;
	m->has.shape = shape;
	m->has.by_names = false;
	m->leaves = bifang_shape_leaf_oids(shape);
}

bool
bifang_mirror_takes_changes(const BifangMirror *m)
{
	return !m->is_removed &&
		   (m->state == BIFANG_MIRROR_FOLLOWING || m->state == BIFANG_MIRROR_WAITING ||
			m->state == BIFANG_MIRROR_COPYING);
}

bool
bifang_mirror_lacks_rows(const BifangMirror *m)
{
	return !m->is_removed &&
		   (m->state == BIFANG_MIRROR_OUTDATED || m->state == BIFANG_MIRROR_COPYING ||
			(m->state == BIFANG_MIRROR_FOLLOWING && m->has.pending != NIL));
}

bool
bifang_mirror_is_incomplete(const BifangMirror *m)
{
	return m->has.is_incomplete || m->has.pending != NIL ||
		   (m->has.copied_under != NIL && !equal(m->has.copied, m->leaves));
}

BifangMirror *
bifang_set_mirror(const BifangMirrorSet *set, Oid target)
{
	bifang_foreach (BifangMirror, m, OidIsValid(target) ? set->mirrors : NIL)
		if (m->target == target)
			return m;
	return NULL;
}

bool
bifang_xids_have(const List *snapshot, TransactionId xid)
{
	if (TransactionIdPrecedes(xid, linitial_oid(snapshot)))
		return true;
	if (!TransactionIdPrecedes(xid, lsecond_oid(snapshot)))
		return false;
	for (int i = 2; i < list_length(snapshot); i++)
		if (list_nth_oid(snapshot, i) == xid)
			return false;
	return true;
}
