/*
 * pg/expr/compute/jsons.c: members of JSON as operations; see internal.h.
 *
 * A chain of operators becomes one path. It starts at a text, so neither json nor jsonb is made.
 */
#include "pg/expr/compute/internal.h"

#include "mb/pg_wchar.h"
#include "nodes/nodeFuncs.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "engine/compute/json.h"

typedef enum Output
{
	OUTPUT_NONE,
	OUTPUT_JSON,
	OUTPUT_TEXT
} Output;

static Output
output_of(Oid function)
{
	switch (function)
	{
		case F_JSON_OBJECT_FIELD:
		case F_JSON_ARRAY_ELEMENT:
		case F_JSON_EXTRACT_PATH:
		case F_JSONB_OBJECT_FIELD:
		case F_JSONB_ARRAY_ELEMENT:
		case F_JSONB_EXTRACT_PATH: return OUTPUT_JSON;
		case F_JSON_OBJECT_FIELD_TEXT:
		case F_JSON_ARRAY_ELEMENT_TEXT:
		case F_JSON_EXTRACT_PATH_TEXT:
		case F_JSONB_OBJECT_FIELD_TEXT:
		case F_JSONB_ARRAY_ELEMENT_TEXT:
		case F_JSONB_EXTRACT_PATH_TEXT: return OUTPUT_TEXT;
		default: return OUTPUT_NONE;
	}
}

/* Fails with BF_ERR_UNSUPPORTED for a step that only the server can take. */
static BfStatus
add_steps(BfBuffer *path, const Const *k, BfError *err)
{
	Datum *names;
	int n;

	if (k->consttype == TEXTOID)
		return bf_json_path_add(path, BF_JSON_NO_STEP, TextDatumGetCString(k->constvalue), err);
	if (k->consttype == INT4OID && DatumGetInt32(k->constvalue) >= 0)
		return bf_json_path_add(path, (uint32) DatumGetInt32(k->constvalue), NULL, err);
	if (k->consttype != TEXTARRAYOID || array_contains_nulls(DatumGetArrayTypeP(k->constvalue)))
		return BF_ERR_UNSUPPORTED;
	deconstruct_array(DatumGetArrayTypeP(k->constvalue), TEXTOID, -1, false, TYPALIGN_INT, &names,
					  NULL, &n);
	for (int i = 0; i < n; i++)
		BF_TRY(bf_json_path_add_name(path, TextDatumGetCString(names[i]), err));
	return n > 0 ? BF_OK : BF_ERR_UNSUPPORTED;
}

static bool
append_steps(BfBuilder *b, BfBuffer *path, const Const *k)
{
	const BfStatus status = add_steps(path, k, &b->err);

	return status != BF_ERR_UNSUPPORTED && bf_builder_check(b, status);
}

/* Returns the text that a value of json or jsonb is a member of, and appends the path to it. */
static int32
text_of(BifangCompiler *c, Expr *e, bool is_last, BfBuffer *path)
{
	const CoerceViaIO *cast = (const CoerceViaIO *) e;
	List *args = bifang_arguments_of(e);
	BifangTerm t;

	if (is_last || output_of(bifang_function_of(e)) == OUTPUT_JSON)
	{
		const Const *k = bifang_constant(lsecond(args));
		const int32 text = k == NULL ? BF_EXPR_NONE : text_of(c, linitial(args), false, path);

		return text != BF_EXPR_NONE && append_steps(c->builder, path, k) ? text : BF_EXPR_NONE;
	}
	if (IsA(e, CoerceViaIO) &&
		(exprType((Node *) cast->arg) == TEXTOID || exprType((Node *) cast->arg) == VARCHAROID))
		return bifang_compile(c, cast->arg).expr;
	t = IsA(e, Var) ? bifang_term_column(c, (Var *) e) : BIFANG_NO_TERM;
	return t.form.type == JSONOID || t.form.as_text ? t.expr : BF_EXPR_NONE;
}

BifangTerm
bifang_term_json_function(BifangCompiler *c, Expr *e)
{
	BfBuilder *b = c->builder;
	BfTextFunction f;
	BfBuffer *path;
	int32 text;

	if (output_of(bifang_function_of(e)) != OUTPUT_TEXT || GetDatabaseEncoding() != PG_UTF8)
		return BIFANG_NO_TERM;
	if (!bf_builder_check(b, bf_buffer_new(b->arena, UINT32_MAX, &path, &b->err)))
		return BIFANG_NO_TERM;
	f = exprType(linitial(bifang_arguments_of(e))) == JSONOID ? BF_TEXT_JSON : BF_TEXT_JSONB;
	text = text_of(c, e, true, path);
	return (BifangTerm){bf_emit_text_with(b, f, text, (BfView){path->data, (uint32) path->len}),
						bifang_form(TEXTOID, -1)};
}
