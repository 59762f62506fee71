# A failover loses snapshots but no rows. Others get their sequence numbers and are thinned, and no position takes them for its own.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('lost_snapshots', options => "warehouse '$warehouse'", fsync => 'off', init => [ allows_streaming => 1 ]);
my @tables = qw(theirs_lost theirs_new deleted forgotten);
my $refused = qr/are[ ]not[ ]known/x;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub position { my ($table) = @_; return sql("SELECT bifang.position('$table')"); }
sub flushed { my ($table, $rows) = @_; return "INSERT INTO $table (i) SELECT unnest(ARRAY[$rows]); SELECT bifang.flush('$table');"; }

sub since
{
	my ($table, $position) = @_;
	return join q{}, (outcome($node, "SET bifang.changes_since = '$position'; SELECT string_agg(concat(change, i), ' ') FROM $table WHERE i < 9"))[ 1, 2 ];
}

# Commits what the step makes of the table's metadata, as another engine does.
sub they
{
	my ($table, $step) = @_;
	my $path = sql("SELECT replace(metadata_location, 'file://', '') FROM bifang.iceberg_tables WHERE table_name = '$table'");
	my $m = decode_json(slurp_file($path));

	$step->($m);
	$path =~ s{-[^/]+\z}{-theirs.metadata.json}x;
	append_to_file($path, encode_json($m));
	return sql("UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = '$path' WHERE table_name = '$table'");
}

sub delete_last_flush
{
	my ($m) = @_;
	my %by_id = map { $_->{'snapshot-id'} => $_ } @{ $m->{snapshots} };
	my $head = $by_id{ $m->{'current-snapshot-id'} };

	push @{ $m->{snapshots} }, { %{ $by_id{ $head->{'parent-snapshot-id'} } }, 'snapshot-id' => 7, 'parent-snapshot-id' => $head->{'snapshot-id'},
		'sequence-number' => ++$m->{'last-sequence-number'}, 'timestamp-ms' => ++$m->{'last-updated-ms'}, summary => { operation => 'delete' } };
	push @{ $m->{'snapshot-log'} }, { 'snapshot-id' => 7, 'timestamp-ms' => $m->{'last-updated-ms'} };
	$m->{'current-snapshot-id'} = $m->{refs}{main}{'snapshot-id'} = 7;
	return;
}

sql("CREATE FOREIGN TABLE $_ (i int, change text OPTIONS (meta 'change')) SERVER lake;" . flushed($_, '1, 5') . flushed($_, 2) . "INSERT INTO $_ (i) VALUES (3)") for @tables;
my %before = map { $_ => position($_) } @tables;
$node->backup('b');
they('theirs_lost', \&delete_last_flush);
they('forgotten', sub { $_[0]{'last-sequence-number'} += 20 });    # as commits to another branch do
sql("SELECT bifang.flush('$_'); SELECT bifang.optimize('$_')") for grep { $_ ne 'theirs_lost' } @tables;
my %lost = map { $_ => position($_) } @tables;
$node->stop;

my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'b', has_streaming => 1);
$node = $standby;
$node->start;
$node->promote;
sql('SELECT bifang.adopt()');
they('theirs_new', \&delete_last_flush);
sql(flushed('theirs_new', 9));
my $after = position('theirs_new');
sql("DELETE FROM $_ WHERE i = 1; SELECT bifang.flush('$_')") for qw(deleted forgotten);
# Thinning keeps the oldest snapshot, so a gap begins behind the one that an expiry leaves.
sql(flushed('forgotten', 9) . q{SELECT bifang.expire('forgotten', '0')});
sql('CREATE FOREIGN TABLE skewed (i int, change text OPTIONS (meta \'change\')) SERVER lake;' . flushed('skewed', 1) . flushed('skewed', 2));
sql(q{SELECT bifang.expire('skewed', '0')});
they('skewed', sub { $_[0]{'last-updated-ms'} += 3000 });
sql(flushed('skewed', 3));
they('skewed', sub { $_[0]{'last-updated-ms'} -= 3000 });
sql(flushed('skewed', 4));
my $skewed = position('skewed');
sql(flushed('skewed', 5));
sql(flushed($_, 9) x 230) for @tables, 'skewed';

like(since('theirs_lost', $lost{theirs_lost}), $refused, 'the position counts a lost commit of another engine');
like(since('theirs_new', $lost{theirs_new}), $refused, 'another engine has got one of its sequence numbers');
like(since('deleted', $lost{deleted}), qr/\Adelete1\z|$refused/x, 'a flush of deletes has got one');
like(since('forgotten', $lost{forgotten}), qr/$refused.*has[ ]not[ ]come[ ]from/sx, 'and these deletes are forgotten');
is(since('theirs_lost', $before{theirs_lost}), q{}, 'a position from before the failover holds');
is(since('theirs_new', $before{theirs_new}), 'delete2', 'also across the commit of another engine');
is(since('theirs_new', $after), q{}, 'and so does a position behind that commit');
is(since('skewed', $skewed), 'insert5', 'and a position behind commits of engines whose clocks differ');

done_testing();
