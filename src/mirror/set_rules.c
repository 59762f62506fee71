/*
 * mirror/set_rules.c: see set_rules.h.
 */
#include "mirror/set_rules.h"

const BfSetRules bf_rules_of_schema = {.follows_schema = true,
									   .has_owner = true,
									   .holds_changes = true,
									   .reports_mirrors = true,
									   .settle_tries = 3};
const BfSetRules bf_rules_of_single = {
	.keeps_definition = true, .casts_values = true, .settle_tries = 50};
