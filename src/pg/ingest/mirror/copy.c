/*
 * pg/ingest/mirror/copy.c: see copy.h.
 */
#include "pg/ingest/mirror/copy.h"

#include "access/table.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/dml/apply/writer.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/partitions.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"

/* By this guess, a copy that is left to the copier is a direct load from its first row. */
#define ROW_BYTES 256

/* A table that needs one copy after another gets a fifth of the time. */
#define COPY_PAUSES 4

/* ---- what is copied ---- */

static bool
is_whole(const BifangCopy *c)
{
	return c->mirror->has.pending == NIL;
}

static void
check_published(const BifangCopy *c, const BfSourceLeaf *leaf)
{
	const char *why = "it is not in the publication";
	bool is_locked;

	if (bifang_set_is_local(c->run->set) || leaf->published != NULL)
		return;
	bifang_foreach_node (DefElem, option, c->run->unpublished)
		if (atooid(option->defname) == leaf->relid)
			why = defGetString(option);
	is_locked = strstr(why, "lock") != NULL;
	ereport(
		ERROR,
		(errcode(is_locked ? ERRCODE_LOCK_NOT_AVAILABLE : ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
		 errmsg("the source does not send the changes of table %s: %s", leaf->name, why),
		 is_locked
			 ? errhint("The mirror tries again, and never makes the application wait. A table "
					   "without a key needs a moment without other transactions; "
					   "give it a key, or REPLICA IDENTITY FULL.")
			 : errhint("Give the table a key, or exclude it. To put it into a publication, the "
					   "user must own it.")));
}

/* The changes of another leaf may have been read past. */
BfSourceShape *
bifang_copy_check(BifangCopy *c)
{
	BfSourceShape *shape = c->json != NULL ? bifang_shape_parse(c->json) : NULL;

	if (shape == NULL)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("the source of a mirror was dropped before it was copied")));
	bifang_shape_check(shape);
	if (!equal(bifang_shape_leaf_oids(shape), c->mirror->leaves) ||
		(c->mirror->name != NULL && strcmp(c->mirror->name, shape->name) != 0) ||
		bifang_writers_left(c->run, c->mirror, shape) != NIL)
		bifang_upstream_refuse_changed(shape);
	c->leaves = is_whole(c) ? c->mirror->leaves : c->mirror->has.pending;
	bifang_foreach_oid (leaf, c->leaves)
		check_published(c, bf_shape_leaf(shape, leaf));
	return shape;
}

/* Only a round may rename a label, because the rows of other mirrors must get it too. */
void
bifang_copy_provide_types(const BifangCopy *c, BifangMirror *m)
{
	if (bifang_types_provide(c->run->set, m, c->json) && c->run->runner == BIFANG_RUNNER_COPIER)
		bifang_upstream_refuse_changed(bifang_shape_parse(c->json));
}

void
bifang_copy_measure(void *copy)
{
	BifangCopy *c = copy;
	const BfSourceShape *shape = bifang_copy_check(c);

	bifang_copy_provide_types(c, c->mirror);
	/* An enum's copy may stand for another enum now, which the idle mirrors must learn. */
	if (bifang_types_may_change(c->run->set, shape))
		c->run->set->digest = NULL;
	c->bytes = 0;
	bifang_foreach_oid (leaf, c->leaves)
	{
		BifangPageRange f = {.shape = shape, .leaf = bf_shape_leaf(shape, leaf)};

		bifang_read_pages(c->run, &f);
		c->bytes += f.leaf_bytes;
	}
}

/* ---- the foreign table ---- */

/* The source has the rows too, so a copy need not be in the WAL unless somebody asks for that. */
static List *
options_of_new(const BifangMirrorSet *set)
{
	List *options = bifang_set_options(set);
	const List *chosen = list_concat_copy(options, GetForeignServer(set->asked.server)->options);

	if (bifang_option_in(options, "managed") == NULL)
		options = lappend(options, bifang_option_change("managed", "true"));
	if (bifang_option_in(chosen, "direct_load") == NULL &&
		bifang_option_in(chosen, "log_storage") == NULL)
		options = lappend(options, bifang_option_change("direct_load", "true"));
	return lappend(options, bifang_option_change("read_only", "true"));
}

