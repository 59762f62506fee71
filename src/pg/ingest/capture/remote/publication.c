/*
 * pg/ingest/capture/remote/publication.c: the publication that a set makes for itself.
 *
 * mirror/publication.h has the rules for the replica identities of its tables.
 *
 * The first one has the slot's name. A dump of the source has it too, so a restore drops it and
 * creates it again later. To stay out of the restore's way, a publication that was lost is followed
 * by one of another name, and the former ones stay without effect until the set leaves.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "libpq-fe.h"
#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/describe.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define VERSION_WITH_GENERATED 180000
#define LOCK_TRIES 100 /* a millisecond apart */
#define LOCK_TRIES_TO_LEAVE 1000
#define TRYING_MS 300 /* after so long, each further table is tried once */
#define RETRY_MS 250
#define RETRY_DOUBLINGS_MAX 4

/* One adjustment of all tables. */
typedef struct Adjusting
{
	BifangRemoteSource *source;
	List *listed; /* as in the comment */
	int tries;
	const char *why; /* the last statement has not run */
} Adjusting;

/* The publication of an OID, if its name has the second argument as its beginning. */
#define PUBLICATION_NAME_SQL \
	"SELECT pubname FROM pg_publication WHERE oid = %u AND starts_with(pubname, %s)"

void
bifang_publication_choose(BifangRemoteSource *s, const BifangMirrorSet *set)
{
	const Oid last = bf_publication_of_history(set->history);
	const char *name = s->owns_publication ? set->slot : set->asked.publication;

	if (s->owns_publication && OidIsValid(last))
		name = PQntuples(bifang_wire_run(
				   &s->control, psprintf(PUBLICATION_NAME_SQL, last, quote_literal_cstr(name)))) > 0
				   ? bifang_wire_value(&s->control, 0, 0)
				   : psprintf("%s_%u", name, last);
	s->upstream.publication = MemoryContextStrdup(GetMemoryChunkContext(s), name);
}

/* Does the publication of this name send all changes of rows, and TRUNCATE? */
#define PUBLICATION_ACTIONS_SQL                                      \
	"SELECT oid, pubinsert AND pubupdate AND pubdelete, pubtruncate" \
	" FROM pg_publication WHERE pubname = %s"

char *
bifang_publication_find(BifangRemoteSource *s)
{
	const char *name = s->upstream.publication;
	BifangWire *w = &s->control;

	(void) bifang_wire_run(w, psprintf(PUBLICATION_ACTIONS_SQL, quote_literal_cstr(name)));
	if (PQntuples(w->result) == 0 && !s->owns_publication)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("server \"%s\" has no publication \"%s\"", s->params.server, name)));
	if (bifang_wire_value(w, 0, 1)[0] == 'f')
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("publication \"%s\" leaves out inserts, updates or deletes", name),
						errhint("Add them to its parameter publish.")));
	s->upstream.hides_truncate = bifang_wire_value(w, 0, 2)[0] == 'f';
	return bifang_wire_value(w, 0, 0);
}

/* Release 0.4 left TRUNCATE out. Altering a publication leads to new copies, as a new slot does. */
void
bifang_publication_create(BifangRemoteSource *s)
{
	const char *name = quote_identifier(s->upstream.publication);

	if (bifang_publication_find(s)[0] == '\0')
		(void) bifang_wire_run(&s->control,
							   psprintf("CREATE PUBLICATION %s%s", name,
										s->upstream.version >= VERSION_WITH_GENERATED
											? " WITH (publish_generated_columns = stored)"
											: ""));
	else if (s->owns_publication && s->upstream.hides_truncate)
		(void) bifang_wire_run(
			&s->control,
			psprintf("ALTER PUBLICATION %s SET (publish = 'insert, update, delete, truncate')",
					 name));
}

/* ---- what the source has ---- */

/* The publications whose names begin with the argument. */
#define PUBLICATION_COMMENTS_SQL                             \
	"SELECT pubname, obj_description(oid, 'pg_publication')" \
	" FROM pg_publication WHERE starts_with(pubname, %s)"

