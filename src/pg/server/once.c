/*
 * pg/server/once.c: see once.h. A table of hashes, in which 0 marks a free place.
 */
#include "pg/server/once.h"

#include "common/hashfn.h"
#include "miscadmin.h"

#include "pg/server/shared.h"

bool
bifang_once_for_column(Oid relid, int attnum)
{
	const uint32 column[] = {MyDatabaseId, relid, (uint32) attnum};
	const uint32 hash = hash_bytes((const unsigned char *) column, sizeof column) | 1U;
	const Size n = bifang_shared_bytes(BIFANG_SHARED_ONCE) / sizeof(pg_atomic_uint32);
	pg_atomic_uint32 *hashes = bifang_shared(BIFANG_SHARED_ONCE);

	for (Size i = 0; i < n && hashes != NULL; i++)
	{
		uint32 found = 0;

		if (pg_atomic_compare_exchange_u32(&hashes[(hash + i) % n], &found, hash))
			return true;
		if (found == hash)
			return false;
	}
	return true;
}
