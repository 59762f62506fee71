# Debezium follows a table of PostgreSQL and one of MariaDB through ten migrations and a second snapshot, by the recipe of docs/debezium.md.
# One lake table is altered when its feed has stopped or caught up, and another before it has seen any event of the round. run.sh starts this file.
use strict;
use warnings;
use IPC::Run;
use Time::HiRes qw(sleep);
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Debezium qw(start_engine await_engine engine_records stop_engine);
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

my $brokers = start_peer();
my $node = new_lake('migrations', fsync => 'off', jit => 'off', log_statement => 'none', listen_addresses => '127.0.0.1', timezone => 'UTC',
	'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1, 'bifang.worker_ingest_age' => 1);
allow_mirrors($node);
$node->restart;
sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = error; $sql"); }
sql("CREATE SERVER bus FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");

sub recipe { my ($name) = @_; return (slurp_file("$ENV{TESTDIR}/docs/debezium.md") =~ /<!-- recipe: $name -->\n```\w+\n(.*?)```/s)[0]; }
my @settings = grep { !/^#/ } split /\n/, recipe('connector');

# ---- MariaDB

my $root = $ENV{BIFANG_MARIADB};
my $dir = PostgreSQL::Test::Utils::tempdir_short();
my $port = PostgreSQL::Test::Cluster::get_free_port();
my @with_libraries = ('env', "LD_LIBRARY_PATH=$root/lib");
my @server = (@with_libraries, "$root/mariadbd", '--no-defaults', "--datadir=$dir", "--lc-messages-dir=$root/share", "--plugin-dir=$dir", '--character-set-server=utf8mb4',
	'--innodb-log-file-size=8M', '--innodb-use-native-aio=0', '--innodb-flush-log-at-trx-commit=0', '--default-time-zone=+00:00');
my $bootstrap = "CREATE DATABASE mysql;\nUSE mysql;\nSET \@auth_root_socket = NULL;\n" . join q{}, map { slurp_file("$root/share/mysql_$_.sql") } qw(system_tables system_tables_data);

IPC::Run::run([ @server, '--bootstrap' ], \$bootstrap, '&>', "$dir/bootstrap.log") or BAIL_OUT(slurp_file("$dir/bootstrap.log"));
my $mariadb = IPC::Run::start([ @server, '--bind-address=127.0.0.1', "--port=$port", "--socket=$dir/socket", '--skip-name-resolve', '--log-bin=bin', '--binlog-format=ROW',
	'--server-id=1' ], \undef, '&>', "$dir/server.log");
END { local $?; $mariadb->kill_kill if $mariadb; }

sub maria
{
	my ($sql) = @_;
	my ($out, $err);

	IPC::Run::run([ @with_libraries, "$root/mariadb", '--no-defaults', "--socket=$dir/socket", qw(--user=root --batch --skip-column-names) ], \$sql, \$out, \$err)
		or die "$sql: $err\n";
	return $out;
}
sleep 0.2 while $mariadb->pumpable && $mariadb->pump_nb && !eval { maria('SELECT 1') };
maria(q{CREATE DATABASE public; CREATE USER debezium@'127.0.0.1' IDENTIFIED BY 'debezium'; GRANT ALL ON *.* TO debezium@'127.0.0.1'});

# ---- the sources

my $common = q{id int PRIMARY KEY, status varchar(10) DEFAULT 'new', price decimal(12,2), note text, body text};
my %sources = (
	postgres => {
		port => $node->port,
		run => \&sql,
		columns => "$common, at timestamp(3), span interval, ratio numeric, doc jsonb",
		lake_columns => "$common, at timestamp(3), span interval, ratio numeric, doc jsonb",
		more => [ 'span, ratio, doc', q{'1 mon 2 days', 'NaN', '{"a": 1}'} ],
		large => q{(SELECT string_agg(md5(random()::text), '') FROM generate_series(1, 300))},
		publish => 'CREATE PUBLICATION debezium FOR TABLE marks, orders' },
	mariadb => {
		port => $port,
		run => sub { maria("USE public; $_[0]") },
		columns => "$common, at datetime(3), span time, ratio bigint unsigned, doc json",
		lake_columns => "$common, at timestamp(3), span time, ratio numeric(20), doc jsonb",
		more => [ 'span, ratio, doc', q{'00:00:01', 18446744073709551615, '{"a": 1}'} ],
		large => 'repeat(md5(rand()), 300)',
		publish => 'DO 1' });

# The statement in PostgreSQL and the lake, that in MariaDB, and an update that needs it.
my @migrations = (
	[ 'ADD quantity int', undef, 'quantity = 3' ],
	[ q{ADD coupon varchar(10) NOT NULL DEFAULT 'none'}, undef, q{coupon = 'A'} ],
	[ 'RENAME COLUMN status TO state', undef, q{state = NULL} ],
	[ 'ALTER price TYPE decimal(14,4)', 'MODIFY price decimal(14,4)', 'price = 1.2345' ],
	[ 'ALTER id TYPE bigint', 'MODIFY id bigint', 'id = id + 5000000000' ],
	[ 'DROP COLUMN note', undef, 'price = 2.5' ],
	[ 'ALTER state TYPE varchar(30)', q{MODIFY state varchar(30) DEFAULT 'new'}, q{state = 'longer than it could be'} ],
	[ 'ALTER at TYPE timestamp(6)', 'MODIFY at datetime(6)', q{at = '2024-02-29 12:00:00.123456'} ],
	[ 'RENAME COLUMN id TO number', undef, 'number = -number' ],
	[ 'ADD note int DEFAULT 7', undef, 'note = 8' ]);

my ($n_marks, $next_id) = (0, 0);

sub write_rows
{
	my ($s) = @_;
	my @ids = map { ++$next_id } 1 .. 5;

	return $s->{run}->("INSERT INTO orders ($s->{key}, price, body, at, $s->{more}[0]) VALUES "
		. join(', ', map { "($_, 2.5, $s->{large}, '2024-02-29 12:00:00.123', $s->{more}[1])" } @ids)
		. "; UPDATE orders SET price = price + 1 WHERE $s->{key} % 7 = $ids[0] % 7; DELETE FROM orders WHERE $s->{key} = $ids[0];
		UPDATE orders SET $s->{key} = $s->{key} + 1000 WHERE $s->{key} IN ($ids[1], $ids[1] - 4)");
}

sub catch_up
{
	my ($s) = @_;
	my $mark = 'mark_' . ++$n_marks . '_';

	$s->{run}->("INSERT INTO marks VALUES ('$mark')");
	await_engine($s->{engine}, $mark);
	my @records = engine_records($s->{engine}, 'orders');
	sql("COPY $s->{name}_raw FROM STDIN;\n" . join(q{}, @records[ $s->{sent} .. $#records ]) . "\\.\n");
	$s->{sent} = @records;
	return @records;
}

sub begin_snapshot
{
	my ($s) = @_;

	$s->{engine} = start_engine($s->{name}, $s->{port}, $s->{name}, @settings);
	$s->{sent} = 0;
	await_engine($s->{engine}, '"snapshot":"last"');
	return catch_up($s);
}

sub compare
{
	my ($s, $what) = @_;
	my $rows = $s->{name} eq 'postgres' ? sql(q{COPY orders TO STDOUT (NULL 'NULL')}) . "\n" : $s->{run}->('SELECT * FROM orders');
	my $n = $rows =~ tr/\n//;

	sql("DROP TABLE IF EXISTS expected; CREATE TABLE expected AS TABLE ONLY $s->{name}_late WITH NO DATA; COPY expected FROM STDIN (NULL 'NULL');\n$rows\\.\n");
	for my $table (map { "$s->{name}_$_" } qw(late early))
	{
		is(sql(difference_query('expected', $table)), "$n|0|0", "$table: $what");
		ok($node->poll_query_until('postgres', difference_query('expected', "ONLY $table"), "$n|0|0"), '... and the background has stored it');
	}
	return;
}

sub migrate
{
	my ($s, $migration) = @_;
	my ($statement, $of_mariadb, $update) = @{$migration};
	my $late = "$s->{name}_late";

	write_rows($s);
	$s->{run}->('ALTER TABLE orders ' . ($s->{name} eq 'mariadb' && $of_mariadb || $statement));
	$s->{key} = $1 if $statement =~ /RENAME COLUMN id TO (\w+)/;
	$s->{run}->("UPDATE orders SET $update WHERE $s->{key} = $next_id");
	write_rows($s);
	sql("ALTER TABLE $s->{name}_early $statement");
	catch_up($s);
	ok($node->poll_query_until('postgres', "SELECT alert = 'stopped' FROM bifang.lag WHERE table_name = '$late'"), "$late stops before $statement");
	sql("ALTER TABLE $late $statement");
	return compare($s, $statement);
}

sub reuse_name
{
	my ($s) = @_;
	my $statement = 'DROP COLUMN quantity, ADD quantity int';

	$s->{run}->("ALTER TABLE orders $statement; UPDATE orders SET quantity = 4");
	catch_up($s);
	for my $table (map { "$s->{name}_$_" } qw(late early))
	{
		like(($node->psql('postgres', "TABLE $table"))[2], qr/column "quantity" has changed its place/, "$table notices $statement");
		sql("ALTER TABLE $table $statement");
		like(($node->psql('postgres', "TABLE $table"))[2], qr/do not tell when the name quantity passed/, "$table stops after $statement");
	}
	stop_engine($s->{engine});
	begin_snapshot($s);
	return compare($s, 'the snapshot that its hint asks for');
}

# Only the first two rows of a snapshot reach the topic.
sub give_up_snapshot
{
	my ($s) = @_;

	stop_engine($s->{engine});
	$s->{engine} = start_engine($s->{name}, $s->{port}, $s->{name}, @settings);
	await_engine($s->{engine}, '"snapshot":"last"');
	sql("COPY $s->{name}_raw FROM STDIN;\n" . join(q{}, (engine_records($s->{engine}, 'orders'))[ 0, 1 ]) . "\\.\n");
	stop_engine($s->{engine});
	$s->{run}->("DELETE FROM orders WHERE $s->{key} <> $next_id");
	is(scalar begin_snapshot($s), 1, 'the source has one row');
	return compare($s, 'a snapshot of one row after one that was given up');
}

for my $name (qw(postgres mariadb))
{
	my $s = { %{ $sources{$name} }, name => $name, key => 'id' };

	$s->{run}->("CREATE TABLE marks (mark varchar(20) PRIMARY KEY); CREATE TABLE orders ($s->{columns}); $s->{publish}");
	write_rows($s);
	peer("create $name 3");
	sql("CREATE FOREIGN TABLE ${name}_raw (key text, value text, headers jsonb) SERVER bus OPTIONS (topic '$name')");
	sql(recipe('feed') =~ s/\(id bigint.*?\)/($s->{lake_columns})/r =~ s/'subscribers'/'$name'/r =~ s/subscribers/${name}_$_/gr) for qw(late early);
	begin_snapshot($s);
	compare($s, 'the snapshot');
	migrate($s, $_) for @migrations;
	ok((grep { /oldkey/ && /__debezium_unavailable_value/ } catch_up($s)) > 0, 'keys have changed without their large values') if $name eq 'postgres';

	stop_engine($s->{engine});
	$s->{run}->("DELETE FROM orders WHERE $s->{key} % 2 = 0");
	begin_snapshot($s);
	compare($s, 'deletes that only a second snapshot shows');
	$s->{run}->('TRUNCATE orders');
	write_rows($s);
	catch_up($s);
	compare($s, 'TRUNCATE');
	reuse_name($s);
	give_up_snapshot($s);
	stop_engine($s->{engine});
}
ok($node->poll_query_until('postgres', q{SELECT count(*) = 0 FROM bifang.lag WHERE alert = 'stopped'}), 'no feed is left stopped');

$node->stop;
done_testing();
