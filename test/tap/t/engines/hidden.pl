# What no manifest names is hidden from other engines' search for orphan files; the names of version 0.1 still work.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

rows_in_files();

my $dir = PostgreSQL::Test::Utils::tempdir();
my $options = "warehouse '$dir/lake', live_dir '$dir/live'";
my $node = new_lake('hidden', options => $options, fsync => 'off', autovacuum => 'off', 'bifang.garbage_grace' => 0);
my $table = "$dir/lake/public/t";
my $offload = "INSERT INTO t VALUES (1), (2); DELETE FROM t WHERE w = 1; SELECT FROM bifang.commit('t'); SELECT FROM bifang.roll('t'); SELECT FROM bifang.offload('t');";
my $garbage = 'SELECT FROM bifang.remove_garbage();' x 2;
my $anew = "DROP EXTENSION bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($options);";

sub sql { return $node->safe_psql('postgres', shift); }

sub exposed
{
	my @files;

	find({ no_chdir => 1, wanted => sub { push @files, substr $_, length $table if -f } }, $table);
	return join ' ', sort grep { !m{/[_.]|\.(avro|parquet|metadata\.json)$} } @files;
}

sub old_marks
{
	rename $_, s/_table$/table/r or die "$_: $!" for glob "$table/_table $dir/live/*/_table";
	return;
}

sql($offload);
is(exposed(), '', 'mark, offload files and vectors are hidden');

old_marks();
rename "$table/_offload", "$table/offload" or die $!;
is(sql("UPDATE bifang.ledger SET offload_path = replace(offload_path, '/_offload/', '/offload/'); $offload $garbage SELECT sum(w) FROM t"), 4, 'old and new files are read');
is(exposed() . join(' ', glob "$dir/live/*"), '/offload/1.bfo', 'an old mark is renamed, or goes with its ledger');

sql($anew);
old_marks();
is(sql("SELECT FROM bifang.recover('lake'); SELECT FROM bifang.adopt(); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public; SELECT sum(w) FROM t"), 4, 'both are recovered');
sql("SELECT bifang.optimize('t'); SELECT pg_sleep(0.002), bifang.expire('t', '0'); $garbage");
is(exposed(), '', 'and released');

old_marks();
sql("SELECT bifang.drop_table('lake', 'public', 't', purge => true); $garbage");
ok(!-e $table, 'a purge leaves nothing');

sql("SELECT bifang.drop_table('lake', 'public', 'p', purge => true); SET bifang.garbage_grace = '1d'; $garbage");
ok(-d "$dir/lake/public/p/metadata", 'but waits for the grace time');
like(sql("$anew SELECT problem FROM bifang.recover('lake', force => true)"), qr/dropped with purge/, 'in which the table does not come back unasked');
$node->stop;
done_testing();
