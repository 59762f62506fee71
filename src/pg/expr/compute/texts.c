/*
 * pg/expr/compute/texts.c: built-in functions and patterns of texts as operations; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "common/string.h"
#include "mb/pg_wchar.h"
#include "nodes/nodeFuncs.h"
#include "utils/fmgroids.h"
#include "utils/formatting.h"
#include "utils/lsyscache.h"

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
	{F_TEXTCAT, BF_TEXT_CONCAT},
	{F_REPLACE, BF_TEXT_REPLACE, true},
};

static bool
is_deterministic(Oid collation)
{
	return OidIsValid(collation) && get_collation_isdeterministic(collation);
}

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

/* concat() of texts, which leaves out those that are NULL. */
static int32
concatenation(BifangCompiler *c, List *args)
{
	int32 all = BF_EXPR_NONE;

	for (int i = 0; i < list_length(args); i++)
	{
		const Oid type = exprType(list_nth(args, i));
		const Const *k = bifang_constant(list_nth(args, i));
		int32 text = type == TEXTOID || type == VARCHAROID ? argument(c, args, i) : BF_EXPR_NONE;

		if (k != NULL && type == UNKNOWNOID)
			text = bf_emit_bytes(c->builder, view_of(DatumGetCString(k->constvalue)));
		else if (k == NULL)
			text =
				bf_emit_if(c->builder, BF_LANE_BYTES, bf_emit_test(c->builder, BF_OP_IS_NULL, text),
						   bf_emit_bytes(c->builder, view_of("")), text);
		all = i == 0 ? text : bf_emit_text(c->builder, BF_TEXT_CONCAT, (int32[]){all, text}, 2);
	}
	return all;
}

/* An explicit cast to varchar(n) cuts the text off. */
static BifangTerm
cast_to_length(BifangCompiler *c, List *args)
{
	const Const *typmod = bifang_constant(lsecond(args));
	const Const *is_explicit = bifang_constant(lthird(args));
	int32 operands[2];

	if (typmod == NULL || DatumGetInt32(typmod->constvalue) < VARHDRSZ || is_explicit == NULL ||
		!DatumGetBool(is_explicit->constvalue))
		return BIFANG_NO_TERM;
	operands[0] = argument(c, args, 0);
	operands[1] = bf_emit_int(c->builder, DatumGetInt32(typmod->constvalue) - VARHDRSZ);
	return (BifangTerm){bf_emit_text(c->builder, BF_TEXT_LEFT, operands, 2),
						bifang_form(VARCHAROID, -1)};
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
	const int32 text = is_deterministic(collation) ? argument(c, args, 0) : BF_EXPR_NONE;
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
			(plain_functions[i].searches && !is_deterministic(collation)))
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
		case F_CONCAT: text = concatenation(c, args); break;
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
