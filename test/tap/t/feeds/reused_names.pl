# A name passes to another column with no event between the steps. The feed stops until it has a snapshot, or its owner accepts the time of the ALTER.
use strict;
use warnings;
use Time::HiRes qw(sleep time);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes stops goes_on accept_reuse);
use Peer;

my ($node, $session) = start_feeds('feed_reused_names', 'bifang.worker_naptime' => 1);
my $debezium = q{, value 'json', envelope 'debezium', snapshots 'replace'};
my $doubt = qr/do not tell when the name \w passed to another column.*HINT: .*new snapshot.*accept_reuse/s;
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

		for my $when (qw(waiting ingested first loaded))
		{
			my $t = "${name}_$when$n";

			fed($t, $n, 'id int, v text, w text', 'id', $debezium);
			sql("INSERT INTO $t VALUES (1, 'a', 'b')") if $when eq 'loaded';
			send_to($t, changes('"id": 1, "v": "a", "w": "b"')) if $when ne 'loaded';
			alter($t, $statements) if $when =~ /first|loaded/;
			send_to($t, changes('"id": 3, "v": "v", "w": "w"'));
			sql("SELECT bifang.ingest('$t')") if $when eq 'ingested';
			alter($t, $statements) if $when =~ /waiting|ingested/;
			like(rows($t), qr/^55000: .*do not tell when the name/, "$n partitions, $when: $statements fails a query");
			like(sql("SELECT bifang.ingest('$t', 1)"), qr/do not tell/, '... and an ingest');
			send_to($t, snapshot('"id": 1, "v": "c", "w": "d"', '"id": 3, "v": "v", "w": "w"'));
			goes_on($t, 'SELECT', '(1,d,c)(3,w,v)', '... until a snapshot has come');
		}
		fed("$name$n", $n, 'id int, v text, w text', 'id', $debezium);
		send_to("$name$n", changes('"id": 1, "v": "a", "w": "b"'));
		alter("$name$n", $statements);
		stops("$name$n", [ changes('"id": 3, "v": "v", "w": "w"') ], $doubt, 'if no row has changed meanwhile');
		is(accept_reuse("$name$n"), 1, '... the hint has a statement');
		goes_on("$name$n", 'SELECT', $expected, '... which gives the rows of the source');
		goes_on("$name$n", "SELECT FROM bifang.seek_feed('$name${n}_topic', 0)", $expected, '... also after a rewind');
		alter("$name$n", 'DROP w, ADD w text');
		is(accept_reuse("$name$n") . accept_reuse("$name$n"), 10, '... but does not accept the next change');
	}

	my $own = sub { return map { [ $_->[0], $_->[1] =~ s/"source": \{/$&"version": "3", /r, $_->[2] ] } @_; };
	my $moved = qr/column "v" has changed its place.*HINT: .*new snapshot.*"may_be_absent"/s;
	for my $way (qw(copied followed accepted))
	{
		my $name = "moved_$way$n";

		fed($name, $n, 'w text, v text, id int', 'id', $debezium);
		becomes($name, [ $own->(changes('"id": 1, "v": "a", "w": "b"')) ], '(b,a,1)', "Debezium's members need not have the order of the lake table");
		stops($name, [ $own->(changes('"id": 3, "w": "c", "v": "d"', '"id": 2, "w": "c", "v": "d"')) ], $moved, '... but a change of their order stops the feed');
		if ($way eq 'accepted')
		{
			sql("ALTER FOREIGN TABLE ${name}_topic ALTER v OPTIONS (may_be_absent 'true'); SELECT bifang.ingest('$name'); ALTER FOREIGN TABLE ${name}_topic ALTER v OPTIONS (DROP may_be_absent)");
			becomes($name, [ $own->(changes('"id": 2, "w": "e", "v": "f"')) ], '(b,a,1)(c,d,3)(e,f,2)', '... until an option has let it pass');
			next;
		}
		alter($name, 'RENAME v TO u; RENAME w TO v; RENAME u TO w') if $way eq 'followed';
		becomes($name, [ $own->(snapshot('"id": 1, "w": "x", "v": "x"', '"id": 2, "w": "y", "v": "y"')) ], '(x,x,1)(y,y,2)', '... until a snapshot has come');
		goes_on($name, "SELECT FROM bifang.seek_feed('${name}_topic', 0)", '(x,x,1)(y,y,2)', '... also after a rewind');
		goes_on($name, "SELECT FROM bifang.seek_feed('${name}_topic', 0, partition => 1)", '(x,x,1)(y,y,2)', '... of one partition') if $n > 1;
	}
	fed("overtaken$n", $n, 'id int, v text, w text', 'id', $debezium);
	send_to("overtaken$n", $own->(changes('"id": 1, "v": "a", "w": "b"', '"id": 2, "w": "c", "v": "d"')));
	alter("overtaken$n", 'DROP w');
	stops("overtaken$n", [ $own->(changes('"id": 3, "v": "e"')) ], $moved, 'a column that was dropped since still shows the move');
	fed("gone$n", $n, 'id int, w text', 'id', "$debezium, dropped_columns 'v'");
	becomes("gone$n", [ $own->(changes('"id": 1, "v": "a", "w": "b"', '"id": 2, "w": "c", "v": "d"')) ], '(1,b)(2,c)', '... but may move itself');
	becomes("gone$n", [ [ undef, qq({"op": "t", "source": {"ts_ms": @{[ now_ms() ]}}}) ] ], q{}, 'a truncate');
	becomes("gone$n", [ $own->(changes('"w": "e", "id": 3')) ], '(3,e)', '... ends the old order');
	fed("moved$n", $n, 'id int, v text, w text', 'id', $debezium);
	stops("moved$n", [ $own->(snapshot('"id": 1, "v": "a", "w": "b"', '"id": 2, "v": "a", "w": "b"'), changes('"id": 3, "w": "c", "v": "d"')) ], $moved,
		'an earlier snapshot does not count');
	fed("unordered$n", $n, 'id int, v text', 'id', $debezium);
	becomes("unordered$n", [ changes('"id": 1, "v": "a"', '"v": "b", "id": 2') ], '(1,a)(2,b)', 'other producers keep no order');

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

fed('loaded', 1, 'id int, v text', 'id', $debezium);
sql(q{INSERT INTO loaded VALUES (1, 'a')});
alter('loaded', 'RENAME v TO u; ADD v text');
becomes('loaded', [ changes('"id": 2, "u": "b", "v": "c"') ], '(1,a,)(2,b,c)', 'a first event that shows the change needs no earlier one');

fed('resent', 1, 'id int, v text', 'id', $debezium);
my @old = changes('"id": 1, "v": "a"');
alter('resent', 'DROP v, ADD v text');
stops('resent', [ @old, changes('"id": 2, "v": "b"'), @old ], $doubt, 'an event that is sent again tells nothing');

fed('idle', 1, 'id int, v text', 'id', $debezium);
becomes('idle', [ changes('"id": 1, "v": "a"') ], '(1,a)', 'a row');
alter('idle', 'DROP v');
start_worker($node);
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' AND failing ~ 'do not tell' FROM bifang.lag WHERE table_name = 'resent'}), 'the doubt is an alert');
accept_reuse('resent');
ok($node->poll_query_until('postgres', q{SELECT string_agg(v, '') FROM ONLY resent}, 'b'), '... and the feed goes on by itself');
alter('idle', 'ADD v text');
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' FROM bifang.lag WHERE table_name = 'idle'}), 'so it is if no record waits');
accept_reuse('idle');
ok($node->poll_query_until('postgres', q{SELECT alert IS NULL FROM bifang.lag WHERE table_name = 'idle'}), '... until it is accepted');

$session->quit;
$node->stop;
done_testing();
