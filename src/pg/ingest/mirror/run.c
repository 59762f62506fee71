/*
 * pg/ingest/mirror/run.c: what all work on a set needs: its owner, its upstream, and failures that
 * stop only one mirror.
 */
#include "pg/ingest/mirror/run.h"

#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "mirror/copy_pace.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/hooks.h"
#include "pg/server/sql.h"
#include "pg/ddl/tables/names.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/ingest/warnings.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

static bool is_running = false;

bool
bifang_mirrors_are_running(void)
{
	return is_running;
}

/* ---- runs ---- */

BifangUpstream *
bifang_upstream_new(const BifangMirrorSet *set, MemoryContext parent)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang upstream");
	BifangUpstream *u =
		bifang_set_is_local(set) ? bifang_local_upstream() : bifang_remote_upstream(set);

	u->cxt = scratch.cxt;
	u->inbox = bifang_inbox_new();
	MemoryContextSwitchTo(scratch.caller);
	MemoryContextSetParent(u->cxt, parent);
	return u;
}

void
bifang_run(BifangRun *r, void (*work)(BifangRun *r))
{
	const bool outer = is_running;
	const bool keeps = r->runner == BIFANG_RUNNER_FOLLOWER;
	BifangIdentitySwitch before;

	/* An upstream that is kept asks again before it changes anything on its source. */
	if (bifang_set_rules(r->set)->has_owner && r->upstream == NULL)
		bifang_set_check_ours(r->set);
	if (!bifang_set_rules(r->set)->has_owner)
		r->set->owner = bifang_relation_owner(bifang_set_id(r->set));
	if (!SearchSysCacheExists1(AUTHOID, ObjectIdGetDatum(r->set->owner)))
		ereport(
			ERROR,
			(errcode(ERRCODE_UNDEFINED_OBJECT),
			 errmsg("the role that has mirrored schema \"%s\" was dropped",
					get_namespace_name(r->set->schema)),
			 errhint("Call bifang.mirror_schema() again as the role that is to own the mirrors.")));
	before = bifang_become_role(r->set->owner);
	bifang_capture_fix_settings();
	bifang_capture_set("lc_monetary", "C");
	if (client_min_messages < WARNING && client_min_messages >= NOTICE &&
		bifang_set_rules(r->set)->reports_mirrors)
		bifang_capture_set("client_min_messages", "warning");
	PG_TRY();
	{
		is_running = true;
		if (!outer)
			bifang_faults_forget(0);
		if (r->upstream != NULL && !r->upstream->calls->is_current(r->upstream, r->set))
			bifang_run_disconnect(r, false);
		if (r->upstream == NULL)
			r->upstream =
				bifang_upstream_new(r->set, keeps ? TopMemoryContext : CurrentMemoryContext);
		r->upstream->gives_way = r->runner != BIFANG_RUNNER_CALLER ? r->set->schema : InvalidOid;
		work(r);
	}
	PG_CATCH();
	{
		is_running = outer;
		r->report = r->set != NULL ? r->set->report : (BifangSlotReport){0};
		r->report.status = NULL;
		bifang_run_disconnect(r, true);
		PG_RE_THROW();
	}
	PG_END_TRY();
	is_running = outer;
	if (!keeps)
		bifang_run_disconnect(r, false);
	bifang_become_again(before);
}

bool
bifang_is_same_role(Oid role, Oid other)
{
	return OidIsValid(role) && has_privs_of_role(role, other) && has_privs_of_role(other, role);
}

BifangSpiRows
bifang_mirror_change(const BifangSpiQuery *query)
{
	const int level = NewGUCNestLevel();
	BifangSpiRows rows;

	bifang_capture_set("session_replication_role", "replica");
	rows = bifang_spi_run(query);
	AtEOXact_GUC(true, level);
	return rows;
}

void
bifang_run_disconnect(BifangRun *r, bool after_error)
{
	BifangUpstream *u = r->upstream;

	r->upstream = NULL;
	if (u == NULL)
		return;
	u->calls->close(u, after_error);
	MemoryContextDelete(u->cxt);
}

/* ---- one mirror's trouble ---- */

typedef struct Work
{
	const BifangRun *run;
	Oid target;
	void (*work)(void *arg);
	void *arg;
} Work;

static int64
call_work(void *arg)
{
	((Work *) arg)->work(((Work *) arg)->arg);
	return 0;
}

/* The warnings of a single mirror are kept by its ingest. */
static void
keep_warnings(void *arg)
{
	const Work *w = arg;
	BifangLakeTable row;
	BifangOptions o;

	if (bifang_set_rules(w->run->set)->reports_mirrors && get_rel_name(w->target) != NULL &&
		bifang_find_bound(w->target, &o, &row))
		(void) bifang_keep_warnings(row.id, call_work, arg);
	else
		(void) call_work(arg);
}

void
bifang_mirror_work(const BifangRun *r, Oid target, void (*work)(void *arg), void *arg)
{
	keep_warnings(&(Work){r, target, work, arg});
}

