# The worker's compaction spares another engine's statement, also on tables with a primary key or without thinning.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;
use RestProgram;

need_rest_program();
my $node = new_lake('compaction_hold', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');
$node->safe_psql('postgres', q{CREATE ROLE engine LOGIN PASSWORD 'secret' SUPERUSER; CREATE DATABASE other});
ask_for_passwords($node);
my $clock = Clock->new($node);
my $rest = RestProgram->start($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub compactions { my ($table) = @_; return sql("SELECT count(*) FROM bifang.jobs WHERE table_name = '$table' AND kind = 'compact'"); }

sql(q{DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE keyed (id int NOT NULL, v int) SERVER lake OPTIONS (primary_key 'id');
	CREATE FOREIGN TABLE unthinned (id int, v int) SERVER lake;
	SELECT bifang.set_property('unthinned', 'gc.enabled', 'false')});
sql("INSERT INTO $_ SELECT i, 0 FROM generate_series(1, 100) i; SELECT FROM bifang.flush('$_')") for qw(keyed unthinned);

sql('UPDATE unthinned SET v = 1 WHERE id <= 40');
is($rest->request(GET => '/v1/lake/namespaces/public/tables/unthinned', login => 'engine:secret')->{status}, 200, 'an engine loads a table');

# The second database is another engine.
my ($url, $token, $warehouse) = ($rest->url, $rest->token('engine:secret'), PostgreSQL::Test::Utils::tempdir());
$node->safe_psql('other', qq{CREATE EXTENSION bifang_fdw;
	CREATE SERVER served FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '$url', catalog_warehouse 'lake', warehouse '$warehouse');
	CREATE USER MAPPING FOR CURRENT_USER SERVER served OPTIONS (catalog_token '$token');
	CREATE FOREIGN TABLE keyed (id int NOT NULL, v int) SERVER served OPTIONS (namespace 'public', "table" 'keyed');
	INSERT INTO keyed VALUES (1000, 1); DELETE FROM keyed WHERE id <= 40; SELECT FROM bifang.flush('keyed')});

$clock->start_worker;
$clock->pass_time($_) for 11, 11, 500;
is(compactions('unthinned'), 0, 'the flush for a load holds compaction back without thinning too');
is(compactions('keyed'), 0, "indexing the keys of an engine's file brings no compaction");
$clock->pass_time($_) for 1800, 11;
is(compactions($_), 1, "table $_ is compacted later") for qw(keyed unthinned);

$rest->stop;
$clock->finish;
done_testing();
