# What mirrors do to a source on another server: replica identities, locks, overlapping writers and restores.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(source_of contents_query await_following);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my $lake = new_lake('guest', %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);
my ($source, $arguments) = source_of($lake, 'remote', %settings, log_lock_waits => 'on', deadlock_timeout => '5ms');
my $IDENTITIES = q{SELECT string_agg(relname || ':' || relreplident::text, ' ' ORDER BY relname) FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relkind = 'r'};

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $source->safe_psql('postgres', "SET ROLE app; SET search_path = shop; $sql"); }
sub await { my ($sql) = @_; return $lake->poll_query_until('postgres', $sql); }
sub follows { my ($name, $title) = @_; return is(await_following($lake, $source) . sql(contents_query('copy', $name)), app(contents_query('shop', $name)), $title); }
sub identities { my ($expected, $title) = @_; return ok($source->poll_query_until('postgres', $IDENTITIES, $expected), $title); }
sub session { my $session = open_session($source); said($session, 'SET ROLE app; SET search_path = shop'); return $session; }

sub drop_all
{
	app(q{SELECT format('DROP TABLE IF EXISTS %I', relname) FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relkind IN ('r', 'p') \gexec});
	return await_following($lake, $source);
}

sub rules
{
	app(q{CREATE TABLE keyed (id int PRIMARY KEY, v int); CREATE TABLE loose (id int, v int); CREATE TABLE hidden (id int PRIMARY KEY, v int);
		CREATE TABLE coded (id int NOT NULL, v int); CREATE UNIQUE INDEX code ON coded (id); ALTER TABLE coded REPLICA IDENTITY USING INDEX code;
		CREATE TABLE parts (id int PRIMARY KEY, v int) PARTITION BY LIST (id); CREATE TABLE parts1 PARTITION OF parts DEFAULT;
		CREATE TABLE own (id int, v int) PARTITION BY LIST (v); CREATE TABLE own1 PARTITION OF own (PRIMARY KEY (id)) DEFAULT});
	app("INSERT INTO $_ VALUES (1, 1), (2, 2)") for qw(keyed loose hidden coded parts own);
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{hidden.id}')");
	await_following($lake, $source);
	is(app($IDENTITIES), 'coded:i hidden:f keyed:d loose:f own1:f parts1:d', 'only tables whose mirrors have no key get FULL');
	sql('ALTER SYSTEM SET bifang.worker = off; SELECT pg_reload_conf()');
	await(q{SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror'});
	app("UPDATE $_ SET v = 3 WHERE id = 1") for qw(keyed loose hidden coded parts own);
	is(sql(q{SELECT bifang.ingest_schema('copy')}), 6, 'and none needs a copy for an UPDATE');
	sql('ALTER SYSTEM RESET bifang.worker; SELECT pg_reload_conf()');
	app('ALTER TABLE loose ADD PRIMARY KEY (id); ALTER TABLE keyed DROP CONSTRAINT keyed_pkey');
	identities('coded:i hidden:f keyed:f loose:d own1:f parts1:d', 'the identities follow the keys');
	sql(q{ALTER SERVER app OPTIONS (replica_identity 'full')});
	identities('coded:f hidden:f keyed:f loose:f own1:f parts1:f', 'an option asks for FULL');
	app('BEGIN; ALTER TABLE loose DROP CONSTRAINT loose_pkey; UPDATE loose SET v = 4; ALTER TABLE loose ADD PRIMARY KEY (id, v); COMMIT');
	follows('loose', 'which lets a migration update a table without its key');
	sql('ALTER SERVER app OPTIONS (DROP replica_identity)');
	identities('coded:i hidden:f keyed:f loose:d own1:f parts1:d', 'and is undone');
	return drop_all();
}

# Leaves a transaction open that has begun before the mirrors have heard of the DDL.
sub unseen
{
	my ($session, $ddl, $statement) = @_;

	sql('ALTER SYSTEM SET bifang.worker = off; SELECT pg_reload_conf()');
	await(q{SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror'});
	said($session, "$ddl; BEGIN; $statement");
	return sql('ALTER SYSTEM RESET bifang.worker; SELECT pg_reload_conf()');
}

sub reports
{
	my ($report, $logged) = (session(), -s $source->logfile);

	unseen($report, 'CREATE TABLE a (id int PRIMARY KEY); INSERT INTO a VALUES (1); CREATE TABLE b (id int); INSERT INTO b VALUES (1)', 'SELECT FROM a, b');
	ok(await(q{SELECT state = 'following' FROM bifang.mirrors WHERE source_name = 'shop.a'}), 'a table with a key is mirrored beside a report');
	app('UPDATE b SET id = 2');
	ok(await(q{SELECT failures > 1 FROM bifang.schema_mirror_table WHERE source_name = 'b'}), 'one without a key waits for its end');
	said($report, 'COMMIT');
	follows('a|b', 'and follows then');
	unseen($report, 'ALTER TABLE a DROP CONSTRAINT a_pkey', 'SELECT FROM a');
	ok($source->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_publication_tables WHERE tablename = 'a'}), 'a table that has lost its key leaves the publication meanwhile');
	app('UPDATE a SET id = 3');
	$report->quit;
	follows('a', 'so its UPDATE works');
	unlike(slurp_file($source->logfile, $logged), qr/still\ waiting\ for\ \w+\ on\ relation|could\ not\ obtain\ lock/x, 'no lock is queued for, and the source logs no error');
	return drop_all();
}

# At no moment is the table without a writer.
sub overlapping
{
	my ($title, $begin) = @_;
	my @workers = (session(), session());
	my $state = q{SELECT state FROM bifang.mirrors WHERE source_name = 'shop.jobs'};

	$begin->($workers[0]);
	ok(await("SELECT ($state) = 'copying' AND entries[2] <> 0 FROM bifang.schema_mirror_table WHERE source_name = 'jobs'"), "$title: the copy waits for an older writer");
	said($workers[1], 'BEGIN; INSERT INTO jobs VALUES (2)');
	crash($lake);
	said($workers[0], 'INSERT INTO jobs VALUES (3); COMMIT; BEGIN; INSERT INTO jobs VALUES (4)');
	ok(await("SELECT ($state) = 'following'"), "$title: but not for later ones, also after a crash");
	said($workers[1], 'COMMIT; BEGIN; INSERT INTO jobs VALUES (5)');
	app('INSERT INTO jobs VALUES (6)');
	said($_, 'COMMIT') for @workers;
	follows('jobs', "$title: no row is lost");
	said($workers[0], 'VACUUM FULL jobs; BEGIN; INSERT INTO jobs VALUES (7)');
	app('INSERT INTO jobs VALUES (8)');
	ok(await('SELECT count(*) = 1 FROM copy.jobs WHERE id = 8'), "$title: a later copy waits for nobody");
	$_->quit for @workers;
	return drop_all();
}

# A restore drops the publication, and creates it again long afterwards.
sub restore
{
	my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump';
	my @restore = (qw(pg_restore --exit-on-error -d), $source->connstr('postgres'), $dump);

	app('CREATE TABLE r (id int PRIMARY KEY); INSERT INTO r VALUES (1)');
	await(q{SELECT state = 'following' FROM bifang.mirrors WHERE source_name = 'shop.r'});
	system_or_bail(qw(pg_dump -Fc -f), $dump, $source->connstr('postgres'));
	app(q{INSERT INTO r VALUES (2); SELECT format('DROP PUBLICATION %I', pubname) FROM pg_publication \gexec
		DROP TABLE r; RESET ROLE; DROP SCHEMA shop});
	ok(run_log([ @restore, '--section=pre-data', '--section=data' ]), 'the first part of a restore');
	ok($source->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_publication_tables WHERE tablename = 'r'}), 'is published again');
	ok(run_log([ @restore, '--section=post-data' ]), 'and the second part does not fail because of that');
	identities('r:d', 'a table that gets its key late gets its identity back');
	ok(run_log([ @restore, '--clean' ]), 'pg_restore --clean');
	app('INSERT INTO r VALUES (3)');
	follows('r', 'is followed');
	app('ALTER TABLE r REPLICA IDENTITY NOTHING');
	identities('r:f', 'a table without an identity gets one');
	is(app('SELECT count(*) FROM pg_publication WHERE pubupdate'), 1, 'the restored publications refuse no UPDATE');
	sql(q{SET client_min_messages = error; DROP SCHEMA copy CASCADE});
	return is(app("SELECT count(*) FROM pg_publication; $IDENTITIES"), "0\nr:n", 'all publications go with the mirrors, and so does that identity');
}

