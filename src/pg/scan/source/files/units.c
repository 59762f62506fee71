/*
 * pg/scan/source/files/units.c: durations and periods that are declared as numbers.
 *
 * Such a column has the stored numbers, so all files must count in one unit. It is that of the
 * first file that has the column, whichever files a query reads.
 */
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"
#include "parser/parse_coerce.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/typcache.h"

#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "vec/lists.h"

/* A column, or a member of its structs. */
typedef struct Place
{
	const BfFileColumn *column;
	const List *members; /* their names, from the outermost one */
	const char *name;	 /* such as column.member */
} Place;

/* Passes through lists. Returns NULL if there is no such member. */
static const BfField *
member_of(const BfField *f, const char *name)
{
	int32 levels, at;

	f = bf_field_innermost(f, &levels);
	at = f->type.kind == BF_KIND_STRUCT ? bf_fields_find(f->children, f->n_children, name) : -1;
	return at >= 0 ? &f->children[at] : NULL;
}

/* Of the field, or of the elements of its lists. */
static BfMeaning
unit_of(const BfField *f)
{
	int32 levels;
	const BfMeaning m = f != NULL ? bf_field_innermost(f, &levels)->meaning : (BfMeaning){0};

	return m.kind >= BF_MEANS_DURATION && m.kind <= BF_MEANS_OTHER_PERIOD ? m : (BfMeaning){0};
}

/* A file that cannot be opened has no unit. A query that needs it says so. */
static BfMeaning
unit_in(const BfOpenFile *beside, BfFileRef ref, const Place *p)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "Parquet file", BIFANG_ARENA_MAX_METADATA);
	const BfFileAccess access = {ref, beside->access.footers, NULL, beside->access.set};
	BfMeaning unit = {0};
	BfError err = {0};
	BfOpenFile *file;
	BfField field;
	bool found;

	CHECK_FOR_INTERRUPTS();
	if (bf_file_open(a, beside->format, access, &file, &err) == BF_OK &&
		file->format->column(a, file, p->column, &field, &found, &err) == BF_OK)
	{
		const BfField *f = &field;

		for (int i = 0; f != NULL && i < list_length(p->members); i++)
			f = member_of(f, list_nth(p->members, i));
		unit = unit_of(f);
	}
	bifang_arena_free(a);
	return unit;
}

static const BfFileUnit *
first_unit(const BfOpenFile *file, const Place *p, BfMeaning own)
{
	BfFileSet *set = file->access.set;
	MemoryContext cxt = GetMemoryChunkContext((void *) set->files);
	BfFileUnit *u = set->units;

	while (u != NULL &&
		   (strcmp(u->column.name, p->name) != 0 || u->column.occurrence != p->column->occurrence))
		u = u->next;
	if (u != NULL)
		return u;
	u = MemoryContextAllocZero(cxt, sizeof *u);
	u->column = (BfFileColumn){MemoryContextStrdup(cxt, p->name), p->column->occurrence};
	for (int32 i = 0; u->unit.kind == BF_MEANS_ITS_TYPE && i < set->n_files; i++)
	{
		u->path = set->files[i].uri;
		u->unit =
			strcmp(u->path, file->access.ref.uri) == 0 ? own : unit_in(file, set->files[i], p);
	}
	u->next = set->units;
	return set->units = u;
}

static void
check_number(const BfOpenFile *file, const Place *p, const BfField *f)
{
	const BfMeaning own = unit_of(f);
	const BfFileUnit *first = first_unit(file, p, own);
	Oid typid;
	int32 typmod;

	if (bf_meaning_equal(first->unit, own) || !bifang_type_default(f, &typid, &typmod))
		return;
	ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
					errmsg("\"%s\": the numbers of column \"%s\" have another unit than in \"%s\"",
						   bifang_shown(file->access.ref.uri), bifang_shown(p->name),
						   bifang_shown(first->path)),
					errdetail("The column has %s.",
							  own.kind == BF_MEANS_DURATION ? "durations" : "periods"),
					errhint("Declare it as %s.", bifang_pg_type_text(typid, typmod))));
}

static void
check_place(const BfOpenFile *file, const Place *p, const BfField *f, Oid typid)
{
	const bool has_unit = unit_of(f).kind != BF_MEANS_ITS_TYPE;
	TupleDesc row;

	if (!has_unit && f->n_children == 0)
		return;
	typid = getBaseType(typid);
	typid = type_is_array(typid) ? getBaseType(get_element_type(typid)) : typid;
	if (has_unit && TypeCategory(typid) == TYPCATEGORY_NUMERIC)
		check_number(file, p, f);
	row = get_typtype(typid) == TYPTYPE_COMPOSITE ? lookup_rowtype_tupdesc_copy(typid, -1) : NULL;
	for (int i = 0; row != NULL && i < row->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(row, i);
		const char *name = bifang_to_utf8(NameStr(att->attname));
		const BfField *member = att->attisdropped ? NULL : member_of(f, name);

		if (member != NULL)
			check_place(file,
						&(Place){p->column,
								 lappend(list_copy(p->members), unconstify(char *, name)),
								 psprintf("%s.%s", p->name, name)},
						member, att->atttypid);
	}
}

void
bifang_files_check_unit(const BfOpenFile *file, const BifangFileColumn *c, const BfField *f)
{
	check_place(file, &(Place){&c->is, NIL, c->is.name}, f, c->typid);
}
