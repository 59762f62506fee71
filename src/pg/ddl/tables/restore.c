/*
 * pg/ddl/tables/restore.c: see restore.h.
 */
#include "pg/ddl/tables/restore.h"

#include "postmaster/bgworker.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/ddl/tables/dumped_readers.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/renew.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/table.h"

#define REPLACE_HINT "To replace the table's rows, TRUNCATE it and restore its data alone."

/* ---- the state ---- */

void
bifang_restore_expect_catalog(void)
{
	bifang_restoring_lock();
	bifang_foreach (BifangRestoring, r, bifang_restoring_all())
		if (r->takes_catalog && r->loader == 0 && bifang_renew_state(r->relid) != NULL)
		{
			r->loader = bifang_restoring_begin_data();
			bifang_restoring_write(r);
		}
}

/* What retention deletes, it would also delete from the dump's rows. */
static bool
is_job(void)
{
	return MyBgworkerEntry != NULL && strcmp(MyBgworkerEntry->bgw_library_name, "bifang_fdw") == 0;
}

void
bifang_restore_end(Oid relid)
{
	BifangRestoring *r = bifang_renew_state(relid);

	if (r == NULL && !is_job() && bifang_restoring_unloaded(relid) != NULL)
		(void) bifang_restoring_end(relid);
	if (r == NULL || is_job())
		return;
	if (r->state != BIFANG_RESTORING_AWAITING)
	{
		if (r->loader == 0)
			(void) bifang_restoring_end(relid);
	}
	else if (r->loader == 0)
	{
		if (r->creator == bifang_restoring_session() && bifang_create_on_ddl)
			bifang_renew(relid, false);
	}
	else if (bifang_restoring_end(relid))
	{
		r->state = BIFANG_RESTORING_DISTURBED;
		ItemPointerSetInvalid(&r->row);
		bifang_restoring_write(r);
	}
}

/* A constraint always reaches a lake table that exists, because the rows must obey it. */
bool
bifang_restore_defines(Oid relid)
{
	const BifangDumpForm form = bifang_dump_form();
	const BifangRestoring *r = bifang_renew_state(relid);

	if (form == BIFANG_DUMP_DROP)
		return true;
	if (form == BIFANG_DUMP_NONE)
		bifang_restore_end(relid);
	if (r == NULL || form == BIFANG_DUMP_NONE)
		return false;
	if (r->state == BIFANG_RESTORING_KEPT)
		return form == BIFANG_DUMP_COLUMN && r->creator == bifang_restoring_session();
	return r->state == BIFANG_RESTORING_AWAITING && r->loader == 0;
}

/* The jobs are other sessions than the one that has created the tables. That one may be a user's,
 * or a job's behind a pooler. */
bool
bifang_restore_skips_truncate(Oid relid)
{
	const BifangRestoring *r;
	BifangOptions o;

	if (!bifang_dump_truncates() || !bifang_binding_options(relid, &o) ||
		!bifang_manages_outside(&o))
		return false;
	r = bifang_renew_state(relid);
	if (r == NULL || r->creator == bifang_restoring_session())
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("a restore cannot truncate table \"%s\"", get_rel_name(relid)),
						errdetail("A restore does not replace a table of an outside catalog."),
						errhint("If this is no restore, run RESET ALL first.")));
	return true;
}

/* ---- rows that are left out ---- */

typedef struct Skipper
{
	BifangSink sink;
	Oid relid;
	const char *reason;
	bool whole_table;
	bool compares;	  /* the table should have the dump's rows already */
	bool has_catalog; /* the dump's catalog has arrived */
	int64 n_rows;
} Skipper;

static void
skip_row(BifangSink *sink, TupleTableSlot *row)
{
	((Skipper *) sink)->n_rows++;
}

/* A dump has rows only for tables that can read. If this one cannot, the restore may have taken a
 * stranger's table for the writer, and nothing else would load these rows. */
static void
check_rows_are_spare(const Skipper *s)
{
	BifangLakeTable row;
	BifangOptions o;
	Oid writer;

	if (!bifang_binding_options(s->relid, &o) || !bifang_find_named(&o, &row) ||
		bifang_may_read_lake(&o, &row))
		return;
	writer = bifang_lake_writer(&row);
	if (OidIsValid(writer) &&
		(s->has_catalog || bifang_owns_lake_table(writer) || bifang_has_any_row(writer)))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("cannot restore the rows of foreign table \"%s\"", get_rel_name(s->relid)),
			 errdetail("Lake table %s.%s belongs to another role.", row.ns, row.name),
			 errhint("Leave the tables that must not write it out of the restore.")));
}

static void
end_skipping(BifangSink *sink)
{
	static Oid told = InvalidOid; /* pg_dump --inserts writes a statement for each row */
	const Skipper *s = (const Skipper *) sink;

	if (s->compares &&
		bifang_has_row(s->relid,
					   psprintf("HAVING pg_catalog.count(*) OPERATOR(pg_catalog.<>) " INT64_FORMAT,
								s->n_rows)))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("foreign table \"%s\" does not have the " INT64_FORMAT " rows of the dump",
						get_rel_name(s->relid), s->n_rows),
				 errdetail("%s", s->reason), errhint(REPLACE_HINT)));
	if (s->n_rows == 0 || (!s->whole_table && told == s->relid))
		return;
	check_rows_are_spare(s);
	told = s->relid;
	ereport(WARNING, (errmsg("rows of foreign table \"%s\" are not loaded from the dump",
							 get_rel_name(s->relid)),
					  errdetail("%s", s->reason)));
}

