# What readers of a table's history are given and told: fixed foreign tables, time travel, and the order of manifests.
use strict;
use warnings;
use IO::Uncompress::RawInflate qw(rawinflate);
use JSON::PP;
use List::Util qw(first);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('history', fsync => 'off', log_statement => 'none');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub as_of { my ($time, $sql) = @_; return (outcome($node, "SET bifang.as_of_timestamp = '$time'; $sql"))[ 1, 2 ]; }
sub file_of { my ($location) = @_; return slurp_file($location =~ s{^file://}{}r); }
sub metadata { my ($table) = @_; return decode_json(file_of(sql("SELECT metadata_location FROM bifang.tables WHERE table_name = '$table' LIMIT 1"))); }

# Main's snapshots as far as parents lead, the newest first.
sub ancestors
{
	my ($metadata) = @_;
	my %by_id = map { $_->{'snapshot-id'} => $_ } @{ $metadata->{snapshots} };
	my @line;

	for (my $s = $by_id{ $metadata->{'current-snapshot-id'} }; $s; $s = $by_id{ $s->{'parent-snapshot-id'} // q{} }) { push @line, $s }
	return @line;
}

sql(q{SET client_min_messages = warning; DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE tt (a int) SERVER lake OPTIONS (worker 'off'); INSERT INTO tt VALUES (1); SELECT bifang.flush('tt')});
my $flushed = sql(q{SELECT max(committed_at) FROM bifang.snapshots('tt')});
my ($rows, $said) = as_of(sql('INSERT INTO tt VALUES (2); SELECT pg_sleep(0.002), clock_timestamp()') =~ s/^[|]//r, 'SELECT count(*) FROM tt, tt again');
like("$rows $said", qr/^1 \S+ NOTICE: +"tt" is read as of its snapshot of \Q$flushed\E\nDETAIL:[^\n]*missing[^\n]*$/, 'time travel says once what it shows');

# In a full history, a flush has one snapshot for the deletes and one for the rows.
sql(q{SELECT bifang.set_property('tt', 'history.flushes', 'full');
	INSERT INTO tt SELECT generate_series(3, 20000); SELECT bifang.flush('tt'); UPDATE tt SET a = -a WHERE a <= 10000; SELECT bifang.flush('tt')});
my $metadata = metadata('tt');
my ($append, $delete) = ancestors($metadata);
is($delete->{summary}{operation}, 'delete', 'a flush of updates begins with their deletes');
is_deeply($metadata->{'snapshot-log'}[-1], { 'snapshot-id' => $append->{'snapshot-id'}, 'timestamp-ms' => $delete->{'timestamp-ms'} },
	'but at that time other engines find its rows too');
ok(!(first { $_->{'snapshot-id'} == $delete->{'snapshot-id'} } @{ $metadata->{'snapshot-log'} }), 'and at no time the deletes alone');
is((as_of(sql("SELECT to_timestamp(($delete->{'timestamp-ms'} + 0.5) / 1000)"), 'SELECT count(*), count(*) FILTER (WHERE a < 0) FROM tt'))[0], '20000|10000',
	'so does our time travel');

# Spark's streaming read stops at the number of added files, and counts existing ones on its way. A commit writes its new files' manifest first.
sql(q{CREATE FOREIGN TABLE merged (a int) SERVER lake OPTIONS (worker 'off'); SELECT bifang.set_property('merged', 'commit.manifest.min-count-to-merge', '3');}
	. q{INSERT INTO merged VALUES (1); SELECT bifang.flush('merged');} x 4);
my $list = (ancestors(metadata('merged')))[0]{'manifest-list'};
my $bytes = file_of($list);
my (undef, $block) = split /\Q${\ substr $bytes, -16}\E/, $bytes;
rawinflate(\($block =~ s/^(?:[\x80-\xff]*[\x00-\x7f]){2}//r), \my $entries);
my ($commit) = $list =~ /-1-(.*)[.]avro$/;
my @numbers = $entries =~ /\Q$commit\E-m(\d+)/g;
ok(@numbers == 2 && $numbers[0] < $numbers[1], "new files come before merged manifests: @numbers");

sql(q{CREATE FOREIGN TABLE e (id int) SERVER lake OPTIONS (thin_age '100')});
$clock->start_worker;
$clock->pass_time(900 - time % 900);
my @times;
for my $round (1 .. 11)
{
	sql('INSERT INTO e VALUES (1)');
	$clock->pass_time(70);
	push @times, sql('SELECT now()');
	sql(qq{CREATE FOREIGN TABLE e_then (id int) SERVER lake OPTIONS ("table" 'e', as_of_timestamp '$times[-1]')}) if $round == 2;
	next if $round != 5;
	my $head = sql(q{SELECT snapshot_id FROM bifang.refs('e') WHERE name = 'main'});
	sql(qq{CREATE FOREIGN TABLE e_snapshot (id int) SERVER lake OPTIONS ("table" 'e', as_of_snapshot '$head')});
}
like(join(q{ }, (outcome($node, 'SELECT (SELECT count(*) FROM e_then), (SELECT count(*) FROM e_snapshot)'))[ 1, 2 ]), qr/^2[|]5 \S+ NOTICE/,
	'thinning keeps the snapshots that foreign tables name');
my $refusal = (as_of($times[2], 'SELECT count(*) FROM e'))[1];
like($refusal, qr/ERROR: +the snapshot that table "e" had at .* was thinned/, 'a thinned time is refused');
like(join(q{,}, map { (as_of($_, 'SELECT count(*) FROM e'))[0] } $refusal =~ /snapshot \d+ of ([^,\n]*\d)/g), qr/^2,[45]$/, '... with the nearest good times');
is((as_of($times[-1], 'SELECT count(*) FROM e'))[0], 11, 'a recent one is read');
is(sql('SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL'), q{}, 'no job has failed');
$clock->finish;
done_testing();
