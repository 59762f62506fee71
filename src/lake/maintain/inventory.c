/*
 * lake/maintain/inventory.c: see inventory.h.
 */
#include "lake/maintain/inventory.h"

#include <string.h>

#include "base/map.h"
#include "iceberg/table/private.h"
#include "lake/write/file_names.h"

#define SLICE_FILES 200000
#define SCRATCH_BYTES_MAX ((size_t) 2 << 30)
#define DIRECTORIES 3

typedef struct Entry
{
	struct Entry *next;
	int64_t size; /* this and the time are known only in a store */
	int64_t mtime_us;
	uint16_t hash;
	bool is_file;
	char name[];
} Entry;

typedef struct Directory
{
	BfInventory *inventory;
	const char *path;
	Entry *first;
} Directory;

struct BfInventory
{
	BfArena *arena;
	Directory directories[DIRECTORIES];
	bool (*stands_alone)(const char *name);
	int64_t n_files;
	bool has_copy_marker; /* it spares files of any slice, so there is only one */
};

static uint16_t
hash_of(const BfInventory *inventory, const char *name)
{
	return bf_is_data_file(name) || inventory->stands_alone(name)
			   ? (uint16_t) bf_hash(0, name, strlen(name))
			   : 0;
}

static BfStatus
add_entry(Directory *d, const char *name, BfPathInfo info, BfError *err)
{
	BfInventory *inventory = d->inventory;
	const size_t length = strlen(name);
	Entry *e;

	BF_TRY_PTR(inventory->arena, e, bf_arena_alloc(inventory->arena, sizeof *e + length + 1), err);
	*e = (Entry){d->first, info.size, info.mtime_us, hash_of(inventory, name),
				 info.kind == BF_PATH_FILE};
	memcpy(e->name, name, length + 1);
	d->first = e;
	inventory->n_files++;
	inventory->has_copy_marker |= strstr(name, BF_COPY_MARKER_SUFFIX) != NULL;
	return bf_check_cancel(bf_arena_host(inventory->arena), err);
}

static BfStatus
add_object(void *directory, const char *name, const BfStoreInfo *info, BfError *err)
{
	return name[0] == '\0' || strchr(name, '/') != NULL
			   ? BF_OK
			   : add_entry(directory, name, info->file, err);
}

static BfStatus
add_local(void *directory, const char *name, BfPathKind kind, BfError *err)
{
	return add_entry(directory, name, (BfPathInfo){.kind = kind}, err);
}

static BfStatus
read_directory(BfArena *scratch, BfStore *store, Directory *d, BfError *err)
{
	const BfHost *host = bf_arena_host(scratch);
	BfPathInfo info;

	if (bf_is_uri(d->path))
		return bf_store_list(scratch, store, d->path, false, add_object, d, err);
	BF_TRY(host->stat(host, d->path, &info, err));
	return info.kind == BF_PATH_DIR ? host->list(host, d->path, add_local, d, err) : BF_OK;
}

BfStatus
bf_inventory_new(BfArena *a, BfStore *store, const char *table_dir,
				 bool (*stands_alone)(const char *name), BfInventory **out, BfError *err)
{
	static const char *const names[DIRECTORIES] = {"metadata", "data", BF_ICE_PRIVATE_DIR};
	BfInventory *inventory;
	BfArena *scratch;

	BF_NEW(a, inventory, 1, err);
	inventory->arena = a;
	inventory->stands_alone = stands_alone;
	BF_TRY(bf_arena_child(a, "listed keys", SCRATCH_BYTES_MAX, &scratch, err));
	for (int i = 0; i < DIRECTORIES; i++)
	{
		Directory *d = &inventory->directories[i];

		d->inventory = inventory;
		BF_TRY_PTR(a, d->path, bf_arena_printf(a, "%s/%s", table_dir, names[i]), err);
		BF_TRY(read_directory(scratch, store, d, err));
		bf_arena_reset(scratch);
	}
	*out = inventory;
	return BF_OK;
}

/* Slice 0 may be full of other engines' files, so there is one slice more than the count needs. */
int32_t
bf_inventory_slices(const BfInventory *inventory)
{
	return inventory == NULL || inventory->has_copy_marker
			   ? 1
			   : (int32_t) (inventory->n_files / SLICE_FILES) + 2;
}

/* The directory with the first `length` bytes of the path, or NULL. */
static const Directory *
find_directory(const BfInventory *inventory, const char *path, size_t length)
{
	for (int i = 0; inventory != NULL && i < DIRECTORIES; i++)
	{
		const Directory *d = &inventory->directories[i];

		if (strncmp(d->path, path, length) == 0 && d->path[length] == '\0')
			return d;
	}
	return NULL;
}

bool
bf_slice_has(BfSlice slice, const char *path)
{
	if (find_directory(slice.inventory, path, bf_path_length_above(path, 1)) == NULL)
		return slice.number == 0;
	return hash_of(slice.inventory, bf_path_name(path)) % bf_inventory_slices(slice.inventory) ==
		   slice.number;
}

BfStatus
bf_slice_names(BfArena *a, BfSlice slice, BfListing *listing, const char *dir, BfNames *out,
			   BfError *err)
{
	const Directory *d = find_directory(slice.inventory, dir, strlen(dir));
	const int32_t n_slices = bf_inventory_slices(slice.inventory);

	if (d == NULL)
		return bf_directory_names(a, listing, dir, false, out, err);
	*out = (BfNames){0};
	for (const Entry *e = d->first; e != NULL; e = e->next)
	{
		if (e->hash % n_slices != slice.number)
			continue;
		BF_TRY(bf_names_add(a, out, e->name, err));
		if (e->is_file && bf_is_uri(dir))
			BF_TRY(bf_listing_add(
				listing, dir, e->name,
				(BfPathInfo){.kind = BF_PATH_FILE, .size = e->size, .mtime_us = e->mtime_us}, err));
	}
	return BF_OK;
}
