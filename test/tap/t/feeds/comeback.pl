# A fed table that leaves the catalog and comes back goes on at its offsets.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds sql send_to);
use Peer;

my ($node, $session) = start_feeds('comeback');
my $servers = sql(q{SELECT string_agg(format('CREATE SERVER %I FOREIGN DATA WRAPPER bifang_fdw%s;', srvname, (SELECT ' OPTIONS (' ||
	string_agg(format('%I %L', option_name, option_value), ', ') || ')' FROM pg_options_to_table(srvoptions))), ' ') FROM pg_foreign_server});
my $topics = q{CREATE FOREIGN TABLE IF NOT EXISTS a_raw (partition int, "timestamp" timestamptz, key bytea, value bytea) SERVER k OPTIONS (topic 'a');
	CREATE FOREIGN TABLE a_topic () INHERITS (a) SERVER k OPTIONS (topic 'a', value 'json', feeds_parent 'true');};
my $recover = "CREATE EXTENSION bifang_fdw; $servers SELECT FROM bifang.recover('lake');";
my $import = q{SELECT FROM bifang.adopt(); IMPORT FOREIGN SCHEMA public LIMIT TO (a) FROM SERVER lake INTO public;
	ALTER FOREIGN TABLE a OPTIONS (ADD log_storage 'files');};
my $ids = q{SELECT array_agg(id ORDER BY id) FROM a};

sub ingest { my ($id) = @_; return send_to('a', [ undef, qq({"id": $id}) ]) . sql(q{SELECT FROM bifang.ingest('a')}); }

peer('create a 1');
sql("CREATE TABLE a (id int) USING bifang WITH (log_storage = 'files'); $topics");
ingest(1);
is(sql("DROP TABLE a CASCADE; SELECT FROM bifang.undrop_table('lake', 'public', 'a'); $import $topics $ids"), '{1}', 'after DROP TABLE');
ingest(2);

sql(q{SELECT bifang.create_consumer('a', 'c', false)});
send_to('a', [ undef, '{"id": 0}' ]);
for my $schema (qw(public apps))
{
	sql('CREATE SCHEMA apps; ALTER TABLE a SET SCHEMA apps') if $schema eq 'apps';
	$node->safe_psql('postgres', "CREATE DATABASE $schema");
	$node->psql($schema, (run_command([ 'pg_dump', $node->connstr('postgres') ]))[0]);
	is($node->safe_psql($schema, "SELECT array_agg(id ORDER BY id) FROM $schema.a; SELECT count(*) FROM ONLY $schema.a"), "{0,1,2}\n2",
		"a dump of schema $schema has each record once");
	is($node->safe_psql($schema, "ALTER FOREIGN TABLE a_topic OPTIONS (DROP feed_paused); SELECT bifang.ingest('$schema.a');
		SELECT data FROM bifang.consume(NULL::$schema.a, 'c')"), "1\n(0)", '... and its feed and its consumer go on');
}
sql('ALTER TABLE apps.a SET SCHEMA public; DROP DATABASE apps; DROP DATABASE public');
sql('DROP EXTENSION bifang_fdw CASCADE');
unlike(($node->psql('postgres', $recover))[2], qr/WARNING/, 'DROP EXTENSION leaves the offsets');
is(sql("$import $topics $ids"), '{0,1,2}', 'so that no record comes twice');

sql(q{SELECT bifang.ingest('a')});
ingest(3);
sql(q{SELECT FROM bifang.flush('a')});
ingest(4);
sql(q{SELECT FROM bifang.settle('a'); ALTER EVENT TRIGGER bifang_on_drop_extension DISABLE; DROP EXTENSION bifang_fdw CASCADE});
$node->safe_psql('postgres', "$recover $import $topics");
like(sql($_), qr/^55000: .*newer than its offsets/, "a lost catalog leaves those of the last flush: $_") for $ids, q{SELECT bifang.ingest('a')};
is(sql("BEGIN; SELECT FROM bifang.seek_feed('a_topic', at => 'infinity'); $ids; ROLLBACK"), '{0,1,2,3,4}', 'until the later records are skipped');
is(sql("DELETE FROM ONLY a WHERE id = 4; SELECT bifang.acknowledge('a'); SELECT bifang.ingest('a'); $ids"), "1\n1\n{0,1,2,3,4}", 'or their rows are deleted');

$session->quit;
$node->stop;
done_testing();
