/*
 * pg/query/vector/node/shifted_sums.c: sums of integers that differ by a constant; see calls.h.
 *
 *   sum(x + c) = sum(x + least) + (c - least) * count(x + least)
 *
 * Of the sums of one x, those with the least and the greatest constant are computed. If x + c
 * overflows, one of these does too, so the query fails exactly when it would have.
 */
#include "pg/query/vector/node/calls.h"

#include "utils/fmgroids.h"

#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* With constants up to this size, their difference times a count fits 64 bits. */
#define SHIFT_MAX (1 << 20)

/* A call that is sum(x + shift). */
typedef struct Shifted
{
	const BifangCall *call;
	const Expr *x; /* NULL: it is another call */
	int64 shift;
} Shifted;

/* Returns 1 for an addition of integers, -1 for a subtraction, and else 0. */
static int
sign_of(Oid function)
{
	switch (function)
	{
		case F_INT2PL:
		case F_INT4PL:
		case F_INT8PL:
		case F_INT24PL:
		case F_INT42PL:
		case F_INT28PL:
		case F_INT82PL:
		case F_INT48PL:
		case F_INT84PL: return 1;
		case F_INT2MI:
		case F_INT4MI:
		case F_INT8MI:
		case F_INT24MI:
		case F_INT42MI:
		case F_INT28MI:
		case F_INT82MI:
		case F_INT48MI:
		case F_INT84MI: return -1;
		default: return 0;
	}
}

static Shifted
shifted_of(const BifangCall *call)
{
	const bool is_sum = call->kind == BF_CALL_SUM && call->formula == NULL && !call->distinct;
	const int sign = is_sum ? sign_of(bifang_function_of(linitial(call->args))) : 0;
	const List *terms = sign != 0 ? bifang_arguments_of(linitial(call->args)) : NIL;
	int64 c;

	for (int at = 1; sign != 0 && at >= (sign < 0); at--)
		if (bifang_integer_of(list_nth(terms, at), &c) && c >= -SHIFT_MAX && c <= SHIFT_MAX)
			return (Shifted){call, list_nth(terms, !at), sign * c};
	return (Shifted){call};
}

static bool
are_related(const Shifted *a, const Shifted *b)
{
	return a->x != NULL && equal(a->x, b->x) && equal(a->call->filter, b->call->filter) &&
		   bifang_type_of(linitial(a->call->args)) == bifang_type_of(linitial(b->call->args));
}

/* Returns the position of the sum from which all[i] follows, or -1 if all[i] must be computed. */
static int
base_of(const Shifted *all, int n, int i)
{
	bool has_greater = false;
	int least = i;

	for (int k = 0; k < n; k++)
		if (are_related(&all[i], &all[k]))
		{
			has_greater |= all[k].shift > all[i].shift;
			least = all[k].shift < all[least].shift ? k : least;
		}
	return has_greater && least != i ? least : -1;
}

static const BifangCall *
count_like(const BifangCall *sum)
{
	return BIFANG_NEW(BifangCall, BF_CALL_COUNT, .type = INT8OID, .args = sum->args,
					  .filter = sum->filter);
}

static Expr *
add_output(List **calls, const BifangCall *call, int first)
{
	*calls = lappend(*calls, unconstify(BifangCall *, call));
	return (Expr *) makeVar(OUTER_VAR, (AttrNumber) (first + list_length(*calls)), call->type, -1,
							InvalidOid, 0);
}

List *
bifang_share_sums(List **calls, int first)
{
	const int n = list_length(*calls);
	Shifted *all = palloc(n * sizeof *all);
	int *bases = palloc(n * sizeof *bases);
	Expr **counts = palloc0(n * sizeof *counts);
	List *values = NIL;

	for (int i = 0; i < n; i++)
		all[i] = shifted_of(list_nth(*calls, i));
	*calls = NIL;
	for (int i = 0; i < n; i++)
	{
		bases[i] = bifang_group_rewrites ? base_of(all, n, i) : -1;
		values = lappend(values, bases[i] < 0 ? add_output(calls, all[i].call, first) : NULL);
	}
	for (int i = 0; i < n; i++)
	{
		const int base = bases[i];
		const Oid type = all[i].call->type;

		if (base < 0)
			continue;
		if (counts[base] == NULL)
			counts[base] = add_output(calls, count_like(all[base].call), first);
		lfirst(list_nth_cell(values, i)) =
			bifang_operation("+", list_nth(values, base),
							 bifang_operation("*", bifang_cast(counts[base], type),
											  bifang_number(type, all[i].shift - all[base].shift)));
	}
	return values;
}
