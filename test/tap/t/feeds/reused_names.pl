# A name passes to another column with no event between the steps. The feed stops until it has a snapshot, or the source's time.
use strict;
use warnings;
use Time::HiRes qw(sleep time);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes stops goes_on tell_time);
use Peer;

my ($node, $session) = start_feeds('feed_reused_names', 'bifang.worker_naptime' => 1);
my $debezium = q{, value 'json', envelope 'debezium', snapshots 'replace'};
my $doubt = qr/do not tell when the name \w passed to another column.*HINT: .*another snapshot.*option "(dropped_columns|former_names)"/s;
my $n_partitions;

sub now_ms { sleep 0.002; return int time * 1000; }

# A row goes to the partition of its id.
sub changes
{
	return map { [ undef, qq({"op": "u", "after": {$_}, "source": {"ts_ms": @{[ now_ms() ]}}}), (/(\d+)/)[0] % $n_partitions ] } @_;
}

sub snapshot
{
	my ($first, $last) = changes(@_);

	$first->[1] =~ s/"u"(.*)"ts_ms": (\d+)\}/"r"$1"snapshot": "first"}, "ts_ms": $2/;
	$last->[1] =~ s/"u"(.*)"ts_ms": (\d+)\}/"r"$1"snapshot": "last"}, "ts_ms": $2/;
	return ($first, $last);
}

sub alter { my ($t, $statements) = @_; sql("SELECT pg_sleep(0.002); ALTER TABLE $t $_") for split /; /, $statements; return; }

for my $n (1, 3)
{
	$n_partitions = $n;
	for my $case (
		[ 'readded', 'DROP v, ADD v text', '(1,b,)(3,w,v)' ],
		[ 'swapped', 'RENAME v TO u; RENAME w TO v; RENAME u TO w', '(1,a,b)(3,w,v)' ],
		[ 'retired', 'RENAME v TO u; ADD v text; DROP u', '(1,b,)(3,w,v)' ],
		[ 'replaced', 'ADD u text; DROP v; RENAME u TO v', '(1,b,)(3,w,v)' ])
	{
		my ($name, $statements, $expected) = @{$case};

		for my $when (qw(waiting ingested first))
		{
			my $t = "${name}_$when$n";

			fed($t, $n, 'id int, v text, w text', 'id', $debezium);
			send_to($t, changes('"id": 1, "v": "a", "w": "a"'));
			sql("SELECT bifang.ingest('$t')");
			alter($t, $statements) if $when eq 'first';
			send_to($t, changes('"id": 1, "v": "a", "w": "b"'));
			my $altered = now_ms();
			send_to($t, changes('"id": 3, "v": "v", "w": "w"'));
			sql("SELECT bifang.ingest('$t')") if $when eq 'ingested';
			alter($t, $statements) if $when ne 'first';
			like(rows($t), qr/^55000: .*do not tell when the name/, "$n partitions, $when: $statements fails a query");
			stops($t, [ changes('"id": 3, "v": "v", "w": "w"') ], $doubt, '... and stops the feed');
			is(tell_time($t, $altered), 1, "... until it has the source's time");
			if ($when eq 'ingested')
			{
				like(rows($t), qr/was stored in a column that no longer had this name/, '... and reads the later events again');
				sql("SELECT bifang.seek_feed('${t}_topic', 0)");
			}
			goes_on($t, 'SELECT', $expected, '... which gives the rows of the source');
			goes_on($t, "SELECT FROM bifang.seek_feed('${t}_topic', 0)", $expected, '... also after a rewind');
		}
	}

	my $t = "copied$n";
	fed($t, $n, 'id int, v text', 'id', $debezium);
	send_to($t, snapshot('"id": 1, "v": "a"', '"id": 2, "v": "b"'));
	alter($t, 'DROP v, ADD v text');
	stops($t, [ changes('"id": 3, "v": "c"') ], $doubt, "a snapshot from before the lake table's change tells nothing");
	send_to($t, snapshot('"id": 2, "v": "b"', '"id": 3, "v": "c"'));
	goes_on($t, "SELECT FROM bifang.ingest('$t', 1)", '(2,b)(3,c)', 'a later one ends the doubt');
	becomes($t, [ changes('"id": 4, "v": "d"') ], '(2,b)(3,c)(4,d)', '... for good');
	goes_on($t, "SELECT FROM bifang.seek_feed('${t}_topic', 0); SELECT FROM bifang.ingest('$t', 1)", '(2,b)(3,c)(4,d)', '... also after a rewind');
	sql("SELECT bifang.seek_feed('${t}_topic', at => 'infinity')");
	alter($t, 'DROP v, ADD v text');
	stops($t, [ changes('"id": 5, "v": "e"') ], $doubt, 'the next change is in doubt again');
	becomes($t, [ [ undef, qq({"op": "t", "source": {"ts_ms": @{[ now_ms() ]}}}) ] ], q{}, '... until the source is truncated');
}

