# Records of Kafka Connect's own JSON converter equal the values that went in. kafka_connect.sh runs it.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
my $node = new_lake('connect', fsync => 'off', jit => 'off');
$node->safe_psql('postgres', "CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");

# Name, type, member, and the option that stands in for the schema.
my @columns = ([qw(id int id)], [ 'price', 'numeric(14,2)', 'price', q{base64_scale '2'} ], [ qw(huge numeric huge), q{base64_scale '12'} ],
	[ qw(day date day), q{unit 'days'} ], [qw(clock time clock)], [ qw(at timestamptz at), q{unit 'ms'} ], [ qw(micros timestamp micros), q{unit 'us'} ],
	[ qw(nanos time nanos), q{unit 'ns'} ], [qw(ratio float8 ratio)], [qw(raw bytea raw)], [ qw(prices numeric[] prices), q{base64_scale '2'} ],
	[ qw(named numeric named.a), q{base64_scale '2'} ], [ qw(paired numeric paired[0][1]), q{base64_scale '2'} ]);
my $names = join ', ', map { $_->[0] } @columns;
my $plain = join ', ', map { "$_->[0] $_->[1]" } @columns;

for my $how ([qw(true BASE64)], [qw(true NUMERIC)], [qw(false BASE64)], [qw(false NUMERIC)])
{
	my $topic = lc join '_', 't', @$how;
	my ($lines, $errors) = run_command([ 'java', '-XX:TieredStopAtLevel=1', '-cp', "$ENV{CONNECT_JARS}/*", "$ENV{CONNECT_JARS}/ConnectRecords.java", @$how ]);
	my $members = join ', ', map { "$_->[0] $_->[1] OPTIONS (member '$_->[2]'" . ($how->[0] eq 'false' && $_->[3] ? ", $_->[3])" : ')') } @columns;

	die $errors if $lines eq q{};
	peer("create $topic 1");
	is($node->safe_psql('postgres', qq{CREATE TEMP TABLE went_in (record bytea, $plain);
		CREATE FOREIGN TABLE $topic (value bytea, $members) SERVER k OPTIONS (topic '$topic', value 'json');
		COPY went_in FROM STDIN (FORMAT csv, DELIMITER E'\\t');\n$lines\n\\.
		INSERT INTO $topic (value) SELECT record FROM went_in;
		SELECT count(*) FROM (SELECT $names FROM went_in INTERSECT SELECT $names FROM $topic) same}),
		500, "schemas.enable $how->[0], decimal.format $how->[1]");
}
done_testing();
