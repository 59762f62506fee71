/*
 * pg/ddl/columns/constraints.c: new constraints of tables, partitions and domains are validated
 * against the rows.
 *
 * PostgreSQL takes a foreign table's constraints on trust, and the planner relies on them. INSERT
 * and UPDATE enforce them for lake tables that can be written, so DDL does too. Tables that are
 * only read keep PostgreSQL's rule.
 */
#include "pg/ddl/columns/constraints.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/partition.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_type.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/partcache.h"
#include "utils/rel.h"

#include "pg/ddl/columns/subcommands.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/columns/types_used.h"
#include "pg/ddl/tables/copy.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/probe.h"
#include "pg/server/columns.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

/* The table of bifang_attach_unchecked(). A mark in the catalog could be set by its owner. */
static Oid in_bounds;

/* The probe may run as the owner, for whom "$user" in the search path is another schema. */
static bool
is_violated(Oid relid, Node *condition)
{
	const BifangIdentitySwitch caller = bifang_probe_begin(relid);
	const char *text = bifang_expression_text(relid, condition);

	bifang_become_again(caller);
	return bifang_has_row(relid, psprintf("WHERE NOT (%s)", text));
}

void
bifang_validate_checks(Oid relid, const Bitmapset *columns)
{
	Relation rel = relation_open(relid, NoLock);
	const TupleConstr *constr = CreateTupleDescCopyConstr(RelationGetDescr(rel))->constr;

	relation_close(rel, NoLock);
	for (int i = 0; constr != NULL && i < constr->num_check; i++)
	{
		const ConstrCheck *check = &constr->check[i];
		Node *condition = stringToNode(check->ccbin);
		Bitmapset *used = NULL;

		pull_varattnos(condition, 1, &used);
		if (check->ccvalid && (columns == NULL || bms_overlap(used, columns)) &&
			is_violated(relid, condition))
			ereport(ERROR,
					(errcode(ERRCODE_CHECK_VIOLATION),
					 errmsg("check constraint \"%s\" of relation \"%s\" is violated by some row",
							check->ccname, get_rel_name(relid))));
	}
}

static void
validate_checks(Oid relid)
{
	bifang_validate_checks(relid, NULL);
}

/* A partition's constraint has its COLLATE clauses as RelabelType, whose text leaves them out. */
static Node *
with_collate(Node *node, void *arg)
{
	RelabelType *r = (RelabelType *) expression_tree_mutator(node, with_collate, arg);

	if (r == NULL || !IsA(r, RelabelType) || !OidIsValid(r->resultcollid) ||
		r->resultcollid == exprCollation((Node *) r->arg))
		return (Node *) r;
	return (Node *) BIFANG_NEW(CollateExpr, {T_CollateExpr}, (Expr *) r, r->resultcollid, -1);
}

Node *
bifang_partition_condition(Oid relid)
{
	return with_collate((Node *) get_partition_qual_relid(relid), NULL);
}

/* Sessions cache a partition's constraint, which includes those of its ancestors. When a default
 * partition gets narrower, PostgreSQL invalidates none of the partitions below it. */
static void
validate_partition(Oid relid)
{
	Node *condition;

	bifang_foreach_oid (member, lcons_oid(relid, get_partition_ancestors(relid)))
		CacheInvalidateRelcacheByRelid(member);
	CommandCounterIncrement();
	condition = bifang_partition_condition(relid);
	if (condition != NULL && is_violated(relid, condition))
		ereport(ERROR, (errcode(ERRCODE_CHECK_VIOLATION),
						errmsg("partition constraint of relation \"%s\" is violated by some row",
							   get_rel_name(relid))));
}

static void
refuse_virtual_columns(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);

	bifang_refuse_virtual_columns(rel);
	relation_close(rel, NoLock);
}

static void
check_family(Oid parent, void (*check)(Oid relid))
{
	bifang_foreach_oid (member, bifang_lake_family(parent))
		check(member);
}

void
bifang_attach_unchecked(Oid relid, void (*attach)(const char *sql), const char *sql)
{
	in_bounds = relid;
	PG_TRY();
	{
		attach(sql);
	}
	PG_FINALLY();
	{
		in_bounds = InvalidOid;
	}
	PG_END_TRY();
}

bool
bifang_is_hashed_by_enum(Oid relid)
{
	bool has_enum = false;

	bifang_foreach_oid (ancestor,
						get_rel_relispartition(relid) ? get_partition_ancestors(relid) : NIL)
	{
		Relation rel = relation_open(ancestor, AccessShareLock);
		const PartitionKey key = RelationGetPartitionKey(rel);

		for (int i = 0; key->strategy == PARTITION_STRATEGY_HASH && i < key->partnatts; i++)
			has_enum |= type_is_enum(getBaseType(key->parttypid[i]));
		relation_close(rel, AccessShareLock);
	}
	return has_enum;
}

