/*
 * pg/expr/json/use.h: an expression that takes something from a JSON document, taken apart.
 *
 *   (doc -> 'order' ->> 'total')::int     source doc, steps order and total, function AS_INT
 *   doc -> 'tags' ? 'new'                 source doc, step tags, function TEST
 *
 * The planner learns from a use which members it needs, a predicate is made of it, and a program
 * computes it. Keys, patterns and paths must be constants. Everything is in the current context.
 */
#ifndef BIFANG_PG_EXPR_JSON_USE_H
#define BIFANG_PG_EXPR_JSON_USE_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "nodes/primnodes.h"

#include "engine/compute/json.h"
#include "json/test.h"

typedef struct BifangJsonUse
{
	Expr *source;	 /* of type json or jsonb; no step can be taken from it */
	List *steps;	 /* BfJsonStep * */
	BfJsonCall call; /* without its tree, node and steps */
	Oid type;		 /* of the result */
} BifangJsonUse;

/* Returns false if the expression is no use. A source alone is none. */
extern bool bifang_json_use(Expr *e, BifangJsonUse *out);
/* Makes a use of any expression of type jsonb, with that function. */
extern BifangJsonUse bifang_json_use_of_value(Expr *jsonb, BfJsonFunction function);
/* For a function of a constant SQL/JSON path, makes a use of the value below which the path stays.
 * Returns false for other expressions. Such a use says only which members are needed. */
extern bool bifang_json_use_of_path(Expr *e, BifangJsonUse *out);
/* Does the expression have a use anywhere? */
extern bool bifang_json_is_used(const Node *e);
/* Is it the text of a member, cast to a date or a timestamp? */
extern bool bifang_json_is_time(const Node *e);
/* Does the expression have such a cast anywhere? */
extern bool bifang_json_has_time(const Node *e);
/* Is it jsonb_array_elements, or its text form? */
extern bool bifang_json_is_elements(const Expr *e);

/* Returns the members of the source on which the result depends. A path is a List of String. If a
 * Boolean follows its names, then the members of an object at that path do not matter. */
extern List *bifang_json_paths(const BifangJsonUse *use);

#endif
