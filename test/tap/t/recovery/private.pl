# A table whose logical files are private comes back whole after a crash, and after its catalog is dropped.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('private');

sub sql { my ($query) = @_; return $node->safe_psql('postgres', $query); }

my $state = q{SELECT string_agg(i::text, ' ' ORDER BY i), (SELECT sum(rows) FROM bifang.files('hidden') WHERE format = 'log') FROM hidden};
sql(q{CREATE FOREIGN TABLE hidden (i int) SERVER lake OPTIONS (log_storage 'files');
	INSERT INTO hidden VALUES (1), (2); SELECT bifang.commit('hidden'), bifang.optimize('hidden');
	INSERT INTO hidden VALUES (3), (4); DELETE FROM hidden WHERE i IN (1, 3); SELECT bifang.commit('hidden');
	INSERT INTO hidden VALUES (5)});
is(sql($state), '2 4 5|2', 'rows in Parquet, in a logical file and in the log');

$node->stop('immediate');
$node->start;
is(sql($state), '2 4 5|2', 'after a crash');

sql(q{DROP EXTENSION bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	SELECT bifang.recover('lake'); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public; SELECT bifang.adopt()});
is(sql($state), '2 4 5|2', 'after recovery');
sql(q{SELECT bifang.commit('hidden')});
is( sql(q{SELECT jsonb_object_keys(pg_read_file(replace(metadata_location, 'file://', ''))::jsonb->'refs')
		FROM bifang.iceberg_tables WHERE table_name = 'hidden'}),
	'main', 'the branch stays private without the option');
is(sql(q{SELECT count(*) FROM bifang.check('hidden')}), '0', 'check finds nothing');

done_testing();
