# A consumer of a table in an outside catalog gets the changes of both sides.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'", undef, fsync => 'off');
my $create = q{DROP FOREIGN TABLE t; CREATE FOREIGN TABLE t (i int) SERVER cat OPTIONS (table 'consumed');};
my $flush = q{SELECT FROM bifang.flush('t');};
my $read = q{SELECT string_agg(weight || data::text, ' ' ORDER BY weight, data) FROM bifang.consume(NULL::t, 'c');};

is(ours("$create INSERT INTO t VALUES (1), (2); SELECT FROM bifang.create_consumer('t', 'c'); $read $flush"), '1(1) 1(2)', 'the first read');
theirs("$create INSERT INTO t VALUES (3); $flush");
is(ours("SELECT bifang.await_changes('t', 'c'); $read"), "t\n1(3)", "another database's insert");
ours("INSERT INTO t VALUES (4); DELETE FROM t WHERE i = 3; $flush");
theirs("INSERT INTO t VALUES (5); $flush");
is(ours("$read SELECT count(*) FROM bifang.consumers WHERE alert IS NULL"), "-1(3) 1(4) 1(5)\n1", 'changes of both');

done_testing();
