# A copy of a database migrates and flushes its tables in directories of its own, in each kind of warehouse.
use strict;
use warnings;
use Digest::MD5 qw(md5_hex);
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $buckets = lakes_in_store();
my $directory = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('copies', fsync => 'off', 'bifang.garbage_grace' => 0, 'bifang.direct_load_rows' => 500);
my @tables = qw(plain keyed stored embedded);

sub sql { my ($database, $text) = @_; return $node->safe_psql($database, $text) }
sub on_each { my ($database, $text) = @_; return sql($database, join ';', map { $text =~ s/@/$_/gr } @tables) }
sub change { my ($database, $text) = @_; on_each($database, $text); return sql($database, $text =~ s/@/heap/gr) }

sub are_whole
{
	my ($database, $name) = @_;
	my $rows = 'SELECT md5(string_agg(r::text, $$,$$ ORDER BY id)) FROM @ r';

	is(on_each($database, $rows), join("\n", (sql($database, $rows =~ s/@/heap/r)) x @tables), $name);
	return is(sql($database, q{SELECT * FROM bifang.check() WHERE severity = 'error'}), '', '... and pass the check');
}

sub age
{
	my ($database) = @_;
	on_each($database, q{SELECT bifang.flush('@'); SELECT bifang.optimize('@', rewrite => 'all'); SELECT bifang.expire('@', '0', 1)});
	return sql($database, 'SELECT bifang.remove_garbage();' x 3);
}

sub files
{
	my ($pattern) = @_;
	my %files;

	find(sub { $files{$File::Find::name} = md5_hex(slurp_file($_)) if -f && $File::Find::name =~ $pattern }, $buckets, $directory);
	return \%files;
}

sql('postgres', qq{CREATE SERVER disk FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$directory');
	CREATE TABLE heap (id int, v int); SET bifang.default_server = lake; CREATE TABLE stored (id int PRIMARY KEY, v int) USING bifang;
	CREATE SERVER inside FOREIGN DATA WRAPPER bifang_fdw; CREATE TABLE embedded (id int PRIMARY KEY, v int) USING bifang WITH (server = 'inside');
	SET bifang.default_server = disk; CREATE TABLE plain (id int, v int) USING bifang; CREATE TABLE keyed (id int PRIMARY KEY, v int) USING bifang});

# Rows in each tier, with published and pending deletes.
change('postgres', 'INSERT INTO @ SELECT g, g FROM generate_series(1, 100) g');
on_each('postgres', q{SELECT bifang.flush('@')});
change('postgres', 'INSERT INTO @ SELECT g, g FROM generate_series(101, 200) g; DELETE FROM @ WHERE id % 7 = 0');
on_each('postgres', q{SELECT bifang.roll('@'); SELECT bifang.offload('@'); SELECT bifang.commit('@')});
change('postgres', 'INSERT INTO @ SELECT g, g FROM generate_series(201, 2000) g; INSERT INTO @ VALUES (0, 0); DELETE FROM @ WHERE id % 5 = 1');

my $outside_copies = qr/\A(?!.*_copies)/x;
my $originals = files($outside_copies);
sql('template1', 'CREATE DATABASE copy TEMPLATE postgres');
change('copy', 'BEGIN; ALTER TABLE @ ADD gone int; ROLLBACK');
change('copy', q{ALTER TABLE @ ADD note text DEFAULT 'new'; CREATE INDEX ON @ (v)});
are_whole('copy', 'the tables of a copy get a column');
change('copy', 'UPDATE @ SET v = -v WHERE id % 3 = 0');
like(($node->psql('copy', "INSERT INTO $_ VALUES (2, 2)"))[2], qr/duplicate[ ]key/x, qq{the key of $_ covers the original's files}) for qw(keyed embedded);
sql('template1', 'CREATE DATABASE second TEMPLATE copy');
change('second', 'ALTER TABLE @ ALTER v TYPE text');
age('second');
are_whole('second', 'the tables of a copy of that copy are rewritten and aged');
my $copied = sql('second', 'SELECT count(*), max(v) FROM plain');
sql('second', qq{CREATE FOREIGN TABLE by_place () SERVER disk OPTIONS (location '@{[ sql('second', q{SELECT substring(metadata_location, '://(.*)/metadata/') FROM bifang.iceberg_tables WHERE table_name = 'plain'}) ]}')});
is(sql('second', 'SELECT count(*), max(v) FROM by_place'), $copied, q{a copy's directory can be read by its location});
on_each('second', 'DROP FOREIGN TABLE @');
sql('second', 'SELECT bifang.remove_garbage();' x 3);
on_each('copy', q{SELECT bifang.flush('@')});
is_deeply(files($outside_copies), $originals, 'neither copy has changed a file of the original');
are_whole('postgres', q{the original's tables are as they were});
like(sql('copy', q{SELECT problem FROM bifang.lag WHERE table_name = 'plain'}), qr/is[ ]a[ ]copy/x, 'a copy has an alert');

sql('postgres', 'DROP FOREIGN TABLE embedded');
my $of_copies = files(qr/_copies/x);
sql('postgres', 'SELECT bifang.remove_garbage();' x 3);
is_deeply(files(qr/_copies/x), $of_copies, q{the original removes none of a copy's files});

is(sql('copy', 'SELECT sum(v) FROM embedded'), sql('copy', 'SELECT sum(v) FROM heap'), 'the copy of an embedded table outlives its original');

change('copy', 'DELETE FROM @ WHERE id % 11 = 0');
sql('copy', 'DROP DATABASE postgres; SELECT bifang.adopt()');
is(sql('copy', q{SELECT count(*) FROM bifang.iceberg_tables WHERE metadata_location LIKE '%/_copies/%'}), 0, 'adopt() moves the metadata back');
are_whole('copy', 'the tables keep their pending deletes');
age('copy');
are_whole('copy', 'they are aged');
is_deeply([ keys %{ files(qr/_copies.*[.](?:parquet|bfo)\z/x) } ], [], 'the rows that they wrote as copies become garbage like any others');
on_each('copy', 'DROP FOREIGN TABLE @');
sql('copy', 'SELECT bifang.remove_garbage();' x 3);
is_deeply([ keys %{ files(qr/plain|keyed|stored/x) } ], [], 'dropped tables leave no file');
done_testing();