/* A foreign table that is not managed is bound to any lake table of its name. */
static void
check_unused(Oid relid)
{
	const char *hint = "Drop that lake table with bifang.drop_table(), or give the mirrors the "
					   "option managed.";

	bifang_relation_check_writer(relid, "mirror into");
	if (bifang_capture_execute(
			psprintf("SELECT FROM ONLY %s LIMIT 1", bifang_qualified_name(relid))) > 0)
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("a lake table %s already exists, and has rows",
							   bifang_qualified_name(relid)),
						errhint("%s", hint)));
}

void
bifang_copy_create_table(BifangCopy *c)
{
	BifangMirror *m = c->mirror;
	const BifangMirrorSet *set = c->run->set;
	const Oid other = get_relname_relid(m->name, set->schema);

	if (OidIsValid(other))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("relation %s already exists", bifang_qualified_name(other)),
						errhint("Drop or rename it. To replace the rows of a lake table, call "
								"bifang.mirror_schema() with replace => true.")));
	c->plan = bifang_plan(set, m, c->json);
	c->target =
		bifang_target_create(c->plan, set->schema, m->name, set->asked.server, options_of_new(set));
	if (bifang_option_in(bifang_set_options(set), "managed") != NULL)
		check_unused(c->target);
}

/* Other engines must never see the old rows under new fields. Returns the table to write. */
static Oid
replace_definition(BifangCopy *c)
{
	Relation rel = table_open(c->target, NoLock);

	bifang_delete_all_rows(rel, &bifang_mirror_writes);
	table_close(rel, NoLock);
	if (c->plan->needs_empty)
		bifang_flush_own_rows(c->target);
	if (c->plan->alters && c->bytes > BIFANG_SMALL_COPY_BYTES &&
		bifang_shadow_is_possible(c->target, bifang_set_rules(c->run->set)->keeps_definition))
		return c->shadow = bifang_shadow_begin(c->plan, c->target);
	bifang_target_alter(c->run, c->plan, c->target);
	return c->target;
}

/* ---- copying ---- */

static void
put_row(void *writer, TupleTableSlot *row)
{
	bifang_row_writer_put(writer, row);
}

void
bifang_copy_write(BifangCopy *c, const BfSourceShape *shape, Oid relid, BifangSourceCursor *at,
				  BifangWriting how)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang copy");
	Relation rel = table_open(relid, RowExclusiveLock);
	BifangRowWriter *w = bifang_row_writer_begin(rel, &bifang_mirror_writes, how);

	if (how == BIFANG_WRITING_COPY)
		bifang_row_writer_allow_load(w, at->age.is_recent ? 0 : (double) c->bytes / ROW_BYTES);
	bifang_progress_phase(BIFANG_PHASE_SOURCE);
	bifang_progress_total(0, c->bytes);
	bifang_progress_add(0, at->bytes);
	if (c->staged != NULL)
		bifang_staging_read(c->staged, shape, rel, put_row, w);
	else
		c->rows = bifang_read_source(c->run, shape, at, rel, put_row, w);
	bifang_row_writer_end(w);
	table_close(rel, NoLock);
	bifang_scratch_end(scratch);
}

static void
write_rows(BifangCopy *c, Oid relid, BifangWriting how)
{
	bifang_copy_write(c, c->plan->shape, relid, &(BifangSourceCursor){c->leaves}, how);
}

static void
copy_all(BifangCopy *c, BifangMirror *m)
{
	BifangInbox *kept = bifang_kept_rows_take(m, c->plan);
	const Oid written = replace_definition(c);

	write_rows(c, written, BIFANG_WRITING_COPY);
	bifang_kept_rows_restore(c->run, kept, c->plan, c->target, written);
	if (c->plan->needs_empty)
		bifang_flush_own_rows(written);
}

/* Partitions whose changes are routed (follow.c) may have waited with their old rows. */
static void
delete_old_rows(const BifangCopy *c)
{
	const char *condition = bifang_bounds_of_some(c->plan->shape, c->leaves, c->target);

	if (condition == NULL)
		bifang_upstream_refuse_changed(c->plan->shape);
	bifang_bounds_delete(condition, c->plan->shape, c->target);
}

