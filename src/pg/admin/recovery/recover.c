/*
 * pg/admin/recovery/recover.c: bifang.recover(): tables out of what their directories say.
 *
 * For who comes back after DROP EXTENSION, lost the catalog, or brings directories from elsewhere.
 *
 *   table    a directory in the server's warehouse with a mark (pg/table/owner/owner.h) of no
 * catalog that lives; its metadata is the last that is known to be committed
 *            (pg/table/owner/witness.h). If there is a later one, either may lack rows that the
 * other has: the caller must name one, `force` or not Tables without a mark are known from
 * guests.h. Those of this database come first, those that were dropped last ledgers  directories
 * and offload files with that table's uuid; a ledger that is there in both forms is read from the
 * file. All are closed. Offload files that a copy of the database put beside them are taken when
 * that is gone and their numbers are free. end      of a directory what the mark says, else all
 * whole batches that are there; then rows of a transaction that a crash ended may be among them,
 * and a NOTICE says so
 *
 *   gaps     entries that the lake names and no file has were in bifang.tail. What Parquet has of
 *            them is not missed; `force` gives up the others, as repair.c does
 *
 * Ledgers that were released stay so, whatever is left of them. Numbers of ledgers stay, since the
 * lake names entries by them. A table whose lake names what is not there, or whose ledgers' numbers
 * are taken, is told of and left alone. A directory gets its new owner from bifang.adopt(), once
 * the rows are committed; until then its mark names the heir, so that no second database takes it.
 */
#include "postgres.h"

#include "access/xact.h"
#include "fmgr.h"
#include "funcapi.h"
#include "lake/inspect/ledger.h"
#include "lake/inspect/metadata_files.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/tuplestore.h"

#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/feeds.h"
#include "pg/ddl/tables/names.h"
#include "pg/maintain/gc/guests.h"
#include "pg/maintain/gc/places.h"
#include "pg/ddl/options/servers.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/remove.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"
#include "lake/write/file_names.h"
#include "pg/table/owner/witness.h"

PG_FUNCTION_INFO_V1(bifang_recover);

typedef struct Live
{
	int64 id;
	const char *dir;
	BifangMark mark;
} Live;

typedef struct Recovery
{
	ReturnSetInfo *rsinfo;
	BfArena *arena;
	BifangOptions o;
	BfStore *store;
	BifangListing *listing;
	const char *catalog;
	bool force;
	const char *chosen; /* name of a metadata file, of any table; "" = none */
	List *live;			/* Live *, of any table */
	List *copiers;		/* char *: the writer_of() each copy's directory */
} Recovery;

/* A table that is being put together. */
typedef struct Finding
{
	const char *dir;
	BifangMark mark;
	BifangLakeTable row;
	const BfIcePlan *plan;
	List *ledgers;			  /* BifangLedger * */
	const char *offload_root; /* NULL = the table has none of its own */
	int64 released;			  /* ledgers below it */
	int64 entries;
	int64 gone; /* entries that were given up */
	char *problem;
} Finding;

/* Ledgers ------------------------------------------------------------------------------------- */

static BifangLedger *
ledger_of(const Finding *f, int64 id)
{
	bifang_foreach (BifangLedger, l, f->ledgers)
		if (l->id == id)
			return l;
	return NULL;
}

static void
set_problem(Finding *f, int64 ledger_id, const BfError *err)
{
	if (f->problem == NULL)
		f->problem = psprintf("ledger " INT64_FORMAT ": \"%s\": %s", ledger_id,
							  bifang_shown(err->object), bifang_shown(err->text));
}

static void
set_end(Recovery *r, Finding *f, const Live *live, BifangLedger *l)
{
	BfLedgerEnd end = live->mark.end;
	BfError err = {0};

	if (end.entry < 0)
	{
		if (bf_inspect_end(r->arena, live->dir, &end, &err) != BF_OK)
			set_problem(f, live->id, &err);
		if (end.entry > 0)
			ereport(NOTICE, (errmsg("the end of ledger " INT64_FORMAT " is not known", live->id),
							 errdetail("Rows of a transaction that was not committed may be among "
									   "its %lld.",
									   (long long) end.entry)));
	}
	l->end_entry = l->files_entry = end.entry;
	l->end_segment = end.segment;
	l->end_position = end.position;
}

