/*
 * pg/ddl/options/share_files.c: existing files follow a change of the server option file_mode.
 */
#include "pg/ddl/options/share_files.h"

#include "miscadmin.h"

#include "pg/catalog/tables/tables.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/options/table_options.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/files.h"
#include "pg/table/owner/owner.h"

typedef struct Sharing
{
	BifangOptions options; /* of the server */
	const char *catalog;
} Sharing;

static bool
share_table(void *arg, const BifangLakeTable *row)
{
	const Sharing *s = arg;
	const char *dir = bifang_parent_of(bifang_parent_of(row->metadata_location));

	CHECK_FOR_INTERRUPTS();
	if (strcmp(row->catalog, s->catalog) == 0 && row->uuid != NULL && !bf_is_uri(dir) &&
		bifang_owner_of(NULL, dir, row->uuid) == BIFANG_OWNER_OURS)
	{
		bifang_file_mode_set(dir, s->options.file_mode);
		bifang_file_mode_spread(dir, s->options.warehouse);
	}
	return true;
}

void
bifang_share_files(Oid serverid, List *changes)
{
	BifangCatalog catalog;
	Sharing s;

	if (bifang_option_given(changes, "file_mode") == NULL)
		return;
	bifang_server_options_get(serverid, &s.options);
	if (s.options.remote_catalog)
		return;
	catalog = bifang_catalog_of(&s.options);
	s.catalog = catalog.name;
	if (catalog.standing == BIFANG_CATALOG_OWN)
		bifang_catalog_visit_tables(share_table, &s);
}
