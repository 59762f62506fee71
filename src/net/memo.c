/*
 * net/memo.c: see memo.h.
 */
#include "net/memo.h"

#include <string.h>

#define ENTRIES_MAX 256

typedef struct Entry
{
	struct Entry *next;
	size_t bytes;
	const char *value; /* behind the key */
	char key[];
} Entry;

/* Under the host's lock; the one used last comes first. */
static Entry *entries;

/* Takes the entry out of the list. With `makes_room`, the last one of a full list will do. */
static Entry *
take(const char *key, bool makes_room)
{
	int32_t n = 1;

	for (Entry **at = &entries; *at != NULL; at = &(*at)->next, n++)
	{
		Entry *e = *at;

		if (strcmp(e->key, key) == 0 || (makes_room && n == ENTRIES_MAX))
		{
			*at = e->next;
			return e;
		}
	}
	return NULL;
}

char *
bf_memo_get(const BfNetHost *net, BfArena *a, const char *key)
{
	char *value = NULL;
	Entry *e;

	if (key == NULL)
		return NULL;
	net->lock();
	e = take(key, false);
	if (e != NULL)
	{
		e->next = entries;
		entries = e;
		value = bf_arena_strdup(a, e->value);
	}
	net->unlock();
	return value;
}

void
bf_memo_put(const BfNetHost *net, const char *key, const char *value)
{
	size_t key_bytes = key == NULL ? 0 : strlen(key) + 1;
	size_t value_bytes = value == NULL ? 0 : strlen(value) + 1;
	size_t bytes = sizeof(Entry) + key_bytes + value_bytes;
	Entry *e = key == NULL || value == NULL ? NULL : net->host->mem_alloc(net->host, bytes);
	Entry *old;

	if (e == NULL)
		return;
	e->bytes = bytes;
	memcpy(e->key, key, key_bytes);
	e->value = memcpy(e->key + key_bytes, value, value_bytes);
	net->lock();
	old = take(key, true);
	e->next = entries;
	entries = e;
	net->unlock();
	if (old != NULL)
		net->host->mem_free(net->host, old, old->bytes);
}
