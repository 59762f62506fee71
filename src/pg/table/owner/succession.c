/*
 * pg/table/owner/succession.c: passes a lease to a successor, and records what the keeper has
 * found; see lease.h and keeping.h.
 */
#include "pg/table/owner/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "utils/timestamp.h"

#include "base/names.h"
#include "lake/maintain/directories.h"
#include "options/store_config.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/rows/release.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/work/queue.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/table/owner/owner.h"

/* Taking a term -------------------------------------------------------------------------------- */

/* Marks a ledger's directory as this node's, if it is shared and was the former holder's. */
static bool
inherit_directory(const char *dir, const char *former_holder)
{
	BifangMark m;

	if (bf_is_uri(dir) || bifang_in_data_directory(dir) ||
		bifang_mark_read(NULL, dir, &m) != BIFANG_MARK_READ ||
		strcmp(m.origin, bifang_catalog_origin()) != 0 ||
		(strcmp(m.identity, former_holder) != 0 && strcmp(m.identity, bifang_mark_identity()) != 0))
		return false;
	m.identity = bifang_mark_identity();
	bifang_mark_write(NULL, dir, &m);
	return true;
}

/* Closes the ledgers in a shared live_dir, because a paused holder may still append to them. */
static void
inherit_ledgers(const char *former_holder)
{
	bifang_foreach (const BifangLedger, l, bifang_catalog_all_ledgers(NULL))
		if (!l->in_wal && (l->state == BIFANG_LEDGER_OPEN || l->state == BIFANG_LEDGER_CLOSED) &&
			inherit_directory(l->live_dir, former_holder))
			bifang_catalog_adopt_ledger(l);
	bifang_foreach (const BifangGarbage, g, bifang_catalog_garbage(0))
		if (g->is_dir && !bf_is_table_part(g->path))
			(void) inherit_directory(g->path, former_holder);
}

static void
hold(BifangLease *l, int64 term)
{
	if (strcmp(l->holder, bifang_mark_identity()) != 0)
		inherit_ledgers(l->holder);
	l->known = (BfLeaseRecord){BF_LEASE_HELD, term};
	l->holder = bifang_mark_identity();
	l->since = GetCurrentTimestamp();
	l->error = NULL;
	bifang_lease_store(l);
	bifang_catalog_set_adopted();
	bifang_changed_note(BIFANG_CHANGED_LEASES);
	CommandCounterIncrement();
	ereport(LOG, (errmsg("this server now holds the lease of warehouse \"%s\"",
						 bifang_shown(l->warehouse))));
}

/* The keeper's visits -------------------------------------------------------------------------- */

List *
bifang_leases_to_keep(void)
{
	List *kept = NIL;

	bifang_foreach (BifangLease, l, bifang_lease_rows())
		if (OidIsValid(l->serverid) && !bf_lease_is_given_up(&l->known))
			kept = lappend(kept, l);
	return kept;
}

static BfLeaseOrigin
origin_of(const BifangLease *l)
{
	if (bifang_lease_is_own_row(l))
		return BF_LEASE_OWN;
	return bifang_has_streamed((uint32) l->timeline) ? BF_LEASE_STREAMED : BF_LEASE_RESTORED;
}

static BifangLeaseVersion
version_of(const BifangLease *l, const char *dir)
{
	BifangLeaseVersion v = {.origin = origin_of(l), .state = l->known.state, .term = l->known.term};

	strlcpy(v.id, bifang_store_principal(dir, strlen(dir)), sizeof v.id);
	return v;
}

static BifangLeaseTrouble
trouble_of(const BifangLease *l)
{
	if (l->error == NULL)
		return BIFANG_LEASE_FINE;
	return bifang_lease_is_noted_contested(l) ? BIFANG_LEASE_IS_CONTESTED : BIFANG_LEASE_FAILS;
}

