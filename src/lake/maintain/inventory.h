/*
 * lake/maintain/inventory.h: the names of a table's files, cut into slices that are searched one by
 * one.
 *
 * A table that is flushed every second keeps millions of files for the grace period, and a search
 * (file_search.h) takes about 1 kB of memory for each. An inventory takes a tenth of that. It lists
 * the directories once, and each search sees only one slice of them.
 *
 * A file's slice is a hash of its name, if a search needs no other listed file to find and judge
 * it. All other files are in slice 0.
 */
#ifndef BF_LAKE_MAINTAIN_INVENTORY_H
#define BF_LAKE_MAINTAIN_INVENTORY_H

#include "store/directory.h"

typedef struct BfInventory BfInventory;

typedef struct BfSlice
{
	/* The listing that is divided into slices; NULL for one slice with all files. */
	const BfInventory *inventory;
	int32_t number;
} BfSlice;

/*
 * Lists the subdirectories of `table_dir` that grow with each commit. `stands_alone` tells which
 * metadata files can be checked without other files, and so may go into any slice of the listing.
 */
extern BfStatus bf_inventory_new(BfArena *a, BfStore *store, const char *table_dir,
								 bool (*stands_alone)(const char *name), BfInventory **out,
								 BfError *err) BF_MUST_CHECK;
/*
 * Returns the number of slices into which the file listing is divided for separate searches; 1 for
 * NULL.
 */
extern int32_t bf_inventory_slices(const BfInventory *inventory);

extern bool bf_slice_has(BfSlice slice, const char *path);
/*
 * Lists the file names of a directory that belong to this slice of the inventory. For an object
 * store, also caches their sizes and times in `listing`. Of a directory that the inventory lacks,
 * it lists all names.
 */
extern BfStatus bf_slice_names(BfArena *a, BfSlice slice, BfListing *listing, const char *dir,
							   BfNames *out, BfError *err) BF_MUST_CHECK;

#endif
