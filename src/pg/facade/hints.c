/*
 * pg/facade/hints.c: see hints.h.
 *
 * An error is known by its untranslated format, and by a name in its message.
 */
#include "pg/facade/hints.h"

#include "access/xact.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lock.h"
#include "tcop/tcopprot.h"
#include "utils/formatting.h"
#include "utils/lsyscache.h"

#include "base/ascii.h"
#include "pg/catalog/option/options.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

#define NO_WRAPPER "foreign-data wrapper \"%s\" does not exist"
#define NO_METHOD "access method \"%s\" does not exist"
#define NO_FUNCTION "function %s does not exist"
#define BAD_BYTES "invalid byte sequence for encoding \"%s\": %s"

#define CREATE_HINT "Run CREATE EXTENSION bifang_fdw in this database."
#define TABLE_HINT(option)                                                                    \
	"A foreign table finds the columns itself: CREATE FOREIGN TABLE t () SERVER ... OPTIONS " \
	"(" option ", location '...')."
#define COPY_HINT                                                                                 \
	"COPY reads a single uncompressed file. For a compressed file or a pattern, run CREATE "      \
	"FOREIGN TABLE f () SERVER ... OPTIONS (format 'csv', location '...'), and then INSERT INTO " \
	"... SELECT from it."

static bool
is_of_name(char c)
{
	return c == '_' || bf_ascii_letter((uint8_t) c) || bf_ascii_digit((uint8_t) c);
}

static bool
has_word(const char *text, const char *word)
{
	for (const char *p = text; word[0] != '\0' && (p = strstr(p, word)) != NULL; p++)
		if ((p == text || !is_of_name(p[-1])) && !is_of_name(p[strlen(word)]))
			return true;
	return false;
}

static const char *
lower_query(void)
{
	return debug_query_string != NULL ? asc_tolower(debug_query_string, strlen(debug_query_string))
									  : "";
}

/* Some errors name no table. But the parser has locked it, and the transaction is not aborted yet.
 */
static List *
locked_tables(void)
{
	List *tables = NIL;

	bifang_foreach_oid (relid, IsTransactionState() ? bifang_foreign_tables(InvalidOid) : NIL)
	{
		LOCKTAG tag;

		SET_LOCKTAG_RELATION(tag, MyDatabaseId, relid);
		if (bifang_lock_held(&tag, AccessShareLock) && bifang_table_is_ours(relid))
			tables = lappend_oid(tables, relid);
	}
	return tables;
}

static bool
reads_our_table(const ErrorData *e)
{
	return locked_tables() != NIL;
}

/* No parse tree is left, so the query's text must have the table, and its key after GROUP BY. */
static bool
groups_by_key(const ErrorData *e)
{
	const char *query = lower_query();
	const char *groups = strstr(query, "group by");

	bifang_foreach_oid (relid, groups != NULL ? locked_tables() : NIL)
		bifang_foreach_node (DefElem, option, GetForeignTable(relid)->options)
		{
			const char *key = defGetString(option);

			if (strcmp(option->defname, "primary_key") == 0 &&
				has_word(query, get_rel_name(relid)) &&
				has_word(groups, pnstrdup(key, strcspn(key, ", "))))
				return true;
		}
	return false;
}

static bool
is_about_foreign_table(const ErrorData *e)
{
	return e->detail != NULL &&
		   strcmp(e->detail,
				  dgettext(e->domain, "This operation is not supported for foreign tables.")) == 0;
}

static bool
calls_read_parquet(const ErrorData *e)
{
	return has_word(lower_query(), "read_parquet");
}

static bool
names_pattern(const ErrorData *e)
{
	return e->saved_errno == ENOENT && strchr(e->message, '*') != NULL;
}

static bool
is_in_first_line(const ErrorData *e)
{
	return e->context != NULL && strncmp(e->context, "COPY ", strlen("COPY ")) == 0 &&
		   has_word(e->context, "1");
}

static const struct
{
	const char *format;
	const char *word;					 /* in the message; may be NULL */
	bool (*applies)(const ErrorData *e); /* may be NULL */
	const char *hint;
} mistakes[] = {
	{NO_WRAPPER, "bifang_fdw", NULL, CREATE_HINT},
	{NO_METHOD, "bifang", NULL, CREATE_HINT},
	{"schema \"%s\" does not exist", "bifang", NULL, CREATE_HINT},
	{"extension \"%s\" is not available", "bifang", NULL, "The extension is named bifang_fdw."},
	{NO_WRAPPER, "bifang", NULL, "The wrapper is named bifang_fdw."},
	{NO_METHOD, "bifang_fdw", NULL, "For a lake table, write USING bifang."},
	{NO_FUNCTION, "read_csv", NULL, TABLE_HINT("format 'csv'")},
	{NO_FUNCTION, "read_csv_auto", NULL, TABLE_HINT("format 'csv'")},
	{NO_FUNCTION, "read_json", NULL, TABLE_HINT("format 'json'")},
	{NO_FUNCTION, "read_json_auto", NULL, TABLE_HINT("format 'json'")},
	{NO_FUNCTION, "read_parquet", NULL,
	 "Write bifang.read_parquet('...') AS (name type, ...). " TABLE_HINT("format 'parquet'")},
	{"a column definition list is required for functions returning \"record\"", NULL,
	 calls_read_parquet, "Add AS (name type, ...) after the call. " TABLE_HINT("format 'parquet'")},
	{"could not open file \"%s\" for reading: %m", NULL, names_pattern, COPY_HINT},
	/* The second bytes of gzip and of zstd. */
	{BAD_BYTES, "0x8b", is_in_first_line, COPY_HINT},
	{BAD_BYTES, "0xb5", is_in_first_line, "If the file is compressed: " COPY_HINT},
	{"column \"%s.%s\" must appear in the GROUP BY clause or be used in an aggregate function",
	 NULL, groups_by_key,
	 "The primary key of a lake table does not stand for its other columns here. List those in "
	 "GROUP BY too."},
	{"cannot execute MERGE on relation \"%s\"", NULL, is_about_foreign_table,
	 "For a lake table, write INSERT ... ON CONFLICT (key) DO UPDATE."},
	{"TABLESAMPLE clause can only be applied to tables and materialized views", NULL,
	 reads_our_table,
	 "A lake table is a foreign table, which can be sampled only through a "
	 "parent. " BIFANG_RANDOM_HINT}};

void
bifang_hint_at(ErrorData *e)
{
	if (e->elevel != ERROR || e->message_id == NULL || e->message == NULL)
		return;
	for (size_t i = 0; i < lengthof(mistakes); i++)
		if (strcmp(e->message_id, mistakes[i].format) == 0 &&
			(mistakes[i].word == NULL || has_word(e->message, mistakes[i].word)) &&
			(mistakes[i].applies == NULL || mistakes[i].applies(e)))
		{
			e->hint = MemoryContextStrdup(
				e->assoc_context,
				e->hint != NULL ? psprintf("%s\n%s", mistakes[i].hint, e->hint) : mistakes[i].hint);
			return;
		}
}
