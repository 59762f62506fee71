# bifang.repair() on an object store: an outage is no lost file, and the worker goes on after a repair.
use strict;
use warnings;
use Test::More;
use Clock;
use Lake;

my $buckets = lakes_in_store();
my $node = new_lake('lost_in_store', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');
my $clock = Clock->new($node);

sub sql { my ($query) = @_; return $clock->sql($query); }
sub data_files { return glob "$buckets/*/{,*/,*/*/}public/kept/data/*"; }

sql(q{DROP FOREIGN TABLE t, p; CREATE FOREIGN TABLE kept (id int NOT NULL) SERVER lake OPTIONS (primary_key 'id')});
sql("$_; SELECT FROM bifang.flush('kept')") for 'INSERT INTO kept SELECT generate_series(1, 100)', 'DELETE FROM kept WHERE id = 100';
my %before = map { $_ => 1 } data_files();
sql(q{SELECT FROM bifang.optimize('kept', rewrite => 'all'); TABLE kept});

like((outcome($node, q{TABLE kept; SET bifang.test_store_faults = 'down'; SELECT bifang.repair('kept')}))[2], qr/ERROR/x, 'a repair fails during an outage');
is(sql(q{SELECT count(*) FROM bifang.repair('kept')}), 0, 'and finds nothing afterwards');
is(unlink(grep { !$before{$_} } data_files()), 1, "a compaction's file is lost");
is(sql(q{SELECT count(*) FROM bifang.repair('kept')}), 1, 'the repair finds that, whatever is cached');

sql('INSERT INTO kept VALUES (100)');
$clock->start_worker;
$clock->pass_time($_) for 100, 6 * 86_400, 8 * 86_400, 8 * 86_400;
is(sql(q{SELECT count(*), sum(id) FROM kept}) . sql(q{SELECT * FROM bifang.check('kept')}), '100|5050', 'the rows outlast the old snapshots');
is(sql('SELECT failing FROM bifang.lag WHERE failing IS NOT NULL'), q{}, 'no job fails');
$clock->finish;
done_testing();
