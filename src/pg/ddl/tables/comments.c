/*
 * pg/ddl/tables/comments.c: see comments.h.
 */
#include "pg/ddl/tables/comments.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_class.h"
#include "commands/comment.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/comments.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/point.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/probe.h"
#include "pg/maintain/amend.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"

static bool
same_text(const char *a, const char *b)
{
	return strcmp(a != NULL ? a : "", b != NULL ? b : "") == 0;
}

static TupleDesc
columns_of(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	TupleDesc desc = CreateTupleDescCopy(RelationGetDescr(rel));

	relation_close(rel, NoLock);
	return desc;
}

/* Returns the lake table's comment for a column, or for the table if `column` is 0. */
static const char *
lake_comment(const BfIceMetadata *m, TupleDesc desc, int column)
{
	const BfSchema *schema = bf_ice_current_schema(m);
	int32 f;

	if (column == 0)
		return bf_ice_property(m, BF_ICE_COMMENT);
	f = bifang_column_field(schema, TupleDescAttr(desc, column - 1));
	return f >= 0 ? schema->fields[f].doc : NULL;
}

/* From SQL to the lake ------------------------------------------------------------------------- */

typedef struct Publishing
{
	Oid relid;
	Bitmapset *changed; /* the columns whose comments statements have set; 0 is the table */
} Publishing;

/* The tables on which this transaction has run COMMENT, as Publishing in TopTransactionContext. */
static List *commented;

/* Returns false if the lake table has the wanted comments already. */
static bool
wanted_comments(const Publishing *p, const BfIceTable *t, BfIceComments *out)
{
	TupleDesc desc = columns_of(p->relid);
	bool differs = false;

	out->table = bf_ice_property(t->metadata, BF_ICE_COMMENT);
	out->columns = palloc(sizeof *out->columns * (Size) t->schema->n_fields);
	for (int32 f = 0; f < t->schema->n_fields; f++)
		out->columns[f] = t->schema->fields[f].doc;
	for (int column = 0; column <= desc->natts; column++)
	{
		const int32 f =
			column > 0 ? bifang_column_field(t->schema, TupleDescAttr(desc, column - 1)) : -1;
		const char **in_lake = f >= 0 ? &out->columns[f] : &out->table;
		const char *text;

		if ((column > 0 && f < 0) || (*in_lake != NULL && !bms_is_member(column, p->changed)))
			continue;
		text = bifang_to_utf8_or_null(GetComment(p->relid, RelationRelationId, column));
		differs |= !same_text(*in_lake, text);
		*in_lake = text;
	}
	return differs;
}

static const char *
write_comments(void *arg, BfArena *a, const BifangTable *t)
{
	BfIceComments comments;

	if (!wanted_comments(arg, t->ice, &comments))
		return NULL;
	return BIFANG_RESULT(const char *, bf_ice_set_comments, a, t->ice, &comments);
}

/* A statement timeout cannot be caught, so the wait for a lock has to end before it. */
static void
limit_lock_wait(void)
{
	if (StatementTimeout > 0 && (LockTimeout == 0 || LockTimeout > StatementTimeout / 2))
		bifang_capture_set("lock_timeout", psprintf("%d", Max(StatementTimeout / 2, 1)));
}

static void
commit_comments(void *arg)
{
	const Publishing *p = arg;
	BifangTable t;
	int level;

	if (!bifang_find_bound(p->relid, &t.options, &t.row) || !bifang_table_is_managed(&t.options) ||
		bifang_options_outside(&t.options))
		return;
	bifang_open_newest(p->relid, &t);
	if (!wanted_comments(p, t.ice, &(BfIceComments){0}))
		return;
	level = NewGUCNestLevel();
	limit_lock_wait();
	bifang_amend_all(p->relid, "COMMENT", &(BifangAmendment){.write = write_comments, .arg = arg});
	AtEOXact_GUC(true, level);
}

static void
publish(Publishing p)
{
	const ErrorData *error;

	CommandCounterIncrement();
	error = bifang_attempt(commit_comments, &p);
	if (error != NULL)
		ereport(WARNING,
				(errmsg("other engines do not see the comments of \"%s\"", get_rel_name(p.relid)),
				 errdetail_internal("%s", error->message),
				 errhint("Repeat the COMMENT when the lake table can be changed.")));
}

void
bifang_comments_publish(Oid relid)
{
	CommandCounterIncrement();
	for (int column = columns_of(relid)->natts; bifang_create_on_ddl && column >= 0; column--)
		if (GetComment(relid, RelationRelationId, column) != NULL)
		{
			publish((Publishing){relid, NULL});
			return;
		}
}

