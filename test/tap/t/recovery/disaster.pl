# The disaster drill of docs/backup-and-recovery.md, with a live_dir: a new cluster, and of the old one nothing but warehouse and live_dir.
# Each table is at another point of its life. Then DROP EXTENSION, which must lose nothing at all.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my ($section) = slurp_file("$ENV{TESTDIR}/docs/backup-and-recovery.md") =~ /\n## Disaster recovery(.*?)\n## /s or die 'no drill';
my $drill = join '', $section =~ /```pgsql\n(.*?)^ *```/msg;
$drill =~ s{file_mode '0660'}{live_dir '/data/live'} or die 'the drill creates another server';
$drill =~ s{/data/}{$dir/}g;

# Steps of each table: a number of rows, a function of the table, or a statement. Rows with a negative i will be gone.
my @parquet = qw(commit optimize);
my @tables = (
	caught_up => [ 'wal', 100, 'BEGIN', @parquet, "PREPARE TRANSACTION 'x'", "COMMIT PREPARED 'x'", 'SELECT bifang.remove_garbage()' ],
	offloaded => [ 'wal', 100, qw(roll offload BEGIN), 50, qw(roll commit offload COMMIT), -5 ],
	optimized => [ 'wal', 100, @parquet, 'BEGIN', 'DELETE FROM %', 'commit', "PREPARE TRANSACTION 'x'", "ROLLBACK PREPARED 'x'" ],
	undecided => [ 'wal', 100, qw(commit crashed_commit crashed_commit optimize) ],
	prepared => [ 'wal', 100, 'BEGIN', @parquet, "PREPARE TRANSACTION 'x'", "COMMIT PREPARED 'x'" ],
	inserted => [ 'wal', 100, qw(roll offload BEGIN), -3, qw(roll offload), "PREPARE TRANSACTION 'x'", "ROLLBACK PREPARED 'x'" ],
	savepoint => [ 'wal', 100, 'BEGIN', @parquet, 'SAVEPOINT s', 'TRUNCATE %', 'commit', 'ROLLBACK TO s', 'COMMIT' ],
	theirs => [ 'wal', 100, 'commit', 'their_commit' ],
	segments => [ 'files', 1000, @parquet, 1000, 'commit', 1000, -5 ],
	changed => [ 'wal', 100, @parquet, 100, 'DELETE FROM % WHERE i < 9', "UPDATE % SET s = 'new' WHERE i > 90", qw(roll commit offload),
		'ALTER FOREIGN TABLE % ADD COLUMN more int' ],
	lacking => [ 'wal', 100, @parquet, -7, qw(commit roll) ],
	cut => [ 'wal', 30, 'crashed_offload', 10, 'crashed_offload', 10, 'crashed_offload', 10, @parquet, -4, 'commit' ],
	released => [ 'wal', 100, qw(roll offload), 'DELETE FROM % WHERE i < 9', @parquet, 'expire', 100, 'roll', @parquet, 'expire', 10, 'roll', @parquet ]);
my %steps = @tables;
my @names = grep { !ref } @tables;

sub statement
{
	my ($table, $step) = @_;

	return "INSERT INTO $table SELECT g * sign($step), md5(random()::text) FROM generate_series(1, abs($step)) g;" if $step =~ /^-?\d+$/;
	return "SELECT bifang.expire('$table', '0');" if $step eq 'expire';
	return "BEGIN; SELECT bifang.roll('$table'), bifang.offload('$table'); PREPARE TRANSACTION 'x'; ROLLBACK PREPARED 'x';" if $step eq 'crashed_offload';
	return "BEGIN; SELECT bifang.set_property('$table', 'lost', 'yes'); PREPARE TRANSACTION 'x'; ROLLBACK PREPARED 'x';" if $step eq 'crashed_commit';
	return "BEGIN; SELECT bifang.optimize('$table'); SELECT metadata_location AS next FROM bifang.iceberg_tables WHERE table_name = '$table' \\gset
		PREPARE TRANSACTION 'x'; ROLLBACK PREPARED 'x'; UPDATE bifang.iceberg_tables SET metadata_location = :'next' WHERE table_name = '$table';" if $step eq 'their_commit';
	return $step =~ /^[a-z]+$/ ? "SELECT bifang.$step('$table');" : "$step;" =~ s/%/$table/r;
}

sub of_all
{
	my ($node, @steps) = @_;

	return $node->safe_psql('postgres', join "\n", map { my $table = $_; map { statement($table, $_) } @steps } @names);
}

