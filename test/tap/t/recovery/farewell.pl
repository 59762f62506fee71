# Who comes back after DROP EXTENSION finds exactly the rows that were committed: with writers at work, left-overs of others,
# tables that were registered or had a predecessor, and by whichever command the extension went.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('farewell');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $server = 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw';

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub complaint { return (outcome($node, $_[0]))[2]; }
sub rows { return sql("SELECT string_agg(i::text, ' ' ORDER BY i) FROM $_[0]"); }
sub undone { return sql("BEGIN; $_[0]; PREPARE TRANSACTION 'x'; ROLLBACK PREPARED 'x'"); }

sub come_back
{
	sql(q{SELECT bifang.recover('lake'); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public; SELECT bifang.adopt()});
	return;
}

sql("CREATE FOREIGN TABLE $_ (i int) SERVER lake OPTIONS (log_storage 'files')") for qw(never offloaded copied);
sql('SET bifang.tail_limit = 0; INSERT INTO offloaded VALUES (1); INSERT INTO copied VALUES (1)');
undone("INSERT INTO $_ SELECT generate_series(2, 9000)") for qw(never offloaded);
sql(q{SELECT bifang.roll('offloaded'), bifang.offload('offloaded')});
undone(q{INSERT INTO copied VALUES (2); SELECT bifang.roll('copied'), bifang.offload('copied')});
undone(q{INSERT INTO never VALUES (2); SELECT bifang.roll('never'), bifang.offload('never')});

# Nine tables have had the name; directories are listed in any order.
my $heir = q{CREATE FOREIGN TABLE heir (i int) SERVER lake; INSERT INTO heir VALUES (%d);};
my $drop = q{SELECT bifang.drop_table('lake', 'public', 'heir'); DROP FOREIGN TABLE heir;};
sql(join '', map { sprintf("$heir CREATE TABLE was$_ AS SELECT * FROM bifang.iceberg_tables WHERE table_name = 'heir'; $drop", $_) } 1 .. 9);
sql(q{SELECT bifang.register_table('lake', 'public', 'heir', metadata_location) FROM was5});

system('cp', '-r', "$ENV{BIFANG_TEST_DATA}/shop/orders", $dir) == 0 or die;
my $register = "SELECT bifang.register_table('lake', 'public', 'orders', '$dir/orders')";
my $orders = 'SELECT count(*), sum(order_id) FROM orders';
sql(qq{$register; IMPORT FOREIGN SCHEMA public LIMIT TO (orders) FROM SERVER lake INTO public;
	INSERT INTO orders (order_id, ordered_at) VALUES (-1, now()); DELETE FROM orders WHERE order_id IN (5, 6);
	SELECT bifang.commit('orders'), bifang.roll('orders'), bifang.offload('orders');
	INSERT INTO orders (order_id, ordered_at) VALUES (-2, now())});
my $before = sql($orders);

sql(q{INSERT INTO t (i) VALUES (1); BEGIN; INSERT INTO t (i) VALUES (2); PREPARE TRANSACTION 'writer'});
my $dropper = start_script($node, 'DROP EXTENSION bifang_fdw CASCADE');
$node->poll_query_until('postgres', 'SELECT count(*) > 0 FROM pg_locks WHERE NOT granted') or die;
sql(q{COMMIT PREPARED 'writer'});
finish_script($dropper);

sql($server);
like(complaint($register), qr/dropped catalog.*HINT:.*recover/s, 'a directory is not registered without its ledgers');
come_back();
is(rows('t'), '1 2', 'a writer that was waited for');
is(sql('SELECT count(*) FROM never'), 0, 'a ledger that was never committed');
is(sql('SELECT count(*) FROM offloaded'), 1, 'rows behind the end of an offloaded one');
is(rows('copied'), '1', 'an offload that was rolled back');
is(rows('heir'), '5', 'the table that had the name last');
is(sql($orders), $before, 'a registered table');
like(complaint(q{SELECT bifang.drop_table('lake', 'public', 'orders', true)}), qr/not known to belong/, 'whose files are still not ours');

# A transaction that has only read so far writes while the command waits for it.
my $writer = $node->background_psql('postgres', on_error_stop => 0);
$writer->query_safe('BEGIN; SELECT count(*) FROM t');
$dropper = start_script($node, 'DROP SCHEMA bifang CASCADE');
$node->poll_query_until('postgres', 'SELECT count(*) > 0 FROM pg_locks WHERE NOT granted') or die;
$writer->query('INSERT INTO t (i) VALUES (3); COMMIT');
unlike($writer->{stderr} . (finish_script($dropper))[1], qr/ERROR/, 'a writer that begins meanwhile commits, and the command ends');
$writer->quit;
sql("CREATE ROLE keeper SUPERUSER; SET ROLE keeper; $server");
come_back();
is(rows('t'), '1 2 3', 'dropped with its schema');
sql("INSERT INTO t (i) VALUES (4); DROP OWNED BY keeper CASCADE; $server");
come_back();
is(rows('t'), '1 2 3 4', 'dropped with what its owner has');
is(sql($orders), $before, 'the registered table each time');

my $elsewhere = "$server OPTIONS (warehouse '$dir/shared');";
sql("CREATE DATABASE $_") for qw(lost one two);
$node->safe_psql('lost', "$elsewhere CREATE FOREIGN TABLE t (i int) SERVER lake");
sql('DROP DATABASE lost');
like(join('|', map { $node->safe_psql($_, "$elsewhere SELECT coalesce(problem, 'taken') FROM bifang.recover('lake')") } qw(one two)),
	qr/^taken\|.*has recovered it/, 'a table has one heir');

$node->safe_psql('two', "BEGIN; LOCK bifang.iceberg_tables; PREPARE TRANSACTION 'in the way'");
my $first = start_script($node, "\\c two\nSELECT bifang.recover('lake')");
$node->poll_query_until('postgres', 'SELECT count(*) = 1 FROM pg_locks WHERE NOT granted');
like(complaint("\\c one\nSET lock_timeout = 20; SELECT bifang.recover('lake')"), qr/lock timeout/, 'databases recover one after the other');
$node->safe_psql('two', "ROLLBACK PREPARED 'in the way'");
finish_script($first);

$node->stop;
done_testing();
