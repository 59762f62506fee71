# Random queries whose subquery runs several times. The subquery is a stack of operators over the tables t and u, which have the
# columns id, k, v and s. Any expression of an operator can get a column of the outer query, and any can call the volatile function
# tick(). No query leaves open which rows it returns. The caller's srand() decides which queries are made.
package Correlated;

use strict;
use warnings;
use Exporter 'import';
use Queries 'pick';

our @EXPORT_OK = qw(correlated_query);

# Each operator reads the relation @ and gives the same four columns. A number in braces, such as {1}, is a place for the outer
# column, whose values are 1 to 3.
my %operators = (
	filter => [ 'SELECT id + {1}, k * {1}, v * {2}, s || {1} FROM @ WHERE id % 7 >= {1}', 'SELECT * FROM @ WHERE id > {1} * 40 AND s <> {1}::text',
		'SELECT * FROM @ WHERE {1} > 0 AND {2} <> 3', 'SELECT * FROM @ WHERE k = ANY (ARRAY[{1}, 7, 9]) OR id % 3 > 0',
		'SELECT id, CASE WHEN k > {2} THEN k ELSE {1} END, round(v, {2}), left(s, {3}) FROM @ OFFSET 0',
		'SELECT * FROM @ WHERE id > (SELECT max(id) / 9 FROM u WHERE k < {1} + 2 AND id < 300 * {2})' ],
	append => [ 'SELECT * FROM @ UNION ALL SELECT id, k + {1}, v, s FROM u WHERE id % 4 <> {1}', 'SELECT * FROM @ UNION ALL SELECT id, k, {1}, s FROM u WHERE {1} < 3',
		'SELECT * FROM @ UNION ALL SELECT * FROM parts WHERE id < {2} * 300', 'SELECT id, k, v, s FROM @ UNION SELECT id, k, v + {1} - 1, s FROM u' ],
	join => [ map({ ("SELECT a.id, b.k + {1}, a.v, b.s FROM @ $_ u b ON a.id * {1} = b.id + {2} AND a.k + {1} <> b.k",
					"SELECT b.id, a.k, b.v * {1}, a.s FROM u b $_ @ ON b.id - {1} = a.id + {2} AND b.k % 5 <> {3} WHERE coalesce(a.k, 0) <> {2}",
					"SELECT a.id, c.id, a.v, c.name FROM @ $_ names c ON a.k + {1} = c.id * {1}") } 'JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN'),
		'SELECT coalesce(a.id, b.id), a.k, b.v, a.s FROM @ FULL JOIN u b ON a.id + {1} = b.id * {2}',
		'SELECT a.id, b.k, a.v, b.s FROM @ JOIN (SELECT * FROM u WHERE id > {1} * 100) b ON a.v + {1} = b.v * {1} AND a.id % 9 = b.id % 9',
		'SELECT a.id, b.k, a.v, b.s FROM @ JOIN u b ON a.s || {1} = b.s || {1} AND b.id BETWEEN a.id - 9 * {1} AND a.id + 9 * {2}',
		'SELECT a.id, c.id, a.v, a.s FROM @ JOIN names c ON a.k + {1} IS NOT DISTINCT FROM c.id + {1} AND a.id % 5 = c.id % 5' ],
	top_join => [ 'SELECT a.id, b.k + {1}, b.v, a.s FROM @ LEFT JOIN LATERAL (SELECT k, v FROM u WHERE k = a.k AND id <= a.id + {2} ORDER BY id DESC LIMIT 1) b ON b.k <> {3}',
		'SELECT a.id, a.k, b.v * {1}, a.s FROM @, LATERAL (SELECT max(v) v FROM u WHERE k = a.k + {1}) b' ],
	semi_join => [ map({ ("SELECT * FROM @ WHERE $_ (SELECT FROM (TABLE u OFFSET 0) b WHERE b.id * {1} = a.id + {1} AND b.k <> a.k + {2})",
					"SELECT * FROM @ WHERE id % 2 = 0 OR $_ (SELECT FROM u b WHERE b.id + {1} = a.id AND b.k > {2})") } 'EXISTS', 'NOT EXISTS'),
		map { "SELECT * FROM @ WHERE $_ (SELECT id * {2} FROM u WHERE k <> {1})" } 'id IN', 'id + {1} NOT IN', 'k > 9 OR id IN' ],
	aggregate => [ 'SELECT max(id + {1}), k % ({2} + 20), sum(v * {1}) FILTER (WHERE id % 4 <> {1}), min(s || {1}) FROM @ GROUP BY 2 HAVING count(*) > {1} - 1',
		'SELECT id / ({1} + 1), count(DISTINCT k + {1})::int, round(avg(v), {2}), max(s) FROM @ GROUP BY 1',
		'SELECT min(id), k, sum(DISTINCT v + {1}), left(string_agg(s, {1}::text ORDER BY s), 40) FROM @ GROUP BY k',
		'SELECT percentile_disc({1} / 4.0) WITHIN GROUP (ORDER BY id + {1}), k, mode() WITHIN GROUP (ORDER BY id % {2}), min(s) FROM @ GROUP BY k',
		'SELECT min(id) + grouping(k) * {1}, k, max(v * {1}), max(s) FROM @ GROUP BY ROLLUP (k, id % ({1} + 1))',
		'SELECT count(*)::int + {1}, min(k), max(v), min(s) FROM @', 'SELECT DISTINCT id / ({2} + 1), k % {3}, v * 0, left(s, {1}) FROM @' ],
	first_rows => ['SELECT DISTINCT ON (1) id / ({1} + 1), k, v, s FROM @ ORDER BY 1, k % {3}, k, v, s'],
	sort => [ 'SELECT * FROM @ ORDER BY id % ({2} + 5), id, k, v, s LIMIT {2} * 500 OFFSET {1}', 'SELECT * FROM @ ORDER BY id DESC, k, v, s LIMIT {3} * 5',
		'SELECT * FROM @ ORDER BY k * {1} % 7 FETCH FIRST ({1} * 400) ROWS WITH TIES' ],
	window => [
		'SELECT id, rank() OVER w::int + {1}, sum(v * {1}) FILTER (WHERE k <> {2}) OVER w, lag(s || {1}, 1, {2}::text) OVER w FROM @ WINDOW w AS (PARTITION BY k % ({1} + 3) ORDER BY id * {1}, k, v, s)',
		'SELECT id, ntile({2}) OVER w, sum(v) OVER (w ROWS {2} PRECEDING), lead(s, {1}) OVER w FROM @ WINDOW w AS (PARTITION BY k ORDER BY id, v, s)',
		map { "SELECT id, k, v, s FROM (SELECT *, $_ OVER (PARTITION BY k % ({1} + 6) ORDER BY id, k, v, s) AS place FROM @) w WHERE place <= {2} * 20" }
			'row_number()', 'rank()', 'dense_rank()', 'count(*)' ],
	set_operation => [ map { "SELECT * FROM @ $_ SELECT id * {1}, k, v, s FROM t WHERE id % 4 <> {1}" } 'EXCEPT', 'EXCEPT ALL', 'INTERSECT', 'INTERSECT ALL' ],
	cte => [ 'WITH c AS MATERIALIZED (SELECT id + {1} AS id, k, v, s FROM @) SELECT * FROM c WHERE k < {3} * 9 UNION ALL SELECT * FROM c WHERE id > {1} * 400',
		'SELECT a.id, c.k, a.v, c.s FROM @ JOIN shared c ON c.id * {1} = a.id + {1}' ],
	unnest => [ 'SELECT e, k, v, s FROM @, unnest(ARRAY[id, {1} - id]) e WHERE e <> {2}', 'SELECT unnest(ARRAY[id + {1}, k]), k + {1}, v, s FROM @' ]);