static void
set_schema(Recovery *r, Finding *f, BfLedgerPlace place, const char *path, BifangLedger *l)
{
	BfSchema *schema;
	BfError err = {0};

	if (bf_exec_ledger_schema(r->arena, place, bf_file_ref(r->store, path), NULL, &schema, &err) ==
		BF_OK)
		l->schema_id = schema->schema_id;
	else
		set_problem(f, l->id, &err);
}

static BifangLedger *
new_ledger(const Finding *f, int64 id)
{
	BifangLedger *l = palloc0(sizeof *l);

	l->id = id;
	l->state = BIFANG_LEDGER_CLOSED;
	l->table_uuid = f->mark.uuid;
	l->origin = f->mark.origin;
	return l;
}

static BifangLedger *
add_without_bytes(Recovery *r, Finding *f, int64 id)
{
	BifangLedger *l = new_ledger(f, id);

	l->state = BIFANG_LEDGER_TRIMMED;
	l->live_dir = psprintf("%s/" INT64_FORMAT, r->o.live_dir, id);
	f->ledgers = lappend(f->ledgers, l);
	return l;
}

static void
add_live(Recovery *r, Finding *f)
{
	bifang_foreach (const Live, live, r->live)
	{
		BifangLedger *l;

		CHECK_FOR_INTERRUPTS();
		if (strcmp(live->mark.uuid, f->mark.uuid) != 0 || live->id < f->released)
			continue;
		l = new_ledger(f, live->id);
		l->live_dir = live->dir;
		l->origin = live->mark.origin != NULL ? live->mark.origin : f->mark.origin;
		l->lost = live->mark.lost[0] != '\0' ? live->mark.lost : NULL;
		set_end(r, f, live, l);
		if (l->end_entry <= 0)
			continue;
		if (ledger_of(f, live->id) != NULL && f->problem == NULL)
			f->problem = psprintf("ledger " INT64_FORMAT " is there twice", live->id);
		set_schema(r, f, BF_LEDGER_LIVE, live->dir, l);
		f->ledgers = lappend(f->ledgers, l);
	}
}

/* Its last rows are of the transaction that wrote it (pg/table/owner/witness.h). If that was rolled
 * back a later file may have other rows by these numbers, so it proves nothing that the lake names
 * them.
 */
static bool
is_in_doubt(const Recovery *r, Finding *f, const char *path)
{
	if (!bifang_witness_doubts(r->store, path))
		return false;
	if (f->problem == NULL)
		f->problem =
			psprintf("whether the last rows of \"%s\" were committed is not known; to take "
					 "them remove the file beside it that ends in " BIFANG_DOUBT_SUFFIX
					 ", else move both away",
					 bifang_shown(path));
	return true;
}

/* A copy of a ledger that is there as a directory too counts when it is whole. Another database
 * that had the table (`of`) gave numbers, too, to ledgers of its own. */
static void
add_offload(Recovery *r, Finding *f, int64 id, const char *path, const char *of)
{
	BifangLedger *l = ledger_of(f, id);
	BfOffloadFile *file;
	BfError err = {0};
	int64 n;

	if (l != NULL && of != NULL && strcmp(l->origin, of) != 0)
	{
		ereport(NOTICE,
				(errmsg("\"%s\" is not recovered", bifang_shown(path)),
				 errdetail("It is of database %s (system identifier/oid), and the table has "
						   "a ledger of that number.",
						   of)));
		return;
	}
	if (bf_offload_open(r->arena, bifang_listing_file(r->listing, path), NULL, &file, &err) !=
		BF_OK)
	{
		if (l == NULL)
			set_problem(f, id, &err);
		return;
	}
	n = bf_offload_info(file)->n_entries;
	if (l != NULL && (l->state == BIFANG_LEDGER_OFFLOADED
						  ? of != NULL || bf_offload_is_earlier(path, l->offload_path)
						  : l->end_entry > n))
		return;
	if (is_in_doubt(r, f, path))
		return;
	if (l == NULL)
		l = add_without_bytes(r, f, id);
	l->state = BIFANG_LEDGER_OFFLOADED;
	l->offload_path = path;
	l->end_entry = l->files_entry = n;
	l->end_segment = 0;
	l->end_position = bf_offload_info(file)->file_bytes;
	set_schema(r, f, BF_LEDGER_OFFLOAD, path, l);
}

