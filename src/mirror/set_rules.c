/*
 * mirror/set_rules.c: see set_rules.h.
 */
#include "mirror/set_rules.h"

#include <string.h>

const BfSetRules bf_rules_of_schema = {.follows_schema = true,
									   .has_owner = true,
									   .holds_changes = true,
									   .reports_mirrors = true,
									   .settle_tries = 3};
const BfSetRules bf_rules_of_single = {
	.keeps_definition = true, .casts_values = true, .settle_tries = 50};

bool
bf_set_reserves_option(const char *name)
{
	static const char *const reserved[] = {
		"format",	 "location",	   "table",			  "primary_key", "read_only",
		"retention", "as_of_snapshot", "as_of_timestamp", "ref",		 "changes_since"};

	for (size_t i = 0; i < sizeof reserved / sizeof *reserved; i++)
		if (strcmp(name, reserved[i]) == 0)
			return true;
	return false;
}