/* Reads the lists of all the set's publications, and returns the names of those. */
static List *
read_comments(Adjusting *a)
{
	BifangWire *w = &a->source->control;
	List *names = NIL;

	(void) bifang_wire_run(
		w, psprintf(PUBLICATION_COMMENTS_SQL, quote_literal_cstr(NameStr(a->source->slot))));
	for (int i = 0; i < PQntuples(w->result); i++)
	{
		const char *text = bifang_wire_value(w, i, 1);

		names = lappend(names, bifang_wire_value(w, i, 0));
		if (strncmp(text, BF_PUBLICATION_COMMENT, strlen(BF_PUBLICATION_COMMENT)) != 0)
			continue;
		text += strlen(BF_PUBLICATION_COMMENT);
		for (char *end; *text == ' '; text = end)
			a->listed = lappend_oid(a->listed, (Oid) strtoul(text + 1, &end, 10));
	}
	return names;
}

static List *
entry_of(const BfPublishedTable *t)
{
	const Oid former = t->had_nothing ? t->relid : t->index;

	return OidIsValid(former) ? list_make2_oid(t->relid, former) : list_make1_oid(t->relid);
}

/* Changes when the table `c` gets a column, or gets or loses a key. */
#define TABLE_VERSION_SQL                                                             \
	"concat(c.relnatts, ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = c.oid" \
	" AND indisunique ORDER BY 1))"

/* Returns a BfPublishedTable for each table. Its arguments: the publication, the comment's list,
 * UNPUBLISHED_GENERATED_SQL or false, and tables. */
#define PUBLICATION_TABLES_SQL                                                                     \
	"WITH pub AS (SELECT oid FROM pg_publication WHERE pubname = %s),"                             \
	"listed AS (SELECT unnest(%s)),"                                                               \
	"ours AS (SELECT prrelid FROM pg_publication_rel WHERE prpubid = (TABLE pub)),"                \
	"others AS (SELECT * FROM pg_publication_rel WHERE prpubid NOT IN (TABLE pub))"                \
	" SELECT c.oid, c.oid::regclass, c.relreplident, c.oid IN (TABLE ours),"                       \
	"  EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate"        \
	"   AND indisprimary), i.oid, quote_ident(i.relname),"                                         \
	"  NOT EXISTS (SELECT FROM others r WHERE to_jsonb(r) ->> 'prattrs' IS NOT NULL"               \
	"    AND (prrelid = c.oid OR prrelid IN (SELECT pg_partition_ancestors(c.oid)))) AND NOT %s,"  \
	"  NOT c.relispartition OR EXISTS (SELECT FROM pg_index x WHERE x.indrelid = c.oid"            \
	"   AND coalesce(x.indexrelid = i.oid, x.indisprimary)"                                        \
	"   AND pg_partition_root(x.indexrelid) = (SELECT indexrelid FROM pg_index"                    \
	"    WHERE indrelid = pg_partition_root(c.oid) AND (indisreplident OR indisprimary)"           \
	"    ORDER BY indisreplident DESC LIMIT 1))," TABLE_VERSION_SQL                                \
	" FROM pg_class c LEFT JOIN pg_class i ON i.oid = (SELECT min(indexrelid) FROM pg_index"       \
	"  WHERE indrelid = c.oid AND indisvalid AND CASE c.relreplident WHEN 'i' THEN indisreplident" \
	"   WHEN 'f' THEN indexrelid IN (TABLE listed) END)"                                           \
	" WHERE c.relkind = 'r' AND (c.oid = ANY (%s) OR c.oid IN (TABLE ours UNION TABLE listed))"

/* From version 18 on: a publication of the table `c` would leave out a generated column. */
#define UNPUBLISHED_GENERATED_SQL                                                                \
	"EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped AND ("         \
	" attgenerated = 'v' OR attgenerated = 's' AND EXISTS (SELECT FROM pg_publication p, "       \
	"pg_class a"                                                                                 \
	"  WHERE pubgencols <> 's' AND (pubupdate OR pubdelete)"                                     \
	"  AND a.oid IN (SELECT c.oid UNION SELECT pg_partition_ancestors(c.oid)) AND (puballtables" \
	"   OR (p.oid, a.oid) IN (SELECT prpubid, prrelid FROM others)"                              \
	"   OR (p.oid, a.relnamespace) IN (SELECT pnpubid, pnnspid FROM pg_publication_namespace)))))"