/* A server of release 0.6 asks no questions, and can open the database until its update. */
BfView
bifang_lease_hand_over(const BifangLease *l)
{
	const BifangLeaseFiles files = bifang_lease_files(l);
	BifangHandedLease head = {.version = version_of(l, files.dir),
							  .known = l->known,
							  .trouble = trouble_of(l),
							  .beats_unasked = !bifang_release_is_current(),
							  .has_store = files.store != NULL};
	BfBuffer bytes;

	strlcpy(head.holder, l->holder, sizeof head.holder);
	bf_buffer_init(&bytes, bifang_host(), MaxAllocSize);
	BIFANG_CALL(bf_buffer_append, &bytes, &head, sizeof head);
	BIFANG_CALL(bf_buffer_append, &bytes, files.warehouse, strlen(files.warehouse) + 1);
	BIFANG_CALL(bf_buffer_append, &bytes, files.dir, strlen(files.dir) + 1);
	if (files.store != NULL)
		BIFANG_CALL(bf_store_config_pack, &files.store->config, &bytes);
	return (BfView){bytes.data, bytes.len};
}

static void
record_error(BifangLease *l, const char *error)
{
	if (error == NULL ? l->error == NULL : l->error != NULL && strcmp(l->error, error) == 0)
		return;
	l->error = error;
	bifang_lease_update(l);
	if (bifang_lease_is_noted_contested(l))
		ereport(
			WARNING,
			(errmsg("two servers claim the lease of warehouse \"%s\"", bifang_shown(l->warehouse)),
			 errdetail("One runs from a copy of the other's disk. No file is deleted."),
			 errhint("Stop the copy, and call bifang.adopt() on the other server.")));
	else if (error != NULL)
		ereport(LOG, (errmsg("could not keep the lease of warehouse \"%s\": %s",
							 bifang_shown(l->warehouse), error)));
}

static void
record_state(BifangLease *l, const BfLeaseRecord *known)
{
	l->known = *known;
	l->since = GetCurrentTimestamp();
	l->error = NULL;
	bifang_lease_store(l);
	bifang_changed_note(BIFANG_CHANGED_LIST);
	if (bf_lease_is_given_up(&l->known))
		ereport(WARNING, (errmsg("another server holds the lease of warehouse \"%s\"",
								 bifang_shown(l->warehouse)),
						  errhint("If this server is to replace that one, call bifang.adopt().")));
}

typedef struct Taking
{
	BifangLease lease;
	const BifangLeaseVerdict *verdict;
} Taking;

static void
take(void *arg)
{
	Taking *t = arg;
	BifangLeaseFiles files = bifang_lease_files(&t->lease);

	files.look.term = t->verdict->known.term;
	files.look.line = t->verdict->line;
	if (bifang_lease_create_term(&files, false))
		hold(&t->lease, files.look.term);
}

typedef struct Use
{
	const BifangLease *lease;
	bool has_namesake; /* another lease of its name serves the tables that lie elsewhere */
	bool is_used;
} Use;

static bool
note_use(void *arg, const BifangLakeTable *row)
{
	Use *use = arg;

	use->is_used =
		!use->has_namesake || bf_path_is_within(use->lease->warehouse, row->metadata_location);
	return !use->is_used;
}

/* Forgets the lease of a warehouse that no table needs. Returns whether it did. */
static bool
retire(const BifangLease *l)
{
	Use use = {l};

	bifang_foreach (const BifangLease, other, bifang_lease_rows())
		use.has_namesake |=
			strcmp(other->name, l->name) == 0 && strcmp(other->warehouse, l->warehouse) != 0;
	bifang_catalog_visit_tables(note_use, &use);
	if (use.is_used)
		return false;
	bifang_lease_delete(l);
	return true;
}

