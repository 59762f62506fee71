/*
 * store/access_check.c: see access_check.h.
 */
#include "store/access_check.h"

#include <errno.h>

#include "store/driver.h"

#define FILE_PREFIX ".bifang-check-"
#define CONTENT "This file tests the rights of a PostgreSQL server, and can be removed.\n"
#define ENTRIES_MAX 500
#define LEFTOVER_AGE_US (INT64_C(3600) * 1000000)

static const BfStoreRights of_local = {
	.login = "Let the operating system's user of PostgreSQL enter the directory.",
	.list = "Give the operating system's user of PostgreSQL read permission on the directory.",
	.read = "Give the operating system's user of PostgreSQL read permission on the files.",
	.write = "Give the operating system's user of PostgreSQL write permission on the directory.",
	.remove = "Give the operating system's user of PostgreSQL write permission on the directory."};

typedef struct Run
{
	BfArena *arena;
	BfAccessCheck *check;
	const BfStoreScheme *scheme; /* NULL = local */
	const char *file;			 /* one to read; NULL = none is known */
	const char *leftover;		 /* of an earlier check; NULL = none */
	int32_t n_listed;
	bool until_file; /* the listing ends with its first file */
	bool has_enough;
} Run;

static const char *
right_for(const Run *r, BfAccessStep step)
{
	const BfStoreRights *rights = r->scheme != NULL ? r->scheme->rights : &of_local;

	if (rights == NULL)
		return NULL;
	return (const char *const[]){rights->login, rights->list, rights->read, rights->write,
								 rights->remove}[step];
}

static bool
lacks_right(const BfError *why)
{
	return why->code == BF_ERR_AUTH && (why->sys_errno == EACCES || why->sys_errno == EPERM);
}

static bool
has_failed(const Run *r, BfAccessStep step)
{
	return r->check->results[step].failure.code != BF_OK;
}

/* Keeps the outcome of a step, unless that ends the check. */
static BfStatus
note(Run *r, BfAccessStep step, BfStatus status, BfError *err)
{
	BfAccessResult *result = &r->check->results[step];

	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST)
		return status;
	*result = (BfAccessResult){.skipped = NULL};
	if (status == BF_OK)
		return BF_OK;
	result->failure = *err;
	if (lacks_right(err) || (err->hint == NULL && status == BF_ERR_AUTH))
		result->failure.hint = right_for(r, step);
	else if (err->hint == NULL && r->scheme != NULL)
		result->failure.hint = right_for(r, BF_ACCESS_LOGIN);
	bf_error_clear(err);
	return BF_OK;
}

static BfStatus
take_entry(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	Run *r = arg;
	const BfHost *host = bf_arena_host(r->arena);
	const char **kept = &r->file;

	if (strncmp(name, FILE_PREFIX, strlen(FILE_PREFIX)) == 0)
		kept = info->file.mtime_us < host->now_us(host) - LEFTOVER_AGE_US ? &r->leftover : NULL;
	if (kept != NULL && *kept == NULL && info->file.kind == BF_PATH_FILE)
		BF_TRY_PTR(r->arena, *kept, bf_arena_printf(r->arena, "%s/%s", r->check->dir, name), err);
	r->has_enough = ++r->n_listed >= ENTRIES_MAX || (r->until_file && r->file != NULL);
	return r->has_enough ? bf_error(err, BF_ERR_LIMIT, "enough is listed") : BF_OK;
}

static BfStatus
list_some(Run *r, bool until_file, BfError *err)
{
	BfStatus status;

	r->n_listed = 0;
	r->until_file = until_file;
	r->has_enough = false;
	status =
		bf_store_list(r->arena, r->check->store, r->check->dir, until_file, take_entry, r, err);
	return status == BF_ERR_LIMIT && r->has_enough ? BF_OK : status;
}

/* A file of unknown size comes from the store and from no cache. */
static BfStatus
read_file(const Run *r, const char *uri, BfError *err)
{
	BfStoreFile *file;
	uint8_t byte;

	BF_TRY(bf_store_open(r->arena, bf_file_ref(r->check->store, uri), &file, err));
	return bf_store_read(file, 0, &byte, bf_store_size(file) > 0, err);
}

