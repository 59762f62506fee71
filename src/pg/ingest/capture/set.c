/*
 * pg/ingest/capture/set.c: see set.h.
 */
#include "pg/ingest/capture/set.h"

#include "access/transam.h"
#include "utils/lsyscache.h"

#include "pg/ingest/capture/shape.h"
#include "pg/server/lists.h"

const BfSetRules *
bifang_set_rules(const BifangMirrorSet *set)
{
	return OidIsValid(set->schema) ? &bf_rules_of_schema : &bf_rules_of_single;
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