sub periods
{
	SKIP:
	{
		skip 'periods and published generated columns need PostgreSQL 18', 2 if app('SHOW server_version_num') < 180_000;
		app(q{CREATE TABLE stays (room int4range, during daterange, v int, PRIMARY KEY (room, during WITHOUT OVERLAPS)); INSERT INTO stays VALUES ('[1,2)', '[2026-01-01,)')});
		await(q{SELECT state = 'following' FROM bifang.mirrors WHERE source_name = 'shop.stays'});
		is(sql(q{SELECT count(*) FROM pg_foreign_table WHERE ftrelid = 'copy.stays'::regclass AND 'primary_key=room, during' = ANY (ftoptions)}), 1, 'a key with a period is a key');
		app('CREATE PUBLICATION other FOR TABLE stays; CREATE TABLE made (a int, b int GENERATED ALWAYS AS (a * 2) STORED); INSERT INTO made VALUES (1)');
		follows('made', 'a publication of another table does not stop one with a generated column');
		app('DROP PUBLICATION other');
		drop_all();
	}
	return;
}

sub excepted_and_repacked
{
	sql(q{SET client_min_messages = error; DROP SCHEMA copy CASCADE});
	app('CREATE TABLE sent (id int PRIMARY KEY); INSERT INTO sent VALUES (1)');
	$source->safe_psql('postgres', 'CREATE PUBLICATION most FOR ALL TABLES; CREATE PUBLICATION of_shop FOR TABLES IN SCHEMA shop');
	like(($lake->psql('postgres', "SELECT bifang.mirror_schema($arguments, 'most')"))[2], qr/ERROR:.*EXCEPT.*HINT:.*IN\ SCHEMA/sx, 'a publication of all tables is refused');
	sql("SELECT bifang.mirror_schema($arguments, 'of_shop')");
	follows('sent', 'a publication of the schema');
	app('INSERT INTO sent VALUES (2); RESET ROLE; REPACK (CONCURRENTLY) sent; DELETE FROM sent WHERE id = 1');
	return follows('sent', 'REPACK (CONCURRENTLY)');
}

rules();
periods();
reports();
overlapping('our publication', sub { my ($worker) = @_; unseen($worker, 'CREATE TABLE jobs (id int PRIMARY KEY)', 'INSERT INTO jobs VALUES (1)'); });
restore();
app('DROP TABLE r; CREATE PUBLICATION given');
sql("SELECT bifang.mirror_schema($arguments, 'given')");
await_following($lake, $source);
overlapping('a given one', sub {
	my ($worker) = @_;

	unseen($worker, 'CREATE TABLE jobs (id int PRIMARY KEY)', 'INSERT INTO jobs VALUES (1)');
	app('ALTER PUBLICATION given ADD TABLE jobs');
});
excepted_and_repacked() if app('SHOW server_version_num') >= 190_000;
done_testing();
