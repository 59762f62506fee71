# Barriers and thinning in a store, where a job keeps its files back as drafts: with upserts and a private branch, and in format version 3.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $dir = lakes_in_store();
my $node = new_lake('barriers', fsync => 'off', log_statement => 'none');
my $clock = Clock->new($node);
my $rounds = 12;

sub sql { my ($sql) = @_; return $clock->sql($sql); }

sql(q{SET client_min_messages = warning; DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE keyed (id int, v int) SERVER lake
		OPTIONS (thin_age '100', primary_key 'id', on_conflict 'update', partition_by 'bucket(2, id)');
	CREATE FOREIGN TABLE third (id int, v int) SERVER lake OPTIONS (thin_age '100');
	SELECT bifang.set_property('third', 'format-version', '3')});
$clock->start_worker;
for my $i (1 .. $rounds)
{
	sql("INSERT INTO keyed VALUES ($i, 0), (0, $i), ($i, 1); INSERT INTO third VALUES ($i, 0); UPDATE third SET v = $i WHERE id = 1");
	$clock->pass_time(70);
}
is(sql('SELECT count(*), sum(v), (SELECT sum(v) FROM third) FROM keyed'), '13|24|12', 'the tables have their rows');
for my $table (qw(keyed third))
{
	is(sql(qq{SELECT bool_and(summary ? 'bifang.barrier' AND summary->>'added-records' = '0') FROM bifang.snapshots('$table')
		WHERE operation = 'overwrite' AND summary ? 'bifang.writer'}), 't', "in $table, thinning has reached a barrier, and nothing else is an overwrite");
}
is(sql(q{SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL; SELECT * FROM bifang.check() WHERE severity <> 'notice'}), q{}, 'no job has failed');
cmp_ok(scalar(() = glob "$dir/lake/barriers/public/keyed/_bifang/*.branch.json"), '<', 2 * $rounds, 'the drafts of the private branch are not written');
$clock->finish;
done_testing();