/* A store has no request for logging in. A refusal for lack of a right shows that it knows us. */
static BfStatus
try_login(Run *r, BfError *err)
{
	BfAccessCheck *t = r->check;
	const BfAccessStep first = t->known_file != NULL ? BF_ACCESS_READ : BF_ACCESS_LIST;
	const BfStatus status =
		t->known_file != NULL ? read_file(r, t->known_file, err) : list_some(r, false, err);

	if (status != BF_OK && status != BF_ERR_NOTFOUND && !lacks_right(err))
		return note(r, BF_ACCESS_LOGIN, status, err);
	t->results[BF_ACCESS_LOGIN].skipped = NULL;
	t->results[BF_ACCESS_LIST].skipped = "a table of a catalog is used without listing";
	return note(r, first, status, err);
}

/* Writing would create a missing local directory, so its nearest existing parent stands for it. */
static BfStatus
name_file(const Run *r, const char **out, BfError *err)
{
	const BfHost *host = bf_arena_host(r->arena);
	BfStoreInfo info;
	uint8_t random[8];
	char *dir;

	BF_TRY_PTR(r->arena, dir, bf_arena_strdup(r->arena, r->check->dir), err);
	while (dir[0] == '/' && bf_store_stat(r->arena, NULL, dir, &info, err) == BF_OK &&
		   info.file.kind == BF_PATH_MISSING)
		*strrchr(dir, '/') = '\0';
	BF_TRY(host->random(host, random, sizeof random, err));
	BF_TRY_PTR(r->arena, *out,
			   bf_arena_printf(r->arena, "%s/" FILE_PREFIX "%016llx", dir,
							   (unsigned long long) bf_load64le(random)),
			   err);
	return BF_OK;
}

static BfStatus
write_file(const Run *r, const char *uri, BfStoreCreate how, BfError *err)
{
	BfStoreWriter *w;

	BF_TRY(bf_store_create(r->arena, r->check->store, uri, how, &w, err));
	BF_TRY(bf_store_write(w, CONTENT, strlen(CONTENT), err));
	return bf_store_finish(w, err);
}

static BfStatus
try_remove(Run *r, const char *uri, BfError *err)
{
	const char *const uris[] = {uri, r->leftover};
	BfStatus status =
		bf_store_remove(r->arena, r->check->store, uris, r->leftover != NULL ? 2 : 1, err);

	r->leftover = NULL;
	return note(r, BF_ACCESS_REMOVE, status, err);
}

static BfStatus
try_writing(Run *r, BfError *err)
{
	BfAccessCheck *t = r->check;
	const char *uri;

	BF_TRY(name_file(r, &uri, err));
	BF_TRY(try_remove(r, uri, err));
	if (has_failed(r, BF_ACCESS_REMOVE))
	{
		t->results[BF_ACCESS_WRITE].skipped = "the file could not be removed again";
		return BF_OK;
	}
	t->written = uri;
	BF_TRY(note(r, BF_ACCESS_WRITE, write_file(r, uri, BF_STORE_IF_ABSENT, err), err));
	if (!has_failed(r, BF_ACCESS_WRITE) && !has_failed(r, BF_ACCESS_READ))
		BF_TRY(note(r, BF_ACCESS_READ, read_file(r, uri, err), err));
	/* A write that has failed may have arrived all the same. */
	BF_TRY(try_remove(r, uri, err));
	t->written = NULL;
	/* A file system lets anybody remove a file that does not exist. */
	if (has_failed(r, BF_ACCESS_WRITE) && (r->scheme == NULL || r->scheme->file_system))
		t->results[BF_ACCESS_REMOVE] = (BfAccessResult){.skipped = "no file could be written"};
	return BF_OK;
}

static BfStatus
try_reading(Run *r, BfError *err)
{
	BfStatus status = BF_OK;

	if (r->file == NULL && r->n_listed > 0)
		status = list_some(r, true, err);
	if (status == BF_OK && r->file == NULL)
		return BF_OK;
	return note(r, BF_ACCESS_READ, status == BF_OK ? read_file(r, r->file, err) : status, err);
}

