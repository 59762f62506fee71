# Queries in which a key is fixed, simplified or sorted by, or a condition guards another.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('answers', fsync => 'off', log_statement => 'none',
	cpu_operator_cost => 0.005);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

sql(<<'SQL');
CREATE FOREIGN TABLE sales (id int, buyer int, shop int, amount numeric(10,2), day date, state text) SERVER lake;
CREATE FOREIGN TABLE returns (sale int, amount numeric(10,2)) SERVER lake;
CREATE FOREIGN TABLE notes (ref text) SERVER lake;
CREATE TABLE buyers (id int PRIMARY KEY, name text);
CREATE TABLE people (LIKE buyers INCLUDING ALL);
CREATE TABLE namesakes () INHERITS (people);
INSERT INTO buyers SELECT g, 'b' || g FROM generate_series(0, 999) g;
INSERT INTO people TABLE buyers;
INSERT INTO namesakes SELECT id, 'other' FROM buyers;
INSERT INTO sales SELECT g, g % 1000, g % 7, g * 37 % 1000, date '2024-01-01' + g % 300, 'Paid' FROM generate_series(1, 20000) g;
INSERT INTO returns SELECT 2 * g, 1 FROM generate_series(1, 10000) g;
INSERT INTO notes SELECT coalesce(nullif(g * sign(g % 100), 0)::text, 'n/a') FROM generate_series(1, 1000) g;
SELECT FROM unnest('{sales,returns,notes}'::regclass[]) t, bifang.flush(t);
ANALYZE;
CREATE FUNCTION gross(numeric) RETURNS numeric LANGUAGE plpgsql AS 'BEGIN RETURN $1 * 1.19; END';
CREATE FUNCTION spelled(int) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN to_hex($1); END';
SQL

my $plainly = 'SET bifang.vector_aggregates = off; SET bifang.subquery_joins = off;';

# The query gives so many rows, the same as the executor's, by a plan that matches.
sub answers
{
	my ($query, $n_rows, $plan) = @_;
	my @rows = sort split /\n/x, sql($query);

	is(scalar @rows, $n_rows, $query);
	is_deeply(\@rows, [ sort split /\n/x, sql("$plainly $query") ], "... with the executor's values");
	like(sql("EXPLAIN (VERBOSE) $query"), $plan, '... and its plan') if $plan;
	return;
}

my $vectors = qr/Vector\ Aggregate/x;
my $year = 'extract(year FROM day)';
answers("SELECT $year, shop, sum(amount) FROM sales WHERE $year = 2024 GROUP BY 1, 2", 7, $vectors);
is(sql("SELECT $year, count(DISTINCT buyer) FROM sales WHERE $year = 2024 GROUP BY 1"), '2024|1000', 'a distinct count under a fixed key');
answers("SELECT $year, percentile_cont(0.3) WITHIN GROUP (ORDER BY id * buyer) FROM sales WHERE $year = 2024 GROUP BY 1", 1, $vectors);
answers(q{SELECT * FROM (SELECT to_char(day, 'YYYY-MM') AS m, shop, sum(amount) FROM sales GROUP BY 1, 2) v WHERE m = '2024-03'}, 7, $vectors);
answers('SELECT b.id, s.id % 10, count(*) FROM sales s JOIN buyers b ON b.id = s.id % 10 GROUP BY 1, 2', 10);
answers("SELECT $year, shop, count(*), rank() OVER (ORDER BY shop) FROM sales WHERE $year = 2024 GROUP BY 1, 2", 7);
answers(q{SELECT date_trunc('month', day::timestamp)::date, sum(amount), lag(sum(amount)) OVER (ORDER BY date_trunc('month', day::timestamp)) FROM sales
	GROUP BY date_trunc('month', day::timestamp)}, 10, $vectors);

my $large = 'FROM (SELECT amount >= 500 AS large, shop > 2 AND buyer < 700 AS both, buyer FROM sales) o';
answers("SELECT CASE WHEN NOT large THEN 'small' ELSE 'large' END, count(*), count(DISTINCT buyer) $large GROUP BY large", 2, $vectors);
answers(q{SELECT 'on ' || d, sum(amount) FROM (SELECT to_char(day, 'Dy')::varchar AS d, amount FROM sales) o GROUP BY d}, 7, $vectors);
answers("SELECT large, count(*) $large GROUP BY large HAVING count(*) > 1000 ORDER BY large = false", 2, $vectors);
answers("SELECT o.both AND count(*) > 5, count(*) $large GROUP BY o.both", 2);
answers('SELECT b.id, b.name, sum(amount) FROM sales JOIN buyers b ON b.id = buyer GROUP BY b.id', 1000, $vectors);
answers('SELECT count(*), count(DISTINCT shop), length(name) > 0 FROM sales JOIN people p ON p.id = buyer GROUP BY p.id', 1000);

my $fixed = 'FROM sales s JOIN returns r ON r.sale = s.id WHERE s.shop = 3 ORDER BY s.shop';
answers("SELECT s.shop, $_ $fixed", 1428, qr/Join/x) for 'gross(s.amount)', 's.id, random() < 2', 'spelled(s.id)';

is(sql(q{SELECT count(*) FROM sales WHERE id NOT IN (SELECT ref::int FROM notes WHERE lower(trim(ref)) <> 'n/a')}), '19010', 'NOT IN keeps the guard of its list');
answers('SELECT s.id, (SELECT count(*) FROM returns r WHERE r.sale = s.id) FROM sales s JOIN buyers b ON b.id = s.buyer AND s.shop > 0 WHERE s.amount / s.shop > 900', 284);

my $guessed = "FROM sales s WHERE $year = 2024 AND lower(state) = 'paid'";
answers("SELECT id, (SELECT sum(amount) FROM returns r WHERE r.sale = s.id) $guessed AND id < 1000", 999, qr/\A(?!.*Nested\ Loop).*Join/sx);
answers("SELECT id, (SELECT sum(amount) FROM returns r WHERE r.sale = s.id) FROM sales s WHERE upper(state) = 'PAID' AND lower(state) = 'paid' AND id < 1000",
	999, qr/\A(?!.*Nested\ Loop).*Join/sx);
answers("SELECT id $guessed AND id NOT IN (SELECT sale FROM returns)", 10000, qr/\A(?!.*Nested\ Loop)/sx);

is(sql(<<'SQL'), "0|20\n1", 'WHERE CURRENT OF works beside a correlated aggregate');
BEGIN;
DECLARE c CURSOR FOR SELECT id, (SELECT count(*) FROM sales s WHERE s.buyer = buyers.id) FROM buyers;
FETCH c;
UPDATE buyers SET name = 'seen' WHERE CURRENT OF c;
SELECT count(*) FROM buyers WHERE name = 'seen';
SQL

# Without its memory of arguments, the compiler would need 8^16 steps.
my $nested = 'state';
$nested = "CASE WHEN $nested LIKE ANY ('{a%,b%,c%,d%,e%,P%,x%}') THEN 'x$_' ELSE 'y' END" for 1 .. 16;
is((outcome($node, "SELECT $nested, count(*) FROM sales GROUP BY 1"))[1], 'x16|20000', 'nested lists of patterns are compiled once');
$node->stop;
done_testing();
