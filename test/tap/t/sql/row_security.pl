# Row-level security through a parent, and security_barrier views. Each statement runs in the schemas h (heap) and l (lake).
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('row_security', options => q{direct_load 'false'}, fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'warning', TimeZone => 'UTC',
	'bifang.direct_load_rows' => 800, 'bifang.thread_rows_min' => 1000);
my $session = open_session($node);

sub sql { my ($sql) = @_; return said($session, $sql); }
sub run_in { my ($schema, $role, $sql) = @_; return sql("BEGIN; SET LOCAL search_path = $schema, public; SET LOCAL ROLE $role; $sql; ROLLBACK"); }
sub plan_of { my ($sql) = @_; return run_in('l', 'ann', "EXPLAIN (ANALYZE, VERBOSE) $sql"); }
sub files_in { my ($plan) = @_; return join q{,}, $plan =~ /Parquet\ Files:\ (\d+)/gx; }

# The twins give the same rows, and fail only with the SQLSTATE `error`.
sub agrees
{
	my ($role, $sql, $error) = @_;
	my ($heap, $lake) = map { run_in($_, $role, $sql) =~ s/^(\w{5}):.*/$1:/msrx } qw(h l);

	return fail("$sql: the heap says $heap") if (($heap =~ /^(\w{5}):/mx)[0] // q{}) ne ($error // q{});
	return is($lake, $heap, "$role: " . $sql =~ s/\s+/ /grx);
}

sub writes
{
	my ($role, $sql, $error) = @_;

	return agrees($role, "$sql;\n\\echo :ROW_COUNT\nRESET ROLE; SELECT tenant, count(*), sum(id), sum(n) FROM s GROUP BY 1 ORDER BY 1", $error);
}

# Each of six months has a file, and January has only ann's rows. A division, a cast and see() fail for eve's rows.
# The sequence counts the calls of see() for those, in case that their errors are caught.
is(sql(q{CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE boss; CREATE SEQUENCE leaks MINVALUE 0;
	CREATE FUNCTION see(int) RETURNS int LANGUAGE plpgsql IMMUTABLE STRICT COST 0.001
		AS 'BEGIN IF $1 = 0 THEN RAISE ''leak %'', nextval(''public.leaks''); END IF; RETURN $1; END';
	CREATE FUNCTION today() RETURNS date LANGUAGE plpgsql STABLE PARALLEL SAFE AS 'BEGIN RETURN ''2026-06-20''; END';
	CREATE TABLE members AS SELECT * FROM (VALUES ('ann', 'ann'), ('bob', 'ann'), ('bob', 'bob')) v(who, tenant);
	CREATE TABLE kinds AS SELECT g k FROM generate_series(0, 4) g;
	CREATE TABLE source AS SELECT id, tenant, ts, ts::date AS day, CASE tenant WHEN 'eve' THEN 0 ELSE id % 7 + 1 END n, (id / 8.0)::numeric(9,2) amount, code, jsonb_build_object('c', code) doc
		FROM generate_series(1, 7200) id, LATERAL (SELECT timestamptz '2026-01-01' + id * interval '36 min' ts) a,
		LATERAL (SELECT CASE WHEN ts < '2026-02-01' THEN 'ann' ELSE ('{ann,bob,eve}'::text[])[id % 3 + 1] END tenant) b,
		LATERAL (SELECT CASE tenant WHEN 'eve' THEN 'secret' ELSE (id % 5)::text END code) c;
	GRANT ALL ON members, kinds, source, leaks TO PUBLIC; ANALYZE members, kinds}), q{}, 'roles and rows');
for my $schema (qw(h l))
{
	my ($using, $key, $flush) = $schema eq 'h' ? (q{}, 's', q{}) : (q{USING bifang WITH (partition_by = 'month(ts)')}, 's_rows', q{SELECT FROM bifang.flush('s_rows')});

	is(sql(qq{CREATE SCHEMA $schema; GRANT USAGE ON SCHEMA $schema TO PUBLIC; SET search_path = $schema, public;
		CREATE TABLE s (LIKE source) PARTITION BY RANGE (id); CREATE TABLE s_rows PARTITION OF s DEFAULT $using; ALTER TABLE $key ADD PRIMARY KEY (id);
		INSERT INTO s SELECT * FROM source WHERE id <= 7100; $flush; INSERT INTO s SELECT * FROM source WHERE id > 7100;
		ALTER TABLE s ENABLE ROW LEVEL SECURITY, OWNER TO boss; CREATE POLICY own ON s USING (tenant = current_user);
		CREATE VIEW mine WITH (security_barrier) AS SELECT * FROM s_rows WHERE tenant = current_user;
		CREATE VIEW joined WITH (security_barrier) AS SELECT s.* FROM s JOIN members m USING (tenant) WHERE who = current_user;
		CREATE VIEW nested WITH (security_barrier) AS SELECT n, day, ts, id FROM mine WHERE n > 1;
		CREATE VIEW united WITH (security_barrier) AS TABLE mine UNION ALL SELECT * FROM source WHERE id < 9;
		GRANT ALL ON s, mine, joined, nested, united TO ann, bob; RESET search_path}), q{}, "schema $schema");
}

# ---- pruning

for my $table (qw(s mine joined nested united))
{
	for my $filter ('ts >= today() - 7', q{ts::date = '2026-03-05'}, q{day >= today() - interval '7 days'}, q{date_trunc('month', ts) = '2026-04-01'},
		'extract(year FROM ts) * 100 + extract(month FROM ts) = 202602', 'ts >= (SELECT today() - max(k) FROM kinds)', 'ts::date IN (today(), today() - 1) OR id > 6999.5')
	{
		my $query = "SELECT count(*), sum(id) FROM $table WHERE see(n) > 0 AND ($filter)";

		agrees('ann', $query);
		is(files_in(plan_of($query)), 1, '... reads one file');
	}
	like(plan_of("SELECT day, sum(n) FROM $table WHERE ts >= today() - 90 GROUP BY 1"), qr/\A(?!.*Not\ Vector).*Vector\ Aggregate/sx, 'a dashboard stays on vectors');
	agrees('ann', "SELECT k, (SELECT sum(id) FROM $table WHERE ts::date = today() - k * 30) FROM kinds ORDER BY 1");
	agrees('ann', "SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; SET bifang.vector_aggregates = off;
		SELECT count(*) FROM $table WHERE ts >= (SELECT today() - max(k) * 20 FROM kinds)");
}
is(files_in(plan_of("SELECT FROM $_ WHERE amount > 890")), 6, "$_: a type without leakproof operators does not prune") for qw(s mine);
is(files_in(run_in('l', 'bob', 'EXPLAIN TABLE s')), 5, 'the policy itself prunes');
agrees('boss', q{ALTER TABLE s FORCE ROW LEVEL SECURITY; SELECT count(*) FROM s WHERE ts::date = today() + (SELECT 1 / min(k) FROM kinds)});

# Pruning would change the rows of these views.
for my $view ('SELECT ts, n FROM mine ORDER BY id LIMIT 3000', 'SELECT ts, rank() OVER (ORDER BY id)::int n FROM mine', 'SELECT DISTINCT ON (n) ts, n FROM mine ORDER BY n, id',
	'SELECT max(ts) ts, count(*)::int n FROM mine', 'SELECT ts, coalesce(n, 0) n FROM kinds LEFT JOIN mine ON id = k + 1', 'SELECT ts, n FROM mine EXCEPT SELECT ts, 1 FROM mine')
{
	agrees('postgres', "CREATE VIEW v WITH (security_barrier) AS $view; GRANT SELECT ON v TO ann; SET ROLE ann; SELECT count(*), sum(n) FROM v WHERE see(n) > 0 AND ts >= today() - 30");
}

# ---- reads

my @reads = (
	'SELECT count(*), min(n), max(id), count(code) FROM s',
	'SELECT sum(see(n)), sum(code::int) FROM s WHERE 10 / n > 1 AND code::int < 4 AND see(n) > 0',
	q{SELECT (doc ->> 'c')::int, count(*) FROM s WHERE (doc ->> 'c')::int > 1 GROUP BY 1 ORDER BY 1},
	q{SELECT id, doc FROM s ORDER BY (doc ->> 'c')::int DESC, id LIMIT 3},
	'SELECT id FROM s ORDER BY ts DESC LIMIT 150',
	'SELECT id FROM s ORDER BY 10 / n, id LIMIT 3',
	'SELECT id FROM s WHERE id IN (3000, 3001, 3002) AND see(n) > 0 ORDER BY 1',
	'SELECT k, count(*) FROM s JOIN kinds ON k = n WHERE k < 3 GROUP BY 1 ORDER BY 1',
	'SELECT k, count(*) FROM s JOIN kinds ON k = code::int AND k < see(n) GROUP BY 1 ORDER BY 1',
	'SELECT k, (SELECT count(*) FROM s WHERE n = k), EXISTS (SELECT FROM s WHERE n = k), k IN (SELECT see(n) FROM s) FROM kinds ORDER BY 1',
	'SELECT k, id FROM kinds, LATERAL (SELECT id FROM s WHERE n = k ORDER BY ts DESC LIMIT 1) x ORDER BY 1',
	'SELECT count(*) FROM s WHERE id > (SELECT max(k) FROM kinds WHERE k = see(n))',
	'WITH c AS (TABLE s) SELECT count(*) FROM c a JOIN c b USING (id) WHERE a.n < 2 AND b.n < 3',
	'COPY (SELECT DISTINCT tenant FROM s ORDER BY 1) TO STDOUT');

# Only the first policy can be pushed down, so the others leave hidden rows in the scan's batches.
for my $policy ('tenant = current_user', 'upper(tenant) = upper(current_user)', q{tenant <> 'eve' OR random() < 0}, 'tenant IN (SELECT m.tenant FROM members m WHERE who = current_user)',
	'EXISTS (SELECT FROM members m WHERE who = current_user AND m.tenant = s.tenant)')
{
	sql("ALTER POLICY own ON $_.s USING ($policy)") for qw(h l);
	note $policy;
	agrees('bob', $_) for @reads;
	agrees('ann', join q{;}, map { "SET ROLE $_; SELECT n, count(*) FROM s GROUP BY 1 ORDER BY 1; SELECT count(*) FROM s WHERE code = 'secret'" } qw(ann ann ann boss boss boss bob ann));
	like(plan_of('SELECT day, sum(n) FROM s WHERE ts >= today() - 40 GROUP BY 1'), qr/\A(?!.*Not\ Vector).*Vector\ Aggregate.*Parquet\ Files:\ 2/sx, 'a dashboard prunes, on vectors');
	writes('ann', q{DELETE FROM s WHERE ts < date '2026-04-01'});
	writes('bob', 'UPDATE s SET n = 100 / n WHERE see(n) > 5');
}
agrees('bob', s/\bs\b/joined/grx) for @reads;

sql("ALTER POLICY own ON $_.s USING (tenant = current_setting('app.tenant'))") for qw(h l);
agrees('ann', q{SET plan_cache_mode = force_generic_plan; PREPARE p(date) AS SELECT tenant, sum(id) FROM s WHERE ts >= $1 GROUP BY 1 ORDER BY 1;}
	. join(q{}, map { "SET $_;" . q{EXECUTE p('2026-02-10');} x 3 } 'app.tenant = ann', 'app.tenant = bob', 'ROLE boss', 'ROLE bob') . 'DEALLOCATE p');
sql("ALTER POLICY own ON $_.s USING (tenant = current_user)") for qw(h l);
agrees('boss', "CREATE POLICY recent ON s AS RESTRICTIVE TO ann USING (ts >= today() - 30); SET ROLE ann; $reads[0]; SET ROLE bob; $reads[0]");
agrees('boss', "CREATE POLICY safe ON s AS RESTRICTIVE USING (upper(tenant) <> 'EVE'); ALTER POLICY own ON s USING (see(n) > 1); ALTER TABLE s FORCE ROW LEVEL SECURITY; $reads[0]");
agrees('boss', "DROP POLICY own ON s; SET ROLE ann; $reads[0]");
agrees('ann', 'SET row_security = off; TABLE s', '42501');
agrees('ann', 'SELECT id FROM s WHERE id BETWEEN 3000 AND 3005 ORDER BY 1 FOR UPDATE');

# ---- writes

my $upsert = 'ON CONFLICT (id) DO UPDATE SET n = excluded.n';
my $copies = q{INSERT INTO s (id, tenant, n) SELECT g, CASE g WHEN 12000 THEN 'eve' ELSE 'ann' END, 1 FROM generate_series};

writes('ann', @$_) for (
	[q{INSERT INTO s VALUES (0, 'ann') RETURNING id}],
	[ q{INSERT INTO s VALUES (0, 'bob')}, '42501' ],
	[ q{INSERT INTO s VALUES (3002, 'ann')}, '23505' ],
	["$copies(8000, 11999) g"],
	[ "$copies(8000, 12000) g", '42501' ],
	['UPDATE s SET n = 9'],
	[ q{UPDATE s SET tenant = 'bob' WHERE id > 100}, '42501' ],
	['UPDATE s SET n = k + 1 FROM kinds WHERE k = code::int'],
	['WITH d AS (DELETE FROM s RETURNING tenant) SELECT DISTINCT tenant FROM d'],
	['DELETE FROM s'],
	[q{DELETE FROM mine WHERE ts::date < '2026-03-01'}],
	["$copies(1, 1000) g $upsert"],
	[ "$copies(1, 2000) g $upsert", '42501' ],
	[ "$copies(3002, 3002) g $upsert + see(s.n) RETURNING *", '42501' ],
	["$copies(7000, 8000) g ON CONFLICT (id) DO NOTHING"]);
like(plan_of(q{DELETE FROM s WHERE ts < date '2026-04-01'}), qr/Deleted\ Whole:\ 1\b/x, 'DELETE drops the one file that has no hidden row');
like(run_in('l', 'ann', "$copies(3002, 3002) g $upsert WHERE see(s.n) > 0"), qr/^42501/x, 'the WHERE of an upsert sees no hidden row');

my $file = PostgreSQL::Test::Utils::tempdir() . '/s.parquet';
my $with_files = 'GRANT pg_read_server_files, pg_write_server_files TO ann; SET ROLE ann';

agrees('postgres', "$with_files; COPY s FROM '$file.csv'", '0A000');
is(run_in('l', 'postgres', "$with_files; COPY s TO '$file' (FORMAT parquet); CREATE TEMP TABLE c (LIKE s); COPY c FROM '$file' (FORMAT parquet); SELECT DISTINCT tenant FROM c"),
	'ann', 'an export has only visible rows');
like(run_in('l', 'postgres', "COPY (SELECT 0 id, 'eve' tenant) TO '$file.2' (FORMAT parquet); $with_files; COPY s (id, tenant) FROM '$file.2' (FORMAT parquet)"),
	qr/^42501.*row-level/x, 'an import obeys the policy');

# ---- the aggregate cache, which needs large files

sql("INSERT INTO $_.s (id, tenant, ts, n) SELECT -g, ('{ann,bob}'::text[])[g % 2 + 1], timestamptz '2026-07-01' + g * interval '4 min', g % 3 + 1 FROM generate_series(1, 21000) g") for qw(h l);
sql(q{SELECT bifang.flush('l.s_rows')});
like((map { plan_of('SELECT n, count(*) FROM s GROUP BY 1') } 1 .. 3)[-1], qr/files\ answered=2/x, 'the aggregate cache works behind a policy');
for my $table (qw(s mine joined))
{
	agrees('ann', join q{}, map { "SET ROLE $_->[0];" . "SELECT n, sum(id) FROM $table WHERE ts >= today() + $_->[1] GROUP BY 1 ORDER BY 1;" x 3 } [ ann => 20 ], [ ann => 0 ], [ ann => 50 ], [ bob => 0 ]);
}
agrees('boss', q{ALTER POLICY own ON s USING (tenant = current_setting('app.tenant')); SET ROLE ann;} . join q{}, map { "SET app.tenant = $_; SELECT sum(id) FROM s;" x 3 } qw(ann bob));
agrees('boss', q{ALTER POLICY own ON s USING (tenant IN (SELECT m.tenant FROM members m)); SET ROLE ann;} . 'SELECT sum(id) FROM s;' x 3 . q{DELETE FROM members WHERE who = 'bob'; SELECT sum(id) FROM s});

# ---- other ways to the rows

my $peek = q{CREATE FUNCTION peek(int, int) RETURNS bool LANGUAGE plpgsql STRICT AS 'BEGIN RETURN see($1) < $2; END';
	CREATE OPERATOR <<< (FUNCTION = peek, LEFTARG = int, RIGHTARG = int, RESTRICT = scalarltsel); SET ROLE ann;
	SELECT count(*) FROM s WHERE n <<< 2; SELECT count(*) FROM mine WHERE n <<< 2; SELECT count(*) FROM pg_stats WHERE tablename IN ('s', 's_rows')};

agrees('postgres', "$_; $peek") for q{}, 'ANALYZE s';
agrees('ann', 'TABLE s_rows', '42501');

my @functions = split /\n/x, sql(q{SELECT DISTINCT proname FROM pg_proc WHERE pronamespace = 'bifang'::regnamespace AND proargtypes[0] = 'regclass'::regtype AND pronargs - pronargdefaults <= 1});
my @views = split /\n/x, sql(q{SELECT oid::regclass FROM pg_class WHERE relnamespace = 'bifang'::regnamespace AND relkind IN ('r', 'v') AND has_table_privilege('ann', oid, 'SELECT')});

# A parent's position in the change feed tells nothing of rows.
for my $table (qw(s s_rows))
{
	is(join(q{ }, grep { "$_ $table" ne 'position s' && run_in('l', 'ann', "SELECT bifang.$_('$table'::regclass)") !~ /\A(?:\w{5}:|f?\z)/x } @functions), q{}, "no function describes $table");
}
is(join(q{ }, grep { run_in('l', 'ann', "TABLE $_") =~ /\bs_rows/x } @views), q{}, 'no view shows the partition');

my $load_table = q{SELECT status FROM bifang.rest_request('lake', 'loadTable', '{"namespace": ["l"], "table": "s_rows"}')};

like(run_in('l', 'postgres', "$load_table; SET ROLE ann; $load_table"), qr/\A200\n40[34]\z/x, 'the REST catalog refuses the partition');

sql(q{SELECT bifang.flush('l.s_rows')});
my $before = sql('SELECT clock_timestamp()');
my $position = sql(q{SELECT bifang.position('l.s')});
sql(q{DELETE FROM l.s WHERE id > 7000; SELECT bifang.flush('l.s_rows')});
like(run_in('l', 'ann', "SET bifang.$_; $reads[0]"), qr/^42501.*time\ travel/x, 'a tenant cannot travel') for "as_of_timestamp = '$before'", "changes_since = '$position'";

my ($dump) = run_command([ 'pg_dump', '--schema-only', '--schema=l', $node->connstr('postgres') ]);
like($dump, qr/ATTACH\ PARTITION\ l.s_rows.*CREATE\ POLICY\ own\ ON\ l.s\ .*ENABLE\ ROW\ LEVEL/sx, 'a dump has the policy');
like((outcome($node, $_))[2], qr/HINT:\ \ Row-level\ security\ works\ through\ a\ parent/x, "$_: the refusal says what to do")
	for 'ALTER TABLE t ENABLE ROW LEVEL SECURITY', 'CREATE POLICY p ON t USING (true)';
is(sql('SELECT is_called FROM leaks'), 'f', 'no function has seen a hidden row');

done_testing();
