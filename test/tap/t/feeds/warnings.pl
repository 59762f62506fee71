# The warnings of an ingest show in bifang.lag, also those of the worker.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to);

my ($node, $session) = start_feeds('ingest_warnings', 'bifang.worker_naptime' => 1, 'bifang.worker_ingest_age' => 1, log_min_messages => 'error');

sub shown { my ($name) = @_; return sql("SELECT warnings FROM bifang.lag WHERE table_name = '$name'"); }

sub ingested
{
	my ($name, @records) = @_;

	send_to($name, @records);
	return $node->poll_query_until('postgres', "SELECT count(*) = 0 FROM ${name}_topic") || die "$name is not ingested\n";
}

fed('times', 1, 'at timestamptz', undef, q{, value 'json', bad_records 'skip'});
fed('avro', 1, 'i int', undef, q{, value 'avro', value_framing 'confluent', value_schema '{"type": "record", "name": "r", "fields": [{"name": "i", "type": "int"}]}'});
fed('keyed', 1, 'id int', 'id', q{, value 'json', bad_records 'skip'});
start_worker($node);

ingested('times', [ undef, '{"at": 1700000000000}' ]);
is(shown('times'), q{}, 'good records give no warning');
ingested('times', [ undef, '{"at": 1700000000000, "more": 1}' ]);
ingested('times', [ undef, '{"at": 1700000000000}' ]);
like(shown('times'), qr/^records .* no column reads: "more".*"ignored_members"/, 'a new member, with its hint, also after the next ingest');
ingested('times', ([ undef, 'bad' ], [ undef, '{"at": 1700000000000, "more": 1}' ]) x $_) for 2, 3;
is(join(q{ }, sort(shown('times') =~ /(no column reads|(?<=\d )bad records)/g)), 'bad records no column reads', 'each warning shows once');

ingested('avro', [ undef, "\0\0\0\0\1\2" ]);
send_to('avro', [ undef, "\0\0\0\0\2\2" ]);
like(sql('TABLE avro'), qr/records have the schema ids 1 and 2/, 'a second schema id fails a query');
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' AND failing ~ 'schema ids 1 and 2' FROM bifang.lag WHERE table_name = 'avro'}), 'and stops the feed');

fed('sparse', 1, 'id int, rare int', undef, q{, value 'json'});
ingested('sparse', [ undef, '{"id": 1}' ]);
like(shown('sparse'), qr/^column "rare" is NULL in every record/, 'a column without any value') or die "no warning is kept, and the later ones would be awaited in vain\n";
sql(q{SELECT bifang.forget_warnings('sparse'); SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE backend_type = 'bifang worker'});
ingested('sparse', [ undef, '{"id": 2}' ]);
is(shown('sparse'), q{}, 'which the next worker does not say again');

send_to('keyed', [ 2, '{"id": 1}' ], [ 2, undef ]);
ok($node->poll_query_until('postgres', q{SELECT warnings ~ 'bad record' AND warned_at <= now() FROM bifang.lag WHERE table_name = 'keyed'}), 'tombstones that are skipped');
unlike(slurp_file($node->logfile), qr/WARNING/, 'the log has only what log_min_messages asks for');

is(sql(q{CREATE ROLE r; SET ROLE r; SELECT count(warnings) FROM bifang.lag; RESET ROLE}), 0, 'a role that may not read the table sees none');
like(sql(q{GRANT SELECT ON times TO r; SET ROLE r; SELECT count(warnings) FROM bifang.lag; SELECT bifang.forget_warnings('times'); RESET ROLE}), qr/^1\n42501/, 'a reader cannot remove them');
is(sql(q{SELECT bifang.forget_warnings('times')}) . shown('times'), 2, 'the owner can');
is(sql(q{DROP FOREIGN TABLE avro, keyed CASCADE; SELECT FROM unnest('{avro,keyed}'::text[]) t, bifang.drop_table('lake', 'public', t);
	SELECT count(*) FROM bifang.warning}), 0, 'and they go with their table');

$session->quit;
done_testing();
