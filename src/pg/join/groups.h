/*
 * pg/join/groups.h: a build side that takes the groups of a subquery before they become rows.
 *
 * The subquery's vector aggregate feeds its complete groups into the side, on its threads. Groups
 * that it does not feed come up through the subquery's plan. Aggregates are a layer above joins, so
 * that layer provides the methods.
 */
#ifndef BIFANG_PG_JOIN_GROUPS_H
#define BIFANG_PG_JOIN_GROUPS_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/pathnodes.h"

#include "exec/group/grouping.h"
#include "pg/compute/form.h"

typedef struct BifangGroupsMethods
{
	/* How `columns` are computed from the groups of the relation's cheapest path. NIL: they cannot
	 * be. */
	List *(*plan)(RelOptInfo *rel, List *columns);
	/* Sets the expressions of the columns, and returns a feeding that lacks only its side. NULL:
	 * they cannot be computed in these forms. */
	BfFeeding *(*begin)(PlanState *child, const List *plan, const BifangForm *forms, int32 *values);
} BifangGroupsMethods;

/* Set once, when the library is loaded. */
extern const BifangGroupsMethods *bifang_groups_methods;

#endif
