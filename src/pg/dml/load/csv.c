/*
 * pg/dml/load/csv.c: see csv.h.
 *
 * PostgreSQL runs the statement, so privileges, options and other hooks are as usual. But it finds
 * its input empty: a file is replaced by the null device, and a client's data has been taken.
 *
 * From the first record that the blocks do not take, a second COPY parses the input. It has the
 * header, and then an empty line for each line that was taken, so its line numbers are the file's.
 */
#include "pg/dml/load/csv.h"

#include <sys/stat.h>

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_authid.h"
#include "commands/copy.h"
#include "commands/defrem.h"
#include "commands/progress.h"
#include "executor/executor.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/fd.h"
#include "tcop/tcopprot.h"
#include "utils/acl.h"

#include "pg/dml/load/csv_input.h"
#include "pg/dml/load/csv_rows.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/binding.h"

typedef struct Copy
{
	const CopyStmt *stmt;
	Oid relid;
	FILE *file; /* NULL: the client sends the data */
	int64 file_bytes;
	bool has_begun;
	int64 n_rows;

	EState *estate;
	ResultRelInfo *rri;
	BifangCsvInput *input;
	BfCopyFormat format;
	int64 n_lines; /* that have been taken, with the header */

	/* PostgreSQL's parser, and what it reads before the rest of the input. It goes with the
	 * executor's memory, because EndCopyFrom would end the statement's progress. */
	CopyFromState parser; /* NULL until it is needed */
	int64 parser_lines;
	BfView header;
	int64 n_filler_bytes;
} Copy;

/* The innermost statement. COPY's callback for data has no argument. */
static Copy *running;

static void
report_progress(const Copy *c)
{
	const int which[] = {PROGRESS_COPY_TYPE, PROGRESS_COPY_BYTES_TOTAL,
						 PROGRESS_COPY_BYTES_PROCESSED, PROGRESS_COPY_TUPLES_PROCESSED};
	const int64 values[] = {c->file != NULL ? PROGRESS_COPY_TYPE_FILE : PROGRESS_COPY_TYPE_PIPE,
							c->file_bytes, bifang_csv_input_position(c->input), c->n_rows};

	pgstat_progress_update_multi_param(lengthof(which), which, values);
}

/* ---- PostgreSQL's parser ---- */

static int
give_bytes(void *to, int bytes_min, int bytes_max)
{
	Copy *c = running;
	int n = (int) Min(c->header.len > 0 ? c->header.len : c->n_filler_bytes, bytes_max);

	if (n == 0)
		return bifang_csv_input_bytes(c->input, to, bytes_max);
	if (c->header.len > 0)
	{
		memcpy(to, c->header.ptr, (size_t) n);
		c->header = (BfView){c->header.ptr + n, c->header.len - (uint32) n};
		return n;
	}
	for (int i = 0; i < n; i++, c->n_filler_bytes--)
		((char *) to)[i] = c->format.has_returns && c->n_filler_bytes % 2 == 0 ? '\r' : '\n';
	return n;
}

/* Brings the parser behind that line. With the first line after the header, it checks the header.
 */
static void
skip_to_line(Copy *c, int64 line)
{
	ErrorContextCallback context = {error_context_stack, CopyFromErrorCallback};
	char **fields;
	int n_fields;

	if (c->parser == NULL)
		c->parser = BeginCopyFrom(make_parsestate(NULL), c->rri->ri_RelationDesc, NULL, NULL, false,
								  give_bytes, c->stmt->attlist, c->stmt->options);
	context.arg = c->parser;
	error_context_stack = &context;
	c->n_filler_bytes = (line - c->parser_lines) * (1 + c->format.has_returns);
	for (; c->parser_lines < line; c->parser_lines++)
	{
		CHECK_FOR_INTERRUPTS();
		report_progress(c);
		if (!NextCopyFromRawFields(c->parser, &fields, &n_fields))
			elog(ERROR, "COPY has ended before line " INT64_FORMAT, line);
	}
	error_context_stack = context.previous;
}