static void
skip_from(BfAccessCheck *t, BfAccessStep first, const char *why)
{
	for (int step = (int) first; step < BF_ACCESS_STEPS; step++)
		t->results[step] = (BfAccessResult){.skipped = why};
}

static Run
run_of(BfArena *a, BfAccessCheck *t)
{
	Run r = {.arena = a, .check = t};

	if (bf_is_uri(t->dir))
		r.scheme = bf_store_scheme(t->store->host->schemes, t->dir, strcspn(t->dir, ":"));
	return r;
}

BfStatus
bf_store_check_access(BfArena *a, BfAccessCheck *t, BfError *err)
{
	Run r = run_of(a, t);

	skip_from(t, BF_ACCESS_LOGIN, "there is no file to read");
	if (r.scheme != NULL && r.scheme->driver->list == NULL && t->known_file == NULL)
	{
		skip_from(t, BF_ACCESS_LOGIN, "this store cannot be listed, so no file is known");
		return BF_OK;
	}
	BF_TRY(try_login(&r, err));
	if (has_failed(&r, BF_ACCESS_LOGIN))
	{
		skip_from(t, BF_ACCESS_LIST, "the login has failed");
		return BF_OK;
	}
	skip_from(t, BF_ACCESS_WRITE, t->read_only);
	if (t->read_only == NULL)
		BF_TRY(try_writing(&r, err));
	return t->results[BF_ACCESS_READ].skipped != NULL ? try_reading(&r, err) : BF_OK;
}

/* A lease is held for as long as the file of its next term is missing. */
static BfStatus
try_missing_file(Run *r, const char *uri, BfError *err)
{
	BfStoreInfo info;
	BfStatus status = read_file(r, uri, err);

	if (status == BF_ERR_NOTFOUND)
	{
		bf_error_clear(err);
		status = bf_store_stat(r->arena, r->check->store, uri, &info, err);
	}
	BF_TRY(note(r, BF_ACCESS_READ, status, err));
	if (status == BF_ERR_AUTH && r->scheme != NULL)
		r->check->results[BF_ACCESS_READ].failure.hint =
			"The store must report a missing file as missing. Grant the right to read below "
			"\"" BF_LEASES_DIR "\", and the right to list without a condition on the prefix.";
	return BF_OK;
}

static BfStatus
write_like_lease(const Run *r, const char *uri, BfError *err)
{
	BfStatus second;

	BF_TRY(write_file(r, uri, BF_STORE_IF_ABSENT, err));
	second = write_file(r, uri, BF_STORE_IF_ABSENT, err);
	if (second != BF_OK && second != BF_ERR_CONFLICT)
		return second;
	bf_error_clear(err);
	if (second == BF_ERR_CONFLICT && !bf_store_ignores_condition(r->arena, r->check->store, uri))
		return write_file(r, uri, BF_STORE_REPLACE, err);
	(void) bf_error(err, BF_ERR_UNSUPPORTED, "the store lets two servers create the same file");
	err->hint = "Use a store that supports conditional writes with the header If-None-Match.";
	return BF_ERR_UNSUPPORTED;
}

BfStatus
bf_store_check_leases(BfArena *a, BfAccessCheck *t, BfError *err)
{
	Run r = run_of(a, t);
	const char *uri;

	skip_from(t, BF_ACCESS_LOGIN, t->read_only);
	BF_TRY(name_file(&r, &uri, err));
	BF_TRY(try_missing_file(&r, uri, err));
	if (t->read_only != NULL)
		return BF_OK;
	BF_TRY(try_remove(&r, uri, err));
	if (has_failed(&r, BF_ACCESS_REMOVE))
	{
		t->results[BF_ACCESS_WRITE].skipped = "the file could not be removed again";
		return BF_OK;
	}
	t->written = uri;
	BF_TRY(note(&r, BF_ACCESS_WRITE, write_like_lease(&r, uri, err), err));
	BF_TRY(try_remove(&r, uri, err));
	t->written = NULL;
	return BF_OK;
}