static void
refuse_lost(const BifangRestoring *r)
{
	ereport(ERROR,
			(errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
			 errmsg("cannot restore the rows of foreign table \"%s\"", get_rel_name(r->relid)),
			 errdetail("Its outside catalog no longer has the table."),
			 errhint("In a staging copy, leave out the table's data. To create the table in the "
					 "catalog, %srepeat the restore with --clean and "
					 "PGOPTIONS='-c bifang.restore_lost_tables=on'.",
					 r->state == BIFANG_RESTORING_KEPT ? "call bifang.drop_table(), and " : "")));
}

static BifangSink *
new_skipper(const BifangRestoring *r, bool whole_table)
{
	Skipper *s = palloc(sizeof *s);
	BifangOptions o;

	bifang_options_get(r->relid, &o);
	*s = (Skipper){{skip_row, end_skipping},
				   r->relid,
				   "Another foreign table has the rows of its lake table.",
				   whole_table,
				   .has_catalog = r->loader != 0};
	if (!bifang_options_outside(&o) || r->state == BIFANG_RESTORING_SECOND)
		return &s->sink;
	if (o.changes_since == NULL && bifang_renew_is_lost(&o))
		refuse_lost(r);
	if (r->state == BIFANG_RESTORING_AWAITING && !r->takes_catalog)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("a restore cannot replace the table that foreign table \"%s\" has "
							   "in an outside catalog",
							   get_rel_name(r->relid)),
						errhint("Leave its data out of the dump, and bind it with "
								"bifang.create_missing_tables().")));
	s->reason = "A restore does not replace a table of an outside catalog.";
	s->compares = whole_table && (r->state == BIFANG_RESTORING_KEPT || r->loader == r->creator);
	return &s->sink;
}

/* ---- the rows of a dump ---- */

/* Without a dump's catalog, nothing tells its INSERT from that of a script which follows it. Only
 * pg_restore runs no such script. */
static void
check_insert(Oid relid)
{
	if (bifang_client_is("pg_restore"))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("cannot insert into foreign table \"%s\" while it is being restored",
					get_rel_name(relid)),
			 errdetail("If these rows are the dump's, its lake table may have them already."),
			 errhint("To add rows, run RESET ALL first. To replace them, use pg_restore or a dump "
					 "without --inserts.")));
}

/* Do the INSERTs of a plain dump with --clean replace a kept table's rows? They do if the script
 * has dropped a managed table, whose rows an ordinary DROP would have taken along. */
static bool
inserts_replace(const BifangRestoring *r)
{
	BifangOptions o;

	bifang_options_get(r->relid, &o);
	return o.managed && bifang_options_show_present(&o) && r->creator == bifang_restoring_session();
}

/* Checks the first rows for a table that was restored without any. From pg_restore they are most
 * likely a second pass over the archive. A plain script is more likely a seed. */
static void
check_second_pass(Oid relid, bool whole_table)
{
	const BifangRestoring *r = bifang_restoring_unloaded(relid);
	const bool refuses = bifang_client_is("pg_restore");

	if (r == NULL)
		return;
	if ((refuses || (whole_table && r->loader != bifang_restoring_session())) &&
		bifang_has_any_row(relid))
		ereport(refuses ? ERROR : WARNING,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("foreign table \"%s\" already has the rows of its original",
						get_rel_name(relid)),
				 errdetail("It was restored without data, so it reads the original's files."),
				 errhint(REPLACE_HINT " To add rows, load a plain script with psql.")));
	(void) bifang_restoring_end(relid);
}

BifangSink *
bifang_restore_sink(Relation rel, bool whole_table)
{
	const Oid relid = RelationGetRelid(rel);
	const BifangRestoring *r;

	if (!bifang_dump_loads(relid))
	{
		bifang_restore_end(relid);
		return NULL;
	}
	bifang_dumped_readers_note(relid);
	r = bifang_renew_state(relid);
	if (r != NULL && r->state == BIFANG_RESTORING_DEFINED)
		return NULL;
	if (r != NULL && r->state == BIFANG_RESTORING_KEPT && !whole_table && !inserts_replace(r))
		check_insert(relid);
	r = bifang_renew_detach_past(r);
	if (bifang_renew_is_due(r))
	{
		bifang_renew(relid, true);
		r = bifang_renew_state(relid);
	}
	if (r == NULL)
		check_second_pass(relid, whole_table);
	else if (r->state == BIFANG_RESTORING_TWIN)
		r = bifang_renew_choose_twin(relid);
	if (r == NULL || r->state == BIFANG_RESTORING_LOADING)
		return NULL;
	if (r->state == BIFANG_RESTORING_DISTURBED)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_IN_USE),
				 errmsg("foreign table \"%s\" was changed during its restore", get_rel_name(relid)),
				 errhint(REPLACE_HINT)));
	if (!whole_table && r->loader == 0)
		check_insert(relid);
	return new_skipper(r, whole_table);
}