static void
load_rest(Copy *c)
{
	ErrorContextCallback context = {error_context_stack, CopyFromErrorCallback};
	TupleTableSlot *slot = ExecInitExtraTupleSlot(
		c->estate, RelationGetDescr(c->rri->ri_RelationDesc), &TTSOpsVirtual);
	ExprContext *econtext = GetPerTupleExprContext(c->estate);

	skip_to_line(c, c->n_lines);
	context.arg = c->parser;
	error_context_stack = &context;
	for (;; report_progress(c))
	{
		MemoryContext caller = MemoryContextSwitchTo(econtext->ecxt_per_tuple_memory);
		bool has_row;

		CHECK_FOR_INTERRUPTS();
		ResetExprContext(econtext);
		ExecClearTuple(slot);
		has_row = NextCopyFrom(c->parser, econtext, slot->tts_values, slot->tts_isnull);
		MemoryContextSwitchTo(caller);
		if (!has_row)
			break;
		c->n_rows += bifang_csv_insert(c->estate, c->rri, ExecStoreVirtualTuple(slot));
	}
	error_context_stack = context.previous;
}

/* ---- blocks ---- */

static bool
is_line_end(char byte)
{
	return byte == '\n' || byte == '\r';
}

/* Called before the first block's rows are written. `first` is the input's first record. */
static void
begin_lines(Copy *c, BfView first, bool is_header)
{
	c->n_lines = bf_copy_lines(&c->format, first, true);
	if (!is_header)
	{
		c->n_lines -= bf_copy_lines(&c->format, first, false);
		return;
	}
	c->parser_lines = c->n_lines;
	skip_to_line(c, c->n_lines + 1);
}

/* Returns whether the blocks were all of the input. */
static bool
load_blocks(Copy *c)
{
	Relation rel = c->rri->ri_RelationDesc;
	const List *attnums = CopyGetAttnums(RelationGetDescr(rel), rel, c->stmt->attlist);
	CopyFormatOptions o = {0};
	BifangCsvRows *rows;
	BfCopyBlock *b;
	BfView first;

	ProcessCopyOptions(NULL, &o, true, c->stmt->options);
	c->format = (BfCopyFormat){(uint8) *o.delim, (uint8) *o.quote, (uint8) *o.escape,
							   .null = {(const uint8 *) o.null_print, (uint32) o.null_print_len}};
	if (is_line_end(*o.quote) || is_line_end(*o.escape) ||
		(first = bifang_csv_input_first(c->input, &c->format)).len == 0 ||
		(rows = bifang_csv_rows_new(c->estate, c->rri, attnums, &c->format)) == NULL)
		return false;
	if (o.header_line)
		bifang_csv_input_skip(c->input, (c->header = first).len);
	if ((b = bifang_csv_input_block(c->input)) == NULL)
		return false;
	for (begin_lines(c, first, o.header_line); b != NULL; b = bifang_csv_input_block(c->input))
	{
		c->n_rows += bifang_csv_rows_write(rows, b, c->n_lines);
		c->n_lines += b->n_lines;
		report_progress(c);
	}
	elog(DEBUG1, "COPY has taken " INT64_FORMAT " rows in blocks", c->n_rows);
	return bifang_csv_input_has_ended(c->input);
}

void
bifang_csv_load_rows(ModifyTableState *node, ResultRelInfo *rri)
{
	Copy *c = running;
	MemoryContext caller;

	if (c == NULL || c->has_begun || node->ps.plan != NULL ||
		RelationGetRelid(rri->ri_RelationDesc) != c->relid)
		return;
	c->has_begun = true;
	c->estate = node->ps.state;
	c->rri = rri;
	caller = MemoryContextSwitchTo(c->estate->es_query_cxt);
	c->input = bifang_csv_input_new(c->file);
	report_progress(c);
	if (!load_blocks(c))
		load_rest(c);
	bifang_csv_input_end(c->input);
	MemoryContextSwitchTo(caller);
}

/* ---- the statement ---- */

