# A restored dump and an upgraded source have other WAL. Mirrors that have met it are not joined with those that have not.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors new_source);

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

sub mirror_through
{
	my ($name, $source, $schema) = @_;

	sql(qq{CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $source->host ]}', port '@{[ $source->port ]}', dbname 'postgres');
		CREATE USER MAPPING FOR CURRENT_USER SERVER $name OPTIONS (user '@{[ sql('SELECT session_user') ]}'); SELECT bifang.mirror_schema('$schema', '$name', 'lake', '$name')});
	return ingest($name);
}

sub source_is_upgraded
{
	my ($bin) = grep { -x "$_/pg_upgrade" } split /:/x, $ENV{PATH};
	local $ENV{BIFANG_SOURCE_PREFIX} = q{};
	my ($old, $other) = map { new_source($_, %settings) } qw(old other);
	my $new = PostgreSQL::Test::Cluster->new('new');

	$_->safe_psql('postgres', $tables) for $old, $other;
	mirror_through(@$_) for [ 'far_a', $old, 'a' ], [ 'far_b', $old, 'b' ], [ 'other', $other, 'b' ];
	$old->safe_psql('postgres', 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots') if $old->poll_query_until('postgres', 'SELECT NOT bool_or(active) FROM pg_replication_slots');
	$_->stop for $old, $other;
	$new->init;
	allow_mirrors($new);
	chdir $dir or die "$dir: $!\n";
	command_ok([ "$bin/pg_upgrade", '-N', '-d', $old->data_dir, '-D', $new->data_dir, '-b', $bin, '-s', $old->host, '-p', $old->port, '-P', $new->port ], 'pg_upgrade');
	chdir q{/} or die "/: $!\n";
	$new->start;
	$new->safe_psql('postgres', $transfer);
	sql("ALTER SERVER $_ OPTIONS (SET port '@{[ $new->port ]}')") for qw(far_a far_b);
	for my $round (qw(first next))
	{
		ingest('far_a');
		is(total(qw(far_a.t far_b.t)), 'far_b.t', "only one foreign server has led to the upgraded source: $round round");
	}
	is(total(qw(far_a.t other.t)), 90, 'another source is still joined, although it is down');
	ingest(qw(far_b far_a));
	return is(total(qw(far_a.t far_b.t)), 100, 'and so are both schemas when they have met the new cluster');
}

allow_mirrors($lake);
$lake->restart;
restore();
after_restore();
source_is_upgraded();
done_testing();
