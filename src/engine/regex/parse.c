/*
 * engine/regex/parse.c: from a pattern to its positions; see internal.h.
 *
 * A bounded quantifier parses its atom once for each copy. After the first syntax that is not in
 * the subset, the parser stands at the end of the pattern, so that all loops end.
 */
#include "engine/regex/internal.h"

#define DEPTH_MAX 16
#define ATOMS_MAX 1024
#define BOUND_MAX 255
#define UNBOUNDED (-1)
#define END (-1)

static const BfiFragment empty = {.nullable = true};

typedef struct Parser
{
	BfView text;
	uint32_t at;
	BfRegexOptions options;
	BfiPattern *pattern;
	int32_t depth;
	int32_t n_atoms;
	int32_t n_groups;
	uint32_t lacks;
	bool refused;
} Parser;

/* The characters that an atom matches. */
typedef struct Characters
{
	BfiBits ascii;
	bool others;	  /* all that are not ASCII, ... */
	uint32_t classes; /* ... but the opposite for the members of these; a bit for each */
} Characters;

/* An atom with its quantifier. */
typedef struct Piece
{
	BfiFragment fragment;
	BfView literal; /* empty: the atom is not one fixed character */
	bool is_dot;
	int32_t least;
	int32_t most;
	bool quantified;
} Piece;

/* Classes, with the ranges that they have in C, two bytes each. */
static const struct
{
	const char *name;
	char escape;
	const char *ranges;
} classes[BF_REGEX_CLASSES] = {
	{"[:digit:]", 'd', "09"},	 {"[:space:]", 's', "\t\r  "},	{"[:word:]", 'w', "09AZ__az"},
	{"[:alpha:]", '\0', "AZaz"}, {"[:alnum:]", '\0', "09AZaz"},
};

static BfiFragment alternatives(Parser *p);

/* ---- the text ---- */

static int
peek(const Parser *p, uint32_t ahead)
{
	return p->text.len - p->at > ahead ? p->text.ptr[p->at + ahead] : END;
}

static bool
take(Parser *p, const char *word)
{
	const size_t n = strlen(word);

	if (p->text.len - p->at < n || memcmp(p->text.ptr + p->at, word, n) != 0)
		return false;
	p->at += (uint32_t) n;
	return true;
}

static BfiFragment
refuse(Parser *p)
{
	p->refused = true;
	p->at = p->text.len;
	return empty;
}

static bool
is_digit(int c)
{
	return c >= '0' && c <= '9';
}

