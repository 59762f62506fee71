# The server option file_mode gives other users the tables' files, and nothing else.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

rows_in_files();

my $root = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('file_mode', options => "warehouse '$root/lake', live_dir '$root/live', file_mode '0660'");

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# The modes of the directories and of the files below a directory.
sub modes
{
	my ($dir) = @_;
	my %modes;

	find(sub { $modes{ sprintf '%s %o', -d _ ? 'directory' : 'file', (lstat)[2] & oct 7777 } = 1 if lstat && !-l _ }, $dir);
	return join ', ', sort keys %modes;
}

sub work
{
	my ($table) = @_;

	sql(qq{INSERT INTO $table (i) SELECT generate_series(1, 100); SELECT bifang.flush('$table');
		INSERT INTO $table (i) VALUES (200), (201); DELETE FROM $table WHERE i IN (7, 200);
		SELECT bifang.commit('$table'), bifang.roll('$table'), bifang.offload('$table'); INSERT INTO $table (i) VALUES (300)});
	return;
}

work($_) for qw(t p);
is(modes("$root/lake"), 'directory 770, file 660', 'the warehouse has the mode');
is(modes("$root/live"), 'directory 700, file 600', 'live ledgers stay private');

mkdir "$root/other" or die "$root/other: $!\n";
chmod oct 2750, "$root/other";
sql("CREATE SERVER other FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$root/other'); CREATE FOREIGN TABLE o (i int) SERVER other");
sql(q{INSERT INTO t (i) VALUES (1); INSERT INTO o VALUES (1); SELECT bifang.flush('t'), bifang.flush('o')});
is(modes("$root/other/public"), 'directory 2700, file 600', 'a server without the option keeps its files private');

my $secret = $node->data_dir . '/PG_VERSION';
symlink $secret, "$root/other/public/o/data/link" or die "symlink: $!\n";
sql(q{ALTER SERVER other OPTIONS (ADD file_mode '640')});
is(modes("$root/other"), 'directory 2750, file 640', 'ALTER SERVER changes existing files, and keeps the setgid bit');
is((stat $secret)[2] & oct 777, oct 600, 'it follows no link');
work('o');
is(modes("$root/other"), 'directory 2750, file 640', 'new files follow');
is(modes("$root/lake"), 'directory 770, file 660', 'the first server keeps its mode');

sql(qq{CREATE SERVER late FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$root/late'); CREATE FOREIGN TABLE l (i int) SERVER late;
	ALTER SERVER late OPTIONS (ADD file_mode '640')});
is((stat "$root/late")[2] & oct 777, oct 710, 'the group can enter a warehouse that the extension made');

sql(q{CREATE FOREIGN TABLE unwritten (i int) SERVER lake; SELECT bifang.rest_request('lake', 'loadTable', '{"namespace": ["public"], "table": "unwritten"}')});
is((stat "$root/lake/public/unwritten/data")[2] & oct 777, oct 770, 'an engine that may write finds a directory for its data files');

for my $mode (qw(0440 0750 rw 0620 06400 -640 0))
{
	like((outcome($node, "ALTER SERVER other OPTIONS (SET file_mode '$mode')"))[2], qr/invalid\ value.*HINT/sx, "mode $mode is refused");
}
for my $warehouse (q{}, "warehouse '" . $node->data_dir . "/mine',")
{
	like((outcome($node, "CREATE SERVER inside FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($warehouse file_mode '0640')"))[2],
		qr/outside\ of\ the\ data\ directory/x, 'the data directory is not shared');
}
$node->stop;
done_testing();
