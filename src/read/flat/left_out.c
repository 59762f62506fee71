/*
 * read/flat/left_out.c: the lines that a scan leaves out, and the reason that it tells; see flat.h.
 *
 * Finding a line's number reads the file again up to that line. So readers keep only an offset, and
 * the number is found once for the whole scan.
 */
#include "read/flat/internal.h"

#include <stdio.h>

static const struct
{
	const char *reason; /* NULL: the record's error is the reason */
	const char *plural;
	const char *hint;
} kinds[BF_LEFT_KINDS] = {
	[BF_LEFT_BAD] =
		{NULL, "bad records",
		 "To see all bad records, set option \"bad_records\" to 'null', and read a text "
		 "column \"value_error\"."},
	[BF_LEFT_EMPTY] = {"all fields of the line are empty", "empty rows",
					   "Set option \"keep_empty_rows\" to true to read such lines as rows."}};

/* Returns BF_LEFT_KINDS if no line was left out. */
static BfLeftOutKind
first_kind(const BfLeftOut *l)
{
	int kind = 0;

	while (kind < BF_LEFT_KINDS && l->n_lines[kind] == 0)
		kind++;
	return (BfLeftOutKind) kind;
}

static bool
comes_first(const BfLeftOut *l, BfLeftOutKind kind, int64_t file, int64_t offset)
{
	if (kind != first_kind(l))
		return kind < first_kind(l);
	return file != l->first.file ? file < l->first.file : offset < l->first.offset;
}

void
bfi_leave_out(const BfFlatFile *f, BfLeftOutKind kind, int64_t offset, int64_t n_lines,
			  const BfError *why)
{
	BfLeftOut *l = f->counters.left_out;

	if (l == NULL)
		return;
	if (comes_first(l, kind, f->counters.file, offset))
	{
		l->first.file = f->counters.file;
		l->first.offset = offset;
		(void) snprintf(l->first.column, sizeof l->first.column, "%s",
						why != NULL ? why->column : "");
		(void) snprintf(l->first.text, sizeof l->first.text, "%s",
						why != NULL ? why->text : kinds[kind].reason);
	}
	l->n_lines[kind] += n_lines;
}

void
bf_left_out_add(BfLeftOut *to, const BfLeftOut *from)
{
	const BfLeftOutKind kind = first_kind(from);

	if (kind < BF_LEFT_KINDS && comes_first(to, kind, from->first.file, from->first.offset))
		to->first = from->first;
	for (int i = 0; i < BF_LEFT_KINDS; i++)
		to->n_lines[i] += from->n_lines[i];
}

int64_t
bf_left_out_count(const BfLeftOut *l)
{
	int64_t n = 0;

	for (int i = 0; i < BF_LEFT_KINDS; i++)
		n += l->n_lines[i];
	return n;
}

/* A file that cannot be read again leaves the reason without its line. */
static BfError
first_reason(BfArena *a, const BfLeftOut *l, BfFileRef file, const BfFlatOptions *options)
{
	BfiTextInput in = {.options = options};
	BfError why = {0}, placed;

	bf_error(&why, BF_ERR_CORRUPT, "%s", l->first.text);
	memcpy(why.column, l->first.column, sizeof why.column);
	placed = why;
	if (bf_source_open_file(a, file, NULL, &in.source, &placed) == BF_OK &&
		bfi_input_blame_next(a, &in, &(BfiLineCounter){0}, l->first.offset, &placed) ==
			BF_ERR_VALUE)
		return placed;
	return why;
}

void
bf_left_out_tell(const BfLeftOut *l, BfFileRef file, const BfFlatOptions *options,
				 const char *table, BfNotices *out)
{
	const BfLeftOutKind kind = first_kind(l);
	const int64_t n = bf_left_out_count(l);
	const char *list = "";
	const BfError reason = first_reason(out->arena, l, file, options);

	bf_notice(out, "left out %lld %s%s of table \"%s\"%s \"%s\": %s", (long long) n,
			  options->json ? "record" : "line", n == 1 ? "" : "s", table,
			  n == 1 ? ", in" : ", such as in", file.uri, reason.text);
	for (int i = 0; i < BF_LEFT_KINDS && n > l->n_lines[kind] && list != NULL; i++)
		if (l->n_lines[i] > 0)
			list = bf_arena_printf(out->arena, "%s, %s: %lld", list, kinds[i].plural,
								   (long long) l->n_lines[i]);
	if (list != NULL && list[0] != '\0')
		bf_notice_detail(out, "Lines of%s.", list + 1);
	bf_notice_hint(out, "%s", kinds[kind].hint);
}
