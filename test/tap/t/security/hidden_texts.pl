# Error texts, bad records and paths are for their owners, and a new role gets nothing by a dropped role's name.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds sql fed send_to);
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my ($node) = start_feeds('hidden_texts', options => "warehouse '$dir/lake'", 'bifang.worker_naptime' => 1, 'bifang.worker_ingest_age' => 1);

sub as { my ($role, $sql) = @_; my $said = sql("SET ROLE $role; $sql"); sql('RESET ROLE'); return $said; }

sql(q{CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE reader; CREATE ROLE monitor IN ROLE pg_monitor;
	GRANT USAGE ON FOREIGN SERVER lake TO ann, bob; GRANT USAGE ON FOREIGN SERVER k TO ann; GRANT CREATE ON SCHEMA public TO ann, bob});

# ---- the errors of jobs

fed('source', 1, 'id int', undef, q{, value 'json'});
fed('f', 1, 'id int', undef, q{, value 'json', bad_records 'skip'});
sql('DROP FOREIGN TABLE source_topic; ALTER TABLE f OWNER TO ann; ALTER TABLE f_topic OWNER TO ann');
as(ann => q{CREATE TABLE keys (id int, k text); INSERT INTO keys VALUES (1, 'SECRETKEY'); CREATE FOREIGN TABLE o (id int, k int) SERVER lake;
	CREATE FOREIGN TABLE ot (id int) SERVER k OPTIONS (topic 'source', value 'json'); GRANT SELECT ON o, f TO reader;
	SELECT bifang.create_feed('ot', 'INSERT INTO o SELECT id, k::int FROM ot JOIN keys USING (id)')});
send_to('source', [ undef, '{"id": 1}' ]);
send_to('f', [ undef, '{"id": "SECRETKEY"}' ]);
start_worker($node);
$node->poll_query_until('postgres', q{SELECT EXISTS (SELECT FROM bifang.jobs WHERE error ~ 'SECRETKEY') AND EXISTS (SELECT FROM bifang.lag WHERE failing ~ 'SECRETKEY')
	AND EXISTS (TABLE bifang.bad_records) AND EXISTS (TABLE bifang.leases)}) or die "the feeds do not run\n";
stop_worker($node);
sql(q{INSERT INTO bifang.warning SELECT table_id, 'SECRETKEY', NULL, now() FROM bifang.tables WHERE table_name = 'o'});
for my $shown (q{string_agg(DISTINCT error, '') FROM bifang.jobs}, q{failing FROM bifang.lag}, q{warnings FROM bifang.lag})
{
	like(as(ann => "SELECT $shown WHERE table_name = 'o'"), qr/SECRETKEY/x, "the owner sees $shown");
	like(as($_ => "SELECT $shown WHERE table_name = 'o'"), qr/\A(?:ingest:[ ])?[(]hidden[)]\z/x, "$_ does not") for qw(reader monitor);
}
is(as(monitor => 'SELECT DISTINCT warehouse FROM bifang.leases') . sql('SELECT DISTINCT warehouse FROM bifang.leases'), "(hidden)$dir/lake", 'a monitor sees no path of a lease');

# ---- bad records

my $records = 'SELECT count(*) FROM bifang.bad_records';
as(bob => $_) for q{CREATE FOREIGN TABLE x () SERVER lake OPTIONS (namespace 'public', "table" 'f')}, 'CREATE TABLE kid () INHERITS (x)', q{SELECT bifang.forget_bad_records('x')};
is(as(bob => $records) . as(reader => $records) . as(ann => $records), '001', 'only the owner sees bad records, or deletes them');
sql('ALTER TABLE f OWNER TO bob');
as(bob => 'CREATE TABLE child () INHERITS (f)');
is(as(bob => $records), 0, 'and has to own the feed too');
sql('DROP TABLE child; ALTER TABLE f OWNER TO ann');

# ---- paths in properties

for my $key (map { "write.$_.path" } qw(data metadata object-storage folder-storage))
{
	like(as(ann => "SELECT bifang.set_property('o', '$key', '$dir/lake/public/t')"), qr/^42501/x, "an owner cannot set $key");
}

# ---- the names of roles

sql('CREATE ROLE job; GRANT SELECT ON t TO PUBLIC');
as(job => q{SELECT bifang.create_consumer('t', 'c')});
my $consume = q{SELECT count(*) FROM bifang.consume(NULL::t, 'c')};
sql('ALTER ROLE job RENAME TO renamed; CREATE ROLE job; ALTER ROLE ann RENAME TO anna; CREATE ROLE ann SUPERUSER');
is(as(renamed => $consume) . sql('SELECT owner FROM bifang.consumers'), '0renamed', 'a renamed role keeps its consumer');
like(as(job => $consume), qr/^42501/x, 'and the next role of its name gets none');
is(sql(q{SELECT author FROM bifang.feeds WHERE feed = 'ot'::regclass}), 'anna', 'a renamed role keeps its feed');

# Another database knows nothing of this one's consumers and feeds.
sql('ALTER TABLE o OWNER TO bob; ALTER TABLE ot OWNER TO bob; DROP TABLE keys; DROP FOREIGN TABLE f CASCADE; REVOKE ALL ON SCHEMA public FROM anna; REVOKE ALL ON FOREIGN SERVER lake, k FROM anna');
$node->safe_psql('template1', 'DROP ROLE renamed, anna; CREATE ROLE renamed; CREATE ROLE anna IN ROLE bob');
like(as(renamed => $consume), qr/^42501/x, "a new role does not get a dropped role's consumer");
like(sql(q{SELECT bifang.ingest('o')}), qr/has\ lost\ its\ author/x, 'nor its feed');

done_testing();
