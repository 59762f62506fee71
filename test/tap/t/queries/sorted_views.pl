# Random statements around sorted views (Sorted.pm) see the rows in the order that the view wrote, however they are asked.
# QUERIES=3000 SEED=7 for more and others.
use strict;
use warnings;
use List::Util 'head';
use Test::More;
use Lake;
use Sorted qw(sorted_views around_sorted);
use Ways qw(ask_in_all_ways run_scripts row_difference);

my $seed = $ENV{SEED} // 1;
my $node = new_lake('sorted_views', jit => 'off', fsync => 'off', log_statement => 'none', autovacuum => 'off', parallel_setup_cost => '1e12');
my ($views, $oracles) = sorted_views();
my ($lake, $heap) = map { "SET search_path = $_, public;" } qw(l h);

# l.orders has several row groups, and live rows.
$node->safe_psql('postgres', <<"SQL");
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.orders AS SELECT g AS id, nullif(r % 521, 0) AS k, nullif(r / 7 % 90, 1) AS v, 's' || r % 13 AS s FROM generate_series(1, 4000) g, abs(hashint4(g)) r;
CREATE TABLE customers AS SELECT g AS id, g * 7 % 530 AS k, g * 37 % 100 AS v, 's' || g % 17 AS s FROM generate_series(1, 500) g;
CREATE TABLE h.accounts AS TABLE customers;
CREATE TABLE h.customers AS TABLE customers;
CREATE INDEX ON h.orders (k, id); CREATE INDEX ON h.accounts (k, id); CREATE INDEX ON h.customers (k, id);
SELECT bifang.copy_query('lake', 'l.orders', 'SELECT * FROM h.orders WHERE false'), bifang.copy_table('lake', 'l.accounts', 'h.accounts');
SELECT bifang.set_property('l.orders', 'write.parquet.row-group-limit', '1000');
INSERT INTO l.orders SELECT * FROM h.orders WHERE id <= 3900;
SELECT bifang.flush('l.orders'), bifang.flush('l.accounts');
INSERT INTO l.orders SELECT * FROM h.orders WHERE id > 3900;
CREATE INDEX ON customers (k);
CREATE TABLE heap_sink (n serial, line text);
CREATE TABLE h.lake_sink (n serial, line text);
CREATE FOREIGN TABLE l.lake_sink (n serial, line text) SERVER lake;
$lake $views $heap $oracles
ANALYZE;
ANALYZE l.orders, l.accounts;
SQL

# The answer of an INSERT is its rows, in the order in which they got their numbers.
sub script
{
	my ($statement) = @_;

	return $statement =~ /INSERT\ INTO\ (\w+)/x ? "BEGIN; $statement; SELECT line FROM $1 ORDER BY n; ROLLBACK;" : "$statement;";
}

srand $seed;
my @pairs = map { [ around_sorted() ] } 1 .. $ENV{QUERIES} // 200;
my @expected = run_scripts($node, 'postgres', $heap, map { script($_->[1]) } @pairs);
is(join(q{}, map { $_->{error} } @expected), q{}, 'all oracles have an answer');
cmp_ok(scalar(grep { @{ $_->{rows} } } @expected), '>', 0.8 * @pairs, 'most of them have rows');

# Dear operators make vectors pay for so few rows.
my $eager = 'SET cpu_operator_cost = 0.05;';
for my $settings ('RESET work_mem;', "$eager SET bifang.thread_rows_min = 0;", "$eager SET work_mem = '64kB';")
{
	my @got = run_scripts($node, 'postgres', "$lake $settings", map { script($_->[0]) } @pairs);
	my @wrong;

	for my $i (0 .. $#pairs)
	{
		my $found = $got[$i]{error} || row_difference($got[$i]{rows}, $expected[$i]{rows});
		push @wrong, "$pairs[$i][0]\n    $found" . ($ENV{PLANS} ? "\n$got[$i]{plan}" : q{}) if $found;
	}
	is(scalar @wrong, 0, "no statement loses the order after $settings (seed $seed)");
	diag($_) for head($ENV{SHOWN} // 3, sort { length $a <=> length $b } @wrong);
	cmp_ok(scalar(grep { $_->{plan} =~ /Vector/x } @got), '>', 0.4 * @pairs, 'many of them run on vectors');
}

ask_in_all_ways($node, queries => [ grep { !/INSERT/x } map { $_->[0] } @pairs ], sample => 30, settings => "$lake $eager", twin => $heap,
	sorted => qr/SELECT/x);
$node->stop;
done_testing();