static bool
is_letter(int c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* One character, perhaps escaped. Returns its bytes. */
static BfView
literal(Parser *p)
{
	static const uint8_t controls[] = "\n\r\t";
	static const char letters[] = "nrt";
	const bool escaped = take(p, "\\");
	const int c = peek(p, 0);
	const char *control = escaped && c > 0 ? strchr(letters, c) : NULL;
	BfView bytes = {p->text.ptr + p->at, 1};

	if (c <= 0 || (c >= 0x80 && (escaped || p->options.ignore_case)) ||
		(escaped && control == NULL && (is_letter(c) || is_digit(c))))
	{
		refuse(p);
		return (BfView){controls, 1};
	}
	while (c >= 0x80 && (peek(p, bytes.len) & 0xc0) == 0x80)
		bytes.len++;
	p->at += bytes.len;
	return control == NULL ? bytes : (BfView){controls + (control - letters), 1};
}

/* ---- fragments ---- */

static BfiFragment
position(Parser *p, BfiBits bytes)
{
	BfiPattern *all = p->pattern;
	BfiFragment f = {0};

	if (all->n_positions == BFI_POSITIONS_MAX)
		return refuse(p);
	all->bytes[all->n_positions] = bytes;
	bfi_bits_add(&f.first, all->n_positions, all->n_positions);
	f.last = f.first;
	all->n_positions++;
	return f;
}

static void
connect_positions(Parser *p, BfiBits from, BfiBits to)
{
	for (int32_t i = 0; i < p->pattern->n_positions; i++)
		if (bfi_bits_has(&from, i))
			p->pattern->follow[i] = bfi_bits_or(p->pattern->follow[i], to);
}

static BfiFragment
then(Parser *p, BfiFragment a, BfiFragment b)
{
	connect_positions(p, a.last, b.first);
	return bfi_fragment_then(a, b);
}

static BfiFragment
either(BfiFragment a, BfiFragment b)
{
	return (BfiFragment){bfi_bits_or(a.first, b.first), bfi_bits_or(a.last, b.last),
						 a.nullable || b.nullable};
}

static BfiFragment
repeated(Parser *p, BfiFragment f)
{
	connect_positions(p, f.last, f.first);
	return f;
}

/* ---- characters ---- */

static void
add_range(const Parser *p, Characters *set, int first, int last)
{
	bfi_bits_add(&set->ascii, first, last);
	for (int c = first; p->options.ignore_case && c <= last; c++)
		if (is_letter(c))
			bfi_bits_add(&set->ascii, c ^ 0x20, c ^ 0x20);
}

static void
complement(Characters *set)
{
	set->ascii.words[0] ^= UINT64_MAX;
	set->ascii.words[1] ^= UINT64_MAX;
	set->others = !set->others;
}

const char *
bf_regex_class_name(int32_t number)
{
	BF_ASSERT(number >= 0 && number < BF_REGEX_CLASSES);
	return classes[number].name;
}

static void
add_members(Parser *p, Characters *set, int32_t number)
{
	const uint8_t *members = p->options.members[number];

	if (p->options.ascii_classes)
		for (const char *r = classes[number].ranges; *r != '\0'; r += 2)
			bfi_bits_add(&set->ascii, r[0], r[1]);
	else if (members == NULL)
		p->lacks |= 1U << number;
	else
	{
		set->ascii.words[0] |= bf_load64le(members);
		set->ascii.words[1] |= bf_load64le(members + 8);
		set->classes |= 1U << number;
	}
}

/* Takes a class if there is one: by its name inside brackets, or else as an escape. */
static bool
add_class(Parser *p, Characters *set, bool in_brackets)
{
	for (int32_t i = 0; i < BF_REGEX_CLASSES; i++)
	{
		const char escape[] = {'\\', classes[i].escape, '\0'};
		const char capital[] = {'\\', (char) (classes[i].escape ^ 0x20), '\0'};
		const bool negated = !in_brackets && escape[1] != '\0' && take(p, capital);

		if (!negated && !(in_brackets && take(p, classes[i].name)) &&
			!(escape[1] != '\0' && take(p, escape)))
			continue;
		add_members(p, set, i);
		if (negated)
			complement(set);
		return true;
	}
	return false;
}

static BfiFragment
one_of(Parser *p, Characters set)
{
	BfiBits continuations = {0};
	BfiFragment first;

	if (set.others)
		bfi_bits_add(&set.ascii, BFI_FIRST_LEAD, 0xff);
	first = position(p, set.ascii);
	for (int32_t i = 0; i < BF_REGEX_CLASSES; i++)
		if ((set.classes >> i & 1) != 0)
			p->pattern->of_class[i] = bfi_bits_or(p->pattern->of_class[i], first.first);
	if (!set.others && set.classes == 0)
		return first;
	bfi_bits_add(&continuations, 0x80, 0xbf);
	return then(p, first, either(repeated(p, position(p, continuations)), empty));
}

static BfiFragment
exactly(Parser *p, BfView bytes)
{
	BfiFragment f = empty;

	for (uint32_t i = 0; i < bytes.len; i++)
	{
		Characters set = {0};

		add_range(p, &set, bytes.ptr[i], bytes.ptr[i]);
		f = then(p, f, position(p, set.ascii));
	}
	return f;
}

/* A hyphen is taken only as the first or last character, or in a range of others. */
static BfView
bracket_literal(Parser *p, bool first)
{
	const int next = peek(p, 1);

	if ((peek(p, 0) == '[' && (next == '.' || next == '=' || next == ':')) ||
		(peek(p, 0) == '-' && next != ']' && (!first || next == '-')))
		refuse(p);
	return literal(p);
}

/* Behind the opening bracket. */
static BfiFragment
brackets(Parser *p)
{
	const bool negated = take(p, "^");
	BfiFragment wide = {0};
	Characters set = {0};

	for (bool first = true; !p->refused && (first || !take(p, "]")); first = false)
	{
		BfView low;
		BfView high;

		if (add_class(p, &set, true))
			continue;
		low = high = bracket_literal(p, first);
		if (peek(p, 1) != ']' && take(p, "-"))
			high = bracket_literal(p, false);
		if (*low.ptr < 0x80 && *high.ptr < 0x80 && *low.ptr <= *high.ptr)
			add_range(p, &set, *low.ptr, *high.ptr);
		else if (low.ptr == high.ptr && !negated)
			wide = either(wide, exactly(p, low));
		else
			refuse(p);
	}
	if (negated)
		complement(&set);
	return either(wide, one_of(p, set));
}

/* ---- the grammar ---- */

static BfiFragment
group(Parser *p)
{
	BfiFragment f;

	if (!take(p, "?:"))
		p->n_groups++;
	if (++p->depth > DEPTH_MAX)
		return refuse(p);
	f = alternatives(p);
	p->depth--;
	return take(p, ")") ? f : refuse(p);
}

static BfiFragment
atom(Parser *p, Piece *piece)
{
	const int c = peek(p, 0);
	Characters set = {0};
	BfView bytes;

	if (++p->n_atoms > ATOMS_MAX || c <= 0 || strchr("*+?{^$", c) != NULL)
		return refuse(p);
	if (take(p, "("))
		return group(p);
	if (take(p, "["))
		return brackets(p);
	piece->is_dot = take(p, ".");
	if (piece->is_dot)
		complement(&set);
	if (piece->is_dot || add_class(p, &set, false))
		return one_of(p, set);
	bytes = literal(p);
	if (!p->options.ignore_case || !is_letter(*bytes.ptr))
		piece->literal = bytes;
	return exactly(p, bytes);
}

static int32_t
bound(Parser *p)
{
	int32_t n = 0;

	if (!is_digit(peek(p, 0)))
		refuse(p);
	while (is_digit(peek(p, 0)) && n <= BOUND_MAX)
		n = n * 10 + p->text.ptr[p->at++] - '0';
	if (n > BOUND_MAX)
		refuse(p);
	return n;
}

static void
quantifier(Parser *p, Piece *piece)
{
	const int c = peek(p, 0);

	piece->least = c != '*' && c != '?';
	piece->most = c == '*' || c == '+' ? UNBOUNDED : 1;
	piece->quantified = take(p, "*") || take(p, "+") || take(p, "?") || take(p, "{");
	if (c == '{')
	{
		piece->least = piece->most = bound(p);
		if (take(p, ","))
			piece->most = peek(p, 0) == '}' ? UNBOUNDED : bound(p);
		if (!take(p, "}") || piece->most == 0 ||
			(piece->most != UNBOUNDED && piece->most < piece->least))
			refuse(p);
	}
	/* Whether there is a match does not depend on greediness. */
	if (piece->quantified && take(p, "?"))
		p->pattern->inexact |= p->options.parts != 0;
}

static Piece
next_piece(Parser *p)
{
	const uint32_t start = p->at;
	Piece piece = {.fragment = empty};
	BfiFragment copy = atom(p, &piece);
	const int32_t n_groups = p->n_groups;
	uint32_t end;

	quantifier(p, &piece);
	end = p->at;
	for (int32_t n = 1; !p->refused; n++)
	{
		const bool last = n >= (piece.most == UNBOUNDED ? piece.least : piece.most);

		if (last && piece.most == UNBOUNDED)
			copy = repeated(p, copy);
		piece.fragment = then(p, piece.fragment, n > piece.least ? either(copy, empty) : copy);
		p->at = last ? end : start;
		if (last)
			break;
		copy = atom(p, &piece);
	}
	p->n_groups = n_groups;
	return piece;
}

static bool
ends_branch(const Parser *p)
{
	return peek(p, 0) == END || peek(p, 0) == '|' || peek(p, 0) == ')';
}

static BfiFragment
alternatives(Parser *p)
{
	BfiFragment all = {0};

	do
	{
		BfiFragment branch = empty;

		while (!ends_branch(p))
			branch = then(p, branch, next_piece(p).fragment);
		all = either(all, branch);
	} while (take(p, "|"));
	return all;
}

/* ---- the whole pattern ---- */

static void
add_to_like(BfRegex *out, uint8_t *like, const Piece *piece)
{
	if (piece->literal.len > 0 && piece->least > 0)
	{
		memcpy(like + out->like.len, piece->literal.ptr, piece->literal.len);
		out->like.len += piece->literal.len;
	}
	if (piece->literal.len > 0 && !piece->quantified)
		return;
	out->like_exact &= piece->is_dot && piece->least == 0 && piece->most == UNBOUNDED;
	if (out->like.len == 0 || like[out->like.len - 1] != 0)
		like[out->like.len++] = 0;
}

/* A piece that has groups is a segment, and so are all pieces between two of those. */
static void
first_branch(Parser *p, BfRegex *out, uint8_t *like)
{
	BfiPattern *all = p->pattern;
	BfiFragment whole = empty;
	bool extends = false;

	while (!ends_branch(p) && !(peek(p, 0) == '$' && peek(p, 1) == END))
	{
		const BfiRegexSegment fresh = {.fragment = empty, .start = all->n_positions};
		const bool captures = peek(p, 0) == '(' && peek(p, 1) != '?';
		const int32_t before = p->n_groups;
		const Piece piece = next_piece(p);
		BfiRegexSegment *s;

		if ((!extends || p->n_groups > before) && all->n_segments < BFI_SEGMENTS_MAX)
			all->segments[all->n_segments++] = fresh;
		extends = p->n_groups == before;
		s = &all->segments[all->n_segments - 1];
		s->fragment = bfi_fragment_then(s->fragment, piece.fragment);
		s->group = captures && !piece.quantified ? before + 1 : 0;
		whole = then(p, whole, piece.fragment);
		add_to_like(out, like, &piece);
	}
	if (peek(p, 0) != '|')
		return;
	/* An anchor would hold for one branch only. */
	if (all->at_start)
		refuse(p);
	p->at += !p->refused;
	all->segments[0] = (BfiRegexSegment){.fragment = either(whole, alternatives(p))};
	all->n_segments = 1;
	out->like.len = 1;
	out->like_exact = false;
}

BfStatus
bfi_regex_parse(BfArena *a, BfView text, const BfRegexOptions *options, BfiPattern *pattern,
				BfRegex *out, BfError *err)
{
	const Piece any = {.is_dot = true, .most = UNBOUNDED};
	Parser p = {.text = text, .options = *options, .pattern = pattern};
	uint8_t *like;

	BF_NEW(a, like, (size_t) text.len + 3, err);
	*out = (BfRegex){.like.ptr = like, .like_exact = true};
	pattern->at_start = take(&p, "^");
	if (!pattern->at_start)
		add_to_like(out, like, &any);
	first_branch(&p, out, like);
	pattern->at_end = take(&p, "$");
	if (!pattern->at_end)
		add_to_like(out, like, &any);
	if (p.refused || p.at < text.len)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the regular expression needs the server");
	out->n_groups = p.n_groups;
	out->lacks = p.lacks;
	return BF_OK;
}
