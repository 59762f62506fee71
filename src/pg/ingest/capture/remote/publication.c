/*
 * pg/ingest/capture/remote/publication.c: the publication that a set makes for itself.
 *
 * mirror/publication.h has the rules for the replica identities of its tables.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "libpq-fe.h"
#include "nodes/makefuncs.h"
#include "utils/builtins.h"

#include "mirror/publication.h"
#include "pg/ingest/capture/describe.h"
#include "pg/server/lists.h"

#define VERSION_WITH_GENERATED 180000
#define LOCK_MS 50
#define LOCK_DOUBLINGS_MAX 3

#define COMMENT_BEGIN "bifang_fdw gives these relations their replica identity back:"

const char *
bifang_publication_name(const BifangMirrorSet *set)
{
	return set->asked.publication != NULL ? set->asked.publication : set->slot;
}

char *
bifang_publication_find(BifangRemoteSource *s, const BifangMirrorSet *set)
{
	BifangWire *w = &s->control;

	(void) bifang_wire_run(w, psprintf("SELECT oid, pubinsert AND pubupdate AND pubdelete, "
									   "pubtruncate FROM pg_publication WHERE pubname = %s",
									   quote_literal_cstr(bifang_publication_name(set))));
	if (PQntuples(w->result) == 0 && !s->owns_publication)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("server \"%s\" has no publication \"%s\"", s->params.server,
							   set->asked.publication)));
	if (bifang_wire_value(w, 0, 1)[0] == 'f')
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("publication \"%s\" leaves out inserts, updates or deletes",
							   bifang_publication_name(set)),
						errhint("Set its parameter publish to 'insert, update, delete'.")));
	s->upstream.hides_truncate = bifang_wire_value(w, 0, 2)[0] == 'f';
	return bifang_wire_value(w, 0, 0);
}

/* Release 0.4 left TRUNCATE out. Altering a publication leads to new copies, as a new slot does. */
void
bifang_publication_create(BifangRemoteSource *s, const BifangMirrorSet *set)
{
	if (bifang_publication_find(s, set)[0] == '\0')
		(void) bifang_wire_run(&s->control,
							   psprintf("CREATE PUBLICATION %s%s", quote_identifier(set->slot),
										s->upstream.version >= VERSION_WITH_GENERATED
											? " WITH (publish_generated_columns = stored)"
											: ""));
	else if (s->owns_publication && s->upstream.hides_truncate)
		(void) bifang_wire_run(
			&s->control,
			psprintf("ALTER PUBLICATION %s SET (publish = 'insert, update, delete, truncate')",
					 quote_identifier(set->slot)));
}

static void
read_comment(BifangRemoteSource *s, const BifangMirrorSet *set, List **listed)
{
	const char *text;

	if (PQntuples(
			bifang_wire_run(&s->control, psprintf("SELECT obj_description(oid, 'pg_publication') "
												  "FROM pg_publication WHERE pubname = %s",
												  quote_literal_cstr(set->slot)))) == 0)
		return;
	text = bifang_wire_value(&s->control, 0, 0);
	if (strncmp(text, COMMENT_BEGIN, strlen(COMMENT_BEGIN)) != 0)
		return;
	text += strlen(COMMENT_BEGIN);
	for (char *end; *text == ' '; text = end)
		*listed = lappend_oid(*listed, (Oid) strtoul(text + 1, &end, 10));
}

static void
add_comment(StringInfo sql, const BifangMirrorSet *set, const List *listed)
{
	appendStringInfo(sql, "COMMENT ON PUBLICATION %s IS '" COMMENT_BEGIN,
					 quote_identifier(set->slot));
	bifang_foreach_oid (oid, listed)
		appendStringInfo(sql, " %u", oid);
	appendStringInfoString(sql, "';");
}

/* Takes out of *listed what is gone, or is no longer FULL. */
static List *
read_tables(BifangRemoteSource *s, const BifangMirrorSet *set, const List *wanted, List **listed)
{
	BifangWire *w = &s->control;
	List *tables = NIL;
	List *still = NIL;

	(void) bifang_wire_run(
		w, psprintf(BF_PUBLICATION_TABLES_SQL, quote_literal_cstr(set->slot),
					bifang_oid_array(*listed),
					s->upstream.version >= VERSION_WITH_GENERATED ? "true" : "false",
					bifang_oid_array(wanted)));
	for (int i = 0; i < PQntuples(w->result); i++)
	{
		BfPublishedTable *t = palloc(sizeof *t);

		*t = (BfPublishedTable){
			atooid(bifang_wire_value(w, i, 0)),	  bifang_wire_value(w, i, 1),
			bifang_wire_value(w, i, 2)[0],		  bifang_wire_value(w, i, 3)[0] == 't',
			bifang_wire_value(w, i, 4)[0] == 't', atooid(bifang_wire_value(w, i, 5)),
			bifang_wire_value(w, i, 6),			  bifang_wire_value(w, i, 7)[0] == 't'};
		tables = lappend(tables, t);
		if (t->identity == BF_IDENTITY_FULL && list_member_oid(*listed, t->relid))
			still = list_concat(still, OidIsValid(t->index) ? list_make2_oid(t->relid, t->index)
															: list_make1_oid(t->relid));
	}
	*listed = still;
	return tables;
}