/* A load is all of one transaction, so that was committed if the lake names any of its rows. */
static void
add_load(Recovery *r, Finding *f, int64 id, const char *path)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, r->store, f->row.metadata_location);
	BifangLedger *l;
	BfIceLoaded *load;
	BfError err = {0};

	if (ledger_of(f, id) != NULL ||
		(bf_coverage_of(&f->plan->covered, id)->n == 0 && is_in_doubt(r, f, path)))
		return;
	if (bifang_load_file_read(r->arena, InvalidOid, t, path, &load, &err) != BF_OK)
	{
		set_problem(f, id, &err);
		return;
	}
	l = add_without_bytes(r, f, id);
	l->state = BIFANG_LEDGER_OFFLOADED;
	l->schema_id = t->schema->schema_id;
	l->offload_path = path;
	l->end_entry = l->files_entry = load->rows;
	l->end_position = load->bytes;
}

/* NULL: not the directory of another database that had the table, or that one lives and has them.
 */
static const char *
database_of_directory(const char *name)
{
	char *origin = pstrdup(name);
	char *dash = strchr(origin, '-');

	if (dash == NULL || strchr(name, '.') != NULL)
		return NULL;
	*dash = '/';
	return bifang_owner_lives(origin) ? NULL : origin;
}

/* `of`: the database that they are of, NULL = the table's own. */
static void
add_offloads(Recovery *r, Finding *f, const char *dir, const char *of)
{
	List *names = bifang_names_in(r->listing, dir);

	bifang_foreach (const char, name, names)
	{
		int64 id = bf_ledger_of_name(name, ".bfo");

		CHECK_FOR_INTERRUPTS();
		if (id < f->released || bf_name_final_length(name) != strlen(name))
			continue;
		if (bf_is_load_file(name))
			add_load(r, f, id, psprintf("%s/%s", dir, name));
		else
			add_offload(r, f, id, psprintf("%s/%s", dir, name), of);
	}
}

/* The table's own first, and of those the oldest directory. */
static void
add_all_offloads(Recovery *r, Finding *f)
{
	const char *dirs[] = {psprintf("%s/" BF_OLD_OFFLOAD_DIR, f->dir),
						  psprintf("%s/" BF_OFFLOAD_DIR, f->dir)};
	BifangMark m;

	for (int i = 0; i < (int) lengthof(dirs); i++)
		add_offloads(r, f, dirs[i], NULL);
	if (f->offload_root != NULL &&
		bifang_mark_read(r->store, f->offload_root, &m) == BIFANG_MARK_READ &&
		strcmp(m.uuid, f->mark.uuid) == 0)
		add_offloads(r, f, psprintf("%s/" BF_OFFLOAD_DIR, f->offload_root), NULL);
	for (int i = 0; i < (int) lengthof(dirs); i++)
		bifang_foreach (char, name, bifang_names_in(r->listing, dirs[i]))
		{
			const char *other = database_of_directory(name);

			if (other != NULL)
				add_offloads(r, f, psprintf("%s/%s", dirs[i], name),
							 strcmp(other, f->mark.origin) == 0 ? NULL : other);
		}
}

/* Tables -------------------------------------------------------------------------------------- */

/* A name. With a problem it is the newest, whose numbers of ledgers are reserved, or NULL. */
static const char *
choose_metadata(const Recovery *r, Finding *f)
{
	List *names = bifang_names_in(r->listing, psprintf("%s/metadata", f->dir));
	const char *witnessed =
		f->mark.guest_of != NULL || (bf_is_uri(f->dir) && f->mark.metadata[0] != '\0')
			? f->mark.metadata
			: bifang_witness_read(r->store, f->dir);
	const char **all = palloc(sizeof *all * (Size) list_length(names));
	/* Others may have gone on with a registered table after its catalog took leave. */
	const BfMetadataFiles files = {all, list_length(names), r->chosen, witnessed,
								   strcmp(witnessed, f->mark.metadata) == 0 &&
									   f->mark.guest_of == NULL};
	const char *name;
	const char *question;

	for (int i = 0; i < list_length(names); i++)
		all[i] = list_nth(names, i);
	BIFANG_CALL(bf_choose_metadata_file, r->arena, &files, &name, &question);
	if (name == NULL)
		f->problem = pstrdup("it has no metadata file");
	else if (question != NULL && strcmp(witnessed, BIFANG_WITNESS_PURGED) == 0)
		f->problem = psprintf("it was dropped with purge; metadata => '%s' takes what is left",
							  bifang_shown(name));
	else if (question != NULL)
		f->problem = pstrdup(bifang_shown(question));
	return name;
}

