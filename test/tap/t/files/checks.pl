# A bad record that is read as NULL can break a CHECK, so the planner must not exclude its table by that constraint.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('checks', fsync => 'off');
my $csv = PostgreSQL::Test::Utils::tempdir() . '/bad.csv';

sub query
{
	my ($check, $head, $condition) = @_;

	return $node->safe_psql('postgres', qq{SET client_min_messages = error; BEGIN;
		CREATE FOREIGN TABLE bad (c int CHECK ($check)) SERVER lake OPTIONS (format 'csv', location '$csv', header 'false', bad_records 'null');
		$head FROM (TABLE bad UNION ALL TABLE bad) t WHERE $condition});
}

append_to_file($csv, "1\nx\n");
is(query($_->[0], 'SELECT count(*)', $_->[1]), 2, "CHECK ($_->[0]) hides no bad record")
	for [ 'c IS NOT NULL', 'c IS NULL' ], [ 'coalesce(c, 0) > 0', 'coalesce(c, 0) = 0' ], [ 'num_nulls(c) = 0', 'num_nulls(c) = 1' ];
unlike(query($_->[0], 'EXPLAIN SELECT count(*)', $_->[1]), qr/Foreign\ Scan/x, "CHECK ($_->[0]) excludes the table for $_->[1]")
	for [ 'c IS NOT NULL AND c = 1', 'c = 2' ], [ 'c IN (1, 3)', 'c = 2 AND c IS NOT NULL' ];

done_testing();
