# Restores and updates replace the options and rules of earlier releases. test/upgrade/old_rules.pl does the same with real releases.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Earlier qw(make_sources readers readings named_in accept_new_rules $OF_THIRD $CONVERTED);
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $node = new_lake('old_options', fsync => 'off');
my $dir = make_sources();

sub sql { my ($sql, $database) = @_; return $node->safe_psql($database // 'postgres', $sql); }
sub said { my ($sql, $database) = @_; return (outcome($node, $sql, connstr => $node->connstr($database // 'postgres')))[2]; }
sub dump_of { my @how = @_; return (run_command([ 'pg_dump', @how, '-d', $node->connstr('postgres') ]))[0] . "\n"; }

# Returns the restore's messages.
sub restore
{
	my ($database, $dump) = @_;

	sql("CREATE DATABASE $database");
	return said($dump, $database);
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

sub old_options
{
	my ($database) = @_;

	return sql(q{SELECT count(*) FROM (SELECT ftoptions FROM pg_foreign_table UNION ALL SELECT srvoptions FROM pg_foreign_server) o WHERE o::text ~ 'check_commits|compatibility|logical_files'}, $database);
}

sql(readers($dir, 'r') . q{CREATE ROLE backup LOGIN; GRANT USAGE ON SCHEMA r TO backup; GRANT SELECT ON twin, ptwin TO backup; INSERT INTO t (i) VALUES (1);
	GRANT SELECT ON ALL TABLES IN SCHEMA bifang TO backup; GRANT SELECT ON ALL SEQUENCES IN SCHEMA bifang TO backup});
is(readings($node, 'postgres', 'r'), $OF_THIRD, 'new tables have the current rules');
like(said($_), qr/invalid\ option/x, "refused: $_") for q{ALTER SERVER lake OPTIONS (ADD compatibility '0.2')}, q{ALTER TABLE t SET (logical_files = 'branch')}, q{ALTER TABLE t SET (check_commits)},
	q{IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO r OPTIONS (compatibility '0.2')};

# ---- dumps without an option

my ($copies, $inserts) = (dump_of(), dump_of('--inserts'));
like($copies, qr/^COPY\ bifang.release\ .*\n${\ sql(q{SELECT extversion FROM pg_extension WHERE extname = 'bifang_fdw'}) }$/mx, 'a dump says its version');
my %seconds = (second => $copies, second_inserts => $inserts);
for my $database (sort keys %seconds)
{
	is(named_in(restore($database, as_dump_of('0.2', $seconds{$database}))), 'r.pattern r.records', "$database: a dump of 0.2 names the tables that no option can keep");
	ok(accept_new_rules($node, $database, 'r.pattern'), "$database: one that would read other files refuses");
	is(readings($node, $database, 'r'), $CONVERTED, "$database: the others read the same rows");
	$node->command_ok([ 'pg_dump', '-U', 'backup', '-f', "$dir/discarded", '-d', $node->connstr($database) ], "$database: its role for backups can dump");
}
my %later = (third => catalog_first(as_dump_of('0.3', $copies)), third_inserts => as_dump_of('0.3', $inserts), newest => catalog_first($copies));
is(restore($_, $later{$_}) . readings($node, $_, 'r'), $OF_THIRD, "$_: a later dump is not taken for one of 0.2") for sort keys %later;

# ---- stored options, as an earlier release has left them

sql(qq{CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE by_server (file text OPTIONS (meta 'file')) SERVER files OPTIONS (format 'parquet', location '$dir/files');
	CREATE FOREIGN TABLE away (i int) SERVER files OPTIONS (format 'parquet', location '$dir/away');
	CREATE FOREIGN TABLE titled (i int) SERVER lake OPTIONS (format 'csv', location '$dir/a.csv');
	UPDATE pg_foreign_table SET ftoptions = ftoptions || '{compatibility=0.2}' WHERE ftrelid::regclass::text ~ '^r[.]';
	UPDATE pg_foreign_table SET ftoptions = ftoptions || '{compatibility=0.4}' WHERE ftrelid = 'titled'::regclass;
	UPDATE pg_foreign_table SET ftoptions = ftoptions || '{compatibility=0.2,logical_files=branch,check_commits=true}' WHERE ftrelid = 't'::regclass;
	UPDATE pg_foreign_server SET srvoptions = '{compatibility=0.2,logical_files=private}' WHERE srvname = 'files'});
like(said("TABLE $_"), qr/rules\ of\ release\ 0[.]2.*HINT:\ \ Run\ ALTER\ EXTENSION/sx, "$_ does not read other rows before the update") for qw(r.folder r.records by_server);
is(sql(q{ALTER FOREIGN TABLE t OPTIONS (ADD freshness '10'); SELECT i FROM t}), 1, 'a lake table works');

my %told = (with_options => restore('with_options', dump_of()),
	postgres => said(q{CREATE FUNCTION end_update(text) RETURNS void LANGUAGE C STRICT AS 'bifang_fdw', 'bifang_end_update';
		SELECT end_update(extversion) FROM pg_extension WHERE extname = 'bifang_fdw'}));
for my $database (sort keys %told)
{
	is(named_in($told{$database}), 'public.away public.titled r.pattern r.records', "$database: the tables that may differ are named");
	like($told{$database}, qr/server\ "files"\ loses\ the\ option/x, "$database: and so is the server");
	ok(accept_new_rules($node, $database, 'r.pattern'), 'a restored table that would read other files refuses') if $database ne 'postgres';
	is(readings($node, $database, 'r'), $CONVERTED, "$database: the others read the same rows");
	is(sql('SELECT count(DISTINCT file) FROM by_server; SELECT i FROM t', $database), "1\n1", "$database: also by their server's option");
	is(old_options($database), 0, "$database: no old option is left");
}

like(said(q{CREATE FUNCTION begin_update(text) RETURNS void LANGUAGE C STRICT AS 'bifang_fdw', 'bifang_begin_update'; SELECT begin_update('9.9')}),
	qr/has\ the\ old\ library/x, 'this library refuses the script of a later release');
$node->stop;
done_testing();
