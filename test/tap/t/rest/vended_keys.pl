# Which keys a load vends, to whom, and how often STS is asked. test/stores has a store that enforces their policy.
use strict;
use warnings;
use JSON::PP qw(decode_json encode_json);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script store_requests);

my $url = start_store();
my $node = new_lake('vended', fsync => 'off', client_min_messages => 'warning');
my $keys = q{s3_access_key_id 'key', s3_secret_access_key 'secret'};
my $role = q{s3_role_arn 'arn:aws:iam::1:role/lake', s3_external_id 'outside'};

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub sts_requests { return scalar grep { m{\APOST[ ]/[ ]}x } store_requests(); }

# The answer, with its status and its text.
sub ask
{
	my ($user, $table, %more) = @_;
	my $operation = delete $more{operation} // 'loadTable';
	my $server = $table eq 't' ? 'lake' : 's3';
	my $parameters = encode_json({ namespace => ['public'], table => $table, delegation => 'vended-credentials,remote-signing', %more });
	my ($status, $text) = split /[|]/x,
	  sql("SET ROLE $user; SELECT status, convert_from(answer, 'UTF8') FROM bifang.rest_request('$server', '$operation', '$parameters', NULL)"), 2;

	return { %{ decode_json($text) }, status => $status, text => $text };
}

sub key_of { my (@request) = @_; return ask(@request)->{config}{'s3.access-key-id'} // 'none'; }

# A line for each statement of the session policy.
sub policy_of
{
	my ($answer) = @_;
	my $policy = decode_json($answer->{config}{'s3.session-token'} =~ s/\A[^=]*=//rx =~ s/%(..)/chr hex $1/gerx);

	return join "\n", map { "$_->{Effect} @{ $_->{Action} } on @{ $_->{Condition}{StringLike}{'s3:prefix'} // $_->{Resource} }" =~ s{(?:arn:aws:s3:::lake/)?w/public/}{}grx }
	  @{ $policy->{Statement} };
}

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url');
	CREATE ROLE reader; CREATE ROLE writer; CREATE ROLE plain; CREATE ROLE stranger; CREATE ROLE outsider;
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS ($keys, $role, s3_vend_keys 'true');
	CREATE USER MAPPING FOR plain SERVER s3 OPTIONS ($keys, $role);
	CREATE USER MAPPING FOR stranger SERVER s3 OPTIONS ($keys, s3_vend_keys 'true');
	CREATE USER MAPPING FOR PUBLIC SERVER lake OPTIONS ($keys, $role, s3_vend_keys 'true');
	CREATE FOREIGN TABLE t1 (i int) SERVER s3; CREATE FOREIGN TABLE t2 (i int) SERVER s3; CREATE FOREIGN TABLE t3 (i int) SERVER s3;
	GRANT SELECT ON t, t1, t2, t3 TO reader, plain, stranger; GRANT ALL ON t1 TO writer});

my $read = ask('reader', 't1');
my $reading = "Allow s3:GetObject on t1/*data/* t1/*.parquet\n";
is(policy_of($read), "Allow s3:ListBucket on t1/data/* t1/metadata/*\n" . $reading . 'Deny s3:* on t1/*metadata/_*', "a reader's keys read one table");
is(policy_of(ask('writer', 't1')), "Allow s3:ListBucket on t1/*\n" . $reading . "Allow s3:PutObject s3:DeleteObject s3:AbortMultipartUpload on t1/data/* t1/metadata/*\n"
	  . "Deny s3:PutObject on t1/metadata/*.metadata.json\nDeny s3:* on t1/*metadata/_*", "a writer's keys write its files");
is("@{ $read->{config} }{qw(s3.endpoint s3.path-style-access client.region s3.region)}", "$url/ true us-east-1 us-east-1", 'the answer says where the store is');
is(sprintf('%.0f', ($read->{config}{'s3.session-token-expires-at-ms'} / 1000 - $^T) / 3600), 1, 'and when the keys end');
is(ask('reader', 't1', renewalPath => 'v1/there')->{config}{'client.refresh-credentials-endpoint'}, 'v1/there', 'and where new ones are');
unlike($read->{text}, qr/"(?:key|secret|outside)"/x, "it has nothing of the mapping's");

sts_requests();
is_deeply(ask('reader', 't1', operation => 'loadCredentials')->{'storage-credentials'}, [ { prefix => 's3://lake/w/public/t1', config => $read->{config} } ],
	'another session gets the same keys');
is(sts_requests(), 0, 'without a request to STS');
isnt(key_of('reader', 't2'), key_of('reader', 't1'), 'another table has other keys');

is(key_of('reader', 't1', delegation => 'remote-signing'), 'none', 'a load that does not ask gets none');
is(key_of('plain', 't1'), 'none', 'nor does a role whose mapping lacks the option');
is(key_of('reader', 't'), 'none', 'nor a local table');
is(ask('outsider', 't1')->{status}, 403, 'a role without SELECT is refused');
my $refused = ask('stranger', 't1');
like("$refused->{status} $refused->{error}{message}", qr/\A403[ ].*STS[ ]refuses.*s3_role_arn/x, 'a role that STS refuses does not get the keys of another mapping');

sql('GRANT USAGE ON FOREIGN SERVER s3 TO writer');
my $staging = '{"name": "next", "location": "s3://lake/w/public/next", "stage-create": true, "schema": {"type": "struct", "fields": []}}';
like(policy_of(decode_json(sql(qq{SET ROLE writer; SELECT convert_from(answer, 'UTF8')
	FROM bifang.rest_request('s3', 'createTable', '{"namespace": ["public"], "delegation": "vended-credentials"}', '$staging')}))), qr{on[ ]next-[[:xdigit:]]{8}/}x,
	"a staged table's keys do not reach the directory that another role's table would get");

store_script('on 5 ^POST status 503');
is(ask('reader', 't3')->{status}, 503, 'an outage of STS is an error that can be retried');
store_script('clear', 'set lifetime -1');
isnt(key_of('reader', 't3'), key_of('reader', 't3'), 'old keys are replaced');

$node->stop;
done_testing();
