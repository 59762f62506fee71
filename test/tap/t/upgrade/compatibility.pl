# The option compatibility, and how restores and updates set it. test/upgrade/meaning.pl does the same with real releases.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Earlier qw(make_sources readers readings names namings $OF_SECOND $OF_THIRD $NAMES_OF_SECOND);
use Lake;

my $node = new_lake('compatibility', fsync => 'off');
my $dir = make_sources();

sub sql { my ($sql, $database) = @_; return $node->safe_psql($database // 'postgres', $sql); }
sub said { my ($sql, $database) = @_; return (outcome($node, $sql, connstr => $node->connstr($database // 'postgres')))[2]; }
sub dump_of { my @how = @_; return (run_command([ 'pg_dump', @how, '-d', $node->connstr('postgres') ]))[0] . "\n"; }

sub restore
{
	my ($database, $dump) = @_;

	sql("CREATE DATABASE $database");
	sql($dump, $database);
	return $database;
}

# Leaves out what the release did not dump.
sub as_dump_of
{
	my ($version, $dump) = @_;
	my $known = 'iceberg_tables\w*|iceberg_namespace_properties|ledger|ledger_id_seq|append|job|job_id_seq|catalog|catalog_share|tail|tail_keys|change|change_id_seq|deleted';

	$known .= '|bad_record|mirror|primary_key|table_alias|dropped_table|catalog_intent|catalog_intent_id_seq' if $version eq '0.3';
	$dump =~ s/^COPY\ bifang[.](?!(?:$known)\ ).*?^\\[.]$//gmsx;
	return $dump =~ s/^(?:INSERT\ INTO\ |SELECT\ pg_catalog.setval[(]'|GRANT\ SELECT\ ON\ \w+\ )bifang[.](?!(?:$known)\b).*$//gmrx;
}

# A parallel restore may load the catalog first.
sub catalog_first
{
	my ($dump) = @_;

	$dump =~ s/^(COPY\ bifang[.]append\ .*)^(COPY\ bifang[.]iceberg_tables\ .*?^\\[.]\n)/$2$1/msx or die "no catalog in the dump\n";
	return $dump;
}

sql(readers($dir, 'r') . names() . q{CREATE ROLE backup LOGIN; GRANT USAGE ON SCHEMA r TO backup; GRANT SELECT ON twin, ptwin TO backup;
	GRANT SELECT ON ALL TABLES IN SCHEMA bifang TO backup; GRANT SELECT ON ALL SEQUENCES IN SCHEMA bifang TO backup;
	ALTER FOREIGN TABLE renamed RENAME TO renamed_old; DELETE FROM bifang.table_alias});
is(readings($node, 'postgres', 'r'), $OF_THIRD, 'new tables have the current rules');

my ($copies, $inserts) = (dump_of(), dump_of('--inserts'));
like($copies, qr/^COPY\ bifang.release\ .*\n${\ sql(q{SELECT extversion FROM pg_extension WHERE extname = 'bifang_fdw'}) }$/mx, 'a dump says its version');
for my $database (restore('second', as_dump_of('0.2', $copies)), restore('second_inserts', as_dump_of('0.2', $inserts)))
{
	is(readings($node, $database, 'r'), $OF_SECOND, "$database: a dump of 0.2 keeps its meaning");
	is(namings($node, $database), $NAMES_OF_SECOND, "$database: and its names");
	$node->command_ok([ 'pg_dump', '-U', 'backup', '-f', "$dir/discarded", '-d', $node->connstr($database) ], "$database: and its role for backups");
}
is(readings($node, restore('third', catalog_first(as_dump_of('0.3', $copies))), 'r'), $OF_THIRD, 'a dump of 0.3 keeps its meaning in any order');
is(readings($node, restore('third_inserts', as_dump_of('0.3', $inserts)), 'r'), $OF_THIRD, 'and with INSERT');

sql(join q{}, map { "ALTER FOREIGN TABLE r.$_ OPTIONS (ADD compatibility '0.2');" } qw(folder pattern stars records));
sql(q{ALTER FOREIGN TABLE t OPTIONS (ADD direct_load 'false')});
restore('newest', catalog_first(dump_of()));
is(sql(q{SELECT ftrelid::regclass FROM pg_foreign_table WHERE 'direct_load=false' = ANY (ftoptions)}, 'newest'), 't', 'a new dump keeps direct_load');
is(readings($node, 'newest', 'r'), $OF_SECOND, 'a new dump keeps the option');
is(sql(q{SELECT count(*), (SELECT count(*) FROM bifang.release) FROM pg_foreign_table WHERE 'compatibility=0.2' = ANY (ftoptions)}, 'newest'), '4|1', 'and adds none');

mkdir "$dir/files/_delta_log" or die "$dir: $!\n";
like(said('TABLE r.folder'), qr/\A\S+\ WARNING:\ \ the\ files\ of\ Delta\ Lake\ table/x, 'a table of 0.2 still reads Delta Lake files, with a warning');
rmdir "$dir/files/_delta_log" or die "$dir: $!\n";

sql(qq{CREATE SCHEMA imports; CREATE FOREIGN TABLE declared (id int, j jsonb, n smallint) SERVER lake OPTIONS (primary_key 'id');
	IMPORT FOREIGN SCHEMA public LIMIT TO (declared) FROM SERVER lake INTO imports OPTIONS (compatibility '0.2');
	IMPORT FOREIGN SCHEMA files FROM SERVER lake INTO imports OPTIONS (compatibility '0.2', format 'parquet', location '$dir/files')});
is(sql(q{INSERT INTO declared VALUES (1, '"a"', 300); SELECT n * n FROM imports.declared WHERE j LIKE '%a%'}), 90_000, 'IMPORT gives the types of 0.2');
is(sql(q{SELECT string_agg(foreign_table_name || ' ' || option_name, ', ' ORDER BY foreign_table_name) FROM information_schema.foreign_table_options
	WHERE foreign_table_schema = 'imports' AND option_name IN ('primary_key', 'compatibility')}), 'a compatibility, declared compatibility', 'its tables, and no key');

sql('INSERT INTO t (i) VALUES (1), (1), (2)');
is(sql('SELECT count(ctid) FROM t; SELECT count(ctid) > 0 FROM r.folder'), "3\nt", 'ctids can be counted');
is(sql('SELECT count(*) FROM (SELECT row_number() OVER (PARTITION BY i ORDER BY ctid) FROM t) s WHERE row_number = 1'), 2, 'and can number rows');
like(said($_), qr/no\ lasting\ ctid/x, "refused: $_") for 'SELECT rank() OVER (ORDER BY ctid) FROM t', 'SELECT row_number() OVER (PARTITION BY ctid) FROM t',
	'SELECT count(ctid) FROM t GROUP BY ctid', q{SELECT count(ctid) FILTER (WHERE ctid > '(0,1)') FROM t}, 'SELECT x FROM t, LATERAL (SELECT t.ctid::text OFFSET 0) l (x)',
	'SELECT max(x) FROM (SELECT ctid::text FROM t UNION ALL SELECT s FROM twin) u (x)';

sql('CREATE DATABASE updated; CREATE ROLE partial');
sql(q{CREATE EXTENSION bifang_fdw VERSION '0.2'; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	GRANT SELECT ON ALL TABLES IN SCHEMA bifang TO backup, partial; GRANT SELECT ON ALL SEQUENCES IN SCHEMA bifang TO backup, partial;
	REVOKE SELECT ON bifang.tail FROM partial;} . readers($dir, 'second'), 'updated');
sql(q{ALTER EXTENSION bifang_fdw UPDATE TO '0.3';} . readers($dir, 'third'), 'updated');
like(said('ALTER EXTENSION bifang_fdw UPDATE', 'updated'), qr/WARNING:\ \ role\ partial\ cannot\ dump/x, 'the update names a role that lacks an old table');
is(readings($node, 'updated', 'second') . readings($node, 'updated', 'third'), $OF_SECOND . $OF_THIRD, 'it knows which release made a table');
is(sql(q{SELECT r, bool_and(has_table_privilege(r, c, 'SELECT')), has_table_privilege(r, 'bifang.bad_record', 'SELECT')
	FROM pg_extension, unnest(extconfig) c, unnest('{backup,partial}'::name[]) r GROUP BY 1 ORDER BY 1}, 'updated'), "backup|t|t\npartial|f|f",
	'and extends only complete grants');

like(said(q{CREATE FUNCTION begin_update(text) RETURNS void LANGUAGE C STRICT AS 'bifang_fdw', 'bifang_begin_update'; SELECT begin_update('9.9')}),
	qr/has\ the\ old\ library/x, 'this library refuses the script of a later release');
$node->stop;
done_testing();
