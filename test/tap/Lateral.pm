# Random LATERAL and correlated subqueries with ORDER BY and LIMIT, or with aggregates, that must run as top joins. All relations have the
# columns of the table t in t/queries/lateral.pl. No query leaves open which rows it returns. The caller's srand() decides which are made.
package Lateral;

use strict;
use warnings;
use Exporter 'import';

our @EXPORT_OK = qw(lateral_query lateral_change);

sub pick { my @choices = @_; return $choices[ rand @choices ]; }

my @outers = (
	'few', 'few', '(SELECT * FROM t WHERE id % 29 = 0)', '(SELECT * FROM few WHERE id = 7)', '(SELECT * FROM few WHERE id < 0)',
	'(SELECT a.id, b.k, a.j, b.s, b.n, a.ts, a.day, b.f FROM few a LEFT JOIN few b ON b.id = a.id + 9)',
	q{(SELECT g id, g::bigint k, g % 3 j, 's' || g s, g / 4.0 n, timestamp '2026-01-01' + g * interval '9 hours' ts, date '2026-01-01' + g AS day, g::float4 f
		FROM generate_series(-1, 44, 3) g)},
	q{(SELECT * FROM (VALUES (1, 3, 1, 's3', 1.5, timestamptz '2026-01-09', date '2026-01-05', float8 'NaN'), (2, NULL, 2, NULL, NULL, NULL, NULL, NULL),
		(3, 3, 0, 's4', 2.250, 'infinity', '-infinity', '-0')) v (id, k, j, s, n, ts, day, f))});
my @inners = (
	't', 't', 't', 'parts', 'seen', '(SELECT * FROM t WHERE j <> 1 UNION ALL SELECT * FROM few WHERE id < 0)',
	'(SELECT t.id, t.k, u.j, t.s, u.n, t.ts, u.day, t.f FROM t JOIN parts u ON u.id = t.id)', '(SELECT * FROM t ORDER BY k, ts DESC)');
my @equalities = (('i.k = o.k') x 4, 'o.k = i.k AND i.j = o.j', 'i.s = o.s', 'i.n = o.n', 'i.f = o.f', 'i.day = o.day', 'i.ts = o.day', 'i.k = o.k AND i.k = o.j',
	'i.k = coalesce(o.k, 5)');
my @bounded = ([qw(ts ts)], [qw(ts ts)], [qw(id id)], [qw(f f)], [qw(n n)], [qw(day day)], [qw(ts day)], [qw(day ts)], [qw(j k)]);
my @conditions = ((q{}) x 3, 'i.j <> 2', q{i.s LIKE 's1%'}, 'i.ts IS NOT NULL', 'i.id > 5000', 'o.j <> 1', 'i.n::float8 > 2 AND o.s IS NOT NULL', 'i.j IS DISTINCT FROM 2');

# Returns the WHERE clause, and the column that has a bound.
sub correlation
{
	my ($inner, $outer) = @{ pick(@bounded) };
	my $comparison = pick(qw(< <= > >=));
	my $bound = rand() < 0.4 ? q{} : pick("i.$inner $comparison o.$outer", "o.$outer $comparison i.$inner");
	$bound .= " AND i.$inner " . ($comparison =~ tr/<>/></r) . " o.$outer " . ($comparison =~ /</x ? '-' : '+') . ' 4'
		if $bound =~ /^i\.(id|f|n)\ /x && rand() < 0.4;
	my @parts = ($bound && rand() < 0.15 ? () : pick(@equalities), $bound, pick(@conditions));

	return (join(' AND ', grep {length} @parts), $bound && $inner);
}

# Returns the ORDER BY clause, and results that are the same for rows that tie. Equal floats may differ in their signs.
sub order
{
	my ($bounded) = @_;
	my @columns = ($bounded && rand() < 0.7 ? $bounded : pick(qw(ts f n s j day)), rand() < 0.3 ? pick(qw(j s f)) : ());
	my $keys = join ', ', map { "i.$_" . pick(q{}, ' DESC') . pick(q{}, q{}, ' NULLS FIRST', ' NULLS LAST') } @columns;

	return ($keys, $columns[0] eq 'f' ? 'abs(i.f)' : "i.$columns[0]") if rand() < 0.3;
	return ("$keys, i.id" . pick(q{}, ' DESC'), pick('i.id', 'i.s', 'i.n * 2', 'coalesce(i.j, -1)', 'i.ts < o.ts IS NULL', 'o.id', 'i.f', q{'found'::text}));
}

