# A CSV table of 0.4 keeps skipping a title that can be a row, through an update and through a dump, and says so.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.4');

my $node = old_node('titles', '0.4');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $table = "(region text, amount int) SERVER lake OPTIONS (format 'csv', location '$dir/sales.csv')";

sub said { my ($database, $sql) = @_; return join "\n", (outcome($node, $sql, connstr => $node->connstr($database)))[ 1, 2 ]; }

append_to_file("$dir/sales.csv", "Sales report,2026\nregion,amount\nN,5\n");
is($node->safe_psql('postgres', "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE earlier $table; TABLE earlier"), 'N|5', '0.4 skips the title');
system_or_bail('pg_dump', '-Fc', '-f', "$dir/dump", '-d', $node->connstr('postgres'));

switch_to($node, 'today');
$node->safe_psql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
$node->safe_psql('postgres', 'CREATE DATABASE restored');
system_or_bail('pg_restore', '--exit-on-error', '-d', $node->connstr('restored'), "$dir/dump");
for my $database (qw(postgres restored))
{
	like(said($database, 'TABLE earlier'), qr/\AN[|]5\n.*NOTICE:.*left[ ]out[ ]1[ ]line.*line[ ]1:.*title/x, "in $database, the old table still does, with a NOTICE");
	like(said($database, "CREATE FOREIGN TABLE later $table; TABLE later"), qr/ERROR:.*above[ ]the[ ]header/x, '... and a new table asks');
}
done_testing();
