# Ledgers, offload files and data files go when nobody can need them, and not before.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('release', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning', 'bifang.garbage_grace' => 0);
my $same = '0 lost, 0 invented; 0 lost, 0 invented';
my $add = "WITH new AS (INSERT INTO twin SELECT g, random() * 1e9 FROM generate_series(1, 10) g RETURNING *) INSERT INTO t TABLE new;";
my $move = "SELECT FROM bifang.commit('t'); SELECT FROM bifang.optimize('t');";
my $offload = "SELECT FROM bifang.roll('t'); SELECT FROM bifang.offload('t');";
my $expire = "SELECT FROM pg_sleep(0.002); SELECT FROM bifang.expire('t', '0');";
my $sweep = 'SELECT FROM bifang.remove_garbage();' x 2;

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub states { return sql("SELECT string_agg(state::text, '' ORDER BY ledger_id) FROM bifang.ledger"); }
sub lying { return join ' ', map { scalar(() = glob($node->data_dir . "/$_")) } qw(bifang/live/*/*/_table base/*/*.bifang/*/_offload/* base/*/*.bifang/*/data/*); }
sub pointer { return sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '$_[0]'") =~ s{^file://}{}r; }
sub point { return sql("UPDATE bifang.iceberg_tables SET metadata_location = '$_[1]' WHERE table_name = '$_[0]'"); }
sub waits { $node->poll_query_until('postgres', "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'advisory'") or die 'does not wait'; return; }

sql("ALTER SERVER lake OPTIONS (log_storage 'files'); $add $offload $add SELECT bifang.roll('t'); ALTER SERVER lake OPTIONS (SET log_storage 'wal'); $add");
my $early = pointer('t');
sql("SELECT bifang.commit('t'); $expire");
is(states(), 'fco', 'ledgers stay whose rows are not Parquet');
sql("$move SELECT bifang.expire('t', '0', 2)");
is(states(), 'fco', 'and while an older snapshot is kept');
like(slurp_file(pointer('t')), qr/"bifang.covered-parquet":"<3;3:0-9"/, 'closed ledgers are covered by one number');
sql("BEGIN; $expire $sweep ROLLBACK; $sweep");
is(states() . ' ' . lying(), 'fco 1 1 1', 'a release that is rolled back takes nothing');
sql($expire);
is(states(), 't', 'released, in whatever state they were');
is(sql('SELECT (SELECT count(*) FROM bifang.append) + (SELECT count(*) FROM bifang.tail)'), 0, 'with their ends and tails');
is(sql("SET bifang.garbage_grace = '1h'; $sweep RESET ALL; SELECT * FROM bifang.check('t')") . lying(), '1 1 1', 'ledgers and offload files wait for backups');
is(sql("UPDATE bifang.garbage SET queued_at = now() - interval '2h' WHERE is_dir; SET bifang.garbage_grace = '1h'; $sweep") . lying(), '0 1 1', '... each for its own time');

my $late = pointer('t');
point('t', $early);
like((outcome($node, $_))[2], qr/rolled back to metadata that needs released ledgers/, "set back: $_") for 'SELECT count(*) FROM t', "SELECT bifang.commit('t')";
like(sql("SELECT what FROM bifang.check('t')"), qr/^lost: the table was set back/, 'check tells');
point('t', $late);
is(differences($node), $same, 'set forward again');

# What lies about of released ledgers is not taken for new rows.
sql(q{DROP EXTENSION bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	SELECT bifang.recover('lake'); SELECT bifang.adopt(); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public;} . $add);
is(differences($node), $same, 'recovered');
sql("$move $expire $sweep");
is(lying(), '0 0 1', 'one Parquet file is left');

# A reader from before finds all that it was shown.
sql("$add $offload BEGIN; SELECT pg_advisory_xact_lock(1); PREPARE TRANSACTION 'gate'");
my $run = start_script($node, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM pg_advisory_lock(1); SELECT count(i) FROM t; $add COMMIT;\n");
waits();
sql("$move $expire $sweep COMMIT PREPARED 'gate'");
is(join('', finish_script($run)), "50\n", 'an old snapshot reads released ledgers');

# Ledgers that are being written, whether they are to be seen or not, keep later ones.
for my $before ('', "$offload $move")
{
	sql("$before BEGIN; $add PREPARE TRANSACTION 'slow'; $add $offload $move $expire $sweep COMMIT PREPARED 'slow'");
	is(differences($node), $same, 'rows of a slow writer count');
}
sql("BEGIN; $add $move $expire $add COMMIT; $move $add");
is(differences($node), $same, 'as do later rows of an open ledger');

# So does one that has its number and no row yet.
sql("$offload $move $expire");
my $next = sql('SELECT last_value + 1 FROM bifang.ledger_id_seq');
# A row of that number which is not committed makes the writer wait in the primary key, before the table's index has it.
sql("BEGIN; INSERT INTO bifang.ledger SELECT (jsonb_populate_record(l, '{\"ledger_id\": $next, \"table_id\": 999}')).* FROM bifang.ledger l; PREPARE TRANSACTION 'gate'");
$run = start_script($node, "$add\n");
$node->poll_query_until('postgres', "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'transactionid'") or die 'does not wait';
sql("$add $offload $move $expire ROLLBACK PREPARED 'gate'");
is(join('', finish_script($run)) . differences($node), $same, 'rows of a ledger that was just being made count');

# In a catalog that has not given as many numbers.
sql("$move $expire $sweep SELECT setval('bifang.ledger_id_seq', 1); $add");
is(differences($node), $same, 'a new ledger is not among the covered ones');
is(troubles($node), '', 'check agrees');

# A ledger that has lost committed rows keeps none for ever; deleted entries go with their ledger.
sql("$move $expire $sweep ALTER SERVER lake OPTIONS (log_storage 'files'); INSERT INTO t VALUES (0); SELECT bifang.roll('t'), bifang.commit('t')");
truncate $_, 0 for glob($node->data_dir . '/bifang/live/*/*/*.log');
sql("SELECT bifang.repair('t'); $add DELETE FROM t WHERE w = 3; DELETE FROM twin WHERE w = 3; $move $expire $sweep");
is(states() . ' ' . lying(), 't 0 0 1', 'a repaired ledger is released');
is(join('', glob($node->data_dir . '/base/*/pgsql_tmp.bifang/*/metadata/*.puffin')), '', 'no vector of a ledger is left');
is(differences($node), $same, 'all other rows');

# Data and delete files of another engine, in a directory that is ours.
my $dir = PostgreSQL::Test::Utils::tempdir() . '/mor2';
system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/lake/mor2", $dir);
sql("SELECT bifang.register_table('lake', 'x', 'mor2', '$dir'); IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public");
my ($ours, $its) = map { slurp_file(pointer($_)) =~ /"table-uuid"\s*:\s*"([^"]+)/ } qw(t mor2);
append_to_file("$dir/_table", slurp_file(pointer('t') =~ s{metadata/.*}{_table}r) =~ s/$ours/$its/r);
sub theirs { return scalar grep { !/bifang-[^\/]*$/ } glob "$dir/data/*.parquet $dir/data/*/*.parquet"; }
append_to_file("$dir/data/stranger.parquet", 'x');
my ($files, $rows) = (theirs(), sql('SELECT count(*), sum(id) FROM mor2'));
sql("SELECT bifang.optimize('mor2', rewrite => 'all'); $sweep");
is(theirs(), $files, 'files of older snapshots stay');
sql("SELECT bifang.expire('mor2', '0'); $sweep");
is(theirs(), 1, 'and go with them');
ok(-e "$dir/data/stranger.parquet", 'what never was of the table stays');
is(sql('SELECT count(*), sum(id) FROM mor2'), $rows, 'all rows');

$node->stop;
done_testing();
