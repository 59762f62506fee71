# A table over files or records reads the same rows after an update or a restore, or a WARNING names it.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Earlier qw(make_sources readers readings named_in accept_new_rules $OF_SECOND $OF_THIRD $CONVERTED);
use Lake;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.2', '0.4', '0.6');

my $node = old_node('old_rules', '0.2');
my $dir = make_sources();
my $update = 'ALTER EXTENSION bifang_fdw UPDATE';
my $begin = 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;';

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub said { my ($database, $sql) = @_; return (outcome($node, $sql, connstr => $node->connstr($database)))[2]; }
sub take_dump { my ($database) = @_; return system_or_bail('pg_dump', '-Fc', '-f', "$dir/$database.dump", '-d', $node->connstr($database)); }

# Returns the messages of the database's update and of its dump's restore, by the resulting database.
sub both_ways
{
	my ($database) = @_;

	sql('postgres', "CREATE DATABASE restored_$database");
	return ($database => said($database, $update),
		"restored_$database" => (run_command([ qw(pg_restore -v -j 3 -d), $node->connstr("restored_$database"), "$dir/$database.dump" ]))[1]);
}

sql('postgres', "CREATE DATABASE $_") for qw(direct stepwise titles);
sql($_, $begin . readers($dir, 'second')) for qw(direct stepwise);
is(readings($node, 'direct', 'second'), $OF_SECOND, 'these are the results of 0.2');
take_dump('direct');

# A table of format version 1 with a pending DELETE.
system_or_bail('cp', '-r', "$ENV{BIFANG_TEST_DATA}/odd/migrated", "$dir/first");
append_to_file("$dir/first/metadata/v2.metadata.json", slurp_file("$dir/first/metadata/v1.metadata.json") =~ s/[{]/{"table-uuid": "0a1b2c3d-0000-4000-8000-000000000001", /rx);
sql('postgres', $begin . qq{SELECT bifang.register_table('lake', 'public', 'first', '$dir/first');
	IMPORT FOREIGN SCHEMA public LIMIT TO (first) FROM SERVER lake INTO public;
	DELETE FROM first WHERE id = (SELECT min(id) FROM first)});
my $left = sql('postgres', 'SELECT count(*) FROM first');

switch_to($node, '0.4');
append_to_file("$dir/sales.csv", "Sales report,2026\nregion,amount\nN,5\n");
is(sql('titles', "$begin CREATE FOREIGN TABLE sales (region text, amount int) SERVER lake OPTIONS (format 'csv', location '$dir/sales.csv'); TABLE sales"), 'N|5', '0.4 skips a title');
take_dump('titles');

switch_to($node, '0.6');
sql('stepwise', "$update;" . readers($dir, 'sixth'));
is(readings($node, 'stepwise', 'second'), $OF_SECOND, '0.6 keeps the results of 0.2 by an option');
take_dump('stepwise');

switch_to($node, 'today');
my %told = map { both_ways($_) } qw(direct stepwise);
for my $database (sort keys %told)
{
	is(named_in($told{$database}), 'second.pattern second.records', "$database: the tables that no option can keep are named");
	ok(accept_new_rules($node, $database, 'second.pattern'), "$database: one that would read other files refuses") if $database =~ /restored/x;
	is(readings($node, $database, 'second'), $CONVERTED, "$database: the others read the same rows");
}
is(readings($node, $_, 'sixth'), $OF_THIRD, "$_: later tables do not change") for qw(stepwise restored_stepwise);

%told = both_ways('titles');
for my $database (sort keys %told)
{
	is(named_in($told{$database}), 'public.sales', "$database: a table that may have a title is named");
	is(sql($database, q{ALTER FOREIGN TABLE sales OPTIONS (ADD skip_lines '1'); TABLE sales}), 'N|5', "$database: the hint gives its rows back");
}

like(said('postgres', $update), qr/public.first\ now\ has\ Iceberg\ format\ version\ 2/x, 'the update names the table whose deletes need version 2');
sql('postgres', q{SELECT bifang.commit('first')});
is(sql('postgres', 'SELECT count(*) FROM first'), $left, 'which are published');
$node->stop;
done_testing();