static bool
is_word(DefElem *option, const char *word)
{
	return option->arg != NULL && IsA(option->arg, String) &&
		   strcmp(strVal(option->arg), word) == 0;
}

bool
bifang_csv_has_plain_options(const CopyStmt *stmt)
{
	int encoding = pg_get_client_encoding();
	bool is_csv = false;

	bifang_foreach_node (DefElem, option, stmt->options)
	{
		const char *name = option->defname;

		if (strcmp(name, "format") == 0)
			is_csv = is_word(option, "csv");
		else if (strcmp(name, "encoding") == 0 && option->arg != NULL)
			encoding = pg_char_to_encoding(defGetString(option));
		else if (strcmp(name, "header") == 0)
		{
			/* A number may count several lines. */
			if (option->arg != NULL && strtol(defGetString(option), NULL, 0) > 1)
				return false;
		}
		else if (strcmp(name, "delimiter") != 0 && strcmp(name, "null") != 0 &&
				 strcmp(name, "quote") != 0 && strcmp(name, "escape") != 0 &&
				 strcmp(name, "force_quote") != 0)
			return false;
	}
	return is_csv && encoding == PG_UTF8 && GetDatabaseEncoding() == PG_UTF8;
}

static bool
has_plain_rows(Relation rel)
{
	TupleDesc desc = RelationGetDescr(rel);
	bool has_columns = false;

	if (rel->rd_rel->relkind != RELKIND_FOREIGN_TABLE || rel->trigdesc != NULL)
		return false;
	for (int i = 0; i < desc->natts; i++)
	{
		if (TupleDescAttr(desc, i)->attgenerated != '\0')
			return false;
		has_columns |= !TupleDescAttr(desc, i)->attisdropped;
	}
	return has_columns && bifang_binding_is_own(rel);
}

/* Returns false if PostgreSQL must open the file, or report why it cannot. */
static bool
open_file(Copy *c)
{
	struct stat st;

	if (c->stmt->filename == NULL)
		return whereToSendOutput == DestRemote;
	if (!has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES) ||
		stat(c->stmt->filename, &st) != 0 || !S_ISREG(st.st_mode))
		return false;
	c->file_bytes = st.st_size;
	c->file = AllocateFile(c->stmt->filename, PG_BINARY_R);
	return c->file != NULL;
}

/* An empty input has no header that could match. */
static CopyStmt *
without_input(const CopyStmt *stmt)
{
	CopyStmt *empty = copyObjectImpl(stmt);

	if (empty->filename != NULL)
		empty->filename = pstrdup(DEVNULL);
	bifang_foreach_node (DefElem, option, empty->options)
		if (strcmp(option->defname, "header") == 0 && option->arg != NULL &&
			pg_strcasecmp(defGetString(option), "match") == 0)
			option->arg = NULL;
	return empty;
}

int64
bifang_csv_load(const CopyStmt *stmt, BifangRunCopy run, const void *arg)
{
	Copy *outer = running;
	Relation rel;
	Copy *c;

	if (!bifang_enable_batch_load || stmt->is_program || stmt->whereClause != NULL ||
		XactReadOnly || !bifang_csv_has_plain_options(stmt))
		return -1;
	c = BIFANG_NEW(Copy, stmt);
	if (!open_file(c))
		return -1;
	rel = table_openrv(stmt->relation, RowExclusiveLock);
	c->relid = has_plain_rows(rel) ? RelationGetRelid(rel) : InvalidOid;
	table_close(rel, NoLock);
	PG_TRY();
	{
		running = c;
		if (OidIsValid(c->relid))
			run(arg, without_input(stmt));
	}
	PG_FINALLY();
	{
		running = outer;
	}
	PG_END_TRY();
	if (c->file != NULL)
		(void) FreeFile(c->file);
	if (OidIsValid(c->relid) && !c->has_begun)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("COPY has not reached table \"%s\"", stmt->relation->relname),
						errhint("Turn bifang.enable_batch_load off, and run it again.")));
	return c->has_begun ? c->n_rows : -1;
}
