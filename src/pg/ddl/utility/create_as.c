/*
 * pg/ddl/utility/create_as.c: CREATE TABLE ... USING bifang AS.
 *
 * The query is analyzed already, and may have parameters. It becomes the input of an INSERT, which
 * can take the engine's chunks. Where INSERT would mean something else, a receiver writes the rows.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "catalog/namespace.h"
#include "commands/defrem.h"
#include "commands/prepare.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/analyze.h"
#include "parser/parse_relation.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/ddl/options/table_options.h"
#include "pg/catalog/option/options.h"
#include "pg/ddl/export/query.h"
#include "pg/dml/apply/writer.h"
#include "pg/maintain/lag.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/table/table.h"

typedef struct Receiver
{
	DestReceiver dest;
	BifangRowWriter *writer;
	TupleTableSlot *row;
	ResourceOwner owner; /* of the writer; EXECUTE runs under that of its own portal */
} Receiver;

static bool
receive(TupleTableSlot *slot, DestReceiver *dest)
{
	const Receiver *r = (Receiver *) dest;
	const Size n = (Size) r->row->tts_tupleDescriptor->natts;
	ResourceOwner caller = CurrentResourceOwner;

	slot_getallattrs(slot);
	ExecClearTuple(r->row);
	memcpy(r->row->tts_values, slot->tts_values, n * sizeof(Datum));
	memcpy(r->row->tts_isnull, slot->tts_isnull, n * sizeof(bool));
	CurrentResourceOwner = r->owner;
	bifang_row_writer_put(r->writer, ExecStoreVirtualTuple(r->row));
	CurrentResourceOwner = caller;
	return true;
}

static void
check_columns(TupleDesc table, TupleDesc desc)
{
	bool same = table->natts == desc->natts;

	for (int i = 0; same && i < desc->natts; i++)
		same = TupleDescAttr(table, i)->atttypid == TupleDescAttr(desc, i)->atttypid;
	if (!same)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("the new table does not have the columns of its query"),
			 errhint(
				 "If an event trigger changes new tables, write CREATE TABLE and then INSERT.")));
}

static void
begin_receiving(DestReceiver *dest, int operation, TupleDesc desc)
{
	check_columns(((Receiver *) dest)->row->tts_tupleDescriptor, desc);
}

static TupleDesc
result_of(Query *query)
{
	PreparedStatement *prepared;

	if (query->commandType != CMD_UTILITY)
		return bifang_query_result(query);
	prepared = FetchPreparedStatement(castNode(ExecuteStmt, query->utilityStmt)->name, true);
	if (prepared->plansource->commandTag != CMDTAG_SELECT ||
		prepared->plansource->resultDesc == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("prepared statement is not a SELECT")));
	return bifang_prepared_result(prepared->plansource);
}

static CreateStmt *
definition_of(const IntoClause *into, TupleDesc desc)
{
	CreateStmt *create = makeNode(CreateStmt);

	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		ColumnDef *column =
			makeColumnDef(i < list_length(into->colNames) ? strVal(list_nth(into->colNames, i))
														  : NameStr(att->attname),
						  att->atttypid, att->atttypmod, att->attcollation);

		/* A column definition without a collation would get the default one. */
		if (!OidIsValid(att->attcollation) && type_is_collatable(att->atttypid))
			ereport(ERROR, (errcode(ERRCODE_INDETERMINATE_COLLATION),
							errmsg("could not determine the collation of column \"%s\"",
								   NameStr(att->attname)),
							errhint("Give the column a COLLATE clause in the query.")));
		for (int k = 0; k < att->attndims && att->attndims > 1; k++)
			column->typeName->arrayBounds = lappend(column->typeName->arrayBounds, makeInteger(-1));
		create->tableElts = lappend(create->tableElts, column);
	}
	if (list_length(into->colNames) > desc->natts)
		ereport(ERROR,
				(errcode(ERRCODE_SYNTAX_ERROR), errmsg("too many column names were specified")));
	create->relation = into->rel;
	create->options = into->options;
	create->oncommit = into->onCommit;
	create->tablespacename = into->tableSpaceName;
	return create;
}

static BifangWriting
writing_of(Relation rel)
{
	BifangOptions o;

	bifang_options_get(RelationGetRelid(rel), &o);
	bifang_table_check_managed(&o, "insert into");
	if (o.on_conflict == BF_CONFLICT_ERROR)
		return BIFANG_WRITING_COPY;
	return o.on_conflict == BF_CONFLICT_UPDATE ? BIFANG_WRITING_CHANGES : BIFANG_WRITING_MISSING;
}