/* Takes off the list what is gone, or is no longer FULL. */
static List *
read_tables(Adjusting *a, const List *wanted)
{
	BifangRemoteSource *s = a->source;
	BifangWire *w = &s->control;
	List *tables = NIL;
	List *still = NIL;
	const BfSourceIds listed = bifang_source_ids(a->listed);

	(void) bifang_wire_run(
		w, psprintf(PUBLICATION_TABLES_SQL, quote_literal_cstr(s->upstream.publication),
					bifang_oid_array(a->listed),
					s->upstream.version >= VERSION_WITH_GENERATED ? UNPUBLISHED_GENERATED_SQL
																  : "false",
					bifang_oid_array(wanted)));
	for (int i = 0; i < PQntuples(w->result); i++)
	{
		BfPublishedTable *t = palloc(sizeof *t);

		*t = (BfPublishedTable){
			atooid(bifang_wire_value(w, i, 0)),	  bifang_wire_value(w, i, 1),
			bifang_wire_value(w, i, 2)[0],		  bifang_wire_value(w, i, 3)[0] == 't',
			bifang_wire_value(w, i, 4)[0] == 't', atooid(bifang_wire_value(w, i, 5)),
			bifang_wire_value(w, i, 6),			  bifang_wire_value(w, i, 7)[0] == 't',
			bifang_wire_value(w, i, 8)[0] == 't', bifang_wire_value(w, i, 9)};
		t->had_nothing = bf_publication_had_nothing(t, listed);
		tables = lappend(tables, t);
		if (t->identity == BF_IDENTITY_FULL && list_member_oid(a->listed, t->relid))
			still = list_concat(still, entry_of(t));
	}
	a->listed = still;
	return tables;
}

/* ---- changes ---- */

/* Has a row if a publication that is not ours has the table. Its arguments: how the names of our
 * publications begin, and the table twice. */
#define PUBLICATION_OTHERS_SQL                                                        \
	"SELECT FROM pg_publication_tables p JOIN pg_namespace n ON nspname = schemaname" \
	" JOIN pg_class c ON relnamespace = n.oid AND relname = tablename"                \
	" WHERE NOT starts_with(pubname, %s) AND (c.oid = %u OR c.oid IN (SELECT "        \
	"pg_partition_ancestors(%u)))"

static char
identity_for(const Adjusting *a, const BfPublishedTable *t, BfIdentityNeed need)
{
	const BfIdentityChoice choice =
		bf_publication_choose(t, need, list_member_oid(a->listed, t->relid));

	if (choice.unless_others &&
		PQntuples(bifang_wire_run(&a->source->control,
								  psprintf(PUBLICATION_OTHERS_SQL,
										   quote_literal_cstr(NameStr(a->source->slot)), t->relid,
										   t->relid))) > 0)
		return t->identity;
	return choice.identity;
}

#define WITH_LOCK_RESULT_SQL "SELECT current_setting('bifang_mirror.has_locked')"

/* The body of a DO block that locks a table without ever standing in the lock's queue, where the
 * application would wait behind it. It runs its statements only if the table is still as it was
 * read. Its arguments: how often it tries, the table, the mode; the table's OID, its name as a
 * literal, its identity, its version as a literal; and the statements. WITH_LOCK_RESULT_SQL then
 * says whether they have run. */
#define WITH_LOCK_SQL                                                                         \
	"BEGIN PERFORM set_config('bifang_mirror.has_locked', 'f', true); FOR i IN 1 .. %d LOOP"  \
	" BEGIN LOCK TABLE ONLY %s IN %s MODE NOWAIT;"                                            \
	"  PERFORM FROM pg_class c WHERE oid = %u AND oid = %s::regclass AND relreplident = '%c'" \
	"   AND " TABLE_VERSION_SQL " = %s;"                                                      \
	"  IF FOUND THEN %s PERFORM set_config('bifang_mirror.has_locked', 't', true); END IF; "  \
	"RETURN;"                                                                                 \
	" EXCEPTION WHEN lock_not_available THEN PERFORM pg_sleep(0.001);"                        \
	"  WHEN undefined_table THEN RETURN; END; END LOOP; END"

