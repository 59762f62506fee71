# Arithmetic on numerics that outgrow 128 bits gives a heap's digits, and stays on vectors.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('long_numerics', fsync => 'off', jit => 'off');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET cpu_operator_cost = 0.5; SET bifang.thread_rows_min = 0; $sql"); }

# Runs of nines and zeros make carries, ties and wrong guesses of a quotient's digit. Column `huge` passes the limit of vectors.
sql(<<'END');
SELECT setseed(0.25);
CREATE FUNCTION digits(most int) RETURNS text LANGUAGE sql AS $$
	SELECT left(string_agg((ARRAY['9999', '000', '5', '5000', '4999', (random() * 1e6)::int::text])[least(1 + random() * 8, 6)], ''), (random() * most)::int)
	FROM generate_series(1, most) $$;
CREATE FUNCTION number(before int, behind int) RETURNS numeric LANGUAGE sql AS $$
	SELECT CASE WHEN random() > 0.02 THEN (CASE WHEN random() < 0.4 THEN '-0' ELSE '0' END || digits(before) || '.' || digits(behind))::numeric END $$;
CREATE TABLE heap AS SELECT g AS id, number(20, 18)::numeric(38, 18) AS c, number(3, 18)::numeric(38, 18) AS d, number(12, 2)::numeric(14, 2) AS e,
	number(40, 40) AS u, number(g % 2 * 40, 40) AS v, g % 101 - 45 AS n,
	CASE g % 50 WHEN 0 THEN 'NaN' WHEN 1 THEN '-Infinity' ELSE number(160, 160) END AS huge FROM generate_series(1, 6000) g;
CREATE FOREIGN TABLE lake (id int, c numeric(38, 18), d numeric(38, 18), e numeric(14, 2), u numeric, v numeric, n int, huge numeric) SERVER lake;
INSERT INTO lake TABLE heap;
SELECT bifang.flush('lake');
END

my @forms = ('@ * d', '@ * v * e', '@ + v', 'e - @', '@ - @', '@ / nullif(v, 0)', 'e / nullif(@, 0)', '@ * c / nullif(d, 0)', 'abs(@ * c)', '-(@ * c)',
	'round(@ * c, n)', 'trunc(@ * c, n)', 'round(@ * d, 12)', 'ceil(@ * c)', 'floor(@ * c)', '(@ * c)::float8', '@ * c < e', 'e >= @ * d', '@ * c = c * @');

for my $column (qw(c u huge))
{
	for my $expression (map { s/@/$column/grx } @forms)
	{
		my $query = "SELECT id, $expression AS x, count(*) FROM @ GROUP BY 1, 2";
		my @answers = map { sql('WITH q AS MATERIALIZED (' . ($query =~ s/@/$_/rx) . ') SELECT count(*), sum(hashtext(q::text)) FROM q') } qw(lake heap);

		is($answers[0], $answers[1], $expression);
	}
}
my $sums = 'SELECT id % 3, sum(c * d), avg(u * v), stddev(c), sum(round(c * c, 14)), max(u / nullif(v, 0)), sum((d * d)::bigint), sum((u * c)::float8 * 0) FROM';

is(sql("$sums lake GROUP BY 1 ORDER BY 1"), sql("$sums heap GROUP BY 1 ORDER BY 1"), 'aggregates');
like(sql("EXPLAIN (ANALYZE, VERBOSE) $sums lake GROUP BY 1"), qr/\A(?!.*one\ by\ one\W+[1-9]).*Vector\ Aggregate/sx, 'no row goes to the server');

# Equal values join, however many zeros they show.
for my $condition ('a.d = b.v', 'round(a.n, 18) * round(a.n, 30) = b.id', 'round(a.n, 200) = b.n', 'round(a.e, 60) = b.e', 'a.c * 0 * a.u = b.n')
{
	is(sql("SELECT count(*) FROM lake a JOIN lake b ON $condition"), sql("SELECT count(*) FROM heap a JOIN heap b ON $condition"), $condition);
}
done_testing();
