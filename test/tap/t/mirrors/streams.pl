# A source on another server that is put back to an earlier moment, or that cannot send a change.
use strict;
use warnings;
use File::Path 'remove_tree';
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms');
my $lake = new_lake('streams', %settings, init => [ extra => [ '-E', 'UTF8', '--locale=C' ] ]);
my ($source, $arguments) = source_of($lake, 'remote', %settings);

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql, $database) = @_; return $source->safe_psql($database // 'postgres', "SET ROLE app; SET search_path = shop; $sql"); }
sub ids { my ($table) = @_; return sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM $table"); }

# "renewed" if the mirrors got a new slot, else the error, if there is one.
sub ingest
{
	my ($schema) = @_;
	my $told = (outcome($lake, "SELECT bifang.ingest_schema('$schema')"))[2];

	return $told =~ /(ERROR.*)/x ? $1 : $told =~ /is\ lost/x ? 'renewed ' : q{};
}

# ---- disk snapshots

my $snapshot = PostgreSQL::Test::Utils::tempdir() . '/snapshot';

sub take_snapshot
{
	$source->stop;
	remove_tree($snapshot);
	system_or_bail('cp', '-a', $source->data_dir, $snapshot);
	return $source->start;
}

sub put_back
{
	$source->stop;
	remove_tree($source->data_dir);
	system_or_bail('cp', '-a', $snapshot, $source->data_dir);
	return $source->start;
}

sub write_wal { return app(q{INSERT INTO pad SELECT md5(g::text) FROM generate_series(1, 10000) g}); }

app('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE TABLE pad (p text)');
sql("SELECT bifang.mirror_schema($arguments, exclude => '{pad}')");
ingest('copy');
take_snapshot();
app('INSERT INTO t VALUES (2)');
ingest('copy');
put_back();
write_wal();
is(ingest('copy') . ids('copy.t'), 'renewed 1', 'a source that has lost a transaction is copied again');

take_snapshot();
app('INSERT INTO t VALUES (3)');
ingest('copy');
put_back();
app('INSERT INTO t VALUES (4)');
write_wal();
is(ingest('copy') . ids('copy.t'), 'renewed 1 4', 'also if a similar transaction has taken its place');

take_snapshot();
write_wal();
ingest('copy');
put_back();
app('INSERT INTO t VALUES (5)');
write_wal() for 1 .. 2;
is(ingest('copy') . ids('copy.t'), 'renewed 1 4 5', 'or if it has a new one where the mirrors had found none');

app('INSERT INTO t VALUES (6)');
ingest('copy');
take_snapshot();
app('INSERT INTO t VALUES (7)');
put_back();
app('INSERT INTO t VALUES (8)');
is(ingest('copy') . ids('copy.t'), '1 4 5 6 8', 'a source that has lost nothing of the mirrors needs no copy');
$source->stop('immediate');
$source->start;
is(ingest('copy') . ids('copy.t'), '1 4 5 6 8', 'nor one whose slot has gone back in a crash');
sql('DROP SCHEMA copy CASCADE');

# ---- changes that cannot be sent

app('CREATE PUBLICATION given FOR TABLE t');
sql("SELECT bifang.mirror_schema($arguments, 'given')");
ingest('copy');
app('ALTER PUBLICATION given RENAME TO away; INSERT INTO t VALUES (9); ALTER PUBLICATION away RENAME TO given');
like(ingest('copy') . ids('copy.t'), qr/\A(?:renewed\ )?1\ 4\ 5\ 6\ 8\ 9\z/x, 'a change from a time when the publication had another name');
app('INSERT INTO t VALUES (10)');
is(ingest('copy') . ids('copy.t'), '1 4 5 6 8 9 10', 'is passed once');

# The large value of the last row needs the index of its TOAST table, which is locked.
app(q{CREATE TABLE halting (id int, v text); ALTER TABLE halting ALTER v SET STORAGE EXTERNAL; INSERT INTO halting VALUES (1, NULL), (2, repeat('x', 9000));
	ALTER PUBLICATION given ADD TABLE halting});
my $index = app(q{SELECT indexrelid::regclass FROM pg_index JOIN pg_class c ON indrelid = reltoastrelid WHERE c.oid = 'halting'::regclass});
my $holder = open_session($source);
my $logged = -s $source->logfile;
said($holder, "BEGIN; REINDEX INDEX $index");
my $copy = start_script($lake, q{SELECT bifang.ingest_schema('copy')});
$source->wait_for_log(qr/lock\ timeout/x, $logged);
$holder->quit;
finish_script($copy);
is(ids('copy.halting'), '1 2', 'a chunk that meets a lock after its first rows has them only once');

for my $case ([ 'sql_ascii', 'e9', 'c3a9' ], [ 'win1252', '81', 'e9' ])
{
	my ($name, $bad, $good) = @{$case};
	my $text = sub { my ($hex) = @_; return "convert_from('\\x63$hex', '$name')"; };

	$source->safe_psql('postgres', "CREATE DATABASE $name OWNER app ENCODING '$name' LOCALE 'C' TEMPLATE template0");
	app(qq{CREATE SCHEMA shop; CREATE TABLE t (id int PRIMARY KEY, v text, secret text); CREATE TABLE other (id int PRIMARY KEY);
		DO \$\$BEGIN EXECUTE format('ALTER TABLE other ADD %I int', @{[ $text->($good) ]}); END\$\$}, $name);
	sql(qq{CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $source->host ]}', port '@{[ $source->port ]}', dbname '$name');
		CREATE USER MAPPING FOR CURRENT_USER SERVER $name OPTIONS (user 'app'); SELECT bifang.mirror_schema('shop', '$name', 'lake', '$name', exclude => '{t.secret}')});
	ingest($name);
	app("INSERT INTO t VALUES (1, repeat(@{[ $text->($good) ]}, 9000), @{[ $text->($bad) ]}); INSERT INTO other VALUES (1)", $name);
	is(sql("SELECT bifang.ingest_schema('$name'); SELECT v = repeat(U&'c\\00e9', 9000) FROM $name.t"), "2\nt", "$name: a bad byte in an excluded column disturbs nothing");
	app("INSERT INTO t VALUES (2, @{[ $text->($bad) ]}); INSERT INTO other VALUES (2)", $name);
	is(ingest($name) . ids("$name.other") . sql("SELECT ' ' || source_name FROM bifang.mirrors WHERE state = 'stopped'"), '1 2 shop.t', "$name: in another column it stops only that mirror");
	app(q{UPDATE t SET v = 'c' WHERE id = 2}, $name);
	is(ingest($name) . ids("$name.t"), '1 2', "$name: until the row is corrected");
}

done_testing();
