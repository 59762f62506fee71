# DELETE and UPDATE when they are cancelled, and as a standby sees them.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('dml', init => [ allows_streaming => 1 ], options => "warehouse '$dir'", fsync => 'off');
my $same = '0 lost, 0 invented; 0 lost, 0 invented';
my $insert = both('INSERT INTO @ SELECT 0, generate_series(1, 100)');

sub both { return join '', map { "$_[0];" =~ s/@/$_/r } qw(t twin); }
sub change { return both("DELETE FROM @ WHERE i % 10 = $_[0]") . both("UPDATE @ SET w = w + 1 WHERE i % 7 = $_[0]"); }

$node->safe_psql('postgres', "$insert SELECT bifang.commit('t'), bifang.optimize('t'); $insert SELECT bifang.roll('t'), bifang.offload('t'); $insert");
$node->backup('b');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'b', has_streaming => 1);
$standby->start;

# At row 250 rows of every tier have been taken.
for my $statement ('DELETE FROM t', 'UPDATE t SET w = -1')
{
	my (undef, undef, $err) = outcome($node, "BEGIN; CREATE TEMP SEQUENCE n; SAVEPOINT s;
		$statement RETURNING CASE WHEN nextval('n') = 250 AND pg_cancel_backend(pg_backend_pid()) THEN pg_sleep(180) END;
		ROLLBACK TO s;" . change(1) . 'COMMIT', on_error_stop => 0);

	like($err, qr/\A.*canceling statement due to user request\z/, "$statement is cancelled");
	is(differences($node), $same, 'and its transaction goes on without it');
	like((outcome($standby, $statement))[2], qr/read-only transaction/, 'a standby refuses it');
}

for ([ pending => change(2) ], [ published => "SELECT bifang.commit('t')" ], [ applied => change(3) . "SELECT bifang.optimize('t')" ],
	[ prepared => 'BEGIN;' . change(4) . "PREPARE TRANSACTION 'x'" ])
{
	$node->safe_psql('postgres', $_->[1]);
	$node->wait_for_catchup($standby);
	is(differences($standby), $same, "a standby with changes that are $_->[0]");
}
$node->stop;
$standby->promote;
$standby->safe_psql('postgres', "COMMIT PREPARED 'x';" . change(5) . "SELECT bifang.adopt(); SELECT bifang.commit('t'), bifang.optimize('t')");
is(differences($standby), $same, 'promoted, it goes on with them');
$standby->stop;
done_testing();
