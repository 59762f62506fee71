/*
 * pg/catalog/feeds.c: see feeds.h.
 */
#include "pg/catalog/feeds.h"

#include "access/table.h"
#include "catalog/pg_inherits.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"

#include "pg/catalog/point.h"
#include "pg/catalog/position.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/work/feed_statements.h"
#include "pg/server/cache.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* ---- tables ---- */

/* NULL: it is no table of ours, or gone. */
static BifangOptions *
options_of(Oid relid)
{
	BifangOptions *o;

	if (!bifang_table_is_ours(relid))
		return NULL;
	o = palloc(sizeof *o);
	bifang_options_get(relid, o);
	return o;
}

bool
bifang_is_feed(Oid relid)
{
	const BifangOptions *o = has_superclass(relid) ? options_of(relid) : NULL;

	return o != NULL && o->feeds_parent && o->format->cluster;
}

List *
bifang_feeds_of(Oid relid, bool wait)
{
	List *feeds = NIL;

	bifang_foreach_oid (child, find_inheritance_children(relid, wait ? AccessShareLock : NoLock))
	{
		BifangOptions *o =
			wait || ConditionalLockRelationOid(child, AccessShareLock) ? options_of(child) : NULL;

		if (o != NULL && o->feeds_parent && o->format->cluster)
			feeds = lappend(feeds, o);
	}
	return feeds;
}

List *
bifang_all_feeds_of(Oid relid, bool wait)
{
	List *feeds = bifang_feeds_of(relid, wait);

	bifang_foreach (const BifangFeedStatement, s, bifang_feed_statements_into(relid))
	{
		BifangOptions *o;

		if (wait)
			LockRelationOid(s->topic, AccessShareLock);
		o = wait || ConditionalLockRelationOid(s->topic, AccessShareLock) ? options_of(s->topic)
																		  : NULL;
		if (o != NULL && o->format->cluster && !o->feeds_parent)
			feeds = lappend(feeds, o);
	}
	return feeds;
}

static void
check_topic(const BifangOptions *feed, Oid target, const List *others)
{
	bifang_foreach (const BifangOptions, other, others)
		if (other->relid != feed->relid && strcmp(other->topic, feed->topic) == 0)
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_OBJECT),
							errmsg("\"%s\" and \"%s\" both feed \"%s\" from a topic called \"%s\"",
								   get_rel_name(feed->relid), get_rel_name(other->relid),
								   get_rel_name(target), feed->topic),
							errhint("Drop one of them.")));
}

void
bifang_feeds_check_topic(const BifangOptions *feed, Oid target)
{
	check_topic(feed, target, bifang_all_feeds_of(target, true));
}

void
bifang_feeds_check_parent(Oid relid)
{
	if (get_rel_relispartition(relid) && bifang_feeds_of(relid, true) != NIL)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("\"%s\" is a partition, which a topic cannot feed", get_rel_name(relid)),
				 errhint("Detach it. A table that INHERITS from another one can be fed.")));
}

void
bifang_feeds_check_rename(Oid relid, const char *column)
{
	bifang_foreach (const BifangOptions, options, bifang_feeds_of(relid, true))
	{
		Oid feed = options->relid;
		AttrNumber attnum = get_attnum(feed, column);
		BifangColumnOptions o;

		if (attnum <= 0)
			continue;
		bifang_column_options_get(feed, attnum, &o);
		if (o.column_name == NULL && o.member == NULL && o.key_member == NULL &&
			o.meta == BF_FACT_NONE)
			ereport(ERROR,
					(errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
					 errmsg("\"%s\" matches column \"%s\" to a record member by its name",
							get_rel_name(feed), column),
					 errhint("Set the column option \"column_name\" to the current name first.")));
	}
}

static void
check_columns(Oid relid)
{
	Relation rel = table_open(relid, NoLock);
	const TupleConstr *rules = RelationGetDescr(rel)->constr;

	if (rules != NULL && rules->has_generated_stored)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("\"%s\" has a generated column, which records of a topic lack",
							   RelationGetRelationName(rel)),
						errhint("Feed the table by a statement, with bifang.create_feed().")));
	table_close(rel, NoLock);
}

/* InvalidOid: it has none, or several. */
static Oid
only_parent(Oid relid)
{
	const List *parents = bifang_system_rows(InheritsRelationId, InheritsRelidSeqnoIndexId,
											 Anum_pg_inherits_inhrelid, relid);

	return list_length(parents) == 1 ? ((Form_pg_inherits) linitial(parents))->inhparent
									 : InvalidOid;
}

BifangOptions *
bifang_feed_parent(const BifangOptions *feed)
{
	Oid relid = only_parent(feed->relid);
	BifangOptions *parent;

	if (OidIsValid(relid))
		LockRelationOid(relid, AccessShareLock);
	parent = options_of(relid);
	if (parent == NULL || !bifang_options_own(parent))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("\"%s\" has no lake table to feed", get_rel_name(feed->relid)),
						errhint("With option feeds_parent it must inherit from exactly one table, "
								"a lake table of this database's catalog.")));
	bifang_feeds_check_parent(relid);
	check_columns(relid);
	check_topic(feed, relid, bifang_feeds_of(relid, true));
	return parent;
}

