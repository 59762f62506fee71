# An outside catalog decides by the user mapping who reads its tables, and one foreign table writes each of them here.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }'", "catalog_token 'fixed'");
sub as_role { my ($role, $sql) = @_; return join q{}, ($node->psql('postgres', "\\set VERBOSITY sqlstate\nSET ROLE $role; $sql"))[ 1, 2 ]; }
sub name_for { my ($name, $table) = @_; return "CREATE FOREIGN TABLE $name (id int) SERVER cat OPTIONS (namespace 'public', table '$table');"; }
my $unchecked = 'SET bifang.create_on_ddl = off;';

ours(q{CREATE ROLE known; CREATE ROLE unknown; GRANT USAGE ON FOREIGN SERVER cat TO known, unknown; GRANT CREATE ON SCHEMA public TO known, unknown;
	CREATE USER MAPPING FOR known SERVER cat OPTIONS (catalog_token 'fixed'); CREATE USER MAPPING FOR unknown SERVER cat OPTIONS (catalog_token 'wrong');
	CREATE FOREIGN TABLE k (id int) SERVER cat OPTIONS (primary_key 'id'); INSERT INTO k VALUES (1)});
$peer->modes('oauth');

is(as_role('known', name_for('accepted', 'k') . 'TABLE accepted'), 1, 'a role that the catalog accepts reads the rows of the log');
like(as_role('known', 'INSERT INTO accepted VALUES (1)'), qr/\A[^\n]*ERROR:\ \ 55000/x, '... but its table does not write');
like(as_role('unknown', name_for('refused', 'k')), qr/\A[^\n]*ERROR/x, 'a role that it refuses gets no table');
like(as_role('unknown', $unchecked . name_for('refused', 'k') . 'TABLE refused'), qr/\Apsql[^\n]*ERROR/x, '... and reads nothing through an unchecked one');
like(as_role('unknown', q{SELECT * FROM bifang.serve_manifest('cat', 'public', 'k')}), qr/ERROR:\ \ 42501/x, '... and is not served');

ours('DROP FOREIGN TABLE k');
like(as_role('unknown', $unchecked . name_for('heir', 'k') . 'INSERT INTO heir VALUES (2)'), qr/ERROR:\ \ 55000/x, '... and does not become the writer of a table without one');

like(as_role('postgres', 'BEGIN; CREATE FOREIGN TABLE fresh (id int) SERVER cat; INSERT INTO fresh VALUES (1); SET ROLE known;' . $unchecked . name_for('early', 'fresh') . 'TABLE early'),
	qr/\Apsql[^\n]*ERROR:\ \ 42501/x, "a table that the catalog does not have yet is its owner's alone");

done_testing();
