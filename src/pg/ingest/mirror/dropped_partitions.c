/*
 * pg/ingest/mirror/dropped_partitions.c: the rows of dropped partitions outlive a new copy of their
 * mirror.
 */
#include "pg/ingest/mirror/dropped_partitions.h"

#include "access/table.h"
#include "common/hashfn.h"
#include "libpq/pqformat.h"
#include "parser/parse_coerce.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "mirror/labels.h"
#include "pg/dml/apply/writer.h"
#include "pg/ingest/mirror/equal_rows.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/maintain/lag.h"
#include "pg/server/sql.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Taking
{
	const BfSourceShape *shape;
	BifangInbox *rows;
	StringInfoData message;
} Taking;

/* Equal rows of the source that lie within the bounds of the kept ones. */
typedef struct Copied
{
	uint64 hashes[2];
	int64 n;
} Copied;

typedef struct Restoring
{
	const BifangRun *run;
	BifangInbox *rows;
	const BifangPlan *plan;
	Oid relid;
	BifangWriting how;
	BifangRowWriter *writer;
	BifangRowText *text;
	HTAB *copied; /* Copied; NULL: the table has a key */
} Restoring;

bool
bifang_mirror_keeps_rows(Oid target)
{
	BifangOptions o;

	bifang_options_get(target, &o);
	return o.dropped_partitions == BF_DROPPED_KEEP;
}

void
bifang_kept_rows_choose(BifangMirror *m)
{
	if (m->has.pending == NIL && !bifang_mirror_keeps_rows(m->target))
		m->has.kept = NULL;
}

void
bifang_kept_rows_note_loss(Oid target)
{
	if (bifang_mirror_keeps_rows(target))
		bifang_fault_note(target, "may lack the last changes of a dropped partition");
}

/* Values are kept as text, which the column's new type may read. */
static void
take_row(void *arg, TupleTableSlot *row)
{
	Taking *t = arg;

	bifang_message_begin(&t->message, 'I', t->shape->relid);
	pq_sendbyte(&t->message, 'N');
	pq_sendint16(&t->message, (uint16) t->shape->n_columns);
	for (int k = 0; k < t->shape->n_columns; k++)
	{
		const int i = t->shape->columns[k].target - 1;

		if (i < 0 || row->tts_isnull[i])
			pq_sendbyte(&t->message, BF_PG_VALUE_NULL);
		else
			bifang_message_add_text(&t->message,
									TupleDescAttr(row->tts_tupleDescriptor, i)->atttypid,
									row->tts_values[i]);
	}
	bifang_inbox_put(t->rows, InvalidTransactionId, t->message.data, t->message.len);
}

/* A logical restore gives a partitioned table and its leaves other OIDs. */
static bool
seems_restored(BifangMirror *m, const BfSourceShape *now)
{
	return m->has.by_names && bifang_mirror_shape(m) != NULL &&
		   bifang_mirror_shape(m)->relid != now->relid && bf_shape_leaf(now, now->relid) == NULL;
}

static void
keep_dropped_since(BifangMirror *m, BifangPlan *p)
{
	const BfSourceShape *old = bifang_mirror_shape(m);

	if (old == NULL || old->json == NULL || !bifang_mirror_keeps_rows(m->target) ||
		(old->relid != p->shape->relid && !seems_restored(m, p->shape)))
		return;
	for (int i = 0; i < old->n_leaves; i++)
	{
		const BfSourceLeaf *leaf = &old->leaves[i];
		const bool is_gone = bf_kept_leaf_is_gone(old, p->shape, leaf, m->has.by_names);
		const char *condition = is_gone ? bifang_bounds_of(old, leaf, m->target) : NULL;

		if (is_gone && condition == NULL)
			bifang_fault_note(m->target, psprintf("loses the rows of partition %s", leaf->name));
		if (condition != NULL && m->has.by_names)
			condition = bifang_bounds_renumber(condition, old, p->shape);
		if (condition != NULL)
			p->kept = BIFANG_TEXT(bf_kept_add, p->kept, leaf->relid, condition);
	}
}

static bool
has_rows(Oid target, const BfSourceShape *shape, const char *condition)
{
	return bifang_capture_execute(psprintf("SELECT FROM ONLY %s WHERE %s LIMIT 1",
										   bifang_qualified_name(target),
										   bifang_bounds_sql(condition, shape, target))) > 0;
}

/* Only its bounds tell that a row is a kept one. So a copy keeps what the mirror has got within
 * them from another partition, such as the default one. */
