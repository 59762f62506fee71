/*
 * pg/expr/compute/regexes.c: functions with a constant regular expression as operations; see
 * internal.h.
 *
 * A pattern of only literals becomes LIKE. Otherwise its literals rule rows out first, and the rest
 * goes to automata (engine/regex/regex.h), or to the server if there are none.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "nodes/nodeFuncs.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/server/error.h"

#define WHOLE_MATCH 1U

/* A call whose first two arguments are a text and a pattern. */
typedef struct Use
{
	Expr *call;
	const char *flags; /* NULL: they are no constant */
	bool may_be_global;
} Use;

static bool
server_matches(PGFunction test, Oid collation, const char *text, const char *pattern)
{
	return DatumGetBool(DirectFunctionCall2Coll(test, collation, CStringGetTextDatum(text),
												CStringGetTextDatum(pattern)));
}

static bool
compile_with(BifangCompiler *c, const char *pattern, const BfRegexOptions *options, BfRegex *out)
{
	const BfView bytes = {(const uint8 *) pattern, (uint32) strlen(pattern)};
	BfError err = {0};
	const BfStatus status = bf_regex_compile(c->builder->arena, bytes, options, out, &err);

	if (status == BF_ERR_UNSUPPORTED)
		return false;
	BIFANG_CHECK(status, &err);
	return true;
}

/* The server is asked about the collation: a Turkish one has other cases of the letter i, and only
 * C has no letters and spaces beyond ASCII. */
static bool
compile_regex(BifangCompiler *c, const Use *use, uint32 parts, BfRegex *out)
{
	const char *pattern = bifang_constant_text(lsecond(bifang_arguments_of(use->call)));
	const Oid collation = exprInputCollation((Node *) use->call);
	BfRegexOptions options = {.parts = parts};

	if (pattern == NULL || use->flags == NULL || GetDatabaseEncoding() != PG_UTF8 ||
		use->flags[strspn(use->flags, use->may_be_global ? "gi" : "i")] != '\0' ||
		!OidIsValid(collation) || !get_collation_isdeterministic(collation))
		return false;
	options.ignore_case = strchr(use->flags, 'i') != NULL || strncmp(pattern, "(?i)", 4) == 0;
	pattern += strncmp(pattern, "(?i)", 4) == 0 ? 4 : 0;
	if (options.ignore_case && !server_matches(texticregexeq, collation, "iI", "Ii"))
		return false;
	options.ascii_classes = (strchr(pattern, '\\') == NULL && strstr(pattern, "[:") == NULL) ||
							!server_matches(textregexeq, collation,
											"\xc3\xa9\xd9\xa0\xe2\x80\x83\xe6\xbc\xa2", "[\\w\\s]");
	if (!compile_with(c, pattern, &options, out))
		return false;
	for (int32 i = 0; i < BF_REGEX_CLASSES; i++)
		if ((out->lacks >> i & 1) != 0)
			options.members[i] = bifang_class_members(collation, i);
	return out->lacks == 0 || compile_with(c, pattern, &options, out);
}

static int32
subject(BifangCompiler *c, const Use *use)
{
	return bifang_compile(c, linitial(bifang_arguments_of(use->call))).expr;
}

/* ---- tests ---- */

/* Has the text a match? `call` is how the server can be asked: 1 if the call tells the same, -1 if
 * it tells the opposite, and 0 if it does not tell. */
static int32
matches(BifangCompiler *c, const Use *use, int32 text, int call)
{
	BfRegex regex;
	int32 like;
	int32 truth;

	if (text == BF_EXPR_NONE || !compile_regex(c, use, 0, &regex))
		return BF_EXPR_NONE;
	like = bf_emit_wildcards(c->builder, text, regex.like);
	if (regex.like_exact)
		return like;
	if (regex.automata.len == 0 && call != 0 && c->may_call && bf_regex_rules_out_rows(&regex))
		truth = bf_emit_not_if(c->builder, bifang_term_truth(c, bifang_term_call(c, use->call)),
							   call < 0);
	else
		truth = bf_emit_regex_test(c->builder, text, &regex);
	return bf_regex_rules_out_rows(&regex) ? bf_emit_relation(c->builder, BF_OP_AND, like, truth)
										   : truth;
}

