# A session that keeps the metadata of many tables keeps it lean, and still reads and commits their whole history.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('many_tables', fsync => 'off', client_min_messages => 'error');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# Its tree counts for more than all whole ones may.
sql(q{SELECT bifang.set_property('p', 'padding', repeat('x', 1200000))});
my $flushes = join q{}, map { "INSERT INTO t (i) VALUES ($_); SELECT bifang.flush('t');" } 1 .. 3;
sql(q{SELECT bifang.set_property('t', 'history.flushes', 'full');} . $flushes);
my $snapshots = q{SELECT array_agg(snapshot_id) FROM bifang.snapshots('t')};
my $before = sql($snapshots);
is(sql("SELECT count(*) FROM p; $flushes SELECT sum(i) FROM t") =~ s/.*\n//srx, 12, 'lean metadata is read');
is(sql("SELECT ($snapshots) @> '$before'"), 't', 'and a commit on top of it loses no snapshot');
is(sql(q{SELECT * FROM bifang.check('t')}), q{}, 'check agrees');
done_testing();
