/*
 * pg/ingest/mirror/staging.c: see staging.h.
 */
#include "pg/ingest/mirror/staging.h"

#include "access/table.h"
#include "catalog/pg_class.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"

#define TABLE_NAME "mirror_copy"

#define AT(member) BIFANG_MEMBER(BifangStaging, member)
static const Size columns[] = {AT(table),	AT(source),			AT(copy_began),	   AT(shape),
							   AT(targets), AT(first_snapshot), AT(last_snapshot), AT(leaf),
							   AT(page),	AT(bytes),			AT(bytes_read)};
static const BifangFields fields =
	BIFANG_FIELDS(TABLE_NAME, BifangStaging, offsetof(BifangStaging, row), columns);

/* ---- rows ---- */

/* The catalog must be no older than the rows. */
static List *
all_stagings(void)
{
	List *all = bifang_fields_read(&fields, NULL, InvalidAttrNumber, InvalidOid, NULL);

	InvalidateCatalogSnapshot();
	return all;
}

static char *
name_for(Oid source)
{
	return psprintf("bifang_copy_%u", source);
}

/* A user may drop the table, and after a restore its OID may be another one's. */
static bool
has_table(const BifangStaging *s)
{
	return get_rel_relkind(s->table) == RELKIND_FOREIGN_TABLE &&
		   strcmp(get_rel_name(s->table), name_for(s->source)) == 0;
}

static bool
is_for(const BifangStaging *s, const BifangMirror *m)
{
	return m->state == BIFANG_MIRROR_COPYING && m->source == s->source &&
		   m->copy_began == s->copy_began && has_table(s) &&
		   get_rel_namespace(s->table) == m->schema;
}

BifangStaging *
bifang_staging_of(const BifangMirror *m)
{
	bifang_foreach (BifangStaging, s, all_stagings())
		if (is_for(s, m))
			return s;
	return NULL;
}

void
bifang_staging_store(const BifangStaging *s)
{
	bifang_fields_write(&fields, s);
}

void
bifang_staging_set_shape(BifangStaging *s, const BfSourceShape *shape)
{
	s->shape = PointerGetDatum(shape->json);
	s->targets = NIL;
	for (int i = 0; i < shape->n_columns; i++)
		s->targets = lappend_int(s->targets, shape->columns[i].target);
}

BifangMirror
bifang_staging_as_mirror(const BifangStaging *s, const BifangMirror *m)
{
	BifangMirror staged = *m;

	staged.target = s->table;
	staged.has = (BifangMirrorContents){s->shape, s->targets, .left_out = m->has.left_out};
	return staged;
}

/* ---- tables ---- */

/* A lake table that is not managed would outlive a copy that is given up. */
bool
bifang_staging_becomes_mirror(const BifangMirrorSet *set, const BifangMirror *m)
{
	return !OidIsValid(m->target) && bifang_option_in(bifang_set_options(set), "managed") == NULL;
}

/* The roles but the owner that have privileges on the table $1. */
#define GRANTEES_SQL                                                        \
	"SELECT DISTINCT coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')" \
	" FROM pg_class, aclexplode(relacl) WHERE oid = $1::oid AND grantee <> relowner"

/* Default privileges would show the rows to roles that the mirror does not. */
static void
revoke_all(Oid relid)
{
	const BifangSpiRows roles =
		bifang_spi_internal(GRANTEES_SQL, 1, (const char *[]){psprintf("%u", relid)});

	for (uint64 i = 0; i < roles.n; i++)
		(void) bifang_capture_execute(psprintf("REVOKE ALL ON %s FROM %s",
											   bifang_qualified_name(relid),
											   bifang_spi_text(&roles, i, 1)));
}

/* The mirror's owner reads it at the end. */
static Oid
create_table(const BifangMirrorSet *set, const BifangMirror *m, BifangPlan *p)
{
	const DefElem *given = bifang_option_in(bifang_set_options(set), "bad_values");
	const char *bad_values = OidIsValid(m->target) ? bifang_table_option(m->target, "bad_values")
							 : given != NULL	   ? strVal(given->arg)
												   : NULL;
	List *options = list_make3(bifang_option_change("managed", "true"),
							   bifang_option_change("direct_load", "true"),
							   bifang_option_change("read_only", "true"));
	Oid relid;

	if (bad_values != NULL)
		options = lappend(options, bifang_option_change("bad_values", bad_values));
	relid = bifang_target_create(p, set->schema, name_for(m->source), set->asked.server, options);
	revoke_all(relid);
	if (OidIsValid(m->target) && bifang_relation_owner(m->target) != GetUserId())
		(void) bifang_capture_execute(
			psprintf("GRANT SELECT ON %s TO %s", bifang_qualified_name(relid),
					 quote_identifier(GetUserNameFromId(bifang_relation_owner(m->target), false))));
	return relid;
}

/* A new mirror is created under its own name first, which gives it its directory. No worker flushes
 * the table, so no snapshot ever has a part of the copy. */
