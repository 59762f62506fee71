# The update fixes the time of each foreign table with the option as_of_timestamp, and names those that may read other rows.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.6');

my $node = old_node('times', '0.6');
my $dir = PostgreSQL::Test::Utils::tempdir();

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; SET TimeZone = 'UTC'; $sql"); }
sub earlier { my ($name, $option, $value) = @_; return sql(qq{CREATE FOREIGN TABLE $name () SERVER lake OPTIONS ("table" 't', $option '$value')}); }

sql("CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake')");
sql(q{CREATE FOREIGN TABLE t (id int) SERVER lake OPTIONS (time_travel 'off'); INSERT INTO t VALUES (1); SELECT bifang.flush('t')});
earlier('zoned', as_of_timestamp => sql('SELECT now()'));
earlier('zoneless', as_of_timestamp => sql('SELECT localtimestamp'));
sql(q{INSERT INTO t VALUES (2); SELECT bifang.commit('t')});
earlier('unflushed', as_of_timestamp => sql('SELECT now()'));
sql(q{UPDATE t SET id = 3 WHERE id = 1; SELECT bifang.flush('t')});
earlier('half', as_of_snapshot => sql(q{SELECT snapshot_id FROM bifang.snapshots('t') WHERE operation = 'delete' AND summary ? 'bifang.writer'}));
earlier('future', as_of_timestamp => 'infinity');
sql(q{CREATE TABLE p (id int) PARTITION BY LIST (id); CREATE FOREIGN TABLE p1 PARTITION OF p FOR VALUES IN (1) SERVER lake;
	CREATE FOREIGN TABLE p2 PARTITION OF p FOR VALUES IN (2) SERVER lake; INSERT INTO p VALUES (1), (2); SELECT bifang.flush('p')});
my $attached = sql('SELECT now()');
sql('ALTER TABLE p DETACH PARTITION p2');

switch_to($node, 'today');
like((outcome($node, "SET bifang.as_of_timestamp = '$attached'; TABLE p"))[2], qr/cannot\ read\ an\ earlier\ state/x, 'a parent does not travel before the update');
my $said = (outcome($node, q{SET TimeZone = 'UTC'; ALTER EXTENSION bifang_fdw UPDATE}))[2];
is(join(q{ }, $said =~ /WARNING:\ +foreign\ table\ public[.](\w+)\ (?:now\ shows|no\ longer|cannot\ be\ read)/gx), 'zoneless unflushed half future', 'the update names them');
sql(q{INSERT INTO t VALUES (4); SELECT bifang.flush('t')});
is(sql("SET TimeZone = '$_'; TABLE zoned; TABLE zoneless; SELECT sum(id) FROM future"), "1\n1\n5", "their rows are fixed in $_") for qw(Asia/Tokyo America/New_York);
like((outcome($node, "SET bifang.as_of_timestamp = '$attached'; TABLE p"))[2], qr/cannot\ read\ an\ earlier\ state/x, 'a parent does not travel behind the update');
done_testing();
