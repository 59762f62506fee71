/*
 * pg/ingest/capture/registry.c: see registry.h.
 */
#include "pg/ingest/capture/registry.h"

#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "foreign/foreign.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/pg_lsn.h"
#include "utils/rel.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/ingest/capture/held.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/capture/slot.h"
#include "pg/ingest/capture/state.h"
#include "pg/catalog/rows/rows.h"
#include "pg/ingest/hooks.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* ---- rows ---- */

#define SET(member) offsetof(BifangMirrorSet, member)
static const Size set_offsets[] = {SET(schema),
								   SET(owner),
								   SET(asked.source_schema),
								   SET(asked.server),
								   SET(asked.source_server),
								   SET(asked.publication),
								   SET(asked.exclude),
								   SET(asked.options),
								   SET(asked.replaces),
								   SET(holder),
								   SET(slot),
								   SET(history),
								   SET(slot_start),
								   SET(applied_lsn),
								   SET(applied_at),
								   SET(digest),
								   SET(report.status),
								   SET(report.lag_bytes),
								   SET(report.wal_bytes),
								   SET(error),
								   SET(rules),
								   SET(server_name),
								   SET(source_server_name),
								   SET(slot_created_at)};
static const BifangFields set_fields = {"schema_mirror", sizeof(BifangMirrorSet),
										SET(row),		 lengthof(set_offsets),
										set_offsets,	 .n_new = 1};

#define MIRROR(member) offsetof(BifangMirror, member)
static const Size mirror_offsets[] = {MIRROR(schema),
									  MIRROR(target),
									  MIRROR(name),
									  MIRROR(source),
									  MIRROR(state),
									  MIRROR(leaves),
									  MIRROR(has.stored),
									  MIRROR(has.targets),
									  MIRROR(has.by_names),
									  MIRROR(has.left_out),
									  MIRROR(has.kept),
									  MIRROR(has.pending),
									  MIRROR(has.copied_under),
									  MIRROR(has.copied),
									  MIRROR(applied_lsn),
									  MIRROR(applied_at),
									  MIRROR(held_bytes),
									  MIRROR(copy_bytes),
									  MIRROR(trouble.failures),
									  MIRROR(trouble.retry_at),
									  MIRROR(trouble.error),
									  MIRROR(has.fields),
									  MIRROR(entries),
									  MIRROR(copy_began),
									  MIRROR(restarts),
									  MIRROR(seen),
									  MIRROR(partitions),
									  MIRROR(former_names),
									  MIRROR(acknowledged),
									  MIRROR(check.verified_at),
									  MIRROR(check.checked_at),
									  MIRROR(check.rests_until),
									  MIRROR(check.shape),
									  MIRROR(check.snapshot),
									  MIRROR(check.sequence),
									  MIRROR(check.differences),
									  MIRROR(check.probation),
									  MIRROR(check.missing),
									  MIRROR(faults),
									  MIRROR(stale_views),
									  MIRROR(has.is_incomplete),
									  MIRROR(trouble.is_lasting),
									  MIRROR(ahead),
									  MIRROR(changed_lsn)};
static const BifangFields mirror_fields = {"schema_mirror_table", sizeof(BifangMirror),
										   MIRROR(row),			  lengthof(mirror_offsets),
										   mirror_offsets,		  .n_new = 6};

enum
{
	COLUMN_SCHEMA = 1,
	COLUMN_TARGET,
	COLUMN_CHANGED_LSN = 44
};

List *
bifang_schema_sets(void)
{
	return bifang_fields_read(&set_fields, NULL, InvalidAttrNumber, InvalidOid, NULL);
}

List *
bifang_schema_sets_seen(Snapshot snap)
{
	return bifang_fields_list(&set_fields, &(BifangLookup){.snap = snap});
}

List *
bifang_mirrors_of_schema(Oid schema)
{
	return bifang_fields_read(&mirror_fields, NULL, COLUMN_SCHEMA, schema, NULL);
}

/* Followers ask in each round, so the rows are not converted. Until the extension is
 * updated, the table lacks the column. */
