/*
 * pg/server/authors.h: the one way to run a user's code that the current role did not ask for.
 *
 * A heap table runs the checks of a domain when a row is written. A lake table runs them also when
 * a row is read, and so in every query, job and check of any role. Such code runs with the rights
 * of its author. The author is the owner of the type or table that has the code, or the owner of a
 * function in it who has fewer rights. A role that has no more rights than the author runs the code
 * under its own identity.
 */
#ifndef BIFANG_PG_SERVER_AUTHORS_H
#define BIFANG_PG_SERVER_AUTHORS_H

#include "postgres.h"

#include "nodes/primnodes.h"

typedef struct BifangAuthor
{
	Oid role;			/* the role that the code runs as; InvalidOid: there is no user code */
	Oid schema;			/* schema of the type or table that has the code */
	bool has_functions; /* the code calls functions that are not built in */
	bool is_contested;	/* no role can safely run the code, so it is skipped where possible */
} BifangAuthor;

/*
 * Returns the role that runs the constraints of all domains in a type, at any depth. This only
 * reads the catalog, while DomainHasConstraints() already calls the immutable functions of a
 * constraint.
 */
extern BifangAuthor bifang_author_of_type(Oid typid);
/*
 * Returns the author (the role to run as) of the domain constraints of a column. `chooser` is the
 * role that gave the column its type, or InvalidOid. If the chooser lacks the rights of the type's
 * author, neither of the two may borrow the other's rights. So each is the author in its own
 * sessions, and for other roles is_contested is set.
 */
extern BifangAuthor bifang_author_of_column(Oid typid, Oid chooser);
/* Returns the role that runs the functions that ANALYZE calls for the ranges in a type. */
extern BifangAuthor bifang_author_of_ranges(Oid typid);
/*
 * Returns the role that runs an unplanned cast from type `from`. Raises an error if no single role
 * is responsible for its code.
 */
extern BifangAuthor bifang_author_of_cast(Node *cast, Oid from);
/* Returns the role that runs a table's unplanned default or constraints, which may be a list. */
extern BifangAuthor bifang_author_of_expression(Oid relid, Node *e);

/* True if the current role has rights that the author (the code's owner) lacks. */
extern bool bifang_exceeds_author(BifangAuthor author);
/*
 * Calls `work` as the code's owner `author`, or as the current role if that has no more rights.
 * Role and settings are restored after an error too.
 */
extern void bifang_run_as_author(BifangAuthor author, void (*work)(void *arg), void *arg);
/* Calls the type's input function, with at most the rights of its domain constraints' owner. */
extern Datum bifang_input_as_author(const char *text, Oid typid, int32 typmod);
/*
 * Evaluates a table's expression that refers to no column, with no more rights than the owner of
 * its code has. Returns NULL if the expression is not immutable.
 */
extern Const *bifang_value_as_author(Oid relid, Expr *e);

#endif
