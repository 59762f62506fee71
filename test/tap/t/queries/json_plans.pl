# Members of JSON documents in the aggregate cache and in the plans of other statements. A struct that is read as jsonb has none.
use strict;
use warnings;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('json_plans', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'error', TimeZone => 'UTC');
my $session = open_session($node);

sub sql { my ($sql) = @_; return said($session, $sql); }
sub plan_of { my ($query) = @_; return sql('EXPLAIN (ANALYZE) ' . $query =~ s/TBL/events/grx); }
sub answered { my ($query) = @_; return (plan_of($query) =~ /files\ answered=(\d+)/x)[0] // 0; }
sub third { my ($query) = @_; answered($query) for 1, 2; return answered($query); }
sub digest { my ($query, $rel) = @_; return sql('SELECT count(*), sum(hashtext(q::text)) FROM (' . $query =~ s/TBL/$rel/grx . ') q'); }

sub agrees
{
	my ($query, $ours, $theirs) = @_;
	my $expected = digest($query, $theirs // 'heap');

	return is(join(q{ }, map { digest($query, $ours // 'events') } 1 .. 3), $expected =~ /^\d+\|/x ? "$expected $expected $expected" : 'rows', $query);
}

# Four files of 10,000 rows. One row of the third has no "n", and one of the fourth has it as a text.
sql(<<'END');
CREATE TABLE heap AS SELECT g AS id, jsonb_strip_nulls(jsonb_build_object('k', g % 3, 'tags', jsonb_build_array(g % 2, g % 5),
	'n', CASE g WHEN 25000 THEN NULL WHEN 35000 THEN '"7"' ELSE to_jsonb(g) END,
	'at', timestamptz '2026-03-28Z' + g * interval '5 s', 'local', timestamp '2026-03-28' + g * interval '5 s',
	'when', CASE WHEN g % 10000 = 5 THEN 'now' ELSE '2026-01-01' END)) AS doc FROM generate_series(0, 39999) g;
CREATE FOREIGN TABLE events (id int, doc jsonb) SERVER lake OPTIONS (partition_by 'truncate(10000, id)');
INSERT INTO events TABLE heap; SELECT bifang.flush('events'); ANALYZE events, heap
END

for my $query (q{SELECT date_trunc('hour', (doc ->> 'at')::timestamptz), count(*) FROM TBL GROUP BY 1},
	q{SELECT (doc ->> 'at')::date, max((doc ->> 'local')::timestamptz) FROM TBL GROUP BY 1},
	q{SELECT tag, count(*) FROM TBL, jsonb_array_elements_text(doc -> 'tags') tag GROUP BY 1},
	q{SELECT tag, count(*) FROM TBL, jsonb_array_elements_text(doc -> 'tags') tag WHERE tag <> '1' GROUP BY 1})
{
	for my $zone ('UTC', 'Europe/Berlin')
	{
		sql("SET TimeZone = '$zone'");
		is(third($query), 4, "the cache answers in $zone");
		agrees($query);
	}
}

my $latest = q{SELECT max((doc ->> 'when')::timestamptz) = now() FROM events};
is(join(q{}, map { sql($latest) } 1 .. 4), 'tttt', 'a member that says "now" is read each time');

my $window = q{SELECT doc ->> 'k', count(*) FROM TBL WHERE (doc ->> 'n')::int > %d GROUP BY 1};
is(join(q{ }, map { answered(sprintf $window, $_) } 101 .. 104), '0 0 1 1', 'a moving window on a member keeps the file whose rows all pass');
agrees(sprintf $window, $_) for 5, 105, 9999, 10_000, 24_000;

sql(q{PREPARE keyed (jsonb) AS SELECT count(*) FROM events WHERE doc @> $1});
sql(q{EXECUTE keyed ('{"k": 1}')}) for 1 .. 7;
like(plan_of(q{EXECUTE keyed ('{"n": 77}')}), qr/Members:\ doc[.]n\n/x, 'a prepared statement whose pattern is a parameter keeps its members');
like(plan_of(q{SELECT doc ->> 'k' FROM TBL UNION ALL SELECT doc ->> 'n' FROM TBL}), qr/Members:\ doc[.]k\n.*Members:\ doc[.]n\n/sx, 'so does a UNION ALL');
like(plan_of(q{SELECT id FROM TBL WHERE doc @> jsonb_build_object('n', 77)}), qr/Members:\ doc[.]n\n/x, '... and a pattern that is built of constants');

my $newest = q{SELECT * FROM TBL ORDER BY doc ->> 'at' DESC LIMIT 3};
like(plan_of($newest), qr/InitPlan.*Members\ from\ Columns:\ doc[.]at\n.*row\ groups=1\ /sx, 'the first documents are found by their member');
agrees($newest);
sql(q{PREPARE page (int) AS SELECT * FROM events ORDER BY doc ->> 'at' LIMIT $1});
like(plan_of('EXECUTE page (3)'), qr/InitPlan/x, '... also where the limit is a parameter');
unlike(plan_of($_), qr/InitPlan/x, '... but not for many rows, or for each row of another table')
	for 'EXECUTE page (300)', $newest =~ s/LIMIT\ 3/FETCH FIRST 3 ROWS WITH TIES/rx,
	q{SELECT * FROM generate_series(1, 2) g, LATERAL (SELECT doc FROM TBL WHERE id < g ORDER BY doc ->> 'at' LIMIT 1) q};

sql(q{CREATE TABLE bodies_heap AS SELECT g AS id, jsonb_build_object('n', g, 'body', repeat('x', g * 40)) AS doc FROM generate_series(1, 300) g;
	CREATE FOREIGN TABLE bodies (id int, doc jsonb) SERVER lake; INSERT INTO bodies TABLE bodies_heap; SELECT bifang.flush('bodies')});
my $by_size = q{SELECT * FROM TBL ORDER BY length(doc ->> 'body')};
agrees("$by_size $_", 'bodies', 'bodies_heap') for 'LIMIT 3', 'DESC LIMIT 3', 'DESC LIMIT 20 OFFSET 90';
like(plan_of("$by_size LIMIT 3" =~ s/TBL/bodies/rx), qr/Removed\ by\ Filter:\ 297/x, 'short members select the first documents');
unlike(plan_of("$by_size DESC LIMIT 3" =~ s/TBL/bodies/rx), qr/Removed\ by\ Filter/x, '... and long ones are not collected');
for my $list (q{'{5, 7}'}, q{'{5, NULL}'}, q{'{}'}, 'NULL')
{
	agrees("SELECT k, count(*) FROM (SELECT doc ->> 'k' FROM TBL WHERE ($_) IS NOT FALSE) q (k) GROUP BY 1")
		for "doc ->> 'n' = ANY ($list)", "id = ANY ($list)", "id > ALL ($list)", "(doc ->> 'n')::int < ANY ($list)";
}

sql(q{CREATE TABLE visits_heap AS SELECT timestamptz '2026-01-01Z' AS ts, ARRAY[timestamptz '2026-06-01Z'] AS times FROM generate_series(1, 20000);
	CREATE FOREIGN TABLE visits (ts timestamptz, times timestamptz[]) SERVER lake; INSERT INTO visits TABLE visits_heap; SELECT bifang.flush('visits')});
agrees("SELECT ts, count(*) FILTER (WHERE e > '2026-$_-01') FROM TBL, unnest(times) e GROUP BY 1", 'visits', 'visits_heap') for '05', '07';
agrees(q{SELECT count(*) FILTER (WHERE date '2026-01-01' + n::int > date '2026-01-02') FROM TBL, jsonb_array_elements(doc -> 'tags') WITH ORDINALITY e (e, n)});

sql(<<'END');
CREATE TYPE pair AS (a bigint, b bigint, s text, t text);
CREATE FOREIGN TABLE structs (doc pair) SERVER lake;
INSERT INTO structs SELECT (g % 10, g % 3, NULL, 'x' || g % 2)::pair FROM generate_series(1, 6000) g; SELECT bifang.flush('structs');
CREATE FOREIGN TABLE declared (doc jsonb) SERVER lake OPTIONS (table 'structs');
CREATE TABLE declared_heap AS SELECT to_jsonb(doc) AS doc FROM structs
END
agrees($_, 'declared', 'declared_heap')
	for q{SELECT sum((doc ->> 'a')::int) FROM TBL}, q{SELECT count(*) FROM TBL WHERE doc ->> 'b' = '1' AND doc ->> 's' IS NULL},
	q{SELECT doc ->> 't', jsonb_typeof(doc), count(doc ->> 's'), sum((doc ->> 'a')::int), sum((doc ->> 'b')::int) FROM TBL WHERE doc ? 'b' GROUP BY 1, 2};

done_testing();
