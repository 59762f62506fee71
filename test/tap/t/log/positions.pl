# A position of a history that did not come about is an error, though its numbers have been given again.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $node = new_lake('positions', init => [ allows_streaming => 1 ], fsync => 'off', wal_writer_delay => '10s');
my $position = "SELECT bifang.position('t');";
my $as_of_0_4 = "SELECT substring(token, ':([^.]*)') FROM bifang.read_point('t');";    # a token has the form that release 0.4 wrote
my $refused = qr/since the position are not known/;

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub put { return "INSERT INTO t (i) SELECT unnest(ARRAY[$_[0]]);"; }
sub since { return join '', (outcome($node, "SET bifang.changes_since = '$_[0]'; SELECT string_agg(i::text, ' ' ORDER BY i) FROM t"))[ 1, 2 ]; }

sql(put(1));
my @undone = map { sql('BEGIN; SAVEPOINT s;' . put(-1) . "$position $_") } 'ROLLBACK', 'ROLLBACK TO s; COMMIT';
my $kept = sql('BEGIN;' . put(2) . "$position COMMIT;" . put(3));
like(since($_), $refused, 'own rows that were rolled back') for @undone;
is(since($kept), 3, 'and that were committed');

$kept = sql('SET synchronous_commit = off;' . put(4) . $position);
crash($node);
sql(put(5));
is(since($kept), 5, 'no crash takes back what a position counts');

$node->backup('b');
my %lost = (deletes => sql('DELETE FROM t WHERE i = 1;' . $position), old => sql($as_of_0_4), rows => sql(put(-1) . $position));
$node->stop;
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'b', has_streaming => 1);
$node = $standby;
$node->start;
$node->promote;
sql(put('6, 7'));
like(since($lost{rows}), $refused, 'rows that a failover has lost');
like(since($lost{deletes}), $refused, 'and deletes');
like(since($lost{old}), $refused, 'also in a position of release 0.4');
sql('DELETE FROM t WHERE i = 2');
like(since($lost{deletes}), $refused, 'also when another delete has followed');
is(since($kept), '5 6 7', 'a position from before holds');

# Neither of these restores begins a new timeline of WAL.
my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump';
run_log([ 'pg_dump', '-Fc', '-f', $dump, $node->connstr('postgres') ]);
my $later = sql(put(-2) . $position);
run_log([ 'pg_restore', '--clean', '--single-transaction', '-d', $node->connstr('postgres'), $dump ]);
sql(put('8, 9'));
like(since($later), $refused, 'rows that the restore of a dump has lost');

$node->backup('c');
$later = sql(put(-3) . $position);
$node->stop;
my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($node, 'c');
$node = $restored;
$node->start;
sql(put('10, 11'));
like(since($later), $refused, 'rows that the restore of a base backup has lost');
is(since($kept), '5 6 7 8 9 10 11', 'a position from before both restores holds');

# PG_VERSION keeps its inode, as on a disk that is set back.
my ($data, $image) = ($node->data_dir, PostgreSQL::Test::Utils::tempdir() . '/image');
$node->stop;
system_or_bail('cp', '-a', $data, $image);
$node->start;
$later = sql(put(-4) . $position);
$node->stop;
system_or_bail('sh', '-c', 'cd "$1" && rm -rf base global pg_wal pg_xact bifang && cp -a "$2/." "$1"', 'sh', $data, $image);
$node->start;
my $writer = $node->background_psql('postgres');
$writer->query_safe('BEGIN;' . put(-5));
is((outcome($node, 'SELECT FROM bifang.ledger FOR UPDATE NOWAIT'))[2], '', 'a writer does not keep the worker from closing the ledgers of before a restart');
$writer->quit;
sql(put('12, 13'));
like(since($later), $refused, 'rows that a disk has lost by being set back');

# A recovery from files has only the deletes that were flushed, and no row of bifang.change for them.
my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $server = "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$warehouse');";
my $flush = "SELECT FROM bifang.flush('t');";
$node->stop;
$node = PostgreSQL::Test::Cluster->new('ruined');
$node->init;
$node->start;
sql("$server CREATE FOREIGN TABLE t (i int) SERVER lake;" . put('1, 2, 3') . "$flush SELECT bifang.roll('t'); SELECT bifang.offload('t');" . "SELECT bifang.expire('t', '0');" x 2);
$kept = sql("DELETE FROM t WHERE i = 1; $flush $position");
sql(put(4) . "SELECT bifang.roll('t'); SELECT bifang.offload('t')");
$later = sql("DELETE FROM t WHERE i = 2; $position");
$lost{old} = sql($as_of_0_4);
sql("CREATE FOREIGN TABLE u (i int) SERVER lake; INSERT INTO u VALUES (1), (2); SELECT bifang.roll('u'); SELECT bifang.offload('u'); DELETE FROM u WHERE i = 1");
my $open = $node->background_psql('postgres');
$open->query_safe('BEGIN; DELETE FROM u WHERE i = 2');
sql("SELECT bifang.commit('u')");
$open->query_safe('COMMIT');
$open->quit;
my $spanning = sql("SELECT bifang.position('u')");
$node->stop;
$node = PostgreSQL::Test::Cluster->new('recovered');
$node->init;
$node->start;
sql("$server SELECT bifang.recover('lake', force => true); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public; SELECT bifang.adopt()");
is(since($kept), 4, 'a position without ledgers holds after a recovery from files');
like(since($later), $refused, 'but none whose delete was not flushed');
like(since($lost{old}), $refused, 'also in the form of release 0.4');
like((outcome($node, "SET bifang.changes_since = '$spanning'; TABLE u"))[2], $refused, 'even if its transaction was open while the last deletes were published');

done_testing();
