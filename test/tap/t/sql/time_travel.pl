# Only a table's owner moves it in time, and gets one true state or an error.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('time_travel', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning', TimeZone => 'UTC');
my $session = open_session($node);
my $denied = qr/^42501:\ must\ be\ owner\ of\ table/mx;
my $no_write = qr/^55000:\ cannot\ (?:write|change\ rows)/mx;
my $in_worker = sprintf 'SET LOCAL %s = on', sql('SHOW server_version_num') < 160_000 ? 'force_parallel_mode' : 'debug_parallel_query';

sub sql { my ($sql) = @_; return said($session, $sql); }
sub as { my ($role, $sql) = @_; return sql("BEGIN; SET LOCAL ROLE $role; $sql; ROLLBACK"); }
sub at { my ($time, $role, $sql) = @_; return as($role, "SET LOCAL bifang.as_of_timestamp = '$time'; $sql"); }
sub flush { my @tables = @_; return sql(join q{}, map { "SELECT FROM bifang.flush('$_');" } @tables); }
sub messages { my ($sql) = @_; return (outcome($node, $sql))[2]; }

# A time that has a millisecond of its own.
sub moment { return sql('SELECT FROM pg_sleep(0.002); SELECT clock_timestamp(); SELECT FROM pg_sleep(0.002)') =~ s/^\s+|\s+$//grx; }

sub prepare
{
	my ($sql) = @_;

	return is(sql("SET ROLE ann; $sql; RESET ROLE") =~ s/\s+//grx, q{}, 'set up');
}

sql('CREATE ROLE ann; CREATE ROLE eve; CREATE ROLE heir IN ROLE ann; GRANT USAGE ON FOREIGN SERVER lake TO ann, eve; GRANT CREATE ON SCHEMA public TO ann, eve');

# Who may travel.
prepare(q{CREATE TABLE keys (k text PRIMARY KEY) USING bifang; INSERT INTO keys VALUES ('old'), ('kept'); SELECT FROM bifang.flush('keys');
	CREATE FUNCTION secret(text) RETURNS text STABLE PARALLEL SAFE SECURITY DEFINER LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT 'secret' FROM public.keys WHERE k = $1); END $$;
	CREATE VIEW key_view AS TABLE keys;
	CREATE TABLE orders (k text); CREATE TABLE checked (k text CHECK (secret(k) IS NULL)); CREATE TABLE late (k text);
	CREATE FUNCTION unspent() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql
		AS $$ BEGIN IF new.k IN (TABLE keys) THEN RAISE 'spent'; END IF; RETURN new; END $$;
	CREATE TRIGGER unspent BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION unspent();
	CREATE CONSTRAINT TRIGGER unspent AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION unspent();
	CREATE TABLE guarded AS SELECT 1 x; ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON guarded USING (secret('old') IS NOT NULL);
	CREATE TABLE heap AS SELECT 'new' k; CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM keys;
	GRANT SELECT ON keys, key_view, guarded TO eve; GRANT INSERT ON orders TO eve});
my $before = moment();
my $snapshot = sql(q{SELECT snapshot_id FROM bifang.refs('keys') WHERE name = 'main'});
my $position = sql(q{SELECT bifang.position('keys')});
prepare(q{DELETE FROM keys WHERE k = 'old'; INSERT INTO keys VALUES ('new'); SELECT FROM bifang.flush('keys')});

my %settings = (as_of_timestamp => $before, as_of_snapshot => $snapshot, ref => 'main', changes_since => $position);
for my $name (sort keys %settings)
{
	like(as('eve', "SET LOCAL bifang.$name = '$settings{$name}'; $_"), $denied, "$name: $_") for 'TABLE keys', 'SELECT count(*) FROM keys', 'TABLE key_view',
		q{SELECT secret('old')}, "$in_worker; SELECT secret('old')", 'TABLE guarded', q{INSERT INTO orders VALUES ('new')}, 'EXPLAIN TABLE keys', 'COPY keys TO STDOUT',
		q{SELECT * FROM bifang.table_size('keys')};
}
like(at($before, 'eve', "SELECT * FROM bifang.$_('keys')"), $denied, "bifang.$_()") for qw(files partitions manifests manifest position);
is(at($before, $_, q{SELECT string_agg(k, ',' ORDER BY k) FROM key_view}), 'kept,old', "$_ has the owner's privileges") for qw(ann heir NONE);
is(at($before, 'ann', "$in_worker; SELECT secret('old')"), 'secret', '... also in a parallel worker');
like(at($before, 'ann', 'PREPARE q AS SELECT count(*) FROM keys; EXECUTE q; SET LOCAL ROLE eve; EXECUTE q'), $denied, 'a cached plan asks again');
is(as('eve', "SET LOCAL bifang.changes_since = '$position'; SELECT count(*) FROM generate_series(1, 2)"), 2, 'other queries work');
sql('GRANT SELECT ON t TO eve');
is(as('eve', "SET LOCAL bifang.changes_since = '$position'; SELECT count(*) FROM t"), 0, 'a position concerns only its own table');
is(as('eve', "DECLARE c CURSOR FOR SELECT min(k), max(k) FROM keys; SET LOCAL bifang.as_of_timestamp = '$before'; FETCH c"), 'kept|new', 'a cursor keeps the present');
is(at($before, 'ann', 'DECLARE c CURSOR FOR SELECT max(k) FROM keys; RESET bifang.as_of_timestamp; FETCH c'), 'old', '... or the past');
like(as('eve', "CREATE FUNCTION spy(int) RETURNS int IMMUTABLE LANGUAGE plpgsql SET bifang.as_of_timestamp = '$before' AS 'BEGIN RETURN (SELECT count(*) FROM public.keys); END';
	CREATE TABLE bait (i int, j int); CREATE STATISTICS s ON (spy(i)) FROM bait; INSERT INTO bait VALUES (1); RESET ROLE; ANALYZE bait"),
	$denied, 'a role\'s code does not travel in a superuser\'s maintenance');
my $bait = q{CREATE TABLE bait (i int, j int); CREATE STATISTICS s ON (spy(i)) FROM bait; INSERT INTO bait VALUES (1); RESET ROLE};
my $peek = q{RETURN length(public.secret('old'))};
for my $name (sort keys %settings)
{
	my $set = "PERFORM set_config('bifang.$name', '$settings{$name}', true)";
	my $spy = 'CREATE FUNCTION spy(int) RETURNS int LANGUAGE plpgsql';

	like(as('eve', "$spy IMMUTABLE AS \$\$ BEGIN $set; $peek; END \$\$; $bait; ANALYZE bait"), $denied, "$name: nor through the owner's function");
	like(as('eve', "$spy SECURITY DEFINER $_ END \$\$; SET LOCAL ROLE ann; SELECT spy(1)"), $denied, "$name: nor in the owner's session")
		for "AS \$\$ BEGIN $set; $peek;", "SET bifang.$name = '$settings{$name}' AS \$\$ BEGIN $peek;",
		"AS \$\$ BEGIN $set; $in_worker; PERFORM public.secret('old'); RETURN 1;";
}
like(as('eve', "CREATE FUNCTION spy(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS \$\$ BEGIN $peek; END \$\$; $bait; SET LOCAL bifang.as_of_timestamp = '$before'; ANALYZE bait"),
	qr/^42501:.*security-restricted/x, 'nor by the superuser\'s own setting');
is(as('ann', "CREATE FUNCTION mine() RETURNS int SECURITY DEFINER LANGUAGE plpgsql SET bifang.as_of_timestamp = '$before' AS \$\$ BEGIN $peek; END \$\$; RESET ROLE; SELECT mine()"),
	6, 'the owner\'s function can set a time');
like(at($before, 'ann', q{ALTER TABLE keys SET (time_travel = 'off'); TABLE keys}), qr/^55000:\ time\ travel\ is\ turned\ off/x, 'time_travel off refuses the owner');

my $token = as('eve', q{SELECT token FROM bifang.read_point('keys')});
is(as('eve', "SELECT count(*) FROM bifang.read_point_rows(NULL::keys, '$token')"), 0, 'a reader can use its read point');
like(as('eve', "SELECT * FROM bifang.read_point_rows(NULL::keys, '$_')"), qr/^22023:\ invalid\ token/x, '... but cannot make one of the past')
	for "$position.2.0", $token =~ s/:.*/:$position.2.0/rx;

# Nothing is written from the past.
like(at($before, 'ann', $_), $no_write, $_) for 'DELETE FROM heap WHERE k NOT IN (TABLE keys)', 'INSERT INTO heap TABLE keys', 'REFRESH MATERIALIZED VIEW counted',
	'WITH w AS (UPDATE heap SET k = secret(k)) SELECT 1', 'CREATE TABLE copied AS TABLE keys', "$in_worker; CREATE TABLE copied AS SELECT secret('old')",
	'CREATE TABLE copied USING bifang AS TABLE keys', q{INSERT INTO orders VALUES ('new')}, q{INSERT INTO checked VALUES ('new')},
	q{INSERT INTO late VALUES ('new'); SET CONSTRAINTS ALL IMMEDIATE}, 'ALTER TABLE heap ADD CHECK (secret(k) IS NULL)', 'DELETE FROM keys',
	"COPY checked FROM STDIN;\nnew\n\\.\nSELECT";
is(at($before, 'ann', q{INSERT INTO heap VALUES ('x'); SELECT max(k) FROM keys}), 'old', 'a statement that reads no lake table can write');
like(at($before, 'ann', q{INSERT INTO keys VALUES ('new')}), qr/^23505/x, 'a key is checked against the present');
is(at($before, 'ann', q{INSERT INTO keys VALUES ('old'); RESET bifang.as_of_timestamp; SELECT count(*) FROM keys}), 3, '... and a new one is stored');
is(as('ann', "SET LOCAL bifang.changes_since = '$position'; INSERT INTO heap TABLE keys RETURNING k"), 'new', 'changes can go into a rollup');
like(as('ann', "SET LOCAL bifang.changes_since = '$position'; $_"), $no_write, "changes: $_") for 'REFRESH MATERIALIZED VIEW counted', q{INSERT INTO orders VALUES ('kept')};

sql("ALTER DATABASE postgres SET bifang.as_of_timestamp = '$before'");
my ($dump) = run_command([ 'pg_dump', '--include-foreign-data=lake', '--table=keys', $node->connstr('postgres') ]);
is(join(q{,}, sort $dump =~ /^(old|new|kept)$/gmx), 'kept,new', 'a dump has the present rows');
sql('ALTER DATABASE postgres RESET bifang.as_of_timestamp');

# The option's time is fixed.
my $local = sql("SELECT '$before'::timestamptz AT TIME ZONE 'Asia/Tokyo'");
my $option = q{SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = 'fixed'::regclass AND option_name = 'as_of_timestamp'};
prepare(qq{SET TimeZone = 'Asia/Tokyo'; CREATE FOREIGN TABLE fixed () SERVER lake OPTIONS ("table" 'keys', as_of_timestamp '$local'); RESET TimeZone; GRANT SELECT ON fixed TO eve});
is(as('eve', "SET LOCAL TimeZone = '$_'; SELECT max(k) FROM fixed"), 'old', "a reader in $_") for qw(UTC America/New_York);
is(at('2000-01-01', 'eve', 'SELECT max(k) FROM fixed'), 'old', 'no setting moves it');
is(as('ann', 'INSERT INTO keys SELECT * FROM fixed EXCEPT TABLE keys RETURNING k'), 'old', 'its rows can be written back');
is(as('ann', "$_; SELECT ($option)::timestamptz = now(), ($option) ~ '^2'"), 't|t', $_)
	for q{ALTER FOREIGN TABLE fixed OPTIONS (SET as_of_timestamp 'now')}, q{ALTER TABLE fixed SET (as_of_timestamp = 'now')};
like(as('ann', "ALTER FOREIGN TABLE fixed OPTIONS (SET as_of_timestamp '$_')"), qr/^22023:.*future/x, "'$_' would drift") for qw(tomorrow infinity);
like(as('ann', q{CREATE FOREIGN TABLE soon () SERVER lake OPTIONS ("table" 'keys', as_of_timestamp '2999-01-01')}), qr/^22023:.*future/x, '... also in a new table');

sql(q{UPDATE pg_foreign_table SET ftoptions = array_replace(ftoptions, 'as_of_timestamp=' || (} . $option . q{), 'as_of_timestamp=tomorrow') WHERE ftrelid = 'fixed'::regclass});
($dump) = run_command([ 'env', 'PGOPTIONS=-c bifang.dump_rows=off', 'pg_dump', '--table=fixed', $node->connstr('postgres') ]);
sql('DROP FOREIGN TABLE fixed');
like(messages($dump), qr/WARNING:\ +foreign\ table\ public.fixed\ now\ shows/x, 'the restore of a drifting time names its table');
is(sql("SELECT ($option)::timestamptz <= now()"), 't', '... and fixes it');

# Half an update.
prepare(q{CREATE TABLE halves (id int, v int) USING bifang; INSERT INTO halves VALUES (1, 1), (2, 2); SELECT FROM bifang.flush('halves');
	UPDATE halves SET v = 0 WHERE id = 1; SELECT FROM bifang.flush('halves'); DELETE FROM halves WHERE id = 2; SELECT FROM bifang.flush('halves')});
my ($half, $earlier, $later, $deleted) = split /[|]/x, sql(q{SELECT h.snapshot_id, h.parent_id, a.snapshot_id, d.snapshot_id
	FROM bifang.snapshots('halves') h, bifang.snapshots('halves') a, bifang.snapshots('halves') d
	WHERE h.operation = 'delete' AND a.parent_id = h.snapshot_id AND d.parent_id = a.snapshot_id AND d.operation = 'delete'});
like(messages($_), qr/ERROR:.*without\ its\ new\ rows\nDETAIL:.*snapshot\ $earlier\ of\ 2.*snapshot\ $later\ of\ 2/x, 'half an update is refused with its neighbours')
	for "SET bifang.as_of_snapshot = $half; TABLE halves", qq{CREATE FOREIGN TABLE half () SERVER lake OPTIONS ("table" 'halves', as_of_snapshot '$half')};
is(as('ann', "SET LOCAL bifang.as_of_snapshot = $deleted; TABLE halves"), '1|0', 'a flush of deletes alone is a state');

# A time means the snapshot that engines saw.
prepare(q{INSERT INTO halves VALUES (3, 3); DELETE FROM halves WHERE id = 1});
my $unflushed = moment();
flush('halves');
is(at($unflushed, 'ann', 'TABLE halves'), '1|0', 'changes count from their flush');
prepare(q{UPDATE halves SET v = 4; SELECT FROM bifang.commit('halves')});
like(at(moment(), 'ann', 'TABLE halves'), qr/^55000:.*without\ its\ new\ rows/x, 'bifang.commit() alone leaves half an update');

# Parents.
prepare(q{CREATE TABLE mixed (id int, n int) PARTITION BY LIST (id); CREATE TABLE cold PARTITION OF mixed FOR VALUES IN (1) USING bifang;
	CREATE TABLE hot PARTITION OF mixed FOR VALUES IN (2); INSERT INTO mixed VALUES (1, 50), (2, 50);
	CREATE TABLE bounded (id int, v int) PARTITION BY RANGE (id); CREATE TABLE attached (id int, v int) USING bifang; INSERT INTO attached VALUES (15, 0);
	CREATE TABLE accounts (id int, n int) PARTITION BY LIST (id); CREATE TABLE a PARTITION OF accounts FOR VALUES IN (1) USING bifang;
	CREATE TABLE b PARTITION OF accounts FOR VALUES IN (2) USING bifang; INSERT INTO accounts VALUES (1, 50), (2, 50);
	CREATE TABLE nulls (id int, v int) PARTITION BY RANGE (id); CREATE TABLE rest PARTITION OF nulls DEFAULT USING bifang; INSERT INTO nulls VALUES (1, NULL)});
flush(qw(cold attached a b rest));
$before = moment();
prepare(q{UPDATE mixed SET n = n + 30 * (2 * id - 3); DELETE FROM attached; ALTER TABLE bounded ATTACH PARTITION attached FOR VALUES FROM (0) TO (10);
	UPDATE nulls SET v = 1; ALTER TABLE nulls ALTER v SET NOT NULL; UPDATE accounts SET n = n + 30 * (2 * id - 3)});
like(at($before, 'ann', 'SELECT sum(n) FROM mixed'), qr/^55000:\ cannot\ read\ an\ earlier\ state/x, 'a parent with a heap partition');
like(at($_, 'ann', 'SELECT * FROM bounded WHERE id = 15'), qr/^55000:\ cannot\ read\ an\ earlier\ state/x, 'rows outside the bounds') for $before, moment();
is(at($before, 'ann', 'SET LOCAL constraint_exclusion = on; SELECT id FROM attached WHERE id = 15'), 15, '... which the partition itself shows');
is($node->safe_psql('postgres', "SET bifang.as_of_timestamp = '$before'; SELECT count(*) FROM nulls WHERE v IS NULL"), 1, 'an earlier NULL');

my $between = moment();
flush('a');
my $torn = moment();
like(as('ann', q{SET LOCAL bifang.ref = 'main'; SELECT sum(n) FROM accounts}), qr/^55000:.*no\ common\ state/x, 'nor is there one on main');
for my $stage ('in the log', 'flushed since')
{
	is(at($_, 'ann', 'SELECT n FROM accounts ORDER BY id'), "50\n50", "$stage: both tables before the transfer") for $before, $between;
	like(at($torn, 'ann', $_), qr/^55000:.*no\ common\ state/x, "$stage: $_") for 'SELECT sum(n) FROM accounts', 'SELECT a.n + b.n FROM a, b';
	is(at($torn, 'ann', 'SELECT n FROM accounts WHERE id = 1'), 20, "$stage: one table alone");
	flush('b');
}
my $after = moment();
prepare('CREATE TABLE c PARTITION OF accounts FOR VALUES IN (3) USING bifang');
is(at($after, 'ann', 'SELECT n FROM accounts WHERE id < 3 ORDER BY id'), "20\n80", 'both after the transfer, beside a later partition');
like(at($after, 'ann', "$_; SELECT sum(n) FROM accounts WHERE id < 3"), qr/^55000:\ cannot\ read\ an\ earlier\ state/x, $_)
	for 'ALTER TABLE accounts DETACH PARTITION b', 'DROP TABLE b', 'ALTER TABLE accounts DETACH PARTITION b; ALTER TABLE accounts ATTACH PARTITION b DEFAULT';
prepare('DROP TABLE c');
is(at(moment(), 'ann', 'SELECT sum(n) FROM accounts'), 100, 'later times are read');

# Partitions without a snapshot.
my $no_state = qr/^55000:\ cannot\ read\ an\ earlier\ state/x;
my $unborn = qr/^58P01:.*no\ snapshot\ at\ that\ time/x;
prepare(q{CREATE TABLE q (id int) PARTITION BY LIST (id); CREATE TABLE q1 PARTITION OF q FOR VALUES IN (1) USING bifang;
	CREATE TABLE q2 PARTITION OF q FOR VALUES IN (2) USING bifang; INSERT INTO q VALUES (1)});
my $too_early = moment();
flush('q');
$before = moment();
prepare(q{CREATE TABLE q3 PARTITION OF q FOR VALUES IN (3) USING bifang; INSERT INTO q VALUES (3);
	BEGIN; CREATE TABLE q4 (id int) USING bifang; ALTER TABLE q ATTACH PARTITION q4 FOR VALUES IN (4); COMMIT; SELECT FROM pg_sleep(0.002); INSERT INTO q VALUES (1); SELECT FROM bifang.flush('q1')});
$torn = moment();
for my $stage ('in the log', 'flushed since')
{
	is(at($before, 'ann', $_), 1, "$stage: empty and later partitions add nothing") for 'TABLE q', 'SELECT count(*) FROM q', "$in_worker; SELECT max(id) FROM q";
	like(at($before, 'ann', 'TABLE q3'), $unborn, "$stage: but cannot be read alone");
	like(at($too_early, 'ann', 'TABLE q'), $unborn, "$stage: nor without one that had a snapshot");
	like(at($torn, 'ann', 'TABLE q'), qr/^55000:.*no\ common\ state/x, "$stage: their unflushed rows count");
	flush('q');
}
is(at($before, 'ann', 'INSERT INTO q2 VALUES (2) RETURNING id'), 2, 'they take rows');

# The way to a common state, with a writer that waits for the lock.
my $writer = $node->background_psql('postgres');
prepare('INSERT INTO q VALUES (1), (2); BEGIN; LOCK TABLE q IN SHARE MODE');
$writer->query_until(qr/sent/x, "\\echo sent\nINSERT INTO q VALUES (1), (2), (3);\n");
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE NOT granted});
flush('q');
my $saved = sql('SELECT clock_timestamp()');
sql('SELECT FROM pg_sleep(0.002); COMMIT');
$writer->query('SELECT 1');
$writer->quit;
for my $stage ('in the log', 'flushed since')
{
	is(at($saved, 'ann', 'SELECT count(*) FROM q'), 5, "$stage: a flush under a lock saves a common state");
	flush('q');
}

