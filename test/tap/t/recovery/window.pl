# Every state within bifang.garbage_grace can be restored, also of a busy table, and bifang.recovery_window tells the truth.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('window', options => "warehouse '$dir/lake', live_dir '$dir/live'", fsync => 'off', autovacuum => 'off',
	client_min_messages => 'error', 'bifang.tail_limit' => 0);
my $clock = Clock->new($node);
my $day = 86_400;
my $rows = 'SELECT count(*), sum(i) FROM t';
my $load = q{CALL bifang.rest_flush('lake', '{"namespace": ["public"], "table": "t", "waitMs": 100000}')};

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub pointer { return sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 't'}); }
sub reaches { my ($time) = @_; return $node->safe_psql('postgres', "SELECT recoverable_since <= '$time' FROM bifang.recovery_window"); }

sub flush_often
{
	my ($times) = @_;

	sql("INSERT INTO t (i) VALUES ($_); $load") for 1 .. $times;
	return;
}

sub make_older
{
	append_to_file(pointer() =~ s/[.]metadata/a.metadata/rx, slurp_file(pointer()) =~ s/bifang.sweep-old-metadata/write.metadata.delete-after-commit.enabled/rx);
	return sql(q{UPDATE bifang.iceberg_tables SET metadata_location = replace(metadata_location, '.metadata', 'a.metadata') WHERE table_name = 't'});
}

unlike(slurp_file(pointer()), qr/delete-after-commit/x, 'a new table does not tell other engines to delete its old metadata');
make_older();
like(sql(q{SELECT convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "t"}',
	'{"requirements": [], "updates": [{"action": "set-properties", "updates": {"team": "a"}}]}')}), qr/\A(?!.*delete-after-commit).*"team"/sx,
	"nor does the answer to an engine's commit to an older table");
make_older();
flush_often(120);
unlike(slurp_file(pointer()), qr/delete-after-commit/x, 'nor does an older table after a flush');

sql('INSERT INTO t (i) VALUES (1000)');
my ($dumped, $dumped_at, $file) = (sql($rows), sql('SELECT now()'), pointer());
system_or_bail('pg_dump', '-f', "$dir/dump", '-d', $node->connstr('postgres'));
flush_often(110);
sql(q{SELECT bifang.roll('t'); SELECT bifang.offload('t'); ALTER TABLE t ALTER i TYPE numeric(12, 1);
	SELECT bifang.optimize('t', rewrite => 'all'); SELECT bifang.expire('t', '0'); SELECT bifang.remove_garbage()});
# Release 0.5 gave this reason to the files that were to wait only minutes.
sql(q{UPDATE bifang.garbage SET reason = 'superseded' WHERE path LIKE '%.json'});
$clock->start_worker;
$clock->pass_time($_) for 200, 400, 2000, $day, $day, $day - 7200;
sql('SELECT bifang.remove_garbage(); CREATE DATABASE restored');
$node->safe_psql('restored', slurp_file("$dir/dump"));
is($node->safe_psql('restored', $rows), $dumped, 'a dump of almost three days ago has the rows of the lake and of the log');
sql('DROP DATABASE restored');
is(reaches($dumped_at), 't', 'the view says so');

sql(q{BEGIN; SET LOCAL bifang.garbage_grace = '1h'; SELECT bifang.remove_garbage(); ROLLBACK});
ok(!-e $file, 'a shorter grace period deletes files, also if the call rolls back');
is(reaches($dumped_at), 'f', 'the view says that too');
is(reaches(sql(q{SELECT now() - interval '1 hour'})), 't', 'and keeps the last hour');

my $since = sql('TABLE bifang.recovery_window');
$clock->pass_time(7200);
sql('SELECT bifang.remove_garbage()');
is(sql('CREATE ROLE watcher; SET ROLE watcher; TABLE bifang.recovery_window; RESET ROLE'), $since, 'a longer grace period brings no time back');
$clock->finish;
done_testing();
