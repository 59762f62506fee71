/*
 * pg/scan/source/files/schema.c: the columns and the layout of a set of files
 * (read/format/inference.h), with the messages about them.
 */
#include "pg/scan/source/files/internal.h"

#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

static bool
can_read_as(BfType from, BfType as)
{
	Oid typid;
	int32 typmod;

	return bifang_type_default(&(BfField){.type = as}, &typid, &typmod) &&
		   bifang_out_can_read(&(BfField){.type = from}, typid, typmod);
}

void
bifang_files_send(const BfNotices *notices)
{
	for (const BfNotice *n = notices->first; n != NULL; n = n->next)
		ereport(NOTICE, (errmsg("%s", bifang_shown(n->message)),
						 n->detail != NULL ? errdetail("%s", bifang_shown(n->detail)) : 0,
						 n->hint != NULL ? errhint("%s", bifang_shown(n->hint)) : 0));
}

const BfInference *
bifang_files_schema(BifangListing *listing, const BifangOptions *o, const char *table, List *paths,
					BfError *err)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "columns of files", BIFANG_ARENA_MAX_METADATA);
	BfFileRef *files = palloc_extended((Size) list_length(paths) * sizeof *files, MCXT_ALLOC_HUGE);
	BifangFilesWork work = {.set = {bifang_host(), o->format->file_format, o->location,
									bifang_hive_layout(o, linitial(paths)), files}};
	BfInference *found = palloc(sizeof *found);

	bifang_foreach (const char, path, paths)
		files[work.set.n_files++] = bifang_listing_file(listing, path);
	if (work.set.format->is_text && OidIsValid(o->relid))
		bifang_flat_declare(&work, o);
	else if (work.set.format->is_text)
		work.set.declared.options = bifang_flat_options(o);
	if (bf_infer(a, &work.set, can_read_as, bifang_to_utf8(table), found, err) != BF_OK)
		return NULL;
	bifang_files_send(&found->notices);
	return found;
}
