# The view bifang.tables asks a store only about tables that have changed.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_requests);

my $store = start_store();
my $node = new_lake('tables_view', fsync => 'off', 'bifang.garbage_grace' => 0);

sub sql { return $node->safe_psql('postgres', shift) }
sub metadata_bytes { return sql(q{SELECT metadata_bytes FROM bifang.tables WHERE table_name = 'far'}) }

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://acme/wh', s3_endpoint '$store');
	CREATE USER MAPPING FOR postgres SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE TABLE far USING bifang WITH (server = 's3') AS SELECT 1 AS i; SELECT bifang.flush('far')});
my $rows = sql('TABLE bifang.tables');
store_requests();
is(sql('TABLE bifang.tables'), $rows, 'another session gets the same sizes');
is_deeply([ store_requests() ], [], '... without a request');

my $bytes = metadata_bytes();
sql(q{INSERT INTO far VALUES (2); SELECT bifang.flush('far')}) for 1 .. 3;
cmp_ok(metadata_bytes(), '>', $bytes, 'a commit shows at once');
sql(q{SELECT bifang.expire('far', '0', 1)});
$bytes = metadata_bytes();
sql('SELECT bifang.remove_garbage();' x 3);
cmp_ok(metadata_bytes(), '<', $bytes, '... and so does the removal of garbage');
done_testing();
