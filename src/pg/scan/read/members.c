/*
 * pg/scan/read/members.c: the members of a jsonb or composite column that a scan reads.
 */
#include "pg/scan/read/internal.h"

#include "mb/pg_wchar.h"
#include "nodes/value.h"
#include "utils/builtins.h"

#include "json/member_tree.h"
#include "pg/expr/json/use.h"

static int
compare_names(const ListCell *a, const ListCell *b)
{
	return strcmp(strVal(lfirst(a)), strVal(lfirst(b)));
}

static bool
wants_text(const List *paths)
{
	return list_member(paths, bifang_json_path_of_text());
}

/* The names are sorted, so that all partitions of a table have equal trees. */
BfMembers
bifang_members_of(List *paths)
{
	BfMembers m = {.n = 0};
	List *names = NIL;
	ListCell *lc;

	if (paths == NIL || list_member_ptr(paths, NIL) || wants_text(paths))
		return m;
	foreach (lc, paths)
		if (IsA(linitial(lfirst(lc)), String))
			names = list_append_unique(names, linitial(lfirst(lc)));
	list_sort(names, compare_names);
	m.is_shallow = names == NIL;
	m.list = palloc((Size) list_length(names) * sizeof *m.list);
	for (; m.n < list_length(names); m.n++)
	{
		const char *name = strVal(list_nth(names, m.n));
		List *below = NIL;

		foreach (lc, paths)
			if (equal(linitial(lfirst(lc)), list_nth(names, m.n)))
				below = lappend(below, list_copy_tail(lfirst(lc), 1));
		Assert(below != NIL);
		m.list[m.n] = bifang_members_of(below);
		m.list[m.n].name = (BfView){(const uint8 *) name, (uint32) strlen(name)};
	}
	return m;
}

const BfMemberTree *
bifang_whole_member_tree(void)
{
	static BfMemberNode root = {.parent = -1, .n_nodes = 1, .whole = true};
	static const BfMemberTree tree = {1, &root};

	return &tree;
}

const BfMemberTree *
bifang_member_tree(List *paths)
{
	const BfMembers m = bifang_members_of(paths);
	BfMemberTree *tree;

	if (wants_text(paths) && GetDatabaseEncoding() == PG_UTF8)
		return bifang_whole_member_tree();
	if ((m.n == 0 && !m.is_shallow) || GetDatabaseEncoding() != PG_UTF8)
		return NULL;
	tree = palloc(sizeof *tree);
	*tree = (BfMemberTree){0, palloc(BF_MEMBER_TREE_NODES_MAX * sizeof *tree->nodes)};
	return bf_member_tree_fill(tree, &m) ? tree : NULL;
}

List *
bifang_members_shown(List *shown, const char *column, const BfMembers *m)
{
	for (int32 i = 0; i < m->n; i++)
	{
		char *path =
			psprintf("%s.%s", column, quote_identifier((const char *) m->list[i].name.ptr));

		shown = m->list[i].n == 0 ? lappend(shown, path)
								  : bifang_members_shown(shown, path, &m->list[i]);
	}
	return shown;
}
