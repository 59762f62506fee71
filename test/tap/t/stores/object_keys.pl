# Object keys are used as they are written: at a bucket's root, with two slashes, and beside objects that mark folders.
use strict;
use warnings;
use HTTP::Tiny;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;
use StorePeer qw(start_store store_script store_requests);

my $store = start_store();
my $keys = { 's3.access-key-id' => 'key', 's3.secret-access-key' => 'secret' };

# A mode "vend PREFIX" has the catalog vend keys for that prefix.
sub access
{
	my ($catalog) = @_;
	return ('storage-credentials' => [ map { /^vend\ (.*)/x ? { prefix => $1, config => $keys } : () } $catalog->lines('modes') ]);
}

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir(), \&access);
my $node = start_outside(
	"catalog 'rest', catalog_uri '${\ $peer->url }', s3_endpoint '$store', s3_region 'us-east-1', azure_endpoint '$store/account'",
	q{s3_access_key_id 'key', s3_secret_access_key 'secret', azure_account_key 'c2VjcmV0'},
	'bifang.enable_store_cache' => 'off', 'bifang.garbage_grace' => 0);
my $http = HTTP::Tiny->new(proxy => undef, http_proxy => undef, default_headers => { authorization => 'Bearer gcs-token' });

sub put_object { my ($key, $bytes) = @_; return $http->put("$store/$key", { content => $bytes })->{success} || BAIL_OUT("cannot put $key"); }
sub create { my ($name, $location) = @_; return ours("CREATE FOREIGN TABLE $name (i int) SERVER cat OPTIONS (table_location '$location')"); }
sub append { my ($name, $i) = @_; return ours("INSERT INTO $name VALUES ($i); SELECT FROM bifang.flush('$name')"); }
sub their_sum { my ($name) = @_; return theirs("CREATE FOREIGN TABLE IF NOT EXISTS $name (i int) SERVER cat OPTIONS (table '$name'); SELECT sum(i) FROM $name"); }
sub set_path { my ($name, $what, $dir) = @_; return $peer->update($name, { action => 'set-properties', updates => { "write.$what.path" => $dir } }); }
sub manifest_list { my ($name) = @_; return $peer->metadata($name)->{snapshots}[-1]{'manifest-list'}; }

# The directories of the requests with that method since the last call.
sub directories
{
	my ($method) = @_;
	my %seen = map { m{^$method\ /(\S*)/[^/\s]+\ }x ? ($1 => 1) : () } store_requests();

	return join q{ }, sort keys %seen;
}

# ---- tables of a catalog

for my $case ([ root => 's3://abc--table-s3', 'abc--table-s3' ], [ root_slash => 's3://def/', 'def' ], [ slashes => 's3://lake/wh//t', 'lake/wh//t' ],
	[ hadoop => 's3a://lake/h//', 'lake/h' ], [ hadoop_root => 's3a://ghi', 'ghi' ])
{
	my ($name, $location, $dir) = @$case;
	my $recorded = $location =~ s{/+$}{}rx;

	create($name, $location);
	store_requests();
	append($name, $_) for 1 .. 3;
	ours("DELETE FROM $name WHERE i = 1; SELECT FROM bifang.flush('$name')");
	is(directories('PUT'), "$dir/data $dir/metadata", "a table at $location has its files there");
	like(manifest_list($name), qr{^\Q$recorded\E/metadata/[^/]+$}x, '... names them so');
	is(their_sum($name), 5, '... and another engine reads it');
	store_requests();
	ours("TRUNCATE $name; INSERT INTO $name VALUES (5); SELECT FROM bifang.flush('$name'); SELECT FROM bifang.expire('$name', '0', 1)");
	ours('SELECT FROM bifang.remove_garbage()') for 1 .. 2;
	is(directories('DELETE') . ours("SELECT ' ' || sum(i) FROM $name"), "$dir/data $dir/metadata 5", '... and its expired files are removed');
}

# Pending deletes of release 0.3 have these names.
for my $case ([ hadoop_root => 's3a://ghi' ], [ root => 's3://abc--table-s3' ], [ hadoop => 's3://lake/h' ])
{
	my ($name, $dir) = @$case;

	like(ours("BEGIN; DELETE FROM $name WHERE i = 5; SELECT convert_from(file, 'UTF8') FROM bifang.change WHERE sequence_number = 0"),
		qr{\A\Q$dir\E/data/[^/]+\z}x, "a delete names a file of $name below $dir");
}

# Releases 0.2 and 0.3 put the files of such a table where these properties do.
create(old => 's3://lake/wh//old');
set_path(old => $_, "s3://lake/wh/old/$_") for qw(data metadata);
store_requests();
append(old => 1);
is(directories('PUT'), 'lake/wh/old/data lake/wh/old/metadata', 'a table has files under its normalized location');
$peer->update(old => { action => 'remove-properties', removals => [qw(write.data.path write.metadata.path)] });
append(old => 2);
is(their_sum('old') . q{ } . directories('PUT'), '3 lake/wh/old/data lake/wh/old/metadata', '... gets its new files there too');
set_path(old => $_, "s3://lake/wh//old/$_") for qw(data metadata);
append(old => 3);
is(their_sum('old') . q{ } . directories('PUT'), '6 lake/wh//old/data lake/wh//old/metadata', '... and is read whole when it has others under its location');

