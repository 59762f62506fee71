/*
 * pg/ingest/mirror/members.c: the mirrors of a schema follow the tables that it has.
 *
 * A mirror stands for a name. If another table takes that name, the mirror copies that one, so its
 * views and privileges stay. If its table gets a name that no mirror has, the mirror is renamed.
 *
 * What is left out goes with the table: through a rename, and into a partition that is detached.
 */
#include "pg/ingest/mirror/internal.h"

#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

#include "pg/catalog/feeds.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/sql.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/table/table.h"

typedef struct NameEntry
{
	NameData name;
	BifangMirror *mirror;			/* NULL: there is none */
	const BifangSourceTable *table; /* likewise */
} NameEntry;

typedef struct Members
{
	BifangMirrorSet *set;
	const BifangSourceTables *tables;
	HTAB *names;
} Members;

static NameEntry *
entry_of(const Members *x, const char *name)
{
	bool found;
	NameEntry *n = hash_search(x->names, name, HASH_ENTER, &found);

	if (!found)
	{
		n->mirror = NULL;
		n->table = NULL;
	}
	return n;
}

/* How much the mirror knows of the table; 0: nothing. A table that has just got an excluded name
 * has two mirrors. After a restore, the OID of a source that is gone may be another table's. */
static int
closeness(const BifangMirror *m, Oid relid)
{
	if (m->state == BIFANG_MIRROR_DROPPED)
		return m->source == relid && !m->has.by_names ? 1 : 0;
	if (m->source == relid)
		return m->state == BIFANG_MIRROR_LEFT_OUT ? 4 : 3;
	return list_member_oid(m->leaves, relid) || list_member_oid(m->partitions, relid) ? 2 : 0;
}

/* The mirror of the table, or else of one whose partition it was. */
static BifangMirror *
former_mirror(const BifangMirrorSet *set, Oid relid)
{
	BifangMirror *found = NULL;

	bifang_foreach (BifangMirror, m, set->mirrors)
		if (!m->is_removed && closeness(m, relid) > (found != NULL ? closeness(found, relid) : 0))
			found = m;
	return found;
}

static BifangMirror *
new_mirror(const BifangMirrorSet *set, const char *name)
{
	return BIFANG_NEW(BifangMirror, .schema = set->schema, .name = pstrdup(name),
					  .state = BIFANG_MIRROR_OUTDATED, .copy_bytes = -1, .is_changed = true);
}

/* The mirror gets the former one's source, for which take_table() reads the marks. */
static BifangMirror *
inherit(BifangMirror *m, BifangMirror *former)
{
	if (former == NULL)
		return m;
	if (former->state == BIFANG_MIRROR_LEFT_OUT)
		m->state = BIFANG_MIRROR_LEFT_OUT;
	m->has.left_out = list_union(bifang_exclude_left_out(m), bifang_exclude_left_out(former));
	m->source = former->source;
	m->seen = copyObject(former->seen);
	return m;
}

static bool
may_rename(const Members *x, BifangMirror *m, const BifangSourceTable *t)
{
	return m != NULL && m->source == t->relid && m->state != BIFANG_MIRROR_DROPPED &&
		   !bf_shape_oid_is_reused(bifang_mirror_shape(m), bifang_shape_parse(t->json),
								   m->has.by_names) &&
		   entry_of(x, m->name)->table == NULL &&
		   (m->state == BIFANG_MIRROR_LEFT_OUT || !bifang_is_excluded(x->set, t->name, NULL));
}

static void
warn_of_values(void *name)
{
	ereport(WARNING, (errmsg("a mirror gets excluded values of table \"%s\"", (char *) name),
					  errhint("Exclude the root or the name that it has now, or their column.")));
}

/* A table may have taken the mirror's name, or become a partition. Its exclusions count only for
 * the columns that the mirror lacks, because kept rows may have the only copy of the others. */
static void
take_exclusions(BifangMirrorSet *set, BifangMirror *m, const BfSourceShape *now)
{
	const List *known = m->source == now->relid ? m->partitions : NIL;
	const List *tables = list_append_unique_oid(bifang_shape_leaf_oids(now), now->relid);

	bifang_foreach_oid (relid, list_difference_oid(tables, known))
	{
		BifangMirror *former = former_mirror(set, relid);
		List *names = former != NULL && former != m ? bifang_exclude_left_out(former) : NIL;
		bool shows = former != NULL && former->state == BIFANG_MIRROR_LEFT_OUT;

		m->has.left_out = list_concat_unique(m->has.left_out, names);
		bifang_foreach (String, name, names)
			shows |= get_attnum(m->target, strVal(name)) > 0;
		if (shows && former->source != m->source && m->state != BIFANG_MIRROR_LEFT_OUT &&
			!bifang_is_excluded(set, m->name, NULL))
			(void) bifang_mirror_attempt(&(BifangRun){.set = set}, m->target, warn_of_values,
										 pstrdup(former->name));
	}
}