$n_partitions = 1;
fed('unused', 1, 'id int, v int', 'id', $debezium);
alter('unused', 'DROP v, ADD v text');
becomes('unused', [ changes('"id": 1, "v": "a"') ], '(1,a)', 'without an earlier event, there is no doubt');

fed('kept', 1, 'id int, v text', 'id', $debezium);
send_to('kept', changes('"id": 1, "v": "a"'));
alter('kept', 'RENAME v TO u; ADD v text');
goes_on('kept', 'SELECT', '(1,a,)', '... nor while the earlier column has another name');
becomes('kept', [ changes('"id": 2, "u": "b", "v": "c"') ], '(1,a,)(2,b,c)', '... which the events have too');
sql(q{ALTER FOREIGN TABLE kept_topic ALTER u OPTIONS (may_be_absent 'true')});
becomes('kept', [ changes('"id": 3, "v": "d"') ], '(1,a,)(2,b,c)(3,,d)', '... or had');

fed('ahead', 1, 'id int, v text', 'id', $debezium);
becomes('ahead', [ changes('"id": 1, "v": "a"') ], '(1,a)', 'a row');
alter('ahead', q{RENAME v TO u; ADD v text});
sql(q{ALTER FOREIGN TABLE ahead_topic ALTER u OPTIONS (may_be_absent 'true')});
stops('ahead', [ changes('"id": 2, "v": "b"') ], $doubt, 'a name that the events never had tells nothing if it may be absent');
tell_time('ahead', now_ms());
goes_on('ahead', 'SELECT', '(1,a,)(2,b,)', "... and the source's time may be the later one");

fed('chain', 1, 'id int, a text', 'id', $debezium);
my @chain = changes('"id": 1, "a": "x"');
my @altered = (now_ms());
push @chain, changes('"id": 2, "a": "y"');
push @altered, now_ms();
send_to('chain', @chain, changes('"id": 3, "a": "y", "d": "z"'));
alter('chain', 'ADD d text; DROP a; RENAME d TO a; ADD d text');
is(tell_time('chain', $altered[1]) . tell_time('chain', $altered[0]), 11, 'the time at which one name was taken does not tell when it was given up');
goes_on('chain', 'SELECT', '(1,,)(2,y,)(3,y,z)', '... so each name needs its own');

fed('resent', 1, 'id int, v text', 'id', $debezium);
my @old = changes('"id": 1, "v": "a"');
alter('resent', 'DROP v, ADD v text');
stops('resent', [ @old, changes('"id": 2, "v": "b"'), @old ], $doubt, 'an event that is sent again tells nothing');

start_worker($node);
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' AND failing ~ 'do not tell' FROM bifang.lag WHERE table_name = 'resent'}), 'the doubt is an alert');
tell_time('resent', $old[0][1] =~ /"ts_ms": (\d+)/);
ok($node->poll_query_until('postgres', 'SELECT string_agg(v, \'\') FROM ONLY resent', 'b'), '... and the feed goes on by itself');

$session->quit;
$node->stop;
done_testing();