static void
apply(BifangLease *l, const BifangLeaseVerdict *v)
{
	const char state = (char) (bifang_lease_is_own_row(l) ? l->known.state : BF_LEASE_WAITING);

	if (v->takes)
	{
		const ErrorData *error = bifang_attempt(take, &(Taking){*l, v});

		if (error != NULL)
			record_error(l, error->message);
	}
	else if (v->known.state != state)
		record_state(l, &v->known);
	else if (v->trouble != trouble_of(l) || v->error[0] != '\0')
		record_error(l, v->trouble == BIFANG_LEASE_FINE ? NULL : bifang_shown(v->error));
}

/* A row that another node or timeline wrote keeps their names, which tell how it came here. */
static void
begin_waiting(BifangLease *l)
{
	l->known.state = BF_LEASE_WAITING;
	l->since = GetCurrentTimestamp();
	l->error = NULL;
	bifang_lease_update(l);
}

void
bifang_leases_settle(const BifangLeaseVerdict *verdicts, int n)
{
	if (bifang_leases_to_keep() == NIL || !bifang_leases_lock(false))
		return;
	bifang_foreach (BifangLease, l, bifang_leases_to_keep())
	{
		const BifangLeaseVersion version = version_of(l, bifang_lease_files(l).dir);
		const BifangLeaseVerdict *v = NULL;

		for (int i = 0; i < n; i++)
			if (bifang_lease_same_version(&verdicts[i].version, &version))
				v = &verdicts[i];
		if (((v != NULL && v->lacks_warehouse) ||
			 !OidIsValid(bifang_server_of_warehouse(l->warehouse))) &&
			retire(l))
			ereport(DEBUG1, (errmsg("no table needs the lease of warehouse \"%s\"",
									bifang_shown(l->warehouse))));
		else if (v != NULL)
			apply(l, v);
		else if (version.origin != BF_LEASE_OWN && version.state == BF_LEASE_HELD)
			begin_waiting(l);
		CommandCounterIncrement();
	}
}

/* Adoption ------------------------------------------------------------------------------------- */

static List *
add_files(List *all, BifangLeaseFiles files)
{
	bifang_foreach (const BifangLeaseFiles, f, all)
		if (strcmp(f->dir, files.dir) == 0)
			return all;
	return lappend(all, memcpy(palloc(sizeof files), &files, sizeof files));
}

List *
bifang_lease_add_foreign(List *foreign, const BfOwnerMarker *m, Oid serverid, const char *warehouse)
{
	return add_files(foreign, bifang_lease_files_of_marker(m, serverid, warehouse));
}

static void
refuse_living_owner(const BifangLeaseFiles *f)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_IN_USE),
			 errmsg("cannot adopt the tables of a server that is still running"),
			 errdetail("That server has just renewed its lease in \"%s\".", bifang_shown(f->dir)),
			 errhint("A copy for tests needs no bifang.adopt(). To replace that server, stop it "
					 "first, or call bifang.adopt(force => true).")));
}

