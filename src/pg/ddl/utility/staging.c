/*
 * pg/ddl/utility/staging.c: COPY to and from a store.
 *
 * PostgreSQL's COPY runs on a temporary file, so all its options and checks stay its own.
 */
#include "pg/ddl/utility/internal.h"

#include "catalog/pg_authid.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/wait_event.h"

#include "io/publish.h"
#include "io/source.h"
#include "pg/catalog/store/access.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"

#define PIECE_BYTES (8 << 20)

static void
refuse_file(File file)
{
	ereport(ERROR, (errcode_for_file_access(),
					errmsg("could not use temporary file \"%s\": %m", FilePathName(file))));
}

static char *
path_of(File file)
{
	return psprintf("%s/%s", DataDir, FilePathName(file));
}

static void
download(BfArena *a, BfFileRef from, File to, char *piece)
{
	BfSource *source = BIFANG_RESULT(BfSource *, bf_source_open_file, a, from, NULL);

	for (int64 at = 0; at < bf_source_size(source); at += PIECE_BYTES)
	{
		const int n = (int) Min(PIECE_BYTES, bf_source_size(source) - at);

		CHECK_FOR_INTERRUPTS();
		BIFANG_CALL(bf_source_read, source, at, piece, (size_t) n);
		if (FileWrite(to, piece, n, at, WAIT_EVENT_COPY_FILE_WRITE) != n)
			refuse_file(to);
	}
}

static void
upload(BfArena *a, File from, BfStore *store, const char *uri, char *piece)
{
	BfPublish *object;
	int n;

	BIFANG_CALL(bf_publish_open, a, store, uri, BF_STORE_REPLACE, &object);
	for (int64 at = 0;
		 (n = (int) FileRead(from, piece, PIECE_BYTES, at, WAIT_EVENT_COPY_FILE_READ)) > 0; at += n)
	{
		CHECK_FOR_INTERRUPTS();
		BIFANG_CALL(bf_publish_write, object, piece, (size_t) n);
	}
	if (n < 0)
		refuse_file(from);
	BIFANG_CALL(bf_publish_finish, object);
}

static void
name_uri(void *uri)
{
	errcontext("file \"%s\"", (const char *) uri);
}

void
bifang_utility_copy_staged(const BifangUtility *u, CopyStmt *stmt)
{
	ErrorContextCallback context = {error_context_stack, name_uri, stmt->filename};
	const Oid role = stmt->is_from ? ROLE_PG_READ_SERVER_FILES : ROLE_PG_WRITE_SERVER_FILES;
	const char *uri = bifang_to_utf8(bifang_location(stmt->filename, "the file of COPY"));
	BfArena *a = bifang_arena(CurrentMemoryContext, "COPY", BIFANG_ARENA_MAX_SCAN);
	char *piece = palloc(PIECE_BYTES);
	BfStore *store;
	File file;

	if (!has_privs_of_role(GetUserId(), role))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to COPY with a URI"),
						errdetail("It needs the privileges of the role \"%s\".",
								  GetUserNameFromId(role, false))));
	store = bifang_store_of_argument(uri);
	file = OpenTemporaryFile(false);
	if (stmt->is_from)
		download(a, bf_file_ref(store, uri), file, piece);
	stmt->filename = path_of(file);
	if (stmt->is_from)
		error_context_stack = &context;
	if (!bifang_utility_copy_csv(u, stmt))
		bifang_utility_pass(u, stmt);
	error_context_stack = context.previous;
	if (!stmt->is_from)
		upload(a, file, store, uri, piece);
	FileClose(file);
	pfree(piece);
	bifang_arena_free(a);
}

uint64
bifang_utility_copy_number(const BifangUtility *u, const char *query)
{
	const File file = OpenTemporaryFile(false);
	char number[MAXINT8LEN + 2] = "";

	bifang_utility_pass(u, bifang_utility_parse(psprintf("COPY (%s) TO %s", query,
														 quote_literal_cstr(path_of(file)))));
	if (FileRead(file, number, sizeof number - 1, 0, WAIT_EVENT_COPY_FILE_READ) <= 0)
		refuse_file(file);
	FileClose(file);
	return strtou64(number, NULL, 10);
}
