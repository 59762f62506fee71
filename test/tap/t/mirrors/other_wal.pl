# A restored dump has other WAL. Mirrors that have met it are not joined with those that have not.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'error');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $tables = join q{}, map { "CREATE SCHEMA $_; CREATE TABLE $_.t (id int PRIMARY KEY, n int); INSERT INTO $_.t VALUES (1, 50);" } qw(a b);
my $transfer = 'BEGIN; UPDATE a.t SET n = n - 10; UPDATE b.t SET n = n + 10; COMMIT;';
my $more_wal = 'SELECT pg_current_xact_id(); SELECT pg_switch_wal(); SELECT pg_current_xact_id();';
my $lake = new_lake('other_wal', %settings, options => "warehouse '$dir/lake'");

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub ingest { my (@schemas) = @_; return sql(join q{}, map { "SELECT bifang.ingest_schema('$_');" } @schemas); }

# Returns the sum over two mirrors, or the name of the one that is behind.
sub total
{
	my ($x, $y, $node) = @_;
	my (undef, $out, $error) = ($node // $lake)->psql('postgres', "SELECT x.n + y.n FROM $x x, $y y");

	return $error =~ /mirror\ (?:public[.])?(\S+)\ is\ behind/x ? $1 : $out . $error;
}

# The positions of the new cluster lie within the ranges of the quiet mirrors in the dump.
sub restore
{
	my $next = PostgreSQL::Test::Cluster->new('restored');

	sql($tables . q{SELECT bifang.create_mirror('a.t', 'one_a', 'lake'); SELECT bifang.create_mirror('b.t', 'one_b', 'lake');});
	sql("SELECT bifang.mirror_schema('$_', 'all_$_', 'lake')") for qw(a b);
	ingest(qw(all_a all_b));
	sql($more_wal x 8 . q{SELECT bifang.ingest('one_a'); SELECT bifang.ingest('one_b')});
	ingest(qw(all_a all_b));
	system_or_bail(qw(pg_dump -Fc -f), "$dir/dump", $lake->connstr('postgres'));
	$lake->stop;
	$lake = $next;
	$lake->init(allows_streaming => 1);
	allow_mirrors($lake);
	$lake->append_conf('postgresql.conf', "max_wal_senders = 10\n" . join q{}, map { "$_ = '$settings{$_}'\n" } keys %settings);
	$lake->start;
	system_or_bail(qw(pg_restore -d), $lake->connstr('postgres'), "$dir/dump");
	return sql($more_wal x 2 . 'SELECT bifang.adopt(force => true)');
}

sub after_restore
{
	my $standby = PostgreSQL::Test::Cluster->new('standby');

	is(total(@$_), 100, "the mirrors of a dump are joined: @$_") for [qw(one_a all_b.t)], [qw(one_a one_b)], [qw(all_a.t all_b.t)];
	sql($transfer . q{SELECT bifang.ingest('one_a')});
	is(total(qw(one_a all_b.t)), 'all_b.t', 'but not a new copy of a single mirror with a restored schema');
	is(total(qw(one_a one_b)), 'one_b', 'or with a restored single mirror');
	$lake->backup('base');
	$standby->init_from_backup($lake, 'base', has_streaming => 1);
	$standby->start;
	is(total(qw(one_a one_b), $standby), 'one_b', 'also on a standby, which has no slots');
	$standby->stop;

	sql("SELECT bifang.mirror_schema('$_', 'all_$_', 'lake')") for qw(a b);
	ingest('all_a');
	is(total(qw(all_a.t one_b)), 'one_b', 'nor a new copy of a schema with a restored single mirror');
	is(total(qw(all_a.t all_b.t)), 'all_b.t', 'or with a schema that waits for its new slot');
	sql('UPDATE bifang.mirror SET history = NULL');
	is(total(qw(all_a.t one_b)), 'one_b', 'in the rows of an earlier release, the missing slot tells');
	sql(q{SELECT bifang.ingest('one_b')});
	ingest(qw(all_b all_a));
	sql(q{SELECT bifang.ingest('one_a'); SELECT bifang.ingest('one_b'); UPDATE bifang.mirror SET history = NULL WHERE target = 'one_a'::regclass});
	is(total(@$_), 100, "all are joined after their copies: @$_") for [qw(one_a all_b.t)], [qw(one_a one_b)], [qw(all_a.t one_b)], [qw(all_a.t all_b.t)];
	return;
}

allow_mirrors($lake);
$lake->restart;
restore();
after_restore();
done_testing();
