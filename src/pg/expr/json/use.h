/*
 * pg/expr/json/use.h: decomposes an expression that reads from a JSON document into a "use": a
 * source, steps and a function.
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
	Expr *source;	 /* the document: json or jsonb, and not itself a step into another */
	List *steps;	 /* BfJsonStep *: the keys and array positions that lead to the value */
	BfJsonCall call; /* the function applied to the value; its tree, node and steps are unset */
	Oid type;		 /* type of the result */
} BifangJsonUse;

/*
 * Decomposes an expression that reads from a JSON document into *out. Returns false for any other
 * expression, including a bare document.
 */
extern bool bifang_json_use(Expr *e, BifangJsonUse *out);
/* Decomposes any jsonb expression into a source and steps, with `function` applied to its value. */
extern BifangJsonUse bifang_json_use_of_value(Expr *jsonb, BfJsonFunction function);
/*
 * For a function of a constant SQL/JSON path, sets *out to the member that contains everything the
 * path reads. Returns false for other expressions. The result says only which members are needed.
 */
extern bool bifang_json_use_of_path(Expr *e, BifangJsonUse *out);
/*
 * True if any part of the expression reads from a JSON document by constant keys, patterns or
 * paths.
 */
extern bool bifang_json_is_used(const Node *e);
/* True if the expression casts the text of a JSON member to a date or a timestamp. */
extern bool bifang_json_is_time(const Node *e);
/* True if any part of the expression casts the text of a JSON member to a date or a timestamp. */
extern bool bifang_json_has_time(const Node *e);
/* True if the expression calls jsonb_array_elements or jsonb_array_elements_text. */
extern bool bifang_json_is_elements(const Expr *e);

/* Returns the members of the source on which the result depends. A path is a List of String. If a
 * Boolean follows its names, then the members of an object at that path do not matter. */
extern List *bifang_json_paths(const BifangJsonUse *use);

/* Returns the path that asks for the whole document as its text, which costs less than a jsonb. */
extern List *bifang_json_path_of_text(void);

#endif
