# Direct loads beside crashes, prepared transactions, garbage removal, a failing store, a standby, a dump and lost files.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;
use RestCatalog;
use StorePeer qw(start_store store_script);

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my $url = start_store();
my $node = new_lake('faults', options => "warehouse '$dir/lake'", init => [ allows_streaming => 1 ], fsync => 'off', jit => 'off', autovacuum => 'off',
	client_min_messages => 'error', 'bifang.direct_load_rows' => 0, 'bifang.garbage_grace' => 0);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub complaint { my ($sql) = @_; return (outcome($node, $sql))[2]; }
sub files { my ($pattern) = @_; my @files = glob "$dir/$pattern"; return @files; }
sub load { my ($table, $first) = @_; return "INSERT INTO $table SELECT g, md5(g::text) FROM generate_series($first, $first + 19999) g;"; }
sub state_of { my ($table) = @_; return "SELECT count(*), count(DISTINCT id), count(*) FILTER (WHERE s = md5(id::text)) FROM $table; SELECT * FROM bifang.check('$table');"; }
sub rows { my ($n) = @_; return "$n|$n|$n"; }

my $collect = 'SELECT FROM bifang.remove_garbage();' x 3;
my $of_a = 'lake/public/a/{data,_bifang,_offload}/*';

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url');
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE a (id int, s text) SERVER lake OPTIONS (primary_key 'id'); CREATE FOREIGN TABLE remote (id int, s text) SERVER s3;
	SELECT bifang.set_property('a', 'write.target-file-size-bytes', '100000');
	CREATE FUNCTION stop_at(i int, stop int) RETURNS int LANGUAGE plpgsql AS
		\$\$BEGIN IF i = stop THEN PERFORM pg_advisory_xact_lock(1); END IF; RETURN i; END\$\$});

# Begins a load that has complete files when it stops before its last row.
sub stopped_load
{
	my ($first) = @_;
	my $holder = open_session($node);

	said($holder, 'SELECT pg_advisory_lock(1)');
	my $run = start_script($node, "INSERT INTO a SELECT stop_at(g, $first + 19999), md5(g::text) FROM generate_series($first, $first + 19999) g;");
	$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE NOT granted}) or die 'the load does not stop';
	return ($holder, $run);
}

# ---- garbage removal and crashes

my ($holder, $run) = stopped_load(1);
my @staged = grep { /parquet$/ } files($of_a);
sql($collect);
ok(@staged > 0 && @staged == grep({ -e } @staged), 'garbage removal spares the files of a running load');
$holder->quit;
finish_script($run);
is(sql($collect . state_of('a')), rows(20000), 'and those of a committed load that main lacks');

my $committed = join ' ', files($of_a);
($holder, $run) = stopped_load(20001);
isnt(join(' ', files($of_a)), $committed, 'a second load has written files');
crash($node);
finish_script($run);
eval { $holder->quit };
is(sql($collect . state_of('a')), rows(20000), 'kill -9 takes it back');
is(join(' ', files($of_a)), $committed, 'and its files are removed');

sql('BEGIN;' . load('a', 20001) . q{PREPARE TRANSACTION 'stays'; BEGIN;} . load('a', 40001) . q{PREPARE TRANSACTION 'goes'});
crash($node);
is(sql($collect . 'SELECT count(*) FROM a'), 20000, 'prepared loads are not visible');
like(complaint('SET lock_timeout = 10; INSERT INTO a VALUES (39000)'), qr/lock timeout/, 'and keep their keys');
is(sql(q{COMMIT PREPARED 'stays'; ROLLBACK PREPARED 'goes';} . $collect . state_of('a')), rows(40000), 'they end after a crash');
is(scalar(files('lake/public/a/_offload/*')), 2, 'with a load file for each committed one');

# ---- a store that fails

for my $request ('PUT.*parquet', 'PUT.*load.avro($|\?)')
{
	store_script("on 1000 $request status 403 AccessDenied");
	like(complaint(load('remote', 1)), qr/AccessDenied/, "a refused $request fails the statement");
	store_script('clear');
}
store_script('on 1 PUT.*parquet after 500 InternalError', 'on 1 PUT.*load.avro($|\?) lose');
is(sql(load('remote', 1) . $collect . state_of('remote')), rows(20000), 'a lost answer does not');