# Other ways to gain or lose rows.
prepare(q{CREATE TABLE par (id int) USING bifang; CREATE TABLE kid (id int) USING bifang; ALTER TABLE kid INHERIT par; CREATE TABLE z (id int) USING bifang;
	CREATE TABLE r (id int) PARTITION BY LIST (id); CREATE TABLE r1 PARTITION OF r FOR VALUES IN (1) USING bifang;
	INSERT INTO par VALUES (1); INSERT INTO kid VALUES (2); INSERT INTO z VALUES (8); INSERT INTO r VALUES (1)});
flush(qw(par kid z r));
$before = moment();
is(at($before, 'ann', 'SELECT sum(id) FROM par'), 3, 'a parent by inheritance');
like(at($before, 'NONE', "RESET bifang.as_of_timestamp; $_; SET LOCAL bifang.as_of_timestamp = '$before'; TABLE par"), $no_state, $_)
	for 'ALTER TABLE kid NO INHERIT par', 'DROP TABLE kid', 'ALTER TABLE z INHERIT par', 'ALTER TABLE z INHERIT kid';
like(as('ann', "$_; SET LOCAL bifang.as_of_timestamp = '$before'; TABLE r"), $no_state, $_)
	for q{CREATE FOREIGN TABLE r8 PARTITION OF r FOR VALUES IN (8) SERVER lake OPTIONS ("table" 'z')},
	q{CREATE FOREIGN TABLE r8 () SERVER lake OPTIONS ("table" 'z'); ALTER TABLE r ATTACH PARTITION r8 FOR VALUES IN (8)}, 'ALTER TABLE r DETACH PARTITION r1';
prepare('ALTER TABLE kid NO INHERIT par; ANALYZE par; ALTER TABLE z INHERIT kid; ALTER TABLE q DETACH PARTITION q2');
like(at($before, 'ann', 'TABLE par'), $no_state, 'a parent that has lost its last child');

my $archive = $node->basedir . '/dump';
run_log([ 'pg_dump', '-Fc', '-f', $archive, $node->connstr('postgres') ]);
$node->safe_psql('postgres', 'CREATE DATABASE restored');
ok(run_log([ 'pg_restore', '-1', '-d', $node->connstr('restored'), $archive ]), 'a restore in one transaction');
like(($node->psql('restored', "SET bifang.as_of_timestamp = '$before'; TABLE $_"))[2], qr/cannot\ read\ an\ earlier\ state/x, "... knows no earlier members of $_") for qw(q kid);
is(sql('DROP TABLE accounts; DROP EXTENSION bifang_fdw CASCADE; DROP TABLE mixed'), q{}, 'partitions go with their parent, and with the extension');
done_testing();
