/*
 * pg/expr/compute/enums.c: the order of an enum's values as an operation; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_enum.h"
#include "utils/catcache.h"
#include "utils/syscache.h"

static int
compare_starts(const void *x, const void *y)
{
	const BfStep *a = x;
	const BfStep *b = y;

	return (a->start > b->start) - (a->start < b->start);
}

/* A lane has an OID as a signed number of 32 bits. */
int32
bifang_enum_rank(BifangCompiler *c, BifangTerm t)
{
	CatCList *labels = SearchSysCacheList1(ENUMTYPOIDNAME, ObjectIdGetDatum(t.form.type));
	const int n = labels->n_members;
	BfStep *steps = palloc0((n + 1) * sizeof *steps);

	for (int i = 0; i < n; i++)
	{
		const FormData_pg_enum *label = (Form_pg_enum) GETSTRUCT(&labels->members[i]->tuple);

		steps[i] = (BfStep){(int32) label->oid, bf_float_rank(label->enumsortorder)};
	}
	ReleaseSysCacheList(labels);
	if (n == 0)
		return t.expr;
	qsort(steps, n, sizeof *steps, compare_starts);
	steps[n].start = steps[n - 1].start + 1;
	return bf_emit_step(c->builder, t.expr, steps, n + 1);
}
