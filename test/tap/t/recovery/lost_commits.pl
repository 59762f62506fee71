# bifang.repair() takes back a commit whose file is gone. A second database plays the other engine; test/rest/lost_files.py has real ones.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;
use RestProgram;

need_rest_program();
my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('lost_commits', options => "warehouse '$dir/lake'", fsync => 'off');

sub sql { my ($query, $database) = @_; return $node->safe_psql($database // 'postgres', $query); }
sub said { my ($query) = @_; return (outcome($node, $query))[2]; }
sub rows { my ($t) = @_; return sql("SELECT count(*), sum(id), sum(v) FROM $t"); }
sub flushed { my ($t, $query) = @_; return sql("$query; SELECT FROM bifang.flush('$t')"); }
sub repair { my ($t) = @_; return said("SELECT * FROM bifang.repair('$t')"); }

sql(q{CREATE ROLE engine LOGIN PASSWORD 'secret' SUPERUSER; CREATE DATABASE other});
ask_for_passwords($node);
my $rest = RestProgram->start($node);
my ($url, $token) = ($rest->url, $rest->token('engine:secret'));
sql(qq{CREATE EXTENSION bifang_fdw;
	CREATE SERVER served FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '$url', catalog_warehouse 'lake', warehouse '$dir/other');
	CREATE USER MAPPING FOR CURRENT_USER SERVER served OPTIONS (catalog_token '$token')}, 'other');

# Rows 1 to 199, in two files with one delete file.
sub create
{
	my ($t, $options, $version) = @_;

	sql("CREATE FOREIGN TABLE $t (id int NOT NULL, v int) SERVER lake OPTIONS ($options); SELECT bifang.set_property('$t', 'format-version', '$version')");
	flushed($t, "INSERT INTO $t SELECT g, 0 FROM generate_series($_, 200, 2) g") for 1, 2;
	flushed($t, "DELETE FROM $t WHERE id = 200");
	return sql("CREATE FOREIGN TABLE $t (id int NOT NULL, v int) SERVER served OPTIONS (namespace 'public', table '$t')", 'other');
}

# Runs statements, and returns the files that they have added to the table.
sub files_of
{
	my ($t, $query, $database) = @_;
	my $pattern = "$dir/lake/public/$t/{data/*,metadata/*.avro}";
	my %before = map { $_ => 1 } glob $pattern;

	sql("$query; SELECT FROM bifang.flush('$t')", $database);
	return grep { !$before{$_} } glob $pattern;
}

sub goes_on
{
	my ($t) = @_;
	my $before = rows($t);

	is(said("SELECT bifang.repair('$t'); UPDATE $t SET v = v; SELECT bifang.flush('$t'); SELECT bifang.optimize('$t', rewrite => 'all');
		SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage(); SELECT bifang.expire('$t', interval '0'); SELECT bifang.remove_garbage()"), q{}, "$t: maintenance goes on");
	return is(rows($t) . sql("SELECT * FROM bifang.check('$t')"), $before, "$t: and keeps the rows");
}

create(inserted => q{primary_key 'id'}, 2);
my @files = files_of(inserted => 'INSERT INTO inserted VALUES (-1, 7), (-2, 7)', 'other');
flushed(inserted => 'INSERT INTO inserted VALUES (300, 1)');
sql('DELETE FROM inserted WHERE id IN (-1, 100)');
unlink grep { /parquet/x } @files;
like(said('TABLE inserted'), qr/ERROR.*\nHINT:.*bifang[.]repair/x, 'the error names the way out');

my $data = "$dir/lake/public/inserted/data";
rename $data, "$dir/away" or die "rename: $!\n";
like(repair('inserted'), qr/ERROR.*empty\ or\ missing/x, 'a missing directory is no lost file');
mkdir $data;
like(repair('inserted'), qr/ERROR.*empty\ or\ missing/x, 'nor is an empty mount point');
rename "$dir/away", $data or die "rename: $!\n";
like(sql(q{SELECT why FROM bifang.repair('inserted')}), qr/\Asnapshot\ \d+\ [(]append[)]\ is\ taken\ back.*parquet"\ is\ missing\z/x, 'an insert is taken back');
is(rows('inserted'), '199|20100|1', 'and later changes stay');
goes_on('inserted');

for my $version (2, 3)
{
	my $t = "updated_$version";

	create($t, q{primary_key 'id'}, $version);
	@files = files_of($t, "UPDATE $t SET v = 7 WHERE id <= 10", 'other');
	flushed($t, "DELETE FROM $t WHERE id = 100; UPDATE $t SET v = 1 WHERE id = 5");
	unlink @files;
	like(repair($t), qr/is\ taken\ back/x, "$t: an update is taken back");
	is(rows($t), '198|19800|1', "$t: its old rows return, but for a key that has a newer row");
	goes_on($t);
}

create(compacted => q{partition_by 'truncate(150, id)'}, 2);
@files = sort { -s $a <=> -s $b } grep { /parquet/x } files_of(compacted => q{SELECT bifang.optimize('compacted', rewrite => 'all')});
flushed(compacted => 'DELETE FROM compacted WHERE id = 100');
unlink $files[0];
like(repair('compacted'), qr/\A.*[(]replace[)]\ is\ taken\ back.*\nHINT.*\z/x, 'a compaction is taken back');
is(rows('compacted'), '198|19800|0', 'in one partition, and deleted rows stay deleted');
goes_on('compacted');

create(rewritten => q{partition_by 'truncate(150, id)'}, 2);
@files = files_of(rewritten => 'DELETE FROM rewritten WHERE id <= 100 OR id = 199', 'other');
is(sql(q{SELECT rewritten > 0 FROM bifang.optimize('rewritten', rewrite => 'due')}), 't', "a compaction applies some of a commit's deletes");
unlink grep { /parquet/x } @files;
repair('rewritten');
is(rows('rewritten'), '199|19900|0', 'it is taken back with that commit');

sql(q{CREATE FOREIGN TABLE only_commit (id int, v int) SERVER lake});
unlink files_of(only_commit => q{CREATE FOREIGN TABLE only_commit (id int, v int) SERVER served OPTIONS (namespace 'public', table 'only_commit'); INSERT INTO only_commit VALUES (1, 1)}, 'other');
like(repair('only_commit'), qr/is\ taken\ back/x, "a table's first commit is taken back");
is(flushed(only_commit => 'INSERT INTO only_commit VALUES (2, 2)') . rows('only_commit'), '1|2|2', 'and the table begins again');

create(own => q{time_travel 'on'}, 2);
@files = files_of(own => 'INSERT INTO own VALUES (300, 1)');
my ($manifest) = grep { /-m\d/x } @files;
rename $manifest, "$dir/away" or die "rename: $!\n";
like(repair('own'), qr/ERROR.*cannot\ be\ taken\ back/x, "a flush's manifest is not given up");
rename "$dir/away", $manifest or die "rename: $!\n";
unlink grep { /parquet/x } @files;
like(repair('own'), qr/given\ up,\ with\ a\ row\ count\ of\ 1\b/x, 'its data file is');
is(rows('own'), '199|19900|0', 'and no other');

sql(q{ALTER SERVER served OPTIONS (worker 'off')}, 'other');
$rest->stop;
my $clock = Clock->new($node);
$clock->start_worker;
$clock->pass_time($_) for 100, 200_000;
is(sql('SELECT failing FROM bifang.lag WHERE failing IS NOT NULL'), q{}, 'the worker passes over the lost manifests of old snapshots');
$clock->finish;
done_testing();