static void
note_comment(Oid relid, int column)
{
	MemoryContext caller = MemoryContextSwitchTo(TopTransactionContext);
	Publishing *found = NULL;

	bifang_foreach (Publishing, p, commented)
		if (p->relid == relid)
			found = p;
	if (found == NULL)
	{
		found = BIFANG_NEW(Publishing, relid, NULL);
		commented = lappend(commented, found);
	}
	found->changed = bms_add_member(found->changed, column);
	MemoryContextSwitchTo(caller);
}

/* A dump's comments change no lake table that exists. A new one gets them when it is made. */
void
bifang_comment_note(const CommentStmt *stmt)
{
	ObjectAddress target;
	Relation rel;

	if (stmt->objtype != OBJECT_FOREIGN_TABLE && stmt->objtype != OBJECT_COLUMN)
		return;
	target = get_object_address(stmt->objtype, stmt->object, &rel, ShareUpdateExclusiveLock, true);
	if (rel != NULL)
		relation_close(rel, NoLock);
	if (!bifang_create_on_ddl || target.objectSubId < 0 || !bifang_table_is_ours(target.objectId) ||
		(bifang_dump_form() != BIFANG_DUMP_NONE && bifang_restoring_find(target.objectId) != NULL))
		return;
	/* A transaction with one snapshot cannot change a lake table after another one's flush. */
	if (IsolationUsesXactSnapshot())
		publish((Publishing){target.objectId, bms_make_singleton(target.objectSubId)});
	else
		note_comment(target.objectId, target.objectSubId);
}

/* A savepoint may have taken a COMMENT back, with its lock. The role that ran it was the owner. */
void
bifang_comments_before_commit(void)
{
	bifang_foreach (const Publishing, p, commented)
	{
		BifangIdentitySwitch caller;

		LockRelationOid(p->relid, AccessShareLock);
		if (!bifang_table_is_ours(p->relid))
			continue;
		PushActiveSnapshot(GetTransactionSnapshot());
		caller = bifang_become_owner(p->relid);
		publish(*p);
		bifang_become_again(caller);
		PopActiveSnapshot();
	}
}

void
bifang_comments_end(void)
{
	commented = NIL;
}

/* From the lake to SQL ------------------------------------------------------------------------- */

bool
bifang_comments_differ(const BfIceMetadata *before, const BfIceMetadata *after)
{
	return before->schemas.current_id != after->schemas.current_id ||
		   !same_text(bf_ice_property(before, BF_ICE_COMMENT),
					  bf_ice_property(after, BF_ICE_COMMENT));
}

static void
set_comment(Oid relid, int column, const char *utf8)
{
	CreateComments(relid, RelationRelationId, column, utf8 != NULL ? bifang_from_utf8(utf8) : NULL);
	CommandCounterIncrement();
}

void
bifang_comments_follow(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after,
					   bool removes)
{
	TupleDesc desc = columns_of(relid);

	for (int column = 0; column <= desc->natts; column++)
	{
		const char *old = before != NULL ? lake_comment(before, desc, column) : NULL;
		const char *text = lake_comment(after, desc, column);

		if (!same_text(old, text) && (text != NULL || removes))
			set_comment(relid, column, text);
	}
}

/* A comment that another event trigger has made stays. */
static void
fill_comments(Oid relid, const BfIceMetadata *m)
{
	TupleDesc desc = columns_of(relid);

	for (int column = 0; column <= desc->natts; column++)
	{
		const char *text = lake_comment(m, desc, column);

		if (text != NULL && GetComment(relid, RelationRelationId, column) == NULL)
			set_comment(relid, column, text);
	}
}

/* IMPORT FOREIGN SCHEMA can only return CREATE FOREIGN TABLE, which has no place for comments. */
void
bifang_comments_import(Oid relid)
{
	BifangOptions o;
	BfArena *arena;
	BfIceTable *t;
	Snapshot snap;
	const char *metadata;
	BfError err = {0};

	bifang_options_get(relid, &o);
	if (!o.format->lake)
		return;
	snap = RegisterSnapshot(GetTransactionSnapshot());
	metadata = bifang_metadata_path(&o, snap);
	UnregisterSnapshot(snap);
	if (metadata == NULL)
		return;
	arena = bifang_arena(CurrentMemoryContext, "comments", BIFANG_ARENA_MAX_METADATA);
	if (bf_ice_load(arena, bifang_store_of(&o), metadata, NULL, &t, &err) == BF_OK)
		fill_comments(relid, t->metadata);
	else if (err.code == BF_ERR_CANCEL || err.code == BF_ERR_NOMEM)
		bifang_report(&err);
	bifang_arena_free(arena);
}
