/*
 * iceberg/spec/shared.c: see shared.h.
 */
#include "iceberg/spec/shared.h"

#include <string.h>

/* From the bucket on; schemes have several spellings. */
static const char *
without_scheme(const char *uri)
{
	const char *end = strstr(uri, "://");

	return end != NULL ? end : uri;
}

/* Releases 0.2 and 0.3 collapsed the slashes of a table's location, as Hadoop does, and some stores
 * refuse any other key. The newest manifest list of main tells where a table has its files, or
 * without one the catalog's metadata file. */
static bool
lies_under_normalized_key(const BfIceMetadata *m, const BfLocation *l)
{
	const BfIceSnapshot *head = bf_ice_snapshot(m, m->snapshots.current_id);
	const char *file =
		head != NULL ? head->manifest_list : bf_ice_property(m, BF_ICE_LOCAL_VERSION);
	const char *dir;

	if (file == NULL || l->shared == NULL)
		return false;
	file = without_scheme(file);
	dir = without_scheme(l->shared_normalized);
	return strcmp(dir, without_scheme(l->shared)) != 0 && strncmp(file, dir, strlen(dir)) == 0 &&
		   file[strlen(dir)] == '/';
}

BfStatus
bf_ice_table_dir(const BfIceMetadata *m, const BfLocation *l, const char **out, BfError *err)
{
	if (!bf_ice_is_local_copy(m))
		*out = l->found;
	else
		*out = lies_under_normalized_key(m, l) ? l->shared_normalized : l->shared;
	if (*out == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"the table has no location before its catalog has created it, which happens after "
				"the creating transaction has committed");
	return BF_OK;
}

BfStatus
bf_ice_locate_shared(BfArena *a, const BfIceMetadata *m, BfLocation *l, BfError *err)
{
	const char *shared = bf_ice_property(m, BF_ICE_LOCAL_LOCATION);
	const char *home = bf_ice_property(m, BF_ICE_LOCAL_HOME);

	if (!bf_ice_is_local_copy(m))
		return BF_OK;
	if (home != NULL && (home[0] == '/' || bf_is_uri(home)))
	{
		l->found = home;
		l->view = bf_ice_property(m, BF_ICE_LOCAL_VIEW);
	}
	l->shared = NULL;
	return shared != NULL ? bf_location_share(a, l, shared, err) : BF_OK;
}
