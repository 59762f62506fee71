# The metadata files that a restore has given up have the highest versions. They do not decide since when a table is busy.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('given_up', init => [ allows_streaming => 1 ], options => "warehouse '$warehouse'", fsync => 'off', autovacuum => 'off',
	client_min_messages => 'error');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub metadata_file { return sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'b'}); }

sub flush_often
{
	my ($times) = @_;

	sql(q{INSERT INTO b VALUES (1); SELECT FROM bifang.flush('b')}) for 1 .. $times;
	return metadata_file();
}

sql(q{DROP FOREIGN TABLE t, p; CREATE FOREIGN TABLE b (id int) SERVER lake OPTIONS (logical_files 'private')});
flush_often(1);
$node->backup('early');
$clock->start_worker;
flush_often(500);
$clock->pass_time($_) for 151, 301, 151;
$clock->finish;

my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($node, 'early');
$restored->start;
$clock = Clock->new($restored);
sql('SELECT bifang.adopt()');
$clock->start_worker;
$clock->pass_time(3600);
my $quiet = flush_often(3);
$clock->pass_time(3600);
my $busy = flush_often(120);
flush_often(120);
$clock->pass_time($_) for 151, 301, 151;
ok(!-e $busy, 'a metadata file of the burst goes early');
ok(-e $quiet, 'one of the quiet time before it keeps its grace period');

$clock->finish;
done_testing();
