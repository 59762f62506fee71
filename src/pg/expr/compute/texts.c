/*
 * pg/expr/compute/texts.c: built-in functions and patterns of texts as operations; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "common/md5.h"
#include "common/string.h"
#include "mb/pg_wchar.h"
#include "utils/fmgroids.h"
#include "utils/formatting.h"

#define SMALL_SIGMA "\xcf\x83"
#define FINAL_SIGMA "\xcf\x82"

/* The functions whose arguments are passed as they are. */
static const struct
{
	Oid funcid;
	BfTextFunction function;
	bool searches; /* it looks for a text, so its collation matters */
} plain_functions[] = {
	{F_LENGTH_TEXT, BF_TEXT_LENGTH},
	{F_CHAR_LENGTH_TEXT, BF_TEXT_LENGTH},
	{F_CHARACTER_LENGTH_TEXT, BF_TEXT_LENGTH},
	{F_STRPOS, BF_TEXT_POSITION, true},
	{F_POSITION_TEXT_TEXT, BF_TEXT_POSITION, true},
	{F_SUBSTR_TEXT_INT4, BF_TEXT_SUBSTRING},
	{F_SUBSTR_TEXT_INT4_INT4, BF_TEXT_SUBSTRING},
	{F_SUBSTRING_TEXT_INT4, BF_TEXT_SUBSTRING},
	{F_SUBSTRING_TEXT_INT4_INT4, BF_TEXT_SUBSTRING},
	{F_LEFT, BF_TEXT_LEFT},
	{F_RIGHT, BF_TEXT_RIGHT},
	{F_SPLIT_PART, BF_TEXT_SPLIT_PART, true},
	{F_REPLACE, BF_TEXT_REPLACE, true},
};

static int32
argument(BifangCompiler *c, List *args, int i)
{
	return bifang_compile(c, list_nth(args, i)).expr;
}

/* Returns NULL unless the argument compiles to a constant that is not NULL. */
static const char *
constant_text(BifangCompiler *c, List *args, int i)
{
	int32 expr = argument(c, args, i);
	const BfExpr *e = expr == BF_EXPR_NONE ? NULL : bf_program_expr(c->builder->program, expr);

	if (e == NULL || e->op != BF_OP_CONST || e->value.is_null)
		return NULL;
	return pnstrdup((const char *) e->value.v.view.ptr, e->value.v.view.len);
}

static BfView
view_of(const char *text)
{
	return (BfView){(const uint8 *) text, (uint32) strlen(text)};
}

static int32
change_case(BifangCompiler *c, int32 text, Oid collation, BifangCase to)
{
	BfView table;

	if (text == BF_EXPR_NONE || !bifang_case_table(collation, to, &table))
		return BF_EXPR_NONE;
	return bf_emit_text_with(c->builder, BF_TEXT_CASE, text, table);
}

static int32
trim(BifangCompiler *c, List *args, bool left, bool right)
{
	const char *set = list_length(args) == 1 ? " " : constant_text(c, args, 1);

	if (set == NULL || !pg_is_ascii(set))
		return BF_EXPR_NONE;
	return bf_emit_trim(c->builder, argument(c, args, 0), set, left, right);
}

/* ---- casts and concatenation ---- */

/* The text that the type's output function makes of a value. */
static int32
printed(BifangCompiler *c, Expr *e)
{
	const BifangTerm t = bifang_compile(c, e);
	const Const *k = bifang_constant(e);
	BfBuilder *b = c->builder;

	if (k != NULL && k->consttype == UNKNOWNOID)
		return bf_emit_bytes(b, view_of(DatumGetCString(k->constvalue)));
	switch (t.form.type)
	{
		case TEXTOID:
		case VARCHAROID:
		case BPCHAROID: return t.expr;
		case BOOLOID: return bf_emit_boolean_text(b, t.expr, true);
		case INT2OID:
		case INT4OID:
		case INT8OID:
		case NUMERICOID: return bf_emit_decimal_text(b, bifang_scaled(t));
		case FLOAT4OID:
		case FLOAT8OID:
			return c->shortest_floats ? bf_emit_float_text(b, t.expr, t.form.type == FLOAT4OID)
									  : BF_EXPR_NONE;
		case UUIDOID: return bf_emit_uuid_text(b, t.expr);
		case DATEOID: return c->iso_dates ? bf_emit_date_text(b, t.expr) : BF_EXPR_NONE;
		case TIMESTAMPOID:
			return c->iso_dates ? bf_emit_timestamp_text(b, t.expr, NULL) : BF_EXPR_NONE;
		case TIMESTAMPTZOID:
			return c->iso_dates ? bf_emit_timestamp_text(b, t.expr, bifang_zone_rules(c->zone))
								: BF_EXPR_NONE;
		default: return BF_EXPR_NONE;
	}
}

