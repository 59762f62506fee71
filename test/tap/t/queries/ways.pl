# A dashboard's queries give the same rows with no more work, however they are asked (Ways.pm). The costs are the defaults, and no
# query is excused.
use strict;
use warnings;
use Test::More;
use Lake;
use Ways 'ask_in_all_ways';

my $node = new_lake('ways', jit => 'off', fsync => 'off', log_statement => 'none', autovacuum => 'off', timezone => 'UTC');

# l.sales has a file for each of three months, with several row groups.
$node->safe_psql('postgres', <<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE FOREIGN TABLE l.sales (id int, ts timestamptz, shop int, kind text, amount numeric(10,2), note text, doc jsonb) SERVER lake OPTIONS (partition_by 'month(ts)');
SELECT bifang.set_property('l.sales', 'write.parquet.row-group-limit', '2500');
INSERT INTO l.sales SELECT g, timestamptz '2026-01-01' + g * interval '255 s', r % 40, (ARRAY['buy', 'view', 'cart'])[r % 3 + 1], r % 50000 / 100.0,
	'b-' || r % 7 || '-' || g, jsonb_build_object('a', r % 5, 'ab', r % 3) FROM generate_series(1, 30000) g, abs(hashint4(g)) r;
SELECT bifang.flush('l.sales');
CREATE TABLE h.sales AS TABLE l.sales;
CREATE TABLE shops AS SELECT g AS shop, 'region ' || g % 4 AS region FROM generate_series(0, 39) g;
ANALYZE l.sales, h.sales, shops;
SQL

my @keys = (
	q{date_trunc('day', ts)}, q{(ts AT TIME ZONE 'America/Sao_Paulo')::date}, q{to_char(ts, 'YYYY-MM')}, q{date_part('hour', ts)},
	q{date_bin('7 days', ts, '2026-01-05')}, q{date_trunc('month', ts + interval '3 days', 'America/Sao_Paulo')}, 'floor(amount / 50)', 'round(amount, -2)',
	'width_bucket(amount, 0, 500, 10)', q{note ~ '^b'}, q{split_part(note, '-', 2)}, q{doc ->> 'a'}, q{CASE WHEN amount > 99.5 THEN 'a' ELSE kind END});
my @conditions = (
	q{ts >= '2026-02-20'}, q{ts::date BETWEEN '2026-02-01' AND '2026-02-10'}, q{ts >= timestamptz '2026-03-20' - interval '7 days'},
	q{date_trunc('day', ts) = '2026-03-01'}, q{kind = 'buy' AND amount > 20}, 'shop IN (1, 5, 9, 13)', q{note LIKE '%-3-%'}, q{id < 900 OR ts >= '2026-03-20'});
my @aggregates = (
	(map { "SELECT $_, count(*), sum(amount) FROM sales GROUP BY 1 ORDER BY 1" } @keys),
	(map { "SELECT kind, count(*), sum(amount) FROM sales WHERE $_ GROUP BY 1 ORDER BY 1" } @conditions),
	q{SELECT region, sum(amount * 1.19) FILTER (WHERE kind = 'buy') FROM sales JOIN shops USING (shop) GROUP BY 1 ORDER BY 1});
my @others = (
	'SELECT sum(hashtext(note)) FROM sales WHERE id < 900',
	'SELECT * FROM sales ORDER BY ts DESC LIMIT 100',
	'SELECT id FROM sales WHERE amount > (SELECT avg(amount) FROM sales) ORDER BY ts DESC LIMIT 5',
	'SELECT id, region FROM sales JOIN shops USING (shop) ORDER BY amount DESC, id LIMIT 10 OFFSET 5',
	'WITH large AS (SELECT shop, amount FROM sales WHERE amount > 100) SELECT shop, count(*) FROM large WHERE amount > (SELECT avg(amount) FROM large) GROUP BY 1 ORDER BY 1',
	'SELECT kind, percentile_cont(0.95) WITHIN GROUP (ORDER BY amount) FROM sales GROUP BY 1 ORDER BY 1',
	'SELECT id FROM (SELECT id, rank() OVER (PARTITION BY shop ORDER BY amount DESC) AS place FROM sales) s WHERE place <= 3 ORDER BY 1',
	'SELECT max(moving) FROM (SELECT sum(amount) OVER (PARTITION BY shop ORDER BY id ROWS 6 PRECEDING) AS moving FROM sales) s');

my $lake = 'SET search_path = l, public;';
my @common = (twin => 'SET search_path = h, public;', sorted => qr/SELECT/x);
my %typed = ask_in_all_ways($node, @common, queries => [ @aggregates, @others ], settings => $lake);
cmp_ok($typed{$_}, '>=', scalar @aggregates, "the typed queries count $_") for 'vector nodes', 'server calls', 'files', 'row groups';

note('with the aggregate cache');
%typed = ask_in_all_ways($node, @common, queries => \@aggregates, settings => "$lake RESET bifang.aggregate_cache;", warm_ups => 2);
cmp_ok($typed{'files from the cache'}, '>=', scalar @aggregates, 'the cache answers the typed queries');
$node->stop;
done_testing();
