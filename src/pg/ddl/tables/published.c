/*
 * pg/ddl/tables/published.c: see published.h.
 */
#include "pg/ddl/tables/published.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/partition.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/parsenodes.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"

/* The publications `p` that have the partition `c` or a table above it. The tables of a
 * publication FOR ALL TABLES are its EXCEPT list. */
#define PUBLISHED_SQL                                                                            \
	"SELECT c.oid, pubname FROM pg_class c, pg_publication p,"                                   \
	" LATERAL (SELECT ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid))) a (tables)"   \
	" WHERE c.relispartition AND (puballtables <> EXISTS (SELECT FROM pg_publication_rel"        \
	"  WHERE prpubid = p.oid AND prrelid = ANY (tables))"                                        \
	" OR EXISTS (SELECT FROM pg_publication_namespace JOIN pg_class t ON relnamespace = pnnspid" \
	"  WHERE pnpubid = p.oid AND t.oid = ANY (tables) AND t.relkind <> 'f'))"

/* Is the table $1 the source of a mirror? The states from 4 on are dropped and left out. A new
 * table of a schema has no row until the next round, which then applies the exclude patterns. */
#define MIRRORED_SQL                                                                \
	"SELECT FROM bifang.mirror WHERE source = $1::oid UNION ALL"                    \
	" SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace"           \
	" JOIN bifang.schema_mirror s ON source_schema = nspname AND source_server = 0" \
	" LEFT JOIN bifang.schema_mirror_table t ON t.target_schema = s.target_schema"  \
	"  AND t.source = c.oid"                                                        \
	" WHERE c.oid = $1::oid AND NOT relispartition AND coalesce(state < 4, exclude = '{}')"

#define WHY "Logical decoding does not see the rows of a lake table."

static void
refuse_publication(Oid partition, const char *publication)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("partition \"%s\" cannot be a lake table while publication \"%s\" has it",
					get_rel_name(partition), publication),
			 errdetail(WHY),
			 errhint("Publish only the heap partitions, each by its name, or keep all partitions "
					 "on the heap.")));
}

static bool
is_mirrored(Oid relid)
{
	const char *oid = psprintf("%u", relid);
	const BifangIdentitySwitch caller = bifang_become_role(BIFANG_SUPERUSER);
	const bool found = bifang_spi_internal(MIRRORED_SQL, 1, &oid).n > 0;

	bifang_become_again(caller);
	return found;
}

void
bifang_check_unpublished(Oid partition)
{
	const char *oid = psprintf("%u", partition);
	const BifangSpiRows found = bifang_spi_internal(PUBLISHED_SQL " AND c.oid = $1::oid", 1, &oid);

	if (found.n > 0)
		refuse_publication(partition, bifang_spi_text(&found, 0, 2));
	bifang_foreach_oid (table, lcons_oid(partition, get_partition_ancestors(partition)))
		if (is_mirrored(table))
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("partition \"%s\" cannot be a lake table while \"%s\" is mirrored",
							get_rel_name(partition), get_rel_name(table)),
					 errdetail(WHY),
					 errhint("Stop or exclude the mirror first. To keep old rows only in the lake, "
							 "give the mirror the option dropped_partitions 'keep'.")));
}

/* The table may be a partition, have partitions, or both. */
static void
check_tree(Oid relid)
{
	if (!OidIsValid(relid) || !(bifang_table_is_ours(relid) || bifang_has_our_partition(relid)))
		return;
	bifang_foreach_oid (table, find_all_inheritors(relid, NoLock, NULL))
		if (get_rel_relispartition(table) && bifang_table_is_ours(table))
			bifang_check_unpublished(table);
}

static void
check_publication(const char *name)
{
	const BifangSpiRows found =
		bifang_spi_internal(PUBLISHED_SQL " AND c.relkind = 'f' AND pubname = $1::name", 1, &name);

	for (uint64 i = 0; i < found.n; i++)
	{
		const Oid partition = DatumGetObjectId(bifang_spi_value(&found, i, 1));

		if (bifang_table_is_ours(partition))
			refuse_publication(partition, name);
	}
}

/* Returns the table that the statement has made a partition or has moved, or NULL. */
static RangeVar *
placed_table(const Node *stmt)
{
	const AlterObjectSchemaStmt *move = (const AlterObjectSchemaStmt *) stmt;
	const CreateStmt *create = (const CreateStmt *) stmt;

	if (IsA(stmt, CreateStmt) || IsA(stmt, CreateForeignTableStmt))
		return create->partbound != NULL ? create->relation : NULL;
	if (IsA(stmt, AlterObjectSchemaStmt) && move->relation != NULL)
		return makeRangeVar(move->newschema, move->relation->relname, -1);
	bifang_foreach (const AlterTableCmd, cmd,
					IsA(stmt, AlterTableStmt) ? ((const AlterTableStmt *) stmt)->cmds : NIL)
		if (cmd->subtype == AT_AttachPartition)
			return ((const PartitionCmd *) cmd->def)->name;
	return NULL;
}

/* What an earlier release has stored must restore. */
static bool
is_restoring(void)
{
	return IsBinaryUpgrade || bifang_dump_form() != BIFANG_DUMP_NONE;
}

void
bifang_published_check_statement(const Node *stmt)
{
	const AlterPublicationStmt *alter = (const AlterPublicationStmt *) stmt;
	const RangeVar *table = placed_table(stmt);
	const char *publication = NULL;

	if (IsA(stmt, CreatePublicationStmt))
		publication = ((const CreatePublicationStmt *) stmt)->pubname;
	else if (IsA(stmt, AlterPublicationStmt) && alter->options == NIL &&
			 alter->action != AP_DropObjects)
		publication = alter->pubname;
	if ((table == NULL && publication == NULL) || is_restoring() ||
		!OidIsValid(get_foreign_data_wrapper_oid("bifang_fdw", true)))
		return;
	CommandCounterIncrement();
	if (table != NULL)
		check_tree(RangeVarGetRelid(table, NoLock, true));
	else
		check_publication(publication);
}
