# A feed of change events goes on after the update, and its stored rows show a column that the source drops before its next event.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.6');

my $brokers = start_peer();
my $node = old_node('change_events', '0.6');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

sub send_row { my ($t, $id, $more) = @_; return sql(qq{INSERT INTO ${t}_raw VALUES ('{"id": $id}', '{"op": "c", "before": null, "after": {"id": $id$more}}')}); }

sub rows { my ($t) = @_; return sql("SELECT FROM bifang.ingest('$t'); SELECT string_agg(t::text, '' ORDER BY id) FROM ONLY $t t") =~ s/^\n//r; }

my $dir = PostgreSQL::Test::Utils::tempdir();
sql(qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir');
	CREATE SERVER bus FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')});
for my $t (qw(kept dropped))
{
	peer("create $t 1");
	sql(qq{CREATE FOREIGN TABLE $t (id int, v text, op text, own text) SERVER lake OPTIONS (primary_key 'id');
		CREATE FOREIGN TABLE ${t}_raw (key text, value text) SERVER bus OPTIONS (topic '$t');
		CREATE FOREIGN TABLE ${t}_topic () INHERITS ($t) SERVER bus OPTIONS (topic '$t', value 'json', envelope 'debezium', feeds_parent 'true')});
	send_row($t, 1, ', "v": "a"');
	is(rows($t), '(1,a,c,)', '0.6 ingests an event');
}

switch_to($node, 'today');
sql('ALTER EXTENSION bifang_fdw UPDATE');
send_row('kept', 2, ', "v": "b"');
is(rows('kept'), '(1,a,c,)(2,b,c,)', "a feed goes on, with a column of the event's and one that the source lacks");
send_row('dropped', 2, q{});
like(($node->psql('postgres', 'TABLE dropped'))[2], qr/lacks the member v, for which stored rows have values/, 'a dropped column stops it');
sql('ALTER TABLE dropped DROP v');
is(rows('dropped'), '(1,c,)(2,c,)', '... until the lake table has dropped it too');
done_testing();
