# The same table in the embedded warehouse and in a directory: make bench-embedded. Each figure is the median of rounds in which the
# two take turns. ROWS sets the table's size.
use strict;
use warnings;
use File::Path qw(remove_tree);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $rows = $ENV{ROWS} // 5_000_000;
my $node = new_lake('embedded', log_statement => 'none', jit => 'off', max_wal_size => '4GB', 'bifang.aggregate_cache' => 0);
my @kinds = qw(directory embedded);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub median { my @times = @_; return (sort { $a <=> $b } @times)[ @times / 2 ]; }

# Runs a statement on both tables in one session, and prints their times.
sub compare
{
	my ($name, $statement, $rounds) = @_;
	my @times = sql("\\timing on\n" . join(q{}, map { ($statement =~ s/@/$_/gr) . " \\g /dev/null\n" } (@kinds) x $rounds)) =~ /^Time:[ ]([\d.]+)/gmx;
	my ($directory, $embedded) = map { median(@times[ @$_ ]) } [ map { 2 * $_ } 0 .. $rounds - 1 ], [ map { 2 * $_ + 1 } 0 .. $rounds - 1 ];

	return diag sprintf '%-28s %9.2f ms in a directory, %9.2f ms embedded, ratio %.2f', $name, $directory, $embedded, $embedded / $directory;
}

sql('CREATE SERVER outside FOREIGN DATA WRAPPER bifang_fdw OPTIONS (' . plain_warehouse() . ')');
sql(qq{CREATE TABLE directory (id bigint, k int, v numeric(12, 2), s text) USING bifang WITH (server = 'outside');
	CREATE TABLE embedded (LIKE directory) USING bifang WITH (server = 'lake');
	CREATE TABLE source AS SELECT g::bigint AS id, hashint4(g) % 1000 AS k, (g % 9973 / 7.0)::numeric(12, 2) AS v, md5(g::text) AS s FROM generate_series(1, $rows / 5) g});

compare('load of a fifth', 'INSERT INTO @ TABLE source', 5);
compare('small insert and flush', q{INSERT INTO @ VALUES (0, 0, 0, '') \; SELECT bifang.flush('@')}, 21);
compare('one id', 'SELECT * FROM @ WHERE id = 4711', 501);
compare('count', 'SELECT count(*) FROM @', 501);
compare('group', 'SELECT k, sum(v) FROM @ GROUP BY k', 21);
compare('text filter', q{SELECT count(*) FROM @ WHERE s LIKE '%abc%'}, 21);
remove_tree(glob $node->data_dir . '/base/*/pgsql_tmp.bifang');
compare('text filter, empty cache', q{SELECT count(*) FROM @ WHERE s LIKE '%abc%'}, 1);
diag sql(q{SELECT format('%s of files take %s in bifang.stored_file', pg_size_pretty(sum(size)), pg_size_pretty(pg_total_relation_size('bifang.stored_file')))
	FROM bifang.stored_file WHERE part = 0});
is(sql('SELECT count(*), sum(v) FROM embedded'), sql('SELECT count(*), sum(v) FROM directory'), 'both have the same rows');
done_testing();