/* A table that is left out may have no shape that tells its cluster. Leaving out is the safe guess.
 */
static void
warn_of_inherited_exclusion(const BifangMirrorSet *set, const BifangMirror *former,
							const BifangSourceTable *t)
{
	if (former->state == BIFANG_MIRROR_LEFT_OUT && former->has.by_names &&
		!bifang_is_excluded(set, t->name, NULL))
		ereport(
			WARNING,
			(errmsg("table \"%s\" is left out, because it has an OID of the excluded table \"%s\"",
					t->name, former->name),
			 errhint("After a restore it can be another table. To mirror it, call "
					 "bifang.mirror_schema() with the argument admit.")));
}

/* No mirror loses a source here that another table may look for. A table that has been a partition
 * may come back to its dropped mirror. Returns the new mirrors. */
static List *
name_tables(const Members *x, bool is_same)
{
	List *added = NIL;

	bifang_foreach (const BifangSourceTable, t, x->tables->all)
	{
		NameEntry *n = entry_of(x, t->name);
		const bool is_own = n->mirror != NULL && n->mirror->source == t->relid;
		BifangMirror *former = !is_own || n->mirror->state == BIFANG_MIRROR_DROPPED
								   ? former_mirror(x->set, t->relid)
								   : NULL;

		if (n->mirror == NULL && former != NULL)
			warn_of_inherited_exclusion(x->set, former, t);
		if (is_own && former != NULL && former->source != t->relid)
			(void) inherit(n->mirror, former);
		else if (n->mirror == NULL && may_rename(x, former, t))
		{
			former->name = pstrdup(t->name);
			former->is_changed = true;
			n->mirror = former;
		}
		else if (n->mirror == NULL)
			added = lappend(added, n->mirror = inherit(new_mirror(x->set, t->name), former));
		if (!is_same || !is_own)
			take_exclusions(x->set, n->mirror, bifang_shape_parse(t->json));
	}
	return added;
}

static void
note_table(const BifangMirrorSet *set, BifangMirror *m, const BfSourceShape *shape)
{
	List *partitions = bifang_shape_leaf_oids(shape);

	for (int i = 0; i < shape->branches.n; i++)
		partitions = lappend_oid(partitions, shape->branches.all[i]);
	m->is_changed |= !equal(partitions, m->partitions);
	m->partitions = partitions;
	bifang_exclude_note(set, m, shape);
	if (bf_shape_leaf(shape, shape->relid) != NULL ||
		(m->seen == NIL && m->state != BIFANG_MIRROR_LEFT_OUT &&
		 !bifang_is_excluded(set, shape->name, NULL)))
		return;
	/* The last changes of a table that was attached may have what stays out. */
	bifang_foreach (BifangMirror, other, set->mirrors)
		if (other != m && other->source != shape->relid && bifang_mirror_takes_changes(other) &&
			list_member_oid(partitions, other->source))
			bifang_mirror_set_state(set, other, BIFANG_MIRROR_OUTDATED);
}

static void
take_table(const BifangMirrorSet *set, BifangMirror *m, const BifangSourceTable *t, bool is_same)
{
	if (!is_same || m->source != t->relid)
		note_table(set, m, bifang_shape_parse(t->json));
	if (m->state == BIFANG_MIRROR_COPYING)
		return;
	if (bifang_is_excluded(set, t->name, NULL))
		bifang_mirror_set_state(set, m, BIFANG_MIRROR_LEFT_OUT);
	if (m->state != BIFANG_MIRROR_LEFT_OUT &&
		(m->source != t->relid || m->state == BIFANG_MIRROR_DROPPED))
	{
		bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
		m->trouble = (BifangFailures){0};
	}
	m->is_changed |= m->source != t->relid;
	m->source = t->relid;
	if (!bifang_mirror_takes_changes(m))
	{
		List *leaves = bifang_shape_leaf_oids(bifang_shape_parse(t->json));

		m->is_changed |= !equal(leaves, m->leaves);
		m->leaves = leaves;
	}
}

static void
drop_target(void *arg)
{
	bifang_capture_set("lock_timeout", "100ms");
	(void) bifang_capture_execute(psprintf(
		"DROP FOREIGN TABLE %s", bifang_qualified_name(((const BifangMirror *) arg)->target)));
}

/* The other mirror whose name its table has taken, or NULL. */
static const BifangMirror *
heir_of(const Members *x, BifangMirror *m)
{
	Jsonb *json =
		m->state != BIFANG_MIRROR_DROPPED ? bifang_source_json(x->tables, m->source) : NULL;
	const BifangMirror *heir =
		json != NULL && !bf_shape_oid_is_reused(bifang_mirror_shape(m), bifang_shape_parse(json),
												m->has.by_names)
			? entry_of(x, bifang_shape_member(json, "name"))->mirror
			: NULL;

	return heir != m ? heir : NULL;
}

