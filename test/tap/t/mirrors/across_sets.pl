# The mirrors of two schemas of one source, and a schema's beside a single one, are joined only at a common moment.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of await_following);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'error', wal_writer_delay => '5ms');
my ($lake, $source, $here, $there, @arguments);
my $total = 'SELECT a.n + b.n FROM copy.a, bank_copy.b';
my %ingest = map { $_ => "SELECT FROM bifang.ingest_schema('$_');" } qw(copy bank_copy);
my $all = "$ingest{copy} $ingest{bank_copy} $ingest{copy}";

# Returns the rows, and then the SQLSTATE of each error.
sub sql { my ($sql) = @_; return said($here, $sql) =~ s/^(\w{5}):\ .*/$1/gmrx; }
sub app { my ($sql) = @_; return said($there, $sql); }
sub transfer { return app('BEGIN; UPDATE shop.a SET n = n - 30; UPDATE bank.b SET n = n + 30; COMMIT'); }

sub start
{
	my ($kind) = @_;

	$lake = new_lake("across_$kind", %settings, 'bifang.worker_naptime' => '1h', 'bifang.worker_launch_interval' => 1);
	allow_mirrors($lake);
	$lake->append_conf('postgresql.conf', "max_wal_senders = 10\nmax_worker_processes = 16");
	$lake->restart;
	($source, my $arguments) = source_of($lake, $kind, %settings);
	($here, $there) = map { open_session($_) } $lake, $source;
	app(q{CREATE SCHEMA bank AUTHORIZATION app; SET ROLE app; CREATE TABLE shop.a (id int PRIMARY KEY, n int); INSERT INTO shop.a VALUES (1, 100);
		CREATE TABLE shop.names (LIKE shop.a INCLUDING ALL); INSERT INTO shop.names VALUES (1, 5); CREATE TABLE bank.b (LIKE shop.a INCLUDING ALL); INSERT INTO bank.b VALUES (1, 0)});
	@arguments = ($arguments, $arguments =~ s/'shop',\ 'copy'/'bank', 'bank_copy'/rx);
	sql("SELECT FROM bifang.mirror_schema($_)") for @arguments;
	return sql($all);
}

# The server evaluates some expressions under a snapshot that no query owns. One mirror is behind here.
sub without_query
{
	my $block = 'DO $$ DECLARE x int; y int; BEGIN %s; END $$';
	my $loop = sprintf $block, 'FOR i IN 1 .. 3000 LOOP x := of_a(); END LOOP';
	my $bytes = q{SELECT sum(total_bytes) < 200000 FROM pg_backend_memory_contexts WHERE name = 'TopTransactionContext' OR name ~ 'mirror reads'};

	sql(q{CREATE PROCEDURE take(x int, y int) LANGUAGE sql AS ''; PREPARE plus(int) AS SELECT $1; PREPARE plus_b(int) AS SELECT $1 + n FROM bank_copy.b;
		CREATE FUNCTION in_turn() RETURNS int LANGUAGE plpgsql AS 'DECLARE x int := of_a(); BEGIN RETURN x + of_b(); END'; CREATE TABLE noted (n int);
		ALTER FUNCTION of_a PARALLEL RESTRICTED; ALTER FUNCTION of_b PARALLEL RESTRICTED});
	is(sql($_), '40001', "and those of one expression: $_")
		for 'CALL take(of_a(), of_b())', 'EXECUTE plus(of_a() + of_b())', 'EXECUTE plus_b(of_a())', sprintf($block, 'x := of_a() + of_b()'), sprintf($block, 'COMMIT; x := of_a() + of_b()');
	is(sql($_), q{}, "but not those of two: $_")
		for map { sprintf $block, $_ } 'FOR i IN 1 .. 9 LOOP x := of_a(); y := of_b(); END LOOP', 'x := of_a(); COMMIT; y := of_b(); ROLLBACK; x := of_a()';
	is(sql('BEGIN; EXECUTE plus(of_a()); EXECUTE plus(of_b()); SELECT in_turn(); SELECT in_turn() + of_b(); COMMIT'), "100\n30\n130\n160", 'a volatile function has snapshots of its own');
	is(sql('BEGIN; DECLARE c CURSOR FOR SELECT of_a(); DECLARE d CURSOR FOR SELECT of_b(); FETCH c; FETCH d; COMMIT'), "100\n30", 'and so has each cursor');
	is(sql('BEGIN; DECLARE c CURSOR FOR SELECT CASE g WHEN 1 THEN of_a() ELSE of_b() END FROM generate_series(1, 2) g; FETCH c; SELECT of_b(); FETCH c; ROLLBACK'),
		"100\n30\n40001", 'whose rows are one join');
	is(sql('BEGIN; INSERT INTO noted SELECT n FROM copy.a; UPDATE noted SET n = n + of_b(); TABLE noted; COMMIT'), 130, 'statements that write read mirrors in turn');
	is(sql('BEGIN; SET LOCAL parallel_setup_cost = 0; SET LOCAL parallel_tuple_cost = 0; SET LOCAL min_parallel_table_scan_size = 0;'
			. 'SELECT of_a() FROM noted; SELECT of_b() FROM noted; SELECT of_a() + of_b() FROM noted; ROLLBACK'), "100\n30\n40001", 'and so do the leaders of parallel plans');
	return is(sql("BEGIN; $loop; $bytes; COMMIT"), 't', 'a long loop keeps no memory');
}