bool
bifang_note_shared_bounds(Oid target, const BifangPlan *p, const List *leaves)
{
	const char *bounds = bifang_bounds_of_all(p->shape, leaves, target);
	const char *shared = psprintf("(%s) AND (%s)", p->kept, bounds != NULL ? bounds : "true");
	const bool found = has_rows(target, p->shape, shared);

	if (found)
		bifang_fault_note(target, "may keep rows that its source has removed");
	return found;
}

void
bifang_kept_rows_admit(BifangPlan *p, Oid target, Oid leaf)
{
	const char *condition =
		p->kept != NULL ? bifang_bounds_of(p->shape, bf_shape_leaf(p->shape, leaf), target) : NULL;

	if (bf_kept_has(p->kept, leaf))
	{
		const char *replaced = condition != NULL ? condition : "false";

		p->kept = BIFANG_TEXT(bf_kept_reattach, p->kept, leaf, replaced);
		bifang_bounds_delete(psprintf(BF_KEPT_WITHOUT, replaced, p->kept), p->shape, target);
		(void) bifang_note_shared_bounds(target, p, list_make1_oid(leaf));
	}
	if (condition != NULL && bf_kept_may_overlap(p->kept, condition) &&
		!has_rows(target, p->shape, condition))
		p->kept = psprintf(BF_KEPT_WITHOUT, p->kept, condition);
}

/* The text of a composite or a range does not tell its labels from its other parts. */
static void
check_inner_labels(Oid target, const BifangPlan *p, const BfSourceColumn *old,
				   const BfSourceColumn *now)
{
	const char *reused = bf_labels_former_name(old, now, true);
	const char *name = reused != NULL ? reused : bf_labels_former_name(old, now, false);

	if (name == NULL ||
		!has_rows(target, p->shape, psprintf(BF_KEPT_WITH_VALUE, p->kept, now->attnum)))
		return;
	if (reused != NULL)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("cannot rename label \"%s\" within column \"%s\" in the kept rows of mirror "
					"\"%s\"",
					name, now->name, get_rel_name(target)),
			 errhint("Copy the rows of dropped partitions out of the mirror, and set its option "
					 "dropped_partitions to 'delete'.")));
	bifang_fault_note(target,
					  psprintf("has the former label \"%s\" within column \"%s\" of its kept rows",
							   name, now->name));
}

/* RENAME VALUE itself has changed the rows of a single mirror, unless their column is text. */
static void
follow_labels(BifangMirror *m, BifangPlan *p, const BfSourceColumn *now)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	const bool has_former =
		now->target > 0 &&
		(OidIsValid(m->schema) ||
		 TypeCategory(bifang_element_of(getBaseType(get_atttype(m->target, now->target)))) ==
			 TYPCATEGORY_STRING);

	for (int i = 0; old != NULL && now->target > 0 && i < old->n_columns; i++)
		if (old->columns[i].target == now->target && now->own_type.is_enum)
		{
			if (has_former)
				bifang_enum_relabel(m->target, now->target, &old->columns[i], now);
			p->kept = BIFANG_TEXT(bf_labels_rename_kept, &old->columns[i], now, p->kept);
		}
		else if (has_former && old->columns[i].target == now->target &&
				 old->columns[i].base == now->base)
			check_inner_labels(m->target, p, &old->columns[i], now);
}

/* The leaves that have stayed. Without a key, a new one may get kept rows a second time. */
static List *
doubtful_leaves(BifangMirror *m, const BifangPlan *p)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	List *leaves = NIL;

	for (int i = 0; old != NULL && i < p->shape->n_leaves; i++)
		if (p->key == NIL || !bf_shape_has_dropped(old, &p->shape->leaves[i], m->has.by_names))
			leaves = lappend_oid(leaves, p->shape->leaves[i].relid);
	return leaves;
}