bool
bifang_may_be_feed(Oid relid)
{
	return (has_superclass(relid) && !get_rel_relispartition(relid)) ||
		   bifang_feed_statement(relid) != NULL;
}

Oid
bifang_feed_target_oid(const BifangOptions *feed)
{
	const BifangFeedStatement *s;

	if (!feed->format->cluster)
		return InvalidOid;
	if (feed->feeds_parent)
		return only_parent(feed->relid);
	s = bifang_feed_statement(feed->relid);
	return s != NULL ? s->target : InvalidOid;
}

BifangOptions *
bifang_feed_target(const BifangOptions *feed)
{
	Oid relid;

	if (feed->feeds_parent)
		return bifang_feed_parent(feed);
	relid = bifang_feed_target_oid(feed);
	if (OidIsValid(relid))
		LockRelationOid(relid, AccessShareLock);
	return options_of(relid);
}

bool
bifang_feed_mark(const BifangOptions *feed, Snapshot snap, BifangFeedMark *out)
{
	BifangOptions *parent = bifang_feed_target(feed);
	BifangFeedState state;
	BifangPoint point;

	if (parent == NULL)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("\"%s\" is no longer a feed", get_rel_name(feed->relid))));
	parent->local_only = true;
	Assert(feed->topic != NULL);
	bifang_point_open(CurrentMemoryContext, parent, snap, &point);
	state = bifang_feed_state(point.table_id, feed->topic, snap);
	*out = bifang_feed_mark_in(&state, point.table);
	return point.current && bifang_position_wanted(CurrentMemoryContext, parent, &point) == NULL;
}

bool
bifang_is_single_mirror(Oid relid)
{
	static const BifangFields singles = {"mirror"};
	const AttrNumber target = 1;

	return OidIsValid(relid) && bifang_fields_read(&singles, NULL, target, relid, NULL) != NIL;
}

bool
bifang_is_mirror(Oid relid)
{
	static const BifangFields in_schemas = {"schema_mirror_table"};
	const AttrNumber target = 2;

	return (OidIsValid(relid) && bifang_fields_read(&in_schemas, "schema_mirror_table_target_idx",
													target, relid, NULL) != NIL) ||
		   bifang_is_single_mirror(relid);
}

bool
bifang_is_staging_table(Oid relid)
{
	static const BifangFields copies = {"mirror_copy"};
	const AttrNumber staging = 1;

	return bifang_fields_read(&copies, NULL, staging, relid, NULL) != NIL;
}

/* ---- marks ---- */

char *
bifang_feed_property(const char *topic)
{
	return psprintf("bifang.topic.%s", bifang_to_utf8(topic));
}

BifangFeedPast
bifang_feed_past_copy(const BifangFeedPast *past)
{
	BifangFeedPast copy = *past;
	Size bytes = (Size) past->n_trust * sizeof *past->trust;

	if (bytes > 0)
		copy.trust = memcpy(palloc(bytes), past->trust, bytes);
	return copy;
}

BfEventTrust *
bifang_feed_trust(BifangFeedPast *past, int32 partition)
{
	Size bytes = (Size) (partition + 1) * sizeof *past->trust;

	if (partition >= past->n_trust)
		past->trust = past->n_trust > 0 ? repalloc(past->trust, bytes) : palloc(bytes);
	while (past->n_trust <= partition)
		past->trust[past->n_trust++] = (BfEventTrust){0};
	return &past->trust[partition];
}

char *
bifang_feed_mark_text(const BifangFeedMark *mark)
{
	return mark->n == 0 ? NULL : BIFANG_TEXT(bf_ingest_offsets_write, mark);
}

BifangFeedMark
bifang_feed_mark_parse(const char *text, const char *topic)
{
	BifangFeedMark mark = {0};
	BfError err = {0};
	BfStatus status;

	if (text == NULL)
		return mark;
	status = bf_ingest_offsets_parse(
		bifang_arena(CurrentMemoryContext, "ingest offsets", BIFANG_ARENA_MAX_METADATA), text,
		&mark, &err);
	if (status == BF_ERR_CORRUPT)
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("property \"%s\" is not a valid list of ingest offsets",
							   bifang_shown(bifang_feed_property(topic)))));
	BIFANG_CHECK(status, &err);
	mark.past = bifang_feed_past_copy(&mark.past);
	return mark;
}

BifangFeedMark
bifang_feed_mark_in(const BifangFeedState *state, const BfIceTable *t)
{
	return bifang_feed_mark_parse(
		state->offsets != NULL || t == NULL
			? state->offsets
			: bf_ice_property(t->metadata, bifang_feed_property(state->topic)),
		state->topic);
}