sub two_schemas
{
	my ($kind) = @_;
	my $apart = 'SELECT n FROM copy.a; SELECT n FROM bank_copy.b';

	sql(q{CREATE FUNCTION of_a() RETURNS int STABLE LANGUAGE sql AS 'SELECT n FROM copy.a'; CREATE FUNCTION of_b() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT n FROM bank_copy.b); END';
		CREATE FUNCTION of_both() RETURNS int STABLE LANGUAGE plpgsql AS 'DECLARE a int; b int; BEGIN SELECT n INTO a FROM copy.a; SELECT n INTO b FROM bank_copy.b; RETURN a + b; END';
		CREATE FUNCTION ratio(d int) RETURNS int STABLE LANGUAGE sql AS 'SELECT (a.n + b.n) / (d + a.id - 1) FROM copy.a, bank_copy.b';
		CREATE FUNCTION caught(d int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN ratio(d); EXCEPTION WHEN division_by_zero THEN RETURN NULL; END'});
	is(sql($total), 100, "$kind: two schemas are joined");
	transfer();
	is(sql("$total; $ingest{bank_copy} $total"), "100\n40001", 'but not while only one has a transaction');
	is(sql("BEGIN; $apart; COMMIT"), "100\n30", 'statements with snapshots of their own answer');
	is(sql("BEGIN ISOLATION LEVEL REPEATABLE READ; $apart; ROLLBACK; SELECT n FROM bank_copy.b"), "100\n30\n40001", 'those of one snapshot count as a join');
	is(sql($_), '40001', "so do the functions of one statement: $_") for 'SELECT n + of_b() FROM copy.a', 'SELECT CASE WHEN n > 0 THEN of_b() END FROM copy.a', 'SELECT of_a() + of_b()', 'SELECT of_both()';
	my $parallel = sql(q{SELECT name FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query')});
	is(sql("ALTER FUNCTION of_a PARALLEL SAFE; SET $parallel = on; SELECT of_a(); RESET $parallel"), '40001', 'a parallel worker counts all mirrors that its leader may read');
	is(sql('SELECT of_a(); SELECT of_b(); DO $$ BEGIN PERFORM of_a(); PERFORM of_b(); END $$'), "100\n30", 'but not those of two');
	without_query();
	like(($lake->psql('postgres', $total))[2], qr/copy.a\ is\ behind\ mirror\ bank_copy.b.*HINT:.*ingest_schema\('copy'\).*acknowledge\('copy.a'\)/sx, 'the error names the ways out');
	is(sql("$ingest{copy} $total"), 100, 'the ingest of the other one ends the refusal');
	transfer();
	sql('BEGIN; SELECT caught(0)');
	$lake->safe_psql('postgres', $ingest{copy});
	is(sql('SELECT caught(1); ROLLBACK'), '40001', 'the check of a query that has failed counts no more');
	is(sql($total), '40001', 'either can be the one that is behind');
	sql($ingest{bank_copy});
	app('BEGIN; ALTER TABLE bank.b ADD x int DEFAULT 5; UPDATE shop.a SET n = n; COMMIT');
	is(sql("$ingest{bank_copy} $total"), '40001', 'a new column is a change too');
	sql($all);

	# The snapshot has the later position of one schema, and the other's rows stay the same up to there.
	app('UPDATE shop.a SET n = n + 1; UPDATE shop.a SET n = n - 1');
	sql("$ingest{copy} BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
	is(sql('SELECT m.n + b.n FROM copy.names m, bank_copy.b'), 65, 'a table that has not changed is joined at the earlier position');
	$lake->safe_psql('postgres', $ingest{bank_copy});
	is(sql("$total; COMMIT"), 100, 'a later ingest without changes vouches for an earlier snapshot');
	transfer();
	sql("$ingest{copy} BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
	$lake->safe_psql('postgres', $ingest{bank_copy});
	return is(sql("$total; ROLLBACK"), '40001', 'one with changes does not');
}

sub beside_single
{
	my ($kind) = @_;
	my $sum = 'SELECT a.n + o.n FROM copy.a, one o';
	my $of_one = q{SELECT FROM bifang.ingest('one');};

	sql(q{CREATE TABLE h (id int PRIMARY KEY, n int); INSERT INTO h VALUES (1, 0); SELECT bifang.create_mirror('h', 'one', 'lake')});
	if ($kind eq 'remote')
	{
		is(sql($sum), '40001', 'without a follower, another source must answer once after a new slot');
		sql($ingest{copy});
		app('UPDATE shop.a SET n = 10');
		return is(sql("UPDATE h SET n = 1; $of_one $sum"), 11, 'the mirrors of different sources have no common moment to keep');
	}
	is(sql("$ingest{copy} $sum"), 10, 'a single mirror is joined with a schema\'s');
	is(sql("BEGIN; UPDATE shop.a SET n = n - 5; UPDATE h SET n = n + 5; COMMIT; $of_one $sum"), '40001', 'but not if it is ahead');
	is(sql("$ingest{copy} BEGIN; UPDATE shop.a SET n = n + 5; UPDATE h SET n = n - 5; COMMIT; $ingest{copy} $sum"), '40001', 'or behind');
	is(sql("$of_one $sum"), 10, 'until its ingest');
	is(sql(q{BEGIN; UPDATE bifang.schema_mirror SET holder = '1/1 ' WHERE target_schema = 'copy';} . "$total; ROLLBACK"), '40001', 'the positions in a dump are those of another cluster');
	sql(q{SELECT FROM bifang.acknowledge('one'); SELECT FROM bifang.reload_mirror('one')});
	is(sql($sum), '40001', 'a reload takes its consent back');
	return sql($all);
}

# An idle follower stores its position only once an hour here, unless another schema is ahead.
sub with_followers
{
	my ($kind) = @_;

	start_worker($lake);
	$lake->poll_query_until('postgres', q{SELECT count(*) = 2 FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror'});
	app('UPDATE shop.a SET n = 77');
	$lake->poll_query_until('postgres', 'SELECT n = 77 FROM copy.a');
	ok($lake->poll_query_until('postgres', "SELECT ($total) = 167"), 'the follower of an idle schema keeps up with a busy one');
	if ($kind eq 'local')
	{
		$lake->poll_query_until('postgres', q{SELECT EXISTS (SELECT FROM bifang.work WHERE kind = 'ingest' AND ended_at IS NOT NULL)});
		app('UPDATE shop.names SET n = 4');
		$lake->poll_query_until('postgres', 'SELECT n = 4 FROM copy.names');
		ok($lake->poll_query_until('postgres', 'SELECT m.n + o.n = 4 FROM copy.names m, one o'), 'and it moves a quiet single mirror that a join waits for');
	}
	stop_worker($lake);
	return $lake->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror'});
}

# A foreign server for a database of the source, and the mirrors of its schema bank.
sub mirror_through
{
	my ($name, $database) = @_;

	return sql(qq{CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $source->host ]}', port '@{[ $source->port ]}', dbname '$database');
		CREATE USER MAPPING FOR CURRENT_USER SERVER $name OPTIONS (user '@{[ app('SELECT session_user') ]}');
		SELECT FROM bifang.mirror_schema('bank', '$name', 'lake', '$name'); SELECT FROM bifang.ingest_schema('$name')});
}

sub other_servers
{
	my ($kind) = @_;
	my $sum = 'SELECT a.n + b.n FROM copy.a, again.b';
	my $again = q{SELECT FROM bifang.ingest_schema('again');};

	$source->safe_psql('postgres', 'CREATE DATABASE other');
	$source->safe_psql('other', 'CREATE SCHEMA bank; CREATE TABLE bank.b (id int PRIMARY KEY, n int); INSERT INTO bank.b VALUES (1, 1000)');
	mirror_through('again', 'postgres');
	mirror_through('other', 'other');
	is(sql("$all $again $sum"), 167, "$kind: another foreign server has the same source");
	transfer();
	is(sql("$again $sum"), '40001', 'so its mirrors are not joined if they are ahead');
	is(sql("$ingest{copy} $sum"), 167, 'until the others follow');
	transfer();
	is(sql("$ingest{copy} $sum"), '40001', 'or if they are behind');
	is(sql('SELECT b.n FROM copy.a, other.b'), 1000, 'another database of that server is another source');
	sql(q{UPDATE bifang.schema_mirror SET history = regexp_replace(history, '^((\S+ ){4}\S+) .*', '\1')});
	is(sql($sum), '40001', 'an earlier release has stored only the cluster, which is enough');
	is(sql(qq{SELECT FROM bifang.ingest_schema('other'); UPDATE shop.a SET n = n; $ingest{copy} SELECT b.n FROM copy.a, other.b}), 1000, 'and the next round adds the database')
		if $kind eq 'local';

	start_worker($lake);
	app('UPDATE bank.b SET n = 1');
	$lake->poll_query_until('postgres', 'SELECT n = 1 FROM again.b');
	ok($lake->poll_query_until('postgres', 'SELECT b.n = 1 FROM copy.names, again.b'), 'an idle schema keeps up with one of another foreign server');
	ok($lake->poll_query_until('postgres', 'SELECT b.n = 1 FROM one, again.b'), 'and so does a single mirror');
	stop_worker($lake);
	$lake->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror'});
	app('UPDATE shop.a SET n = 77; UPDATE bank.b SET n = 90');
	return sql("DROP SCHEMA again, other CASCADE; $all");
}

# The standby reads the positions that the primary has stored.
sub on_standby
{
	my ($kind) = @_;
	my $standby = PostgreSQL::Test::Cluster->new("standby_$kind");

	app('UPDATE shop.a SET n = 77; UPDATE bank.b SET n = 90');
	sql($all);
	$lake->backup('base');
	$standby->init_from_backup($lake, 'base', has_streaming => 1);
	$standby->start;
	my $session = open_session($standby);
	my $there_too = sub {
		my ($sql) = @_;

		$lake->wait_for_catchup($standby);
		return said($session, $sql) =~ s/^(\w{5}):\ .*/$1/gmrx;
	};

	is($there_too->($total), 167, "$kind: a standby joins two schemas");
	transfer();
	sql($ingest{copy});
	is($there_too->("$total; CALL take(of_a(), of_b()); BEGIN; SELECT of_a(); SELECT of_b(); COMMIT"), "47\n90\n40001\n40001", 'but not while only one has a transaction');
	sql($ingest{bank_copy});
	is($there_too->($total), 167, 'and again when the other has it');
	transfer();
	sql($ingest{bank_copy});
	$there_too->('SELECT');
	$session->quit;
	$_->quit for $here, $there;
	$lake->stop;
	$standby->promote;
	($lake, $source) = ($standby, $kind eq 'local' ? $standby : $source);
	($here, $there) = map { open_session($_) } $lake, $source;
	is(sql($total), '40001', 'its promotion changes no position');
	sql("SELECT FROM bifang.mirror_schema($_)") for @arguments;
	is(sql($total), '40001', 'and neither does its claim of new slots');
	transfer();
	is(sql("$ingest{copy} $total"), '40001', 'one schema is copied again');
	is(sql("$all $total"), 167, 'and then the other');
	transfer();
	return is(sql("$ingest{bank_copy} $total"), '40001', 'the check goes on too');
}

# The new primary lacks a transaction, and writes its own WAL at the positions that the mirrors have passed.
sub source_fails_over
{
	my $next = PostgreSQL::Test::Cluster->new('next_source', install_path => $source->install_path);
	my $more_wal = 'SELECT pg_current_xact_id(); SELECT pg_switch_wal(); SELECT pg_current_xact_id();';

	sql($all);
	$source->backup('base');
	$next->init_from_backup($source, 'base', has_streaming => 1);
	transfer();
	app($more_wal x 6);
	is(sql("$all $total"), 167, 'both schemas have a transaction that the next primary lacks');
	$there->quit;
	$source->stop;
	$next->start;
	$next->promote;
	($source, $there) = ($next, open_session($next));
	app($more_wal x 2);
	sql("ALTER SERVER app OPTIONS (SET port '@{[ $next->port ]}')");
	is(sql("$ingest{copy} $total"), '40001', 'positions on two timelines have no common moment');
	return is(sql("$all $total"), 167, 'until both schemas have met the new primary');
}

sub acknowledged
{
	transfer();
	sql(q{SELECT FROM bifang.acknowledge('copy.a')});
	is(sql("$ingest{bank_copy} $total"), 197, 'the owner can accept such joins');
	sql($ingest{copy});
	transfer();
	is(sql("$ingest{copy} $total"), 137, 'for good, and whichever is behind');
	app('UPDATE shop.names SET n = 6');
	is(sql("$ingest{copy} SELECT m.n + b.n FROM copy.names m, bank_copy.b"), '40001', 'but only for that mirror');
	return is(sql("SELECT FROM bifang.reload_mirror('copy.a'); $total"), '40001', 'and only until it is reloaded');
}

for my $kind (qw(local remote))
{
	start($kind);
	two_schemas($kind);
	beside_single($kind);
	with_followers($kind);
	other_servers($kind);
	acknowledged();
	on_standby($kind);
	source_fails_over() if $kind eq 'remote';
	$_->quit for $here, $there;
	$_->stop for $lake, $kind eq 'remote' ? $source : ();
}
done_testing();
