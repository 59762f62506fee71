/*
 * iceberg/outside/forbidden.c: see forbidden.h.
 */
#include "iceberg/outside/forbidden.h"

#include <string.h>

#include "iceberg/commit/write_properties.h"
#include "iceberg/outside/outside.h"

bool
bf_ice_property_names_path(const char *key)
{
	static const char *const keys[] = {BF_ICE_DATA_PATH, BF_ICE_METADATA_PATH,
									   "write.object-storage.path", "write.folder-storage.path"};

	for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
		if (strcmp(key, keys[i]) == 0)
			return true;
	return false;
}

static bool
differs(const char *before, const char *now)
{
	return before == NULL || strcmp(before, now) != 0;
}

static const char *
our_new_key(const BfIceSnapshot *s, const BfIceSnapshot *before)
{
	for (int32_t i = 0; i < s->n_summary; i++)
		if (bf_ice_key_is_ours(s->summary_keys[i]) &&
			(before == NULL ||
			 differs(bf_ice_summary(before, s->summary_keys[i]), s->summary_values[i])))
			return s->summary_keys[i];
	return NULL;
}

BfIceForbidden
bf_ice_find_forbidden(const BfIceMetadata *base, const BfIceMetadata *next, bool may_set_paths,
					  const char **key)
{
	for (int32_t i = 0; i < next->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &next->snapshots.all[i];

		*key = our_new_key(s, base != NULL ? bf_ice_snapshot(base, s->id) : NULL);
		if (*key != NULL)
			return BF_ICE_OUR_SUMMARY_KEY;
	}
	for (int32_t i = 0; i < next->properties.n; i++)
	{
		const bool is_ours = bf_ice_property_is_private(next->properties.keys[i]);

		*key = next->properties.keys[i];
		if ((is_ours || (!may_set_paths && bf_ice_property_names_path(*key))) &&
			(base == NULL || differs(bf_ice_property(base, *key), next->properties.values[i])))
			return is_ours ? BF_ICE_OUR_PROPERTY : BF_ICE_PATH_PROPERTY;
	}
	return BF_ICE_ALL_ALLOWED;
}

BfStatus
bf_ice_check_keys(const BfIceMetadata *base, const BfIceMetadata *next, bool may_set_paths,
				  BfError *err)
{
	const char *key;
	const BfIceForbidden what = bf_ice_find_forbidden(base, next, may_set_paths, &key);

	if (what == BF_ICE_OUR_SUMMARY_KEY)
		BF_FAIL(err, BF_ERR_VALUE,
				"Only PostgreSQL may put the key %.200s into a snapshot's summary", key);
	if (what == BF_ICE_OUR_PROPERTY)
		BF_FAIL(err, BF_ERR_VALUE, "Only PostgreSQL may set the table property %.200s", key);
	if (what == BF_ICE_PATH_PROPERTY)
		BF_FAIL(
			err, BF_ERR_AUTH,
			"The table property %s needs the roles pg_read_server_files and pg_write_server_files",
			key);
	return BF_OK;
}
