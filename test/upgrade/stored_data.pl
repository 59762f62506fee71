# What a release has stored opens whole today: in the same data directory and from a dump, past prepared transactions and old sessions.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Release qw(versions is_last old_node install switch_to);
use StorePeer qw(start_store);

my $node;
my $update = 'ALTER EXTENSION bifang_fdw UPDATE';
my $columns = '(i bigint, n numeric(12,3), s text, ts timestamptz)';
my @tables;

sub sql { my ($sql, $database) = @_; return $node->safe_psql($database // 'postgres', $sql); }
sub error_of { my ($sql) = @_; return (outcome($node, $sql))[2]; }

# The statement goes to each table and its twin.
sub each_table
{
	my ($statement) = @_;

	sql(join q{;}, map { $statement =~ s/TABLE/$_/grx } map { ($_, "${_}_twin") } @tables);
	return;
}

sub maintain
{
	my @functions = @_;

	for my $function (@functions)
	{
		sql(join q{;}, map { "SELECT bifang.$function('$_')" } @tables);
	}
	return;
}

sub differing
{
	my ($database) = @_;

	return join q{ }, grep { sql("SELECT count(*) FROM ((TABLE $_ EXCEPT ALL TABLE ${_}_twin) UNION ALL (TABLE ${_}_twin EXCEPT ALL TABLE $_)) d", $database) } @tables;
}

sub insert
{
	my ($from) = @_;

	each_table("INSERT INTO TABLE SELECT g, g / 8.0, md5(g::text), '2026-01-01'::timestamptz + g * interval '1 minute' FROM generate_series($from, $from + 1499) g");
	return;
}

# Since 0.3: a primary key, a store, and an outside catalog in another database.
sub create_third
{
	my ($dir) = @_;
	my ($url, $host, $port) = (start_store(), $node->host, $node->port);

	sql('CREATE DATABASE jdbc');
	sql(q{CREATE TABLE iceberg_tables (catalog_name varchar(255), table_namespace varchar(255), table_name varchar(255), metadata_location varchar(1000),
		previous_metadata_location varchar(1000), PRIMARY KEY (catalog_name, table_namespace, table_name))}, 'jdbc');
	sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url', store_timeout '600');
		CREATE USER MAPPING FOR postgres SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
		CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw
			OPTIONS (catalog 'sql', catalog_host '$host', catalog_port '$port', catalog_dbname 'jdbc', catalog_warehouse '$dir/cat');
		CREATE USER MAPPING FOR postgres SERVER cat OPTIONS (user 'postgres');
		CREATE FOREIGN TABLE keyed $columns SERVER lake OPTIONS (primary_key 'i', managed 'true');
		CREATE FOREIGN TABLE stored $columns SERVER s3;
		CREATE FOREIGN TABLE cataloged $columns SERVER cat;
		CREATE FOREIGN TABLE dropped (i int) SERVER lake OPTIONS (managed 'true'); INSERT INTO dropped VALUES (1); DROP FOREIGN TABLE dropped;
		CREATE TABLE source (id int PRIMARY KEY, v text); INSERT INTO source SELECT g, g FROM generate_series(1, 100) g});
	sql(q{SELECT bifang.create_mirror('source', 'mirror', 'lake')});
	sql(q{UPDATE source SET v = 'applied' WHERE id < 10});
	sql(q{SELECT bifang.ingest('mirror')});
	sql('DELETE FROM source WHERE id > 90');
	push @tables, qw(keyed stored cataloged);
	return;
}

sub check_keys
{
	my ($database) = @_;

	is(sql('INSERT INTO keyed (i) VALUES (1), (2001), (4001), (6001) ON CONFLICT DO NOTHING RETURNING i', $database), q{}, "$database: keys of all tiers are known");
	return;
}

sub check_third
{
	check_keys('postgres');
	sql(q{SELECT bifang.ingest('mirror')});
	is(sql(difference_query('source', 'mirror')), '90|0|0', 'the mirror goes on where it was');
	sql(q{SELECT bifang.undrop_table('lake', 'public', 'dropped'); CREATE FOREIGN TABLE dropped (i int) SERVER lake OPTIONS ("table" 'dropped')});
	is(sql('TABLE dropped'), 1, 'a dropped table comes back');
	return;
}