List *
bifang_schemas_changed(XLogRecPtr after, XLogRecPtr until)
{
	List *schemas = NIL;
	BifangCursor c;

	Assert(mirror_offsets[COLUMN_CHANGED_LSN - 1] == MIRROR(changed_lsn));
	bifang_cursor_open(&c, &mirror_fields, &(BifangLookup){0});
	while (RelationGetNumberOfAttributes(c.rel) >= COLUMN_CHANGED_LSN &&
		   bifang_cursor_next(&c, NULL))
	{
		const Datum value = bifang_cursor_value(&c, COLUMN_CHANGED_LSN);

		if (value != 0 && DatumGetLSN(value) > after && DatumGetLSN(value) <= until)
			schemas = list_append_unique_oid(
				schemas, get_namespace_oid(
							 NameStr(*DatumGetName(bifang_cursor_value(&c, COLUMN_SCHEMA))), true));
	}
	bifang_cursor_close(&c);
	return schemas;
}

List *
bifang_mirrored_schemas(void)
{
	List *schemas = NIL;

	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
		schemas = lappend_oid(schemas, set->schema);
	return schemas;
}

static int
by_name(const ListCell *a, const ListCell *b)
{
	return strcmp(((const BifangMirror *) lfirst(a))->name,
				  ((const BifangMirror *) lfirst(b))->name);
}

BifangMirrorSet *
bifang_set_of_schema(Oid schema)
{
	bool is_own = false;
	const List *rows = bifang_fields_read(&set_fields, NULL, COLUMN_SCHEMA, schema, &is_own);
	BifangMirrorSet *set = rows != NIL ? linitial(rows) : NULL;

	if (set == NULL)
		return NULL;
	set->is_committed = !is_own;
	set->mirrors = bifang_mirrors_of_schema(schema);
	list_sort(set->mirrors, by_name);
	return set;
}

static BifangMirror *
mirror_in_schema(Oid target)
{
	const List *rows = bifang_fields_read(&mirror_fields, "schema_mirror_table_target_idx",
										  COLUMN_TARGET, target, NULL);

	return rows != NIL && OidIsValid(target) ? linitial(rows) : NULL;
}

Oid
bifang_schema_of_mirror(Oid target)
{
	const BifangMirror *m = mirror_in_schema(target);

	return m != NULL ? m->schema : InvalidOid;
}

BifangMirror *
bifang_mirror_of(Oid target)
{
	BifangMirror *m = mirror_in_schema(target);
	const BifangMirrorSet *single = m == NULL ? bifang_single_of(target) : NULL;

	return single != NULL ? linitial(single->mirrors) : m;
}

BifangMirror *
bifang_mirror_seen(Oid target, Snapshot snap)
{
	const List *rows = bifang_fields_list(
		&mirror_fields,
		&(BifangLookup){"schema_mirror_table_target_idx", {BIFANG_IS_OID(target)}, snap});

	return rows != NIL ? linitial(rows) : bifang_single_seen(target, snap);
}

BifangMirrorSet *
bifang_set_lock_of_mirror(Oid target)
{
	const Oid schema = bifang_schema_of_mirror(target);
	BifangMirrorSet *set;

	(void) bifang_set_lock(OidIsValid(schema) ? schema : target, BIFANG_SET_STREAM, true);
	set = OidIsValid(schema) ? bifang_set_of_schema(schema) : bifang_single_of(target);
	return set != NULL && bifang_set_mirror(set, target) != NULL ? set : NULL;
}

static const char *
name_of_server(Oid serverid)
{
	const ForeignServer *server = GetForeignServerExtended(serverid, FSV_MISSING_OK);

	return server != NULL ? server->servername : NULL;
}

void
bifang_set_store(BifangMirrorSet *set)
{
	if (!bifang_set_rules(set)->follows_schema)
	{
		bifang_single_store(set);
		return;
	}
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		if (m->is_removed)
		{
			bifang_held_forget(m);
			bifang_fields_delete(&mirror_fields, m);
		}
		else if (m->is_changed)
			bifang_fields_write(&mirror_fields, m);
	}
	if (bifang_set_lease_name(set, bifang_catalog_origin()) != NULL)
	{
		set->server_name = name_of_server(set->asked.server);
		set->source_server_name = name_of_server(set->asked.source_server);
	}
	bifang_fields_write(&set_fields, set);
}

void
bifang_set_rename(const BifangMirrorSet *set, const char *schema)
{
	bifang_foreach (BifangMirror, m, set->mirrors)
		bifang_fields_write_in(&mirror_fields, m, schema);
	bifang_fields_write_in(&set_fields, set, schema);
}