/* The writer's snapshot is newer than the statement's, which the query has to use. */
static uint64
receive_rows(const BifangUtility *u, Query *query, Relation rel, BifangWriting how)
{
	Snapshot snap = GetActiveSnapshot();
	Receiver r = {
		{receive, begin_receiving, None_Receiver->rShutdown, None_Receiver->rDestroy, DestIntoRel},
		bifang_row_writer_begin(rel, &bifang_user_writes, how),
		MakeSingleTupleTableSlot(RelationGetDescr(rel), &TTSOpsVirtual),
		CurrentResourceOwner};
	QueryCompletion done = {0};
	ParseState *pstate = make_parsestate(NULL);

	if (how == BIFANG_WRITING_COPY)
		bifang_row_writer_allow_load(r.writer, 0);
	PushCopiedSnapshot(snap);
	pstate->p_sourcetext = u->text;
	if (query->commandType == CMD_UTILITY)
		ExecuteQuery(pstate, castNode(ExecuteStmt, query->utilityStmt), NULL, u->params, &r.dest,
					 &done);
	else
		done.nprocessed = bifang_utility_run(u, query, &r.dest);
	PopActiveSnapshot();
	bifang_row_writer_end(r.writer);
	ExecDropSingleTupleTableSlot(r.row);
	return done.nprocessed;
}

static Query *
insert_of(Query *query, Relation rel)
{
	const char *sql =
		psprintf("INSERT INTO %s DEFAULT VALUES", bifang_qualified_name(RelationGetRelid(rel)));
	RawStmt *raw = makeNode(RawStmt);
	ParseState *pstate = make_parsestate(NULL);
	const ParseNamespaceItem *rows;
	Query *insert;

	check_columns(RelationGetDescr(rel), bifang_query_result(query));
	raw->stmt = bifang_utility_parse(sql);
	insert = parse_analyze_fixedparams(raw, sql, NULL, 0, NULL);
	pstate->p_rtable = insert->rtable;
	rows = addRangeTableEntryForSubquery(pstate, query, makeAlias("query", NIL), false, false);
	addNSItemToQuery(pstate, unconstify(ParseNamespaceItem *, rows), true, false, false);
	insert->rtable = pstate->p_rtable;
	insert->jointree = makeFromExpr(pstate->p_joinlist, NULL);
	bifang_foreach_node (TargetEntry, column, query->targetList)
		if (!column->resjunk)
			insert->targetList =
				lappend(insert->targetList,
						makeTargetEntry((Expr *) makeVarFromTargetEntry(rows->p_rtindex, column),
										column->resno, column->resname, false));
	return insert;
}

/* An event trigger may have given the table what CREATE TABLE AS does not obey. */
static void
fill(const BifangUtility *u, Node *stmt, void *relid)
{
	Query *query = copyObjectImpl(castNode(CreateTableAsStmt, u->planned->utilityStmt)->query);
	Relation rel = table_open(*(Oid *) relid, RowExclusiveLock);
	const BifangWriting how = writing_of(rel);
	const bool inserts = query->commandType == CMD_SELECT && !query->hasModifyingCTE &&
						 rel->trigdesc == NULL && rel->rd_rules == NULL &&
						 pg_class_aclmask(*(Oid *) relid, GetUserId(), ACL_INSERT | ACL_UPDATE,
										  ACLMASK_ALL) == (ACL_INSERT | ACL_UPDATE);

	bifang_utility_complete(u, CMDTAG_SELECT,
							inserts ? bifang_utility_run(u, insert_of(query, rel), None_Receiver)
									: receive_rows(u, query, rel, how));
	table_close(rel, NoLock);
}

bool
bifang_utility_create_as(const BifangUtility *u, Node *stmt)
{
	CreateTableAsStmt *as = (CreateTableAsStmt *) stmt;
	IntoClause *into = as->into;
	const char *given = into->accessMethod;
	const DefElem *managed = bifang_option_in(into->options, "managed");
	Query *query = castNode(Query, as->query);

	if (!bifang_utility_wants_lake(&into->accessMethod, into->rel, as->objtype == OBJECT_TABLE))
	{
		if (into->accessMethod != given)
			bifang_utility_pass(u, as);
		return into->accessMethod != given;
	}
	if (managed != NULL)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("CREATE TABLE AS always makes a managed lake table"),
						errhint("Leave out the option \"managed\", and drop it afterwards.")));
	/* PostgreSQL skips or refuses the statement before it asks for the access method. */
	if (OidIsValid(get_relname_relid(into->rel->relname, RangeVarGetCreationNamespace(into->rel))))
		return false;
	bifang_utility_create_lake(u, definition_of(into, result_of(query)),
							   into->skipData ? NULL : fill);
	return true;
}

/* EXPLAIN ANALYZE creates the table without calling a hook. */
bool
bifang_utility_explain(const BifangUtility *u, Node *stmt)
{
	const ExplainStmt *explain = (ExplainStmt *) stmt;
	const CreateTableAsStmt *as =
		(CreateTableAsStmt *) castNode(Query, explain->query)->utilityStmt;
	DefElem *analyze = bifang_option_in(explain->options, "analyze");

	if (as == NULL || !IsA(as, CreateTableAsStmt) || analyze == NULL || !defGetBoolean(analyze))
		return false;
	if (bifang_utility_wants_lake(&as->into->accessMethod, as->into->rel,
								  as->objtype == OBJECT_TABLE))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("EXPLAIN ANALYZE cannot create a lake table"),
						errhint("Explain the query alone, or an INSERT.")));
	bifang_utility_pass(u, stmt);
	return true;
}
