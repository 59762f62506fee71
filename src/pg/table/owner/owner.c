/*
 * pg/table/owner/owner.c: see owner.h.
 */
#include "pg/table/owner/owner.h"

#include "utils/syscache.h"

#include "lake/maintain/directories.h"
#include "lake/maintain/owner_markers.h"
#include "pg/catalog/identity.h"
#include "pg/server/embedded.h"
#include "pg/server/host.h"
#include "pg/server/storage/storage.h"
#include "pg/table/owner/lease.h"

bool
bifang_owner_was_here(const BifangMark *m, const char *dir)
{
	return bifang_is_embedded(dir) || (strcmp(m->origin, bifang_catalog_origin()) == 0 &&
									   ((!bf_is_uri(dir) && bifang_in_data_directory(dir)) ||
										bifang_lease_is_held(m->identity, dir)));
}

BifangOwner
bifang_owner_by(const BifangMark *m, const char *dir, const char *table_uuid)
{
	if (table_uuid != NULL && strcmp(m->uuid, table_uuid) != 0)
		return BIFANG_OWNER_OTHER;
	if (bifang_is_embedded(dir))
		return strcmp(m->catalog_id, bifang_catalog_id()) == 0 ||
					   bifang_embedded_is_stored(psprintf("%s/" BF_OWNER_FILE, dir))
				   ? BIFANG_OWNER_OURS
				   : BIFANG_OWNER_FORMER;
	if (strcmp(m->origin, bifang_catalog_origin()) != 0)
		return BIFANG_OWNER_OTHER;
	if (m->catalog_id[0] != '\0' && strcmp(m->catalog_id, bifang_catalog_id()) != 0)
		return BIFANG_OWNER_FORMER;
	return bifang_owner_was_here(m, dir) ? BIFANG_OWNER_OURS : BIFANG_OWNER_COPY;
}

BifangOwner
bifang_owner_of(BfStore *store, const char *dir, const char *table_uuid)
{
	BifangMark m;

	switch (bifang_mark_read(store, dir, &m))
	{
		case BIFANG_MARK_NONE: return BIFANG_OWNER_NONE;
		case BIFANG_MARK_UNREADABLE: return BIFANG_OWNER_OTHER;
		case BIFANG_MARK_READ: break;
	}
	return bifang_owner_by(&m, dir, table_uuid);
}

bool
bifang_database_exists(Oid database)
{
	return OidIsValid(database) && SearchSysCacheExists1(DATABASEOID, ObjectIdGetDatum(database));
}

bool
bifang_owner_is_in_cluster(const char *origin)
{
	const char *ours = bifang_catalog_origin();

	return strncmp(origin, ours, strcspn(ours, "/") + 1) == 0;
}

bool
bifang_owner_lives(const char *origin)
{
	return bifang_owner_is_in_cluster(origin) && strcmp(origin, bifang_catalog_origin()) != 0 &&
		   bifang_database_exists(bf_database_of_name(strchr(origin, '/') + 1));
}

bool
bifang_owner_has_directory(const BifangLedger *l)
{
	return strcmp(l->origin, bifang_catalog_origin()) == 0 &&
		   (!l->in_wal || bifang_owner_of(NULL, l->live_dir, l->table_uuid) == BIFANG_OWNER_OURS);
}

static void
refuse(const char *dir, const char *whom, const char *detail)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("directory \"%s\" belongs to %s", dir, whom), errdetail("%s", detail),
					errhint("If the previous owner is gone for good, or this cluster was moved, "
							"call bifang.adopt() to take over its directories.")));
}

void
bifang_owner_refuse_copy(const char *dir)
{
	refuse(dir, "another copy of this cluster",
		   "Rows that the owner has committed there must not be changed from this database.");
}

/* A marker that the caller would write itself is ours without a request, so that a commit to a
 * ledger waits for no store. */
static BifangOwner
owner_for_claim(const BifangMark *m, const char *dir, const BifangMark *ours)
{
	return strcmp(m->origin, ours->origin) == 0 && strcmp(m->catalog_id, ours->catalog_id) == 0 &&
				   strcmp(m->identity, ours->identity) == 0
			   ? BIFANG_OWNER_OURS
			   : bifang_owner_by(m, dir, NULL);
}

/* The marker that was last found to be ours. A writer claims it again with each transaction. */
static BfMarkerStamp known;

void
bifang_owner_claim(BfStore *store, const char *dir, const BifangMark *ours)
{
	BfMarkerStamp before;
	const bool stated = bf_marker_stamp(bifang_host(), dir, &before);
	BifangMark m;
	BifangMarkState state;

	if (stated && bf_marker_stamp_equal(&before, &known))
		return;
	state = bifang_mark_read(store, dir, &m);
	if (state == BIFANG_MARK_NONE && bf_is_uri(dir))
	{
		/* Of two that claim it at once, one wins. */
		if (bifang_store_put(store, psprintf("%s/" BF_OWNER_FILE, dir), bifang_mark_text(ours),
							 BF_STORE_IF_ABSENT))
			return;
		state = bifang_mark_read(store, dir, &m);
	}
	else if (state == BIFANG_MARK_NONE)
	{
		bifang_mark_write(store, dir, ours);
		return;
	}
	switch (state == BIFANG_MARK_READ ? owner_for_claim(&m, dir, ours) : BIFANG_OWNER_OTHER)
	{
		case BIFANG_OWNER_OURS:
			/* Its catalog was to be dropped and was not: what it said then is not so any more. */
			if (bifang_mark_has_left(&m))
				bifang_mark_write(store, dir, ours);
			else if (!stated && !bf_is_uri(dir))
				bifang_mark_rename(dir);
			else if (stated)
				known = before;
			break;
		case BIFANG_OWNER_NONE:
		case BIFANG_OWNER_OTHER:
			refuse(dir, "another database", "File \"" BF_OWNER_FILE "\" in it says so.");
			break;
		case BIFANG_OWNER_FORMER:
			refuse(dir, "a catalog that this database had before",
				   "File \"" BF_OWNER_FILE "\" in it says so.");
			break;
		case BIFANG_OWNER_COPY: bifang_owner_refuse_copy(dir); break;
	}
}