static bool
run_with_lock(Adjusting *a, const BfPublishedTable *t, const char *mode, const char *statements)
{
	BifangWire *w = &a->source->control;

	(void) bifang_wire_try(
		w, psprintf("DO %s; " WITH_LOCK_RESULT_SQL,
					quote_literal_cstr(psprintf(WITH_LOCK_SQL, a->tries, t->name, mode, t->relid,
												quote_literal_cstr(t->name), t->identity,
												quote_literal_cstr(t->version), statements))));
	if (!bifang_wire_failed(w, 0) && bifang_wire_value(w, 0, 0)[0] == 't')
		return true;
	a->why = bifang_wire_failed(w, 0)
				 ? bifang_wire_error(w)
				 : psprintf("other sessions keep the lock in %s mode away", mode);
	return false;
}

static bool
set_identity(Adjusting *a, BfPublishedTable *t, char identity)
{
	List *listed = identity == BF_IDENTITY_FULL ? list_concat_copy(a->listed, entry_of(t))
												: list_difference_oid(a->listed, entry_of(t));

	if (!run_with_lock(a, t, "ACCESS EXCLUSIVE",
					   BIFANG_TEXT(bf_publication_change_sql, t, identity,
								   quote_identifier(a->source->upstream.publication),
								   bifang_source_ids(listed))))
		return false;
	a->listed = listed;
	t->identity = identity;
	return true;
}

/* This lock lets the table's readers and writers go on. */
static bool
set_membership(Adjusting *a, BfPublishedTable *t, bool is_member)
{
	BifangUpstream *u = &a->source->upstream;
	const bool is_done = run_with_lock(a, t, "SHARE UPDATE EXCLUSIVE",
									   psprintf("ALTER PUBLICATION %s %s TABLE ONLY %s;",
												quote_identifier(u->publication),
												is_member ? "ADD" : "DROP", t->name));

	u->has_published |= is_done;
	t->is_published = is_done ? is_member : t->is_published;
	return is_done;
}

/* A table whose UPDATE would fail leaves the publication, unless it gets another identity at once.
 * Returns false if a later attempt could do more. */
static bool
adjust(Adjusting *a, BfPublishedTable *t, BfIdentityNeed need)
{
	const char wanted = identity_for(a, t, need);
	const bool stays = need != BF_NEEDS_NOTHING && bf_publication_is_safe(t, wanted);
	bool has_identity;

	a->why = NULL;
	if (t->is_published && !stays && !set_membership(a, t, false))
		return false;
	has_identity = wanted == t->identity || set_identity(a, t, wanted);
	if (stays && t->is_published != bf_publication_is_safe(t, t->identity))
		return set_membership(a, t, !t->is_published) && has_identity;
	if (!stays && need != BF_NEEDS_NOTHING)
		a->why = "it has no primary key, and REPLICA IDENTITY FULL would make its UPDATE fail "
				 "because of a generated column or a column list";
	return has_identity;
}

/* The statements that make our former publications publish nothing, so that they refuse no UPDATE.
 * A restore adds the tables last, and has finished with the publication's own row by then. Its
 * arguments: how the names of our publications begin, and the current one. */
#define SILENCE_FORMER_SQL                                                                     \
	"SELECT string_agg(format('ALTER PUBLICATION %%I SET (publish = %%L)', pubname, ''), ';')" \
	" FROM pg_publication p WHERE starts_with(pubname, %s) AND pubname <> %s AND pubupdate"    \
	" AND EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid)"

/* After a restore another role may own them. */
static void
silence_former(BifangRemoteSource *s)
{
	BifangWire *w = &s->control;

	(void) bifang_wire_run(w, psprintf(SILENCE_FORMER_SQL, quote_literal_cstr(NameStr(s->slot)),
									   quote_literal_cstr(s->upstream.publication)));
	(void) bifang_wire_try(w, bifang_wire_value(w, 0, 0));
}

