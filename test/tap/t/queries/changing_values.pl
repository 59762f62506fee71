# A scan skips rows by the values of its conditions. If a value changes while the scan runs, the remaining rows are those of a heap's sequential scan.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('changing_values', fsync => 'off', jit => 'off', timezone => 'UTC', synchronize_seqscans => 'off', max_parallel_workers_per_gather => 0);
my $files = $node->basedir;

sub output_of { my ($sql) = @_; my (undef, $out, $err) = $node->psql('postgres', "BEGIN; SET app.n = 5; $sql"); return $out . $err =~ s/\A.*(?=ERROR)//rsx; }

sub like_the_heap
{
	my ($sql, @tables) = @_;
	my $expected = output_of($sql =~ s/@/h/grx);

	unlike($expected, qr/ERROR|\A\z/x, 'the heap has an answer') if $expected =~ /ERROR|\A\z/x;
	is(output_of($sql =~ s/@/$_/grx), $expected, "$_: $sql" =~ s/\n/ /grx) for @tables ? @tables : 'l';
	return;
}

# Gives two rows before the change, two after it, and a digest of the others in their order.
sub fetched_around
{
	my ($condition, $change, $moved) = @_;
	return "DECLARE c CURSOR FOR SELECT id FROM @ WHERE $condition; MOVE " . ($moved // 1) . " c; FETCH 2 c; $change; FETCH 2 c; SELECT rest_of('c')";
}

$node->safe_psql('postgres', <<"SQL");
CREATE TABLE h AS SELECT g AS id, g % 100 AS k, timestamptz '2026-01-01' + g * interval '1 min' AS ts, 'r' || g % 3 AS owner, jsonb_build_object('k', g % 100) AS doc FROM generate_series(1, 30000) g;
CREATE TABLE l (LIKE h) USING bifang;
INSERT INTO l TABLE h; SELECT bifang.flush('l');
CREATE TABLE unflushed (LIKE h) USING bifang;
INSERT INTO unflushed TABLE h;
CREATE TABLE tiers (LIKE h, PRIMARY KEY (id)) USING bifang;
INSERT INTO tiers SELECT * FROM h WHERE id <= 10000; SELECT bifang.flush('tiers');
INSERT INTO tiers SELECT * FROM h WHERE id > 10000 AND id <= 20000; SELECT bifang.flush('tiers');
INSERT INTO tiers SELECT * FROM h WHERE id > 20000;
CREATE TABLE parent (LIKE h) PARTITION BY RANGE (id);
CREATE TABLE older PARTITION OF parent FOR VALUES FROM (1) TO (15000) USING bifang;
CREATE TABLE newer PARTITION OF parent DEFAULT USING bifang;
INSERT INTO parent TABLE h; SELECT bifang.flush('older');
COPY h TO '$files/h.csv' (FORMAT csv, HEADER);
COPY h TO '$files/h.parquet' (FORMAT parquet);
ANALYZE h, l;
CREATE FUNCTION app_n() RETURNS int STABLE LANGUAGE plpgsql AS \$\$ BEGIN RETURN current_setting('app.n'); END \$\$;
CREATE FUNCTION app_list() RETURNS int[] STABLE LANGUAGE plpgsql AS \$\$ DECLARE a int[] = '{99}'; BEGIN a[2] = app_n(); RETURN a; END \$\$;
CREATE FUNCTION noted(n int) RETURNS bool LANGUAGE plpgsql AS \$\$ BEGIN RETURN set_config('app.n', n::text, true) IS NOT NULL; END \$\$;
CREATE FUNCTION rest_of(c refcursor) RETURNS text LANGUAGE plpgsql AS \$\$
DECLARE id int; n int = 0; digest int = 0;
BEGIN LOOP FETCH c INTO id; EXIT WHEN NOT found; n = n + 1; digest = hashint4(digest # id); END LOOP; RETURN n || ' rows, ' || digest; END \$\$;
SQL
my $columns = '(id int, k int, ts timestamptz, owner text, doc jsonb)';
$node->safe_psql('postgres', <<"SQL");
CREATE FOREIGN TABLE parquet $columns SERVER lake OPTIONS (format 'parquet', location '$files/h.parquet');
CREATE FOREIGN TABLE csv $columns SERVER lake OPTIONS (format 'csv', location '$files/h.csv');
SQL

my $n = q{current_setting('app.n')::int};
my $lima = q{SET timezone = 'America/Lima'};
my @tables = qw(l unflushed tiers parent parquet);

note('a setting changes between two fetches');
is(output_of("DECLARE c CURSOR FOR SELECT id, k FROM l WHERE k = $n; FETCH 1 c; SET app.n = 7; FETCH 2 c"), "5|5\n7|7\n107|7", 'the rows after the change have the new value');
like_the_heap(fetched_around("k = $n", 'SET app.n = 7', $_), @tables) for 0, 97, 150, 297;
like_the_heap(fetched_around($_, 'SET app.n = 7'), qw(l tiers)) for 'k = app_n()', "k IN ($n, 50)", 'k = ANY (app_list())', "k = $n OR id = 29999", "k <> $n AND id < 300",
	"$n = 7 OR id < 9", "id > 12000 AND k = $n", "(doc ->> 'k')::int = $n", "k + 0 = $n AND id % 2 = 1", "k = (SELECT $n)", "owner = 'r' || $n % 3";
like_the_heap(fetched_around("id BETWEEN $n * 2500 AND $n * 2500 + 9", "SET app.n = $_"), qw(l unflushed tiers parquet)) for 1, 7, 11;
like_the_heap(fetched_around("id IN ($n, $n + 1, $n + 2, $n + 3, $n + 25000)", 'SET app.n = 7', $_), 'tiers') for 0, 3;
like_the_heap("SELECT count(*), sum(id), bool_and(id <> $_ OR noted(7)) FROM @ WHERE id IN (5, 6, 15005, 15006, 25005, 25006, $n + 50000)", 'tiers') for 5, 6, 15005, 25005;
like_the_heap(fetched_around("k = $n", 'SET app.n = 7; FETCH 2 c; SET app.n = 5'));
like_the_heap(fetched_around("k = $n", q{SET app.n = 'none'}) =~ s/;\ FETCH\ 2\ c;\ SELECT.*//rx);
like(output_of(fetched_around("k = $n", q{SET app.n = 'none'}) =~ s/@/l/grx), qr/ERROR.*invalid\ input/x, 'a value that fails now raises its error');
like_the_heap("DECLARE c CURSOR FOR SELECT id FROM @ WHERE id < 6 AND k = app_n(); FETCH 1 c; SET app.n = $_; FETCH 2 c; SELECT 1") for q{''}, 7;
like(output_of(fetched_around('k = app_n()', q{SET app.n = ''}) =~ s/@/l/grx), qr/ERROR.*invalid\ input/x, 'so does a function of the user');
like_the_heap('DELETE FROM @ WHERE id % 7 = 0; ' . fetched_around("k = $n", 'DELETE FROM @ WHERE id < 500; SET app.n = 7'), qw(l tiers));
like_the_heap('SET bifang.thread_rows_min = 1000; ' . fetched_around($_, 'SET app.n = 7', 2), qw(l unflushed parquet)) for "k = $n", "id IN ($n, $n + 1, $n + 9000, $n + 9001, $n + 15000, $n + 25000) AND k >= 0";

my $sampled = 'DECLARE c CURSOR FOR SELECT id FROM parent TABLESAMPLE BERNOULLI (50) REPEATABLE (1) WHERE %s; MOVE 40 c; SET app.n = 7; SELECT rest_of(\'c\')';
is(output_of(sprintf($sampled, "k = $n")), output_of(sprintf($sampled, "k + 0 * random() = $n")), 'a sample stays the same');

note('the time zone');
like_the_heap(fetched_around($_, $lima), qw(l tiers)) for q{ts::date = '2026-01-02'}, q{ts < date '2026-01-02'}, q{ts <= timestamp '2026-01-01 03:00'}, q{ts < ANY ('{2026-01-02}'::date[])},
	q{date_trunc('day', ts) = '2026-01-02 00:00+00'}, q{ts < current_date - (current_date - '2026-01-02')}, 'extract(hour FROM ts) = 0', q{ts::text LIKE '% 00:0%'};
like_the_heap(fetched_around(q{ts::text LIKE '2026-01-__ 00%' OR ts::text LIKE '01.01.%'}, 'SET datestyle = German'));

note('the role and the time of the statement');
$node->safe_psql('postgres', <<'SQL');
CREATE ROLE r1; CREATE ROLE r2; GRANT SELECT ON h, parent TO r1, r2;
ALTER TABLE h ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON h USING (owner = current_user);
ALTER TABLE parent ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON parent USING (owner = current_user);
SQL
like_the_heap('SET ROLE r1; ' . fetched_around('true', 'SET ROLE r2'), 'parent');
like_the_heap(fetched_around(q{k = (statement_timestamp() > now() + interval '1 s')::int}, 'SELECT pg_sleep(1)'));

like_the_heap(q{DECLARE c CURSOR FOR SELECT (SELECT count(*) FROM @ b WHERE b.k = a.k AND (b.id < 900 OR statement_timestamp() > now() + interval '1 s')) FROM @ a; FETCH 2 c; SELECT pg_sleep(1); FETCH 2 c});

note('kinds of cursors');
like_the_heap("DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT id FROM @ WHERE k = $n; FETCH 2 c; SET app.n = 7; COMMIT; SET app.n = 9; FETCH 2 c; SELECT rest_of('c')");
like_the_heap("DECLARE c SCROLL CURSOR FOR SELECT id FROM @ WHERE k = $n; FETCH 2 c; SET app.n = 7; FETCH 3 c; FETCH BACKWARD 1 c; SELECT rest_of('c')");
like_the_heap("DECLARE c CURSOR FOR SELECT id FROM generate_series(0, 2) g, LATERAL (SELECT id FROM @ WHERE k = $n AND id > g OFFSET 0) s; MOVE $_ c; SET app.n = 7; FETCH 2 c; SELECT rest_of('c')", qw(l tiers))
	for 150, 450;
like_the_heap("DECLARE c CURSOR FOR SELECT id FROM @ WHERE id > $n * 100 ORDER BY id; FETCH 2 c; SET app.n = 7; FETCH 2 c; SELECT rest_of('c')");
like_the_heap("DECLARE c CURSOR FOR SELECT count(*)::int FROM @ WHERE k <= $n GROUP BY owner ORDER BY owner; FETCH 1 c; SET app.n = 7; FETCH 2 c");
like_the_heap(<<"SQL");
DO \$\$ DECLARE r record; ids text = ''; BEGIN
FOR r IN SELECT id FROM @ WHERE k = $n LOOP ids = ids || r.id; PERFORM noted(r.id / 100 % 50); END LOOP; PERFORM set_config('app.ids', md5(ids), true);
END \$\$; SHOW app.ids
SQL
like_the_heap("SET bifang.enable_run_constants = off; CREATE FUNCTION lazy() RETURNS SETOF int STABLE LANGUAGE sql AS \$\$SELECT id FROM @ WHERE k = $n\$\$; SELECT sum(id), count(*) FILTER (WHERE noted(id % 97 + 1)) FROM (SELECT lazy() AS id) s");

note('the statement changes the setting itself');
my $next = q{set_config('app.n', ((k + 3) % 100)::text, true)};
like_the_heap("SELECT count(*), sum(id), max(s) FROM (SELECT id, $_ AS s FROM @ WHERE k = $n OFFSET 0) s", @tables) for $next, 'noted((k + 3) % 100)::text';
like_the_heap("SELECT count(*), sum(id) FROM @ WHERE $_") for "k = $n AND noted((k + 3) % 100)", "set_config('app.n', (id / 7 % 2 + 90)::text, true) <> '' AND k = $n";
like_the_heap(q{SELECT id, noted(NULL) FROM @ WHERE id < 6 AND k = app_n()});
like_the_heap(q{SELECT count(*), max(s) FROM (SELECT set_config('timezone', 'America/Lima', true) AS s FROM @ WHERE ts::date = '2026-01-02' OFFSET 0) s});
$node->safe_psql('postgres', <<'SQL');
CREATE FUNCTION note_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM noted((coalesce(new.k, old.k) + 3) % 100); RETURN coalesce(new, old); END $$;
CREATE TABLE target (id int PRIMARY KEY, k int, s text);
SQL
my $trigger = 'CREATE TRIGGER t BEFORE %s FOR EACH ROW EXECUTE FUNCTION note_row();';
my $stored = 'SELECT count(*), sum(id), count(s) FROM target';
like_the_heap(sprintf($trigger, 'INSERT ON target') . "INSERT INTO target SELECT id, k FROM @ WHERE $_; $stored", qw(l tiers)) for "k = $n", "k >= $n ORDER BY id";
like_the_heap("INSERT INTO target VALUES (105, 5); INSERT INTO target SELECT id, k FROM @ WHERE k = $n ON CONFLICT (id) DO UPDATE SET s = noted(7); $stored");
like_the_heap("SET enable_hashjoin = off; SET enable_mergejoin = off; MERGE INTO target t USING (SELECT * FROM @ WHERE k = $n) s ON t.id = s.id WHEN NOT MATCHED THEN INSERT VALUES (id, k, noted(7)); $stored");
my $changed = q{SELECT count(*), sum(id), sum(id) FILTER (WHERE owner NOT LIKE 'r_') FROM @};
like_the_heap("$_; $changed", qw(l tiers)) for "UPDATE @ SET owner = $next WHERE k = $n", "WITH d AS (DELETE FROM @ WHERE k = $n RETURNING $next) SELECT count(*) FROM d",
	"WITH d AS (DELETE FROM @ WHERE id > $n RETURNING noted(20000)) SELECT count(*) FROM d",
	sprintf($trigger, 'UPDATE ON @') . "UPDATE @ SET owner = 'x' WHERE k = $n", sprintf($trigger, 'DELETE ON @') . "DELETE FROM @ WHERE k >= $n - 5";

note('another node changes the setting of a node on vectors');
$node->safe_psql('postgres', <<'SQL');
CREATE FUNCTION moved() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN SET LOCAL timezone = 'America/Lima'; RETURN 0; END $$;
CREATE FUNCTION move_zone() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM moved(); RETURN NULL; END $$;
CREATE TABLE heap_sums (n bigint); CREATE TRIGGER t BEFORE INSERT ON heap_sums EXECUTE FUNCTION move_zone();
CREATE TABLE lake_sums (n bigint) USING bifang; CREATE TRIGGER t BEFORE INSERT ON lake_sums EXECUTE FUNCTION move_zone();
SQL
my $days = q{SELECT sum(id) FROM @ a JOIN @ b USING (id) WHERE a.ts::date < '2026-01-20'};
like(output_of("EXPLAIN $days" =~ s/@/l/grx), qr/Vector/x, 'the sum runs on vectors');
like_the_heap($_) for "SELECT moved() UNION ALL $days",
	(map { "INSERT INTO $_ $days; TABLE $_" } qw(heap_sums lake_sums)),
	"SELECT count(*) > 29000 FROM (SELECT id FROM @ JOIN generate_series(0, 99) g ON g = k WHERE k >= $n OFFSET 0) s, LATERAL (SELECT noted(s.id * 0) OFFSET 0) t WHERE t.noted";
my $sum = "SELECT sum(id) FROM @ WHERE k = $n";
like_the_heap($_) for "$sum UNION ALL SELECT noted(7)::int UNION ALL $sum", "SELECT * FROM (SELECT noted(7) OFFSET 0) m LEFT JOIN ($sum) d ON true",
	q{SELECT count(*) FROM @ WHERE ts::date = '2026-01-02' AND (id <> 1500 OR moved() = 0)};
for my $query ("$days UNION ALL SELECT moved() UNION ALL $days", "SELECT * FROM (SELECT moved() OFFSET 0) m LEFT JOIN ($days) d ON true", q{SELECT count(*) FROM @ JOIN moved() m ON k = m WHERE ts::date > '2026-01-02'})
{
	like(output_of($query =~ s/@/l/grx), qr/ERROR.*changed\ setting\ "TimeZone".*HINT/sx, "refused: $query");
	like_the_heap("SET bifang.vector_aggregates = off; $query");
}

note('a scan that cannot find its row again');
like(output_of(s/@/l/grx), qr/ERROR.*changed\ during\ the\ scan.*HINT/sx, "refused: $_")
	for fetched_around("k = $n", 'SET app.n = 7') =~ s/@/csv/rx, fetched_around(q{ts > date '2026-01-02' ORDER BY id}, $lima);
like_the_heap(fetched_around($_, "$lima; SET app.other = 1; SET app.n = 7; SET app.n = 5"), 'csv') for "k = $n", 'k = ANY (app_list())', q{ts < now() + interval '1 hour'};
like_the_heap($_, 'csv') for fetched_around("k = (SELECT $n)", 'SET app.n = 7'), "DECLARE c CURSOR FOR SELECT id FROM @ WHERE k = $n ORDER BY -id; FETCH 1 c; SET app.n = 7; FETCH 2 c",
	"DECLARE c CURSOR FOR SELECT id FROM @ WHERE k = $n; MOVE ALL c; SET app.n = 7; FETCH 2 c; SELECT 1";
my $recent = q{ts > statement_timestamp() - interval '100 years'};
like_the_heap(fetched_around($_, 'SELECT 1'), 'csv') for $recent, "k = $n AND $recent", q{k + 0 = (statement_timestamp() > now() + interval '1 day')::int};
like_the_heap(fetched_around(q{k = (statement_timestamp() > now() + interval '1 s')::int}, 'SELECT pg_sleep(1)'), 'csv');

note('a scan whose values stay goes on skipping rows');
my $explained = q{LOAD 'auto_explain'; SET auto_explain.log_min_duration = 0; SET auto_explain.log_analyze = on; SET auto_explain.log_level = notice;};
for my $statement ((map { fetched_around($_, 'SET app.other = 1') . '; CLOSE c' } "k = $n", 'k = ANY (app_list())', q{ts < now() + interval '1 day' AND ts::date = '2026-01-02'}),
	fetched_around("k = $n", $lima) . '; CLOSE c', sprintf($trigger, 'INSERT ON target') . 'INSERT INTO target SELECT id, k FROM @ WHERE k = 2 + app_n() * 0')
{
	my ($scan) = output_of($explained . $statement =~ s/@/l/grx) =~ /(Foreign\ Scan\ on\ l\ .*)/sx;

	unlike($scan // 'ERROR', qr/ERROR|Removed\ by\ Filter:\ \d{3}/x, $statement);
}
my ($csv_scan) = output_of($explained . fetched_around("k = $n AND $recent", 'SELECT 1') =~ s/@/csv/rx . '; CLOSE c') =~ /(Foreign\ Scan\ on\ csv\ .*)/sx;
unlike($csv_scan // 'ERROR', qr/ERROR|Removed\ by\ Filter:\ \d{3}/x, 'so does a cursor on a CSV file');

note('a function with the default label that sets nothing');
$node->safe_psql('postgres', <<'SQL');
CREATE FUNCTION ok(n int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN n > 0; END $$;
CREATE FUNCTION tenants() RETURNS SETOF int ROWS 5 LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT generate_series(1, 5); END $$;
SQL
unlike(output_of("EXPLAIN ANALYZE SELECT count(*) FROM l WHERE $_"), qr/ERROR|Removed\ by\ Filter:\ \d{4}/x, "skips rows: $_")
	for 'ok(id) AND k = app_n()', q{ts < now() - (now() - '2026-01-01 05:00') AND ok(id) AND k = app_n()};
my $lately = q{ts > now() - interval '100 years'};
my $sums = "SELECT k, sum(id) FROM @ WHERE $lately GROUP BY k";
for my $query ((map { "SELECT count(*) FROM @ b JOIN $_ ON b.k = g WHERE b.$lately" } 'tenants() g', '(SELECT g FROM generate_series(1, 5) g WHERE ok(g)) s', '(SELECT id AS g FROM @ WHERE id < 6 AND ok(id)) s'),
	"SELECT * FROM ($sums) s JOIN tenants() g ON k = g ORDER BY 1", "$sums UNION ALL SELECT g, 0 FROM tenants() g ORDER BY 1, 2",
	"SELECT * FROM (SELECT k, max(format('%s', id)) FROM @ GROUP BY k) s JOIN tenants() g ON k = g ORDER BY 1")
{
	like(output_of("EXPLAIN $query" =~ s/@/l/grx), qr/\A(?!.*setting\ can\ change).*Vector/sx, "on vectors: $query");
	like_the_heap($query);
}
done_testing();