/* No restore moves the rows of an outside catalog's table. */
static void
refuse_enum_hash(Oid relid)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (bifang_options_outside(&o) && !IsBinaryUpgrade && bifang_is_hashed_by_enum(relid))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("table \"%s\" of an outside catalog cannot be partitioned by the hash "
						"of an enum",
						get_rel_name(relid)),
				 errdetail("After a restore, its rows would be in the wrong partitions."),
				 errhint("Partition by list.")));
}

/* A new partition also narrows the constraint of the default partition. */
static void
validate_new_partition(Oid relid)
{
	Oid others;

	if (!OidIsValid(relid) || !get_rel_relispartition(relid) || relid == in_bounds)
		return;
	check_family(relid, refuse_enum_hash);
	check_family(relid, validate_partition);
	others = get_default_partition_oid(get_partition_parent(relid, true));
	if (others != relid)
		check_family(others, validate_partition);
}

static bool
is_valid_check(const Constraint *c)
{
	return c->contype == CONSTR_CHECK && !c->skip_validation;
}

/* Does the command give a column a constraint of this type? */
static bool
adds_column_with(const AlterTableCmd *cmd, ConstrType type)
{
	bifang_foreach_node (Constraint, constraint,
						 cmd->subtype == AT_AddColumn ? ((ColumnDef *) cmd->def)->constraints : NIL)
		if (constraint->contype == type)
			return true;
	return false;
}

static void
validate_altered(const AlterTableStmt *stmt)
{
	Oid relid = RangeVarGetRelid(stmt->relation, NoLock, true);
	bool checks = false;

	bifang_foreach (const AlterTableCmd, cmd, OidIsValid(relid) ? stmt->cmds : NIL)
	{
		checks |= cmd->subtype == AT_ValidateConstraint || bifang_enforces_constraint(cmd) ||
				  adds_column_with(cmd, CONSTR_CHECK) ||
				  (cmd->subtype == AT_AddConstraint && is_valid_check((Constraint *) cmd->def));
		if (adds_column_with(cmd, CONSTR_GENERATED))
			check_family(relid, refuse_virtual_columns);
		if (cmd->subtype == AT_AttachPartition)
			validate_new_partition(
				RangeVarGetRelid(((PartitionCmd *) cmd->def)->name, NoLock, true));
	}
	if (checks)
		check_family(relid, validate_checks);
}

/* A scan checks each value that it returns. The domain's owner may have no right to the table. */
static void
validate_domain(const AlterDomainStmt *stmt)
{
	const bool narrows = stmt->subtype == 'O' || stmt->subtype == 'V' ||
						 (stmt->subtype == 'C' && !((Constraint *) stmt->def)->skip_validation);
	const Oid domain = typenameTypeId(NULL, makeTypeNameFromNameList(stmt->typeName));

	bifang_foreach (const ObjectAddress, column,
					narrows ? bifang_columns_of_type(domain, bifang_shows_lake_rows) : NIL)
	{
		BifangIdentitySwitch before;
		const char *name;

		LockRelationOid(column->objectId, ShareLock);
		name = get_attname(column->objectId, (AttrNumber) column->objectSubId, true);
		if (name == NULL)
			continue;
		before = bifang_become_owner(column->objectId);
		(void) bifang_has_row(
			column->objectId,
			psprintf("WHERE NOT (pg_catalog.pg_column_size(%s) OPERATOR(pg_catalog.>=) 0)",
					 quote_identifier(name)));
		bifang_become_again(before);
	}
}

void
bifang_validate_constraints(const Node *command)
{
	if (IsA(command, AlterTableStmt))
		validate_altered((const AlterTableStmt *) command);
	else if (IsA(command, AlterDomainStmt))
		validate_domain((const AlterDomainStmt *) command);
	else if (IsA(command, CreateStmt) && ((const CreateStmt *) command)->partbound != NULL)
		validate_new_partition(
			RangeVarGetRelid(((const CreateStmt *) command)->relation, NoLock, true));
	else if (IsA(command, CreateForeignTableStmt))
		/* The new table may be bound to a lake table that has rows. */
		bifang_foreach_oid (relid, bifang_tables_of_event(CMDTAG_CREATE_FOREIGN_TABLE))
		{
			check_family(relid, refuse_virtual_columns);
			check_family(relid, validate_checks);
			validate_new_partition(relid);
		}
}