/* False: it can't be read as a table. */
static bool
find_metadata(Recovery *r, Finding *f)
{
	const char *name = choose_metadata(r, f);
	const char *path;
	BfIceTable *t;
	BfError err = {0};

	if (name == NULL)
		return false;
	path = psprintf("%s/metadata/%s", f->dir, name);
	if (bf_ice_load(r->arena, r->store, path, NULL, &t, &err) != BF_OK)
	{
		f->problem = psprintf("\"%s\": %s", bifang_shown(err.object), bifang_shown(err.text));
		return false;
	}
	if (strcmp(t->metadata->uuid, f->mark.uuid) != 0)
	{
		f->problem = psprintf("\"%s\" is of another table", bifang_shown(path));
		return false;
	}
	if (f->problem == NULL && strcmp(f->mark.metadata, name) != 0)
		ereport(NOTICE, (errmsg("the last deletes in \"%s\" are not known", bifang_shown(f->dir)),
						 errdetail("Rows that were deleted or updated after its last commit have "
								   "their old values again.")));
	f->row.metadata_location = path;
	f->row.uuid = f->mark.uuid;
	f->offload_root = bifang_table_offload_root(t);
	f->released = bf_ice_released(t->metadata);
	f->plan = bifang_lake_open(CurrentMemoryContext, r->store, path)->plan;
	return true;
}

/* Whatever the lake names of ledgers must be there, or it would be missing in results. What is in
 * Parquet needs its ledger no more. */
static void
close_gap(Recovery *r, Finding *f, int64 id, const BfRangeSet *covered)
{
	BifangLedger *l = ledger_of(f, id);
	BfRange behind = {l != NULL ? l->end_entry : 0,
					  covered->n > 0 ? covered->ranges[covered->n - 1].last : -1};
	BfRangeSet gap = {1, &behind};
	BfRangeSet lost;
	BfRangeSet missed;

	CHECK_FOR_INTERRUPTS();
	if (behind.first > behind.last)
		return;
	BIFANG_CALL(bf_rangeset_subtract, r->arena, &gap, bf_coverage_of(&f->plan->covered_parquet, id),
				&missed);
	if (missed.n > 0 && !r->force)
		f->problem = psprintf(
			"entry " INT64_FORMAT " of ledger " INT64_FORMAT
			", which the lake names, is not there; force => true goes on without such entries",
			(int64) missed.ranges[0].first, id);
	f->gone += bf_rangeset_count(&missed);
	if (l == NULL && missed.n == 0)
		return;
	if (l == NULL)
		l = add_without_bytes(r, f, id);
	lost = bifang_ledger_lost(r->arena, l);
	BIFANG_CALL(bf_rangeset_union, r->arena, &lost, &gap, &lost);
	l->lost = BIFANG_TEXT(bf_rangeset_format, &lost);
	l->end_entry = behind.last + 1;
}

static void
check_numbers(Finding *f)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());

	bifang_foreach (BifangLedger, l, f->ledgers)
		if (f->problem == NULL && bifang_catalog_ledger(l->id, snap))
			f->problem =
				psprintf("number " INT64_FORMAT " of a ledger is taken by a newer one", l->id);
	UnregisterSnapshot(snap);
}

/* Rows of a new ledger with a number that the lake covers would count as being there already. Also
 * for a table that is left alone: it may come later. */
static void
reserve_numbers(const Finding *f)
{
	const BfCoverage *covered = &f->plan->covered;
	int64 id_max =
		covered->n > 0 ? covered->items[covered->n - 1].ledger_id : covered->whole_below - 1;

	bifang_foreach (BifangLedger, l, f->ledgers)
		id_max = Max(id_max, l->id);
	if (id_max > 0)
		bifang_catalog_reserve_ledger_ids(id_max);
}

