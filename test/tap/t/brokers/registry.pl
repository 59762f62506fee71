# Schemas of framed values from a registry, which a script plays; records are in a mock cluster and in a directory.
use strict;
use warnings;
use IO::Socket::INET;
use IPC::Run ();
use MIME::Base64;
use POSIX ();
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
my $asked = PostgreSQL::Test::Utils::tempdir() . '/asked';
my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 20) or die $!;
my $url = 'http://127.0.0.1:' . $listener->sockport;

sub schema { return '{"schema": "' . qq({"type": "record", "name": "r", "fields": [$_[0]]}) =~ s/"/\\"/gr . '"' . ($_[1] // '') . '}'; }
my $id = '{"name": "id", "type": "long"}';
my %schemas = (1 => schema($id), 2 => schema(qq({"name": "s", "type": "string"}, $id), ', "schemaType": "AVRO", "references": []'));
my $moods = qq({"name": "mood", "type": {"type": "enum", "name": "m", "symbols": ["sad", "glad"]}}, $id);
# By the first part of the path: the answer to everything, and the error that it must be whatever bad_records says.
my %faults = (
	broken => [ 500, '{}', qr/^58030: .*status 500/ ],
	elsewhere => [ "302 Found\r\nLocation: $url/good/schemas/ids/1", '', qr/^58030: .*status 302/ ],
	abroad => [ "307 Temporary Redirect\r\nLocation: http://127.0.0.1:1/good/schemas/ids/1", '', qr/^58030: .*status 307, which is followed only/ ],
	lost => [ 404, '{"error_code": 404}', qr/^22000: .*none of a schema registry/ ],
	html => [ 200, '<html>', qr/^22000: .*none of a schema registry/ ],
	empty => [ 200, '{}', qr/^22000: .*has no schema/ ],
	nonsense => [ 200, '{"schema": "{"}', qr/^22000/ ],
	protobuf => [ 200, schema($id, ', "schemaType": "PROTOBUF"'), qr/^0A000/ ],
	refers => [ 200, schema($id, ', "references": [{"name": "x"}]'), qr/^22000: .*no subject/ ],
	long => [ 200, ' ' x 5_000_000 . schema($id), qr/^54000: .*too long/ ]);

# Protocol Buffers: message M { N n = 1; } imports a file with message N { int64 id = 1; }, which imports itself.
sub varint { return $_[0] < 128 ? chr $_[0] : chr($_[0] & 127 | 128) . varint($_[0] >> 7); }
sub field { return chr($_[0] << 3 | 2) . varint(length $_[1]) . $_[1]; }
sub proto
{
	my ($message, $field, $type, $subject) = @_;
	my $file = field(4, field(1, $message) . field(2, field(1, $field) . "\x18\x01$type"));

	return sprintf '{"schemaType": "PROTOBUF", "schema": "%s", "references": [{"subject": "%s", "version": 3}]}', encode_base64($file, ''), $subject;
}
my $imported = 'subjects/a%2Fn.proto/versions/3?format=serialized&deleted=true';
my $uses = ', "references": [{"name": "t.M", "subject": "m", "version": 1}]';
my $json_schema = '{"type": "object", "allOf": [{"$ref": "#/definitions/base"}], "definitions": {"base": {"properties": {"id": {"type": "integer"}}},
	"loop": {"$ref": "#/definitions/loop"}}, "properties": {"price": {"type": ["number", "null"]}, "any": {"$ref": "#/definitions/loop"},
	"tags": {"type": "array", "items": {"type": "string"}}, "timestamp": {"oneOf": [{"type": "null"}, {"type": "string", "format": "date-time"}]},
	"at": {"type": "integer", "title": "io.debezium.time.MicroTimestamp"}}}' =~ s/\s+/ /gr =~ s/"/\\"/gr;
