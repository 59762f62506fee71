# Whatever rewrites a row keeps the values that another engine has put into a new column, or is refused.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'");
my $flush = q{SELECT bifang.flush('k');};
my $rows = q{SELECT string_agg(concat(id, v, w), ' ' ORDER BY id) FROM k};
my $lacks = qr/lacks column "w" of the lake table, whose values would be lost/;

ours(q{CREATE FOREIGN TABLE k (id int, v text) SERVER cat OPTIONS (primary_key 'id', on_conflict 'update');
	INSERT INTO k VALUES (1, 'a'), (2, 'b'), (3, 'c');} . $flush);
theirs(q{CREATE FOREIGN TABLE k () SERVER cat; ALTER FOREIGN TABLE k ADD w int; UPDATE k SET w = id * 10 WHERE id < 3;} . $flush);

for my $when ('before', 'after')
{
	like(said(q{UPDATE k SET v = 'u' WHERE id = 1}), $lacks, "UPDATE is refused $when the mirror has the column");
	like(said($_), $lacks, "... and so is \"${\ s/\n.*//sr }\"") for q{INSERT INTO k VALUES (2, 'u')}, "COPY k FROM STDIN;\n2\tu\n\\.";
	is(said(qq{INSERT INTO k VALUES (3, '$when'), (4, 'new'); INSERT INTO k VALUES (4, '$when')}), '', '... but not an upsert that erases nothing');
	ours($flush);
}
ours(q{SELECT bifang.optimize('k', rewrite => 'all')});
is(theirs($rows), '1a10 2b20 3after 4after', 'the values outlast all this, and a compaction');
ours(q{ALTER FOREIGN TABLE k ADD w int; UPDATE k SET v = 'u' WHERE id = 1;} . $flush);
is(theirs($rows), '1u10 2b20 3after 4after', '... and an UPDATE that knows the column');

theirs(q{ALTER FOREIGN TABLE k ADD x int; UPDATE k SET x = 7;} . $flush);
ours(q{SELECT bifang.optimize('k', rewrite => 'all')});
is(theirs('SELECT sum(x) FROM k'), 28, 'a compaction keeps a column that the mirror had not seen');

ours(q{CREATE TYPE pair AS (a int); CREATE FOREIGN TABLE n (id int, p pair) SERVER cat; INSERT INTO n VALUES (1, ROW(1)); SELECT bifang.flush('n')});
my $schema = $peer->metadata('n')->{schemas}[-1];
push @{ $schema->{fields}[1]{type}{fields} }, { id => 9, name => 'b', type => 'int', required => \0 };
$peer->update('n', { action => 'add-schema', schema => { %$schema, 'schema-id' => 5 }, 'last-column-id' => 9 }, { action => 'set-current-schema', 'schema-id' => -1 });
like(said('UPDATE n SET id = 2'), qr/Column "p" lacks members/, 'a new member of a struct counts too');
is(said('DELETE FROM n'), '', '... but not for DELETE');

done_testing();
