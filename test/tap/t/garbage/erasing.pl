# Erasing leaves no key in the index or in the store's cache, and a garbage run that fails keeps its queue.
use strict;
use warnings;
use Digest::SHA qw(sha256);
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script);

my $url = start_store();
my $node = new_lake('garbage', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

sub files_with
{
	my ($id) = @_;
	my $secret = substr sha256($id), 4, 10;
	my @found;

	sql('CHECKPOINT');
	find({ no_chdir => 1, wanted => sub { push @found, s{.*/}{}r if -f && !/pg_wal/ && index(slurp_file($_), $secret) >= 0 } }, $node->data_dir);
	return "@found";
}

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FUNCTION key_of(n int) RETURNS bytea IMMUTABLE RETURN substr(sha256(n::text::bytea), 1, 14);
	CREATE FOREIGN TABLE people (k bytea, n int) SERVER s3 OPTIONS (primary_key 'k', partition_by 'truncate(10, n)');
	INSERT INTO people SELECT key_of(g), g FROM generate_series(0, 299) g; SELECT bifang.flush('people'); SELECT max(k::text) FROM people});
like(files_with(7), qr/store_cache/, 'a value is in the cache');
sql(q{DELETE FROM people WHERE n = 7; CALL bifang.erase('people')});
is(files_with(7), q{}, 'and after an erasure in no file, although most of its run of keys is still needed');
is(sql(q{SELECT count(*) FROM people WHERE k IN (key_of(7), key_of(8), key_of(50)); SELECT * FROM bifang.check('people')}), 2, 'the other keys are found');

my $queue = 'SELECT count(*), max(queued_at) FROM bifang.garbage';
for my $table (qw(people t))
{
	sql(qq{SELECT bifang.set_property('$table', 'write.metadata.previous-versions-max', '1');}
		. join q{}, map { "SELECT bifang.set_property('$table', 'round', '$_');" } 1 .. 5);
}
sql('SELECT bifang.remove_garbage()');
my $before = sql($queue);
like($before, qr/^\d\d/, 'files wait in the queue');
for ([ q{.}, 'the store is down' ], [ 'list-type', 'it cannot list' ], [ '_table', 'the marker cannot be read' ], [ 'metadata.json', 'metadata cannot be read' ])
{
	store_script("on 1000 $_->[0] status 403 AccessDenied");
	sql('SET bifang.enable_store_cache = off; SELECT bifang.remove_garbage()');
	store_script('clear');
	is(sql($queue), $before, "they keep their place while $_->[1]");
}
my $dir = sql(q{SELECT metadata_location FROM bifang.tables WHERE table_name = 't'}) =~ s{^file://(.*)/.*}{$1}r;
for my $mode (0, oct 100)
{
	chmod $mode, $dir;
	sql('SELECT bifang.remove_garbage()');
	chmod oct 700, $dir;
	is(sql($queue), $before, "or while a directory has mode $mode");
}
sql('SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage();' x 2);
is(sql('SELECT count(*) FROM bifang.garbage'), 0, 'and are removed in the end');
done_testing();
