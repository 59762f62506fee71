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

#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "vec/lists.h"

/* Of the field, or of the elements of its lists. */
static BfMeaning
unit_of(const BfField *f)
{
	int32 levels;
	const BfMeaning m = bf_field_innermost(f, &levels)->meaning;

	return m.kind >= BF_MEANS_DURATION && m.kind <= BF_MEANS_OTHER_PERIOD ? m : (BfMeaning){0};
}

/* A file that cannot be opened has no unit. A query that needs it says so. */
static BfMeaning
unit_in(const BfOpenFile *beside, BfFileRef ref, const BfFileColumn *c)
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
		file->format->column(a, file, c, &field, &found, &err) == BF_OK)
		unit = unit_of(&field);
	bifang_arena_free(a);
	return unit;
}

static const BfFileUnit *
first_unit(const BfOpenFile *file, const BfFileColumn *c, BfMeaning own)
{
	BfFileSet *set = file->access.set;
	MemoryContext cxt = GetMemoryChunkContext((void *) set->files);
	BfFileUnit *u = set->units;

	while (u != NULL &&
		   (strcmp(u->column.name, c->name) != 0 || u->column.occurrence != c->occurrence))
		u = u->next;
	if (u != NULL)
		return u;
	u = MemoryContextAllocZero(cxt, sizeof *u);
	u->column = (BfFileColumn){MemoryContextStrdup(cxt, c->name), c->occurrence};
	for (int32 i = 0; u->unit.kind == BF_MEANS_ITS_TYPE && i < set->n_files; i++)
	{
		u->path = set->files[i].uri;
		u->unit =
			strcmp(u->path, file->access.ref.uri) == 0 ? own : unit_in(file, set->files[i], c);
	}
	u->next = set->units;
	return set->units = u;
}

void
bifang_files_check_unit(const BfOpenFile *file, const BifangFileColumn *c, const BfField *f)
{
	const BfMeaning own = unit_of(f);
	const BfFileUnit *first;
	Oid typid;
	int32 typmod;

	if (own.kind == BF_MEANS_ITS_TYPE)
		return;
	typid = get_base_element_type(c->typid);
	if (TypeCategory(OidIsValid(typid) ? typid : c->typid) != TYPCATEGORY_NUMERIC)
		return;
	first = first_unit(file, &c->is, own);
	if (bf_meaning_equal(first->unit, own) || !bifang_type_default(f, &typid, &typmod))
		return;
	ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
					errmsg("\"%s\": the numbers of column \"%s\" have another unit than in \"%s\"",
						   bifang_shown(file->access.ref.uri), bifang_shown(c->is.name),
						   bifang_shown(first->path)),
					errdetail("The column has %s.",
							  own.kind == BF_MEANS_DURATION ? "durations" : "periods"),
					errhint("Declare it as %s.", bifang_pg_type_text(typid, typmod))));
}
