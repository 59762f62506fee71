/*
 * pg/ingest/mirror/initial_values.c: gives a mirror's rows the default of a column that its source
 * has added.
 *
 * A lake table of format version 3 stores such a default once. In version 2, other engines would
 * read NULL, so the rows are written again. That needs nothing of the source.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/table.h"
#include "utils/builtins.h"

#include "pg/ingest/mirror/cast.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"

/* The other mirrors of a schema wait for the round. More rows are left to the copier. */
#define ROWS_MAX 20000000

static void
check_size(const BifangRun *r, Oid relid)
{
	BifangSpiRows count;

	if (r->runner != BIFANG_RUNNER_FOLLOWER)
		return;
	count = bifang_spi(psprintf("SELECT count(*) FROM ONLY %s", bifang_qualified_name(relid)));
	if (DatumGetInt64(bifang_spi_value(&count, 0, 1)) > ROWS_MAX)
		bifang_replay_refuse("It has too many rows to give them a new column's default at once.");
}

/* Returns the values as a row of the table. */
static TupleTableSlot *
initial_row(const BifangRun *r, const BifangPlan *p, const List *columns, Relation rel)
{
	BfPgValue *values = palloc((Size) p->shape->n_columns * sizeof *values);

	for (int i = 0; i < p->shape->n_columns; i++)
		values[i].kind = BF_PG_VALUE_NULL;
	bifang_foreach (const BifangPlannedColumn, c, columns)
		values[c->source - p->shape->columns] =
			(BfPgValue){BF_PG_VALUE_TEXT, (int32) strlen(c->initial), pstrdup(c->initial)};
	return bifang_row_cast(bifang_row_cast_new(r->set, p->shape, rel), values, NULL);
}

bool
bifang_initial_values_write(const BifangRun *r, const BifangPlan *p, Oid relid)
{
	Oid *types = palloc((Size) list_length(p->columns) * sizeof *types);
	Datum *values = palloc((Size) list_length(p->columns) * sizeof *values);
	BifangSpiQuery update = {.types = types, .args = values};
	const TupleTableSlot *row;
	StringInfoData sql;
	List *columns = NIL;
	Relation rel;

	bifang_foreach (BifangPlannedColumn, column, p->columns)
		if (column->initial != NULL)
			columns = lappend(columns, column);
	if (columns == NIL)
		return false;
	check_size(r, relid);
	rel = table_open(relid, RowExclusiveLock);
	row = initial_row(r, p, columns, rel);
	table_close(rel, NoLock);
	initStringInfo(&sql);
	appendStringInfo(&sql, "UPDATE ONLY %s SET ", bifang_qualified_name(relid));
	bifang_foreach (const BifangPlannedColumn, c, columns)
		if (!row->tts_isnull[c->source->target - 1])
		{
			types[update.n_args] = c->type.typid;
			values[update.n_args++] = row->tts_values[c->source->target - 1];
			appendStringInfo(&sql, "%s%s = $%d", update.n_args > 1 ? ", " : "",
							 quote_identifier(c->name), update.n_args);
		}
	update.sql = sql.data;
	if (update.n_args > 0)
		(void) bifang_mirror_change(&update);
	return update.n_args > 0;
}
