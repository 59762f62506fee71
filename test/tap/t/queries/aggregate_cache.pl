# The aggregate cache: which files it answers, and generated queries between all kinds of changes against a heap twin. BIFANG_SEED chooses them.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('aggregate_cache', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'error', TimeZone => 'UTC',
	'bifang.thread_rows_min' => 20_000);
my ($session, $old) = map { open_session($node) } 1, 2;
my $next_id = 1;

sub sql { my ($sql) = @_; return said($session, $sql); }
sub both { my ($sql) = @_; return sql(join q{;}, map { $sql =~ s/@/$_/grx } qw(e h)); }
sub pick { my (@choices) = @_; return $choices[ rand @choices ]; }
sub answered { my ($query) = @_; return (sql('EXPLAIN (ANALYZE) ' . $query =~ s/@/e/grx) =~ /files\ answered=(\d+)/x)[0] // 0; }
sub third { my ($query) = @_; answered($query) for 1, 2; return answered($query); }

sub add_rows
{
	my ($n, $day) = @_;

	$next_id += $n;
	return both("INSERT INTO @ (id, ts, kind, shop, n, price, f) SELECT g, timestamptz '2026-01-01Z' + interval '$day days' + g % 1440 * interval '1 min', nullif('k' || g % 5, 'k0'), g % 20,
		nullif(g % 7, 3), g % 1000 / 8.0, g % 64 / 4.0 FROM generate_series($next_id - $n, $next_id - 1) g");
}

# Both answers, each of one statement.
sub answers
{
	my ($who, $query) = @_;

	return map { said($who, 'SELECT count(*), sum(hashtext(q::text)) FROM (' . $query =~ s/@/$_/grx . ') q') } qw(e h);
}

sub wrong { my ($who, $query) = @_; my ($ours, $theirs) = answers($who, $query); return $ours eq $theirs && $ours =~ /^\d+\|/x ? () : "$ours, not $theirs"; }
sub agrees { my ($query, $title) = @_; return is(join(q{}, map { wrong($session, $query) } 1 .. 3), q{}, $title); }

sub set_up
{
	sql(q{CREATE TABLE h (id int, ts timestamptz, kind text, shop int, n int, price numeric(8,3), f float8);
		CREATE FOREIGN TABLE e (id int, ts timestamptz, kind text, shop int, n int, price numeric(8,3), f float8) SERVER lake OPTIONS (partition_by 'day(ts)');
		SELECT bifang.set_property('e', 'format-version', '3'); CREATE TABLE shops AS SELECT g AS shop, 'r' || g % 3 AS region FROM generate_series(0, 18) g;
		CREATE VIEW my_e AS SELECT id, kind, n FROM e WHERE kind = current_user; CREATE VIEW my_h AS SELECT id, kind, n FROM h WHERE kind = current_user;
		CREATE ROLE k1; CREATE ROLE k2; GRANT SELECT ON ALL TABLES IN SCHEMA public TO PUBLIC});
	add_rows(10_000, $_) for 0 .. 5;
	return sql(q{SELECT bifang.flush('e'); ANALYZE e, h, shops});
}

# ---- what is kept

set_up();
my $panel = q{SELECT kind, date_trunc('hour', ts) = '2026-01-03', count(*), sum(price), max(n) FROM @ WHERE n <> 1 AND ts > %s GROUP BY 1, 2};
sub window { my ($from) = @_; return sprintf $panel, "'2026-01-02 $from'"; }

is(join(q{ }, map { answered(window("0$_:00")) } 1 .. 4), '0 0 4 4', 'from its third refresh on, a moving window reads only its edge');
agrees(window('05:00'), 'and is right');
both('DELETE FROM @ WHERE id = 35001');
is(answered(window('06:00')) . third(window('06:00')), '35', 'a delete costs its file');
sql(q{SET TimeZone = 'Asia/Kolkata'});
is(answered(window('12:00')), 0, 'another time zone has its own groups');
sql('RESET TimeZone; SET bifang.aggregate_cache = 0');
is(answered(window('06:00')), 0, '0 turns it off');
sql('RESET bifang.aggregate_cache');

# Days 1 and 2 lie before the first time, and days 5 and 6 after the second.
my $periods = q{SELECT count(*) FILTER (WHERE ts > %1$s + interval '1 day'), sum(CASE WHEN %1$s >= ts THEN n END), max(n) FILTER (WHERE ts::date = date(%1$s)) FROM @};
my $moving = sprintf $periods, q{(timestamptz '2026-01-03 09:00Z' + (now() - pg_postmaster_start_time()))};
is(third($moving), 4, 'a time in FILTER or CASE costs only the files that it cuts');
is(third("$moving JOIN shops USING (shop) GROUP BY region"), 4, 'also over a join');
agrees(sprintf($periods, "timestamptz '2026-01-0$_ 09:00Z'"), "and is right on day $_") for 1, 4, 2, 7;
sql(q{CREATE TABLE opened AS SELECT shop, timestamptz '2026-01-01Z' + shop * interval '8 hours' AS since FROM shops; ANALYZE opened});
for my $from ('@ JOIN (SELECT shop, since AS t FROM opened) o USING (shop)', q{(SELECT ts + interval '2 days' AS t, n FROM @ OFFSET 0) s})
{
	agrees("SELECT sum(n) FILTER (WHERE t > '2026-01-03 $_:00Z') FROM $from", "a time that is not the table's column, at $_") for '01', '23';
}
agrees(q{SELECT (SELECT count(*) FILTER (WHERE ts + g * (SELECT interval '1 day') > '2026-01-05Z') FROM @) FROM generate_series(1, 4) g}, 'parameters beside the column');
is(sql(q{SELECT count(*) FILTER (WHERE id < 0 AND ts > to_timestamp(1 / (extract(year FROM now()) * 0))) FROM e}), 0, 'a time that fails raises no error where no row needs it');

sql(q{CREATE TABLE visits_h AS SELECT date_trunc('day', ts) AS ts, shop FROM h; CREATE FOREIGN TABLE visits_e (ts timestamptz, shop int) SERVER lake;
	INSERT INTO visits_e TABLE visits_h; SELECT bifang.flush('visits_e'); ANALYZE visits_e});
both('CREATE VIEW seen_@ WITH (security_barrier) AS SELECT DISTINCT ts, shop FROM visits_@');
agrees("SELECT count(*) FROM seen_@ $_", "a condition from above a barrier: $_") for q{WHERE ts::date = '2026-01-02'}, q{WHERE ts::date = '2026-01-03'}, q{};

my $joined = 'SELECT region, count(*), sum(n) FROM @ JOIN shops USING (shop) GROUP BY 1';
is(third($joined), 6, 'a join with a heap table');
sql(q{UPDATE shops SET region = 'r9' WHERE shop = 4});
is(answered($joined), 0, 'depends on its rows');
agrees($joined, 'and is right');

sql(q{CREATE TABLE rate AS SELECT 1 AS r; CREATE FUNCTION rated(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN i * (SELECT r FROM rate); END'});
is(third("SELECT $_->[0] FROM @ $_->[1]"), 0, "not kept: $_->[2]") for
	[ 'sum(rated(n))', q{}, "a user's function" ], [ 'sum(n)', 'WHERE random() < 0.5', 'a volatile one' ], [ 'count(*)', q{WHERE ts::text::timestamptz > '2026-01-01'}, 'a text as a time, which may be "now"' ],
	[ 'id, count(*)', 'GROUP BY 1', 'as many groups as rows' ], [ 'count(DISTINCT shop)', q{}, 'distinct values' ];
is(third("SELECT $_, count(*) FROM @ GROUP BY 1"), 6, "kept: $_") for 'ts::date::text', q{concat(kind, '-', shop)}, '(ARRAY[n, shop])[2]';
is(third('SELECT concat(shop::regclass), count(*) FROM @ GROUP BY 1'), 0, 'not kept: a text from the catalog');
sql(q{SET plan_cache_mode = force_generic_plan; PREPARE p(int) AS SELECT sum(n + $1) - sum(n) = $1 * count(n) FROM e});
is(sql('EXECUTE p(1); EXECUTE p(1); EXECUTE p(1); EXECUTE p(2); RESET plan_cache_mode'), "t\nt\nt\nt", 'parameters');
sql(q{SET plan_cache_mode = force_generic_plan; SET bifang.enable_run_constants = off;
	PREPARE last(int) AS SELECT sum(n + 1), sum(n + 2), sum(n + 3), sum(n + $1) FROM e; PREPARE second(int) AS SELECT sum(n + 1), sum(n + $1), sum(n + 3), sum(n + 4) FROM e});
is(sql('EXECUTE last(4);' x 3 . 'EXECUTE second(2); RESET plan_cache_mode; RESET bifang.enable_run_constants'),
	sql('SELECT sum(n + 1), sum(n + 2), sum(n + 3), sum(n + 4) FROM h;' x 4), 'parameters among sums that differ by a constant');
my $many = 'SELECT id / 40, count(*), sum(n) FROM @ GROUP BY 1';
agrees("$many ORDER BY 1 LIMIT 5", 'a limit of the groups');
is(answered($many), 6, 'keeps all groups of the files');
agrees($many, 'and they are whole');
for my $role (qw(k1 k1 k1 k2))
{
	sql("SET ROLE $role");
	agrees('SELECT min(kind), sum(n) FROM my_@', "the rows of role $role");
}
sql('RESET ROLE');
for my $value (1, 2)
{
	both("ALTER TABLE @ ADD x int DEFAULT $value") if sql('BEGIN') eq q{};
	is(third('SELECT sum(x + n) FROM @'), 6, "a new column with the default $value");
	agrees('SELECT sum(x + n) FROM @', 'is right, also after a rollback');
	sql('ROLLBACK');
}

sql(q{CREATE FOREIGN TABLE floats (k int, f float8) SERVER lake OPTIONS (partition_by 'truncate(1, k)');
	INSERT INTO floats SELECT g % 3, 1e9 / g FROM generate_series(1, 630000) g; SELECT bifang.flush('floats'); INSERT INTO floats VALUES (0, 0.1)});
sub uncached { my ($query) = @_; return sql("SET bifang.aggregate_cache = 0; $query; RESET bifang.aggregate_cache"); }
sub as_uncached { my ($query) = @_; return join(q{ }, map { sql($query) eq uncached($query) } 1 .. 3) . q{ } . answered($query); }
is(as_uncached('SELECT sum(f), stddev(f) FROM floats'), '1 1 1 3', 'floats are added in the same way with and without it');
sql('SET bifang.threads = off');
is(as_uncached('SELECT sum(f), stddev(f) FROM floats JOIN shops ON shop = k'), '1 1 1 3', 'also over a join, unless threads leave the order open');
sql('RESET bifang.threads');

# One file of ten row groups, in five sections. The NULL keeps the fourth from fulfilling any window. Threads would end each row group a little early.
sql('SET max_parallel_maintenance_workers = 0');
sql(q{CREATE FOREIGN TABLE wide (t int, n int, f float8) SERVER lake; SELECT bifang.set_property('wide', 'write.parquet.row-group-limit', '100000');
	CREATE VIEW wide_twin AS SELECT nullif(g, 700000) AS t, g % 9 AS n, 1e9::float8 / g AS f FROM generate_series(1, 1000000) g WHERE g <> 900001;
	INSERT INTO wide SELECT * FROM wide_twin; INSERT INTO wide VALUES (900001, 1, 1); SELECT bifang.flush('wide'); SELECT bifang.optimize('wide', rewrite => 'all');
	DELETE FROM wide WHERE t = 900001});
is(join(q{ }, map { answered("SELECT sum(n) FROM wide WHERE t > $_") } 1, 2, 3, 250_000, 450_000), '0 0 3 2 1', 'a large file is read only where the window ends');
for my $window ('t > 4', 't > 400000', 't > 400001', 't BETWEEN 199999 AND 999999', 't <= 800000')
{
	is(sql("SELECT count(*), sum(n) FROM wide WHERE $window;" x 3), join("\n", (sql("SELECT count(*), sum(n) FROM wide_twin WHERE $window")) x 3), "and is right for $window");
}
sql(q{CREATE FOREIGN TABLE timed (day date, n int) SERVER lake; SELECT bifang.set_property('timed', 'write.parquet.row-group-limit', '100000');
	INSERT INTO timed SELECT date '2000-01-01' + t / 1000, n FROM wide_twin; SELECT bifang.flush('timed'); SELECT bifang.optimize('timed', rewrite => 'all')});
my $since = q{SELECT count(*) FILTER (WHERE day >= date '2000-01-01' + %d) FROM timed};
is(join(q{ }, map { answered(sprintf $since, $_) } 250 .. 252), '0 0 2', 'a time in FILTER reads the section that it cuts, and that with a NULL');
is(sql(sprintf $since, 253), 746_999, 'and is right');
is(as_uncached('SELECT sum(f) FROM wide WHERE t > 250000'), '1 1 1 5', 'floats are added by sections');
for my $t (950_001 .. 950_003)
{
	sql("DELETE FROM wide WHERE t = $t");
	is(answered('SELECT sum(t) FROM wide'), $t == 950_003 ? 4 : 0, 'deletes in a large file cost their section');
}
for my $step ("DELETE FROM wide WHERE t = 5", q{SELECT bifang.flush('wide'); DELETE FROM wide WHERE t = 950004})
{
	sql($step);
	like(as_uncached('SELECT sum(t) FROM wide'), qr/^1\ 1\ 1\ 5/x, 'and are seen');
}

sql(q{CREATE TABLE parts_e (ts timestamptz, shop int, n int) PARTITION BY RANGE (ts); CREATE TABLE parts_h (LIKE parts_e);
	CREATE FOREIGN TABLE part_1 PARTITION OF parts_e FOR VALUES FROM (MINVALUE) TO ('2026-01-03Z') SERVER lake OPTIONS (partition_by 'day(ts)');
	CREATE FOREIGN TABLE part_2 PARTITION OF parts_e FOR VALUES FROM ('2026-01-03Z') TO ('2026-01-06Z') SERVER lake OPTIONS (partition_by 'day(ts)');
	CREATE TABLE part_3 PARTITION OF parts_e DEFAULT; INSERT INTO parts_e SELECT ts, shop, n FROM h; INSERT INTO parts_h TABLE parts_e;
	SELECT bifang.flush('part_1'), bifang.flush('part_2'); ANALYZE parts_e});
for (
	[ 'partitions', 5, 'SELECT shop, sum(n) FROM parts_@ GROUP BY 1' ],
	[ 'partitions under a join', 4, q{SELECT region, sum(n) FROM parts_@ JOIN shops USING (shop) WHERE ts >= '2026-01-02Z' GROUP BY 1} ],
	[ 'partitions that are pruned at run time', 2, q{SELECT sum(n) FROM parts_@ WHERE ts >= (SELECT timestamptz '2026-01-04Z')} ],
	[ 'a union', 12, 'SELECT side, sum(n) FROM (SELECT 1 AS side, n FROM @ UNION ALL SELECT 2, n + 1 FROM @) u GROUP BY 1' ])
{
	my ($title, $files, $query) = @{$_};

	is(third($query), $files, $title);
	both(q{INSERT INTO parts_@ VALUES ('2026-01-05Z', 1, 1), ('2026-01-09Z', 2, 2)});
	agrees($query, 'with the right answer');
}
agrees(q{SELECT (SELECT sum(n) FROM parts_@ WHERE ts >= timestamptz '2026-01-01Z' + g % 7 * interval '1 day') FROM generate_series(1, 30) g}, 'rescans that prune other partitions');

my $days = 'SELECT ts::date, sum(id) FROM @ GROUP BY 1 ORDER BY 1';
sql('BEGIN; DECLARE c CURSOR FOR ' . $days =~ s/@/e/rx . q{; SET LOCAL TimeZone = 'Asia/Tokyo'; FETCH ALL c; COMMIT}) for 1, 2;
is(sql(q{SET TimeZone = 'Asia/Tokyo'; } . $days =~ s/@/e/rx), sql($days =~ s/@/h/rx . '; RESET TimeZone'), 'a cursor that began in another time zone leaves nothing behind');

for my $shops ('1, 2', '2, 3')
{
	my $filtered = 'SELECT * FROM few JOIN (SELECT shop, sum(n) FROM @ GROUP BY 1) s USING (shop)';

	sql("DROP TABLE IF EXISTS few; CREATE TABLE few AS SELECT unnest(ARRAY[$shops]) AS shop; ANALYZE few");
	agrees($filtered, "groups under the filter of a join with shops $shops");
	is(third($filtered), 6, 'are kept');
}

sql(q{CREATE FOREIGN TABLE spread (k bigint, n int, f float8) SERVER lake OPTIONS (partition_by 'truncate(1000, k)');
	INSERT INTO spread SELECT g % 4000, 1, 1 FROM generate_series(1, 240000) g; SELECT bifang.flush('spread');
	CREATE TABLE asked (o, k) AS VALUES (1, 1::bigint), (2, 2500), (2, 9223372036854775807), (3, 3500);
	CREATE TABLE names AS SELECT 'k' || g AS kind FROM generate_series(1, 3) g; ANALYZE spread, asked, names});
is(sql("SELECT sum((SELECT max(s) FROM asked JOIN (SELECT k, sum($_ + 0 * v.o) s FROM spread GROUP BY k) a USING (k) WHERE asked.o = v.o)) FROM unnest(ARRAY[1, 1, 2, 3]) v (o)"),
	240, "a rescan forgets the keys of the last join: sum($_)") for qw(n f);
is(sql(q{SELECT count(s) FROM names JOIN (SELECT kind, sum(100 / (id % 5 - 4)) s FROM e GROUP BY 1) x USING (kind);} x 3), "3\n3\n3", "a join's filter reaches the scan of each file");

sql(q{CREATE TYPE mood AS ENUM ('sad'); CREATE FOREIGN TABLE ties (p int, f float8, m mood, words text) SERVER lake OPTIONS (partition_by 'truncate(1, p)');
	CREATE TEXT SEARCH CONFIGURATION mine (COPY = english)});
sql("INSERT INTO ties SELECT $_->[0], '$_->[1]', 'sad', 'the' FROM generate_series(1, $_->[2]); SELECT bifang.flush('ties')") for [ 1, '0', 10 ], [ 2, '-0', 9000 ], [ 3, '0', 10 ];
is(as_uncached('SELECT f, count(*) FROM ties GROUP BY 1'), '1 1 1 1', 'of equal keys, the first one is shown');
is(third("SELECT sum(length(to_tsvector($_, words))) FROM ties"), 0, "not kept: text search by $_") for q{'mine'}, q{(ARRAY['mine']::regconfig[])[p - 1]};
third('SELECT m, count(*) FROM ties GROUP BY 1');
sql(q{SET bifang.create_on_ddl = off; ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'; ALTER TYPE mood ADD VALUE 'sad'; RESET bifang.create_on_ddl});
is(sql('SELECT m, count(*) FROM ties GROUP BY 1'), 'sad|9020', "an enum's labels");

# ---- generated

sub query
{
	my $from = pick(q{@}, q{@}, '(TABLE @ UNION ALL SELECT * FROM @ WHERE shop > 9) u', '@ JOIN shops USING (shop)', '@ LEFT JOIN shops USING (shop)');
	my $key = pick('kind', 'shop % 4', 'floor(extract(epoch FROM ts) / 7200) * 7200', 'floor(f)', q{date_trunc('day', ts)}, 'ts::date', 'extract(hour FROM ts) > 11', $from =~ /shops/x ? ('region') x 4 : 'n');
	my @calls = map { pick('count(*)', 'count(n)', 'sum(n)', 'avg(price)', 'min(kind)', 'max(ts)', 'sum(f)', 'count(*) FILTER (WHERE n > 4)', 'bool_or(n = 6)', 'max(id)',
		'count(*) FILTER (WHERE ts < :from)', 'sum(CASE WHEN ts::date > :from THEN n ELSE 1 END)') } 1 .. 2;
	my $where = join ' AND ', map { pick('true', 'ts > :from', 'ts > :from', q{ts < '2026-01-05'}, 'n > 0', 'n IS NOT NULL', q{kind <> 'k1'}, 'id > 15000', 'shop IN (SELECT shop FROM shops WHERE region = \'r1\')') } 1 .. 2;

	return "SELECT @{[ join ', ', @calls ]}" . pick(" FROM $from WHERE $where", ", $key FROM $from WHERE $where GROUP BY 3", ", $key FROM $from WHERE $where GROUP BY ROLLUP (3)");
}

sub change
{
	my $id = int rand $next_id;
	my @changes = (
		sub { add_rows(pick(5, 9000), int rand 7) }, sub { both("DELETE FROM @ WHERE id BETWEEN $id AND $id + " . pick(0, 300)) },
		sub { both("UPDATE @ SET n = n + 1 WHERE id = $id") }, sub { sql(q{SELECT bifang.flush('e')}) }, sub { sql(q{SELECT bifang.optimize('e', rewrite => 'all')}) },
		sub { sql("UPDATE shops SET region = 'r' || $id % 3 WHERE shop = $id % 20") }, sub { sql(q{SET TimeZone = } . pick('UTC', q{'America/Lima'})) },
		sub { both("ALTER TABLE @ DROP n; ALTER TABLE @ ADD n int DEFAULT $id % 7") if sql('DROP VIEW IF EXISTS my_e, my_h') eq q{} });

	return pick(@changes)->();
}

sub generated
{
	my ($title, $steps) = @_;
	my @queries = map { query() } 1 .. 6;
	my ($hits, @wrong) = (0);

	for my $step (1 .. $steps)
	{
		my $mode = pick('plain', 'plain', 'rollback', 'role', 'old');
		my $from = sprintf q{'2026-01-02 %02d:00Z'}, $step % 24;

		said($old, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM shops') if $mode eq 'old';
		sql('BEGIN') if $mode eq 'rollback';
		$mode eq 'old' ? both("DELETE FROM @ WHERE id % 1000 = $step") : $mode eq 'role' ? sql('SET ROLE k1') : change();
		for my $query (map { s/:from/$from/grx } @queries)
		{
			push @wrong, map { "step $step, $mode: $query: $_" } map { wrong($mode eq 'old' ? $old : $session, $query) } 1 .. 3;
			$hits += third($query);
		}
		said($old, 'COMMIT') if $mode eq 'old';
		sql($mode eq 'rollback' ? 'ROLLBACK' : 'RESET ROLE');
	}
	is(join("\n", @wrong), q{}, "$title: generated queries equal their twins");
	return cmp_ok($hits, '>', $steps, "$title: and the cache has answered");
}

srand($ENV{BIFANG_SEED} // 1);
generated('16 MB', $ENV{BIFANG_STEPS} // 12);
$_->quit for $session, $old;
$node->append_conf('postgresql.conf', 'bifang.aggregate_cache = 64kB');
$node->restart;
($session, $old) = map { open_session($node) } 1, 2;
generated('64 kB', $ENV{BIFANG_STEPS} // 8);
$_->quit for $session, $old;
done_testing();
