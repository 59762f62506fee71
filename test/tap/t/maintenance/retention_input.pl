# What decides the rows that retention deletes: the database's time zone, and an age that has one meaning.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('retention_input', fsync => 'off', autovacuum => 'off', timezone => 'UTC', client_min_messages => 'warning',
	'bifang.worker_naptime' => '1s', 'bifang.worker_freshness' => '1s');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub create { my ($name, $age) = @_; return "CREATE FOREIGN TABLE $name (ts timestamp, id int) SERVER lake OPTIONS (retention '$age', retention_column 'ts')"; }
sub sqlstate { my ($sql) = @_; return (outcome($node, "\\set VERBOSITY sqlstate\nBEGIN; $sql"))[2] =~ /ERROR:\s+(\w+)/x ? $1 : 'accepted'; }

sql(create('aged', '1 day'));
for my $age ('6M', '6 m', '1y 6m', '"90"', '90,', '@ 90', '1 day 30', 'PT90')
{
	is(sqlstate(create('other', $age)) . sqlstate("ALTER FOREIGN TABLE aged OPTIONS (SET retention '$age')"), 'HV024HV024', "'$age' is refused");
}
is(join(q{ }, grep { sqlstate("ALTER FOREIGN TABLE aged OPTIONS (SET retention '$_')") ne 'accepted' } '6 mon', '6min', 'P6M', '1-6', '3 04:05:06.5', '@ 1.5 days, 2h', '500ms'),
	q{}, 'ages with one meaning are accepted');
is(sqlstate(q{SET check_function_bodies = off; SET row_security = off; SET search_path = '';} . create('public.restored', '6M') =~ s/OPTIONS[ ][(]\K/namespace 'public', "table" 'restored', /rx
	  . q{; RESET ALL; ALTER FOREIGN TABLE restored OPTIONS (ADD freshness '5')}), 'accepted', 'a dump restores its age, and other options can change');

start_worker($node);
my $tables = 0;

# The rows that stay of three that are 0, 1 and 5 hours old in that zone. Writes to another table keep the worker from leaving.
sub survivors
{
	my ($zone) = @_;
	my $name = 'r' . ++$tables;

	sql(create($name, '2 hours') . "; INSERT INTO $name SELECT (now() AT TIME ZONE '$zone') - h * interval '1 hour', h FROM unnest('{0,1,5}'::int[]) h");
	$node->poll_query_until('postgres', "WITH busy AS (INSERT INTO t (i) VALUES (1)) SELECT count(*) < 3 FROM $name") or return 'all';
	return sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM $name");
}

is(survivors('UTC'), '0 1', "the server's zone");
sql(q{ALTER DATABASE postgres SET timezone = 'Pacific/Honolulu'});
is(survivors('Pacific/Honolulu'), '0 1', "a running worker follows the database's zone");
sql(q{ALTER ROLE postgres SET timezone = 'Asia/Tokyo'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'bifang worker'});
is(survivors('Pacific/Honolulu'), '0 1', "the superuser's zone does not count");

sql(q{ALTER DATABASE postgres RESET timezone; ALTER SYSTEM SET timezone = 'America/Denver'});
my $workers = sql(q{SELECT coalesce(array_agg(pid), '{}') FROM pg_stat_activity WHERE backend_type = 'bifang worker'});
$node->reload;
ok($node->poll_query_until('postgres', "SELECT count(*) = 0 FROM pg_stat_activity WHERE pid = ANY ('$workers')"), 'a reload replaces the workers');
is(survivors('America/Denver'), '0 1', "which take the server's new zone");

sql(q{ALTER DATABASE postgres SET timezone = 'Asia/Shanghai'; CREATE FOREIGN TABLE instants (ts timestamptz, id int) SERVER lake; INSERT INTO instants SELECT now() - h * interval '1 hour', h FROM unnest('{0,1,5}'::int[]) h;
	DROP FOREIGN TABLE instants;} . create('instants', '2 hours') =~ s/OPTIONS\ \(/OPTIONS (table 'instants', /rx);
start_worker($node);
$node->poll_query_until('postgres', 'SELECT count(*) < 3 FROM instants');
is(sql('SELECT id FROM instants ORDER BY 1'), "0\n1", 'instants of the lake that are declared without a zone count in UTC');

done_testing();
