# Orders that a statement wrote, in the forms that sorted_views.pl does not generate: lists, functions, hidden keys, groups and windows.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('written_order', fsync => 'off', jit => 'off');

sub output_of { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

output_of(<<'SQL');
CREATE TABLE customers AS SELECT i AS id, i * 37 % 1000 AS score FROM generate_series(1, 1000) i;
CREATE TABLE h AS SELECT i AS id, 1 + i * 7 % 1000 AS customer, i % 90 AS amount FROM generate_series(1, 20000) i;
ALTER TABLE h ADD PRIMARY KEY (id);
CREATE INDEX ON h (customer);
SELECT bifang.copy_query('lake', 'orders', 'TABLE h');
SELECT bifang.flush('orders');
ANALYZE customers, orders, h;
CREATE VIEW latest AS SELECT * FROM orders ORDER BY id DESC;
CREATE VIEW best AS SELECT * FROM customers ORDER BY score DESC;
CREATE FUNCTION inlined() RETURNS SETOF latest STABLE LANGUAGE sql AS 'TABLE latest';
CREATE FUNCTION opaque() RETURNS SETOF latest LANGUAGE plpgsql AS 'BEGIN RETURN QUERY TABLE latest; END';
SQL

my $good = 'customer IN (SELECT id FROM customers WHERE score < 500)';
my $in_lake = 'customer IN (SELECT id FROM orders WHERE amount < 30)';
my $indexed = "SELECT id FROM (TABLE h ORDER BY id DESC) s WHERE $in_lake LIMIT 3";
my $extended = 'LEFT JOIN orders o ON o.customer = s.customer AND o.amount < 3';
my $total = '(SELECT sum(amount) FROM orders WHERE customer = c)';

# A statement, and one that spells its order out. The second reads `h` for `orders`.
my @cases = (
	[ 'SELECT id FROM latest WHERE customer NOT IN (SELECT id FROM customers WHERE score < 100) LIMIT 3', 'VALUES (19999), (19998), (19997)' ],
	[ "SELECT id FROM latest WHERE $good LIMIT 3", 'VALUES (20000), (19997), (19996)' ],
	[ 'SELECT row_number() OVER (), score, (SELECT count(*) FROM orders WHERE customer = c.id) FROM (TABLE best LIMIT 3) c', 'VALUES (1, 999, 20), (2, 998, 20), (3, 997, 20)' ],
	(map { [ "SELECT ARRAY(SELECT $total FROM $_)", q{SELECT '{910,870,NULL,970}'} ] }
		'unnest(ARRAY[9, 3, 5000, 7]) c', '(VALUES (9), (3), (5000), (7)) v (c)', '(SELECT unnest(ARRAY[9, 3, 5000, 7]) AS c) s'),
	(map { [ "SELECT id FROM $_ s WHERE $in_lake LIMIT 50", "SELECT id FROM h WHERE $in_lake ORDER BY id DESC LIMIT 50" ] }
		'inlined()', 'opaque()', '(SELECT * FROM orders ORDER BY -id)', '(TABLE latest OFFSET 0)', '(TABLE h ORDER BY id DESC)',
		'((SELECT * FROM latest WHERE id > 19950) UNION ALL (SELECT * FROM latest WHERE id <= 19950))'),
	[ "SELECT id FROM (TABLE orders ORDER BY id) s WHERE $good LIMIT 50", "SELECT id FROM h WHERE $good ORDER BY id LIMIT 50" ],
	[ 'SELECT o.id FROM customers c JOIN latest o ON c.id = customer LIMIT 3', 'VALUES (20000), (19999), (19998)' ],
	[ 'SELECT v.id FROM orders o JOIN latest v USING (id) WHERE v.amount > 3 LIMIT 2', 'VALUES (20000), (19999)' ],
	[ 'SELECT v.id FROM latest v LEFT JOIN h unread USING (id) LIMIT 1', 'SELECT 20000' ],
	[ "SELECT s.id FROM (TABLE h ORDER BY id DESC) s $extended LIMIT 90", "SELECT s.id FROM h s $extended ORDER BY 1 DESC LIMIT 90" ],
	[ 'SELECT s.id FROM (TABLE h ORDER BY id DESC) s LEFT JOIN orders o ON o.id = s.id AND o.id % 1 = 0 LIMIT 90', 'SELECT id FROM h ORDER BY 1 DESC LIMIT 90' ],
	[ 'SELECT score FROM best b LEFT JOIN orders ON customer = b.id AND amount < 3', 'SELECT score FROM customers b LEFT JOIN h ON customer = b.id AND amount < 3 ORDER BY 1 DESC' ],
	[ "SELECT id, n FROM latest, unnest(ARRAY[amount, -1, id]) n WHERE $good AND n NOT IN (SELECT id FROM customers WHERE id < 9) LIMIT 90",
		"SELECT id, n FROM h, unnest(ARRAY[amount, -1, id]) WITH ORDINALITY n WHERE $good AND n NOT BETWEEN 1 AND 8 ORDER BY id DESC, ordinality LIMIT 90" ],
	map {
		([ "SELECT customer, array_agg(id) FROM latest WHERE $_ GROUP BY 1 ORDER BY 1", "SELECT customer, array_agg(id ORDER BY id DESC) FROM h WHERE $_ GROUP BY 1 ORDER BY 1" ],
		[ "SELECT amount % 7, json_agg(id) FROM latest WHERE $_ GROUP BY 1 ORDER BY 1", "SELECT amount % 7, json_agg(id ORDER BY id DESC) FROM h WHERE $_ GROUP BY 1 ORDER BY 1" ],
		[ "SELECT DISTINCT ON (customer) amount FROM latest WHERE $_", "SELECT DISTINCT ON (customer) amount FROM h WHERE $_ ORDER BY customer, id DESC" ],
		[ "SELECT sum(n * id) FROM (SELECT id, row_number() OVER (PARTITION BY customer) AS n FROM latest WHERE $_) s",
			"SELECT sum(n * id) FROM (SELECT id, row_number() OVER (PARTITION BY customer ORDER BY id DESC) AS n FROM h WHERE $_) s" ])
	} 'true', $good);

my @sessions = (q{}, q{SET work_mem = '64kB'}, q{SET bifang.vector_aggregates = off; SET work_mem = '64kB'}, 'SET enable_hashjoin = off; SET enable_hashagg = off');
for my $case (@cases)
{
	my $expected = output_of($case->[1] =~ s/orders/h/grx);
	my @losing = grep { output_of("$_; $case->[0]") ne $expected } @sessions;

	is(join(', ', map { "after [$_]" } @losing), q{}, $case->[0]);
}

is(output_of("BEGIN; DELETE FROM orders WHERE id IN (SELECT id FROM latest WHERE $good LIMIT 1) RETURNING id; ROLLBACK"), 20_000, 'a DELETE takes the newest row');
is(scalar(() = output_of("EXPLAIN SELECT id FROM latest WHERE $good LIMIT 3") =~ /Sort\ Key/gx), 1, 'the sort above a join replaces that of the view');
unlike(output_of("EXPLAIN SELECT sum(id) FROM latest WHERE $good"), qr/Sort/x, 'an order that cannot show costs nothing');
unlike(output_of("EXPLAIN $indexed"), qr/Sort/x, 'the first rows of an index need no sort');
unlike(output_of("EXPLAIN SELECT * FROM $_ $extended LIMIT 3"), qr/Sort/x, "nor do those of a join with $_") for '(TABLE h ORDER BY id DESC) s', 'generate_series(1, 1000) s (customer)';
done_testing();