create(plain => 's3://lake/wh/plain');
for my $dir (qw(s3://lake/wh//plain2 s3://lake/wh/plain2 s3://lake/wh/plain/../t s3://lake/wh/plain//../t s3://lake2/wh/plain gs://lake/wh/plain))
{
	set_path(plain => data => $dir);
	like(said(q{BEGIN; INSERT INTO plain VALUES (1); SELECT bifang.flush('plain')}), qr/allowed_locations/x, "$dir is outside s3://lake/wh/plain");
}

# Another engine's snapshot with the rows of the last one, and that manifest list.
sub respell
{
	my ($name, $list) = @_;
	my $final = $peer->metadata($name)->{snapshots}[-1];
	my %snapshot = (%$final, 'snapshot-id' => 77, 'parent-snapshot-id' => $final->{'snapshot-id'}, 'sequence-number' => $final->{'sequence-number'} + 1,
		'manifest-list' => $list, summary => { operation => 'append' });

	return $peer->update($name, { action => 'add-snapshot', snapshot => \%snapshot },
		{ action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => 77 });
}

create(loose => 's3://lake/wh/loose');
append(loose => 4);
respell(loose => manifest_list('loose') =~ s{/wh/}{/wh//}rx);
is(said('TABLE loose') || ours('TABLE loose'), 4, "more slashes on the way to a table's directory lead into that directory, as in release 0.3");

# A store with real directories has one file under both keys.
create(twice => 's3://lake/wh/twice');
append(twice => 4);
my $key = manifest_list('twice') =~ s{^s3://}{}rx;
my $other_key = $key =~ s{/metadata/}{//metadata/}rx;
put_object($other_key, $http->get("$store/$key")->{content});
respell(twice => "s3://$other_key");
ours(q{SELECT FROM bifang.sync('twice'); SELECT FROM bifang.expire('twice', '0', 1)});
ours('SELECT FROM bifang.remove_garbage()') for 1 .. 2;
is(@{ $peer->metadata('twice')->{snapshots} } . q{ } . $http->get("$store/$key")->{status}, '1 200', 'a file stays while a snapshot names it with other slashes');

my $container = 'data@account.dfs.core.windows.net';
create(aliased => "abfss://$container/t");
set_path(aliased => data => "abfs://$container/t");
append(aliased => 1);
is(their_sum('aliased'), 1, 'abfs:// and abfss:// name one directory');

create(unity => 's3://lake/id/_iceberg');
set_path(unity => data => 's3://lake/id');
$peer->modes('vend s3://lake/id');
append(unity => 7);
is(their_sum('unity'), 7, 'a directory for which the catalog vends keys belongs to the table');
for my $prefix (qw(s3 s3://lake s3://lake/ s3://lake/i s3://lake/id/_iceberg))
{
	$peer->modes("vend $prefix");
	like(said('TABLE unity'), qr/is\ outside\ the\ table/x, "... but keys for $prefix do not make it so");
}
$peer->modes;

# ---- folders of Parquet files

ours(qq{CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet', allowed_locations 's3://b', s3_endpoint '$store');
	CREATE USER MAPPING FOR postgres SERVER files OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')});
my %files = ('days/d=1/a.parquet' => 1, 'days//d=2/a.parquet' => 2, 'days/d=3///a.parquet' => 4, 'days//_tmp/a.parquet' => 8,
	'flat/a.parquet' => 1, 'flat///b.parquet' => 2, 'out.parquet/part-0.parquet' => 5);
ours("SELECT bifang.export_parquet('SELECT $files{$_} AS id', 's3://b/$_')") for keys %files;
put_object($_, q{}) for 'b/out.parquet', 'b/days/d=1_$folder$', 'b/days//', 'b/empty.parquet';

sub folder
{
	my ($location, $query) = @_;
	return "BEGIN; CREATE FOREIGN TABLE f (id int, d int) SERVER files OPTIONS (location 's3://b/$location'); " . ($query // 'SELECT sum(id) FROM f');
}
is(ours(folder('days', 'SELECT sum(id), sum(id * d) FROM f')), '7|17', 'a folder has the keys with two slashes, and no warning about a marker');
is(ours(folder('days/d=*/*.parquet')), 7, 'a pattern finds them');
is(ours(folder('flat/*.parquet')), 3, '... also in a single directory');
is(ours(folder('flat//*.parquet')), 2, '... and finds only them if it has two slashes');
is(ours(folder($_)), 5, "an empty object does not hide the folder $_") for 'out.parquet', 'out.parquet/';
like(said(folder('empty.parquet')), qr/only\ 0\ bytes/x, 'an empty object without a folder is a damaged file');

done_testing();
