/*
 * pg/dml/unload/csv.c: COPY TO in CSV, whose lines threads make; see unload.h.
 *
 * PostgreSQL's COPY checks the statement, creates the file and writes the header. The lines then go
 * to the end of that file, or to the client as one message each.
 */
#include "pg/dml/unload/internal.h"

#include <sys/stat.h>

#include "catalog/pg_inherits.h"
#include "commands/copy.h"
#include "commands/progress.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/fd.h"
#include "tcop/tcopprot.h"

#include "pg/catalog/option/options.h"
#include "pg/query/vector/executor/sink.h"
#include "pg/server/client.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* Printing a column ahead takes about a megabyte. */
#define COLUMNS_MAX 256

typedef struct Copy
{
	DestReceiver receiver; /* first: it stands for the whole */
	DestReceiver *own;	   /* COPY's */
	const CopyStmt *stmt;
	const char *text; /* tells its query from that of a COPY which a function runs */
	QueryDesc *query; /* NULL before it starts */
	FILE *file;		  /* NULL: the lines go to the client */
	StringInfoData message;
	int64 n_rows; /* -1 while PostgreSQL writes them */
	int64 n_bytes;
} Copy;

/* The innermost statement. */
static Copy *running;

static void
refuse_file(void)
{
	ereport(ERROR, (errcode_for_file_access(), errmsg("could not write to COPY file: %m")));
}

static BfCsvStyle
style_of(const CopyStmt *stmt, TupleDesc desc)
{
	bool *forces_quotes = palloc((Size) desc->natts);
	CopyFormatOptions o = {0};

	ProcessCopyOptions(NULL, &o, false, stmt->options);
	memset(forces_quotes, o.force_quote_all, (size_t) desc->natts);
	if (o.force_quote != NIL)
		bifang_foreach_int (attnum, CopyGetAttnums(desc, NULL, o.force_quote))
			forces_quotes[attnum - 1] = true;
	return (BfCsvStyle){
		(uint8) *o.delim,  (uint8) *o.quote,
		(uint8) *o.escape, {(const uint8 *) o.null_print, (uint32) o.null_print_len},
		desc->natts,	   forces_quotes};
}

/* COPY's own stream may still hold the header. Returns false for a pipe or a device. */
static bool
open_file(Copy *c)
{
	struct stat st;

	if (fflush(NULL) != 0)
		refuse_file();
	if (stat(c->stmt->filename, &st) != 0 || !S_ISREG(st.st_mode))
		return false;
	c->file = AllocateFile(c->stmt->filename, PG_BINARY_A);
	c->n_bytes = st.st_size;
	return c->file != NULL;
}

static void
put_bytes(Copy *c, BfView bytes)
{
	if (c->file == NULL)
	{
		pq_beginmessage_reuse(&c->message, BIFANG_COPY_DATA);
		pq_sendbytes(&c->message, (const char *) bytes.ptr, (int) bytes.len);
		pq_endmessage_reuse(&c->message);
	}
	else if (fwrite(bytes.ptr, 1, bytes.len, c->file) != bytes.len)
		refuse_file();
	c->n_bytes += bytes.len;
}

/* Lines that lie side by side go to a file at once. */
static void
put_lines(Copy *c, const BfLane *lines, const uint16 *rows, int32 n)
{
	for (int32 i = 0; i < n;)
	{
		BfView bytes = bf_lane_view(lines, rows[i++]);

		while (c->file != NULL && i < n &&
			   bf_lane_view(lines, rows[i]).ptr == bytes.ptr + bytes.len)
			bytes.len += bf_lane_view(lines, rows[i++]).len;
		put_bytes(c, bytes);
	}
	c->n_rows += n;
	c->query->estate->es_processed += (uint64) n;
	pgstat_progress_update_param(PROGRESS_COPY_TUPLES_PROCESSED, c->n_rows);
	pgstat_progress_update_param(PROGRESS_COPY_BYTES_PROCESSED, c->n_bytes);
}