BifangTerm
bifang_term_text_cast(BifangCompiler *c, const CoerceViaIO *e)
{
	BifangTerm t = {BF_EXPR_NONE, bifang_form(e->resulttype, -1)};

	if (e->resulttype == TEXTOID || e->resulttype == VARCHAROID)
		t.expr = printed(c, e->arg);
	else if (e->resulttype == UUIDOID && bifang_type_of(e->arg) == TEXTOID)
		t.expr = bf_emit_text(c->builder, BF_TEXT_UUID, (int32[]){printed(c, e->arg)}, 1);
	return t;
}

static int32
concatenation(BifangCompiler *c, List *args, bool has_separator)
{
	int32 *texts = palloc(list_length(args) * sizeof *texts);

	for (int i = 0; i < list_length(args); i++)
		texts[i] = printed(c, list_nth(args, i));
	return bf_emit_joined(c->builder, texts, list_length(args), has_separator);
}

/* An explicit cast to varchar(n) cuts the text off. An assignment leaves a long one to the server.
 */
static BifangTerm
cast_to_length(BifangCompiler *c, List *args)
{
	const Const *is_explicit = bifang_constant(lthird(args));
	int32 operands[2];
	int64 typmod;

	if (!bifang_integer_of(lsecond(args), &typmod) || typmod < VARHDRSZ || is_explicit == NULL)
		return BIFANG_NO_TERM;
	operands[0] = argument(c, args, 0);
	operands[1] = bf_emit_int(c->builder, typmod - VARHDRSZ);
	return (BifangTerm){
		bf_emit_text(c->builder,
					 DatumGetBool(is_explicit->constvalue) ? BF_TEXT_LEFT : BF_TEXT_LIMIT, operands,
					 2),
		bifang_form(VARCHAROID, -1)};
}

/* The server refuses it where OpenSSL runs in FIPS mode. */
static int32
md5(BifangCompiler *c, List *args)
{
	char digits[MD5_PASSWD_LEN];
	const char *why;

	return pg_md5_hash("", 0, digits, &why)
			   ? bf_emit_text(c->builder, BF_TEXT_MD5, (int32[]){argument(c, args, 0)}, 1)
			   : BF_EXPR_NONE;
}

/* ---- JSON ---- */

/* NaN and the infinities have no text on vectors, so every number that has one is valid JSON. */
static int32
as_json(BifangCompiler *c, Expr *e)
{
	const BifangTerm t = bifang_compile(c, e);
	const Oid type = t.form.type;

	if (type == JSONOID)
		return t.form.members == NULL ? t.expr : BF_EXPR_NONE;
	if (type == BOOLOID)
		return bf_emit_boolean_text(c->builder, t.expr, false);
	if (type == TIMESTAMPOID || type == TIMESTAMPTZOID)
		return bf_emit_json_timestamp(c->builder, t.expr,
									  type == TIMESTAMPOID ? NULL : bifang_zone_rules(c->zone));
	if (bifang_is_integer(type) || type == NUMERICOID || t.form.kind == BF_LANE_FLOAT)
		return printed(c, e);
	return bf_emit_json_string(c->builder, printed(c, e));
}

static int32
json_object_of(BifangCompiler *c, List *args)
{
	int32 *texts = palloc(list_length(args) * sizeof *texts);

	for (int i = 0; i < list_length(args); i++)
		texts[i] = i % 2 == 1 || (bifang_constant(list_nth(args, i)) != NULL &&
								  exprType(list_nth(args, i)) == UNKNOWNOID)
					   ? as_json(c, list_nth(args, i))
					   : BF_EXPR_NONE;
	return bf_emit_json_object(c->builder, texts, list_length(args));
}

/* ---- patterns ---- */

/* Only a pattern with a small sigma can tell the final one from the other. */
static BifangCase
case_for(const char *pattern)
{
	return strstr(pattern, SMALL_SIGMA) != NULL || strstr(pattern, FINAL_SIGMA) != NULL
			   ? BIFANG_CASE_LOWER
			   : BIFANG_CASE_LOWER_ANY_SIGMA;
}

/* In UTF-8, the server's ILIKE is LIKE between the lower cases of both sides. */
static bool
ignores_case(Oid funcid)
{
	return funcid == F_TEXTICLIKE || funcid == F_TEXTICNLIKE;
}

static int32
constant_pattern_test(BifangCompiler *c, Oid funcid, int32 text, const char *pattern, Oid collation)
{
	if (ignores_case(funcid))
	{
		pattern = str_tolower(pattern, strlen(pattern), collation);
		text = change_case(c, text, collation, case_for(pattern));
	}
	return bf_emit_pattern(c->builder, text, pattern, funcid == F_STARTS_WITH);
}

