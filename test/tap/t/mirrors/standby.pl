# A standby as the source of mirrors.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(source_of contents_query await_following);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my $lake = new_lake('of_standby', %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1,
	'bifang.copy_step_size' => '500kB');
my ($primary, $arguments) = source_of($lake, 'remote', %settings);
my $standby = PostgreSQL::Test::Cluster->new('standby', install_path => $primary->install_path);

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $primary->safe_psql('postgres', "SET ROLE app; SET search_path = shop; $sql"); }
sub await { my ($sql) = @_; return $lake->poll_query_until('postgres', $sql); }
sub all_follow { my ($title) = @_; return is(await_following($lake, $primary) . sql(contents_query('copy')), app(contents_query('shop')), $title); }

app(q{CREATE TABLE log (n int, pad text); CREATE TABLE big (id int PRIMARY KEY, v int, pad text); INSERT INTO big SELECT g, 0, repeat('x', 900) FROM generate_series(1, 20000) g;
	CREATE TABLE late (id int PRIMARY KEY); CREATE PUBLICATION given FOR TABLE log, big});
$primary->backup('base');
$standby->init_from_backup($primary, 'base', has_streaming => 1);
$standby->start;
sql("ALTER SERVER app OPTIONS (SET port '@{[ $standby->port ]}')");
if (app('SHOW server_version_num') < 160_000)
{
	like((outcome($lake, "SELECT bifang.mirror_schema($arguments, 'given')"))[2], qr/standby,\ and\ older\ than\ PostgreSQL\ 16/x, 'a standby that cannot decode is refused');
	done_testing();
	exit;
}
like((outcome($lake, "SELECT bifang.mirror_schema($arguments)"))[2], qr/HINT:\ \ Create\ a\ publication\ on\ the\ primary/x, 'a standby needs a publication');
like((outcome($lake, "BEGIN; SELECT bifang.mirror_schema($arguments, 'given'); ROLLBACK"))[2], qr/WARNING.*hot_standby_feedback/x, 'and should give feedback');
$standby->safe_psql('postgres', 'ALTER SYSTEM SET hot_standby_feedback = on; SELECT pg_reload_conf()');

my $script = PostgreSQL::Test::Utils::tempdir() . '/write.sql';

append_to_file($script, "\\set id random(1, 20000)\nBEGIN;\nINSERT INTO shop.log VALUES (:id);\nSAVEPOINT s;\nUPDATE shop.big SET v = v + 1 WHERE id = :id;\n\\sleep 2 ms\nCOMMIT;\n");
my $pgbench = IPC::Run::start([ qw(pgbench -n -c 3 -R 400 -T 600 -f), $script, $primary->connstr('postgres') ], '&>', '/dev/null');

sql("SELECT bifang.mirror_schema($arguments, 'given')");
$primary->safe_psql('postgres', 'SELECT pg_log_standby_snapshot()') until sql('SELECT history IS NOT NULL FROM bifang.schema_mirror') eq 't';
is(await_following($lake, $primary), q{}, 'the first copies under writes');

# The snapshot of a standby does not list this transaction, although a later one has ended. Nor its many subtransactions.
my $writer = open_session($primary);

said($writer, q{BEGIN; INSERT INTO shop.log VALUES (-1); CREATE TEMP TABLE batch (n int);
	DO $$BEGIN FOR i IN 1 .. 50000 LOOP BEGIN INSERT INTO batch VALUES (i); EXCEPTION WHEN OTHERS THEN END; END LOOP; END$$});
app('INSERT INTO log VALUES (-2)');
await('SELECT count(*) = 1 FROM copy.log WHERE n = -2');
sql(q{SELECT bifang.reload_mirror('copy.log')}) for 1 .. 5;
is(sql(q{SELECT count(*) FROM bifang.mirrors, bifang.verify_mirror(foreign_table)}), 0, 'copies beside an open transaction');
said($writer, 'COMMIT');
$pgbench->kill_kill;
$primary->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'pgbench'});
is(await_following($lake, $primary) . sql(contents_query('copy')), app(contents_query('shop', 'log|big')), 'have each row once');

said($writer, q{BEGIN; INSERT INTO shop.late VALUES (1)});
app('ALTER PUBLICATION given ADD TABLE late; ALTER TABLE big ADD five int DEFAULT 5');
await(q{SELECT entries[2] <> 0 FROM bifang.schema_mirror_table WHERE source_name = 'late'});
said($writer, 'COMMIT');
$writer->quit;
all_follow('a table that is published beside its writer');

my $logged = -s $lake->logfile;

$standby->restart;
$primary->stop;
$standby->promote;
$primary = $standby;
app('INSERT INTO late VALUES (2)');
all_follow('a promotion');
$lake->restart;
app('INSERT INTO late VALUES (3)');
all_follow('and a new connection');
unlike(slurp_file($lake->logfile, $logged), qr/is\ lost/x, 'need no copy');
done_testing();
