# An alert lasts while its job is tried again, and that of a single mirror ends with an ingest by hand.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my $node = new_lake('retries', fsync => 'off', 'bifang.worker_naptime' => 1);

allow_mirrors($node);
$node->restart;

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }
sub becomes { my ($query, $what) = @_; return ok($node->poll_query_until('postgres', $query), $what) || diag(sql('TABLE bifang.work')); }

# The trigger's error quotes what the view said during that run. The mirror's failure has a pause of an hour.
sql(q{CREATE FOREIGN TABLE r (ts timestamptz) SERVER lake OPTIONS (retention '1 day', retention_column 'ts'); INSERT INTO r VALUES (now() - interval '10 days'); SELECT bifang.flush('r');
	CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS
		$$BEGIN RAISE 'saw %', (SELECT concat_ws(' ', alert, left(failing, 14)) FROM bifang.lag WHERE table_name = 'r'); END$$;
	CREATE TRIGGER refuse BEFORE DELETE ON r EXECUTE FUNCTION refuse(); CREATE TABLE s (id int PRIMARY KEY)});
sql(q{SELECT bifang.create_mirror('s', 'm', 'lake');
	INSERT INTO bifang.work SELECT table_id, 'ingest', now(), now(), 20, now() + '1h', 'refused' FROM bifang.tables WHERE table_name = 'm';
	ALTER SYSTEM SET bifang.worker = on; SELECT pg_reload_conf()});
becomes(q{SELECT failing ~ 'saw stopped retention: saw' FROM bifang.lag WHERE table_name = 'r'}, 'a job that runs again keeps its alert and the reason');
is(sql(q{SELECT failing FROM bifang.lag WHERE table_name = 'm'}), 'ingest: refused', 'a mirror keeps its failure');
sql(q{INSERT INTO s VALUES (1); SELECT bifang.ingest('m'); INSERT INTO s VALUES (2)});
becomes(q{SELECT alert IS NULL AND (SELECT count(*) FROM m) = 2 FROM bifang.lag WHERE table_name = 'm'}, '... until an ingest by hand, after which the worker goes on');

sql(q{ALTER SYSTEM SET bifang.worker = off; SELECT pg_reload_conf()});
my $running = q{BEGIN; DELETE FROM bifang.work; INSERT INTO bifang.work SELECT table_id, 'retention', now(), NULL, %d, now(), 'it did not end' FROM bifang.tables WHERE table_name = 'r';
	SELECT failing FROM bifang.lag WHERE table_name = 'r'};
$node->restart;
is(sql(sprintf $running, 2), q{}, 'a job that one restart has cut off is not failing while it runs again');
is(sql(sprintf $running, 3), 'retention: it did not end', 'but one that never ends is');
$node->stop;
done_testing();