sub aggregate
{
	return pick('count(*)', 'count(i.j) + o.id', 'sum(i.n)', 'avg(i.j)', 'max(i.ts)', 'min(i.s)', 'min(i.n)', 'count(*) FILTER (WHERE i.j = 1)',
		'coalesce(max(i.id) - min(i.id), -1)', 'bool_or(i.f > 3)');
}

sub lateral_query
{
	my ($where, $bounded) = correlation();
	my ($order, $result) = order($bounded);
	my $from = 'FROM ' . pick(@inners) . " i WHERE $where";
	my $outer = pick(@outers) . ' o';
	my $offset = pick(q{}, q{}, q{}, ' OFFSET 1', ' OFFSET 4');
	my $first = rand() < 0.3 ? 'SELECT ' . aggregate() . " AS x $from" : "SELECT $result AS x $from ORDER BY $order LIMIT 1$offset";
	my $rows = rand() < 0.5 ? $first : "SELECT $result AS x $from ORDER BY $order LIMIT " . pick(2, 3, 40) . $offset;

	return pick(
		"SELECT o.id, ($first) FROM $outer",
		"SELECT o.id, CASE WHEN o.j = 1 THEN ($first) END FROM $outer",
		"SELECT o.id FROM $outer WHERE o.j = 0 OR ($first) IS NULL",
		"SELECT o.id, ARRAY(SELECT $result $from ORDER BY $order LIMIT 3$offset) FROM $outer",
		"SELECT o.j, count(($first)) FROM $outer GROUP BY 1",
		("SELECT o.id, o.s, r.x FROM $outer, LATERAL ($rows) r") x 2,
		("SELECT o.id, r.x FROM $outer LEFT JOIN LATERAL ($rows) r ON true") x 2,
		"SELECT o.id, r FROM $outer LEFT JOIN LATERAL ($rows) r ON length(r.x::text) % 3 <> o.j",
		"SELECT o.id, r.x FROM $outer CROSS JOIN LATERAL ($rows) r WHERE length(r.x::text) % 2 = 0",
		"SELECT o.id FROM $outer LEFT JOIN LATERAL ($rows) r ON true WHERE r.x IS NULL",
		"SELECT p.id, r.x FROM $outer JOIN LATERAL ($rows) r ON true RIGHT JOIN few p ON p.id = o.id",
		"SELECT o.id, r.x, ($first) FROM $outer, LATERAL ($rows) r, few p WHERE p.id = o.id AND p.j = 1");
}

# An UPDATE or DELETE of the table `changed`, whose subquery may read that table too.
sub lateral_change
{
	my ($where, $bounded) = correlation();
	my ($order, $result) = order($bounded);
	my $from = 'FROM ' . pick(@inners, 'changed') . " i WHERE $where";
	my $first = rand() < 0.4 ? 'SELECT ' . aggregate() . " AS x $from" : "SELECT $result AS x $from ORDER BY $order LIMIT 1";

	return pick(
		"UPDATE changed o SET s = ($first)::text",
		"UPDATE changed o SET s = ($first)::text, j = j + 1 WHERE ($first) IS NOT NULL AND o.id % 3 > 0",
		"UPDATE changed o SET s = ($first)::text || p.id FROM few p WHERE p.id = o.id",
		"UPDATE changed c SET s = r.x::text FROM few o LEFT JOIN LATERAL ($first) r ON true WHERE o.id = c.id",
		"DELETE FROM changed o WHERE length(($first)::text) % 2 = 0",
		"DELETE FROM changed c USING few o, LATERAL ($first) r WHERE o.id = c.id AND r.x IS NOT NULL");
}

1;
