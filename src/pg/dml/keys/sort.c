/*
 * pg/dml/keys/sort.c: see sort.h.
 *
 * An item is sorted as one bytea: its key, then its file and row. No key is a prefix of another, so
 * the order of these is that of the keys.
 */
#include "pg/dml/keys/sort.h"

#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/tuplesort.h"
#include "utils/typcache.h"

#include "pg/server/version.h"

#define PLACE_BYTES (sizeof(int32) + sizeof(int64))

struct BifangKeySort
{
	Tuplesortstate *state;
	bool sorted;
};

BifangKeySort *
bifang_key_sort_begin(void)
{
	BifangKeySort *s = palloc0(sizeof *s);

	s->state =
		tuplesort_begin_datum(BYTEAOID, lookup_type_cache(BYTEAOID, TYPECACHE_LT_OPR)->lt_opr,
							  InvalidOid, false, maintenance_work_mem, NULL, TUPLESORT_NONE);
	return s;
}

void
bifang_key_sort_put(BifangKeySort *s, const BfPkItem *item)
{
	union
	{
		int32 align;
		char bytes[VARHDRSZ + BF_PK_BYTES_MAX + PLACE_BYTES];
	} record;
	char *place = record.bytes + VARHDRSZ + item->key.len;

	SET_VARSIZE(&record, VARHDRSZ + item->key.len + PLACE_BYTES);
	memcpy(record.bytes + VARHDRSZ, item->key.bytes, item->key.len);
	memcpy(place, &item->file, sizeof item->file);
	memcpy(place + sizeof item->file, &item->row, sizeof item->row);
	tuplesort_putdatum(s->state, PointerGetDatum(&record), false);
}

bool
bifang_key_sort_next(BifangKeySort *s, BfPkItem *out)
{
	Datum datum;
	bool isnull;
	const char *bytes;

	CHECK_FOR_INTERRUPTS();
	if (!s->sorted)
		tuplesort_performsort(s->state);
	s->sorted = true;
	if (!bifang_tuplesort_copy_datum(s->state, &datum, &isnull))
		return false;
	bytes = VARDATA(DatumGetPointer(datum));
	out->key.len = (uint8) (VARSIZE(DatumGetPointer(datum)) - VARHDRSZ - PLACE_BYTES);
	memcpy(out->key.bytes, bytes, out->key.len);
	memcpy(&out->file, bytes + out->key.len, sizeof out->file);
	memcpy(&out->row, bytes + out->key.len + sizeof out->file, sizeof out->row);
	pfree(DatumGetPointer(datum));
	return true;
}

void
bifang_key_sort_end(BifangKeySort *s)
{
	tuplesort_end(s->state);
	pfree(s);
}