ErrorData *
bifang_mirror_attempt(const BifangRun *r, Oid target, void (*work)(void *arg), void *arg)
{
	const int n_faults = bifang_faults_count();
	ErrorData *error = bifang_attempt(keep_warnings, &(Work){r, target, work, arg});

	if (error != NULL)
		bifang_faults_forget(n_faults);
	return error;
}

bool
bifang_is_first_time(List **told, Oid relid)
{
	const int before = list_length(*told);
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);

	*told = list_append_unique_oid(*told, relid);
	MemoryContextSwitchTo(caller);
	return list_length(*told) > before;
}

char *
bifang_error_text(const ErrorData *error)
{
	return psprintf("%s.%s%s%s%s", error->message, error->detail != NULL ? " " : "",
					error->detail != NULL ? error->detail : "", error->hint != NULL ? " " : "",
					error->hint != NULL ? error->hint : "");
}

bool
bifang_error_is_transient(const ErrorData *error)
{
	return error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE ||
		   ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK ||
		   ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_CONNECTION_EXCEPTION;
}

bool
bifang_error_is_outage(const ErrorData *error)
{
	const int category = ERRCODE_TO_CATEGORY(error->sqlerrcode);

	return category == ERRCODE_CONNECTION_EXCEPTION || category == ERRCODE_INSUFFICIENT_RESOURCES ||
		   category == ERRCODE_SYSTEM_ERROR || category == ERRCODE_OPERATOR_INTERVENTION ||
		   error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE ||
		   error->sqlerrcode == ERRCODE_T_R_DEADLOCK_DETECTED;
}

/* A passing error is told only if it keeps coming. */
void
bifang_failures_add(BifangFailures *t, const ErrorData *error, TimestampTz began)
{
	const TimestampTz now = GetCurrentTimestamp();
	const bool passes = error != NULL && bifang_error_is_transient(error);

	t->retry_at = TimestampTzPlusMilliseconds(
		now, bf_retry_pause_ms(t->failures, passes, TimestampDifferenceMilliseconds(began, now)));
	t->failures += t->failures < PG_INT16_MAX;
	if (error != NULL && (!passes || t->failures > BF_TRANSIENT_DOUBLINGS_MAX))
		t->error = bifang_error_text(error);
	if (error != NULL)
		t->is_lasting = !passes && !bifang_error_is_outage(error);
}

void
bifang_round_note_failure(const BifangRun *r, BifangMirror *m, const ErrorData *error,
						  TimestampTz began)
{
	const char *told = m->trouble.error;

	if (OidIsValid(r->asked) && m->target == r->asked)
		ReThrowError(unconstify(ErrorData *, error));
	bifang_failures_add(&m->trouble, error, began);
	m->is_changed = true;
	if (r->copies_all ||
		(m->trouble.error != NULL && (told == NULL || strcmp(told, m->trouble.error) != 0)))
		ereport(WARNING, (errcode(error->sqlerrcode),
						  errmsg("the mirror of table \"%s\" in schema \"%s\" is stopped: %s",
								 m->name, get_namespace_name(m->schema), error->message),
						  error->detail != NULL ? errdetail_internal("%s", error->detail) : 0,
						  error->hint != NULL ? errhint("%s", error->hint) : 0));
}

/* ---- the source ---- */

const char *
bifang_round_open(BifangRun *r)
{
	BifangUpstream *u = r->upstream;
	const char *problem;

	if (u->reached != InvalidXLogRecPtr)
		return NULL;
	problem = r->set->history != NULL ? u->calls->slot_problem(u, r->set) : "";
	if (problem == NULL)
		u->reached = r->set->applied_lsn;
	return problem;
}

static BfIdentityNeed
need_of(const BifangMirrorSet *set, BifangMirror *m, const BfSourceShape *shape)
{
	const BfSourceIds key = bf_shape_key(shape);
	const List *left_out = bifang_exclude_left_out(m);
	BfIdentityNeed need = BF_NEEDS_KEY;

	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
		if (bifang_is_excluded(set, m->name, c->name) ||
			list_member(left_out, makeString(pstrdup(c->name))))
		{
			if (bf_source_ids_have(key, (uint32) c->attnum))
				return BF_NEEDS_ROWS;
			need = BF_NEEDS_SAME_KEY;
		}
	return need;
}

void
bifang_round_publish(BifangRun *r)
{
	List *leaves = NIL;

	if (r->upstream->calls->publish == NULL || r->is_published)
		return;
	bifang_foreach (BifangMirror, m, r->set->mirrors)
	{
		Jsonb *json = bifang_mirror_takes_changes(m) || bifang_mirror_lacks_rows(m)
						  ? bifang_source_json(r->tables, m->source)
						  : NULL;
		const BfSourceShape *shape = json != NULL ? bifang_shape_parse(json) : NULL;
		BfIdentityNeed need;

		if (shape == NULL || shape->problem != NULL)
			continue;
		need = need_of(r->set, m, shape);
		for (int i = 0; i < shape->n_leaves; i++)
			leaves = lappend(leaves, BIFANG_NEW(BifangWantedLeaf, shape->leaves[i].relid, need));
	}
	r->unpublished = r->upstream->calls->publish(r->upstream, leaves);
	r->is_published = r->must_store = true;
}
