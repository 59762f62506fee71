/*
 * pg/query/vector/fragment/fragment.c: see fragment.h.
 */
#include "pg/query/vector/fragment/fragment.h"

#include "pg/query/vector/fragment/engine.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

BifangFragment *
bifang_fragment_new(BifangEngine *engine, ScanState *host)
{
	BifangFragment *f = palloc0(sizeof *f);

	f->engine = engine;
	f->host = host;
	return f;
}

Expr *
bifang_fragment_add(BifangFragment *f, BifangField field)
{
	f->fields = lappend(f->fields, memcpy(palloc(sizeof field), &field, sizeof field));
	return (Expr *) makeVar(INDEX_VAR, (AttrNumber) list_length(f->fields), field.type,
							field.typmod, field.collation, 0);
}

static int32
end_of(const BifangField *field)
{
	return field->lane + bifang_field_lanes(field);
}

Expr *
bifang_fragment_append(BifangFragment *f, BifangField field)
{
	field.lane = f->fields == NIL ? 0 : end_of(llast(f->fields));
	return bifang_fragment_add(f, field);
}

Expr *
bifang_fragment_output(BifangFragment *f, Expr *e)
{
	f->outputs = lappend(f->outputs, e);
	return (Expr *) makeVar(OUTER_VAR, (AttrNumber) list_length(f->outputs), bifang_type_of(e),
							exprTypmod((Node *) e), exprCollation((Node *) e), 0);
}

const BifangField *
bifang_fragment_field(const BifangFragment *f, const Expr *var)
{
	Assert(IsA(var, Var) && ((const Var *) var)->varno == INDEX_VAR);
	return list_nth(f->fields, ((const Var *) var)->varattno - 1);
}

BfShape
bifang_fragment_shape(const BifangFragment *f)
{
	const int32 n = f->fields == NIL ? 0 : end_of(llast(f->fields));
	BfLaneKind *kinds = palloc(n * sizeof *kinds);

	bifang_foreach (const BifangField, field, f->fields)
		for (int32 i = 0; i < bifang_field_lanes(field); i++)
			kinds[field->lane + i] = bifang_field_kind(field, i);
	return (BfShape){n, kinds};
}

/* Expressions --------------------------------------------------------------------------------- */

static Node *
resolve(Node *node, BifangFragment *f)
{
	const Var *var = (const Var *) node;

	if (node == NULL || !IsA(node, Var))
		return expression_tree_mutator(node, resolve, f);
	if (var->varno == INDEX_VAR)
		return node;
	if (var->varattno > list_length(f->outputs) || list_nth(f->outputs, var->varattno - 1) == NULL)
		elog(ERROR, "column %d is missing on vectors", var->varattno);
	return list_nth(f->outputs, var->varattno - 1);
}

void *
bifang_fragment_resolve(const BifangFragment *f, void *e)
{
	return resolve(e, unconstify(BifangFragment *, f));
}

typedef struct Search
{
	int varno;
	Bitmapset *found;
} Search;

static bool
find_columns(Node *node, Search *s)
{
	if (node == NULL || !IsA(node, Var))
		return expression_tree_walker(node, find_columns, s);
	if (s->varno == 0 || ((Var *) node)->varno == s->varno)
		s->found = bms_add_member(s->found, ((Var *) node)->varattno);
	return false;
}

Bitmapset *
bifang_columns_of(const void *e, int varno, Bitmapset *found)
{
	Search s = {varno, bms_copy(found)};

	(void) find_columns(unconstify(void *, e), &s);
	return s.found;
}

int32 *
bifang_numbers_of(const List *list)
{
	int32 *numbers = palloc(list_length(list) * sizeof *numbers);

	for (int i = 0; i < list_length(list); i++)
		numbers[i] = list_nth_int(list, i);
	return numbers;
}

int32
bifang_fragment_trim_fields(BifangFragment *f)
{
	f->fields = list_truncate(f->fields,
							  Max(bms_prev_member(bifang_columns_of(f->outputs, 0, NULL), -1), 0));
	return f->fields == NIL ? 0 : end_of(llast(f->fields));
}

void
bifang_fragment_drop_others(BifangFragment *f, const Bitmapset *columns, int n)
{
	List *outputs = NIL;

	for (int i = 0; i < n; i++)
		outputs = lappend(outputs, bms_is_member(i + 1, columns) ? list_nth(f->outputs, i) : NULL);
	f->outputs = outputs;
}

RowExpr *
bifang_fragment_open_row(BifangFragment *f, int column)
{
	RowExpr *row = list_nth(f->outputs, column - 1);
	ListCell *lc;

	if (row == NULL || !IsA(row, RowExpr) || row->row_format != BIFANG_WHOLE_ROW)
		return NULL;
	lfirst(list_nth_cell(f->outputs, column - 1)) = NULL;
	row = copyObjectImpl(row);
	foreach (lc, row->args)
		lfirst(lc) = bifang_fragment_output(f, lfirst(lc));
	return row;
}
