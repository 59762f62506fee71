/*
 * base/host_search.c: see host_search.h.
 */
#include "base/host_search.h"

#include <string.h>

typedef struct Item
{
	const char *text;
	size_t length;
} Item;

static int32_t
count_items(const char *list)
{
	int32_t n = 1;

	for (; list != NULL && *list != '\0'; list++)
		n += *list == ',';
	return n;
}

/* A list that is too short gives its last item. */
static Item
item_at(const char *list, int32_t i)
{
	if (list == NULL)
		return (Item){"", 0};
	for (const char *comma; i > 0 && (comma = strchr(list, ',')) != NULL; i--)
		list = comma + 1;
	return (Item){list, strcspn(list, ",")};
}

int32_t
bf_host_count(const BfHostLists *lists)
{
	const int32_t n = count_items(lists->host);

	return n > 1 ? n : count_items(lists->hostaddr);
}

BfHostSearch
bf_host_search_begin(BfHostLists all, int32_t first, int64_t patience_ms, int64_t now_ms)
{
	return (BfHostSearch){all,	 first,		  bf_host_count(&all),
						  first, patience_ms, now_ms + patience_ms};
}

static bool
is_item(Item item, const char *text)
{
	return strlen(text) == item.length && memcmp(item.text, text, item.length) == 0;
}

/* An empty port stands for libpq's default. Without a name, libpq tells the address. */
static bool
is_host(const BfHostLists *all, int32_t i, const char *host, const char *port)
{
	const Item name = item_at(all->host, i);
	const Item number = item_at(all->port, i);

	return is_item(name.length > 0 ? name : item_at(all->hostaddr, i), host) &&
		   (number.length == 0 || is_item(number, port));
}

void
bf_host_search_note(BfHostSearch *s, const char *host, const char *port, int64_t now_ms)
{
	for (int32_t k = 0; k < s->n_given; k++)
	{
		const int32_t i = (s->first + k) % bf_host_count(&s->all);

		if (!is_host(&s->all, i, host, port))
			continue;
		if (i != s->at)
			s->deadline_ms = now_ms + s->patience_ms;
		s->at = i;
		return;
	}
}

/* The hosts before the silent one are tried again, after the others. libpq may have left them for
 * later, as with prefer-standby, and a standby may have been promoted meanwhile. */
BfHostVerdict
bf_host_search_judge(BfHostSearch *s, int64_t now_ms)
{
	if (now_ms < s->deadline_ms)
		return BF_HOST_WAIT;
	if (s->n_given == 1)
		return BF_HOST_NONE_LEFT;
	s->n_given--;
	s->first = s->at = (s->at + 1) % bf_host_count(&s->all);
	s->deadline_ms = now_ms + s->patience_ms;
	return BF_HOST_TRY_NEXT;
}

size_t
bf_host_list_bytes(const char *list)
{
	return list != NULL ? 2 * (strlen(list) + 1) : 1;
}

static bool
has_gap_at(const char *list, int32_t i)
{
	return count_items(list) > 1 && item_at(list, i).length == 0;
}

/* libpq ignores an empty value, and would take the whole list from the connection string. So a last
 * host with an empty item is given twice. */
static int32_t
count_to_write(const BfHostSearch *s)
{
	const bool has_gap = has_gap_at(s->all.host, s->first) ||
						 has_gap_at(s->all.hostaddr, s->first) || has_gap_at(s->all.port, s->first);

	return s->n_given == 1 && has_gap ? 2 : s->n_given;
}

const char *
bf_host_search_list(const BfHostSearch *s, const char *list, char *out)
{
	const int32_t n = count_items(list);
	char *end = out;

	if (n == 1 || n != bf_host_count(&s->all))
		return list;
	for (int32_t k = 0; k < count_to_write(s); k++)
	{
		const Item item = item_at(list, (s->first + k % s->n_given) % n);

		if (k > 0)
			*end++ = ',';
		memcpy(end, item.text, item.length);
		end += item.length;
	}
	*end = '\0';
	return out;
}
