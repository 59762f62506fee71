# Rows of a COPY whose keys follow each other share an entry of the key's index.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('neighbours', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'error');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub error_of { my ($sql) = @_; return (outcome($node, $sql))[2]; }

sub copy { my ($table, @keys) = @_; return "COPY $table FROM STDIN (FORMAT csv) WHERE id > 0;\n" . join('', map { "$_,$_\n" } @keys) . "\\.\n"; }

# Each key is looked up by itself. Returns how many rows are found, and how many have their own value.
sub looked_up
{
	my ($table) = @_;

	return sql("SELECT count(*), count(*) FILTER (WHERE v = g) FROM generate_series(0, 700) g, LATERAL (SELECT v FROM $table WHERE id = g OFFSET 0) s;
		SELECT what FROM bifang.check('$table') WHERE severity = 'error'");
}

for my $case ([ 'plain', q{}, 11 ], [ 'ranges', q{WITH (partition_by = 'truncate(100, id)')}, 40 ], [ 'buckets', q{WITH (partition_by = 'bucket(2, id)')}, 400 ])
{
	my ($t, $options, $entries) = @{$case};

	sql("CREATE TABLE $t (id int PRIMARY KEY, v int) USING bifang $options;" . copy($t, grep { $_ % 5 } 1 .. 600));
	cmp_ok(sql('SELECT count(*) FROM bifang.key_entry'), '<', $entries, "$t: 480 rows have few entries");
	sql("INSERT INTO $t SELECT g, g FROM generate_series(5, 300, 5) g; INSERT INTO $t VALUES (302, 0) ON CONFLICT (id) DO UPDATE SET v = 0;
		DELETE FROM $t WHERE id BETWEEN 401 AND 404; INSERT INTO $t SELECT g, g FROM generate_series(400, 403) g");
	is(looked_up($t), '540|539', "$t: one row of an entry is replaced, deleted and inserted again");

	my $copy = "COPY $t FROM STDIN (FORMAT csv);\n404,0\n405,0\n406,0\n410,0\n\\.\n";
	like(error_of($copy), qr/Key\ [(]id[)]=[(]406[)].*line\ 3:/sx, "$t: a duplicate in the log fails at its line");
	like(error_of(copy($t, 650, 651, 652, 651)), qr/Key\ [(]id[)]=[(]651[)]/x, "$t: so does one of the same statement");

	# The function makes the entries of the rows before it, in a subtransaction that it rolls back.
	sql(qq{CREATE FUNCTION peek_$t(g int) RETURNS int LANGUAGE plpgsql AS \$\$BEGIN
			IF g % 4 = 0 THEN BEGIN PERFORM FROM $t; RAISE 'undone'; EXCEPTION WHEN raise_exception THEN END; END IF;
			RETURN CASE WHEN g % 8 = 0 THEN (SELECT v + 1 FROM $t WHERE id = g - 1) ELSE g END; END\$\$;
		} . copy($t, 601 .. 620) =~ s/id > 0/peek_$t(id) = id/r);
	is(looked_up($t), '560|559', "$t: entries outlive a function's rollback");

	is(sql("SELECT FROM bifang.flush('$t'); SELECT count(*) FROM bifang.key_entry"), 0, "$t: a flush removes them");
	like(error_of($copy), qr/Key\ [(]id[)]=[(]406[)].*line\ 3:/sx, "$t: a duplicate in Parquet fails at its line");
}

sql(q{CREATE TABLE lost (id int PRIMARY KEY, v int) USING bifang;} . copy('lost', 1 .. 9) . q{
	UPDATE bifang.ledger SET lost = '4-5' WHERE table_name = 'lost'});
is(error_of('INSERT INTO lost VALUES (5, 5)'), q{}, 'the key of a row that a repair gave up is free');
done_testing();
