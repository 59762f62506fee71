/*
 * pg/scan/source/files/schema.c: the columns of a set of files (format/schema_union.h), with the
 * notices about them.
 */
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"

#include "format/schema_union.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define REPORTED_COLUMNS_MAX 10

static bool
can_read_as(BfType from, BfType as)
{
	Oid typid;
	int32 typmod;

	return bifang_type_default(&(BfField){.type = as}, &typid, &typmod) &&
		   bifang_out_can_read(&(BfField){.type = from}, typid, typmod);
}

static void
report_missing(const BfFileSet *set, const BfUnionResult *all)
{
	StringInfoData detail;
	int n = 0;

	initStringInfo(&detail);
	for (int32 i = 0; i < all->n_file_columns; i++)
	{
		const BfColumnPresence *in = &all->presence[i];

		if (in->n_files < all->n_files && n++ < REPORTED_COLUMNS_MAX)
			appendStringInfo(&detail,
							 "%sColumn \"%s\" is missing in %d of %d files, such as \"%s\".",
							 n > 1 ? "\n" : "", bifang_shown(all->schema.fields[i].name),
							 all->n_files - in->n_files, all->n_files,
							 bifang_shown(set->files[in->first_without].uri));
	}
	if (n > 0)
		ereport(NOTICE,
				(errmsg_plural("%d column is not in all files, and is NULL in the others",
							   "%d columns are not in all files, and are NULL in the others", n, n),
				 errdetail_internal("%s", detail.data)));
}

static BfStatus
add_files(BfSchemaUnion *u, const BfFileSet *set, BfError *err)
{
	BfToldAssumptions told = {0};
	BfStatus status = BF_OK;

	for (int32 i = 0; status == BF_OK && i < set->n_files; i++)
	{
		BfArena *scratch = bifang_arena(CurrentMemoryContext, "footer", BIFANG_ARENA_MAX_METADATA);
		BfFileSchema own;

		CHECK_FOR_INTERRUPTS();
		status = bf_schema_union_add(u, scratch, &own, err);
		if (status == BF_OK && bf_schema_has_assumptions(&own))
		{
			bf_schema_tell_assumptions(&told, bifang_shown(set->files[i].uri), &own,
									   bifang_notices());
			bifang_send_notices(NOTICE);
		}
		bifang_arena_free(scratch);
	}
	return status;
}

const BfSchema *
bifang_files_schema(BifangListing *listing, const BifangOptions *o, const BfHiveLayout *layout,
					List *paths, bool *uneven, BfError *err)
{
	BfFileRef *files = palloc_extended((Size) list_length(paths) * sizeof *files, MCXT_ALLOC_HUGE);
	BfFileSet set = {.format = o->format->file_format, .layout = *layout, .files = files};
	BfUnionResult *all = palloc(sizeof *all);
	BfSchemaUnion *u;

	if (set.format->is_text)
		set.declared.options = bifang_flat_options(o);
	bifang_foreach (const char, path, paths)
		files[set.n_files++] = bifang_listing_file(listing, path);
	BIFANG_CHECK(bf_schema_union_new(bifang_arena(CurrentMemoryContext, "columns of files",
												  BIFANG_ARENA_MAX_METADATA),
									 &set, can_read_as, &u, err),
				 err);
	if (add_files(u, &set, err) != BF_OK || bf_schema_union_finish(u, all, err) != BF_OK)
		return NULL;
	if (set.format->needs_common_columns)
		report_missing(&set, all);
	*uneven = all->is_uneven;
	return &all->schema;
}