/* The identity that a table is to have. *publish is false if it can have none that serves. */
static char
identity_for(BifangRemoteSource *s, const BifangMirrorSet *set, const BfPublishedTable *t,
			 bool was_made_full, bool *publish)
{
	const BfIdentityChoice choice = bf_publication_choose(t, *publish, was_made_full);

	*publish = choice.publishes;
	if (choice.unless_others &&
		PQntuples(bifang_wire_run(&s->control,
								  psprintf(BF_PUBLICATION_OTHERS_SQL, quote_literal_cstr(set->slot),
										   t->relid, t->relid))) > 0)
		return t->identity;
	return choice.identity;
}

static const char *
identity_sql(const BfPublishedTable *t, char identity)
{
	return psprintf("ALTER TABLE ONLY %s REPLICA IDENTITY %s;", t->name,
					identity == BF_IDENTITY_INDEX  ? psprintf("USING INDEX %s", t->index_name)
					: identity == BF_IDENTITY_FULL ? "FULL"
												   : "DEFAULT");
}

static bool
try_briefly(BifangRemoteSource *s, const char *sql, int failures)
{
	(void) bifang_wire_try(&s->control,
						   psprintf("SET LOCAL lock_timeout = %d; %s",
									LOCK_MS << Min(failures, LOCK_DOUBLINGS_MAX), sql));
	return !bifang_wire_failed(&s->control, 0);
}

/* The lock of either statement waits for the table's writers. The publication would lack what they
 * had written before, and a copy would lack it too. Returns why it is not published, or NULL. */
static const char *
adjust(BifangRemoteSource *s, const BifangMirrorSet *set, const BfPublishedTable *t, bool is_wanted,
	   List **listed)
{
	bool publish = is_wanted;
	const char identity = identity_for(s, set, t, list_member_oid(*listed, t->relid), &publish);
	const bool enters = publish && !t->is_published;
	const int n_listed = list_length(*listed);
	StringInfoData sql;

	initStringInfo(&sql);
	if (identity != t->identity || (enters && identity == BF_IDENTITY_FULL))
		appendStringInfoString(&sql, identity_sql(t, identity));
	else if (enters)
		appendStringInfo(&sql, "LOCK TABLE ONLY %s IN SHARE MODE;", t->name);
	if (identity != t->identity && identity == BF_IDENTITY_FULL)
	{
		*listed = lappend_oid(*listed, t->relid);
		if (OidIsValid(t->index))
			*listed = lappend_oid(*listed, t->index);
		add_comment(&sql, set, *listed);
	}
	if (publish != t->is_published)
		appendStringInfo(&sql, "ALTER PUBLICATION %s %s TABLE ONLY %s", quote_identifier(set->slot),
						 publish ? "ADD" : "DROP", t->name);
	if (sql.len > 0 && !try_briefly(s, sql.data, s->publish_failures))
	{
		*listed = list_truncate(*listed, n_listed);
		return bifang_wire_error(&s->control);
	}
	pfree(sql.data);
	return publish == is_wanted ? NULL
								: "it has no primary key, and REPLICA IDENTITY FULL would make its "
								  "UPDATE fail because of a generated column or a column list";
}

List *
bifang_remote_publish(BifangUpstream *u, BifangMirrorSet *set, const List *shapes)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	List *wanted = NIL;
	List *listed = NIL;
	List *failed = NIL;

	if (!s->owns_publication)
		return NIL;
	if (shapes != NIL && bifang_publication_find(s, set)[0] == '\0')
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("publication \"%s\" was dropped", set->slot)));
	bifang_foreach (const BfSourceShape, shape, shapes)
		wanted = list_concat(wanted, bifang_shape_leaf_oids(shape));
	read_comment(s, set, &listed);
	bifang_foreach (const BfPublishedTable, t, read_tables(s, set, wanted, &listed))
	{
		const char *why = adjust(s, set, t, list_member_oid(wanted, t->relid), &listed);

		if (why != NULL)
			failed = lappend(failed, makeDefElem(psprintf("%u", t->relid),
												 (Node *) makeString(pstrdup(why)), -1));
	}
	s->publish_failures = failed != NIL ? s->publish_failures + 1 : 0;
	return failed;
}

/* The publication goes first, so that no table is in it without an identity. */
void
bifang_publication_drop(BifangRemoteSource *s, BifangMirrorSet *set)
{
	List *listed = NIL;

	if (!s->owns_publication)
		return;
	read_comment(s, set, &listed);
	(void) bifang_wire_run(&s->control, psprintf("SET LOCAL lock_timeout = '5s'; DROP PUBLICATION "
												 "IF EXISTS %s",
												 quote_identifier(set->slot)));
	bifang_foreach (const BfPublishedTable, t, read_tables(s, set, NIL, &listed))
	{
		bool publish = false;
		const char identity = identity_for(s, set, t, list_member_oid(listed, t->relid), &publish);
		bool is_done = identity == t->identity;

		for (int i = 0; !is_done && i <= LOCK_DOUBLINGS_MAX; i++)
			is_done = try_briefly(s, identity_sql(t, identity), i);
		if (!is_done)
			ereport(WARNING, (errmsg("table %s of server \"%s\" keeps REPLICA IDENTITY FULL: %s",
									 t->name, s->params.server, bifang_wire_error(&s->control)),
							  errhint("Run this there: %s", identity_sql(t, identity))));
	}
}
