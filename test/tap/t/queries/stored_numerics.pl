# Numerics without a precision are read from their hidden columns, skip row groups, and give a heap's digits.
use strict;
use warnings;
use Test::More;
use Twin;

# The last row groups of `mixed` have values that no hidden column can hold.
twin('stored_numerics', <<'END', rows => 400);
SELECT g AS id, nullif(g % 9 - 3, 5) AS n, g * 1.25 AS rising, nullif(round((r % 40 - 5) / 8.0, r / 40 % 4), 1) AS few,
	nullif(round((r - 1e9) * 10::numeric ^ (g % 11 - 9), r % 8), 0.0000001) AS wide, (r - 1e9) * (r % 4e9) AS whole,
	CASE WHEN g < 3000 OR g % 100 > 5 THEN round(r % 20000 / 100.0, 2)
		ELSE ('{NaN,Infinity,-Infinity,1e30,0.000000001,-99999999999.9999999}'::numeric[])[g % 100 + 1] END AS mixed
FROM generate_series(1, 4000) g, abs(hashint4(g)) r
END

my @columns = qw(few wide whole mixed);
my @forms = ('@', '@ + wide', 'few - @', '@ * few', '@ * n', '@ * 1.50', '@ * @', '@ / nullif(n, 0)', '@ / nullif(few, 0)', '3 / nullif(@, 0)', '@ / 250', '@ / 12345678',
	'@ / few', 'round(@ / 7)', 'round(@, 1)', '@ < wide', '@ >= 2.5', 'n = @', '@::float8', '@::text',
	'@ / 7 * few - @', '(@ * whole + wide) / 3', 'abs(@ / 3)::float8', 'CASE WHEN n > 0 THEN @ * few ELSE wide END + @ * few');

for my $column (@columns)
{
	same("arithmetic on $column", q{}, map { "($_)::text" } map { s/@/$column/grx } @forms);
}
same_rows('sums of results', q{}, q{.}, map { "SELECT n, sum($_ / 7), sum($_ * whole), avg($_ * few / 3), sum($_ - wide) FROM @@ GROUP BY 1 ORDER BY 1" } @columns);

# The seed makes the same queries in each run.
srand(1);
sub one_of { my @choices = @_; return $choices[ int rand @choices ]; }
sub number { return one_of(qw(0 1 -0.5 2.5 2.50 3.125 199.99 0.00000005 1e30 -1e9 123456789012.5), q{'NaN'}, q{'-Infinity'}); }
sub comparison
{
	my $column = one_of(@columns, 'rising');
	return one_of("$column @{[ one_of(qw(< <= = <> >= >)) ]} @{[ number() ]}", "$column @{[ one_of('IN', 'NOT IN') ]} (@{[ number() ]}, @{[ one_of(number(), 'NULL') ]})",
		"$column IS DISTINCT FROM @{[ number() ]}", "$column IS NULL", 'n > 0');
}
sub condition { return one_of(q{}, 'NOT') . ' (' . comparison() . one_of(' AND ', ' OR ') . comparison() . ')'; }
my @queries = map {
	my ($key, $value) = (one_of('n', 'few'), one_of(@columns));
	"SELECT $key, count(*), sum($value), avg($value), min($value), max($value) FROM @@ WHERE @{[ condition() ]} GROUP BY 1 ORDER BY 1"
} 1 .. 150;
same_rows("generated queries; $_", "SET bifang.member_columns = $_;", q{.}, @queries) for qw(on off);

my $search = 'EXPLAIN (ANALYZE) SELECT sum(rising) FROM lake WHERE rising BETWEEN 600 AND 700.5';
like(sql($search), qr/Row\ Groups\ Pruned:\ by\ statistics=9\b/x, 'a condition skips row groups');
like(sql("SET cpu_operator_cost = 0.5; $search"), qr/Members\ from\ Columns:\ rising/x, 'the plan shows the hidden column');
like(sql('SET cpu_operator_cost = 0.5; EXPLAIN (ANALYZE) SELECT sum(mixed) FROM lake'), qr/Members\ from\ Text:\ mixed.*Members\ from\ Columns:\ mixed|Columns:\ mixed.*Text:\ mixed/sx,
	'a row group with another value is read from its texts');
unlike(sql("SET bifang.member_columns = off; $search"), qr/Row\ Groups\ Pruned/x, 'the setting switches that off');

done_testing();
