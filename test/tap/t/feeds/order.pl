# An ingest never changes what a query of a keyed feed returns, whatever its memory and at_most are.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds sql fed send_to rows becomes event);
use Peer;

my ($node, $session) = start_feeds('feed_order');
my $unavailable = '__debezium_unavailable_value';

# The different results of a query before and after each ingest, until the topic is ingested.
sub results
{
	my ($name, $at_most, $query) = @_;
	my %seen = (sql($query) => 1);

	for (my $n = 1; $n ne '0';)
	{
		$n = sql("SELECT bifang.ingest('$name', $at_most)");
		return $n if $n !~ /^\d+$/;
		$seen{ sql($query) } = 1;
	}
	return join ' or ', sort keys %seen;
}

sub all_rows { my ($name) = @_; return "SELECT string_agg(x::text, '' ORDER BY x::text) FROM $name x"; }

sub send_range
{
	my ($partition, $seconds, $v, $first, $final, $bytes) = @_;

	return send_to('a', map { [ $_, qq({"id": $_, "v": "$v", "pad": "@{[ 'x' x $bytes ]}"}), $partition, $seconds ] } $first .. $final);
}

sql('SET maintenance_work_mem = 1024');
fed('a', 4, 'id int, v text, pad text', 'id', q{, value 'json'});
my $counts = q{SELECT string_agg(v || n, ' ' ORDER BY v) FROM (SELECT v, count(*) n FROM a GROUP BY v) c};
send_range(3, 0, 'old', 1, 400, 4000);
send_range(0, 9, 'new', 1, 300, 4000);
is(results('a', 'NULL', $counts), 'new300 old100', 'a key in two partitions, with more rows than memory');
send_range(3, 10, 'old', 1, 100, 0);
send_range(0, 19, 'newer', 91, 100, 0);
is(results('a', 20, $counts), 'new200 newer10 old190', 'and with at_most');
send_range($_, 20, 'more', 1000 + $_ * 100, 1009 + $_ * 100, 0) for 0, 1;
send_to('a', [ 1, 'no JSON', 1, 20 ], [ 1, '{"v": "no key"}', 1, 20 ]);
is(sql(q{SELECT bifang.ingest('a', 11)}), 11, 'at_most holds where no key has moved, also before bad records');

fed('b', 3, 'id int, n int, doc text', 'id', q{, value 'json', envelope 'debezium'});
sub doc { my ($op, $id, $n, $doc, @place) = @_; return [ $id, event($op, qq({"id": $id, "n": $n, "doc": "$doc"})), @place ]; }
becomes('b', [ doc('c', 1, 1, 'A', 2, 1), doc('u', 1, 2, 'B', 1, 2), doc('u', 1, 3, $unavailable, 0, 3), doc('c', 2, 1, 'A', 1, 1), doc('u', 2, 2, 'B', 2, 2), doc('u', 2, 3, $unavailable, 0, 3) ],
	'(1,3,B)(2,3,B)', 'an unavailable value comes from the previous partition of its key');

srand 1;
for my $at_most (7, 40)
{
	send_to('b', map { doc(rand() < 0.2 ? 'd' : 'c', int rand 60, $_, 'D', int rand 3, int rand 1000) } 1 .. 80);
	like(results('b', $at_most, all_rows('b')), qr/^[(][(),BD\d]+$/, "random times and partitions, $at_most at once");
}

fed('c', 1, 'id int, n int, doc text', 'id', q{, value 'json', envelope 'debezium'});
my @repeated = (doc('u', 1, 2, $unavailable), doc('d', 1, 0, q{}));
becomes('c', [ doc('c', 1, 1, 'A'), doc('c', 2, 1, 'A'), @repeated, @repeated ], '(2,1,A)', 'events that are sent twice');
send_to('c', @repeated);
is(results('c', 1, all_rows('c')), '(2,1,A)', 'also if at_most falls between them');
send_to('c', $repeated[0], (map { doc('c', $_ % 300 + 3, $_, $_ < 300 ? 'x' x 5000 : $unavailable) } 0 .. 599), $repeated[1]);
is(results('c', 'NULL', 'SELECT count(*), min(id), sum(length(doc)), sum(n) FROM c'), '301|2|1500001|134851', 'or the end of memory');

fed('d', 1, 'id int, v text', 'id', q{, value 'json'});
peer('create e 1');
sql(q{CREATE FOREIGN TABLE e_topic () INHERITS (d) SERVER k OPTIONS (topic 'e', feeds_parent 'true', value 'json');
	CREATE FOREIGN TABLE e_raw () INHERITS (d_raw) SERVER k OPTIONS (topic 'e')});
send_to('d', map { [ $_, qq({"id": $_, "v": "d"}) ] } 1, 2);
send_to('e', [ 2, '{"id": 2, "v": "e"}' ]);
is(results('d', 1, all_rows('d')), '(1,d)(2,e)', 'a key in two topics');

$node->safe_psql('postgres', 'CREATE DATABASE restored');
my ($dump) = run_command([ qw(pg_dump --include-foreign-data=lake --exclude-table-data=[^d]*), $node->connstr('postgres') ]);
like(($node->psql('restored', $dump))[2], qr/feed[ ]"d_topic"[ ]is[ ]paused/x, 'the restore of a dump with rows pauses a feed');
is($node->safe_psql('restored', q{SELECT bifang.ingest('d'), count(*) FROM ONLY d}), '0|2', 'so nothing is ingested twice');

$session->quit;
done_testing();