# Between the restart and the update, a statement works or says what to do.
sub check_before_update
{
	my ($version) = @_;
	my @statements = (
		'SELECT count(*) FROM TABLE', 'SELECT * FROM TABLE WHERE i = 1 FOR UPDATE', 'INSERT INTO TABLE (i) VALUES (-1)', 'UPDATE TABLE SET s = 1 WHERE i < 5',
		'DELETE FROM TABLE WHERE i < 5', 'TRUNCATE TABLE', 'ANALYZE TABLE', 'ALTER FOREIGN TABLE TABLE ADD x int', 'ALTER FOREIGN TABLE TABLE RENAME TO y',
		'DROP FOREIGN TABLE TABLE', map { "SELECT bifang.$_('TABLE')" } qw(commit roll offload flush optimize expire check));
	my @script = (
		(map { s/(?<!FOREIGN\ )TABLE/$tables[0]/grx } @statements), (map { s/(?<!FOREIGN\ )TABLE/keyed/grx } grep { $version ge '0.3' } @statements),
		'CREATE FOREIGN TABLE x (i int) SERVER lake', 'TABLE bifang.tables', 'TABLE bifang.lag',
		'SELECT bifang.remove_garbage()', $version ge '0.3' ? (q{SELECT bifang.ingest('mirror')}, 'TABLE cataloged', 'TABLE stored', 'TABLE bifang.mirrors') : ());
	my (undef, $out, $err) = outcome($node, join(q{}, map { "BEGIN; $_; ROLLBACK;\n" } @script) . q{SELECT 'alive'}, on_error_stop => 0);
	my @unexplained = grep { /\AERROR/x && !/ALTER\ EXTENSION|is\ aborted|function\ bifang[.]\w+[(]unknown[)]\ does\ not|relation\ "bifang.lag"/x } split /^psql:\S+\ /mx, $err;

	like($out, qr/alive\z/x, "$version: nothing crashes before the update");
	is(join(q{}, @unexplained), q{}, "$version: each error says what to do");
	# The mirrors of an older extension cannot follow what is dropped, so a DROP then asks for the update.
	like(error_of(q{BEGIN; CREATE SCHEMA s; CREATE TYPE s.e AS ENUM ('a'); CREATE TABLE s.x (i int PRIMARY KEY, e s.e); ALTER TABLE s.x ADD j int; ALTER TYPE s.e RENAME VALUE 'a' TO 'b';
		CREATE INDEX ON s.x (j); CREATE VIEW s.v AS TABLE s.x; CREATE ROLE r; GRANT SELECT ON s.x TO r; INSERT INTO s.x VALUES (1); ANALYZE s.x; TRUNCATE s.x;
		COMMENT ON TABLE s.x IS 'x'; ALTER TABLE s.x RENAME TO y; ALTER SCHEMA s RENAME TO z; DROP VIEW z.v; DROP TABLE z.y; DROP TYPE z.e; DROP SCHEMA z; DROP ROLE r}),
		$version ge '0.3' && !is_last($version) ? qr/\A(?:\S+:3:\ ERROR.*HINT:.*ALTER\ EXTENSION.*)?\z/sx : qr/\A\z/x, "$version: heap tables are not affected");
	is(differing(), q{}, "$version: the last release's tables are served") if is_last($version);
	return;
}