void
bifang_set_delete(BifangMirrorSet *set)
{
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		bifang_held_forget(m);
		bifang_fields_delete(&mirror_fields, m);
	}
	bifang_fields_delete(&set_fields, set);
	if (bifang_set_is_local(set) && set->history != NULL)
		bifang_slot_drop_at_commit(set->slot);
}

bool
bifang_mirror_outdate(Oid target)
{
	const Oid schema = bifang_schema_of_mirror(target);
	BifangMirrorSet *set =
		OidIsValid(schema) ? bifang_set_of_schema(schema) : bifang_single_of(target);
	BifangMirror *m = set != NULL ? bifang_set_mirror(set, target) : NULL;

	if (m == NULL || !(bifang_mirror_takes_changes(m) || bifang_mirror_lacks_rows(m)))
		return false;
	bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	m->has.is_incomplete = true;
	set->caught_up = false;
	if (OidIsValid(schema))
		bifang_fields_write(&mirror_fields, m);
	else
		bifang_single_store(set);
	return true;
}

/* ---- cleaning up ---- */

static bool
is_whole(const BifangMirror *m)
{
	return get_rel_name(m->source) != NULL && get_rel_name(m->target) != NULL;
}

static void
end_single(const BifangMirrorSet *set, Oid dropped)
{
	const BifangMirror *m = linitial(set->mirrors);

	/* A restore shows no notices, and creates the table again as if nothing had happened. */
	if (bifang_dump_form() == BIFANG_DUMP_DROP && is_whole(m))
		ereport(WARNING,
				(errmsg("\"%s\" no longer mirrors table \"%s\"", get_rel_name(m->target),
						get_rel_name(m->source)),
				 errhint("After the restore, call bifang.create_mirror() with replace => true.")));
	else if (m->source == dropped && get_rel_name(m->target) != NULL)
		ereport(NOTICE, (errmsg("\"%s\" no longer mirrors table \"%s\"", get_rel_name(m->target),
								get_rel_name(dropped)),
						 errdetail("It keeps the rows of its last ingest.")));
	bifang_single_drop(set);
}

void
bifang_capture_follow_drop(Oid relid)
{
	char kind = get_rel_relkind(relid);

	/* The TOAST table of bifang.mirror is dropped before it, so the rows cannot always be read. */
	if (kind != RELKIND_RELATION && kind != RELKIND_PARTITIONED_TABLE &&
		kind != RELKIND_FOREIGN_TABLE)
		return;
	if (relid == bifang_rows_find("mirror"))
	{
		bifang_foreach (char, name, bifang_slot_names())
			bifang_slot_drop_at_commit(name);
		return;
	}
	bifang_foreach (BifangMirrorSet, set, bifang_singles())
	{
		const BifangMirror *m = linitial(set->mirrors);

		if (m->source == relid && bifang_single_follow_name(set))
			bifang_single_store(set);
		else if (m->source == relid || m->target == relid)
			end_single(set, relid);
	}
}

/* Returns whether there are leftovers. */
static bool
find_leftovers(bool drop)
{
	List *slots = bifang_slot_names();
	bool found = false;

	bifang_foreach (const BifangMirrorSet, set, list_concat(bifang_singles(), bifang_schema_sets()))
	{
		const bool has_ended =
			!bifang_set_rules(set)->follows_schema && !is_whole(linitial(set->mirrors));
		ListCell *slot;

		foreach (slot, slots)
			if (strcmp(lfirst(slot), set->slot) == 0)
				slots = foreach_delete_current(slots, slot);
		found |= has_ended;
		if (drop && has_ended)
			bifang_single_drop(set);
	}
	bifang_foreach (const char, name, drop ? slots : NIL)
	{
		ereport(LOG,
				(errmsg("dropping replication slot \"%s\", which belongs to no mirror", name)));
		bifang_slot_drop_at_commit(name);
	}
	return found || slots != NIL;
}

/* A slot becomes persistent while its creator holds a lock that conflicts with this one. */
void
bifang_capture_sweep(void)
{
	Oid relid = bifang_rows_find("mirror");

	if (!OidIsValid(relid) || !find_leftovers(false) ||
		!ConditionalLockRelationOid(relid, ShareRowExclusiveLock))
		return;
	(void) find_leftovers(true);
	UnlockRelationOid(relid, ShareRowExclusiveLock);
}
