/*
 * iceberg/commit/write_properties.c: see write_properties.h.
 */
#include "iceberg/commit/write_properties.h"

#include "base/ascii.h"
#include "iceberg/commit/internal.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"

#define FORMAT "write.format.default"
#define CODEC "write.parquet.compression-codec"
#define PROVIDER "write.location-provider.impl"

static bool
is_word(const char *text, const char *word)
{
	return strlen(text) == strlen(word) && bf_ascii_same_bytes(text, word, strlen(word));
}

static BfStatus
refuse(const BfIceMetadata *m, const char *key, const char *why, BfError *err)
{
	BF_FAIL(err, BF_ERR_UNSUPPORTED, "table property \"%s\" is \"%.200s\", but %s", key,
			bf_ice_property(m, key), why);
}

static BfStatus
check_format(const BfIceMetadata *m, const char *key, BfError *err)
{
	const char *format = bf_ice_property(m, key);

	if (format != NULL && !is_word(format, "parquet"))
		return refuse(m, key, "only Parquet files can be written", err);
	return BF_OK;
}

BfStatus
bf_ice_parquet_codec(const BfIceMetadata *m, BfCodec *out, BfError *err)
{
	static const struct
	{
		const char *name;
		BfCodec codec;
	} codecs[] = {{"zstd", BF_CODEC_ZSTD},		 {"gzip", BF_CODEC_GZIP},
				  {"snappy", BF_CODEC_SNAPPY},	 {"lz4", BF_CODEC_LZ4_RAW},
				  {"lz4_raw", BF_CODEC_LZ4_RAW}, {"uncompressed", BF_CODEC_NONE},
				  {"none", BF_CODEC_NONE}};
	const char *name = bf_ice_property(m, CODEC);

	for (size_t i = 0; i < sizeof codecs / sizeof codecs[0]; i++)
		if (name == NULL || is_word(name, codecs[i].name))
		{
			*out = codecs[i].codec;
			return BF_OK;
		}
	return refuse(m, CODEC, "only zstd, gzip, snappy, lz4, lz4_raw and uncompressed can be written",
				  err);
}

static BfStatus
local_dir(BfArena *a, const BfIceTable *t, const char *key, const char **out, BfError *err)
{
	BfStatus status =
		bf_location_resolve(a, &t->location, bf_ice_property(t->metadata, key), out, err);

	if (status == BF_ERR_UNSUPPORTED || status == BF_ERR_CORRUPT)
		return refuse(t->metadata, key,
					  "only a local directory with an absolute path, or one of the server's "
					  "allowed_locations, can be written",
					  err);
	return status;
}

BfStatus
bf_ice_data_dir(BfArena *a, const BfIceTable *t, const char **dir, const char **key, BfError *err)
{
	/* The last two are older names, of which the first counts only with its layout. */
	const char *const keys[] = {
		BF_ICE_DATA_PATH,
		bf_ice_property_bool(t->metadata, "write.object-storage.enabled", false)
			? "write.object-storage.path"
			: BF_ICE_DATA_PATH,
		"write.folder-storage.path"};
	const char *usual;

	*key = NULL;
	BF_TRY(bf_ice_table_dir(t->metadata, &t->location, &usual, err));
	BF_TRY_PTR(a, usual, bf_arena_printf(a, "%s/data", usual), err);
	*dir = usual;
	if (t->location.original != NULL)
		return BF_OK;
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (bf_ice_property(t->metadata, keys[i]) != NULL)
		{
			BF_TRY(local_dir(a, t, keys[i], dir, err));
			*key = strcmp(*dir, usual) != 0 ? keys[i] : NULL;
			break;
		}
	return BF_OK;
}

/* Commits write beside the current metadata file, where engines that follow the property put it. */
static BfStatus
check_metadata_dir(BfArena *a, const BfIceTable *t, BfError *err)
{
	const char *dir, *file;

	if (bf_ice_property(t->metadata, BF_ICE_METADATA_PATH) == NULL ||
		bf_ice_is_local_copy(t->metadata) || t->location.original != NULL)
		return BF_OK;
	BF_TRY(local_dir(a, t, BF_ICE_METADATA_PATH, &dir, err));
	BF_TRY(bf_location_canonical(a, dir, &dir, err));
	BF_TRY(bf_location_canonical(a, t->metadata_path, &file, err));
	if (strncmp(file, dir, strlen(dir)) != 0 || file + strlen(dir) != strrchr(file, '/'))
		return refuse(t->metadata, BF_ICE_METADATA_PATH,
					  "metadata can be written only beside the current metadata file", err);
	return BF_OK;
}

static bool
is_asked(const char *only, const char *key)
{
	return only == NULL || strcmp(only, key) == 0;
}

BfStatus
bf_ice_check_choices(BfArena *a, const BfIceTable *t, const char *only, BfError *err)
{
	const char *dir, *key;
	BfCodec codec;

	if (is_asked(only, FORMAT))
		BF_TRY(check_format(t->metadata, FORMAT, err));
	if (is_asked(only, CODEC))
		BF_TRY(bf_ice_parquet_codec(t->metadata, &codec, err));
	if (is_asked(only, PROVIDER) && bf_ice_property(t->metadata, PROVIDER) != NULL)
		return refuse(t->metadata, PROVIDER, "a Java class cannot be run here", err);
	/* A local copy takes rows before its table has a location. */
	if (is_asked(only, BF_ICE_DATA_PATH) &&
		(!bf_ice_is_local_copy(t->metadata) || t->location.shared != NULL))
		BF_TRY(bf_ice_data_dir(a, t, &dir, &key, err));
	return is_asked(only, BF_ICE_METADATA_PATH) ? check_metadata_dir(a, t, err) : BF_OK;
}

BfStatus
bf_ice_check_row_changes(const BfIceMetadata *m, bool update, BfError *err)
{
	const char *key = update ? "write.update.mode" : "write.delete.mode";
	const char *mode = bf_ice_property(m, key);

	if (m->format_version == 1)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"table property \"format-version\" is \"1\", but delete files need version 2");
	if (mode != NULL && !is_word(mode, "merge-on-read"))
		return refuse(m, key, "rows can be changed only by \"merge-on-read\"", err);
	return m->format_version == 2 ? check_format(m, "write.delete.format.default", err) : BF_OK;
}

bool
bf_ice_has_short_history(const BfIceMetadata *m)
{
	const char *value = bf_ice_property(m, BF_ICE_FLUSH_HISTORY);

	return value != NULL && bf_ascii_same(BF_ICE_HISTORY_SHORT, value) && m->format_version > 1 &&
		   !bf_ice_is_local_copy(m) && bf_ice_property_bool(m, BF_ICE_GC_ENABLED, true);
}
