# A mirror may be late, but a query never gets a state that its source did not have. The mirrors are driven by hand.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of behind_its_back);
use Peer;

my $lake = new_lake('reads', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'error', options => q{worker 'off'});

allow_mirrors($lake);
$lake->restart;
my ($source, $arguments) = source_of($lake, 'remote', wal_writer_delay => '5ms', client_min_messages => 'error');
my ($here, $there, $other) = map { open_session($_) } $lake, $source, $lake;
my $ingest = q{SELECT FROM bifang.ingest_schema('copy');};
my $total = 'SELECT (SELECT sum(n) FROM copy.a) + (SELECT sum(n) FROM copy.b)';

# Returns the rows, and then the SQLSTATE of each error.
sub codes { my ($session, $sql) = @_; return said($session, $sql) =~ s/^(\w{5}):\ .*/$1/gmrx; }
sub sql { my ($sql) = @_; return codes($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub migrate { my ($sql) = @_; return app($sql) . sql($ingest); }
sub alerts { return sql('SELECT table_name, alert FROM bifang.lag WHERE alert IS NOT NULL ORDER BY 1'); }
sub acknowledge { my ($table) = @_; return sql("SELECT FROM bifang.acknowledge('$table')"); }
sub message { my ($sql, $database) = @_; return join q{}, ($lake->psql($database // 'postgres', $sql))[ 1, 2 ]; }
sub transfer { my ($also) = @_; return migrate("BEGIN; UPDATE a SET n = n - 30; UPDATE b SET n = n + 30; $also; COMMIT"); }

sub stopped
{
	my $parallel = sql(q{SELECT name FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query')});
	my $in_worker = "SET $parallel = on; SELECT n_of_a(); RESET $parallel";

	migrate(q{CREATE TABLE a (id int PRIMARY KEY, n int, day date); CREATE TABLE b (LIKE a INCLUDING ALL); CREATE TABLE idle (LIKE a INCLUDING ALL);
		INSERT INTO a VALUES (1, 100); INSERT INTO b VALUES (1, 0); INSERT INTO idle VALUES (1, 5)});
	sql(q{SELECT bifang.flush('copy.a'), bifang.create_consumer('copy.a', 'reader'); CREATE FOREIGN TABLE second (n int) SERVER lake OPTIONS (namespace 'copy', "table" 'a'); CREATE VIEW of_a AS TABLE copy.a;
		CREATE FUNCTION n_of_a() RETURNS int STABLE PARALLEL SAFE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT n FROM copy.a); END'; PREPARE kept AS SELECT sum(n) FROM copy.a});
	is(sql("$total; EXECUTE kept; EXECUTE kept; SELECT n_of_a(); $in_worker"), "100\n100\n100\n100\n100", 'healthy mirrors answer');
	is(sql("SET max_parallel_workers = 0; $in_worker; RESET max_parallel_workers"), 100, 'also while the session runs a parallel plan');
	said($other, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
	transfer(q{UPDATE a SET day = 'infinity'});
	is(sql($_), '55000', "a stopped mirror fails: $_") for $total, 'TABLE copy.a', 'SELECT count(*) FROM copy.a', 'SELECT n FROM copy.a WHERE id = 1', 'EXECUTE kept', 'SELECT n_of_a()',
		'TABLE of_a', 'TABLE second', 'COPY copy.a TO STDOUT', 'CREATE TABLE taken AS TABLE copy.a', 'INSERT INTO t (i) SELECT n FROM copy.a',
		q{SELECT count(*) FROM bifang.consume(NULL::copy.a, 'reader')}, q{SELECT bifang.read_point('copy.a')};
	is(sql($in_worker), '55000', 'also in a function that a parallel worker runs');
	like(message('TABLE copy.a'), qr/an\ error\ has\ stopped\ the\ mirror.*HINT:.*bifang.acknowledge/sx, 'and names the way out');
	is(sql('SELECT n FROM copy.b'), 30, 'the other mirrors go on');
	is(codes($other, "$total; COMMIT"), 100, 'an older snapshot has the states of its own time');
	like(sql('EXPLAIN TABLE copy.a'), qr/Scan/x, 'a plan needs no rows');

	my ($dump, $complaints) = run_command([ 'pg_dump', $lake->connstr('postgres') ]);
	$lake->safe_psql('postgres', 'CREATE DATABASE restored');
	like($complaints . message("\\o /dev/null\n$dump\n\\o\nTABLE copy.b; TABLE copy.a", 'restored'), qr/\A1\|30\|[^\n]*has\ stopped/x, 'a dump succeeds, and has the state too');
	$lake->safe_psql('postgres', 'DROP DATABASE restored');

	my $standby = PostgreSQL::Test::Cluster->new('reads_standby');
	$lake->backup('base');
	$standby->init_from_backup($lake, 'base', has_streaming => 1);
	$standby->start;
	like(join(q{}, ($standby->psql('postgres', 'TABLE copy.b; TABLE copy.a'))[ 1, 2 ]), qr/\A1\|30\|.*has\ stopped/x, 'so has a standby');
	$standby->stop;

	acknowledge('copy.a');
	is(sql($total), 130, 'its owner can accept it');
	migrate('UPDATE a SET day = NULL');
	is(sql($total) . alerts(), 100, 'it goes on when the cause is gone');
	transfer(q{UPDATE a SET day = 'infinity'});
	is(sql($total), '55000', 'and the consent has ended with the cause');
	sql('DROP VIEW of_a; DROP FOREIGN TABLE second');
	return migrate('UPDATE a SET day = NULL');
}

# An ingest of one mirror leaves a large copy of another one to the worker.
sub positions
{
	my $with_idle = 'SELECT a.n + i.n FROM copy.a a JOIN copy.idle i ON i.id = 1 WHERE a.id = 1';
	my $of_b = q{SELECT FROM bifang.ingest('copy.b');};

	migrate(q{ALTER TABLE a ADD pad text; INSERT INTO a SELECT g, 0, NULL, repeat('x', 1000) FROM generate_series(2, 20000) g});
	app('VACUUM FULL a');
	is(sql(qq{$of_b SELECT state FROM bifang.mirrors WHERE source_name = 'shop.a'; $total}), "copying\n100", 'a mirror that waits for its copy joins idle ones');
	app('BEGIN; UPDATE a SET n = n - 30 WHERE id = 1; UPDATE b SET n = n + 30; COMMIT');
	is(sql("$of_b $total"), '40001', 'but none that has changed since');
	is(sql($_), '40001', "in whatever way: $_") for 'SELECT n FROM copy.b WHERE n > (SELECT max(n) FROM copy.a)', 'SELECT n FROM copy.b WHERE id IN (SELECT id FROM copy.a)',
		'SELECT count(*) FROM (SELECT n FROM copy.a UNION ALL SELECT n FROM copy.b) u', 'COPY (SELECT a.n + b.n FROM copy.a a JOIN copy.b b USING (id)) TO STDOUT';
	is(sql("SELECT sum(n) FROM copy.a; SELECT n FROM copy.b; $with_idle") . alerts(), "40\n90\n45", 'each answers alone, and with an idle one, without an alert');
	said($other, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
	is(sql("$ingest $total"), 100, 'the copy ends the refusal');
	is(codes($other, "$total; ROLLBACK"), '40001', 'but not for an older snapshot');

	migrate('CREATE TABLE gone (id int); INSERT INTO gone VALUES (1)');
	migrate('DROP TABLE gone');
	is(sql('TABLE copy.gone; SELECT count(*) FROM copy.gone, copy.b') . alerts(), "1\n55000", 'the mirror of a dropped table answers only alone');
	acknowledge('copy.gone');
	return is(sql('SELECT count(*) FROM copy.gone, copy.b'), 1, 'unless its owner accepts it as an archive');
}

sub missing_rows
{
	migrate(q{CREATE TABLE parts (id int PRIMARY KEY, pad text) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10); INSERT INTO parts VALUES (1)});
	app(q{BEGIN; CREATE TABLE high (LIKE parts INCLUDING ALL); INSERT INTO high SELECT g, repeat('x', 1000) FROM generate_series(10, 20008) g;
		ALTER TABLE parts ATTACH PARTITION high DEFAULT; INSERT INTO parts VALUES (2); COMMIT});
	is(sql(q{SELECT FROM bifang.ingest('copy.b'); SELECT count(*) FROM copy.parts}) . alerts(), '40001', 'a mirror fails while it lacks the rows of a new partition');
	app('TRUNCATE low');
	is(sql(q{SELECT FROM bifang.ingest('copy.b'); SELECT count(*) FROM copy.parts}), '40001', 'also when it needs a whole copy by then');
	is(sql("$ingest SELECT count(*) FROM copy.parts"), 19_999, 'until it has them');

	migrate('CREATE TABLE parent (id int); CREATE TABLE child () INHERITS (parent); INSERT INTO child VALUES (1)');
	is(sql('SELECT count(*) FROM copy.child; SELECT count(*) FROM copy.parent'), "1\n55000", 'a mirror fails while its source has children');
	migrate('DROP TABLE child');
	return is(sql('SELECT count(*) FROM copy.parent'), 0, 'and answers when they are gone');
}

sub columns
{
	migrate('CREATE TABLE c (id int PRIMARY KEY, v int, w int, m numeric(4,1)); INSERT INTO c VALUES (1, 2, 3, 4)');
	sql('CREATE VIEW of_v AS SELECT v FROM copy.c; CREATE VIEW of_w AS SELECT w FROM copy.c; CREATE VIEW halves AS SELECT w / 2 AS half FROM copy.c; CREATE VIEW sums AS SELECT sum(m) FROM copy.c');
	migrate('ALTER TABLE c DROP v');
	is(sql($_), '55000', "a column has lost its source: $_") for 'TABLE of_v', 'TABLE copy.c', 'SELECT id FROM copy.c WHERE v IS NULL', 'SELECT c FROM copy.c';
	is(sql('SELECT id, w FROM copy.c; TABLE of_w'), "1|3\n3", 'the other columns answer');
	sql(q{CREATE FOREIGN TABLE other_c (was int OPTIONS (column_name 'v'), v int OPTIONS (column_name 'w'), id int) SERVER lake OPTIONS (namespace 'copy', "table" 'c')});
	is(sql('SELECT id, v FROM other_c; SELECT count(*) FROM other_c'), "1|3\n1", 'also through a second name');
	is(sql($_), '55000', "which fails for that column: $_") for 'SELECT was FROM other_c', 'SELECT o FROM other_c o', 'SELECT c.id, o.was FROM copy.c c, other_c o';
	sql('DROP FOREIGN TABLE other_c');
	is(sql('DROP VIEW of_v; ALTER TABLE copy.c DROP v; ALTER TABLE copy.c ADD mine int; SELECT mine FROM copy.c'), '55000', 'a column that was added to the mirror has none either');
	sql('ALTER TABLE copy.c DROP mine');
	migrate('ALTER TABLE c ALTER m TYPE numeric(8,1), ALTER w TYPE bigint');
	is(sql('TABLE sums; TABLE halves') . alerts(), "4.0\n1", 'views follow wider types');
	migrate('ALTER TABLE c ALTER w TYPE numeric');
	is(sql('TABLE of_w; TABLE halves') . alerts(), "3\n55000c|stale", 'a view that computes with a column of another type fails');
	is(sql('DROP VIEW halves; CREATE VIEW halves AS SELECT round(w / 2, 1) FROM copy.c; TABLE halves') . alerts(), '1.5', 'until it is created again');

	migrate(q{CREATE TABLE x (id int); CREATE TABLE refs (id int PRIMARY KEY, r regclass); INSERT INTO refs VALUES (1, 'x')});
	migrate('ALTER TABLE x RENAME TO y');
	is(sql('SELECT r FROM copy.refs'), 'shop.y', 'a regclass follows a rename');

	migrate(q{CREATE TYPE mood AS ENUM ('low'); CREATE TABLE moods (m mood); INSERT INTO moods VALUES ('low')});
	sql('CREATE TABLE report USING bifang AS TABLE copy.moods');
	migrate(q{ALTER TYPE mood RENAME VALUE 'low' TO 'sad'});
	is(sql('TABLE copy.moods; SELECT n FROM copy.idle'), "5\n55000", 'a label is not renamed below the rows of another lake table');
	return is(sql("ALTER TABLE report ALTER m TYPE text; $ingest TABLE copy.moods; TABLE report"), "sad\nlow", 'until that table has another type');
}

sub compared
{
	sql(behind_its_back('copy.idle', 'UPDATE copy.idle SET n = 6'));
	is(sql(q{SELECT difference FROM bifang.verify_mirror('copy.idle'); TABLE copy.idle}) . alerts(), "different\n55000idle|differs", 'a mirror fails once a comparison has found a difference');
	return is(sql(q{SELECT FROM bifang.reload_mirror('copy.idle'); SELECT n FROM copy.idle}) . alerts(), 5, 'until it is copied again');
}

sub patterns
{
	app('CREATE TABLE users (id int PRIMARY KEY, pw text)');
	like(message("SELECT bifang.mirror_schema($arguments, exclude => '{users.password}')"), qr/ERROR:\ \ pattern\ "users.password"\ matches\ no/x, 'a pattern must match');
	is(sql(qq{SELECT FROM bifang.mirror_schema($arguments, exclude => '{users.pw, "vault.pin IF EXISTS"}')}), q{}, 'unless it is for a later table');
	migrate('DROP TABLE users; CREATE TABLE vault (id int PRIMARY KEY, pin int); INSERT INTO vault VALUES (1, 7)');
	is(sql('TABLE copy.vault'), 1, 'which it then matches');
	return is(sql(qq{SELECT FROM bifang.mirror_schema($arguments, exclude => '{users.pw, "vault.pin IF EXISTS"}')}), q{}, 'an earlier pattern can be repeated');
}

sub singles
{
	my $sum = 'SELECT one.n + two.n FROM one, two';
	my %of = map { $_ => "SELECT FROM bifang.ingest('$_');" } qw(one two);

	sql('CREATE TABLE h1 (id int PRIMARY KEY, n int); CREATE TABLE h2 (LIKE h1 INCLUDING ALL); INSERT INTO h1 VALUES (1, 100); INSERT INTO h2 VALUES (1, 0)');
	sql(q{SELECT bifang.create_mirror('h1', 'one', 'lake'); SELECT bifang.create_mirror('h2', 'two', 'lake')});
	is(sql($_), '55000', "a mirror is read-only: $_") for 'DELETE FROM one', 'INSERT INTO one VALUES (2)', 'UPDATE one SET n = 1', 'TRUNCATE one', 'ALTER TABLE one SET (read_only = false)',
		'ALTER FOREIGN TABLE one OPTIONS (DROP read_only)', q{ALTER FOREIGN TABLE copy.b OPTIONS (SET read_only 'false')};
	is(sql(qq{ALTER FOREIGN TABLE one OPTIONS (SET "table" '$_')}), '55000', "it keeps its lake table: $_") for qw(two t missing);
	is(sql(q{SELECT FROM bifang.rename_table('lake', 'public', 'one', 'public', 'first'); ALTER FOREIGN TABLE one OPTIONS (SET "table" 'first'); SELECT n FROM one}), 100, 'under any name');
	is(sql("INSERT INTO twin (i) VALUES (1); $of{two} $sum"), 100, 'single mirrors can be joined at any positions, if no change lies between them');
	said($other, 'BEGIN; LOCK two IN SHARE MODE');
	is(sql("BEGIN; UPDATE h1 SET n = 70; UPDATE h2 SET n = 30; COMMIT; $of{one} $sum"), '40001', 'but not if only one has a transaction');
	said($other, 'COMMIT');
	sql($of{two});
	acknowledge('two');
	is(sql("UPDATE h1 SET n = 71; $of{one} $sum; $of{two} UPDATE h1 SET n = 72; $of{one} $sum"), "101\n102", 'the owner can accept that for good');
	return is(sql(q{SELECT FROM bifang.drop_mirror('one'); CREATE ROLE ann; ALTER TABLE h2 OWNER TO ann; SET ROLE ann; DROP TABLE h2; RESET ROLE;
		DELETE FROM one; DELETE FROM two; SELECT count(*) FROM one, two}), 0, 'a former mirror takes writes');
}

sub lake_partitions
{
	my $tree = q{CREATE TABLE %1$s (id int) PARTITION BY LIST (id); CREATE TABLE %1$s1 PARTITION OF %1$s FOR VALUES IN (1); INSERT INTO %1$s VALUES (1);};
	my @ways = (q{SELECT bifang.move_to_lake('%s1', 'lake')}, 'CREATE TABLE public.new PARTITION OF %s FOR VALUES IN (2) USING bifang',
		'CREATE FOREIGN TABLE public.new PARTITION OF %s FOR VALUES IN (2) SERVER lake', 'ALTER TABLE %s ATTACH PARTITION loose FOR VALUES IN (2)');

	sql('CREATE SCHEMA here; CREATE SCHEMA sent; CREATE TABLE loose (id int) USING bifang;' . join q{}, map { sprintf $tree, $_ } qw(here.p alone published sent.p free));
	sql(q{SELECT bifang.create_mirror('alone', 'of_alone', 'lake')});
	sql(q{SELECT bifang.mirror_schema('here', 'there', 'lake'); CREATE PUBLICATION few FOR TABLE published, TABLES IN SCHEMA sent});
	for my $parent (qw(here.p alone published sent.p))
	{
		is(join(q{ }, map { sql(sprintf $_, $parent) } @ways), '55000 55000 55000 55000', "$parent gets no lake partition");
	}
	is(sql(q{SELECT FROM bifang.ingest_schema('there'); SELECT bifang.move_to_lake('here.p1', 'lake')}), '55000', 'nor once it has its mirror');
	is(sql(q{CREATE TABLE here.p2 PARTITION OF here.p FOR VALUES IN (2); SELECT bifang.move_to_lake('free1', 'lake')}), 1, 'heap partitions and other parents are not concerned');
	is(sql($_), '55000', "a lake partition is not published: $_") for 'CREATE PUBLICATION q FOR TABLE free', 'CREATE PUBLICATION q FOR ALL TABLES', 'CREATE PUBLICATION q FOR TABLES IN SCHEMA public',
		'ALTER PUBLICATION few ADD TABLE free', 'ALTER TABLE free SET SCHEMA sent';
	return is(sql('CREATE TABLE free2 PARTITION OF free DEFAULT; CREATE PUBLICATION q FOR TABLE free2'), q{}, 'its heap siblings can be');
}

app('SET ROLE app; SET search_path = shop');
sql("SELECT FROM bifang.mirror_schema($arguments)");
$_->() for \&stopped, \&positions, \&missing_rows, \&columns, \&compared, \&patterns, \&singles, \&lake_partitions;
unlike(slurp_file($source->logfile), qr/replication\ slot.*does\ not\ exist/x, 'the source logs no error about the first slot');
$_->quit for $here, $there, $other;
done_testing();