my $place = qr/\{(\d)\}/x;

sub operator { my @kinds = @_; return pick(@{ $operators{ pick(@kinds ? @kinds : (sort(keys %operators), ('join') x 3)) } }); }
sub on { my ($operator, $input) = @_; return '(' . ($operator =~ s/@/$input a (id, k, v, s)/rx) . ')'; }
sub with_constants { my ($sql) = @_; return $sql =~ s/$place/$1/grx; }

# One place alone shows a result that was kept although it depends on that place.
sub with_outer_column
{
	my ($sql) = @_;
	my $n = () = $sql =~ /$place/gx;
	my %chosen = map { int rand $n => 1 } 1 .. pick(1, 1, 1, 2, 4);
	my $at = 0;

	return $sql =~ s/$place/$chosen{ $at++ } ? 'o.p' : $1/gerx;
}

# Most totals leave some columns unused.
sub total_of
{
	my ($rows) = @_;
	my $total = pick(q{concat(count(*), ' ', sum(id::int8 * k), ' ', sum(v), ' ', sum(length(s)))}, 'sum(hashtext(concat(id, k, v + 0.00, s)))', 'count(*)', 'sum(id)',
		'sum(v)', 'concat(min(v + 0.00), max(k))', 'count(DISTINCT k)');

	return "SELECT ($total)::text FROM $rows z (id, k, v, s)";
}