# ---- copies of the cluster

$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
sql(load('remote', 20001) . 'DELETE FROM remote WHERE id = 30000');
$node->wait_for_catchup($standby);
is($standby->safe_psql('postgres', 'SELECT count(*) FROM remote; SELECT s = md5(id::text) FROM a WHERE id = 39000'), "39999\nt", 'a standby reads loads');
$standby->stop;

sql('CREATE DATABASE restored');
$node->command_ok([ 'pg_dump', '-f', "$dir/dump", $node->connstr('postgres') ], 'dump');
$node->command_ok([ 'psql', '-Xq', '-v', 'ON_ERROR_STOP=1', '-f', "$dir/dump", $node->connstr('restored') ], 'restore');
is($node->safe_psql('restored', 'SELECT count(*) FROM remote; SELECT count(*) FROM a WHERE id = 39000'), "39999\n1", 'so does a restored dump');
sql('DROP DATABASE restored');
is(sql(q{SELECT FROM bifang.flush('remote'); SET bifang.ref = 'main'; SELECT count(*) FROM remote}), 39999, 'main gets them in a store');

# ---- an outside catalog

my $rest = RestCatalog->new("$dir/rest");
sql(qq{CREATE SERVER rest FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/own', catalog 'rest', catalog_uri '${\ $rest->url }', lake_maintenance 'true');
	CREATE FOREIGN TABLE shared (id int, s text) SERVER rest;} . load('shared', 1));
my ($first) = grep { /parquet$/ } split /\n/, `find $dir/own -type f`;
is(sql(q{DELETE FROM shared WHERE id = 1; SELECT FROM bifang.flush('shared');} . $collect . state_of('shared')), rows(19999), 'a load in an outside catalog');
ok(-e $first, 'keeps the file with a deleted row for its history');
sql(q{SELECT bifang.expire('shared', '0 s', 1);} x 2 . $collect);
ok(!-e $first, 'and no longer');

# ---- lost files

sql(q{CREATE FOREIGN TABLE hurt (id int, s text) SERVER lake; SELECT bifang.set_property('hurt', 'write.target-file-size-bytes', '100000'),
	bifang.set_property('hurt', 'write.parquet.page-row-limit', '1000');} . load('hurt', 1));
unlink((files('lake/public/hurt/_bifang/*.parquet'))[0]);
like(complaint('SELECT sum(id) FROM hurt'), qr/\.parquet/, 'a lost file is an error');
like(sql(q{SELECT what FROM bifang.check('hurt') WHERE severity = 'error'}), qr/^lost/, 'check names it');
sql(q{SELECT bifang.repair('hurt'); SELECT bifang.flush('hurt')});
is(sql(q{SET bifang.ref = 'main'; SELECT count(*) BETWEEN 10000 AND 19999 FROM hurt}), 't', 'repair saves the other files');

sql('CREATE FOREIGN TABLE unlisted (id int, s text) SERVER lake;' . load('unlisted', 1) . q{INSERT INTO unlisted VALUES (0, 'later')});
truncate((files('lake/public/unlisted/_offload/*.load.avro'))[0], 20);
like(sql(q{SELECT what FROM bifang.check('unlisted') WHERE severity = 'error'}), qr/^lost/m, "check names a damaged list of a load's files");
sql(q{SELECT bifang.repair('unlisted')});
is(sql('SELECT s FROM unlisted'), 'later', 'and repair makes the table readable');

# As after a restore to an earlier time.
sql('CREATE FOREIGN TABLE forgotten (id int, s text) SERVER lake;' . load('forgotten', 1) . q{DELETE FROM bifang.ledger WHERE table_name = 'forgotten';} . $collect);
is(scalar(files('lake/public/forgotten/{data/*,_bifang/*.parquet,_offload/*}')), 2, 'a committed load that the catalog lacks keeps its files');

sql(q{DROP EXTENSION bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw;}
	. qq{CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake'); SELECT bifang.recover('lake');
	IMPORT FOREIGN SCHEMA public LIMIT TO (a) FROM SERVER lake INTO public});
is(sql('SELECT count(*) FROM a'), 40000, 'recover finds loads without a catalog');

done_testing();
