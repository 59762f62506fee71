/*
 * base/activity.c: see activity.h.
 */
#include "base/activity.h"

#include <stdio.h>
#include <string.h>

static uint64_t
key_of(uint32_t database, uint32_t server)
{
	return (uint64_t) database << 32 | server;
}

uint32_t
bf_activity_database(const BfActivity *a)
{
	return (uint32_t) (a->key >> 32);
}

BfActivity *
bf_activity_find(BfActivities t, uint32_t database, uint32_t server)
{
	const uint64_t key = key_of(database, server);

	for (int i = 0; i < t.n; i++)
		if (t.all[i].key == key)
			return &t.all[i];
	return NULL;
}

BfActivity *
bf_activity_of(BfActivities t, uint32_t database, uint32_t server, const char *name)
{
	static BfActivity uncounted;
	const uint64_t key = key_of(database, server);
	BfActivity *a = bf_activity_find(t, database, server);

	for (int i = 0; i < t.n && a == NULL; i++)
	{
		uint64_t found = 0;

		if (atomic_compare_exchange_strong(&t.all[i].key, &found, key) || found == key)
			a = &t.all[i];
	}
	if (a == NULL)
		return &uncounted;
	if (strncmp(a->name, name, sizeof a->name) != 0)
		(void) snprintf(a->name, sizeof a->name, "%s", name);
	return a;
}

void
bf_activity_forget(BfActivity *a)
{
	for (int i = 0; i < BF_FIGURE_COUNT; i++)
		a->figures[i] = 0;
	a->key = 0;
}

void
bf_activity_forget_database(BfActivities t, uint32_t database)
{
	for (int i = 0; i < t.n; i++)
		if (bf_activity_database(&t.all[i]) == database)
			bf_activity_forget(&t.all[i]);
}
