/*
 * pg/write/query.c: a query that a user has passed as text; see query.h.
 */
#include "pg/write/query.h"

#include "utils/plancache.h"

BifangQuery
bifang_query_prepare(const char *text)
{
	SPIPlanPtr plan = SPI_prepare(text, 0, NULL);
	const CachedPlanSource *source;
	const RawStmt *statement;
	const char *start;
	List *sources;

	if (plan == NULL)
		elog(ERROR, "could not prepare the query: %s", SPI_result_code_string(SPI_result));
	sources = SPI_plan_get_plan_sources(plan);
	source = list_length(sources) == 1 ? linitial(sources) : NULL;
	if (source == NULL || !IsA(source->raw_parse_tree->stmt, SelectStmt) ||
		source->resultDesc == NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the query must be a single SELECT, VALUES or TABLE statement")));
	if (source->resultDesc->natts == 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the query must return at least one column")));
	statement = source->raw_parse_tree;
	start = text + Max(statement->stmt_location, 0);
	return (BifangQuery){
		.plan = plan,
		.desc = CreateTupleDescCopy(source->resultDesc),
		.relids = list_copy(source->relationOids),
		.text = statement->stmt_len > 0 ? pnstrdup(start, (Size) statement->stmt_len) : start};
}