static void
wait_one_interval(void)
{
	static uint32 event = 0;
	const TimestampTz until = GetCurrentTimestamp() + bifang_lease_interval_us();
	long left_ms;

	while ((left_ms = TimestampDifferenceMilliseconds(GetCurrentTimestamp(), until)) > 0)
	{
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, left_ms,
						 bifang_wait_event(&event, "BifangLease"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
	}
}

static void
ask(void *files)
{
	bifang_lease_ask(files);
}

/* An owner that is not asked stays silent, although it lives. */
static void
ask_owner(BifangLeaseFiles *f)
{
	const ErrorData *error = bifang_attempt(ask, f);

	/* Nobody keeps a lease in a warehouse that is gone. */
	if (error != NULL && error->sqlerrcode != ERRCODE_UNDEFINED_FILE)
		ereport(ERROR, (errcode(error->sqlerrcode),
						errmsg("cannot ask whether the owner of warehouse \"%s\" is still running",
							   bifang_shown(f->warehouse)),
						errdetail("%s", error->message),
						errhint("If that server is gone for good, call "
								"bifang.adopt(force => true).")));
}

/* This server's own worker may inherit a lease meanwhile, and then renews it. */
static void
await_lapse(const List *watched)
{
	if (watched == NIL)
		return;
	ereport(NOTICE, (errmsg("waiting %d seconds for the former owner's lease to lapse",
							bifang_lease_timeout_s)));
	bifang_foreach (BifangLeaseFiles, f, watched)
		ask_owner(f);
	for (int i = 0; i < BF_LEASE_SILENT_LOOKS; i++)
	{
		wait_one_interval();
		bifang_foreach (BifangLeaseFiles, f, watched)
		{
			const BfLeasePoll before = f->look;

			bifang_lease_read_state(f);
			if ((f->look.term != before.term || f->look.beat != before.beat) &&
				!(f->look.is_own && (f->run == 0 || f->run == PgStartTime)))
				refuse_living_owner(f);
		}
	}
}

/* The leases of this database that the server does not hold, or that are contested. */
static List *
missing_leases(void)
{
	List *missing = NIL;

	bifang_foreach (BifangLease, l, bifang_lease_rows())
		if (OidIsValid(l->serverid) &&
			(!bifang_lease_is_held(l->name, l->warehouse) || bifang_lease_is_found_contested(l)))
			missing = lappend(missing, l);
	return missing;
}

/* Tries a step, and returns false if the lease's files are out of this server's reach. An outage is
 * an error unless the caller forces the adoption. */
static bool
reaches(void (*step)(void *files), BifangLeaseFiles *files, bool force)
{
	ErrorData *error = bifang_attempt(step, files);

	if (error == NULL)
		return true;
	if (!force && error->sqlerrcode != ERRCODE_UNDEFINED_FILE &&
		error->sqlerrcode != ERRCODE_INSUFFICIENT_PRIVILEGE &&
		ERRCODE_TO_CATEGORY(error->sqlerrcode) != ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION)
		ReThrowError(error);
	ereport(WARNING, (errmsg("tables of warehouse \"%s\" are adopted without its lease",
							 bifang_shown(files->warehouse)),
					  errdetail("%s", error->message)));
	return false;
}

static void
look(void *files)
{
	bifang_lease_read_state(files);
}

static void
begin_line(void *files)
{
	bifang_lease_read_state(files);
	if (!bifang_lease_create_term(files, true))
		refuse_living_owner(files);
}

/* The directories of a lease that is out of reach get new markers, as those of a copy do. */
static void
adopt(BifangLease *l, bool force)
{
	BifangLeaseFiles files = bifang_lease_files(l);

	if (reaches(begin_line, &files, force))
		hold(l, files.look.term);
	else
	{
		l->known.state = BF_LEASE_COPY;
		bifang_lease_store(l);
		bifang_changed_note(BIFANG_CHANGED_LEASES);
	}
}

/* The leases whose owners may be alive. A foreign one without a file is that of a server without a
 * worker, or with release 0.5. */
static List *
leases_to_watch(const List *foreign, const List *missing)
{
	List *watched = NIL;

	bifang_foreach (BifangLeaseFiles, f, foreign)
		if (reaches(look, f, false) && f->run != PgStartTime &&
			(f->look.term > 0 || f->look.beat > 0))
			watched = lappend(watched, f);
	bifang_foreach (const BifangLease, l, missing)
	{
		BifangLeaseFiles files = bifang_lease_files(l);

		if (reaches(look, &files, false))
			watched = add_files(watched, files);
	}
	return watched;
}

int
bifang_leases_adopt(const List *foreign, bool force)
{
	const List *missing = missing_leases();
	int n_contests = 0;

	if (!force)
		await_lapse(leases_to_watch(foreign, missing));
	if (missing != NIL && bifang_leases_lock(true))
		bifang_foreach (BifangLease, l, missing_leases())
		{
			n_contests += bifang_lease_is_held(l->name, l->warehouse);
			adopt(l, force);
		}
	return n_contests;
}
