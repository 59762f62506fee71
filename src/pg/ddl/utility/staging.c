/*
 * pg/ddl/utility/staging.c: COPY to and from a store, and from Parquet.
 *
 * PostgreSQL's COPY runs on a temporary file, so all its options and checks stay its own.
 */
#include "pg/ddl/utility/internal.h"

#include "catalog/pg_authid.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/wait_event.h"

#include "read/format/copy_text.h"
#include "io/publish.h"
#include "io/source.h"
#include "pg/catalog/option/formats.h"
#include "pg/convert/literal.h"
#include "pg/ddl/options/table_options.h"
#include "pg/catalog/store/access.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"

#define PIECE_BYTES (8 << 20)
#define LINES_BYTES (256 << 10)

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

/* ---- stores ---- */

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
	bifang_utility_pass(u, stmt);
	error_context_stack = context.previous;
	if (!stmt->is_from)
		upload(a, file, store, uri, piece);
	FileClose(file);
	pfree(piece);
	bifang_arena_free(a);
}

/* ---- Parquet ---- */

/* Rows in COPY's text format. */
typedef struct Lines
{
	File file;
	int64 written;
	StringInfoData text;
	int n_columns;
	FmgrInfo *outputs;
} Lines;

static void
write_lines(Lines *l)
{
	if (l->text.len > 0 && FileWrite(l->file, l->text.data, l->text.len, l->written,
									 WAIT_EVENT_COPY_FILE_WRITE) != l->text.len)
		refuse_file(l->file);
	l->written += l->text.len;
	resetStringInfo(&l->text);
}

static void
add_escaped(StringInfo to, const char *value)
{
	enlargeStringInfo(to, (int) bf_copy_escape(value, NULL));
	to->len += (int) bf_copy_escape(value, to->data + to->len);
}

static void
add_line(void *arg, const Datum *values, const bool *nulls)
{
	Lines *l = arg;

	for (int i = 0; i < l->n_columns; i++)
	{
		if (i > 0)
			appendStringInfoCharMacro(&l->text, '\t');
		if (nulls[i])
			appendStringInfoString(&l->text, "\\N");
		else
			add_escaped(&l->text, OutputFunctionCall(&l->outputs[i], values[i]));
	}
	appendStringInfoCharMacro(&l->text, '\n');
	if (l->text.len >= LINES_BYTES)
		write_lines(l);
}

void
bifang_utility_copy_parquet(const BifangUtility *u, CopyStmt *stmt, TupleDesc columns)
{
	ErrorContextCallback context = {error_context_stack, name_uri, stmt->filename};
	Lines l = {.file = OpenTemporaryFile(false), .n_columns = columns->natts};
	int level = bifang_literal_begin(BIFANG_LITERAL_STYLES);

	initStringInfo(&l.text);
	l.outputs = palloc((Size) l.n_columns * sizeof *l.outputs);
	for (int i = 0; i < l.n_columns; i++)
	{
		Oid output;
		bool is_varlena;

		getTypeOutputInfo(TupleDescAttr(columns, i)->atttypid, &output, &is_varlena);
		fmgr_info(output, &l.outputs[i]);
	}
	bifang_format_find("parquet")->read_path(stmt->filename, columns, add_line, &l);
	write_lines(&l);
	bifang_literal_end(level);
	stmt->filename = path_of(l.file);
	stmt->options = list_make1(bifang_option_change("encoding", GetDatabaseEncodingName()));
	level = bifang_literal_begin(BIFANG_LITERAL_INPUT);
	error_context_stack = &context;
	bifang_utility_pass(u, stmt);
	error_context_stack = context.previous;
	bifang_literal_end(level);
	FileClose(l.file);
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
