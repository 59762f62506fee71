/*
 * pg/join/scale.h: the scale of a numeric that a subquery computes.
 *
 * The server declares none for sum(price) or price * 2, though all values have the same. A wrong
 * guess only costs time, because a join keeps the values that do not fit their lane aside.
 */
#ifndef BIFANG_PG_JOIN_SCALE_H
#define BIFANG_PG_JOIN_SCALE_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* Of a numeric, as lanes have it; -1: they have none. */
extern int bifang_scale_of(Expr *e);
extern int32 bifang_typmod_of_scale(int scale);
/* exprTypmod, or a guess for a column of a subquery. */
extern int32 bifang_guessed_typmod(const PlannerInfo *root, const Node *e);

#endif
