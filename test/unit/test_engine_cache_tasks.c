/*
 * The runs of a cached grouping read each task once, by itself or among the rest.
 */
#include "engine/group/aggregate_cache.h"

#include "unit/lib/runner.h"

#define TASKS 5

/* Returns the tasks of the input that the run reads, with a bit for each. */
static uint32_t
tasks_of(const BfGroupCache *c, int32_t input, int32_t first_file)
{
	uint32_t read = 0;
	BfCacheTasks t;

	if (!bf_group_cache_reads_input(c, input))
		return 0;
	t = bf_group_cache_tasks(c, input, first_file, TASKS);
	for (int32_t place; (place = bf_group_cache_next_task(c, &t)) >= 0;)
		read |= 1U << place;
	return read;
}

TEST(engine_cache_reads_each_task_once)
{
	BfCachedFile files[] = {{.place = 0, .is_apart = true},
							{.place = 1},
							{.place = 3, .is_apart = true},
							{.input = 1, .place = 2, .is_apart = true}};
	BfGroupCache c = {.files = files, .n_files = 4, .reading = 2};

	bf_group_cache_link_files(&c, false);
	EXPECT(!files[0].follows_others && !files[1].follows_others && files[2].follows_others);
	EXPECT(tasks_of(&c, 0, 0) == 0x08 && tasks_of(&c, 1, 3) == 0);
	c.reading = BF_GROUP_CACHE_REST;
	c.rest_after = -1;
	c.rest_before = c.n_files;
	EXPECT(tasks_of(&c, 0, 0) == 0x16 && tasks_of(&c, 1, 3) == 0x1b);
	c.rest_after = 2;
	c.rest_before = 3;
	EXPECT(tasks_of(&c, 0, 0) == 0x10 && tasks_of(&c, 1, 3) == 0x03 && tasks_of(&c, 2, 4) == 0);
}

TEST(engine_cache_key_has_no_locations)
{
	char text[] = "{OP :args ({VAR :location 17} {CONST :location -1 :value 4}) :location 20}";
	char plain[] = "<>";

	EXPECT_STR(bf_group_cache_drop_locations(text), "{OP :args ({VAR} {CONST :value 4})}");
	EXPECT_STR(bf_group_cache_drop_locations(plain), "<>");
}