BifangStaging *
bifang_staging_new(const BifangMirrorSet *set, const BifangMirror *m, BifangPlan *p, Oid created)
{
	BifangStaging *s = palloc(sizeof *s);

	bifang_staging_sweep(set);
	if (OidIsValid(created))
		bifang_target_rename(created, name_for(m->source));
	*s = (BifangStaging){OidIsValid(created) ? created : create_table(set, m, p), m->source,
						 m->copy_began};
	bifang_target_set_options(s->table, list_make1(bifang_option_change("worker", "false")));
	bifang_staging_set_shape(s, p->shape);
	return s;
}

BifangPlan *
bifang_staging_release(const BifangRun *r, const BifangStaging *s, const BifangMirror *m)
{
	BifangMirror staged = bifang_staging_as_mirror(s, m);
	DefElem *worker = bifang_option_in(bifang_set_options(r->set), "worker");
	BifangPlan *p;

	bifang_target_lock(r, list_make1_oid(s->table), AccessExclusiveLock);
	p = bifang_plan(r->set, &staged, DatumGetJsonbP(s->shape));
	if (p->needs_copy)
		bifang_upstream_refuse_changed(p->shape);
	p->name = m->name;
	bifang_target_alter(r, p, s->table);
	bifang_target_set_options(
		s->table, list_make1(worker != NULL ? worker : bifang_option_change("worker", NULL)));
	bifang_fields_delete(&fields, s);
	return p;
}

typedef struct Reading
{
	const BifangStaging *staging;
	const BfSourceShape *shape;
	TupleTableSlot *row;
	BifangRowFn take;
	void *arg;
} Reading;

static void
take_row(void *arg, TupleTableSlot *staged)
{
	const Reading *r = arg;

	ExecStoreAllNullTuple(r->row);
	bifang_foreach_int (from, r->staging->targets)
	{
		const int to = r->shape->columns[foreach_current_index(from)].target;

		if (from > 0 && to > 0)
		{
			r->row->tts_values[to - 1] = staged->tts_values[from - 1];
			r->row->tts_isnull[to - 1] = staged->tts_isnull[from - 1];
		}
	}
	r->take(r->arg, r->row);
}

/* The mirror may have been given other columns since the staging table was made. */
void
bifang_staging_read(const BifangStaging *s, const BfSourceShape *shape, Relation target,
					BifangRowFn take, void *arg)
{
	TupleDesc desc = CreateTupleDescCopy(RelationGetDescr(target));
	Reading r = {s, shape, MakeSingleTupleTableSlot(desc, &TTSOpsVirtual), take, arg};
	Relation rel = table_open(s->table, AccessShareLock);

	bifang_foreach_int (from, s->targets)
	{
		const int to = shape->columns[foreach_current_index(from)].target;

		if (to > 0 && TupleDescAttr(RelationGetDescr(target), to - 1)->attgenerated == '\0' &&
			get_atttype(s->table, (AttrNumber) from) != TupleDescAttr(desc, to - 1)->atttypid)
			bifang_upstream_refuse_changed(shape);
	}
	bifang_each_row(RelationGetRelid(rel), RelationGetDescr(rel), GetLatestSnapshot(), "true",
					take_row, &r);
	table_close(rel, NoLock);
}

static void
drop(void *staging)
{
	const BifangStaging *s = staging;

	if (has_table(s))
	{
		const BifangIdentitySwitch before = bifang_become_owner(s->table);

		bifang_capture_set("lock_timeout", "1");
		(void) bifang_capture_execute(
			psprintf("DROP FOREIGN TABLE %s", bifang_qualified_name(s->table)));
		bifang_become_again(before);
	}
	if (ItemPointerIsValid(&s->row))
		bifang_fields_delete(&fields, s);
}

/* A dump has the staging tables, but not their rows. */
static void
drop_restored(const BifangMirrorSet *set, const BifangMirror *m)
{
	BifangStaging s = {get_relname_relid(name_for(m->source), m->schema), m->source};

	if (m->state != BIFANG_MIRROR_COPYING && has_table(&s) &&
		has_privs_of_role(set->owner, bifang_relation_owner(s.table)) &&
		bifang_table_option(s.table, "read_only") != NULL &&
		bifang_table_option(s.table, "worker") != NULL && !bifang_is_mirror(s.table))
		(void) bifang_attempt(drop, &s);
}

void
bifang_staging_sweep(const BifangMirrorSet *set)
{
	bifang_foreach (const BifangMirror, m,
					bifang_set_rules(set)->follows_schema ? set->mirrors : NIL)
		drop_restored(set, m);
	bifang_foreach (BifangStaging, s, bifang_set_rules(set)->follows_schema ? all_stagings() : NIL)
	{
		bool counts = has_table(s) && get_rel_namespace(s->table) != set->schema;

		bifang_foreach (const BifangMirror, m, set->mirrors)
			counts |= is_for(s, m);
		if (!counts)
			(void) bifang_attempt(drop, s);
	}
}