# IN and EXISTS read as many rows as their plan needs, so they get no volatile function.
sub repeated
{
	my ($rows) = @_;
	my $outer = '(VALUES (1, 2), (2, 1), (3, 3), (4, 2)) o (n, p)';
	my $total = total_of($rows) . ' WHERE o.n > 0';
	my $plain = total_of($rows);
	# A plan may keep an input that has no outer column, whatever it calls.
	my $step = $plain . ($rows =~ /tick/x ? ' WHERE o.p > 0' : q{});

	return 'WITH shared AS MATERIALIZED (SELECT * FROM u) ' . pick("SELECT n, ($total) FROM $outer", "SELECT n, ($plain) FROM $outer",
		"SELECT n, x.* FROM $outer, LATERAL ($total) x", "SELECT n, x.* FROM $outer LEFT JOIN LATERAL ($plain) x ON true",
		"SELECT n, count(*), sum(id), sum(k) FROM $outer, LATERAL (SELECT * FROM $rows z (id, k) OFFSET 0) x GROUP BY n",
		$rows =~ /tick/x ? () : "SELECT n, n * 101 IN (SELECT id FROM $rows z (id, k) WHERE id IS NOT NULL), EXISTS (SELECT FROM $rows z (id, k) WHERE id % 97 = n) FROM $outer",
		"SELECT * FROM (WITH RECURSIVE o (p, x) AS (SELECT 1, '' UNION ALL SELECT p + 1, y.* FROM o, LATERAL ($step) y WHERE p < 4) TABLE o) r");
}

sub stacked
{
	my $rows = pick('t', 't', 't', 'parts');

	$rows = on(operator(), $rows) for 1 .. pick(1, 1, 2, 2, 3);
	return repeated(with_outer_column($rows));
}

# The calls do not depend on the plan: all rows that have them are read, and are read again in each run.
sub ticking
{
	my @columns = qw(id k v s);
	my $at = int rand @columns;

	$columns[$at] = pick(("tick($columns[$at])") x 4, "(SELECT tick($columns[$at]))", "coalesce($columns[$at], CASE WHEN (SELECT tick(1)) = 2 THEN $columns[$at] END)");
	my $rows = 'SELECT ' . join(', ', @columns) . ' FROM ' . pick('t', 't', 'parts', '(TABLE t UNION ALL TABLE u) b', 't JOIN names c (k) USING (k)');
	my @streams = ('SELECT * FROM @ WHERE id + k > 3', 'SELECT * FROM @ ORDER BY id DESC, k, v, s LIMIT 50', 'SELECT unnest(ARRAY[id, k]), k, v, s FROM @');
	my $above = pick('SELECT * FROM @', map { with_constants(operator(qw(aggregate first_rows sort window set_operation unnest))) } 1 .. 3);

	return pick(total_of(on($above, "($rows)")), total_of(on('SELECT a.* FROM @ LEFT JOIN u b ON a.id = b.id', "($rows)")),
		"SELECT count(*) FROM (WITH c AS MATERIALIZED ($rows) SELECT FROM c LIMIT 7) x",
		total_of('(SELECT id, e, v, s FROM t, LATERAL (SELECT e, tick(e) FROM unnest(ARRAY[id, k]) e) x)'),
		repeated(on(pick(@streams), "($rows)")), repeated(on($above, "($rows WHERE id > o.p)")));
}

# The planner relies on the order in which a sorted aggregate gives its grouping sets.
sub ordered_sets
{
	my $keys = pick('k', 'k, g', 'g, k', 'k, same', 'same, k, g');
	my $rows = pick('(SELECT *, id % 3 AS g, k + 0 AS same FROM t WHERE k > 0) a', '(SELECT t.*, t.id % 3 AS g, c.id AS same FROM t JOIN names c ON c.id = t.k) a');
	my $order = join ', ', map { $_ . pick(q{}, q{}, ' DESC NULLS LAST') } split /,\ /x, $keys;

	return "SELECT p, ARRAY(SELECT r::text FROM (SELECT $keys, count(DISTINCT id) FROM $rows WHERE " . pick('k = 3', 'k = p', 'g = 1', 'k < 9')
		. " GROUP BY ROLLUP ($keys) ORDER BY $order) r) FROM generate_series(1, 2) p";
}

# The extremes of numerics with several scales, which footers may know.
sub mixed_extremes
{
	my $columns = join ', ', map { pick(qw(min max count)) . '(' . pick(qw(v v k)) . ')' } 0 .. rand 5;

	return "SELECT p, x.* FROM generate_series(1, 2) p, LATERAL (SELECT $columns FROM (SELECT v, k FROM t UNION ALL SELECT id, k FROM u) b" . pick(q{}, ' HAVING p > 0') . ') x';
}

sub correlated_query
{
	my $kind = rand;

	return $kind < 0.82 ? stacked() : $kind < 0.94 ? ticking() : $kind < 0.98 ? ordered_sets() : mixed_extremes();
}

1;
