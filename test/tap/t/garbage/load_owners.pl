# Garbage removal and loads that it does not know: those of a copy of the cluster, and those that have not committed.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer qw(open_session said);

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('original', options => "warehouse '$dir/lake'", init => [ allows_streaming => 1 ], fsync => 'off', 'bifang.garbage_grace' => 0,
	'bifang.worker_naptime' => 1);
my $load = 'INSERT INTO t (i) SELECT generate_series(1, 100000)';
my $garbage = 'SELECT FROM bifang.remove_garbage();' x 3;

sub load_files { return glob "$dir/lake/public/t/_offload/{,*/}*.load.avro"; }
sub commit_files { return join q{ }, glob "$dir/lake/public/*/{metadata,_bifang}/*"; }

$node->safe_psql('postgres', 'CREATE DATABASE restored');
system_or_bail('pg_dump', '-f', "$dir/dump", '-d', $node->connstr('postgres'));
$node->safe_psql('restored', slurp_file("$dir/dump"));
$node->safe_psql('postgres', q{CREATE FOREIGN TABLE e (i int) SERVER lake; INSERT INTO e VALUES (1); SELECT bifang.flush('e')});
$node->backup('base', backup_options => ['--checkpoint=fast']);
my $copy = PostgreSQL::Test::Cluster->new('copy');
$copy->init_from_backup($node, 'base');
$copy->start;

for my $case ([ 'a copy of the cluster', $copy, 'postgres' ], [ 'a restored dump', $node, 'restored' ])
{
	my ($what, $server, $database) = @$case;

	$server->safe_psql($database, $load);
	$node->safe_psql('postgres', $garbage);
	is(join(q{}, ($server->psql($database, 'SELECT sum(i) FROM t'))[ 1, 2 ]), 5_000_050_000, "$what keeps its rows");
}
my $engine_commit = q{BEGIN; UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location WHERE table_name = 'p'};
is(($copy->psql('postgres', $engine_commit))[2], q{}, 'engines commit to a promoted standby before bifang.adopt()');

