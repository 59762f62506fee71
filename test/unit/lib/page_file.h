/*
 * unit/lib/page_file.h: a page cache whose file is memory, which forked processes share.
 */
#ifndef BF_UNIT_LIB_PAGE_FILE_H
#define BF_UNIT_LIB_PAGE_FILE_H

#include "io/page_cache.h"

#define TEST_EXTENT_BYTES 16384
#define TEST_SHELF_BYTES (16 * TEST_EXTENT_BYTES)

typedef struct TestPageFile
{
	BfPageCache cache;
	uint8_t *bytes; /* discarding overwrites them */
	int64_t size;
	_Atomic bool *lock;
	int64_t n_writes; /* of this process */
	bool is_full;	  /* writes fail halfway */
} TestPageFile;

/* It lasts until the test ends. */
extern TestPageFile *test_page_file(int32_t n_shelves);
/* The access of a new scan, to all of the file. */
extern BfPageAccess test_page_access(TestPageFile *f);

#endif
