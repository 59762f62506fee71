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
#include "engine/compute/text.h"

#define POSITION_DIGITS_MAX 9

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

static void
append_step(StringInfo path, uint32 position, const char *key)
{
	uint8 head[BF_JSON_STEP_BYTES];

	bf_store32le(head, position);
	bf_store32le(head + sizeof position, key == NULL ? BF_JSON_NO_STEP : (uint32) strlen(key));
	appendBinaryStringInfo(path, (const char *) head, sizeof head);
	appendStringInfoString(path, key == NULL ? "" : key);
}

/* A name that the server might read as a number in another way than this is declined. */
static bool
append_name(StringInfo path, const char *name)
{
	const size_t digits = strspn(name, "0123456789");
	const bool is_position = digits > 0 && digits <= POSITION_DIGITS_MAX && name[digits] == '\0';

	append_step(path, is_position ? (uint32) pg_strtoint32(name) : BF_JSON_NO_STEP, name);
	return is_position || name[strspn(name, "0123456789+- \t\n\r\v\f")] != '\0';
}

static bool
append_steps(StringInfo path, const Const *k)
{
	bool is_plain = true;
	Datum *names;
	int n;

	if (k->consttype == TEXTOID)
		append_step(path, BF_JSON_NO_STEP, TextDatumGetCString(k->constvalue));
	else if (k->consttype == INT4OID)
		append_step(path, (uint32) DatumGetInt32(k->constvalue), NULL);
	if (k->consttype != TEXTARRAYOID)
		return k->consttype == TEXTOID ||
			   (k->consttype == INT4OID && DatumGetInt32(k->constvalue) >= 0);
	if (array_contains_nulls(DatumGetArrayTypeP(k->constvalue)))
		return false;
	deconstruct_array(DatumGetArrayTypeP(k->constvalue), TEXTOID, -1, false, TYPALIGN_INT, &names,
					  NULL, &n);
	for (int i = 0; i < n; i++)
		is_plain &= append_name(path, TextDatumGetCString(names[i]));
	return is_plain && n > 0;
}

/* Returns the text that a value of json or jsonb is a member of, and appends the path to it. */
static int32
text_of(BifangCompiler *c, Expr *e, bool is_last, StringInfo path)
{
	const CoerceViaIO *cast = (const CoerceViaIO *) e;
	List *args = bifang_arguments_of(e);
	BifangTerm t;

	if (is_last || output_of(bifang_function_of(e)) == OUTPUT_JSON)
	{
		const Const *k = bifang_constant(lsecond(args));
		const int32 text = k == NULL ? BF_EXPR_NONE : text_of(c, linitial(args), false, path);

		return text != BF_EXPR_NONE && append_steps(path, k) ? text : BF_EXPR_NONE;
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
	BfExpr op = {BF_OP_TEXT, BF_LANE_BYTES, 2};
	StringInfoData path;

	if (output_of(bifang_function_of(e)) != OUTPUT_TEXT || GetDatabaseEncoding() != PG_UTF8)
		return BIFANG_NO_TERM;
	initStringInfo(&path);
	op.low = exprType(linitial(bifang_arguments_of(e))) == JSONOID ? BF_TEXT_JSON : BF_TEXT_JSONB;
	op.args[0] = text_of(c, e, true, &path);
	op.args[1] = bifang_emit_bytes(c, (BfView){(const uint8 *) path.data, (uint32) path.len});
	return (BifangTerm){bifang_emit(c, op), bifang_form(TEXTOID, -1)};
}
