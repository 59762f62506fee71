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

#include "engine/compute/text.h"

#define SMALL_SIGMA "\xcf\x83"
#define FINAL_SIGMA "\xcf\x82"

/* Those whose arguments are passed as they are. */
static const struct
{
	Oid funcid;
	BfTextFunction function;
	bool searches; /* so its collation matters */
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

static BfExpr
operation(BfTextFunction f, int32 n_args)
{
	return (BfExpr){BF_OP_TEXT, f <= BF_TEXT_MATCH ? BF_LANE_INT : BF_LANE_BYTES, n_args, .low = f,
					.single = GetDatabaseEncoding() != PG_UTF8};
}

static int32
emit_with_bytes(BifangCompiler *c, BfTextFunction f, int32 text, BfView bytes)
{
	BfExpr e = operation(f, 2);

	e.args[0] = text;
	e.args[1] = bifang_emit_bytes(c, bytes);
	return bifang_emit(c, e);
}

static int32
argument(BifangCompiler *c, List *args, int i)
{
	return bifang_compile(c, list_nth(args, i)).expr;
}

/* NULL: it is no constant, or NULL. */
static const char *
constant_text(BifangCompiler *c, List *args, int i)
{
	int32 expr = argument(c, args, i);
	const BfExpr *e = expr == BF_EXPR_NONE ? NULL : bf_program_expr(c->program, expr);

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
	return emit_with_bytes(c, BF_TEXT_CASE, text, table);
}

static int32
trim(BifangCompiler *c, List *args, bool left, bool right)
{
	const char *set = list_length(args) == 1 ? " " : constant_text(c, args, 1);
	int32 text = set != NULL && pg_is_ascii(set) ? argument(c, args, 0) : BF_EXPR_NONE;

	if (left && text != BF_EXPR_NONE)
		text = emit_with_bytes(c, BF_TEXT_TRIM_LEFT, text, view_of(set));
	if (right && text != BF_EXPR_NONE)
		text = emit_with_bytes(c, BF_TEXT_TRIM_RIGHT, text, view_of(set));
	return text;
}

/* concat() of texts, which leaves out those that are NULL. */
static int32
concatenation(BifangCompiler *c, List *args)
{
	BfExpr e = operation(BF_TEXT_CONCAT, 2);

	for (int i = 0; i < list_length(args); i++)
	{
		const Oid type = exprType(list_nth(args, i));
		const Const *k = bifang_constant(list_nth(args, i));
		int32 text = type == TEXTOID || type == VARCHAROID ? argument(c, args, i) : BF_EXPR_NONE;

		if (k != NULL && type == UNKNOWNOID)
			text = bifang_emit_bytes(c, view_of(DatumGetCString(k->constvalue)));
		else if (k == NULL)
			text = bifang_emit_if(c, BF_LANE_BYTES, bifang_emit_test(c, BF_OP_IS_NULL, text),
								  bifang_emit_bytes(c, view_of("")), text);
		e.args[1] = text;
		e.args[0] = i == 0 ? text : bifang_emit(c, e);
	}
	return e.args[0];
}

/* An explicit cast to varchar(n) cuts the text off. */
static BifangTerm
cast_to_length(BifangCompiler *c, List *args)
{
	const Const *typmod = bifang_constant(lsecond(args));
	const Const *is_explicit = bifang_constant(lthird(args));
	BfExpr e = operation(BF_TEXT_LEFT, 2);

	if (typmod == NULL || DatumGetInt32(typmod->constvalue) < VARHDRSZ || is_explicit == NULL ||
		!DatumGetBool(is_explicit->constvalue))
		return BIFANG_NO_TERM;
	e.args[0] = argument(c, args, 0);
	e.args[1] = bifang_emit_int(c, DatumGetInt32(typmod->constvalue) - VARHDRSZ);
	return (BifangTerm){bifang_emit(c, e), bifang_form(VARCHAROID, -1)};
}

/* ---- patterns ---- */

static int32
emit_on_pair(BifangCompiler *c, BfTextFunction f, int32 text, int32 other)
{
	BfExpr e = operation(f, 2);

	e.args[0] = text;
	e.args[1] = other;
	return bifang_emit_relation(c, BF_OP_EQUAL, bifang_emit(c, e), bifang_emit_int(c, 1));
}

/* With `_`, the texts are first searched as if it were `%`, which is faster and leaves few. */
static int32
like(BifangCompiler *c, int32 text, const char *pattern)
{
	uint8 *loose = palloc(strlen(pattern) + 1);
	bool has_underscore = false;
	uint32 n = 0;
	int32 truth;

	for (const char *p = pattern; *p != '\0'; p++, n++)
	{
		char byte = *p;

		if (byte == '\\' && *++p == '\0')
			return BF_EXPR_NONE;
		has_underscore |= byte == '_';
		loose[n] = byte == '%' || byte == '_' ? 0 : (uint8) *p;
	}
	truth = bifang_emit_like(c, text, (BfView){loose, n});
	if (!has_underscore)
		return truth;
	return bifang_emit_relation(
		c, BF_OP_AND, truth,
		emit_on_pair(c, BF_TEXT_MATCH, text, bifang_emit_bytes(c, view_of(pattern))));
}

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
	/* The zero byte that ends a prefix is the wildcard. */
	return funcid == F_STARTS_WITH
			   ? bifang_emit_like(c, text,
								  (BfView){(const uint8 *) pattern, (uint32) strlen(pattern) + 1})
			   : like(c, text, pattern);
}

static int32
computed_pattern_test(BifangCompiler *c, Oid funcid, int32 text, int32 pattern, Oid collation)
{
	if (ignores_case(funcid))
	{
		text = change_case(c, text, collation, BIFANG_CASE_LOWER);
		pattern = change_case(c, pattern, collation, BIFANG_CASE_LOWER);
	}
	return emit_on_pair(c, funcid == F_STARTS_WITH ? BF_TEXT_POSITION : BF_TEXT_MATCH, text,
						pattern);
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
		truth = bifang_emit_test(c, BF_OP_NOT, truth);
	return bifang_term_of_truth(c, truth);
}

/* ---- functions ---- */

static BifangTerm
plain_function(BifangCompiler *c, Oid funcid, List *args, Oid collation)
{
	for (size_t i = 0; i < lengthof(plain_functions); i++)
	{
		BfExpr e = operation(plain_functions[i].function, list_length(args));

		if (plain_functions[i].funcid != funcid ||
			(plain_functions[i].searches && !is_deterministic(collation)))
			continue;
		for (int32 k = 0; k < e.n_args; k++)
			e.args[k] = argument(c, args, k);
		return (BifangTerm){bifang_emit(c, e),
							bifang_form(e.kind == BF_LANE_INT ? INT4OID : TEXTOID, -1)};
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
