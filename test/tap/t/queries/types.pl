# Types that a lake stores as texts, and arrays, as keys and in conditions on vectors against a heap twin. Also set-returning
# functions and random().
use strict;
use warnings;
use Test::More;
use Twin;

my $types = <<'END';
CREATE TYPE mood AS ENUM ('sad', 'glad');
ALTER TYPE mood ADD VALUE 'calm' BEFORE 'glad';
ALTER TYPE mood ADD VALUE 'numb' BEFORE 'sad';
CREATE DOMAIN port AS inet CHECK (family(VALUE) > 0);
END
twin('types', <<'END', before => $types);
SELECT g AS id, nullif(g % 7 - 2, 4) AS n, (ARRAY['sad', 'glad', 'calm', 'numb', NULL]::mood[])[r % 5 + 1] AS m,
	CASE r % 8 WHEN 0 THEN NULL WHEN 1 THEN set_masklen('2001:db8::'::inet + r % 50 * 4099, r / 8 % 129) WHEN 2 THEN '::ffff:10.0.0.0'::inet + r % 9
		WHEN 3 THEN set_masklen('10.0.0.0'::inet + r % 70000, r / 8 % 33) ELSE '0.0.0.0'::inet + r % 300 * 14316557::int8 END AS ip,
	set_masklen('10.0.0.0'::inet + r % 70000, 8 + r % 25)::cidr AS net, ('10.0.0.0'::inet + r % 20)::port AS gate,
	nullif('08:00:2b:01:a0:' || to_hex(16 + r % 200), '08:00:2b:01:a0:11')::macaddr AS mac,
	CASE WHEN r % 9 > 0 THEN make_interval((r % 3 - 1) * (r % 4 / 3), r / 3 % 3 * 6 - 6, 0, r / 9 % 3 * 30 - 30, r / 27 % 3 * 24 - 24, 0, r / 81 % 3 * 0.25) END AS span,
	CASE WHEN r % 9 > 0 THEN int4range(nullif(r % 5, 0), r % 5 + r / 5 % 3) END AS part, numrange(0, round(r % 3, r % 2)) AS share,
	(r % 9 / 4.0)::money AS cash, ('10:00+0' || r % 3)::timetz + r / 3 % 3 * interval '1 h' AS noon, left('ab ', r % 4)::char(3) AS code,
	CASE WHEN r % 11 > 0 THEN (ARRAY['a', nullif('tag ' || r % 4, 'tag 3'), '', 'ü' || r % 2])[r / 4 % 2 + 1:r / 8 % 5] END AS tags,
	CASE WHEN r % 13 > 0 THEN (ARRAY[r % 3, nullif(r / 3 % 4, 0), -7])[:r / 12 % 4] END AS ints,
	ARRAY[md5((r % 3)::text)::uuid, nullif(md5((r / 3 % 3)::text), md5('0'))::uuid] AS ids, ARRAY[r % 2 * -0.0::float8, 1.5] AS floats,
	ARRAY[round(r % 2, r / 2 % 2)] AS amounts, nullif(left('/a//bü/c', r % 9), '/a') AS path, (r % 2001 - 1000) / 900::float8 AS f,
	(ARRAY['{}', '{"b": 1, "aa": {"x": 1}, "a": 2}', '{"\n\"": 1, "ü": [1]}', NULL])[r % 4 + 1]::jsonb AS doc
FROM generate_series(1, 2000) g, abs(hashint4(g)) r
END

# The executor runs no node above the scan.
my $whole = '^(?!.*(?<!Vector )(Aggregate|Sort|Join|Loop|ProjectSet)  \(cost).*Vector';
my @keys = qw(m ip net gate mac span part cash noon code tags ints ids);

for my $settings (q{}, 'SET bifang.enable_parse_once = off;', 'SET IntervalStyle = sql_standard;')
{
	same("values as keys; $settings", $settings, @keys, qw(share floats amounts));
}
same_rows('groups', q{}, $whole, map { "SELECT count(*), sum(s * s) FROM (SELECT sum(id) s FROM @@ GROUP BY $_) x" } @keys);
same_rows('distinct counts', q{}, $whole, map { "SELECT count(DISTINCT $_), count(DISTINCT ($_, n)) FROM @@" } @keys);
same_rows('joins', 'SET enable_nestloop = off;', $whole,
	map { "SELECT count(*), sum(a.id) FROM @@ a JOIN heap b USING ($_) WHERE b.id < 200" } grep { !/span|cash/x } @keys);
same_rows('orders', 'RESET enable_sort;', $whole, map { ("SELECT id FROM @@ ORDER BY $_, id", "SELECT $_, count(*) FROM @@ GROUP BY 1 ORDER BY 1 DESC LIMIT 9",
	"SELECT sum(id * k) FROM (SELECT id, rank() OVER (ORDER BY $_) k FROM @@) x", "SELECT string_agg(id::text, '' ORDER BY $_, id) FROM @@") } qw(m ip net mac));
same_rows('other orders and extremes', q{}, q{.}, 'SELECT min(ip), max(ip), min(net), min(m), max(m), min(tags), max(cash), max(noon) FROM @@',
	map { ("SELECT id FROM @@ ORDER BY $_, id", "SELECT mode() WITHIN GROUP (ORDER BY $_), percentile_disc(0.3) WITHIN GROUP (ORDER BY $_) FROM @@") }
		qw(m ip net mac part cash noon tags ints));
same_rows('an array that has lost its NULLs equals one that had none', q{}, $whole,
	'SELECT count(*) FROM @@ a JOIN (SELECT array_remove(ints, NULL) || ints[9:] AS x FROM heap UNION ALL SELECT ints[:1] FROM heap OFFSET 0) b ON a.ints = b.x');

