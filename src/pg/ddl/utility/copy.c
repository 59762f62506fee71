/*
 * pg/ddl/utility/copy.c: COPY TO of our foreign tables, COPY with URIs, and FORMAT parquet.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "catalog/pg_inherits.h"
#include "commands/copy.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "parser/analyze.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/rls.h"
#include "utils/ruleutils.h"

#include "read/format/copy_text.h"
#include "pg/catalog/feeds.h"
#include "pg/convert/literal.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/dump_script.h"
#include "pg/server/sql.h"
#include "pg/convert/declared.h"
#include "pg/server/version.h"
#include "store/uri.h"

#define PARQUET_OPTION "parquet"

static const char *
path_of(const CopyStmt *stmt)
{
	return stmt->filename != NULL && !stmt->is_program ? stmt->filename : "";
}

/* The columns that the statement copies. They have no domains and type modifiers, so that a value
 * is rounded and checked when it enters the table. */
static TupleDesc
columns_of(const CopyStmt *stmt, Relation rel)
{
	const List *attnums = CopyGetAttnums(RelationGetDescr(rel), rel, stmt->attlist);
	TupleDesc columns = CreateTemplateTupleDesc(list_length(attnums));

	for (int i = 0; i < columns->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), list_nth_int(attnums, i) - 1);

		TupleDescInitEntry(columns, (AttrNumber) (i + 1), NameStr(att->attname),
						   getBaseType(att->atttypid), -1, att->attndims);
	}
	bifang_finish_descriptor(columns);
	return columns;
}

static char *
list_of(TupleDesc columns, bool with_types)
{
	StringInfoData s;

	initStringInfo(&s);
	for (int i = 0; i < columns->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(columns, i);

		appendStringInfo(&s, "%s%s %s", i > 0 ? ", " : "", quote_identifier(NameStr(att->attname)),
						 with_types ? bifang_type_sql(att->atttypid, -1, att->attndims) : "");
	}
	return s.data;
}

/* A partitioned table has all its rows in its partitions, and a fed table some in its feeds. */
static bool
has_rows_in_children(Relation rel)
{
	const Oid relid = RelationGetRelid(rel);
	const int n_feeds = list_length(bifang_feeds_of(relid, true));

	return rel->rd_rel->relkind == RELKIND_PARTITIONED_TABLE ||
		   (n_feeds > 0 && n_feeds == list_length(find_inheritance_children(relid, NoLock)));
}

static void
copy_as_query(CopyStmt *stmt)
{
	Relation rel = table_openrv(stmt->relation, AccessShareLock);

	stmt->query = bifang_utility_parse(psprintf(
		"SELECT %s FROM %s%s", list_of(columns_of(stmt, rel), false),
		has_rows_in_children(rel) ? "" : "ONLY ", bifang_qualified_name(RelationGetRelid(rel))));
	stmt->relation = NULL;
	stmt->attlist = NIL;
	table_close(rel, NoLock);
}

static Query *
analyze(const BifangUtility *u, Node *stmt)
{
	RawStmt *raw = makeNode(RawStmt);

	raw->stmt = stmt;
	return parse_analyze_fixedparams(raw, u->text, NULL, 0, u->env);
}

/* ---- Parquet ---- */

/* PostgreSQL's COPY refuses an updatable view and a table with row-level security. */
static bool
needs_insert(Relation rel)
{
	if (rel->rd_rel->relkind == RELKIND_VIEW)
		return rel->trigdesc == NULL || !rel->trigdesc->trig_insert_instead_row;
	return check_enable_rls(RelationGetRelid(rel), InvalidOid, false) == RLS_ENABLED;
}

/* Returns NULL if a rule would fire. */
static Query *
insert_for(const BifangUtility *u, const CopyStmt *stmt, Oid relid, TupleDesc columns)
{
	InsertStmt *insert =
		castNode(InsertStmt, bifang_utility_parse(psprintf(
								 "INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT * FROM "
								 "bifang.read_parquet(%s) AS %s (%s)",
								 bifang_qualified_name(relid), list_of(columns, false),
								 quote_literal_cstr(stmt->filename),
								 quote_identifier(get_rel_name(relid)), list_of(columns, true))));
	const List *rewritten;
	Query *query;

	castNode(SelectStmt, insert->selectStmt)->whereClause = copyObjectImpl(stmt->whereClause);
	query = analyze(u, (Node *) insert);
	rewritten = QueryRewrite(copyObjectImpl(query));
	return list_length(rewritten) == 1 &&
				   linitial_node(Query, rewritten)->querySource == QSRC_ORIGINAL
			   ? query
			   : NULL;
}

static void
import_parquet(const BifangUtility *u, CopyStmt *stmt)
{
	Relation rel = table_openrv(stmt->relation, AccessShareLock);
	TupleDesc columns = columns_of(stmt, rel);
	Query *insert = needs_insert(rel) ? insert_for(u, stmt, RelationGetRelid(rel), columns) : NULL;
	BifangHint hint = {ERRCODE_UNDEFINED_FILE, "The files must exist and have all columns. To copy "
											   "only some, write COPY name (a, b) FROM."};
	ErrorContextCallback context = {error_context_stack, bifang_utility_add_hint, &hint};

	if (!rel->rd_islocaltemp)
		PreventCommandIfReadOnly("COPY FROM");
	table_close(rel, NoLock);
	error_context_stack = &context;
	if (insert != NULL)
		bifang_utility_complete(u, CMDTAG_COPY, bifang_utility_run(u, insert, None_Receiver));
	else
		bifang_utility_copy_parquet(u, stmt, columns);
	error_context_stack = context.previous;
}