BifangInbox *
bifang_kept_rows_take(BifangMirror *m, BifangPlan *p)
{
	const char *kept_before = p->kept;
	Taking t = {p->shape};
	Relation rel;

	keep_dropped_since(m, p);
	if (p->kept != kept_before)
		bifang_kept_rows_note_loss(m->target);
	if (p->kept == NULL)
		return NULL;
	bifang_foreach (BifangPlannedColumn, column, p->columns)
		if (column->source != NULL)
			column->source->target = column->attnum;
	for (int i = 0; i < p->shape->n_columns; i++)
		follow_labels(m, p, &p->shape->columns[i]);
	bifang_foreach (const BifangPlannedColumn, c, p->columns)
		if (c->is_retyped && bifang_type_family(get_atttype(m->target, c->attnum)) !=
								 bifang_type_family(c->type.typid))
			bifang_fault_note(m->target, psprintf("has converted column \"%s\" of its kept rows "
												  "from their text, without the USING clause",
												  c->name));
	/* Then a leaf with the OID of a kept one is another table. */
	for (int i = 0; seems_restored(m, p->shape) && i < p->shape->n_leaves; i++)
		p->kept = BIFANG_TEXT(bf_kept_reattach, p->kept, p->shape->leaves[i].relid, "false");
	for (int i = 0; i < p->shape->n_leaves; i++)
		if (bf_kept_has(p->kept, p->shape->leaves[i].relid) ||
			(bifang_mirror_shape(m) != NULL &&
			 bf_shape_leaf(bifang_mirror_shape(m), p->shape->leaves[i].relid) == NULL))
			bifang_kept_rows_admit(p, m->target, p->shape->leaves[i].relid);
	(void) bifang_note_shared_bounds(m->target, p, doubtful_leaves(m, p));
	t.rows = bifang_inbox_new();
	initStringInfo(&t.message);
	rel = table_open(m->target, NoLock);
	bifang_each_row(RelationGetRelid(rel), RelationGetDescr(rel), GetLatestSnapshot(),
					bifang_bounds_sql(p->kept, p->shape, m->target), take_row, &t);
	table_close(rel, NoLock);
	return t.rows;
}

static Copied *
copied_like(const Restoring *r, TupleTableSlot *row, HASHACTION action)
{
	char *text = bifang_row_text(r->text, row);
	uint64 hashes[2];
	bool found;
	Copied *c;

	for (int i = 0; i < 2; i++)
		hashes[i] =
			hash_bytes_extended((const unsigned char *) text, (int) strlen(text), (uint64) i);
	pfree(text);
	c = hash_search(r->copied, hashes, action, &found);
	if (c != NULL && !found)
		c->n = 0;
	return c;
}

static void
count_copied(void *arg, TupleTableSlot *row)
{
	copied_like(arg, row, HASH_ENTER)->n++;
}

static void
put_row(void *arg, TupleTableSlot *row)
{
	const Restoring *r = arg;
	Copied *c = r->copied != NULL && hash_get_num_entries(r->copied) > 0
					? copied_like(r, row, HASH_FIND)
					: NULL;

	if (c == NULL || c->n-- <= 0)
		bifang_row_writer_put(r->writer, row);
}

static void
restore(void *arg)
{
	Restoring *r = arg;
	const BfSourceShape *shape = r->plan->shape;
	Relation rel = table_open(r->relid, NoLock);
	HASHCTL how = {
		.keysize = offsetof(Copied, n), .entrysize = sizeof(Copied), .hcxt = CurrentMemoryContext};

	if (r->plan->key == NIL)
	{
		r->text = bifang_row_text_new(shape, rel);
		r->copied =
			hash_create("bifang copied rows", 64, &how, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
		bifang_each_row(RelationGetRelid(rel), RelationGetDescr(rel), GetLatestSnapshot(),
						bifang_bounds_sql(r->plan->kept, shape, r->relid), count_copied, r);
	}
	r->writer = bifang_row_writer_begin(rel, &bifang_mirror_writes, r->how);
	if (r->how == BIFANG_WRITING_COPY)
		bifang_row_writer_allow_load(r->writer, 0);
	bifang_read_rows(r->run, shape, r->rows, rel, put_row, r);
	bifang_row_writer_end(r->writer);
	table_close(rel, NoLock);
}

void
bifang_kept_rows_restore(const BifangRun *r, BifangInbox *rows, const BifangPlan *p, Oid target,
						 Oid relid)
{
	Restoring restoring = {r, rows, p, relid, BIFANG_WRITING_COPY};
	ErrorData *error = rows != NULL ? bifang_attempt(restore, &restoring) : NULL;

	if (error != NULL && error->sqlerrcode == ERRCODE_UNIQUE_VIOLATION)
	{
		/* The source has not checked the kept rows against a new key, or a key of another type. */
		if (p->needs_empty)
			bifang_fault_note(target, "loses kept rows with equal keys");
		restoring.how = BIFANG_WRITING_MISSING;
		error = bifang_attempt(restore, &restoring);
	}
	if (rows != NULL)
		bifang_inbox_clear(rows);
	if (error == NULL)
		return;
	error->hint =
		pstrdup("The row is of a dropped partition. Copy those rows out of the mirror, and "
				"set its option dropped_partitions to 'delete'.");
	ReThrowError(error);
}
