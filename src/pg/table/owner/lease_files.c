/*
 * pg/table/owner/lease_files.c: a lease's terms, questions and beats in the warehouse; see
 * internal.h.
 */
#include "pg/table/owner/internal.h"

#include "common/hashfn.h"
#include "utils/timestamp.h"

#include "iceberg/spec/location.h"
#include "io/source.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/store/access.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "store/access_check.h"

#define FILE_BYTES_MAX 1024

char *
bifang_lease_id(const BfOwnerMarker *m)
{
	const char *text = psprintf("%s %s %s", m->origin, m->catalog_id, m->identity);

	return pnstrdup(bifang_store_principal(text, strlen(text)), BF_COPY_ID_LENGTH);
}

BifangLeaseFiles
bifang_lease_files_of_marker(const BfOwnerMarker *m, Oid serverid, const char *warehouse)
{
	BifangLeaseFiles f = {0};

	f.store = bf_is_uri(warehouse) ? bifang_store_of_warehouse(serverid) : NULL;
	f.warehouse = warehouse;
	f.dir = psprintf("%s/" BF_LEASES_DIR "/%s", warehouse, bifang_lease_id(m));
	strlcpy(f.holder, m->identity, sizeof f.holder);
	return f;
}

BifangLeaseFiles
bifang_lease_files(const BifangLease *l)
{
	const BfOwnerMarker m = {
		.origin = l->origin, .catalog_id = bifang_catalog_id(), .identity = l->name};
	BifangLeaseFiles f = bifang_lease_files_of_marker(&m, l->serverid, l->warehouse);

	f.look.term = l->known.term;
	strlcpy(f.holder, l->holder, sizeof f.holder);
	return f;
}

static char *
path_of(const BifangLeaseFiles *f, const char *kind, int64 term)
{
	return psprintf("%s/%s-" INT64_FORMAT, f->dir, kind, term);
}

/* Returns the file's text, or NULL if there is no such file. */
static char *
read_file(const BifangLeaseFiles *f, const char *kind, int64 term)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "lease", BIFANG_ARENA_MAX_METADATA);
	const BfFileRef file = bf_file_ref(f->store, path_of(f, kind, term));
	BfError err = {0};
	BfView bytes;
	const BfStatus status = bf_source_read_file(a, file, FILE_BYTES_MAX, NULL, &bytes, &err);
	char *text = status == BF_OK ? pnstrdup((const char *) bytes.ptr, bytes.len) : NULL;

	if (status != BF_OK && status != BF_ERR_NOTFOUND)
		bifang_report(&err);
	bifang_arena_free(a);
	return text;
}

/* Credentials may cover only the tables' own directories. No server can then create a term. */
bool
bifang_lease_has_later_term(const BifangLeaseFiles *f)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "lease", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	BfStoreInfo info;
	const BfStatus status =
		bf_store_stat(a, f->store, path_of(f, "term", f->look.term + 1), &info, &err);
	const bool is_denied = status == BF_ERR_AUTH || err.sys_errno == EACCES;

	if (status != BF_OK && (!is_denied || f->look.term > 0))
		bifang_report(&err);
	bifang_arena_free(a);
	return status == BF_OK && info.file.kind != BF_PATH_MISSING;
}

/* Returns false, and changes nothing, if the term has no file. */
static bool
read_term(BifangLeaseFiles *f, int64 term)
{
	const char *text = read_file(f, "term", term);
	size_t n;

	if (text == NULL)
		return false;
	n = strcspn(text, " ");
	strlcpy(f->holder, text, Min(n + 1, sizeof f->holder));
	f->look.line = strtoi64(text + n, NULL, 10);
	f->look.term = term;
	f->has_read_term = true;
	return true;
}

void
bifang_lease_read_state(BifangLeaseFiles *f)
{
	char *beat;

	if (f->look.term > 0 && !f->has_read_term)
		(void) read_term(f, f->look.term);
	while (read_term(f, f->look.term + 1))
		;
	beat = read_file(f, "beat", f->look.term);
	if (beat == NULL)
		beat = pstrdup("0");
	f->look.beat = strtoi64(beat, &beat, 10);
	f->run = strtoi64(beat, &beat, 10);
	f->former_run = strtoi64(beat, &beat, 10);
	f->look.is_own = strcmp(f->holder, bifang_mark_identity()) == 0;
	f->look.has_twin = f->former_run == PgStartTime;
}

void
bifang_lease_check_warehouse(const BifangLeaseFiles *f)
{
	const char *warehouse = f->warehouse;

	if (!bf_is_uri(warehouse) && bifang_store_stat(NULL, warehouse).file.kind == BF_PATH_MISSING)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("warehouse \"%s\" does not exist", bifang_shown(warehouse))));
}

static bool
put(const BifangLeaseFiles *f, const char *path, const char *text, BfStoreCreate how)
{
	bifang_lease_check_warehouse(f);
	return bifang_store_put(f->store, path, text, how);
}

/* The text only has to differ from that of all earlier questions. */
void
bifang_lease_ask(const BifangLeaseFiles *f)
{
	(void) put(f, path_of(f, "ask", f->look.term),
			   psprintf("%s " INT64_FORMAT "\n", bifang_mark_identity(), GetCurrentTimestamp()),
			   BF_STORE_REPLACE);
}

uint64
bifang_lease_read_question(const BifangLeaseFiles *f)
{
	const char *text = read_file(f, "ask", f->look.term);

	return text == NULL ? 0
						: hash_bytes_extended((const unsigned char *) text, (int) strlen(text), 0);
}

/* The question makes the holder look for the mark. */
void
bifang_lease_contest(const BifangLeaseFiles *f)
{
	if (put(f, path_of(f, "contest", f->look.line), psprintf("%s\n", bifang_mark_identity()),
			BF_STORE_IF_ABSENT))
		bifang_lease_ask(f);
}

bool
bifang_lease_read_contest(const BifangLeaseFiles *f)
{
	return read_file(f, "contest", f->look.line) != NULL;
}

typedef struct Contest
{
	const BifangLease *lease;
	bool is_found;
} Contest;

static void
find_contest(void *arg)
{
	Contest *c = arg;
	BifangLeaseFiles f = bifang_lease_files(c->lease);

	bifang_lease_read_state(&f);
	c->is_found = f.look.has_twin || bifang_lease_read_contest(&f);
}

bool
bifang_lease_is_found_contested(const BifangLease *l)
{
	Contest c = {l, bifang_lease_is_noted_contested(l)};

	if (!c.is_found && OidIsValid(l->serverid))
		(void) bifang_attempt(find_contest, &c);
	return c.is_found;
}

void
bifang_lease_renew(const BifangLeaseFiles *f)
{
	(void) put(f, path_of(f, "beat", f->look.term),
			   psprintf(INT64_FORMAT " " INT64_FORMAT " " INT64_FORMAT "\n", f->look.beat + 1,
						PgStartTime, f->run == PgStartTime ? f->former_run : f->run),
			   BF_STORE_REPLACE);
}

bool
bifang_lease_create_term(BifangLeaseFiles *f, bool begins_line)
{
	const int64 term = f->look.term + 1;
	const int64 line = begins_line ? term : f->look.line;

	if (!put(f, path_of(f, "term", term),
			 psprintf("%s " INT64_FORMAT "\n", bifang_mark_identity(), line), BF_STORE_IF_ABSENT))
		return false;
	f->look = (BfLeasePoll){.term = term, .line = line, .is_own = true};
	return true;
}