static void
write_lines(Copy *c, BifangTopNode *input, TupleDesc desc)
{
	const BfChunk *chunk;

	initStringInfo(&c->message);
	bifang_sink_make_lines(input, style_of(c->stmt, desc));
	for (c->n_rows = 0; (chunk = bifang_sink_offer(input)) != NULL;)
	{
		uint16 rows[BF_BATCH_ROWS];
		const int32 n = bf_bits_list(chunk->rows, chunk->n, rows);

		put_lines(c, chunk->lanes, rows, n);
		bifang_sink_take(input, rows, n);
		CHECK_FOR_INTERRUPTS();
	}
	elog(DEBUG1, "COPY has taken " INT64_FORMAT " rows in chunks", c->n_rows);
	if (c->file != NULL && FreeFile(c->file) != 0)
		refuse_file();
}

/* ---- the receiver ---- */

/* COPY reads its count of rows from the query's receiver, so it gets its own back. */
static void
begin_rows(DestReceiver *receiver, int operation, TupleDesc desc)
{
	Copy *c = (Copy *) receiver;
	BifangTopNode *input = bifang_sink_of(c->query->planstate);

	c->query->dest = c->own;
	c->own->rStartup(c->own, operation, desc);
	if (input != NULL && desc->natts > 0 && (c->stmt->filename == NULL || open_file(c)))
		write_lines(c, input, desc);
}

static bool
pass_row(TupleTableSlot *slot, DestReceiver *receiver)
{
	DestReceiver *own = ((Copy *) receiver)->own;

	return own->receiveSlot(slot, own);
}

static void
end_rows(DestReceiver *receiver)
{
	DestReceiver *own = ((Copy *) receiver)->own;

	own->rShutdown(own);
}

bool
bifang_unload_claims_csv(QueryDesc *query)
{
	Copy *c = running;

	if (c == NULL || c->query != NULL || query->dest->mydest != DestCopyOut ||
		query->sourceText != c->text || query->operation != CMD_SELECT ||
		list_length(query->plannedstmt->planTree->targetlist) > COLUMNS_MAX)
		return false;
	c->receiver = (DestReceiver){pass_row, begin_rows, end_rows, NULL, DestCopyOut};
	c->own = query->dest;
	c->query = query;
	query->dest = &c->receiver;
	return true;
}

/* ---- the statement ---- */

/* Below a Gather, the backend alone would print. Workers gain nothing for a table's plain columns.
 */
int
bifang_unload_plan_options(const Query *query, const char *text, int options)
{
	const RangeTblEntry *table = list_length(query->rtable) == 1 ? linitial(query->rtable) : NULL;

	if (running == NULL || text != running->text || table == NULL ||
		table->rtekind != RTE_RELATION || query->jointree->quals != NULL ||
		list_length(query->targetList) > COLUMNS_MAX)
		return options;
	bifang_foreach_node (TargetEntry, column, query->targetList)
		if (!IsA(column->expr, Var))
			return options;
	return bifang_table_is_ours(table->relid) && !(table->inh && has_subclass(table->relid))
			   ? options & ~CURSOR_OPT_PARALLEL_OK
			   : options;
}

bool
bifang_unload_may_take_csv(const CopyStmt *stmt)
{
	return bifang_enable_batch_load && stmt->query != NULL && !stmt->is_program &&
		   (stmt->filename != NULL || whereToSendOutput == DestRemote) &&
		   bifang_csv_has_plain_options(stmt);
}

int64
bifang_unload_csv(CopyStmt *stmt, const char *text, BifangRunCopy run, const void *arg)
{
	Copy *c = BIFANG_NEW(Copy, .stmt = stmt, .text = text, .n_rows = -1);
	Copy *outer = running;

	PG_TRY();
	{
		running = c;
		run(arg, stmt);
	}
	PG_FINALLY();
	{
		running = outer;
	}
	PG_END_TRY();
	return c->n_rows;
}
