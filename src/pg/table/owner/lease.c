/*
 * pg/table/owner/lease.c: see lease.h.
 */
#include "pg/table/owner/lease.h"

#include "pg/table/owner/owner.h"

const char *
bifang_lease_name(void)
{
	return bifang_mark_identity();
}

bool
bifang_lease_is_held(const char *name, const char *place)
{
	return strcmp(name, bifang_mark_identity()) == 0;
}
