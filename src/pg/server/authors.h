/*
 * pg/server/authors.h: the one way to run a user's code that the current role did not ask for.
 *
 * A heap table runs the checks of a domain when a row is written. A lake table runs them also when
 * a row is read, and so in every query, job and check of any role. Such code runs with the rights
 * of its author. The author is the owner of the type or table that has the code, or the owner of a
 * function in it who has fewer rights. A role that has no more rights than the author stays itself.
 */
#ifndef BIFANG_PG_SERVER_AUTHORS_H
#define BIFANG_PG_SERVER_AUTHORS_H

#include "postgres.h"

#include "nodes/primnodes.h"

typedef struct BifangAuthor
{
	Oid role;			/* InvalidOid: there is no such code */
	Oid schema;			/* of the type or table */
	bool has_functions; /* that are not built in */
	bool is_contested;	/* the code is not to run, where it can be left out */
} BifangAuthor;

/* The author of the constraints of all domains in a type, at any depth. This only reads the
 * catalog, while DomainHasConstraints() already calls the immutable functions of a constraint. */
extern BifangAuthor bifang_author_of_type(Oid typid);
/* The same for a column that `chooser` gave the type, or InvalidOid. If that role lacks the
 * author's rights, it must not borrow them for its own values, nor may the author borrow the
 * chooser's. So each of the two is the author in its own sessions, and for third roles the code is
 * contested. */
extern BifangAuthor bifang_author_of_column(Oid typid, Oid chooser);
/* The author of the functions that ANALYZE calls for the ranges in a type. */
extern BifangAuthor bifang_author_of_ranges(Oid typid);
/* The author of an unplanned cast from that type. Raises an error if there is no single one. */
extern BifangAuthor bifang_author_of_cast(Node *cast, Oid from);
/* The author of a table's unplanned default or constraints, which may be a list. */
extern BifangAuthor bifang_author_of_expression(Oid relid, Node *e);

/* Has the current role rights that the author lacks? */
extern bool bifang_exceeds_author(BifangAuthor author);
/* Calls `work` with the author's rights. Role and settings are restored after an error too. */
extern void bifang_run_as_author(BifangAuthor author, void (*work)(void *arg), void *arg);
/* Calls the type's input function with its author's rights. */
extern Datum bifang_input_as_author(const char *text, Oid typid, int32 typmod);
/* Computes a table's expression without columns as its author. NULL: it is not immutable. */
extern Const *bifang_value_as_author(Oid relid, Expr *e);

#endif
