# The examples of the last release's manual run with today's code, and print what that manual shows, after the changelog's upgrade steps.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Release qw(versions is_last);

my $version = (versions())[-1];

plan skip_all => 'needs the last release: make test-upgrade' if !is_last($version);

# Each step is a page, a text on it, and what the changelog has a user add after that text.
my @steps = (
	# The option check_commits is gone.
	[ 'rest-catalog.md', 'ADD CHECK (score BETWEEN 1 AND 5)', '; -- ' ],
	# This is no upgrade step. With one filter for two queries, the plan of the second sometimes has a line of the predicate cache.
	[ 'reading.md', 'SELECT id, tier FROM journeys WHERE id IN (500,', ' 0,' ],
	# A remote server's role needs SELECT.
	[ 'other-engines.md', 'GRANT USAGE ON FOREIGN SERVER lake TO reporting;', 'GRANT SELECT ON events TO reporting;' ],
	# Only a table's owner gives it a second name.
	[ 'security.md', "and then read and write the rows:\n\n```sql\n", "ALTER TABLE events OWNER TO table_owner;\n" ],
	[ 'security.md', "DROP FOREIGN TABLE same_events;\nRESET ROLE;", 'ALTER TABLE events OWNER TO CURRENT_USER;' ]);

local $ENV{MANUAL} = PostgreSQL::Test::Utils::tempdir();
system_or_bail('cp', '-r', (map { "$ENV{BIFANG_RELEASES}/$version/$_" } qw(README.md docs)), $ENV{MANUAL});
for my $step (@steps)
{
	my ($page, $after, $added) = @$step;
	my $text = slurp_file("$ENV{MANUAL}/docs/$page");

	$text =~ s/\Q$after\E\K/$added/x or die "$page lacks $after\n";
	unlink "$ENV{MANUAL}/docs/$page";
	append_to_file("$ENV{MANUAL}/docs/$page", $text);
}

# These examples print the extension's version, and the steps of bifang.check_server(), which now tries a lease too.
local $ENV{OUTDATED_OUTPUT} = 'docs/upgrading.md:14 docs/stores.md:41 docs/troubleshooting.md:26';
do "$ENV{TESTDIR}/t/manual/examples.pl" // die "manual/examples.pl: $@ $!\n";