# Rows in every form that the release has.
sub store
{
	my ($version, $dir) = @_;

	@tables = qw(embedded external partitioned keepers_table);
	sql(qq{CREATE EXTENSION bifang_fdw;
		CREATE ROLE keeper; CREATE ROLE backup LOGIN;
		GRANT SELECT ON ALL TABLES IN SCHEMA bifang TO backup; GRANT SELECT ON ALL SEQUENCES IN SCHEMA bifang TO backup;
		CREATE ROLE operator; GRANT EXECUTE ON ALL ROUTINES IN SCHEMA bifang TO operator;
		CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
		CREATE SERVER outside FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake', live_dir '$dir/live');
		GRANT USAGE ON FOREIGN DATA WRAPPER bifang_fdw TO keeper; GRANT CREATE ON SCHEMA public TO keeper;
		CREATE FOREIGN TABLE embedded $columns SERVER lake;
		CREATE FOREIGN TABLE external $columns SERVER outside;
		CREATE FOREIGN TABLE partitioned $columns SERVER lake OPTIONS (partition_by 'day(ts), bucket(3, i)');
		CREATE FOREIGN TABLE empty $columns SERVER outside;
		SET ROLE keeper;
		CREATE SERVER keepers FOREIGN DATA WRAPPER bifang_fdw;
		CREATE FOREIGN TABLE keepers_table $columns SERVER keepers});
	create_third($dir) if $version ge '0.3';
	sql(join(q{}, map { "CREATE TABLE ${_}_twin $columns;" } @tables) . 'GRANT SELECT ON ALL TABLES IN SCHEMA public TO backup');
	insert(0);
	maintain(qw(commit roll offload));
	if ($version ne '0.1')
	{
		sql(q{SELECT bifang.set_key('embedded', 'i'), bifang.set_property('external', 'format-version', '3')});
		maintain('optimize');
		insert(2000);
		each_table('DELETE FROM TABLE WHERE i % 11 = 0');
		maintain(qw(commit roll offload));
	}
	insert(4000);
	maintain('commit');
	insert(6000);
	each_table(q{UPDATE TABLE SET s = 'pending' WHERE i % 13 = 0}) if $version ne '0.1';
	return;
}

sub check_options
{
	my ($version, $database) = @_;

	is(sql(q{SELECT count(*) FROM pg_foreign_table WHERE ftoptions::text ~ 'compatibility|alter_columns|direct_load'}, $database), 0, "$version: no table has old rules ($database)");
	return;
}

# Without the directory in which earlier releases kept embedded tables, and without the cache.
sub differing_without_files
{
	my ($database) = @_;
	my $old = $node->data_dir . '/bifang/lake';

	system_or_bail('rm', '-rf', glob $node->data_dir . '/base/*/pgsql_tmp.bifang');
	rename $old, "$old.away" or die "$old: $!\n";
	my $differing = differing($database);
	rename "$old.away", $old or die "$old: $!\n";
	return $differing;
}

sub check_dump
{
	my ($version, $dump, $database, @how) = @_;

	sql("CREATE DATABASE $database");
	$node->command_ok([ 'pg_restore', '--exit-on-error', @how, '-d', $node->connstr($database), $dump ], "$version: the dump restores ($database)");
	is(differing($database), q{}, "$version: with all rows");
	check_options($version, $database);
	check_keys($database) if $version ge '0.3' && $database eq 'parallel';
	is(sql('SET ROLE keeper; SELECT count(*) > 0 FROM keepers_table', $database), 't', "$version: a role keeps its catalog");
	return;
}

# A parallel restore may load the tables in any order.
sub reversed_list
{
	my ($dump) = @_;
	my @lines = split /^/mx, (run_command([ 'pg_restore', '-l', $dump ]))[0] . "\n";
	my @data = grep { $lines[$_] =~ /TABLE\ DATA\ bifang/x } 0 .. $#lines;

	@lines[@data] = reverse @lines[@data];
	append_to_file("$dump.list", join q{}, @lines);
	return "$dump.list";
}

