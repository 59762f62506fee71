# Another engine removes the files that no manifest lists, whatever their names. Tables go on, and those of release 0.4 can be repaired.
use strict;
use warnings;
use File::Basename qw(basename);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Orphans qw(visible_refs remove_orphans);

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('orphans', options => "warehouse '$dir'", fsync => 'off', client_min_messages => 'warning');

sub sql { my ($sql) = @_; return join q{}, (outcome($node, $sql))[ 1, 2 ]; }
sub rows { my ($table) = @_; return sql("SELECT string_agg(id || ':' || v, ' ' ORDER BY id) FROM $table"); }
sub own_files { my ($table, $name) = @_; return glob "$dir/public/$table/{data,metadata,_bifang}/$name"; }
sub goes_on { my ($table) = @_; return sql("INSERT INTO $table VALUES (4, 0), (4, 1); SELECT FROM bifang.flush('$table'); SELECT * FROM bifang.check('$table') WHERE severity = 'error'") . rows($table); }

# One ledger has a deleted row that is flushed, one that is only committed, and rows in the log.
sub create
{
	my ($table, $options) = (@_, q{});

	return sql(qq{CREATE FOREIGN TABLE $table (id int, v int) SERVER lake $options;
		INSERT INTO $table VALUES (1, 0), (2, 0); UPDATE $table SET v = 1 WHERE id = 1; SELECT FROM bifang.flush('$table');
		INSERT INTO $table VALUES (3, 0), (9, 9); DELETE FROM $table WHERE id = 9; SELECT FROM bifang.commit('$table')});
}

my ($kept, $more) = ('1:1 2:0 3:0', ' 4:0 4:1');

create('swept');
sql('CREATE FOREIGN TABLE loaded (id int) SERVER lake; INSERT INTO loaded SELECT generate_series(1, 100000)');
is(join(q{ }, glob "$dir/public/{swept,loaded}/{data,metadata}/_*"), q{}, 'no file of our own lies in data or metadata');
remove_orphans($node, $_) for qw(swept loaded);
is(rows('swept') . goes_on('swept'), "$kept$kept$more", 'a table loses nothing when data and metadata are cleaned');
is(sql(q{SELECT FROM bifang.flush('loaded'); SELECT count(*), sum(id) FROM loaded}), '100000|5000050000', 'nor does a load');
sql(q{SELECT FROM bifang.optimize('loaded', rewrite => 'all'); SELECT FROM bifang.roll('swept'); SET bifang.garbage_grace = 0;}
	  . q{SELECT FROM unnest('{swept,loaded}'::regclass[]) t, bifang.expire(t, '0', 1); SELECT FROM bifang.remove_garbage();} x 4);
is(join(q{ }, map { scalar(() = own_files(@$_)) } [ loaded => '_bifang-*' ], [ swept => '_deleted-*' ], [ swept => '*.branch.json' ]), '0 0 1', 'our own garbage removal finds these files');

create('former');
rename($_, "$dir/public/former/metadata/" . basename($_)) for glob "$dir/public/former/_bifang/{_deleted-*,*.branch.json}";
$node->restart;
is(rows('former') . sql(q{SELECT * FROM bifang.check('former') WHERE severity <> 'notice'}) . goes_on('former'), "$kept$kept$more", 'files are found where release 0.4 has put them');

system_or_bail('cp', '-r', "$ENV{BIFANG_TEST_DATA}/shop/orders", "$dir/theirs");
sql(qq{SELECT FROM bifang.register_table('lake', 'public', 'theirs', '$dir/theirs'); IMPORT FOREIGN SCHEMA public LIMIT TO (theirs) FROM SERVER lake INTO public;
	INSERT INTO theirs SELECT * FROM theirs LIMIT 1});
is(sql(q{SELECT rows FROM bifang.commit('theirs')}) . visible_refs($node, 'theirs'), '1main', "another engine's table stays plain when we write to it");

my %loses = (all_files => '_*', manifests => '_*.avro', truncated => '_deleted-*', forgotten => '_deleted-*');
for my $table (keys %loses)
{
	create($table);
	unlink own_files($table, $loses{$table});
}
$node->restart;
like(rows('all_files'), qr/_deleted-.*HINT:.*bifang[.]repair/sx, 'lost deletes are an error that names the way out');
is(sql("SELECT FROM bifang.repair('$_')") . rows($_) . goes_on($_), "$kept$kept$more", "repair restores table $_") for qw(all_files manifests);
is(sql('TRUNCATE truncated') . rows('truncated') . goes_on('truncated'), '4:0 4:1', 'TRUNCATE needs no vector');
like(sql(q{DELETE FROM bifang.change WHERE table_id = (SELECT table_id FROM bifang.tables WHERE table_name = 'forgotten'); SELECT FROM bifang.repair('forgotten')}),
	qr/WARNING:.*not[ ]known[ ]any[ ]more:[ ]2/x, 'repair warns of deletes that the catalog has forgotten');
is(goes_on('forgotten'), "$kept$more 9:9", 'of which the flushed one stays deleted');

sql(q{SET bifang.garbage_grace = 0; SELECT FROM bifang.drop_table('lake', 'public', 'former', purge => true);} . 'SELECT FROM bifang.remove_garbage();' x 2);
ok(!-e "$dir/public/former", 'a purge leaves nothing');

done_testing();
