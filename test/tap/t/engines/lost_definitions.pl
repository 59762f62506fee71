# Another engine removes unused partition specs and schemas, or replaces the table. No row of the log is stranded.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }'", undef, 'bifang.direct_load_rows' => 0, 'bifang.garbage_grace' => 0);
my ($table, $server, $count) = (undef, undef, 0);

sub on { return $_[0] =~ s/%s/$table/gr; }
sub listing { return qq{SELECT string_agg(concat(id, coalesce(v::text, '-'), '*' || nullif(n, 1)), ' ' ORDER BY id) FROM (SELECT *, count(*) n FROM %s @_ GROUP BY 1, 2) x}; }
sub rows { return join '', ($node->psql('postgres', on(listing(@_))))[ 1, 2 ]; }

sub new_table
{
	$table = 'd' . ++$count;
	return ours(on(qq{CREATE FOREIGN TABLE %s (id int, v text) SERVER $server OPTIONS (direct_load 'false' @_)}));
}

# Row 1 is in an offload file, 2 in a live ledger and 3 in a direct load, each with a logical file. Row 4 has none.
sub fill
{
	return ours(on(q{INSERT INTO %s VALUES (1, 'aaaa'); SELECT bifang.roll('%s'), bifang.offload('%s'); INSERT INTO %s VALUES (2, 'b');
		ALTER FOREIGN TABLE %s OPTIONS (SET direct_load 'true'); INSERT INTO %s SELECT 3, 'c' FROM generate_series(1, 5000);
		ALTER FOREIGN TABLE %s OPTIONS (SET direct_load 'false');
		SELECT bifang.commit('%s'); INSERT INTO %s VALUES (4, 'd')}));
}

# Gives the table a schema and a spec of the id 1. With `cleans`, those of the id 0 go. With `keeps_schema` too, only that spec goes.
sub they_define
{
	my (%new) = @_;
	my $removes_schema = $new{cleans} && !$new{keeps_schema};
	my $schema = { type => 'struct', 'schema-id' => 1, fields => [ map { { id => $_->[0], name => $_->[1], type => $_->[2], required => JSON::PP::false } }
		[ 1, 'id', 'int' ], [ 2, 'v', $new{type} // 'string' ] ] };
	my $spec = { 'spec-id' => 1, fields => [ { 'source-id' => 1, 'field-id' => 1001, name => 'id', transform => 'identity' } ] };

	return $peer->update($table, { action => 'add-schema', schema => $schema }, { action => 'set-current-schema', 'schema-id' => 1 },
		{ action => 'add-spec', spec => $spec }, { action => 'set-default-spec', 'spec-id' => 1 },
		$new{cleans} ? { action => 'remove-partition-specs', 'spec-ids' => [0] } : (),
		$removes_schema ? { action => 'remove-schemas', 'schema-ids' => [0] } : ())
		if $server eq 'cat';
	my $old = ours(on(q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '%s'})) =~ s{^file://}{}r;
	my $new = $old =~ s{[^/]*$}{'0' . (1000 + ++$count) . '-theirs.metadata.json'}er;
	my $m = decode_json(slurp_file($old));

	$m->{'partition-specs'} = [] if $new{cleans};
	$m->{schemas} = [] if $removes_schema;
	push @{ $m->{schemas} }, $schema;
	push @{ $m->{'partition-specs'} }, $spec;
	@$m{qw(current-schema-id default-spec-id last-partition-id)} = (1, 1, 1001);
	append_to_file($new, encode_json($m));
	my $commit = on(qq{UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = '$new' WHERE table_name = '%s'});
	return ours($commit) if !$new{type};

	# Release 0.4 took such a commit. A pointer that is set by hand gives the same state.
	like(said($commit), qr/has[ ]unflushed[ ]rows/x, 'a commit through JDBC cannot give unflushed rows another type');
	return ours($commit =~ s/previous_metadata_location[ ]=[ ]metadata_location,//xr);
}

sub import_again
{
	return ours(on(qq{DROP FOREIGN TABLE %s; CREATE FOREIGN TABLE %s (id int, v int) SERVER $server OPTIONS (table '%s')}));
}

sub flushes_to
{
	my ($want) = @_;

	local $Test::Builder::Level = $Test::Builder::Level + 1;
	return is(ours(on(q{SELECT FROM bifang.flush('%s'); SELECT FROM bifang.remove_garbage(); SELECT FROM bifang.expire('%s', '0', 1);
		SELECT * FROM bifang.check('%s') WHERE severity <> 'notice'; TABLE bifang.undelivered;
		SET bifang.ref = 'main';} . listing())), $want, '... and main gets them');
}

ours(q{CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw});
for my $catalog (qw(cat own))
{
	$server = $catalog;
	new_table();
	ours(on(q{INSERT INTO %s VALUES (1, 'a'); SELECT bifang.commit('%s'); DELETE FROM %s; SELECT bifang.flush('%s'); INSERT INTO %s VALUES (2, 'b')}));
	they_define(cleans => 1);
	is(rows(), '2b', "$server: rows are read after the spec of an emptied logical manifest is removed");
	flushes_to('2b');

	for my $removed ('the spec', 'the spec and the schema')
	{
		new_table(q{, partition_by 'v'});
		fill();
		they_define(cleans => 1, keeps_schema => $removed eq 'the spec');
		is(rows(), '1aaaa 2b 3c*5000 4d', "$server: rows are read after the removal of $removed of their logical files");
		is(ours(on(q{SELECT * FROM bifang.check('%s') WHERE severity <> 'notice'})), '', '... and checked');
		flushes_to('1aaaa 2b 3c*5000 4d');
	}

	for my $partitioning ('', q{, partition_by 'v'})
	{
		new_table($partitioning);
		fill();
		they_define(type => 'int');
		if ($server eq 'cat')
		{
			like(said(on($_)), qr/conflicts.*unflushed[ ]rows[ ]may[ ]not[ ]fit/x, "a new type from an outside catalog fails $_") for 'SELECT id FROM %s', q{SELECT bifang.sync('%s')};
			ours(on(q{SELECT bifang.sync('%s', discard => 'conflicts')}));
		}
		import_again();
		ours(on(q{INSERT INTO %s VALUES (5, 5)}));
		is(rows(), '1- 2- 3-*5000 4- 55', "$server$partitioning: rows of the log have NULL in a column that was replaced by one of another type");
		is(rows('WHERE v IS NULL') . rows('WHERE v > 5'), '1- 2- 3-*5000 4-', '... whatever their old bounds say');
		flushes_to('1- 2- 3-*5000 4- 55');
	}
}

$server = 'cat';
for my $case ([ 'spec is removed', '1a', cleans => 1 ], [ 'column has another type', '1-', type => 'int' ])
{
	my ($what, $want, %new) = @$case;

	new_table();
	$peer->faults(('add-snapshot => refuse 403') x 9);
	said(on(q{INSERT INTO %s VALUES (1, 'a'); SELECT bifang.flush('%s')}));
	$peer->faults;
	they_define(%new);
	like(said(on(q{SELECT bifang.sync('%s')})), qr/conflicts.*may[ ]not[ ]fit/x, 'the values of an undelivered snapshot are not given up unasked') if $new{type};
	like(said(on($new{type} ? q{SELECT bifang.sync('%s', discard => 'conflicts')} : q{SELECT bifang.sync('%s')})), qr/^[^\n]*withdrawn\nDETAIL[^\n]*$/, "an undelivered snapshot whose $what is withdrawn");
	import_again() if $new{type};
	flushes_to($want);
}

done_testing();