computed('addresses', q{}, q{ip = '10.0.0.0/8'}, 'ip < net', 'ip >= net', 'ip << net', 'net <<= ip', q{ip >> '10.0.3.4'}, q{'2001:db8::/126' >>= ip}, 'ip && net',
	'family(ip)', 'masklen(ip)', 'network(ip)', 'ip::cidr', 'set_masklen(ip, 24)', q{ip IN ('::ffff:10.0.0.1', '0.0.0.0', '1.2.3.4', '0.218.116.13')},
	q{mac > '08:00:2b:01:a0:80'}, q{span > '1 day'});
same('masks that are out of range', q{}, 'set_masklen(ip, n)', 'set_masklen(ip, 33)', 'set_masklen(net, 9)');
same('enums and ranges', q{}, q{m < 'calm'}, q{m >= 'sad'}, q{m = 'glad'}, q{m IN ('sad', 'numb', 'calm', 'glad')}, q{greatest(m, 'sad')}, q{part = '[1,2]'},
	q{share = '[0,1)'}, q{noon = '11:00+01'}, q{amounts = '{1}'}, q{floats = '{0,1.5}'}, q{code = 'a'});
computed('arrays', q{}, 'tags[1]', 'tags[n]', 'ints[n]', 'ids[2]', 'floats[n]', 'cardinality(tags)', 'array_length(ints, n)', q{'tag 1' = ANY (tags)},
	q{path <> ALL (tags)}, 'n = ANY (ints)', 'n::int8 <> ALL (ints)', q{tags @> '{a,""}'}, q{tags <@ '{a,"",ü1,NULL}'}, q{ints && '{1,NULL}'}, q{ints @> '{}'},
	'ints @> ints', q{ints = '{1,2}'}, q{md5('1')::uuid = ANY (ids)}, q{('[0:1]={5,6}'::int[])[n]}, q{('{{1,2},{3,4}}'::int[])[n]},
	q{array_length('{{1,2,3},{4,5,6}}'::int[], n)}, q{string_to_array(path, '/')}, q{string_to_array(path, '//')}, q{(string_to_array(path, 'ü'))[n]});
same('other uses of arrays', q{}, 'amounts[1]', 'tags[1:2]', '0 = ANY (floats)', '1 = ANY (amounts)', q{amounts @> '{1}'}, 'n < ANY (ints)', q{string_to_array(path, '')},
	q{string_to_array(path, NULL)});
computed('angles', q{}, 'atan2(f, n)', qw[sin(f) cos(f) tan(f) atan(f) radians(f) degrees(f) asin(f/2) acos(f/2)]);
same('angles that have no result', q{}, 'asin(f)', 'acos(f)', q{sin(f * 'Infinity')}, q{atan(f * 'NaN')}, 'degrees(f * 1e308)');

my @sets = ('generate_series(1, n)', 'generate_series(n, -3, -2)', 'generate_series(2147483645, 2147483643 + n, 2)', 'generate_series(n::int8, id % 3)',
	q{string_to_table(path, '/')}, q{string_to_table(path, '/', 'a')}, 'jsonb_object_keys(doc)', 'unnest(ids)');
same_rows('set-returning functions', q{}, 'Vector Unnest', map { (
	"SELECT x, k, count(*), sum(id) FROM @@, $_ WITH ORDINALITY s (x, k) GROUP BY 1, 2 ORDER BY 2, 4",
	"SELECT x, count(*), sum(id) FROM @@ LEFT JOIN $_ x ON true GROUP BY 1 ORDER BY 3, 2, 1",
	"SELECT x, sum(id) FROM (SELECT id, $_ x FROM @@) s GROUP BY 1 ORDER BY 2, 1") } @sets);
same_rows('keys of other values, and beside members', q{}, 'Vector Unnest', (map { "SELECT count(*) FROM @@, jsonb_object_keys(doc -> '$_') x" } qw(aa a ü)),
	q{SELECT x, doc ->> 'b', count(*) FROM @@, jsonb_object_keys(doc) x GROUP BY 1, 2 ORDER BY 1, 2});
same_rows('lists of VALUES', q{}, 'Vector Unnest',
	q{SELECT k, sum(x), min(x) FROM @@, LATERAL (VALUES ('n', n * 1.0), ('id', id / 3.0), (path, NULL)) v (k, x) WHERE x <> 1 OR k = '/' GROUP BY 1 ORDER BY 1});

my $eager = 'SET cpu_operator_cost = 0.5; SET bifang.thread_rows_min = 0;';
my $sample = q{SELECT string_agg(id::text, ',' ORDER BY id) FROM (SELECT id FROM lake ORDER BY random() LIMIT 20) x};
my @samples = map { sql("$eager SELECT FROM setseed($_); $sample") } 0.5, 0.5, 0.25;
like(sql("$eager EXPLAIN $sample"), qr/Vector\ Sort/x, 'a sample is drawn on vectors');
ok($samples[0] eq $samples[1] && $samples[0] ne $samples[2], 'setseed() repeats it, and another seed changes it');
is(sql("$eager SELECT count(DISTINCT a), bool_and(a >= 0 AND a < 1), abs(avg(a) - 0.5) < 0.05, abs(corr(a, b)) < 0.15, abs(corr(a, id)) < 0.15, bool_and(a = c)
	FROM (SELECT id, a, a AS c, b FROM (SELECT id, random() a, random() b FROM lake) x) y"), '2000|t|t|t|t|t', 'each call draws once for each row');
is(sql("$eager SET bifang.aggregate_cache = '1MB';
	SELECT count(DISTINCT rows_of('SELECT sum(id) FROM @@ WHERE random() < 0.5', 'lake')) > 3 FROM generate_series(1, 6)"), 't', 'no cache keeps a draw');

done_testing();