static int32
computed_pattern_test(BifangCompiler *c, Oid funcid, int32 text, int32 pattern, Oid collation)
{
	if (ignores_case(funcid))
	{
		text = change_case(c, text, collation, BIFANG_CASE_LOWER);
		pattern = change_case(c, pattern, collation, BIFANG_CASE_LOWER);
	}
	return bf_emit_computed_pattern(c->builder, text, pattern, funcid == F_STARTS_WITH);
}

static BifangTerm
pattern_test(BifangCompiler *c, Oid funcid, List *args, Oid collation)
{
	const int32 text = bifang_equals_bytewise(collation) ? argument(c, args, 0) : BF_EXPR_NONE;
	const char *pattern;
	int32 truth;

	if (text == BF_EXPR_NONE)
		return BIFANG_NO_TERM;
	pattern = constant_text(c, args, 1);
	truth = pattern != NULL
				? constant_pattern_test(c, funcid, text, pattern, collation)
				: computed_pattern_test(c, funcid, text, argument(c, args, 1), collation);
	if (funcid == F_TEXTNLIKE || funcid == F_TEXTICNLIKE)
		truth = bf_emit_test(c->builder, BF_OP_NOT, truth);
	return bifang_term_of_truth(c, truth);
}

/* ---- functions ---- */

static BifangTerm
plain_function(BifangCompiler *c, Oid funcid, List *args, Oid collation)
{
	for (size_t i = 0; i < lengthof(plain_functions); i++)
	{
		const BfTextFunction f = plain_functions[i].function;
		int32 operands[BF_EXPR_ARGS_MAX];

		if (plain_functions[i].funcid != funcid ||
			(plain_functions[i].searches && !bifang_equals_bytewise(collation)))
			continue;
		for (int32 k = 0; k < list_length(args); k++)
			operands[k] = argument(c, args, k);
		return (BifangTerm){
			bf_emit_text(c->builder, f, operands, list_length(args)),
			bifang_form(bf_text_result_kind(f) == BF_LANE_INT ? INT4OID : TEXTOID, -1)};
	}
	return BIFANG_NO_TERM;
}

BifangTerm
bifang_term_text_function(BifangCompiler *c, Oid funcid, List *args, Oid collation)
{
	int32 text;

	/* In other encodings, a character can be a part of others. */
	if (GetDatabaseEncoding() != PG_UTF8 && pg_database_encoding_max_length() > 1)
		return BIFANG_NO_TERM;
	switch (funcid)
	{
		case F_TEXTLIKE:
		case F_TEXTNLIKE:
		case F_TEXTICLIKE:
		case F_TEXTICNLIKE:
		case F_STARTS_WITH: return pattern_test(c, funcid, args, collation);
		case F_LOWER_TEXT:
		case F_UPPER_TEXT:
			text = change_case(c, argument(c, args, 0), collation,
							   funcid == F_UPPER_TEXT ? BIFANG_CASE_UPPER : BIFANG_CASE_LOWER);
			break;
		case F_TEXTCAT:
			text = bf_emit_concat(c->builder, argument(c, args, 0), argument(c, args, 1));
			break;
		case F_CONCAT:
		case F_CONCAT_WS: text = concatenation(c, args, funcid == F_CONCAT_WS); break;
		case F_TO_JSON: return (BifangTerm){as_json(c, linitial(args)), bifang_form(JSONOID, -1)};
		case F_JSON_BUILD_OBJECT_ANY:
			return (BifangTerm){json_object_of(c, args), bifang_form(JSONOID, -1)};
		case F_MD5_TEXT:
		case F_MD5_BYTEA: text = md5(c, args); break;
		case F_TEXT_BOOL:
			text = bf_emit_boolean_text(c->builder, argument(c, args, 0), false);
			break;
		case F_TEXT_BPCHAR: text = trim(c, args, false, true); break;
		case F_VARCHAR_VARCHAR_INT4_BOOL: return cast_to_length(c, args);
		case F_BTRIM_TEXT:
		case F_BTRIM_TEXT_TEXT: text = trim(c, args, true, true); break;
		case F_LTRIM_TEXT:
		case F_LTRIM_TEXT_TEXT: text = trim(c, args, true, false); break;
		case F_RTRIM_TEXT:
		case F_RTRIM_TEXT_TEXT: text = trim(c, args, false, true); break;
		default: return plain_function(c, funcid, args, collation);
	}
	return (BifangTerm){text, bifang_form(TEXTOID, -1)};
}