for my $version (versions())
{
	my $dir = PostgreSQL::Test::Utils::tempdir();

	$node = old_node("stored_$version", $version);
	# Earlier releases ran without preloading too, and then each session had a library of its own.
	$node->append_conf('postgresql.conf', q{shared_preload_libraries = ''});
	allow_mirrors($node) if $version ge '0.3';
	$node->restart;
	store($version, $dir);
	my $position = $version eq '0.1' ? undef : sql(q{SELECT bifang.position('embedded')});
	$node->command_ok([ 'pg_dump', '-Fc', '-f', "$dir/dump", '-d', $node->connstr('postgres') ], "$version: dumped");
	system_or_bail(qw(pg_dump -Fc --include-foreign-data=lake|s3|keepers -f), "$dir/rows", $node->connstr('postgres'));
	sql(q{BEGIN; CREATE FOREIGN TABLE prepared (i int) SERVER lake; INSERT INTO prepared VALUES (1), (2); PREPARE TRANSACTION 'p'});

	# This session has the old library, and waits for the lock of the next one.
	my $holder = start_script($node, 'SELECT pg_advisory_lock(1); SELECT pg_sleep(170)');
	$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'}) or die "no sleeper\n";
	my $old = start_script($node, "SELECT count(*) FROM embedded; SELECT pg_advisory_lock(1); $update; SELECT count(*) FROM embedded");
	$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE NOT granted}) or die "no old session\n";
	install('today');
	like(error_of($update), qr/older\ sessions\ are\ connected.*HINT:\ \ Restart/sx, "$version: no update beside an old session");
	sql(q{SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'});
	finish_script($holder);
	my ($counts, $errors) = finish_script($old);
	like($errors, qr/old\ library|could\ not\ find\ function/x, "$version: nor in it");
	like($counts, qr/\A(\d+)\n+\1\n\z/x, "$version: which goes on reading");

	$node->append_conf('postgresql.conf', 'shared_preload_libraries = bifang_fdw');
	$node->restart;
	like(error_of($update), qr/transaction\ "p"\ is\ prepared.*HINT/sx, "$version: no update beside a prepared transaction");
	sql(q{COMMIT PREPARED 'p'});
	check_before_update($version);
	like((run_command([ 'pg_dump', '-d', $node->connstr('postgres') ]))[0], qr/^COPY[ ]public[.]prepared[ ].*\n1\n2\n/mx, "$version: a dump has the rows before the update") if $version ge '0.6';
	like(error_of($update) =~ s/\S+\ WARNING:\ \ mirror\ public.mirror\ follows[^\n]*\nHINT:[^\n]*\n//rx, qr/\A\S+\ INFO:\ \ role\ backup\ may\ read[^\n]*\nDETAIL:[^\n]*\z/x, "$version: updated");
	$node->command_ok([ 'env', 'PGOPTIONS=-c bifang.dump_rows=off', 'pg_dump', '-U', 'backup', '-f', "$dir/new", '-d', $node->connstr('postgres') ], "$version: a role that could dump still can");
	like(slurp_file("$dir/new"), qr/^GRANT\ SELECT\ ON\ TABLE\ bifang.release\ TO\ backup/mx, "$version: and the dump has its new grants");
	check_options($version, 'postgres');
	is(sql('SELECT count(*) FROM prepared'), 2, "$version: the prepared rows are there");
	is(differing(), q{}, "$version: all rows of all tiers");
	is(differing_without_files(), q{}, "$version: the update has stored the embedded tables' files");
	is(sql(q{SELECT * FROM bifang.check() WHERE what NOT LIKE 'encoding:%'}), q{}, "$version: check agrees");
	is(sql(q{SELECT count(*) FROM bifang.check() WHERE what LIKE 'encoding:%'}), $version eq '0.2' ? 4 : 0, "$version: and names the files that Spark refuses");

	check_dump($version, "$dir/dump", 'in_order');
	check_dump($version, "$dir/dump", 'reversed', '-L', reversed_list("$dir/dump"));
	check_dump($version, "$dir/dump", 'parallel', '-j', '4');
	check_dump($version, "$dir/rows", 'with_rows', '-j', '2');
	sql('SELECT bifang.remove_garbage()', 'in_order');
	is(differing_without_files('in_order'), q{}, "$version: a restored dump without rows stores them too");

	check_third() if $version ge '0.3';
	insert(8000);
	maintain('flush');
	is(sql("SET bifang.changes_since = '$position'; SELECT count(*) FROM embedded"), 1500, "$version: its position holds") if $position;
	each_table('DELETE FROM TABLE WHERE i % 17 = 0');
	maintain(qw(roll offload flush optimize));
	is(differing(), q{}, "$version: the tables can be changed and maintained");

	sql(q{SET bifang.garbage_grace = 0; SELECT bifang.drop_table('outside', 'public', 'empty', true)});
	sql('SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage()') for 1 .. 2;
	is(join(q{ }, glob("$dir/live/*"), glob "$dir/lake/public/empt*"), q{}, "$version: its directories are removed");
	is(join(q{ }, glob $node->data_dir . '/bifang/lake/*'), q{}, "$version: and so are the embedded tables' old files");
	$node->stop;
}
done_testing();