/* Their rows may have the keys of kept rows. */
static void
copy_partitions(BifangCopy *c, BifangMirror *m)
{
	const BfSourceShape *shape = c->plan->shape;

	if (c->plan->alters || c->plan->needs_copy || c->plan->name != NULL ||
		!bf_shape_follows(bifang_mirror_shape(m), shape, bifang_source_ids(c->leaves)) ||
		bifang_mirror_shape(m)->natts != shape->natts ||
		bifang_mirror_shape(m)->n_columns != shape->n_columns)
		bifang_upstream_refuse_changed(shape);
	bifang_target_alter(c->run, c->plan, c->target);
	if (shape->via_root && m->has.kept == NULL)
		delete_old_rows(c);
	bifang_foreach_oid (leaf, c->leaves)
		bifang_kept_rows_admit(c->plan, c->target, leaf);
	write_rows(c, c->target,
			   m->has.kept != NULL && c->plan->key != NIL ? BIFANG_WRITING_CHANGES
														  : BIFANG_WRITING_COPY);
}

static void
warn_of_omissions(void *copy)
{
	const BifangCopy *c = copy;
	const BfSourceShape *shape = c->plan->shape;

	for (const BfSourceColumn *at = shape->columns; at < shape->columns + shape->n_columns; at++)
		if (c->mirror->has.stored == 0 && at->target > 0)
			bifang_types_warn(c->run->set, at);
		else if (c->mirror->has.stored == 0 &&
				 bifang_column_is_marked_excluded(c->mirror, at->attnum) &&
				 !bifang_is_excluded(c->run->set, c->mirror->name, at->name) &&
				 !list_member(c->plan->left_out, makeString(pstrdup(at->name))))
			bifang_exclude_warn(c->target, at);
}

static void
make_new_mirror(BifangCopy *c)
{
	if (c->staged != NULL && bifang_staging_becomes_mirror(c->run->set, c->mirror))
	{
		c->plan = bifang_staging_release(c->run, c->staged, c->mirror);
		c->target = c->staged->table;
		return;
	}
	bifang_copy_create_table(c);
	write_rows(c, c->target, BIFANG_WRITING_COPY);
}

void
bifang_copy_rows(void *copy)
{
	BifangCopy *c = copy;
	BifangMirror m = *c->mirror;
	BifangIdentitySwitch before;

	c->began = GetCurrentTimestamp();
	bifang_progress_begin(BIFANG_COMMAND_INGEST, m.target);
	c->target = m.target;
	if (!OidIsValid(c->target))
	{
		make_new_mirror(c);
		return;
	}
	bifang_target_lock(c->run, list_make1_oid(c->target), RowExclusiveLock);
	before = bifang_become_owner(c->target);
	bifang_kept_rows_choose(&m);
	c->plan = bifang_plan(c->run->set, &m, c->json);
	if (is_whole(c))
		copy_all(c, &m);
	else
		copy_partitions(c, &m);
	bifang_become_again(before);
}

void
bifang_copy_finish(void *copy)
{
	BifangCopy *c = copy;
	const BifangIdentitySwitch before = bifang_become_owner(c->target);

	if (OidIsValid(c->shadow))
		bifang_shadow_end(c->run, c->plan, c->target, c->shadow);
	bifang_target_find_fields(c->plan, c->target);
	bifang_become_again(before);
	bifang_mirror_work(c->run, c->target, warn_of_omissions, c);
	if (bifang_set_rules(c->run->set)->reports_mirrors)
		bifang_progress_end();
}

void
bifang_copy_record(const BifangCopy *c, const BifangMirrorSet *set, BifangMirror *m)
{
	const TimestampTz now = GetCurrentTimestamp();

	if (!OidIsValid(m->target))
		m->ahead = lappend_oid(m->ahead, c->target);
	m->target = c->target;
	m->has_new_rows = true;
	m->has.is_incomplete &= m->has.pending != NIL;
	bifang_mirror_set_state(set, m, BIFANG_MIRROR_WAITING);
	bifang_writers_note_types(c->run, m, c->plan->shape);
	bifang_alerts_note_renames(m, c->plan->shape);
	if (m->check.differences > 0 && m->has.pending == NIL)
	{
		m->check.differences = 0;
		m->check.shape = 0;
	}
	bifang_mirror_set_shape(m, c->plan->shape);
	m->has.left_out = list_union(c->plan->left_out, m->has.left_out);
	m->has.kept = c->plan->kept;
	m->has.fields = c->plan->fields;
	m->has.pending = NIL;
	m->has.copied_under = c->snapshot;
	m->has.copied = c->leaves;
	m->trouble = (BifangFailures){.retry_at = now + COPY_PAUSES * (now - c->began)};
	bifang_alerts_forget_ended(m);
	m->n_copies++;
	m->restarts = 0;
	m->is_changed = true;
	c->run->rows += c->rows;
}
