/* Patterns with wildcards. */
#include "base/wildcard.h"

#include "unit/lib/runner.h"

TEST(wildcard_match)
{
	EXPECT(bf_wildcard_match("", "") && bf_wildcard_match("**", "") && !bf_wildcard_match("", "a"));
	EXPECT(bf_wildcard_match("*_log", "a_log_log") && !bf_wildcard_match("*_log", "a_logs"));
	EXPECT(bf_wildcard_match("a*b*c", "abbxbc") && !bf_wildcard_match("a*b*c", "acb"));
	EXPECT(!bf_wildcard_match("a?", "ab") && !bf_wildcard_match("a", "A"));
	EXPECT(bf_wildcard_match_loosely("a?c", "AbC") && !bf_wildcard_match_loosely("a?", "a"));
}
