# Changes that are published as those of their root, and do not tell their partition: in a backlog of several rounds, and with another replica identity.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(usleep);
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query await_following);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my $lake = new_lake('routing', %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);

allow_mirrors($lake);
$lake->restart;
my ($source, $arguments) = source_of($lake, 'remote', %settings);

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $source->safe_psql('postgres', "SET ROLE app; SET search_path = shop; $sql"); }
sub follows { my ($name, $title) = @_; return is(await_following($lake, $source) . sql(contents_query('copy', $name)), app(contents_query('shop', $name)), $title); }

app(q{CREATE TYPE mood AS ENUM ('calm'); CREATE TABLE e (k int, id int, m mood, PRIMARY KEY (k, id)) PARTITION BY LIST (k); CREATE TABLE e1 PARTITION OF e FOR VALUES IN (1);
	CREATE TABLE n (k int, id int) PARTITION BY LIST (k); ALTER TABLE n REPLICA IDENTITY FULL; CREATE TABLE n1 PARTITION OF n (PRIMARY KEY (id)) FOR VALUES IN (1); INSERT INTO n VALUES (1, 1), (1, 2);
	CREATE TABLE of_leaf (k int, id int, code int NOT NULL, PRIMARY KEY (k, id)) PARTITION BY LIST (k); CREATE TABLE of_leaf1 PARTITION OF of_leaf FOR VALUES IN (1);
	CREATE UNIQUE INDEX of_leaf1_code ON of_leaf1 (code); ALTER TABLE of_leaf1 REPLICA IDENTITY USING INDEX of_leaf1_code; INSERT INTO of_leaf VALUES (1, 1, 10);
	CREATE TABLE of_root (LIKE of_leaf INCLUDING ALL) PARTITION BY LIST (k); CREATE TABLE of_root1 PARTITION OF of_root FOR VALUES IN (1);
	CREATE UNIQUE INDEX of_root_code ON of_root (k, code); ALTER TABLE of_root REPLICA IDENTITY USING INDEX of_root_code; INSERT INTO of_root VALUES (1, 1, 10);
	CREATE TABLE whole (k int, id int) PARTITION BY LIST (k); ALTER TABLE whole REPLICA IDENTITY FULL; CREATE TABLE whole1 PARTITION OF whole (PRIMARY KEY (id)) FOR VALUES IN (1);
	CREATE TABLE whole0 PARTITION OF whole (PRIMARY KEY (id)) FOR VALUES IN (NULL); INSERT INTO whole VALUES (1, 1), (NULL, 1);
	CREATE TABLE briefly (k int, id int) PARTITION BY LIST (k); ALTER TABLE briefly REPLICA IDENTITY FULL; CREATE TABLE briefly1 PARTITION OF briefly (PRIMARY KEY (id)) FOR VALUES IN (1);
	ALTER TABLE briefly1 REPLICA IDENTITY FULL; INSERT INTO briefly VALUES (1, 1), (1, 2);
	CREATE TABLE between_rounds (k int, id int, code int NOT NULL, PRIMARY KEY (k, id)) PARTITION BY LIST (k); CREATE TABLE between1 PARTITION OF between_rounds FOR VALUES IN (1); INSERT INTO between_rounds VALUES (1, 1, 10);
	CREATE PUBLICATION p FOR TABLE between_rounds, e, n, briefly, of_leaf, of_root, whole WITH (publish_via_partition_root)});
sql("SELECT bifang.mirror_schema($arguments, 'p')");
await_following($lake, $source);
app('BEGIN; CREATE TABLE n2 PARTITION OF n FOR VALUES IN (2); DELETE FROM n1 WHERE id = 1; COMMIT');
follows('n', 'a DELETE without the partition key counts beside a new partition');
app('BEGIN; CREATE TABLE briefly2 PARTITION OF briefly FOR VALUES IN (2); ALTER TABLE briefly2 REPLICA IDENTITY FULL;
	ALTER TABLE briefly1 REPLICA IDENTITY DEFAULT; DELETE FROM briefly1 WHERE id = 1; ALTER TABLE briefly1 REPLICA IDENTITY FULL; COMMIT');
follows('briefly', 'also if the replica identity lacked the partition key only for a moment');
app('UPDATE of_leaf SET id = 3; UPDATE of_root SET code = 11; DELETE FROM whole WHERE k = 1');
follows($_, "$_: a partition with another identity than its root") for qw(of_leaf of_root whole);
app('BEGIN; CREATE UNIQUE INDEX by_code ON between1 (code); ALTER TABLE between1 REPLICA IDENTITY USING INDEX by_code; UPDATE between_rounds SET id = 3;
	ALTER TABLE between1 REPLICA IDENTITY DEFAULT; DROP INDEX by_code; COMMIT');
follows('between_rounds', 'also if it had that identity only between two rounds');

# The lock delays the first label, so a round ends between the two transactions. On a slow machine it may end elsewhere.
my $follower = sql(q{SELECT pid FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror' ORDER BY backend_start LIMIT 1});
my $lock = open_session($source);

kill 'STOP', $follower;
my $writer = open_session($source);

said($writer, q{SET ROLE app; SET search_path = shop; CREATE TABLE e2 PARTITION OF e FOR VALUES IN (2); SELECT 'calm'::mood});
said($lock, 'BEGIN; LOCK pg_enum');
said($writer, $_) for q{INSERT INTO e VALUES (2, 1, 'calm'), (2, 3, NULL)}, 'INSERT INTO e VALUES (2, 2), (1, 1)', 'DROP TABLE e2';
kill 'CONT', $follower;
usleep(3_000_000);
$_->quit for $lock, $writer;
follows('e', 'a short-lived partition leaves no rows if its changes come in two rounds');
done_testing();
