/*
 * read/format/table_markers.c: see table_markers.h.
 */
#include "read/format/table_markers.h"

#include <string.h>

static const struct
{
	const char *log;
	const char *format;
} markers[] = {{"_delta_log", "Delta Lake"},
			   {"_spark_metadata", "Spark streaming"},
			   {".hoodie", "Hudi"},
			   {".hoodie_partition_metadata", "Hudi"},
			   {".hoodie_partition_metadata.parquet", "Hudi"}};

typedef struct Search
{
	BfArena *arena;
	BfArena *scratch; /* of one path */
	const BfMarkerProbe *probe;
	BfTableMarkers *out;
} Search;

static BfStatus
search_directory(const Search *s, const char *dir, BfError *err)
{
	for (size_t i = 0; i < sizeof markers / sizeof *markers && s->out->format == NULL; i++)
	{
		const char *path;

		BF_TRY_PTR(s->scratch, path, bf_arena_printf(s->scratch, "%s/%s", dir, markers[i].log),
				   err);
		if (!s->probe->exists(s->probe->arg, path))
			continue;
		BF_TRY_PTR(s->arena, path, bf_arena_strdup(s->arena, dir), err);
		*s->out = (BfTableMarkers){markers[i].format, path, markers[i].log};
	}
	return BF_OK;
}

/* If the path is a link, searches the directories above its target that are not above it too. */
static BfStatus
search_link(const Search *s, const char *path, BfError *err)
{
	char target[BF_LINK_TARGET_BYTES];

	if (!s->probe->follow_link(path, target))
		return BF_OK;
	for (char *at = strrchr(target, '/'); at != NULL && at > target; at = strrchr(target, '/'))
	{
		*at = '\0';
		if (strcmp(target, path) == 0 || bf_path_is_below(target, path))
			break;
		BF_TRY(search_directory(s, target, err));
	}
	return BF_OK;
}

/* Engines write v1.metadata.json, or a number or a UUID first. */
bool
bf_is_metadata_name(const char *name)
{
	const char *number = name + (name[0] == 'v');
	const size_t n = strspn(number, "0123456789abcdef-");

	return strstr(name, ".metadata.json") != NULL && number[n] == '.' &&
		   strcspn(number, "0123456789") < n;
}

static BfStatus
search_name(const Search *s, const char *path, BfError *err)
{
	const char *name = bf_path_name(path);
	const size_t n = strlen("/metadata/");

	if (s->out->format != NULL || !bf_is_metadata_name(name) || (size_t) (name - path) < n ||
		strncmp(name - n, "/metadata/", n) != 0)
		return BF_OK;
	BF_TRY_PTR(s->arena, s->out->dir, bf_arena_strndup(s->arena, path, (size_t) (name - path) - n),
			   err);
	s->out->format = "Iceberg";
	return BF_OK;
}

/* The directories that a path shares with the previous one have been searched. */
static BfStatus
search_path(const Search *s, const char *path, const char *previous, BfError *err)
{
	size_t same = 0;

	while (path[same] != '\0' && path[same] == previous[same])
		same++;
	for (const char *at = strchr(path + same, '/'); at != NULL; at = strchr(at + 1, '/'))
	{
		const char *dir;

		BF_TRY_PTR(s->scratch, dir, bf_arena_strndup(s->scratch, path, (size_t) (at - path)), err);
		BF_TRY(search_directory(s, dir, err));
		BF_TRY(search_link(s, dir, err));
	}
	/* Of files, the first of each directory stands for all, or planning would visit each. */
	if (strchr(path + same, '/') != NULL || strchr(previous + same, '/') != NULL)
		BF_TRY(search_link(s, path, err));
	return search_name(s, path, err);
}

BfStatus
bf_find_table_markers(BfArena *a, const BfMarkerProbe *probe, BfNames paths, BfTableMarkers *out,
					  BfError *err)
{
	Search s = {.arena = a, .probe = probe, .out = out};

	*out = (BfTableMarkers){0};
	BF_TRY(bf_arena_child(a, "path", SIZE_MAX / 4, &s.scratch, err));
	for (int32_t i = 0; i < paths.n && out->format == NULL; i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(search_path(&s, paths.all[i], i > 0 ? paths.all[i - 1] : "", err));
		bf_arena_reset(s.scratch);
	}
	return BF_OK;
}
