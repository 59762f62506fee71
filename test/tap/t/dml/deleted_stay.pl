# Deleted rows stay away: in tables of other engines and against their commits, through a dump, drop_table and DROP EXTENSION.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use JSON::PP;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $node = new_lake('stay', fsync => 'off', client_min_messages => 'warning');
my $dir = PostgreSQL::Test::Utils::tempdir();

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub rows_of { return "SELECT count(*), md5(string_agg(x::text, ',' ORDER BY x::text)) FROM $_[0] x"; }
sub pointer { return sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '$_[0]'"); }
sub point { return "UPDATE bifang.iceberg_tables SET metadata_location = '$_[1]' WHERE table_name = '$_[0]'"; }

for my $t (qw(mor2 evolve mixed_deletes deletion_vectors))
{
	system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/lake/$t", "$dir/$t");
	sql("SELECT bifang.register_table('lake', 'x', '$t', '$dir/$t'); IMPORT FOREIGN SCHEMA x LIMIT TO ($t) FROM SERVER lake INTO public");
	my $first = "(SELECT min(y::text) FROM $t y)";
	my $rest = sql(rows_of($t) . " WHERE x::text <> $first");
	is(sql("DELETE FROM $t x WHERE x::text = $first;" . rows_of($t) . "; SELECT FROM bifang.commit('$t'); SET bifang.ref = 'main';" . rows_of($t)),
		"$rest\n$rest", "$t: their deletes and ours");
	is(sql("TRUNCATE $t; SELECT FROM bifang.commit('$t'); SELECT count(*) FROM bifang.files('$t'); SELECT * FROM bifang.check('$t')"), 0, 'truncated');
	sql("DROP FOREIGN TABLE $t; SELECT bifang.drop_table('lake', 'x', '$t')");
}

# What other engines did, as changes: with them the rows of each metadata file become those of the last.
for my $source (qw(lake/mor2 lake/mixed_deletes lake/deletion_vectors dels/avro_all dels/nested_keys))
{
	my $path = "$ENV{BIFANG_TEST_DATA}/$source";
	my @files = sort glob "$path/metadata/*.metadata.json";
	my $rows = "SELECT to_jsonb(x) - 'change' FROM theirs x";
	my $script = "BEGIN; SELECT FROM bifang.register_table('lake', 'x', 'theirs', '$path'); IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public;
		ALTER FOREIGN TABLE theirs ADD change text OPTIONS (meta 'change'); CREATE TABLE last AS $rows;";

	$script .= point('theirs', $_) . "; CREATE TABLE first AS $rows; SELECT FROM set_config('bifang.changes_since', bifang.position('theirs'), true);"
		. point('theirs', $files[-1]) . "; SELECT array(TABLE first UNION ALL $rows WHERE change = 'insert' ORDER BY 1) = array(TABLE last UNION ALL $rows WHERE change = 'delete' ORDER BY 1);
		RESET bifang.changes_since; DROP TABLE first;" for @files;
	is(sql($script), join("\n", ('t') x @files), "$source: changes add up");
}

# Another engine's commit is a move of the pointer: here to metadata in which the file is rewritten.
sql(q{INSERT INTO t SELECT 0, generate_series(1, 4); SELECT bifang.commit('t'), bifang.optimize('t')});
my $plain = pointer('t');
sql(q{SELECT bifang.set_property('t', 'harmless', 'yes')});
my $harmless = pointer('t');
sql(q{SELECT bifang.optimize('t', rewrite => 'all')});
my $rewritten = pointer('t');
sql(point('t', $plain) . q{; BEGIN; DELETE FROM t WHERE i = 1; PREPARE TRANSACTION 'delete'});
is((outcome($node, point('t', $harmless)))[2], '', 'a commit that moves no rows does not wait');
my $engine = start_script($node, 'BEGIN; ALTER TABLE bifang.iceberg_tables DISABLE TRIGGER guard_log;' . point('t', $rewritten) . '; SELECT array_agg(i ORDER BY i) FROM t; ROLLBACK');
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE NOT granted}) or die 'does not wait';
sql(q{COMMIT PREPARED 'delete'});
like(join('', finish_script($engine)), qr/\{2,3,4\}/, 'a rewrite waits for a delete, which follows its row');
like((outcome($node, 'DELETE FROM bifang.iceberg_tables'))[2], qr/has deletes that are not in the lake yet/, 'their DROP TABLE is refused');
like(join('', outcome($node, 'BEGIN; ALTER TABLE bifang.iceberg_tables DISABLE TRIGGER USER;' . point('t', $rewritten) . q{; SELECT bifang.check('t'); SELECT bifang.commit('t'); ROLLBACK})),
	qr/has pending deletes but is not in the table.*ERROR:  1 data files with deleted rows/s, 'one that gets past the trigger stops the commits');
