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
# It is a physical copy from before the mirrors, so not even its system identifier differs.
sub restore
{
	my $next = PostgreSQL::Test::Cluster->new('restored');

	$lake->stop;
	$lake->backup_fs_cold('early');
	$next->init_from_backup($lake, 'early');
	$lake->start;
	sql($tables . q{SELECT bifang.create_mirror('a.t', 'one_a', 'lake'); SELECT bifang.create_mirror('b.t', 'one_b', 'lake');});
	sql("SELECT bifang.mirror_schema('$_', 'all_$_', 'lake')") for qw(a b);
	ingest(qw(all_a all_b));
	sql($more_wal x 12 . q{SELECT bifang.ingest('one_a'); SELECT bifang.ingest('one_b')});
	ingest(qw(all_a all_b));
	system_or_bail(qw(pg_dump -Fc -f), "$dir/dump", $lake->connstr('postgres'));
	$lake->stop;
	$lake = $next;
	$lake->append_conf('postgresql.conf', "max_wal_senders = 10\nmax_worker_processes = 20");
	$lake->start;
	$lake->safe_psql('template1', 'DROP DATABASE postgres; CREATE DATABASE postgres TEMPLATE template0');
	system_or_bail(qw(pg_restore -d), $lake->connstr('postgres'), "$dir/dump");
	return sql($more_wal x 3 . 'SELECT bifang.adopt(force => true)');
}

sub after_restore
{
	my $standby = PostgreSQL::Test::Cluster->new('standby');

	is(total(@$_), 100, "the mirrors of a dump are joined: @$_") for [qw(one_a all_b.t)], [qw(one_a one_b)], [qw(all_a.t all_b.t)];
	sql(q{UPDATE bifang.mirror SET slot_created_at = NULL}); # as in a dump of 0.6
	sql($transfer . q{SELECT bifang.create_mirror('a.t', 'new_a', 'lake')});
	is(total('new_a', $_), $_, "but not a new mirror with a restored one: $_") for qw(one_b all_b.t);
	sql(q{SELECT bifang.drop_mirror('new_a'); SELECT bifang.ingest('one_a')});
	is(total(qw(one_a all_b.t)), 'all_b.t', 'or a new copy of a single mirror with a restored schema');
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
	sql(q{SELECT bifang.ingest('one_b')});
	ingest(qw(all_b all_a));
	sql(q{SELECT bifang.ingest('one_a'); SELECT bifang.ingest('one_b'); UPDATE bifang.mirror SET slot_created_at = NULL WHERE target = 'one_a'::regclass});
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
	ingest(qw(far_a far_b));
	is(total(qw(far_a.t other.t)), 100, 'mirrors of two sources are joined');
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
	is(total(qw(far_a.t other.t)), 100, 'also while both are down');
	mirror_through('late_a', $new, 'a');
	is(total(qw(late_a.t far_b.t)), 'far_b.t', 'a new schema of the upgraded source is ahead of one that has not met it');
	for my $round (qw(first next))
	{
		ingest('far_a');
		is(total(qw(far_a.t far_b.t)), 'far_b.t', "only one foreign server has led to the upgraded source: $round round");
	}
	is(total(qw(far_a.t other.t)), 'other.t', 'any source that is down may be the one that was upgraded');
	$other->start;
	ingest('other');
	$other->stop;
	is(total(qw(far_a.t other.t)), 90, 'until it has answered once');
	ingest(qw(far_b far_a));
	is(total(qw(far_a.t far_b.t)), 100, 'both schemas are joined when they have met the new cluster');

	$other->start;
	sql(q{ALTER SYSTEM SET bifang.worker_naptime = '1h'});
	start_worker($lake);
	$other->poll_query_until('postgres', 'SELECT bool_or(active) FROM pg_replication_slots') or die "no follower\n";
	mirror_through('last_a', $new, 'a');
	return ok($lake->poll_query_until('postgres', 'SELECT x.n + y.n FROM last_a.t x, other.t y', '90'), 'an idle follower answers for its source');
}

allow_mirrors($lake);
$lake->restart;
restore();
after_restore();
source_is_upgraded();
done_testing();
