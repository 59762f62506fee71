/*
 * pg/catalog/catalog.c: see catalog.h.
 */
#include "pg/catalog/catalog.h"

#include "pg/catalog/remote.h"
#include "pg/catalog/walls.h"

bool
bifang_catalog_lookup(const BifangOptions *o, Snapshot snap, BifangLakeTable *out)
{
	bifang_options_check_named(o);
	if (o->remote_catalog)
	{
		bifang_remote_lookup(o, snap, out);
		return true;
	}
	return bifang_catalog_find_table(bifang_catalog_enter(o).name, o, snap, out);
}
