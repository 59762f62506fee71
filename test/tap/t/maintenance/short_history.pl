# A new table has a short history: a flush is one metadata file, and counts bound the snapshots in the metadata.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('short_history', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub path_of { my ($table) = @_; return sql("SELECT DISTINCT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = '$table'"); }
sub metadata { my ($table) = @_; return decode_json(slurp_file(path_of($table))); }
sub files { my ($table, $pattern) = @_; my @files = glob(path_of($table) =~ s{[^/]+\z}{$pattern}rx); return scalar @files; }
sub operations { my ($table) = @_; return join q{ }, map { $_->{summary}{operation} } @{ metadata($table)->{snapshots} }; }
sub flush { my ($table) = @_; return sql("SELECT snapshot_id FROM bifang.flush('$table')"); }

sql(q{DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE short (id int, v int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (primary_key 'id');
	CREATE FOREIGN TABLE streamed (id int, v int) SERVER lake OPTIONS (thin_age '3600');
	CREATE FOREIGN TABLE older (id int, v int) SERVER lake;
	CREATE FOREIGN TABLE busy (id int) SERVER lake;
	SELECT bifang.set_property('older', 'history.flushes', NULL), bifang.set_property('short', 'format-version', '3')});

my ($position, $before);
for my $table (qw(streamed older short))
{
	sql("INSERT INTO $table (id, v) SELECT i, 0 FROM generate_series(1, 10) i");
	flush($table);
	($position, $before) = (sql("SELECT bifang.position('$table')"), files($table, '*.metadata.json'));
	sql("UPDATE $table SET v = 1 WHERE id <= 3; DELETE FROM $table WHERE id = 10; INSERT INTO $table (id, v) VALUES (11, 0)");
	flush($table);
}
is(operations($_), 'append append delete append', "in table $_, a flush is a delete and then an append") for qw(short streamed older);
is(files('short', '*.metadata.json') - $before, 1, 'in one metadata file');
is(sql("SET bifang.changes_since = '$position'; SELECT string_agg(DISTINCT change, ' '), count(*) FROM short; RESET bifang.changes_since"),
	'delete insert update_after update_before|8', 'the change feed reads it');

my $old = $node->background_psql('postgres', on_error_stop => 0);
sql('UPDATE short SET v = 2 WHERE id = 4');
$old->query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM short');
flush('short');
is($old->query("DELETE FROM short WHERE id = 4;\n\\echo :SQLSTATE"), '40001', 'an older snapshot cannot delete a row where it was before such a flush');
$old->quit;

# One flush after the other, as fast as the machine is.
$clock->start_worker;
sql('INSERT INTO busy VALUES (0)');
my $first = flush('busy');
$position = sql(q{SELECT bifang.position('busy')});
my $quiet = path_of('busy');
for my $i (1 .. 300)
{
	sql("INSERT INTO busy VALUES ($i); SELECT FROM bifang.flush('busy')");
	$clock->pass_time(11) if $i % 70 == 0;
}
$clock->pass_time(11);
my %by_id = map { $_->{'snapshot-id'} => $_ } @{ metadata('busy')->{snapshots} };
my $unbroken = 0;
for (my $s = $by_id{ metadata('busy')->{'current-snapshot-id'} }; $s; $s = $by_id{ $s->{'parent-snapshot-id'} // 0 }) { $unbroken++; }
ok($by_id{$first}, 'the first of many quick flushes stays in the metadata');
cmp_ok(scalar keys %by_id, '<=', 196, 'the snapshots there stay few');
cmp_ok($unbroken, '>=', 150, 'but another engine finds 150 ancestors to validate its commit');
is(sql("SET bifang.changes_since = '$position'; SELECT count(*), sum(id) FROM busy; RESET bifang.changes_since"), '300|45150', 'an old position stays valid');
cmp_ok(sql(q{SELECT files FROM bifang.table_size('busy') WHERE tier = 'parquet'}), '<', 100, 'the worker compacts by count');

my $bytes = 0;
$bytes += -s for glob(path_of('busy') =~ s{metadata/[^/]+\z}{{metadata,_bifang}/*}rx);
is(sql(q{SELECT metadata_bytes FROM bifang.tables WHERE table_name = 'busy'}), $bytes, 'bifang.tables shows the size of all metadata files');

# The manifest list of another engine's commit that is still to come.
my $theirs = path_of('busy') =~ s{[^/]+\z}{snap-7-1-0b8f1e52-6f0c-4c3e-9d55-3f6a1c2b7e90.avro}rx;
append_to_file($theirs, q{});
utime +(sql('SELECT ceil(extract(epoch FROM now()))')) x 2, $theirs;
$clock->pass_time($_) for 151, 301, 1500;
cmp_ok(files('busy', $_), '>', 300, "all files $_ keep their grace period") for qw(*.metadata.json snap-*);
is(sql("CREATE FOREIGN TABLE backup (id int) SERVER lake OPTIONS (location '$quiet'); TABLE backup"), 0, 'the state before the burst can still be read');
ok(-e $theirs, 'the file of another engine keeps its grace period');
is(sql(q{SELECT count(*) FROM busy; SELECT * FROM bifang.check('busy'); SELECT * FROM bifang.check('short')}), 301, 'the tables are whole');

# Another engine takes a flush back, and expires it by its id. Later snapshots have sequence numbers on both sides of it.
sub worker_flushes { my ($sql, $seconds) = @_; sql($sql); $clock->pass_time($seconds); return metadata('undone'); }
sql('CREATE FOREIGN TABLE undone (id int) SERVER lake');
# The last state of every 15 minutes is kept anyway, so these flushes are the first of such a period.
$clock->pass_time(sql('SELECT 900 - extract(epoch FROM now())::bigint % 900'));
my $head = worker_flushes('INSERT INTO undone VALUES (1), (2)', 70)->{'current-snapshot-id'};
my $back = worker_flushes('DELETE FROM undone WHERE id = 1', 70);
my $rollback = path_of('undone') =~ s{-[^/]+\z}{-theirs.metadata.json}rx;
$position = sql(q{SELECT bifang.position('undone')});
for my $list (@{$back}{qw(snapshots snapshot-log)}) { pop @$list while $list->[-1]{'snapshot-id'} != $head; }
$back->{'current-snapshot-id'} = $back->{refs}{main}{'snapshot-id'} = $head;
push @{ $back->{'snapshot-log'} }, { 'snapshot-id' => $head, 'timestamp-ms' => ++$back->{'last-updated-ms'} };
append_to_file($rollback, encode_json($back));
sql(qq{UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = '$rollback' WHERE table_name = 'undone'});
worker_flushes('INSERT INTO undone VALUES (3)', $_) for 70, (700) x 16;
is(sql('SELECT count(*) FROM undone WHERE id = 1'), 1, 'a rollback brings a deleted row back');
like((outcome($node, "SET bifang.changes_since = '$position'; TABLE undone"))[2], qr/are[ ]not[ ]known/x, 'thinning does not make a position of the lost flush valid again');

$clock->finish;
done_testing();