/* Whether the other's transaction has committed can't be seen from here. */
static void
become_heir(const Recovery *r, Finding *f)
{
	const char *name = strrchr(f->row.metadata_location, '/') + 1;
	BifangMark m = f->mark;

	if (m.heir != NULL && bifang_owner_lives(m.heir) && strcmp(r->chosen, name) != 0)
	{
		f->problem = psprintf("database %s (system identifier/oid) has recovered it; if that has "
							  "not kept it, metadata => '%s' takes it",
							  bifang_shown(m.heir), bifang_shown(name));
		return;
	}
	m.heir = bifang_catalog_origin();
	bifang_mark_write(r->store, f->dir, &m);
}

static void
write_rows(Recovery *r, Finding *f)
{
	CommandId cid = GetCurrentCommandId(true);
	BifangFileId id;

	Assert(f->problem == NULL && f->row.metadata_location != NULL && f->row.id == 0);
	f->row.catalog = r->catalog;
	bifang_catalog_insert_table(&f->row);
	bifang_ownership_resume(&f->row, false);
	bifang_foreach (BifangLedger, l, f->ledgers)
	{
		Assert((l->end_entry > 0 || l->released) && l->state != BIFANG_LEDGER_OPEN);
		l->table_id = f->row.id;
		l->catalog = f->row.catalog;
		l->ns = f->row.ns;
		l->table = f->row.name;
		bifang_catalog_insert_ledger(l, NULL, cid);
		if (l->files_entry > 0)
			bifang_catalog_insert_append(l, bifang_ledger_files_end(l), PG_INT64_MAX, cid);
		/* As if the files had been cut. */
		if (l->end_entry > l->files_entry)
			bifang_catalog_insert_append(
				l, (BfLedgerEnd){l->end_entry, l->end_segment, l->end_position + 1}, PG_INT64_MAX,
				cid);
		/* It waited in the queue of the catalog that is gone. */
		if (l->state == BIFANG_LEDGER_OFFLOADED && bifang_file_id(l->live_dir, &id))
			bifang_catalog_insert_garbage(l->live_dir, true, "ledger offloaded");
		f->entries += l->files_entry;
	}
	CommandCounterIncrement();
}

static bool
has_unflushed_rows(const Finding *f)
{
	bifang_foreach (const BifangLedger, l, f->ledgers)
	{
		const BfRangeSet *covered = bf_coverage_of(&f->plan->covered, l->id);

		if (l->files_entry - 1 > (covered->n > 0 ? covered->ranges[covered->n - 1].last : -1))
			return true;
	}
	return false;
}

/* Unless the catalog took leave, the offsets in the metadata are those of the last commit. */
static void
outdate_offsets(const Recovery *r, const Finding *f)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, r->store, f->row.metadata_location);
	const BfIceProperties *properties = &t->metadata->properties;
	const char *prefix = bifang_feed_property("");

	for (int32 i = 0; i < properties->n; i++)
	{
		BifangFeedState state;
		BifangFeedMark mark;

		if (strncmp(properties->keys[i], prefix, strlen(prefix)) != 0)
			continue;
		state =
			bifang_feed_state(f->row.id, bifang_shown(properties->keys[i] + strlen(prefix)), NULL);
		mark = bifang_feed_mark_in(&state, t);
		mark.past.is_outdated = true;
		state.offsets = bifang_feed_mark_text(&mark);
		bifang_feed_state_store(&state);
	}
}

static void
put_row(Recovery *r, const Finding *f)
{
	Datum values[5] = {CStringGetTextDatum(f->row.ns), CStringGetTextDatum(f->row.name),
					   Int32GetDatum(list_length(f->ledgers) - (f->released > 0)),
					   Int64GetDatum(f->entries)};
	bool nulls[5] = {false, false, f->problem != NULL, f->problem != NULL,
					 f->problem == NULL && f->gone == 0};

	if (f->problem != NULL)
		values[4] = CStringGetTextDatum(psprintf("%s: %s", bifang_shown(f->dir), f->problem));
	else if (f->gone > 0)
		values[4] = CStringGetTextDatum(psprintf(
			INT64_FORMAT " entries that the lake names are gone; bifang.ledgers shows them",
			f->gone));
	tuplestore_putvalues(r->rsinfo->setResult, r->rsinfo->setDesc, values, nulls);
}

/* Of a catalog that is no more? */
static bool
is_left(const BifangMark *m, const char *dir)
{
	switch (bifang_owner_by(m, dir, NULL))
	{
		case BIFANG_OWNER_FORMER: return true;
		case BIFANG_OWNER_OTHER: return !bifang_owner_lives(m->origin);
		default: return false;
	}
}

