/*
 * avro/recent.c: see recent.h. Jansson counts references atomically, and nobody changes a tree.
 */
#include "avro/recent.h"

#include <stdatomic.h>
#include <string.h>

#define SCHEMAS 4
#define TEXT_BYTES_MAX 8192

static struct
{
	char text[TEXT_BYTES_MAX];
	size_t n;
	json_t *tree; /* NULL = the place is free */
} recent[SCHEMAS];
static size_t oldest;
/* A thread that finds it set does without the others' trees. */
static atomic_flag is_busy = ATOMIC_FLAG_INIT;

json_t *
bfi_avro_recent_tree(const char *text, size_t n)
{
	json_t *tree = NULL;

	if (atomic_flag_test_and_set(&is_busy))
		return NULL;
	for (size_t i = 0; i < SCHEMAS && tree == NULL; i++)
		if (recent[i].tree != NULL && recent[i].n == n && memcmp(recent[i].text, text, n) == 0)
			tree = json_incref(recent[i].tree);
	atomic_flag_clear(&is_busy);
	return tree;
}

void
bfi_avro_remember_tree(const char *text, size_t n, json_t *tree)
{
	if (n > TEXT_BYTES_MAX || atomic_flag_test_and_set(&is_busy))
		return;
	json_decref(recent[oldest].tree);
	memcpy(recent[oldest].text, text, n);
	recent[oldest].n = n;
	recent[oldest].tree = json_incref(tree);
	oldest = (oldest + 1) % SCHEMAS;
	atomic_flag_clear(&is_busy);
}
