/* Each server gets one place for its totals, until its database is forgotten. */
#include "base/activity.h"

#include "unit/lib/runner.h"

TEST(activity_places)
{
	BfActivity all[2] = {0};
	const BfActivities t = {all, 2};

	EXPECT(bf_activity_find(t, 5, 7) == NULL);
	EXPECT(bf_activity_of(t, 5, 7, "longer") == &all[0] && bf_activity_of(t, 6, 7, "b") == &all[1]);
	EXPECT(bf_activity_of(t, 5, 7, "a") == &all[0] && strcmp(all[0].name, "a") == 0);
	EXPECT(bf_activity_find(t, 6, 7) == &all[1] && bf_activity_database(&all[1]) == 6);

	bf_activity_of(t, 5, 8, "no room")->figures[BF_FIGURE_ERRORS] = 1;
	EXPECT(bf_activity_find(t, 5, 8) == NULL && all[0].figures[BF_FIGURE_ERRORS] == 0);

	all[0].figures[BF_FIGURE_BYTES_CACHED] = 9;
	bf_activity_forget_database(t, 5);
	EXPECT(bf_activity_find(t, 5, 7) == NULL && bf_activity_find(t, 6, 7) == &all[1]);
	EXPECT(bf_activity_of(t, 5, 8, "c") == &all[0] && all[0].figures[BF_FIGURE_BYTES_CACHED] == 0);
}