static void
recover_table(Recovery *r, const char *dir, const BifangMark *mark)
{
	Finding f = {.dir = dir, .mark = *mark};
	BifangOptions o = r->o;
	BifangLakeTable existing;

	CHECK_FOR_INTERRUPTS();
	Assert(is_left(mark, dir));
	if (bifang_catalog_has_uuid(mark->uuid))
		return;
	f.row.ns = o.ns = bifang_shown(mark->ns);
	f.row.name = o.table = bifang_shown(mark->name);
	if (mark->ns[0] == '\0' || mark->name[0] == '\0')
		f.problem = pstrdup("its ownership marker lacks the table's name");
	else if (mark->guest_of != NULL && strcmp(bifang_shown(mark->guest_of), r->catalog) != 0)
		f.problem =
			psprintf("it is for the server of catalog \"%s\"", bifang_shown(mark->guest_of));
	else if (bifang_lookup_now(&o, &existing))
		f.problem = pstrdup("a table of that name exists");
	else if (find_metadata(r, &f))
	{
		add_live(r, &f);
		add_all_offloads(r, &f);
		for (int32_t i = 0; i < f.plan->covered.n && f.problem == NULL; i++)
			close_gap(r, &f, f.plan->covered.items[i].ledger_id, &f.plan->covered.items[i].ranges);
		if (f.released > 0)
			add_without_bytes(r, &f, f.released - 1)->released = true;
		check_numbers(&f);
		reserve_numbers(&f);
		if (f.problem == NULL && mark->guest_of == NULL)
			become_heir(r, &f);
		if (f.problem == NULL)
		{
			write_rows(r, &f);
			if (strcmp(strrchr(f.row.metadata_location, '/') + 1, mark->metadata) != 0 &&
				has_unflushed_rows(&f))
				outdate_offsets(r, &f);
		}
	}
	put_row(r, &f);
}

/* Directories --------------------------------------------------------------------------------- */

/* A mark of version 0.1 has no origin. In the server's own directory it is that of its table. */
static bool
is_left_ledger(const Recovery *r, const char *root, Live *live)
{
	if (bifang_mark_read(r->store, live->dir, &live->mark) == BIFANG_MARK_READ)
		return is_left(&live->mark, live->dir);
	live->mark.uuid = bifang_mark_old_uuid(live->dir);
	live->mark.origin = NULL;
	return live->mark.uuid != NULL && strcmp(root, r->o.live_dir) == 0;
}

static void
collect_live(Recovery *r, const char *root)
{
	List *names = bifang_names_in(r->listing, root);

	bifang_foreach (char, name, names)
	{
		Live live = {.id = bf_ledger_of_name(name, "")};

		CHECK_FOR_INTERRUPTS();
		live.dir = psprintf("%s/%s", root, name);
		if (live.id >= 0 && is_left_ledger(r, root, &live))
			r->live = lappend(r->live, memcpy(palloc(sizeof live), &live, sizeof live));
	}
}

/* Below the default directory a database of another number may have left some. */
static void
collect_all_live(Recovery *r)
{
	char *root = psprintf("%s/bifang/live", DataDir);
	List *names;

	if (strcmp(r->o.live_dir, psprintf("%s/%u", root, MyDatabaseId)) != 0)
	{
		collect_live(r, r->o.live_dir);
		return;
	}
	names = bifang_names_in(r->listing, root);
	bifang_foreach (char, name, names)
		collect_live(r, psprintf("%s/%s", root, name));
}

static void
recover_guests(Recovery *r)
{
	List *marks = bifang_guests();

	bifang_foreach (BifangMark, mark, marks)
	{
		const char *dir = bifang_parent_of(bifang_parent_of(mark->metadata));

		mark->metadata = strrchr(mark->metadata, '/') + 1;
		if (is_left(mark, dir))
			recover_table(r, dir, mark);
	}
}

/* Who comes first has the name and the numbers of ledgers, and each database counts those from 1.
 */
typedef enum Turn
{
	OWN_TABLES,
	TABLES_OF_OTHERS,
	TABLES_OF_COPIERS, /* such as a table that a migration has created in a clone for staging */
	DROPPED_TABLES,
	COPIES_OF_OTHERS
} Turn;

static char *
writer_of(const BifangMark *m)
{
	return psprintf("%s %s %s", m->origin, m->catalog_id, m->identity);
}