like(join('', outcome($node, 'BEGIN; ALTER TABLE bifang.iceberg_tables DISABLE TRIGGER USER;' . point('t', $rewritten) . q{; SELECT bifang.repair('t'); SELECT FROM bifang.commit('t'); SELECT 'done'; ROLLBACK})),
	qr/are[ ]given[ ]up.*done/sx, 'until a repair gives the deletes up');

my $left = 'SELECT array_agg(i ORDER BY i) FROM t';
sql(q{INSERT INTO t SELECT 0, generate_series(5, 9); DELETE FROM t WHERE i = 5; SELECT bifang.commit('t')});
my $since = "SET bifang.changes_since = '" . sql(q{SELECT bifang.position('t')}) . "'; $left";
sql(q{UPDATE t SET i = 10 * i WHERE i IN (2, 6); CREATE DATABASE copy; SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()});
system_or_bail('pg_dump', '-f', "$dir/dump", '-d', $node->connstr('postgres'));
$node->safe_psql('copy', slurp_file("$dir/dump"));
is($node->safe_psql('copy', "$left; $since"), "{3,4,7,8,9,20,60}\n{20,60}", 'a dump has deletes, and positions hold');
sql('DROP DATABASE copy');

sql(q{DROP EXTENSION bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	SELECT bifang.recover('lake'); SELECT bifang.adopt(); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public});
is(sql($left), '{3,4,7,8,9,20,60}', 'DROP EXTENSION publishes them');
like((outcome($node, $since))[2], qr/deleted before the table came into this catalog/, 'what they were is not known any more');

# Of metadata files with one number only a catalog knows which counts; the newest has a number of its own.
my $location = pointer('t') =~ s{/metadata/.*}{}r;
$location = $node->data_dir . "/$location" unless $location =~ m{^(file:)?/};
is(sql(qq{DELETE FROM t WHERE i IN (3, 7); SELECT FROM bifang.drop_table('lake', 'public', 't');
	SELECT FROM bifang.register_table('lake', 'public', 't', '$location'); $left}), '{4,8,9,20,60}', 'and so does drop_table');