static char *
text_of(Query *query)
{
	const int level = bifang_literal_begin(BIFANG_LITERAL_STYLES);
	char *text;

	if (query->commandType != CMD_SELECT)
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("COPY to Parquet takes only a table or a plain query"),
			 errhint("Leave out INTO. Put the rows of RETURNING into a temporary table first.")));
	text = pg_get_querydef(query, false);
	bifang_literal_end(level);
	return text;
}

static void
export_parquet(const BifangUtility *u, CopyStmt *stmt, DefElem *compression)
{
	const char *sql;

	if (stmt->relation != NULL)
		copy_as_query(stmt);
	sql = psprintf("SELECT bifang.export_parquet(%s, %s, true, %s)",
				   quote_literal_cstr(text_of(analyze(u, stmt->query))),
				   quote_literal_cstr(stmt->filename),
				   quote_literal_cstr(compression != NULL ? defGetString(compression) : "zstd"));
	bifang_utility_complete(u, CMDTAG_COPY, bifang_utility_copy_number(u, sql));
}

static void
copy_parquet(const BifangUtility *u, CopyStmt *stmt, DefElem *format)
{
	DefElem *compression = stmt->is_from ? NULL : bifang_option_in(stmt->options, "compression");
	const List *others = list_delete_ptr(list_delete_ptr(stmt->options, format), compression);

	if (others != NIL)
		ereport(ERROR,
				(errcode(ERRCODE_SYNTAX_ERROR),
				 errmsg("option \"%s\" does not apply to Parquet",
						linitial_node(DefElem, others)->defname),
				 errhint("COPY TO takes the option compression, and COPY FROM takes none.")));
	if (path_of(stmt)[0] == '\0')
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("COPY of Parquet needs a file on the server, or a URI"),
						errhint("For a file of the client, use FORMAT csv.")));
	if (stmt->is_from)
		import_parquet(u, stmt);
	else
		export_parquet(u, stmt, compression);
}

/* ---- the statement ---- */

/* A local file without a format is text, whatever its name, as without the extension. */
static DefElem *
format_of(CopyStmt *stmt)
{
	DefElem *format = bifang_option_in(stmt->options, "format");
	const char *path = path_of(stmt);
	const bool is_parquet = bf_copy_has_suffix(path, ".parquet");

	if (format != NULL || !(is_parquet || bf_copy_has_suffix(path, ".csv")))
		return format;
	if (bf_is_uri(path))
	{
		format = bifang_option_change("format", is_parquet ? PARQUET_OPTION : "csv");
		stmt->options = lappend(stmt->options, format);
	}
	else if (is_parquet)
		ereport(NOTICE, (errmsg("\"%s\" is copied as text", path),
						 errhint("For Parquet, add (FORMAT parquet).")));
	return format;
}

/* A lake table has no tuples to freeze, so FREEZE is taken out. Returns whether it was there. */
static bool
drop_freeze(CopyStmt *stmt)
{
	DefElem *freeze = bifang_option_in(stmt->options, "freeze");

	if (freeze == NULL || !stmt->is_from || !OidIsValid(bifang_utility_table(stmt->relation)) ||
		!defGetBoolean(freeze))
		return false;
	stmt->options = list_delete_ptr(stmt->options, freeze);
	return true;
}

/* pg_dump reads a foreign table without ONLY, so a restore would have the rows of its children
 * twice. A feed's records do belong to the parent. Returns whether ONLY was added. */
static bool
leave_out_children(const CopyStmt *stmt)
{
	const List *from = stmt->query != NULL && IsA(stmt->query, SelectStmt)
						   ? ((const SelectStmt *) stmt->query)->fromClause
						   : NIL;
	Oid relid;

	if (!bifang_client_is("pg_dump") || list_length(from) != 1 || !IsA(linitial(from), RangeVar))
		return false;
	relid = bifang_utility_table(linitial(from));
	if (!OidIsValid(relid) || bifang_feeds_of(relid, true) != NIL)
		return false;
	linitial_node(RangeVar, from)->inh = false;
	return true;
}

bool
bifang_utility_copy(const BifangUtility *u, Node *stmt)
{
	CopyStmt *copy = (CopyStmt *) stmt;
	const bool is_changed = drop_freeze(copy) || leave_out_children(copy);
	DefElem *format = format_of(copy);
	const bool reads_ours = !copy->is_from && OidIsValid(bifang_utility_table(copy->relation));

	if (format != NULL && format->arg != NULL &&
		pg_strcasecmp(defGetString(format), PARQUET_OPTION) == 0)
	{
		copy_parquet(u, copy, format);
		return true;
	}
	if (reads_ours)
		copy_as_query(copy);
	if (bf_is_uri(path_of(copy)) &&
		(bf_copy_has_suffix(copy->filename, ".gz") || bf_copy_has_suffix(copy->filename, ".zst")))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("COPY does not compress or decompress text"),
						errhint("Read such a file through a foreign table with the format 'csv', "
								"or write Parquet.")));
	if (bf_is_uri(path_of(copy)))
		bifang_utility_copy_staged(u, copy);
	else if (reads_ours || is_changed)
		bifang_utility_pass(u, copy);
	return reads_ours || is_changed ||
		   bf_is_uri(path_of((const CopyStmt *) u->planned->utilityStmt));
}