static Turn
turn_of(const Recovery *r, const BifangMark *m, const char *dir)
{
	if (strrchr(dir, '/')[1] == BF_LINKED_COPY_PREFIX[0] && !bifang_owner_was_here(m, dir))
		return COPIES_OF_OTHERS;
	if (bifang_witness_says_dropped(r->store, dir))
		return DROPPED_TABLES;
	if (bifang_owner_was_here(m, dir))
		return OWN_TABLES;
	return bifang_has_text(r->copiers, writer_of(m)) ? TABLES_OF_COPIERS : TABLES_OF_OTHERS;
}

/* Recovers what this database had as a copy of the table when it dropped the extension. The commits
 * of other copies are no part of the table, but a restored server may never have adopted it. */
static void
recover_copies(Recovery *r, const char *table_dir, const BifangMark *of_table)
{
	const char *copies = psprintf("%s/" BF_COPIES_DIR, table_dir);

	bifang_foreach (const char, name, bifang_names_in(r->listing, copies))
	{
		const char *dir = psprintf("%s/%s", copies, name);
		BifangMark m;

		if (bifang_mark_read(r->store, dir, &m) != BIFANG_MARK_READ || !is_left(&m, dir))
			continue;
		if (!bifang_has_text(r->copiers, writer_of(&m)))
			r->copiers = lappend(r->copiers, writer_of(&m));
		if (bifang_mark_has_left(&m) && bifang_owner_was_here(&m, dir))
			recover_table(r, dir, &m);
		else if (is_left(of_table, table_dir))
			ereport(NOTICE,
					(errmsg("\"%s\" is not recovered", bifang_shown(dir)),
					 errdetail("A copy of the database has written its own version of the table "
							   "there."),
					 errhint("To read that version, make it the option \"location\" of a foreign "
							 "table.")));
	}
}

static void
recover_in(Recovery *r, const char *dir, int depth, Turn turn)
{
	List *names = bifang_names_in(r->listing, dir);

	bifang_foreach (char, name, names)
	{
		char *path = psprintf("%s/%s", dir, name);
		BifangMark mark;

		CHECK_FOR_INTERRUPTS();
		if (bifang_mark_read(r->store, path, &mark) != BIFANG_MARK_READ)
		{
			if (depth > 0)
				recover_in(r, path, depth - 1, turn);
			continue;
		}
		if (turn == OWN_TABLES)
			recover_copies(r, path, &mark);
		if (is_left(&mark, path) && turn_of(r, &mark, path) == turn &&
			bifang_names_in(r->listing, psprintf("%s/metadata", path)) != NIL)
		{
			if (turn == COPIES_OF_OTHERS)
				ereport(NOTICE,
						(errmsg("\"%s\" is recovered only with force, and if its original is not",
								bifang_shown(path)),
						 errdetail("A copy of the database has written its own version of "
								   "the table there.")));
			if (turn != COPIES_OF_OTHERS || r->force)
				recover_table(r, path, &mark);
		}
	}
}

Datum
bifang_recover(PG_FUNCTION_ARGS)
{
	Recovery r = {.force = PG_GETARG_BOOL(1), .chosen = text_to_cstring(PG_GETARG_TEXT_PP(2))};

	bifang_require_preloading("lake tables");
	InitMaterializedSRF(fcinfo, 0);
	r.rsinfo = (ReturnSetInfo *) fcinfo->resultinfo;
	bifang_catalog_check_adopted();
	bifang_server_argument("bifang.recover()", NameStr(*PG_GETARG_NAME(0)), &r.o);
	bifang_options_check_write(&r.o);
	r.arena = bifang_arena(CurrentMemoryContext, "recover", BIFANG_ARENA_MAX_METADATA);
	r.store = bifang_store_of(&r.o);
	r.listing = bifang_listing(r.store);
	r.catalog = bifang_catalog_claim(&r.o);
	bifang_recovery_begin();
	collect_all_live(&r);
	recover_guests(&r);
	for (Turn turn = OWN_TABLES; turn <= COPIES_OF_OTHERS; turn++)
	{
		recover_in(&r, r.o.warehouse, 1, turn);
		if (bifang_is_embedded(r.o.warehouse))
			recover_in(&r, r.o.found_tables, 1, turn);
	}
	bifang_recovery_end();
	return (Datum) 0;
}