truncate $_, 10 or die "$_: $!" for glob(($location =~ s{^file://}{}r) . '/_bifang/_deleted-*');
like((outcome($node, $left))[2], qr/_deleted-\d+\.puffin/, 'a damaged vector is an error');
like(sql(q{SELECT * FROM bifang.check('t')}), qr/^error\|ledger \d+\|deleted rows are not known/m, 'which check finds');

# Elsewhere the numbers of ledgers begin anew.
my $fresh = "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/shared');";
my $insert = q{CREATE FOREIGN TABLE t (i int) SERVER lake OPTIONS (table 't'); INSERT INTO t VALUES (1);};
sql('CREATE DATABASE here; CREATE DATABASE there');
$location = $node->safe_psql('here', "$fresh $insert DELETE FROM t; SELECT metadata_location FROM bifang.tables; SELECT FROM bifang.drop_table('lake', 'public', 't')") =~ s{/metadata/.*}{}r;
is($node->safe_psql('there', "$fresh SELECT FROM bifang.register_table('lake', 'public', 't', '$location'); $insert $left"), '{1}', 'a vector deletes nothing of a new ledger');

# The commit marker still names the file with which the first database dropped the table.
my $moved = $node->safe_psql('there', "SELECT FROM bifang.flush('t'); SELECT metadata_location FROM bifang.tables; UPDATE t SET i = 2; SELECT FROM bifang.drop_table('lake', 'public', 't')");
$node->psql('there', "SELECT bifang.register_table('lake', 'public', 't', '$moved')", stderr => \my $refusal);
like($refusal, qr/may[ ]lack[ ]later[ ]deletes/x, 'an older file is refused in a database that does not own the directory');

# Registers a table again with its metadata file from before $later. Returns the rows and the error.
sub register_older
{
	my ($t, $create, $before, $later) = @_;

	sql("$create; INSERT INTO $t VALUES (1, 1); $before");
	my $older = pointer($t);

	sql("$later; DROP FOREIGN TABLE $t; SELECT bifang.drop_table('lake', 'public', '$t')");
	return join q{}, (outcome($node, "SELECT FROM bifang.register_table('lake', 'public', '$t', '$older');
		IMPORT FOREIGN SCHEMA public LIMIT TO ($t) FROM SERVER lake INTO public; SELECT array_agg(x ORDER BY x) FROM $t x"))[ 1, 2 ];
}

my $n = 0;
my $doubled = qr/may[ ]lack[ ]later[ ]deletes.*HINT/sx;
for my $case (
	[ 'a flushed UPDATE', 'flush', q{UPDATE @ SET v = 2; SELECT bifang.flush('@')}, $doubled ],
	[ 'a pending UPDATE', 'flush', 'UPDATE @ SET v = 2', $doubled ],
	[ 'an UPDATE of a row of the log', 'roll', 'UPDATE @ SET v = 2', $doubled ],
	[ 'an UPDATE that has expired', 'flush', q{UPDATE @ SET v = 2; SELECT bifang.flush('@'); INSERT INTO @ VALUES (2, 2); SELECT bifang.flush('@'), bifang.expire('@', '0'); INSERT INTO @ VALUES (3, 3)}, $doubled ],
	[ 'a rewriting ALTER TABLE', 'flush', 'ALTER TABLE @ ALTER v TYPE int USING v + 1', $doubled ],
	[ 'a DELETE', 'flush', q{DELETE FROM @; SELECT bifang.flush('@')}, qr/^\{"\(1,1\)"\}[^\n]*WARNING/x ],
	[ 'an INSERT', 'flush', q{INSERT INTO @ VALUES (2, 2); SELECT bifang.flush('@')}, qr/^\{"\(1,1\)","\(2,2\)"\}[^\n]*WARNING/x ])
{
	my ($what, $job, $later, $result) = @$case;
	my $t = 'older' . ++$n;

	like(register_older($t, "CREATE FOREIGN TABLE $t (i int, v int) SERVER lake", "SELECT bifang.$job('$t')", $later =~ s/@/$t/grx), $result, "metadata from before $what");
}

my $first_file = sql(q{CREATE FOREIGN TABLE once (i int) SERVER lake; INSERT INTO once VALUES (1); SELECT FROM bifang.flush('once')}) . pointer('once') =~ s{^file://}{}rx;
my $register_once = "SELECT FROM bifang.register_table('lake', 'public', 'once', '$first_file');";
my $drop_once = q{SELECT FROM bifang.drop_table('lake', 'public', 'once');};
like((outcome($node, "$drop_once BEGIN; $register_once UPDATE once SET i = 2; $drop_once $register_once"))[2], $doubled, 'metadata from before an UPDATE of the same transaction');

# A prepared transaction that is rolled back leaves its metadata files.
my $by_directory = $register_once =~ s{/metadata/[^']*}{}rx;
is((outcome($node, $by_directory))[2], q{}, 'a directory with the file of the drop is registered without a warning');
sql("BEGIN; DELETE FROM once; SELECT bifang.flush('once'); PREPARE TRANSACTION 'once'; ROLLBACK PREPARED 'once'; $drop_once");
like((outcome($node, $by_directory))[2], qr/WARNING.*rolled[ ]back.*\Q$first_file\E/sx, 'one with a newer file gets a warning');
is(sql("$drop_once $register_once TABLE once"), 1, 'whose hint brings the rows back');
sql($drop_once);
$node->psql('there', $by_directory =~ s/'once'/'guest'/rx, stderr => \my $warning);
like($warning, qr/WARNING.*rolled[ ]back.*\Q$first_file\E/sx, 'also in another database');

system_or_bail('cp', $first_file, $first_file =~ s{/\d+-[^/]*$}{/00099-$_.metadata.json}rx) for 'a', 'b';
sql($register_once . q{UPDATE once SET i = 3; SELECT bifang.flush('once')});
my $last_file = pointer('once') =~ s{^file://}{}rx;
symlink $first_file =~ s{/metadata/.*}{}rx, "$dir/link" or die "$dir/link: $!";
like((outcome($node, $drop_once . $register_once =~ s{'/.*(?=/metadata/)}{'$dir/link}rx))[2], $doubled, 'an older file is refused beside files with higher numbers, and behind a link');
unlink $last_file or die "$last_file: $!";
sql("DELETE FROM bifang.stored_file WHERE '$last_file' LIKE '%/' || path");
like((outcome($node, $register_once))[2], qr/WARNING.*there[ ]twice/sx, 'without the last file, it gets a warning');
my $remembered = sql('SELECT count(*) FROM bifang.last_file');
is(sql(q{SELECT FROM bifang.drop_table('lake', 'public', 'once', purge => true); SELECT count(*) FROM bifang.last_file}), $remembered - 1, 'a purged table is forgotten');

sub registering { return "SELECT FROM bifang.register_table('lake', 'public', '$_[0]', '$_[1]');"; }
sub dropping { return "SELECT FROM bifang.drop_table('lake', 'public', '$_[0]');"; }

# Lets a new table go on from its first file with $then, and drops it. Returns that file and the abandoned newest one.
sub fork_table
{
	my ($t, $then) = @_;
	my $insert = "INSERT INTO $t VALUES (1); SELECT FROM bifang.flush('$t');";
	my @files = map { sql($_) . pointer($t) =~ s{^file://}{}rx } "CREATE FOREIGN TABLE $t (i int) SERVER lake; $insert", $insert x 4;

	sql(dropping($t) . registering($t, $files[0]) . "$then; SELECT bifang.flush('$t');" . dropping($t));
	return @files;
}

my ($fork_base, $abandoned) = fork_table('forked', 'UPDATE forked SET i = 2');
like((outcome($node, registering('forked', $abandoned)))[2], $doubled, 'an abandoned file with a higher sequence number is refused after an UPDATE');
is(sql(registering('grown', (fork_table('grown', 'INSERT INTO grown VALUES (2)'))[1]) . 'SELECT sum(i) FROM grown'), 7, 'but not after an INSERT');

# Engines give a new table the directory of a dropped one with the same name.
my ($replaced) = fork_table('replaced', 'UPDATE replaced SET i = 2');
my $successor = $replaced =~ s{[^/]*$}{00000-a.metadata.json}rx;
sql('CREATE FOREIGN TABLE successor (i int) SERVER lake');
system_or_bail('cp', pointer('successor') =~ s{^file://}{}rx, $successor);
like((outcome($node, dropping('successor') . registering('successor', $successor) . dropping('successor') . registering('replaced', $replaced)))[2],
	$doubled, 'the last file of another table proves nothing');

my ($linked) = fork_table('linked', 'SELECT');
symlink $linked =~ s{/metadata/.*}{}rx, "$dir/gone" or die "$dir/gone: $!";
sql(registering('linked', $linked =~ s{.*(?=/metadata/)}{$dir/gone}rx) . 'UPDATE linked SET i = 2;' . dropping('linked'));
unlink "$dir/gone" or die "$dir/gone: $!";
like((outcome($node, registering('linked', $linked)))[2], $doubled, 'the last file is found without the link of the drop');

my ($copied) = fork_table('copied', 'SELECT');
system_or_bail('cp', '-a', $copied =~ s{/metadata/.*}{}rx, "$dir/copy");
sql(registering('copied', $copied =~ s{.*(?=/metadata/)}{$dir/copy}rx) . 'UPDATE copied SET i = 2;' . dropping('copied'));
like((outcome($node, registering('copied', $copied)))[2], qr{WARNING.*there[ ]twice.*\Q$dir\E/copy}sx, 'a table that went on in a copy of its directory gets a warning');

my ($untold) = fork_table('untold', 'UPDATE untold SET i = 2');
my ($untold_uuid) = slurp_file($untold) =~ /"table-uuid"\s*:\s*"([^"]+)"/x;
system_or_bail('rm', $untold =~ s{/metadata/.*}{/_bifang/_committed}rx);
like((outcome($node, "DELETE FROM bifang.last_file WHERE table_key = '$untold_uuid';" . registering('untold', $untold)))[2],
	qr/WARNING.*there[ ]twice/sx, 'an older file gets a warning if nothing tells the last one');

# Registers and drops a table as an engine does through JDBC, whose row has no uuid.
sub engine_visit
{
	return "INSERT INTO bifang.iceberg_tables (catalog_name, table_namespace, table_name, metadata_location) VALUES ('lake', 'public', 'visit', 'file:$_[0]');
		DELETE FROM bifang.iceberg_tables WHERE table_name = 'visit';";
}

my ($visited) = fork_table('visited', 'SELECT');
my $visit = $visited =~ s{[^/]*$}{00001-visit.metadata.json}rx;
system_or_bail('cp', $visited, $visit);
symlink $visited =~ s{/metadata/.*}{}rx, "$dir/other" or die "$dir/other: $!";
for my $path ($visited, $visited =~ s{.*(?=/metadata/)}{$dir/other}rx)
{
	like((outcome($node, engine_visit($visit) . registering('visited', $path) . dropping('visited')))[2], qr/WARNING.*\Q$visit\E/sx, 'the file of a later drop by an engine is named');
}
is((outcome($node, registering('visited', $visited)))[2], q{}, 'until the next drop');
my ($revisited) = fork_table('revisited', 'UPDATE revisited SET i = 2');
like((outcome($node, engine_visit($revisited) . registering('revisited', $revisited)))[2], $doubled, 'that file must still fit the log');
my $forgotten = sql(q{CREATE FOREIGN TABLE forgotten (i int) SERVER lake; INSERT INTO forgotten VALUES (1); SELECT FROM bifang.flush('forgotten')}) . pointer('forgotten') =~ s{^file://}{}rx;
sql('UPDATE forgotten SET i = 2;' . dropping('forgotten'));
system_or_bail('rm', $forgotten =~ s{/metadata/.*}{/_bifang/_committed}rx);
like((outcome($node, 'BEGIN; DELETE FROM bifang.last_file;' . engine_visit($forgotten) . registering('forgotten', $forgotten)))[2],
	$doubled, 'also if the earlier drop is not remembered');

my $unnamed = sql('CREATE FOREIGN TABLE unnamed (i int) SERVER lake') . pointer('unnamed') =~ s{^file://}{}rx;
sql(dropping('unnamed'));
system_or_bail('rm', $unnamed =~ s{/metadata/.*}{/_bifang/_committed}rx);
is((outcome($node, "BEGIN; DELETE FROM bifang.last_file;
	INSERT INTO bifang.iceberg_tables (catalog_name, table_namespace, table_name, metadata_location) VALUES ('lake', 'public', 'unnamed', 'file:$unnamed');
	INSERT INTO unnamed VALUES (1);" . dropping('unnamed') . registering('unnamed', $unnamed)))[2],
	q{}, 'the drop of a table that an engine made is remembered for the rows that were inserted here');

sql('CREATE FOREIGN TABLE overtaken (i int) SERVER lake OPTIONS (managed $$true$$); INSERT INTO overtaken VALUES (1)');
my $overtaken = pointer('overtaken') =~ s{^file://|/metadata/.*}{}grx;
my $early = $node->background_psql('postgres');
$early->query_safe('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
sql('UPDATE overtaken SET i = 2; DROP FOREIGN TABLE overtaken');
for my $call ("register_table('lake', 'public', 'early', '$overtaken')", q{undrop_table('lake', 'public', 'overtaken')})
{
	is($early->query_safe("DO \$\$ BEGIN PERFORM bifang.$call; SET application_name = 'taken'; EXCEPTION WHEN serialization_failure THEN SET application_name = 'refused'; END \$\$;
		SHOW application_name"), 'refused', 'a snapshot from before the drop does not get the table back');
}
$early->quit;

sql('CREATE DATABASE restored');
system_or_bail('pg_dump', '-f', "$dir/dump", '-d', $node->connstr('postgres'));
$node->safe_psql('restored', slurp_file("$dir/dump"));
is($node->safe_psql('restored', 'SELECT count(*) FROM bifang.last_file'), sql('SELECT count(*) FROM bifang.last_file'), 'a dump has the last files');
$node->psql('restored', 'DELETE FROM bifang.last_file;' . registering('forked', $fork_base), stderr => \$refusal);
like($refusal, $doubled, 'after a drop under an earlier release, the commit marker knows the last file');

my ($unmarked) = fork_table('unmarked', 'SELECT');
like((outcome($node, 'BEGIN;' . registering('unmarked', $unmarked) . 'UPDATE unmarked SET i = 2;' . dropping('unmarked') . registering('unmarked', $unmarked)))[2],
	$doubled, 'before the marker is written, the catalog knows it');

# No catalog moves the version hint of a file-system table.
my $hinted = "SELECT FROM bifang.register_table('lake', 'x', 'hinted', '$dir/hinted'); IMPORT FOREIGN SCHEMA x LIMIT TO (hinted) FROM SERVER lake INTO public;";
system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/dels/avro_all", "$dir/hinted");
is(sql(qq{$hinted SELECT FROM bifang.set_property('hinted', 'write.delete.format.default', 'parquet'); DELETE FROM hinted;
	DROP FOREIGN TABLE hinted; SELECT FROM bifang.drop_table('lake', 'x', 'hinted'); $hinted SELECT count(*) FROM hinted}), 0, 'a directory is registered beyond its version hint');

# Registers a location as table "again", runs $then, and drops the table. Returns the count of its rows.
sub count_registered
{
	my ($path, $then) = @_;

	return sql("SELECT FROM bifang.register_table('lake', 'x', 'again', '$path'); IMPORT FOREIGN SCHEMA x LIMIT TO (again) FROM SERVER lake INTO public;
		SELECT count(*) FROM again; $then; DROP FOREIGN TABLE again; SELECT FROM bifang.drop_table('lake', 'x', 'again')");
}

# Copies a table of Spark with 12 rows, under a uuid of its own. Adds a file $name, which $edit makes from version $version.
sub spark_table_with
{
	my ($name, $version, $edit) = @_;
	my $path = "$dir/spark" . ++$n;
	my $prefix = sprintf '%04d', $n;

	system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/dels/avro_all", $path);
	system_or_bail('sed', '-i', '-E', qq{s/("table-uuid" *: *")..../\\1$prefix/}, glob "$path/metadata/*.json");
	my $m = decode_json(slurp_file("$path/metadata/v$version.metadata.json"));

	$m->{properties} = {};
	$edit->($m) if defined $edit;
	append_to_file("$path/metadata/$name.metadata.json", encode_json($m));
	return $path;
}

is(count_registered(spark_table_with('00009-a', 2), q{}), 12, 'but not with an earlier state that has a higher number');
is(count_registered(spark_table_with('00009-a', 2, sub { $_[0]{'table-uuid'} =~ s/^..../ffff/x; $_[0]{'last-sequence-number'} = 9 }), q{}), 12, 'nor with another table');

my $named = spark_table_with('00005-a', 4);
truncate "$named/metadata/version-hint.text", 0 or die "$named: $!";
append_to_file("$named/metadata/version-hint.text", '00005-a');
count_registered($named, 'DELETE FROM again');
is(count_registered($named, q{}), 0, 'a hint that names the file of a catalog is passed too');

my $undone = spark_table_with('v5', 4);
count_registered($undone, q{BEGIN; DELETE FROM again; SELECT bifang.flush('again'); PREPARE TRANSACTION 'again'; ROLLBACK PREPARED 'again'});
like((outcome($node, "BEGIN; SELECT bifang.register_table('lake', 'x', 'again', '$undone'); ROLLBACK"))[2], qr/WARNING.*rolled[ ]back.*v5[.]metadata/sx, 'a rolled-back file beyond a hint gets a warning');

my $continued = spark_table_with('v5', 4);
count_registered($continued, q{});
system_or_bail('cp', "$continued/metadata/v5.metadata.json", "$continued/metadata/v6.metadata.json");
is((outcome($node, "BEGIN; SELECT bifang.register_table('lake', 'x', 'again', '$continued'); ROLLBACK"))[2], q{}, 'the next file of a file-system table gets none');

my ($inserted, $updated) = map { spark_table_with('v5', 4, sub { splice @{ $_[0]{$_} }, 0, 2 for 'snapshots', 'snapshot-log' }) . '/metadata/v5.metadata.json' } 1, 2;
count_registered($inserted, q{INSERT INTO again (id) VALUES (99); SELECT bifang.flush('again')});
is(count_registered($inserted, q{}), 13, 'a file whose history had expired is registered again after an INSERT');
count_registered($updated, q{UPDATE again SET s = 'new'});
like((outcome($node, "SELECT bifang.register_table('lake', 'x', 'again', '$updated')"))[2], $doubled, 'but not after an UPDATE');

done_testing();