# An engine's commit to the copy, with a manifest list of its own.
my $base = $copy->safe_psql('postgres', q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 'e'}) =~ s{^file://}{}rx;
my ($list) = slurp_file($base) =~ m{/(snap-[^/"]*)"}x;
my @theirs = map { "$dir/lake/public/e/metadata/$_" } '00099-theirs.metadata.json', 'snap-1-1-theirs.avro';
append_to_file($theirs[0], slurp_file($base) =~ s/\Q$list\E/snap-1-1-theirs.avro/grx);
append_to_file($theirs[1], slurp_file("$dir/lake/public/e/metadata/$list"));
$copy->safe_psql('postgres', "UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = '$theirs[0]' WHERE table_name = 'e'");
$copy->safe_psql('postgres', "BEGIN; UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location,
	metadata_location = replace(metadata_location, '00099-', '00100-') WHERE table_name = 'e'; ROLLBACK");
$node->safe_psql('postgres', "INSERT INTO e VALUES (2); SELECT bifang.flush('e')");
$node->safe_psql('postgres', $garbage);
is(join(q{}, ($copy->psql('postgres', 'TABLE e'))[ 1, 2 ]), 1, 'and the original leaves the files of such a commit, also after one that is rolled back');
$node->safe_psql('postgres', "SELECT bifang.adopt(); $garbage");
is(scalar(grep { -e } @theirs), 0, 'until it calls bifang.adopt() itself');
$node->safe_psql('postgres', q{SELECT bifang.set_property('p', 'a', 'b')});
like(($copy->psql('postgres', $engine_commit))[2], qr/belongs[ ]to[ ]another[ ]copy.*adopt/sx, 'but not to a copy whose original has gone on');
$copy->stop;

my $commit_files = commit_files();
$node->safe_psql('restored', q{ALTER FOREIGN TABLE t OPTIONS (ADD freshness '1')});
start_worker($node);
$node->poll_query_until('restored', q{SELECT failing IS NOT NULL OR unpublished_rows = 0 FROM bifang.lag WHERE table_name = 't'});
is($node->safe_psql('restored', q{SELECT alert, failing, problem FROM bifang.lag WHERE table_name = 't'}), '||',
	q{the worker of a restored dump flushes a table that was empty in it, without an alert});
is(commit_files(), $commit_files, q{... outside of the original's directories});
$node->safe_psql('postgres', $garbage);
$commit_files = commit_files();
is($node->safe_psql('restored', 'SELECT sum(i) FROM t'), 5_000_050_000, 'so its rows stay');
my $pointer = q{SELECT metadata_location FROM bifang.tables WHERE table_name = 't'};
$node->safe_psql('restored', 'DELETE FROM t WHERE i = 1');
for my $change (
	q{SELECT bifang.flush('t')}, q{SELECT bifang.commit('t')}, q{SELECT bifang.optimize('t')}, q{SELECT bifang.expire('t', '0s', 1)}, q{VACUUM t},
	map { "BEGIN; $_" } 'ALTER FOREIGN TABLE t ALTER i TYPE text', 'ALTER FOREIGN TABLE t ADD more int', q{SELECT bifang.set_primary_key('t', 'i')},
	q{SELECT bifang.set_property('t', 'a', 'b')}, q{SELECT bifang.set_partitioning('t', 'w')})
{
	unlike(($node->psql('restored', $change))[2], qr/ERROR|WARNING/x, "$change works in the copy");
}
like(($node->psql('restored', qq{UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location WHERE table_name = '$_'}))[2],
	qr/\A\S+[ ]ERROR:.*belongs[ ]to[ ]another.*HINT/sx, "an engine's commit to $_ is refused") for qw(t p);
unlike(($node->psql('restored', q{INSERT INTO p VALUES (1, 1), (1, 2); DELETE FROM p WHERE i = 1; SELECT bifang.drop_table('lake', 'public', 'p')}))[2],
	qr/ERROR|WARNING/x, 'a table with pending deletes can be dropped');
is(commit_files(), $commit_files, q{the original's directories have no new metadata});
like($node->safe_psql('restored', $pointer), qr{/t/_copies/}x, 'the copy has its own');
$node->safe_psql('postgres', $garbage);
is(join(q{}, ($node->psql('restored', 'SELECT sum(i) FROM t'))[ 1, 2 ]), 5_000_049_999, 'and keeps its rows');

# A table that one database has dropped can move to another one.
my $moved = $node->safe_psql('postgres', q{CREATE FOREIGN TABLE moved (i int) SERVER lake; SELECT metadata_location FROM bifang.tables WHERE table_name = 'moved'});
$node->safe_psql('postgres', q{DROP FOREIGN TABLE moved; SELECT bifang.drop_table('lake', 'public', 'moved')});
$node->safe_psql('restored', qq{SELECT bifang.register_table('lake', 'public', 'moved', '$moved'); CREATE FOREIGN TABLE moved (i int) SERVER lake OPTIONS ("table" 'moved'); INSERT INTO moved VALUES (7)});
is(join(q{}, ($node->psql('restored', q{SELECT rows FROM bifang.flush('moved')}))[ 1, 2 ]), 1, 'a table that its first database has dropped is flushed');
$node->safe_psql('postgres', $garbage);
is($node->safe_psql('restored', 'TABLE moved'), 7, 'and that database leaves the new files');

# A managed table can come back, and is purged otherwise, so its directory is not free.
$node->safe_psql('postgres', q{ALTER FOREIGN TABLE t OPTIONS (ADD managed 'true'); DROP FOREIGN TABLE t});
$node->psql('restored', q{SELECT bifang.flush('t')});
$node->safe_psql('postgres', qq{SELECT bifang.undrop_table('lake', 'public', 't'); CREATE FOREIGN TABLE t (w int, i int) SERVER lake OPTIONS ("table" 't'); $garbage});
is(join(q{}, ($node->psql('restored', 'SELECT sum(i) FROM t'))[ 1, 2 ]), 5_000_049_999, 'the copy keeps its rows when the original drops the table and brings it back');
$node->safe_psql('postgres', 'DROP DATABASE restored WITH (FORCE)');

# The load's file is moved aside, as if its transaction had not written it yet.
my $loader = open_session($node);
my %before = map { $_ => 1 } load_files();
said($loader, "BEGIN; $load");
my ($file) = grep { !$before{$_} } load_files();
ok($file && rename($file, "$dir/aside"), 'the owner still loads');
unlike((outcome($node, "SET client_min_messages = debug1; $garbage"))[2], qr/load[.]avro/x, 'garbage removal does not miss the file of a running load');
rename("$dir/aside", $file) or die "$file: $!";
said($loader, 'COMMIT');
$loader->quit;
is($node->safe_psql('postgres', "$garbage SELECT sum(i) FROM t"), 5_000_050_000, 'and leaves its rows');

# Another cluster cannot tell whether the original lives.
my $other = PostgreSQL::Test::Cluster->new('other');
$other->init;
$other->start;
$node->safe_psql('postgres', q{INSERT INTO p VALUES (1, 1); SELECT bifang.flush('p')});
system_or_bail('pg_dump', '-f', "$dir/dump", '-d', $node->connstr('postgres'));
$other->safe_psql('postgres', slurp_file("$dir/dump"));
like(($other->psql('postgres', q{INSERT INTO p VALUES (1, 2); SELECT bifang.flush('p')}))[2], qr/NOTICE:.*directory[ ]of[ ]its[ ]own.*adopt/sx, 'a dump in another cluster is flushed as a copy');
$node->safe_psql('postgres', $garbage);
is(join(q{}, ($other->psql('postgres', 'SELECT sum(i) FROM p'))[ 1, 2 ]), 3, 'and keeps its rows');
$node->stop;

# An engine creates a table under its usual path, where one of a former cluster has left its markers.
$other->safe_psql('postgres', q{CREATE FOREIGN TABLE reused (i int) SERVER lake; INSERT INTO reused VALUES (1)});
system_or_bail('cp', "$dir/lake/public/p/_table", "$dir/lake/public/reused/_table");
$other->safe_psql('postgres', q{UPDATE bifang.iceberg_tables SET table_uuid = NULL WHERE table_name = 'reused'});
is(join(q{}, ($other->psql('postgres', q{SELECT rows FROM bifang.flush('reused')}))[ 1, 2 ]), 1, q{another table's marker, which bifang.adopt() leaves, stops no flush});

# The older commit marker stands for commits that release 0.4 has made here.
my $marker = "$dir/lake/public/e/_bifang/_committed";
unlink $marker or die "$marker: $!";
append_to_file($marker, '00000-older.metadata.json');
is(join(q{}, ($other->psql('postgres', q{INSERT INTO e VALUES (3); SELECT rows FROM bifang.flush('e')}))[ 1, 2 ]), 1, 'a table that has gone on without bifang.adopt() is flushed as before');
is($other->safe_psql('postgres', q{SELECT FROM bifang.adopt(); SELECT rows FROM bifang.flush('t')}), 100_000, 'and the others after that call');
$other->stop;

done_testing();
