# A copy of a database shares the original's directories, and the original deletes the files that it does not know.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use RestProgram;

need_rest_program();
my $node = new_lake('copied_database', fsync => 'off', options => "warehouse '@{[ PostgreSQL::Test::Utils::tempdir() ]}'");

$node->safe_psql('postgres', q{CREATE ROLE engine SUPERUSER LOGIN PASSWORD 'secret'; INSERT INTO t (i) VALUES (1); SELECT bifang.flush('t')});
$node->safe_psql('template1', 'CREATE DATABASE copy TEMPLATE postgres');
ask_for_passwords($node);
my $rest = RestProgram->start($node->connstr('copy'));
my $path = '/v1/lake/namespaces/public/tables/t';

sub load { return $rest->request(GET => $path, login => 'engine:secret'); }
sub commit { return $rest->request(POST => $path, login => 'engine:secret', body => '{"requirements": [], "updates": [{"action": "set-properties", "updates": {"a": "b"}}]}'); }

is(load()->{status}, 200, 'a flushed table of the copy is served');
like(commit()->{body}, qr/belongs[ ]to[ ]another[ ]database/x, q{an engine cannot commit to the original's directory});
$node->safe_psql('copy', 'INSERT INTO t (i) VALUES (2)');
like(load()->{body}, qr{/_copies/\w+/metadata/}x, 'a load flushes into a directory of the copy');
isnt(commit()->{status}, 200, 'where no engine commits');
$node->safe_psql('postgres', 'SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()');
is(($node->psql('copy', 'SELECT sum(i) FROM t'))[1], 3, 'so the copy keeps its rows when the original removes garbage');

$node->safe_psql('copy', 'DROP DATABASE postgres; SELECT bifang.adopt()');
is(load()->{status} . ' ' . commit()->{status}, '200 200', 'both work once the original is dropped');
done_testing();