sub rows { return of_all($_[0], "SELECT count(*), md5(string_agg(x::text, '' ORDER BY x)) FROM % x WHERE " . ($_[1] // 'true')); }

sub cluster
{
	my $node = PostgreSQL::Test::Cluster->new(shift);

	$node->init;
	$node->append_conf('postgresql.conf', "max_prepared_transactions = 1\nbifang.garbage_grace = 0");
	$node->start;
	return $node;
}

my $old = cluster('old');
$old->safe_psql('postgres', join "\n", (split /\n/, $drill)[ 0, 1 ]);
for my $table (@names)
{
	my ($storage, @steps) = @{ $steps{$table} };

	$old->safe_psql('postgres', "CREATE FOREIGN TABLE $table (i int, s text) SERVER lake OPTIONS (log_storage '$storage');" .
		join "\n", map { statement($table, $_) } @steps);
}
my $rows = rows($old, 'i > 0');
is($old->safe_psql('postgres', "SET synchronous_commit = off; BEGIN; SELECT FROM bifang.set_property('offloaded', 'a', 'b');
	SELECT pg_current_wal_insert_lsn() AS lsn \\gset\nCOMMIT; SELECT pg_current_wal_flush_lsn() > :'lsn'"), 't', 'what a directory is told is durable');
$old->stop('immediate');

my $new = cluster('new');
my $said = $new->safe_psql('postgres', $drill);
is(join(' ', $said =~ /^public\|(\w+)\|\d+\|\d+\|$/mg), 'caught_up changed offloaded released savepoint segments theirs undecided', 'tables that are whole');
is(join(' ', $said =~ /^public\|(\w+)\|\|\|.*was committed is not known/mg), 'optimized prepared optimized prepared', 'force does not guess what was committed');
my ($doubted) = $said =~ /^public\|inserted\|\|\|.*the last rows of "(.*?)" were committed/m;
is(unlink(glob(($doubted // die 'rows that were rolled back are taken') . '*')), 2, 'nor of an offload file');
$new->safe_psql('postgres', join('', map { "SELECT bifang.recover('lake', metadata => '$_');" }
	$said =~ /^public\|optimized\|.*; "(.*?)" was;/m, $said =~ /^public\|prepared\|.*whether "(.*?)"/m)
	. 'IMPORT FOREIGN SCHEMA public LIMIT TO (optimized, prepared, inserted) FROM SERVER lake INTO public; SELECT bifang.adopt()');
is(join(' ', $said =~ /^public\|(\w+)\|\|\|.*which the lake names, is not there/mg), 'cut lacking', 'others are told of');
is(join(' ', $said =~ /^public\|(\w+)\|\d+\|(\d+)\|(\d+) entries .* are gone/mg), 'cut 50 4 lacking 0 7', 'and taken by force');
like($said, qr/\n\d+\z/, 'check finds nothing');
is(rows($new), $rows, 'all rows that were in a file, once');

# The table whose lake covers the highest numbers gets the first new ledger.
@names = reverse @names;
$rows = rows($new);
of_all($new, "ALTER FOREIGN TABLE % OPTIONS (log_storage 'wal')", 'INSERT INTO % VALUES (0)');
is(of_all($new, 'SELECT count(*) FROM % WHERE i = 0'), join("\n", (1) x @names), 'new rows count');
is(of_all($new, "SELECT * FROM bifang.repair('%')"), '', 'there is nothing to repair');
of_all($new, qw(roll commit offload optimize expire));
$new->safe_psql('postgres', 'SELECT bifang.remove_garbage();' x 2);
is(rows($new, 'i <> 0'), $rows, 'it goes on');
is($new->safe_psql('postgres', 'SELECT * FROM bifang.check()') . join(' ', glob "$dir/lake/*/*/_offload/* $dir/live/*"), '', 'and the old log is released');

of_all($new, 20, 'commit', 'DELETE FROM % WHERE i = 15', 3);
$new->safe_psql('postgres', 'BEGIN; DROP EXTENSION bifang_fdw CASCADE; ROLLBACK');
of_all($new, 2);
$rows = rows($new);
like((outcome($new, "BEGIN; UPDATE bifang.ledger SET origin = '1/1', directory = '/nowhere'; DROP EXTENSION bifang_fdw CASCADE"))[2],
	qr/would be lost with the extension.*HINT/s, 'DROP EXTENSION is refused where rows can not be written out');
unlike($new->safe_psql('postgres', "DROP EXTENSION bifang_fdw CASCADE; $drill"), qr/lake names|error/, 'otherwise all tables are whole after it');
is(rows($new), $rows, 'with all rows');
$new->stop;
done_testing();
