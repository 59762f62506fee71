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

# Returns the path of the last metadata file.
sub flush_often
{
	my ($table, $times) = @_;

	sql("INSERT INTO $table VALUES (1); SELECT FROM bifang.flush('$table')") for 1 .. $times;
	return sql("SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = '$table'");
}

sql(q{DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE few (id int) SERVER lake OPTIONS (logical_files 'private');
	CREATE FOREIGN TABLE many (id int) SERVER lake OPTIONS (logical_files 'private')});
flush_often($_, 1) for qw(few many);
$node->backup('early');
$clock->start_worker;
flush_often('many', 500);
$clock->pass_time($_) for 151, 301, 151;
flush_often('few', 120);
$clock->finish;

my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($node, 'early');
$restored->start;
$clock = Clock->new($restored);
sql('SELECT bifang.adopt()');
$clock->start_worker;
$clock->pass_time(3600);

# The highest given-up version lies among those that the burst loses, or far above them.
for my $table (qw(few many))
{
	my $quiet = flush_often($table, 3);
	$clock->pass_time(3600);
	my $busy = flush_often($table, 130);
	for my $round (1, 2)
	{
		flush_often($table, 110);
		$clock->pass_time(151) for 1 .. 3;
	}
	ok(!-e $busy, "$table: a metadata file of the burst goes early");
	ok(-e $quiet, "$table: one of the quiet time before it keeps its grace period");
}

$clock->finish;
done_testing();
