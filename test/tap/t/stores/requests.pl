# What a cold query asks of a store: its requests, their order and its bytes.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script store_requests);

my $node = new_lake('requests', fsync => 'off', 'bifang.store_repeat_delay' => 0, 'bifang.enable_store_cache' => 'off',
	max_parallel_workers_per_gather => 0);
my $url = start_store();

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }

# Four manifests and four files.
sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE s (i int, s text) SERVER s3});
sql("INSERT INTO s SELECT g, md5(g::text) FROM generate_series($_ * 50000, $_ * 50000 + 49999) g; SELECT bifang.flush('s')") for 0 .. 3;

# The plan, and the names of the files that a new session asks for, in order.
sub cold
{
	my ($query) = @_;
	store_requests();
	my $plan = sql("EXPLAIN (ANALYZE, COSTS OFF) $query");
	return ($plan, map { m{^GET \S*/(\S+)} } store_requests());
}

# No footer is answered before all four are asked for, so a query that asked for them in turn would time out.
store_script('on 4 \.parquet gather');
sql('ALTER ROLE CURRENT_USER SET statement_timeout = 120000');
my ($plan, @files) = cold('SELECT sum(i) FROM s');
sql('ALTER ROLE CURRENT_USER RESET statement_timeout');
is(scalar(grep { /\.parquet/ } @files), 8, 'each Parquet file is asked for its footer and its column');
is(scalar(grep { !/\.parquet/ } @files), 8, 'the metadata, the private branch, two lists and four manifests are read once');
my %seen;
is(join('', map { $seen{$_}++ ? 'c' : 'f' } grep { /\.parquet/ } @files), 'ffffcccc', 'all footers are asked for before the first column');

my $bytes = sql("SELECT sum(bytes) FROM bifang.table_size('s') WHERE tier = 'parquet'");
($plan) = cold('SELECT max(s), sum(i) FROM s');
cmp_ok(($plan =~ /Store: requests=\d+ bytes=(\d+)/)[0], '<=', $bytes * 1.01, 'a full scan fetches no byte twice');
($plan) = cold('SELECT * FROM s WHERE i = 77777');
cmp_ok(($plan =~ /Store: requests=\d+ bytes=(\d+)/)[0], '<', $bytes / 4 * 0.6, 'a look-up fetches only its pages of one file');

sql(q{CREATE FOREIGN TABLE many (i int, s text) SERVER s3 OPTIONS (partition_by 'bucket(60, i)');
	INSERT INTO many SELECT g, 'x' FROM generate_series(1, 6000) g; SELECT bifang.flush('many');
	INSERT INTO many VALUES (6001, 'x'); DELETE FROM many WHERE i = 1});
my $parallel = 'SET bifang.vector_aggregates = off; SET max_parallel_workers_per_gather = 2; SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0;';
my $query = 'SELECT count(*), sum(length(s || i) * i) FROM many';
like(sql("$parallel EXPLAIN $query"), qr/Parallel Foreign Scan/, 'many files are scanned in parallel');
my $expected = sql($query);
store_requests();
is(sql("$parallel $query"), $expected, 'processes that take their files early read each row once');
is(scalar(grep { /\.parquet/ } store_requests()), 60, 'and fetch each file once');

done_testing();
