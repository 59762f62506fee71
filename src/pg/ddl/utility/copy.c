/*
 * pg/ddl/utility/copy.c: COPY TO of our foreign tables, COPY with URIs, and FORMAT parquet.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "catalog/pg_inherits.h"
#include "commands/copy.h"
#include "commands/defrem.h"
#include "parser/analyze.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/ruleutils.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/convert/literal.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/dump_script.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "store/uri.h"

#define PARQUET_OPTION "parquet"

static const char *
path_of(const CopyStmt *stmt)
{
	return stmt->filename != NULL && !stmt->is_program ? stmt->filename : "";
}

static bool
has_suffix(const char *path, const char *suffix)
{
	return strlen(path) >= strlen(suffix) &&
		   pg_strcasecmp(path + strlen(path) - strlen(suffix), suffix) == 0;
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
		"SELECT %s FROM %s%s", bifang_utility_copy_names(bifang_utility_copy_columns(stmt, rel)),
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
		bifang_utility_copy_parquet(u, stmt, bifang_format_find(PARQUET_OPTION));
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
	const bool is_parquet = has_suffix(path, ".parquet");

	if (format != NULL || !(is_parquet || has_suffix(path, ".csv")))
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

/* True for a second name that may not read its lake table, or whose lake table is gone. */
static bool
cannot_read(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;
	BifangCatalog c;

	if (!bifang_binding_options(relid, &o) || bifang_options_outside(&o))
		return false;
	if (bifang_find_named(&o, &row))
		return !bifang_may_read_lake(&o, &row);
	c = bifang_catalog_of(&o);
	return o.read_only && !o.managed &&
		   (c.standing == BIFANG_CATALOG_OWN || c.standing == BIFANG_CATALOG_SHARED);
}

static A_Const *
constant_false(void)
{
	A_Const *constant = makeNode(A_Const);

	constant->val.boolval = *makeBoolean(false);
	constant->location = -1;
	return constant;
}

/*
 * pg_dump reads a foreign table without ONLY, so a restore would have the rows of its children
 * twice. A feed's records do belong to the parent. A second name that cannot read has no rows, and
 * must not fail the dump. Returns whether the query was changed.
 */
static bool
narrow_dump(const CopyStmt *stmt)
{
	SelectStmt *query =
		stmt->query != NULL && IsA(stmt->query, SelectStmt) ? (SelectStmt *) stmt->query : NULL;
	const List *from = query != NULL ? query->fromClause : NIL;
	Oid relid;

	if (!(bifang_client_is("pg_dump") || bifang_is_dumping()) || list_length(from) != 1 ||
		!IsA(linitial(from), RangeVar))
		return false;
	relid = bifang_utility_table(linitial(from));
	if (!OidIsValid(relid))
		return false;
	if (cannot_read(relid))
		query->whereClause = (Node *) constant_false();
	else if (bifang_feeds_of(relid, true) != NIL)
		return false;
	linitial_node(RangeVar, from)->inh = false;
	return true;
}

bool
bifang_utility_copy(const BifangUtility *u, Node *stmt)
{
	CopyStmt *copy = (CopyStmt *) stmt;
	const bool is_changed = drop_freeze(copy) || narrow_dump(copy);
	DefElem *format = format_of(copy);
	const bool reads_ours = !copy->is_from && OidIsValid(bifang_utility_table(copy->relation));

	if (bifang_utility_dump_copy(u, copy))
		return true;
	if (format != NULL && format->arg != NULL &&
		pg_strcasecmp(defGetString(format), PARQUET_OPTION) == 0)
	{
		copy_parquet(u, copy, format);
		return true;
	}
	if (reads_ours)
		copy_as_query(copy);
	if (bf_is_uri(path_of(copy)) &&
		(has_suffix(copy->filename, ".gz") || has_suffix(copy->filename, ".zst")))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("COPY does not compress or decompress text"),
						errhint("Read such a file through a foreign table with the format 'csv', "
								"or write Parquet.")));
	if (bf_is_uri(path_of(copy)))
		bifang_utility_copy_staged(u, copy);
	else if (bifang_utility_copy_csv(u, copy))
		return true;
	else if (reads_ours || is_changed)
		bifang_utility_pass(u, copy);
	return reads_ours || is_changed ||
		   bf_is_uri(path_of((const CopyStmt *) u->planned->utilityStmt));
}
