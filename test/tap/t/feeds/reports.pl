# What a feed that inherits reports: its declarations, new members and outages. And what its queries ask.
use strict;
use warnings;
use IO::Socket::INET;
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds sql fed send_to rows becomes);
use Peer;

my ($node, $session) = start_feeds('reports', client_min_messages => 'warning');

# The rows and all messages of some statements.
sub told
{
	my ($statements) = @_;
	my (undef, $out, $messages) = $node->psql('postgres', $statements, on_error_stop => 0);

	return "$out\n$messages";
}
sub feed_of { my ($name, $server, $options) = @_; return "CREATE FOREIGN TABLE ${name}_$server () INHERITS ($name) SERVER $server OPTIONS (value 'json', feeds_parent 'true', $options)"; }

# ---- declarations

peer('create a 2', 'topic_error misspelt 3');
my $feed = feed_of('x', 'k', q{topic 'a'});
my $trigger = 'CREATE TRIGGER r BEFORE INSERT ON x FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()';
my $ignore = q{ALTER TABLE x SET (on_conflict = 'ignore')};
like(told("BEGIN; CREATE TABLE x ($_->[0]) USING bifang; $_->[1]; ROLLBACK"), $_->[2], $_->[3]) for
	[ 'id int', $feed, qr/^\s*$/, 'a plain feed gets no message' ],
	[ 'id int, g int GENERATED ALWAYS AS (id) STORED', $feed, qr/ERROR:  "x" has a generated column.*create_feed/s, 'a generated column' ],
	(map { [ 'id int', $_, qr/ERROR:  trigger "r" cannot fire.*create_feed/s, 'a trigger' ] } "$trigger; $feed", "$feed; $trigger",
		"$trigger; ALTER TABLE x DISABLE TRIGGER r; $feed; SELECT bifang.ingest('x'); ALTER TABLE x ENABLE TRIGGER r"),
	(map { [ 'id int PRIMARY KEY', $_, qr/ERROR:  option "on_conflict" cannot apply/, 'on_conflict' ] } "$ignore; $feed", "$feed; $ignore"),
	[ 'id int', feed_of('x', 'k', q{topic 'misspelt'}), qr/WARNING:  feed "x_k" cannot be read: .*no such topic/, 'a misspelt topic' ],
	[ 'id int', "CREATE SERVER k2 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '127.0.0.1:1'); $feed; " . feed_of('x', 'k2', q{topic 'a'}),
		qr/ERROR:  "x_k2" and "x_k" both feed/, 'the same topic name on a second server' ],
	[ 'id int', "$feed; DELETE FROM x", qr/HINT:  Write ONLY/, 'DELETE' ],
	[ 'id int', "$feed; UPDATE x SET id = 1", qr/HINT:  Write ONLY/, 'UPDATE' ],
	[ 'id int', "$feed; TRUNCATE x", qr/HINT:  Write ONLY/, 'TRUNCATE' ];

fed('mended', 1, 's text, j jsonb', undef, q{, value 'json', invalid_text 'replace'});
send_to('mended', map { [ undef, qq({"s": "$_", "j": ["$_"]}) ] } 'a\u0000b', 'c\ud83d', "d\xff", '\ud83d\ude00\\\\u0000');
my $texts = q{SELECT string_agg(encode(convert_to(s, 'UTF8'), 'hex'), ' ' ORDER BY s COLLATE "C"), bool_and(j ->> 0 = s) FROM};
my $mended = '61efbfbd62 63efbfbd 64efbfbd f09f98805c7530303030|t';
is(sql("$texts mended; SELECT FROM bifang.ingest('mended'); $texts ONLY mended"), "$mended\n$mended", 'invalid_text counts');

# ---- members

fed('m', 1, 'id int, rare int', undef, q{, value 'json'});
sub ingest { my (@values) = @_; send_to('m', map { [ undef, $_ ] } @values); return told(q{SELECT FROM bifang.ingest('m')}); }
sub kept { return sql(q{SELECT warnings FROM bifang.lag WHERE table_name = 'm'}); }
ingest('{"id": 1}');
like(kept(), qr/"rare" is NULL in every record/, 'a column that has had no value');
is(ingest('{"ID": 2, "rare": 1}') . ingest('{"id": 3}') . kept(), "\n\n", 'is no news once it has had one');
like(ingest('{"id": 4}', '{"id": 5, "coupon": "X"}'), qr/WARNING:  records of topic "m" have a member that no column reads: "coupon"/, 'a new member');
like(ingest('{"id": 6, "coupon": "Y"}') . kept(), qr/^\nrecords of topic .* "coupon"\. Add a column/, 'is reported once, and stays in the view');
fed('avro', 1, 'i int', undef, q{, value 'avro', value_schema '{"type": "record", "name": "r", "fields": [{"name": "i", "type": "int"}, {"name": "more", "type": "int"}]}'});
send_to('avro', [ undef, "\2\4" ]);
like(told(q{SELECT bifang.ingest('avro')}), qr/no column reads: "more"/, 'also in Avro');

send_to('m', [ undef, '{"id": 7}' ]);
is(told('COPY m (id) TO STDOUT') =~ s/\s//gr, '1234567', 'COPY has the records that wait');

# ---- what a query asks

fed('wide', 48, 'id int, version int', 'id', q{, value 'json'});
peer('produce_json wide 48 0 5000');
sql(q{SELECT FROM bifang.ingest('wide'), bifang.flush('wide')});
peer('request_errors fetch' . ' 29' x 9);
is(sql('SELECT count(*) FROM wide'), 5000, 'nothing is fetched if nothing waits');
peer('request_errors fetch', 'produce_json wide 48 5000 100 5050');
is(sql('SELECT count(*), sum(version) FROM wide; SELECT version FROM wide WHERE id = 7'), "5050|13001225\n5057",
	'records that wait replace stored rows, in a scan and in a look-up');
unlike(sql('EXPLAIN (VERBOSE) SELECT sum(version) FROM wide'), qr/Filter/, 'without a filter on the stored rows');

# ---- an outage

my $silent = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 100) or die "no socket: $!\n";
sql(q{ALTER SERVER k OPTIONS (SET broker_timeout '3', ADD brokers_down 'warn', SET brokers '127.0.0.1:} . $silent->sockport . q{')});
is(join(q{, }, told('SELECT count(*) FROM m JOIN wide USING (id); TABLE m LIMIT 0; SELECT count(*) FROM m') =~ /(^\d+$|within \d+ s|this statement)/mg),
	'6, 6, within 3 s, this statement, within 1 s, within 1 s', 'is waited for once');

$session->quit;
$node->stop;
done_testing();
