# What an OR, a CASE or an earlier condition keeps from being run over a heap raises no error over a lake table.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('guards', fsync => 'off', jit => 'off');

sub output_of { my ($sql) = @_; my (undef, $out, $err) = $node->psql('postgres', $sql); return $out . $err =~ s/\A.*(?=ERROR)//rsx; }

$node->safe_psql('postgres', q{CREATE TABLE h AS SELECT g AS id, g % 100 AS k, timestamptz '2026-01-01Z' + g * interval '1 min' AS ts FROM generate_series(1, 20000) g;
	CREATE FOREIGN TABLE l (id int, k int, ts timestamptz) SERVER lake OPTIONS (partition_by 'truncate(5000, id)'); INSERT INTO l TABLE h; SELECT bifang.flush('l');
	CREATE TABLE s AS SELECT generate_series(0, 2) AS x; ANALYZE h, l, s});

# The condition, a parameter's type and value, and the outcome.
my @cases = (
	[ 'CASE WHEN k >= 0 THEN true ELSE id IN (SELECT 1 / x FROM s) END', int => 0, 20_000 ],
	[ 'CASE WHEN k > 0 THEN true ELSE id IN (SELECT 1 / x FROM s) END', int => 0, 'ERROR:  division by zero' ],
	[ q{$1 = 'all' OR id IN (SELECT x FROM s WHERE x = $1::int)}, text => 'all', 20_000 ],
	[ q{$1 = 'all' OR id IN (SELECT x FROM s WHERE x = $1::int)}, text => 2, 1 ],
	[ q{$1 = 'all' OR EXISTS (SELECT FROM @ u WHERE u.id = t.k AND u.k = $1::int)}, text => 'all', 20_000 ],
	[ 'CASE $1 WHEN 0 THEN true ELSE id > (SELECT max(id) FROM @ u WHERE u.k = t.k AND u.id < 100 / $1) END', int => 0, 20_000 ],
	[ 'k >= 0 OR id = (SELECT x FROM s)', int => 0, 20_000 ],
	[ 'k >= 0 OR EXISTS (SELECT FROM s WHERE 1 / x = 7)', int => 0, 20_000 ],
	[ 'k < 0 AND id > 100 / $1', int => 0, 0 ],
	[ 'k = 1 AND id > 100 / $1', int => 0, 'ERROR:  division by zero' ],
	[ 'k >= 0 OR id < $1 + 1', int => 2_147_483_647, 20_000 ],
	[ 'k >= 0 OR ts > date_trunc($1, now())', text => 'all', 20_000 ]);

for my $case (@cases)
{
	my ($condition, $type, $value, $expected) = @{$case};
	my $sql = "SET plan_cache_mode = force_generic_plan; PREPARE p($type) AS SELECT count(*) FROM @ t WHERE $condition; EXECUTE p('$value')";

	is(join(q{, }, map { output_of($sql =~ s/@/$_/grx) } qw(l h)), "$expected, $expected", "$condition, with $value");
}
like(output_of('EXPLAIN SELECT count(*) FROM l WHERE k = 1 OR id NOT IN (SELECT x FROM s WHERE x > 0)'), qr/Vector\ Aggregate/x, 'a subquery that cannot fail stays on vectors');
like(output_of('SET plan_cache_mode = force_generic_plan; PREPARE p(int) AS SELECT * FROM l WHERE id = 7 OR id = 100 / $1; EXPLAIN ANALYZE EXECUTE p(2)'),
	qr/Parquet\ Files:\ 1\b/x, 'a value that could have failed prunes behind an OR');
done_testing();