static BifangTerm
test(BifangCompiler *c, Expr *call, const char *flags, bool negate)
{
	const Use use = {call, flags};

	return bifang_term_of_truth(
		c, bf_emit_not_if(c->builder, matches(c, &use, subject(c, &use), negate ? -1 : 1), negate));
}

/* ---- texts ---- */

/* A part of the first match, or NULL. A pattern without groups has the whole match as group 1. */
static BifangTerm
part(BifangCompiler *c, const Use *use, int group)
{
	BfRegex regex;
	int32 text;
	int32 found;

	if (!compile_regex(c, use, WHOLE_MATCH, &regex))
		return BIFANG_NO_TERM;
	group = group == 1 && regex.n_groups == 0 ? 0 : group;
	if (group < 0 || group >= BF_REGEX_PARTS ||
		!compile_regex(c, use, WHOLE_MATCH | 1U << group, &regex))
		return BIFANG_NO_TERM;
	text = subject(c, use);
	found = bf_emit_regex_part(c->builder, text, &regex, group);
	return (BifangTerm){bf_emit_if(c->builder, BF_LANE_BYTES, matches(c, use, text, 0), found,
								   bf_emit_null(c->builder, BF_LANE_BYTES)),
						bifang_form(TEXTOID, -1)};
}

static BifangTerm
replaced(BifangCompiler *c, const Use *use)
{
	const char *given = bifang_constant_text(lthird(bifang_arguments_of(use->call)));
	BfRegex regex;

	if (given == NULL || !compile_regex(c, use, bf_replacement_parts(given), &regex))
		return BIFANG_NO_TERM;
	return (BifangTerm){bf_emit_regex_replace(c->builder, subject(c, use), &regex, given,
											  strchr(use->flags, 'g') != NULL),
						bifang_form(TEXTOID, -1)};
}

BifangTerm
bifang_term_regex_function(BifangCompiler *c, Expr *e)
{
	List *args = bifang_arguments_of(e);

	switch (bifang_function_of(e))
	{
		case F_TEXTREGEXEQ:
		case F_REGEXP_LIKE_TEXT_TEXT: return test(c, e, "", false);
		case F_TEXTREGEXNE: return test(c, e, "", true);
		case F_TEXTICREGEXEQ: return test(c, e, "i", false);
		case F_TEXTICREGEXNE: return test(c, e, "i", true);
		case F_REGEXP_LIKE_TEXT_TEXT_TEXT:
			return test(c, e, bifang_constant_text(llast(args)), false);
		case F_SUBSTRING_TEXT_TEXT: return part(c, &(Use){e, ""}, 1);
		case F_REGEXP_SUBSTR_TEXT_TEXT: return part(c, &(Use){e, ""}, 0);
		case F_REGEXP_REPLACE_TEXT_TEXT_TEXT: return replaced(c, &(Use){e, ""});
		case F_REGEXP_REPLACE_TEXT_TEXT_TEXT_TEXT:
			return replaced(c, &(Use){e, bifang_constant_text(llast(args)), true});
		default: return BIFANG_NO_TERM;
	}
}

BifangTerm
bifang_term_regex_element(BifangCompiler *c, const SubscriptingRef *e)
{
	const Oid funcid = bifang_function_of(e->refexpr);
	const Const *k =
		list_length(e->refupperindexpr) == 1 && e->reflowerindexpr == NIL && e->refassgnexpr == NULL
			? bifang_constant(linitial(e->refupperindexpr))
			: NULL;
	Use use = {e->refexpr, ""};

	if (k == NULL ||
		(funcid != F_REGEXP_MATCH_TEXT_TEXT && funcid != F_REGEXP_MATCH_TEXT_TEXT_TEXT) ||
		DatumGetInt32(k->constvalue) < 1)
		return BIFANG_NO_TERM;
	if (funcid == F_REGEXP_MATCH_TEXT_TEXT_TEXT)
		use.flags = bifang_constant_text(llast(bifang_arguments_of(e->refexpr)));
	return part(c, &use, DatumGetInt32(k->constvalue));
}