sub named { my ($type, $more) = @_; return '{"schema": "' . $type =~ s/"/\\"/gr . '"' . ($more // '') . '}'; }
my %protos = (
	'json/subjects/j-value/versions/latest' => qq({"id": 6, "schemaType": "JSON", "schema": "$json_schema"}),
	'json/subjects/a-value/versions/latest' => schema($id, ', "id": 1'),
	# Avro: the latest version has a default, whose type another subject defines.
	'evolved/schemas/ids/1' => schema($id),
	'evolved/subjects/a-value/versions/latest' => schema(qq($id, {"name": "s", "type": "t.M", "default": "glad"}), qq($uses, "id": 5)),
	'evolved/subjects/m/versions/1?deleted=true' => '{"schema": "' . '{"type": "enum", "name": "t.M", "symbols": ["sad", "glad"]}' =~ s/"/\\"/gr . '"}',
	# The registry finds the id in context .eu. Its type refers to another, and the default context has namesakes of both.
	'linked/schemas/ids/2' => schema('{"name": "s", "type": "t.Outer"}, ' . $id, ', "subject": ":.eu:a-value", "references": [{"subject": "outer", "version": 1}]'),
	(map { ("linked/subjects/${_}outer/versions/1?deleted=true" => named('{"type": "record", "name": "t.Outer", "fields": [{"name": "m", "type": "t.M"}]}',
		', "references": [{"subject": "m", "version": 1}]')) } '', '%3A.eu%3A'),
	'linked/subjects/%3A.eu%3Am/versions/1?deleted=true' => named('{"type": "record", "name": "t.M", "fields": [{"name": "eu", "type": "string"}]}'),
	'linked/subjects/m/versions/1?deleted=true' => named('{"type": "record", "name": "t.M", "fields": [{"name": "other", "type": "string"}]}'),
	(map { ("$_/schemas/ids/1?format=serialized" => proto('M', 'n', field(6, 'N'), $_ eq 'dots' ? '..' : 'a/n.proto')) } qw(proto torn dots)),
	"proto/$imported" => proto('N', 'id', "\x28\x03", 'a/n.proto'),
	'text/schemas/ids/1?format=serialized' => '{"schemaType": "PROTOBUF", "schema": "message M {}"}');

my $parent = $$;
if (fork == 0)
{
	my (@silent, %tries);

	$SIG{PIPE} = 'IGNORE';
	$listener->timeout(1);
	while (getppid == $parent)
	{
		my $client = $listener->accept or next;
		my $request = do { local $/ = "\r\n\r\n"; <$client> } // next;
		my ($proxied, $path, $how, $number) = $request =~ m{^GET (http://[^/]*)?/((\w+)/\S*/(?:(\d+)|latest)\S*) };
		$number //= 0;
		my $subject = $path =~ s/[?&]subject=(.*)// ? $1 : '';
		my ($known, $to_proxy) = map { encode_base64($_, '') } 'me:secret', 'gate:keeper';
		my ($status, $body) =
			$proxied && $request !~ /^Proxy-Authorization: Basic \Q$to_proxy\E\r$/m ? (407, '')
			: $request !~ /^Authorization: (Basic \Q$known\E|Bearer t0ken)\r$/m ? (401, $request)
			: $how eq 'busy' && ++$tries{$path} % 3 != 0 ? ($tries{$path} % 3 == 1 ? 429 : 503, '')
			: $how eq 'moved' ? ("307 Temporary Redirect\r\nLocation: /good/schemas/ids/$number", '')
			: $how eq 'context' && $schemas{$number} && $subject =~ /^(a-value|%3A\.c%3Ax)$/ ? (200, $schemas{$number})
			: $how eq 'unnamed' && $schemas{$number} && $subject eq '' ? (200, $schemas{$number})
			: $how eq 'bytes' ? (200, '{"schema": "\\"bytes\\""}')
			: $faults{$how} ? @{ $faults{$how} }
			: $protos{$path} ? (200, $protos{$path})
			: $how eq 'endless' ? (200, proto('M', 'n', field(6, 'M'), 's' . rand))
			: $how eq 'moods' && $number == 2 ? (200, schema($moods))
			: $how =~ /^(good|busy)$/ && $schemas{$number} ? (200, $schemas{$number})
			: (404, '{"error_code": 40403}');

		append_to_file($asked, "$number ") if $number;
		push @silent, $client and next if $how eq 'silent';
		print $client "HTTP/1.0 $status\r\n\r\n$body";
	}
	POSIX::_exit(0);
}

# A proxy of the environment is not for us.
$ENV{http_proxy} = 'http://127.0.0.1:1';
delete @ENV{qw(no_proxy NO_PROXY)};
my $node = new_lake('registry', fsync => 'off', jit => 'off', 'bifang.thread_rows_min' => 0);
my $session = open_session($node);
sub sql { return said($session, $_[0]); }
sub with { return sql("BEGIN; ALTER SERVER k OPTIONS ($_[0]); $_[1]; ROLLBACK"); }

peer('create a 2');
sql(qq{$THREADS CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw
		OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170', schema_registry '$url/good/', registry_timeout '170');
	CREATE USER MAPPING FOR PUBLIC SERVER k OPTIONS (registry_user 'me', registry_password 'secret');
	CREATE FOREIGN TABLE a (partition int, value_bytes bytea, id int, s text, value_error text) SERVER k
		OPTIONS (topic 'a', value 'avro', value_framing 'confluent', bad_records 'null');
	INSERT INTO a SELECT p, decode(v, 'hex') FROM generate_series(0, 1) p, unnest('{000000000102,0000000002027804,000000000902}'::text[]) v});
is(sql('SELECT id, s, value_error FROM a'), join("\n", ("1||", "2|x|", "||schema 9 is not known") x 2), 'each record by its schema');
is(slurp_file($asked), '1 2 9 9 ', 'each of which is asked for once, an unknown one also without the subject');

sub requests { truncate $asked, 0; sql($_[0]); return slurp_file($asked); }
sub mapped { return "ALTER USER MAPPING FOR PUBLIC SERVER k OPTIONS ($_[0])"; }
my $count = 'SELECT count(id) FROM a';
is(requests($count), '9 9 ', 'a session keeps the schemas that it has found');
sql('CREATE ROLE other; GRANT SELECT ON a TO other; SELECT count(id) FROM a');
is(requests("SET ROLE other; $count; RESET ROLE"), '1 2 9 9 ', 'but not for another role');
is(requests("BEGIN; ALTER SERVER k OPTIONS (ADD registry_cache 'off'); $count; $count; ROLLBACK"), '1 2 9 9 ' x 2, 'nor with registry_cache off');
is(with("SET schema_registry '$url/evolved'", 'SELECT DISTINCT s FROM a WHERE id = 1'), 'glad', 'the latest version is the reader, with its references');
is(with("SET schema_registry '$url/evolved'", q{CREATE SCHEMA i; IMPORT FOREIGN SCHEMA x LIMIT TO (a) FROM SERVER k INTO i OPTIONS (value 'avro');
	SELECT id, s FROM i.a WHERE partition = 0 AND "offset" = 0}), '1|glad', 'and IMPORT declares its members');
peer('create j 1', 'create plain 1');
is(with("SET schema_registry '$url/json'", q{CREATE SCHEMA i; IMPORT FOREIGN SCHEMA x FROM SERVER k INTO i OPTIONS (value 'json');
	SELECT string_agg(attname || ' ' || atttypid::regtype, ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'i.j'::regclass AND attnum > 5;
	SELECT count(value) FROM i.plain; SELECT count(offsets) FROM (SELECT "offset" FROM i.a) offsets}) =~ s/^.*?(?=price)//r,
	"price numeric, any jsonb, tags text[], value_timestamp timestamp with time zone, at timestamp without time zone, id bigint\n0\n6",
	'IMPORT declares the properties of a JSON Schema, and takes topics with none or with another kind');
sql(q{CREATE FOREIGN TABLE j_raw (value bytea) SERVER k OPTIONS (topic 'j');
	INSERT INTO j_raw VALUES ('\x0000000006'::bytea || '{"id": 1, "at": 1000001, "timestamp": "2024-02-29T12:00:00Z"}')});
is(with("SET schema_registry '$url/json'", q{IMPORT FOREIGN SCHEMA x LIMIT TO (j) FROM SERVER k INTO public OPTIONS (value 'json');
	SELECT id, at, value_timestamp = '2024-02-29 12:00Z' FROM j}), '1|1970-01-01 00:00:01.000001|t', 'with the framing and the units that they need');

# The table's only schema is the reader's. The registry does not know id 9, and has another record under the name "other".
sub only_schema
{
	my ($how, $name) = @_;
	return join '|', ($node->psql('postgres', qq{BEGIN; ALTER SERVER k OPTIONS (SET schema_registry '$url/$how');
		ALTER FOREIGN TABLE a OPTIONS (ADD value_schema '{"type": "record", "name": "$name", "fields": [$id]}');
		SELECT string_agg(id::text, ',') FROM a WHERE partition = 0; ROLLBACK}))[ 1, 2 ];
}
is(only_schema('good', 'r'), '1,2,1|', 'beside a single schema, the registry tells the writer of each id');
like(only_schema('good', 'other'), qr/^\|.*ERROR: .*schema ids 1 and 2/s, 'unless it has other records');
like(only_schema('html', 'r'), qr/^\|.*ERROR: .*$url/s, 'and its failure fails the query');
is(with("SET schema_registry '$_->[0]'", $count), 4, $_->[1])
	for [ "$url/context", "a schema in another context is found by the topic's subject" ], [ "$url/unnamed", 'and one of another subject without it' ],
	[ "$url/busy", '429 and 503 are retried' ], [ "$url/moved", '307 is followed' ],
	[ "http://127.0.0.1:1, $url/broken,$url/good", 'the next address of a list is tried' ];
is(with("SET schema_registry '$url/context'", "ALTER FOREIGN TABLE a OPTIONS (ADD value_subject '$_->[0]'); $count"), $_->[1], "option value_subject: $_->[0]")
	for [ ':.c:x', 4 ], [ 'y', 0 ];
is(with("SET schema_registry '$url/linked'", 'SELECT DISTINCT s::jsonb FROM a WHERE id = 2'), '{"m": {"eu": "x"}}', 'a reference is in the context of the schema that has it');
is(with("SET schema_registry '$url/bytes'", q{CREATE FOREIGN TABLE raw (value text) SERVER k OPTIONS (topic 'a', value 'avro', value_framing 'confluent');
	SELECT decode(value, 'base64') FROM raw LIMIT 2}), "\\x02\n\\x027804", 'values of the schema "bytes" have no length');
is(sql('BEGIN;' . mapped(q{SET registry_password 'wrong', ADD registry_token 't0ken'}) . "; $count; ROLLBACK"), 4, 'a bearer token');
like(sql(mapped(qq{ADD registry_token E'secret\\r\\nX: y'})), qr/^HV024: (?!.*secret)/, 'which cannot add a header');
my $by_proxy = "SET schema_registry 'http://127.0.0.1:1/good', ADD registry_proxy '$url'";
like(with($by_proxy, $count), qr/^42501: .*the proxy refuses/, 'a proxy');
is(with($by_proxy, mapped(q{ADD registry_proxy_user 'gate', ADD registry_proxy_password 'keeper'}) . "; $count"), 4, 'with its login');
like(with("ADD $_ 'x'", ''), qr/^HV00D/, "no $_ on a server") for qw(registry_token registry_proxy_password registry_sslpassword);

# openssl's server sends files, and wants a client certificate.
SKIP:
{
	my $tls = PostgreSQL::Test::Utils::tempdir();
	my $new = "cd '$tls' && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 2 2>/dev/null";
	skip 'needs openssl', 2 if system("$new -subj /CN=server -nodes -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.crt"
		. " && $new -subj /CN=client -passout pass:phrase -keyout client.key -out client.crt && mkdir -p schemas/ids") != 0;
	my $port = PostgreSQL::Test::Cluster::get_free_port();

	append_to_file("$tls/schemas/ids/$_?subject=a-value", $schemas{$_} // $schemas{1}) for 1, 2, 9;
	my $server = IPC::Run::start([ qw(openssl s_server -quiet -WWW -cert server.crt -key server.key -CAfile client.crt -Verify 1 -accept), "127.0.0.1:$port" ],
		init => sub { chdir $tls }, '<', '/dev/null', '>&', '/dev/null');
	for (1 .. 10 * $PostgreSQL::Test::Utils::timeout_default)
	{
		last if IO::Socket::INET->new("127.0.0.1:$port");
		select undef, undef, undef, 0.1;
	}
	my $secure = "SET schema_registry 'https://127.0.0.1:$port', ADD registry_sslrootcert '$tls/server.crt'";
	like(with($secure, $count), qr/^08006/, 'a registry that wants a client certificate');
	is(with($secure, mapped("ADD registry_sslcert '$tls/client.crt', ADD registry_sslkey '$tls/client.key', ADD registry_sslpassword 'phrase'") . "; $count"), 6,
		'gets that of the user mapping');
	$server->kill_kill;
}
my $avro = "format 'kafka_log', location '$ENV{BIFANG_TEST_DATA}/records/*', topic 'avro', value 'avro', value_framing 'confluent', bad_records 'skip'";
my $given = '{"2": {"type": "record", "name": "r", "fields": [' . $moods . ']}}';
sql("CREATE FOREIGN TABLE d (id bigint, mood text) SERVER k OPTIONS ($avro);
	CREATE FOREIGN TABLE given (id bigint, mood text) SERVER k OPTIONS ($avro, value_schema '$given')");
like(sql('TABLE given'), qr/glad|sad/, 'a directory with its schemas');
is(with("SET schema_registry '$url/moods'", "SELECT $_ FROM d"), sql("SELECT $_ FROM given"), "and with the registry's: $_") for '*', 'sum(id)';

peer('create p 1');
sql(q{CREATE FOREIGN TABLE pb (value_bytes bytea, n jsonb, value_error text) SERVER k OPTIONS (topic 'p', value 'protobuf', value_framing 'confluent', bad_records 'null');
	INSERT INTO pb SELECT decode(v, 'hex') FROM unnest('{0000000001000a020807,000000000200}'::text[]) v});
is(with("SET schema_registry '$url/proto'", 'SELECT n, value_error FROM pb'), qq({"id": 7}|\n|schema 2 is not known), 'protobuf, with the files that it imports');
like(with("SET schema_registry '$url/$$_[0]'", 'SELECT n FROM pb'), $$_[1], "protobuf from a registry that is $$_[0]")
	for [ torn => qr/^58030: .*subjects.*status 404/ ], [ dots => qr/^22000: .*no subject/ ], [ text => qr/^22000: .*not the text/ ],
	[ endless => qr/^54000: .*more than 200/ ], [ good => qr/^0A000: .*none of Protocol/ ];
# message M { repeated M m = 1; } with 100 integers of long names, all zero: 600 kB are 300 MB of JSON.
my $wide = field(1, field(12, 'proto3') . field(4, field(1, 'M') . field(2, field(1, 'm') . "\x18\x01\x20\x03" . field(6, 'M'))
	. join '', map { field(2, field(1, "field$_") . pack('C4', 0x18, $_, 0x28, 5)) } 2 .. 101));
peer('create wide 1');
sql("CREATE FOREIGN TABLE wide (value_bytes bytea, m json, value_error text) SERVER k
		OPTIONS (topic 'wide', value 'protobuf', value_schema '${\ encode_base64($wide)}', bad_records 'null');
	INSERT INTO wide VALUES (decode(repeat('0a00', 300000), 'hex'))");
like(sql('SELECT value_error FROM wide'), qr/^m: a buffer would grow past/, 'a record that grows too much is a bad one');
like(sql(q{BEGIN; CREATE FOREIGN TABLE w (value text) SERVER k OPTIONS (topic 'p', value 'protobuf', value_schema 'CgA='); INSERT INTO w VALUES ('x'); ROLLBACK}),
	qr/^428C9/, 'INSERT does not encode');

like(with("SET schema_registry '$url/$_'", 'SELECT id FROM a'), $faults{$_}[2], "a registry that is $_") for sort keys %faults;
like(with("SET schema_registry 'http://127.0.0.1:1'", 'SELECT id FROM a'), qr/^08006/, 'none at all');
like(with("SET schema_registry '$url/silent', SET registry_timeout '1'", 'SELECT id FROM a'), qr/^08006: .*imeout/, 'a silent one');
like(with("SET schema_registry '$url/silent'", 'DECLARE c CURSOR FOR SELECT id FROM a; SET LOCAL statement_timeout = 300; FETCH c'), qr/^57014/, 'is cancelled');
is(sql('SELECT threads_left()'), 0, 'and no thread stays');
is(sql(q{BEGIN; ALTER USER MAPPING FOR PUBLIC SERVER k OPTIONS (SET registry_password 'wrong'); SELECT id FROM a; ROLLBACK}),
	qq{42501: "$url/good/schemas/ids/1": the schema registry refuses with status 401}, 'a wrong password');
like(with("SET schema_registry '$_'", ''), qr/^HV024: (?!.*secret)/, "no URL like $_") for 'file:///etc/passwd', 'http://me:secret@host', 'host', 'http://host?secret',
	'http://host,other', 'http://host/a,file:///secret', 'http://host,';
like(sql('BEGIN; CREATE ROLE u; CREATE SERVER d FOREIGN DATA WRAPPER bifang_fdw; ALTER SERVER d OWNER TO u; SET ROLE u;'
	. "ALTER SERVER d OPTIONS (schema_registry '$url'); ROLLBACK"), qr/^42501/, 'the option is not for everybody');
done_testing();
