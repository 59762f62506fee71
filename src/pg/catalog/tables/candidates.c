/*
 * pg/catalog/tables/candidates.c: see candidates.h.
 */
#include "pg/catalog/tables/candidates.h"

#include "miscadmin.h"
#include "utils/acl.h"

#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"

typedef struct Candidate
{
	Oid relid;
	bool is_managed;
	bool is_writable;
	bool has_catalogs_server;
	bool is_namesake;
} Candidate;

static List *
candidates_among(const BifangLakeTable *row, const List *relids)
{
	const Oid serverid = bifang_catalog_server(row->catalog);
	List *candidates = NIL;

	bifang_foreach_oid (relid, relids)
	{
		BifangOptions o;
		Candidate *c;

		if (!bifang_binding_options(relid, &o) || !(o.managed || bifang_options_show_present(&o)))
			continue;
		c = palloc(sizeof *c);
		*c = (Candidate){
			relid, o.managed, !o.read_only, o.serverid == serverid,
			bifang_name_equal(bifang_name_of_relation(relid), (BifangName){row->ns, row->name})};
		candidates = lappend(candidates, c);
	}
	return candidates;
}

static int
rank_of(const Candidate *c)
{
	return 8 * c->is_managed + 4 * c->is_writable + 2 * c->has_catalogs_server + c->is_namesake;
}

static Oid
best_of(const List *candidates)
{
	const Candidate *best = NULL;

	bifang_foreach (const Candidate, c, candidates)
		if (best == NULL || rank_of(c) > rank_of(best))
			best = c;
	return best != NULL ? best->relid : InvalidOid;
}

Oid
bifang_likely_writer(const BifangLakeTable *row, const List *relids)
{
	return best_of(candidates_among(row, relids));
}

/* A writer can be read-only, and it can have another name. So neither sign overrules the other. */
static bool
beats(const Candidate *c, const Candidate *other, bool trusts_name)
{
	if (c->is_managed != other->is_managed)
		return c->is_managed;
	if (c->is_writable != other->is_writable)
		return c->is_writable && c->is_namesake >= other->is_namesake;
	return trusts_name && c->is_namesake > other->is_namesake;
}

/* A read-only table would take the lake table from the possible writer of another owner. */
static bool
takes_from(const Candidate *c, const Candidate *other)
{
	return other->is_writable && !c->is_writable &&
		   bifang_relation_owner(c->relid) != bifang_relation_owner(other->relid);
}

/* An owner that has the other owner's privileges gains nothing by a wrong choice. */
static bool
is_undisputed(const Candidate *c, const List *candidates, bool trusts_name)
{
	bifang_foreach (const Candidate, other, candidates)
		if (!beats(c, other, trusts_name) &&
			(beats(other, c, trusts_name) || takes_from(c, other) ||
			 !has_privs_of_role(bifang_relation_owner(c->relid),
								bifang_relation_owner(other->relid))))
			return false;
	return true;
}

BifangWriterChoice
bifang_choose_writer(const BifangLakeTable *row, const List *relids, bool trusts_name)
{
	const List *candidates = candidates_among(row, relids);
	List *undisputed = NIL;
	List *all = NIL;

	bifang_foreach (Candidate, c, candidates)
	{
		all = lappend_oid(all, c->relid);
		if (is_undisputed(c, candidates, trusts_name))
			undisputed = lappend(undisputed, c);
	}
	return (BifangWriterChoice){best_of(undisputed), undisputed == NIL ? all : NIL};
}

void
bifang_report_rivals(int elevel, const BifangLakeTable *row, const List *rivals, const char *hint)
{
	StringInfoData names;

	if (rivals == NIL)
		return;
	initStringInfo(&names);
	bifang_foreach_oid (relid, rivals)
		appendStringInfo(&names, "%s%s of role \"%s\"", names.len > 0 ? ", " : "",
						 bifang_qualified_name(relid),
						 GetUserNameFromId(bifang_relation_owner(relid), false));
	ereport(elevel,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("cannot tell which foreign table writes lake table %s.%s", row->ns, row->name),
			 errdetail("Foreign tables of different owners name it: %s.", names.data),
			 errhint("%s", hint)));
}