/* A mirror is dropped if its heir gets all its rows. An heir that is left out gets none, and the
 * table's last changes may be newer than its exclusion. */
static void
end_mirror(const Members *x, BifangMirror *m)
{
	const BifangMirror *heir = heir_of(x, m);
	const bool is_out = heir != NULL && (heir->state == BIFANG_MIRROR_LEFT_OUT ||
										 bifang_is_excluded(x->set, heir->name, NULL));

	if (m->is_removed)
		return;
	if (is_out && bifang_mirror_takes_changes(m))
		bifang_mirror_set_state(x->set, m, BIFANG_MIRROR_OUTDATED);
	if (!OidIsValid(m->target) ||
		(heir != NULL && !is_out && m->has.kept == NULL && bifang_attempt(drop_target, m) == NULL))
		m->is_removed = true;
	else
		m->ends = m->state != BIFANG_MIRROR_DROPPED;
}

void
bifang_members_reconcile(BifangMirrorSet *set, const BifangSourceTables *tables, bool is_same)
{
	HASHCTL how = {
		.keysize = NAMEDATALEN, .entrysize = sizeof(NameEntry), .hcxt = CurrentMemoryContext};
	const Members x = {
		set, tables,
		hash_create("bifang members", 64, &how, HASH_ELEM | HASH_STRINGS | HASH_CONTEXT)};

	bifang_foreach (const BifangSourceTable, table, tables->all)
		entry_of(&x, table->name)->table = table;
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		NameEntry *n = entry_of(&x, m->name);

		m->ends = false;
		if (!m->is_removed)
			n->mirror = m;
		/* Its copy would fail, and exclusions cannot wait for that. */
		if (n->table == NULL || n->table->relid != m->source)
			bifang_mirror_cancel_copy(set, m);
	}
	set->mirrors = list_concat(set->mirrors, name_tables(&x, is_same));
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		const NameEntry *n = entry_of(&x, m->name);

		if (n->table == NULL)
			end_mirror(&x, m);
		else if (n->mirror == m)
			take_table(set, m, n->table, is_same);
		else if (bifang_mirror_takes_changes(m))
			bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	}
	hash_destroy(x.names);
}

void
bifang_members_check_targets(BifangMirrorSet *set)
{
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		if (m->is_removed || !OidIsValid(m->target) ||
			get_rel_relkind(m->target) == RELKIND_FOREIGN_TABLE)
			continue;
		m->is_removed = m->state == BIFANG_MIRROR_DROPPED;
		if (m->state != BIFANG_MIRROR_LEFT_OUT)
			bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
		m->has = (BifangMirrorContents){.left_out = bifang_exclude_left_out(m)};
		m->target = InvalidOid;
		m->is_changed = true;
	}
}

/* A table's owner reads all its rows, and decides who else does. */
static void
check_new_reader(const BifangMirrorSet *set, Oid relid, Oid source)
{
	const Oid owner = bifang_relation_owner(relid);

	if (has_privs_of_role(owner, set->owner) ||
		(bifang_set_is_local(set) && pg_class_aclcheck(source, owner, ACL_SELECT) == ACLCHECK_OK &&
		 check_enable_rls(source, owner, true) != RLS_ENABLED))
		return;
	ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("cannot replace the rows of %s, which belongs to role \"%s\"",
						   bifang_qualified_name(relid), GetUserNameFromId(owner, false)),
					errdetail("That role would get the rows of the source."),
					errhint("Drop or rename the table, or make \"%s\" its owner.",
							GetUserNameFromId(set->owner, false))));
}

/* A new mirror gets its source from the next round, which knows what that table leaves out. */
void
bifang_members_take_over(BifangMirrorSet *set, const BifangSourceTable *t)
{
	const Oid relid = get_relname_relid(t->name, set->schema);
	BifangMirror *m = NULL;

	bifang_foreach (BifangMirror, mirror, set->mirrors)
		if (!mirror->is_removed && strcmp(mirror->name, t->name) == 0)
			m = mirror;
	if (!OidIsValid(relid) || !bifang_table_is_ours(relid) || bifang_is_mirror(relid) ||
		(m != NULL && (OidIsValid(m->target) || m->state == BIFANG_MIRROR_LEFT_OUT)))
		return;
	bifang_table_check_owner(relid);
	LockRelationOid(relid, RowExclusiveLock);
	check_new_reader(set, relid, t->relid);
	bifang_target_check_idle(relid);
	bifang_target_set_options(
		relid, lappend(bifang_set_options(set), bifang_option_change("read_only", "true")));
	if (m == NULL)
	{
		m = new_mirror(set, t->name);
		set->mirrors = lappend(set->mirrors, m);
	}
	bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	m->target = relid;
	m->has.is_incomplete = true;
	m->trouble = (BifangFailures){0};
	m->is_changed = true;
}
