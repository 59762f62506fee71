# A table over files keeps its times through the update and through a restore, in whichever zone these run.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.6');

my $node = old_node('zones', '0.6');
my $dir = PostgreSQL::Test::Utils::tempdir();
local $ENV{PGTZ} = 'America/New_York';

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }

append_to_file("$dir/a.csv", "instant,clock\n2026-03-01 09:30,2026-03-01 23:30-05\n");
# The options escape and meta have no effect here, so today's release refuses them.
sql('postgres', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE DATABASE restored;
	SELECT bifang.export_parquet(\$\$SELECT timestamptz '2026-03-01 23:30-05' AS clock\$\$, '$dir/a.parquet');
	CREATE FOREIGN TABLE texts (instant timestamptz, clock timestamp, n bigint OPTIONS (meta 'pos'))
		SERVER lake OPTIONS (format 'csv', location '$dir/a.csv', quote '', escape '!');
	CREATE FOREIGN TABLE typed (clock timestamp) SERVER lake OPTIONS (format 'parquet', location '$dir/a.parquet')});
my $read = 'TABLE texts; TABLE typed';
my $rows = "2026-03-01 04:30:00-05|2026-03-02 04:30:00|\n2026-03-02 04:30:00";

is(sql('postgres', $read), $rows, '0.6 reads in UTC');
system_or_bail('pg_dump', '-Fc', '-f', "$dir/dump", '-d', $node->connstr('postgres'));

switch_to($node, 'today');
is(sql('postgres', $read), $rows, 'and so does the new library before the update');
sql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
system_or_bail('pg_restore', '-d', $node->connstr('restored'), "$dir/dump");
for my $database (qw(postgres restored))
{
	is(sql($database, $read), $rows, "$database has the same times");
	is(sql($database, q{SELECT count(*) FROM pg_foreign_table WHERE 'time_zone=UTC' = ANY (ftoptions)}), 2, 'by a stored option');
}
done_testing();
