/*
 * engine/group/aggregate_cache_tasks.c: the tasks that each run of a cached grouping reads; see
 * aggregate_cache.h.
 */
#include "engine/group/aggregate_cache.h"

/* Returns NULL if there is no such file. */
static const BfCachedFile *
file_at(const BfGroupCache *c, int32_t file)
{
	return file >= 0 && file < c->n_files ? &c->files[file] : NULL;
}

static bool
is_of_input(const BfGroupCache *c, int32_t file, int32_t input)
{
	return file_at(c, file) != NULL && c->files[file].input == input;
}

void
bf_group_cache_link_files(BfGroupCache *c, bool has_several_inputs)
{
	for (int32_t i = 0; i < c->n_files; i++)
	{
		BfCachedFile *f = &c->files[i];

		f->follows_others = is_of_input(c, i - 1, f->input) ? f->place > f[-1].place + 1
															: f->place > 0 || has_several_inputs;
	}
}

bool
bf_group_cache_reads_input(const BfGroupCache *c, int32_t input)
{
	const bool is_rest = c->reading == BF_GROUP_CACHE_REST;
	const BfCachedFile *first = file_at(c, is_rest ? c->rest_after : c->reading);
	const BfCachedFile *last = file_at(c, is_rest ? c->rest_before : c->reading);

	return (first == NULL || input >= first->input) && (last == NULL || input <= last->input);
}

BfCacheTasks
bf_group_cache_tasks(const BfGroupCache *c, int32_t input, int32_t first_file, int32_t n)
{
	if (c->reading != BF_GROUP_CACHE_REST)
		return (BfCacheTasks){input, c->files[c->reading].place, c->files[c->reading].place + 1,
							  c->n_files};
	return (BfCacheTasks){
		.input = input,
		.place = is_of_input(c, c->rest_after, input) ? c->files[c->rest_after].place + 1 : 0,
		.end = is_of_input(c, c->rest_before, input) ? c->files[c->rest_before].place : n,
		.file = first_file > c->rest_after ? first_file : c->rest_after + 1};
}

int32_t
bf_group_cache_next_task(const BfGroupCache *c, BfCacheTasks *t)
{
	while (t->place < t->end)
	{
		const int32_t place = t->place++;

		if (!is_of_input(c, t->file, t->input) || c->files[t->file].place != place ||
			!c->files[t->file++].is_apart)
			return place;
	}
	return -1;
}
