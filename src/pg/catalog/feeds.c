/*
 * pg/catalog/feeds.c: see feeds.h.
 */
#include "pg/catalog/feeds.h"

#include "access/table.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_trigger.h"
#include "catalog/pg_type.h"
#include "commands/trigger.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/json.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/timestamp.h"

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

/* Only a table with a key has its rows updated and deleted by a feed. */
void
bifang_feeds_check_rules(Oid relid)
{
	static const char hint[] = "Or feed the table by a statement, with bifang.create_feed().";
	const BifangOptions *o = options_of(relid);
	const int events = TRIGGER_TYPE_INSERT |
					   (o->primary_key != NULL ? TRIGGER_TYPE_UPDATE | TRIGGER_TYPE_DELETE : 0);
	Relation rel = table_open(relid, NoLock);

	for (int i = 0; rel->trigdesc != NULL && i < rel->trigdesc->numtriggers; i++)
	{
		const Trigger *t = &rel->trigdesc->triggers[i];

		if (!t->tgisinternal && t->tgenabled != TRIGGER_DISABLED && (t->tgtype & events) != 0)
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("trigger \"%s\" cannot fire for the records that feed \"%s\"",
								   t->tgname, RelationGetRelationName(rel)),
							errhint("Drop or disable the trigger. %s", hint)));
	}
	if (o->on_conflict == BF_CONFLICT_IGNORE && o->primary_key != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("option \"on_conflict\" cannot apply to the records that feed \"%s\"",
						RelationGetRelationName(rel)),
				 errdetail("A record replaces the row with its key."),
				 errhint("Drop the option. %s", hint)));
	table_close(rel, NoLock);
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
	bytes = (Size) past->n_columns * sizeof *past->columns;
	if (bytes > 0)
		copy.columns = memcpy(palloc(bytes), past->columns, bytes);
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

/* A change that is applied twice leaves the same row. */
void
bifang_feed_check_mark(const BifangOptions *feed, const BifangFeedMark *mark)
{
	const BifangOptions *table = mark->past.is_outdated ? bifang_feed_target(feed) : NULL;

	if (table != NULL && (table->primary_key == NULL || !feed->feeds_parent))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("\"%s\" has rows that are newer than its offsets in topic \"%s\"",
						get_rel_name(table->relid), feed->topic),
				 errdetail("The table was recovered with the offsets of its last flush."),
				 errhint("Delete the later rows from ONLY the table and call bifang.acknowledge(), "
						 "or skip their records with bifang.seek_feed().")));
}

void
bifang_feed_check_snapshot(const BifangOptions *feed, const BifangFeedPast *past)
{
	if (feed->envelope != BF_ENVELOPE_NONE && feed->snapshots != BF_SNAPSHOTS_MERGE &&
		bf_ingest_snapshot_is_open(&past->snapshot))
		ereport(
			ERROR,
			(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
			 errmsg("cannot read \"%s\": a snapshot of its source is not complete",
					get_rel_name(bifang_feed_target_oid(feed))),
			 errdetail("The snapshot's last row has not come from topic \"%s\" yet.", feed->topic),
			 errhint(
				 "Try again later. If the snapshot was given up, take another one. If it has only "
				 "one row, call bifang.ingest() and bifang.acknowledge() to accept that.")));
}

/* ---- expired rows ---- */

static Datum
age_of(const BifangOptions *table)
{
	return DirectFunctionCall3(interval_in, CStringGetDatum(table->retention),
							   ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1));
}

static int64
seconds_of(Datum age, Timestamp from)
{
	const Datum to = DirectFunctionCall2(timestamp_pl_interval, TimestampGetDatum(from), age);

	return (DatumGetTimestamp(to) - from) / USECS_PER_SEC;
}

/* The noted time, or an earlier one if the retention has become longer since. Rows before it are
 * too old whichever column tells their age. DT_NOBEGIN: there is none. */
static Timestamp
expired_before(const BifangOptions *table, const BifangFeedPast *past)
{
	const Timestamp noted = past->expired_before;
	Datum age, then;

	if (past->expiry_rule == 0 || table->retention == NULL || !IS_VALID_TIMESTAMP(noted))
		return DT_NOBEGIN;
	age = age_of(table);
	if (seconds_of(age, noted) <= past->expiry_rule)
		return noted;
	then = TimestampGetDatum(noted + past->expiry_rule * USECS_PER_SEC);
	return Min(noted, DatumGetTimestamp(DirectFunctionCall2(timestamp_mi_interval, then, age)));
}

void
bifang_feeds_note_expiry(const BifangOptions *table, int64 table_id, Timestamp before)
{
	const int64 seconds = seconds_of(age_of(table), before);

	bifang_foreach (BifangFeedState, s, bifang_feed_states(table_id, NULL))
	{
		BifangFeedMark mark = bifang_feed_mark_parse(s->offsets, s->topic);

		if (mark.n == 0 || expired_before(table, &mark.past) >= before)
			continue;
		mark.past.expired_before = before;
		mark.past.expiry_rule = (uint32) Min(Max(seconds, 1), PG_UINT32_MAX);
		s->offsets = bifang_feed_mark_text(&mark);
		bifang_feed_state_store(s);
	}
}

BifangExpiry
bifang_feed_expiry(Oid relid, const BifangFeedPast *past)
{
	const BifangOptions *table = past->expiry_rule != 0 ? options_of(relid) : NULL;
	const Timestamp before = table != NULL ? expired_before(table, past) : DT_NOBEGIN;
	BifangExpiry e = {.before = TimestampGetDatum(before)};

	if (TIMESTAMP_IS_NOBEGIN(before) || table->retention_column == NULL)
		return e;
	e.attnum = get_attnum(relid, table->retention_column);
	e.type = e.attnum > 0 ? getBaseType(get_atttype(relid, e.attnum)) : InvalidOid;
	if (e.type == DATEOID)
		e.before = DirectFunctionCall1(timestamp_date, e.before);
	else if (e.type != TIMESTAMPOID && e.type != TIMESTAMPTZOID)
		e.attnum = 0;
	return e;
}

char *
bifang_expiry_condition(Oid relid, const BifangFeedPast *past)
{
	const BifangExpiry expiry = bifang_feed_expiry(relid, past);

	if (expiry.attnum == 0)
		return pstrdup("false");
	return psprintf("%s OPERATOR(pg_catalog.<) '%s'::%s",
					quote_identifier(get_attname(relid, expiry.attnum, false)),
					JsonEncodeDateTime(NULL, expiry.before, expiry.type, NULL),
					format_type_be_qualified(expiry.type));
}