static BfIdentityNeed
need_of(const BifangRemoteSource *s, const List *leaves, Oid relid)
{
	bifang_foreach (const BifangWantedLeaf, leaf, leaves)
		if (leaf->relid == relid)
			return s->wants_full ? BF_NEEDS_ROWS : leaf->need;
	return BF_NEEDS_NOTHING;
}

List *
bifang_remote_publish(BifangUpstream *u, const List *leaves)
{
	const TimestampTz began = GetCurrentTimestamp();
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	Adjusting a = {s};
	List *wanted = NIL;
	List *failed = NIL;
	bool is_done = true;

	if (!s->owns_publication)
		return NIL;
	bifang_remote_check_ours(s);
	if (atooid(bifang_publication_find(s)) != bf_publication_of_history(s->origin))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("publication \"%s\" was dropped", u->publication)));
	bifang_foreach (const BifangWantedLeaf, leaf, leaves)
		wanted = lappend_oid(wanted, leaf->relid);
	if (list_length(read_comments(&a)) > 1)
		silence_former(s);
	bifang_foreach (BfPublishedTable, t, read_tables(&a, wanted))
	{
		a.tries = !is_done && TimestampDifferenceExceeds(began, GetCurrentTimestamp(), TRYING_MS)
					  ? 1
					  : LOCK_TRIES;
		is_done &= adjust(&a, t, need_of(s, leaves, t->relid));
		if (a.why != NULL && t->is_published && !bf_publication_is_safe(t, t->identity) &&
			s->publish_failures == RETRY_DOUBLINGS_MAX)
			ereport(WARNING, (errmsg("table %s of server \"%s\" has no replica identity, so its "
									 "UPDATE and DELETE fail: %s",
									 t->name, s->params.server, a.why),
							  errhint("Run this there: %s", BIFANG_TEXT(bf_publication_identity_sql,
																		t, BF_IDENTITY_FULL))));
		if (a.why != NULL)
			failed = lappend(failed, makeDefElem(psprintf("%u", t->relid),
												 (Node *) makeString(pstrdup(a.why)), -1));
	}
	u->publish_at = is_done ? 0
							: TimestampTzPlusMilliseconds(
								  GetCurrentTimestamp(),
								  RETRY_MS << Min(s->publish_failures, RETRY_DOUBLINGS_MAX));
	s->publish_failures = is_done ? 0 : s->publish_failures + 1;
	return failed;
}

/* The publications go first, so that no table is in one without an identity. */
void
bifang_publication_drop(BifangRemoteSource *s)
{
	Adjusting a = {s, .tries = LOCK_TRIES_TO_LEAVE};
	const char *kept = NULL;

	bifang_foreach (const char, name, s->owns_publication ? read_comments(&a) : NIL)
	{
		(void) bifang_wire_try(
			&s->control, psprintf("SET LOCAL lock_timeout = '5s'; DROP PUBLICATION IF EXISTS %s",
								  quote_identifier(name)));
		if (bifang_wire_failed(&s->control, 0))
			kept = psprintf("Publication %s: %s.", name, bifang_wire_error(&s->control));
	}
	if (kept != NULL)
		ereport(WARNING,
				(errmsg("server \"%s\" keeps a publication of the mirrors", s->params.server),
				 errdetail_internal("%s", kept),
				 errhint("Drop it there. Its comment lists the tables that were given REPLICA "
						 "IDENTITY FULL.")));
	bifang_foreach (const BfPublishedTable, t,
					s->owns_publication && kept == NULL ? read_tables(&a, NIL) : NIL)
	{
		const char identity = identity_for(&a, t, BF_NEEDS_NOTHING);

		if (identity != t->identity &&
			!run_with_lock(&a, t, "ACCESS EXCLUSIVE",
						   BIFANG_TEXT(bf_publication_identity_sql, t, identity)))
			ereport(WARNING, (errmsg("table %s of server \"%s\" keeps REPLICA IDENTITY FULL: %s",
									 t->name, s->params.server, a.why),
							  errhint("Run this there: %s",
									  BIFANG_TEXT(bf_publication_identity_sql, t, identity))));
	}
}
