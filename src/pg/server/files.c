/*
 * pg/server/files.c: see files.h.
 */
#include "pg/server/files.h"

#include "access/xact.h"
#include "lake/maintain/directories.h"
#include "options/location.h"
#include "utils/memutils.h"

#include "pg/server/error.h"
#include "pg/server/host.h"
#include "store/uri.h"

/* Names --------------------------------------------------------------------------------------- */

static char *
normal_copy(const char *path)
{
	return bf_location_normalize(pstrdup(path));
}

static char *
checked_copy(const char *path, bool may_be_uri, const char *what)
{
	BfRefusal *r = bifang_refusal();

	bifang_check_refusal(bf_location_check(path, may_be_uri, what, r), r);
	return normal_copy(path);
}

char *
bifang_local_path(const char *path, const char *what)
{
	return checked_copy(path, false, what);
}

char *
bifang_find_location(const char *path)
{
	return bf_location_is_valid(path, true) ? normal_copy(path) : NULL;
}

char *
bifang_location(const char *path, const char *what)
{
	return checked_copy(path, true, what);
}

/* On abort ------------------------------------------------------------------------------------ */

typedef struct OnAbort
{
	struct OnAbort *next;
	SubTransactionId subid;
	int parents;
	char path[FLEXIBLE_ARRAY_MEMBER];
} OnAbort;

/* In TopTransactionContext, youngest first. */
static OnAbort *on_abort = NULL;

void
bifang_remove_on_abort(const char *path, int parents)
{
	OnAbort *o;

	if (bf_is_uri(path))
		return;
	o = MemoryContextAlloc(TopTransactionContext, offsetof(OnAbort, path) + strlen(path) + 1);

	o->subid = GetCurrentSubTransactionId();
	/* So what a subtransaction has are always the first ones. */
	Assert(on_abort == NULL || on_abort->subid <= o->subid);
	o->parents = parents;
	strcpy(o->path, path);
	o->next = on_abort;
	on_abort = o;
}

static void
remove_aborted(OnAbort *o)
{
	const BfHost *host = bifang_host();
	BfError err = {0};

	if (host->unlink(host, o->path, &err) == BF_OK)
		bf_directory_remove_parents(host, o->path, o->parents);
	else
		bifang_warn(LOG, &err);
}

void
bifang_on_abort_end(bool abort)
{
	for (; abort && on_abort != NULL; on_abort = on_abort->next)
		remove_aborted(on_abort);
	on_abort = NULL;
}

void
bifang_on_abort_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort)
{
	/* What belongs to inner levels has passed to this one or is gone. */
	for (OnAbort *o = on_abort; !abort && o != NULL && o->subid == subid; o = o->next)
		o->subid = parent;
	for (; abort && on_abort != NULL && on_abort->subid == subid; on_abort = on_abort->next)
		remove_aborted(on_abort);
	Assert(on_abort == NULL || on_abort->subid <= parent);
}
