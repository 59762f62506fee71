# An option of a column has its effect, or the statement that sets it fails.
use strict;
use warnings;
use File::Path qw(make_path);
use PostgreSQL::Test::Utils;
use Test::More;
use FlatFiles qw(flat_files said rows create read_as has);

my ($node, $dir) = flat_files('column_options');
my %texts = (csv => "c,d\n,1\n", json => '{"c":null,"d":1}');
my ($unit, $order, $separator) = (q{unit 's'}, q{date_order 'dmy'}, q{decimal_separator ','});

sub refuses
{
	my ($messages, $option, $name) = @_;

	return has($messages, [ 'ERROR', 'option "' . ($option =~ s/\ .*//rx) . '" has no effect on column "c"', 'HINT' ], $name);
}

# Stores an option unchecked, as release 0.6 did. Returns the rows of the table, and those after a restore.
sub with_old_option
{
	my ($option) = @_;

	said(qq{UPDATE pg_attribute SET attfdwoptions = ARRAY['$option'] WHERE attrelid = 'f'::regclass AND attname = 'c'});
	return rows('ALTER TABLE f ALTER d SET STATISTICS 10;') . ' and ' . rows("DROP FOREIGN TABLE f;\n" . (run_command([ 'pg_dump', '-t', 'f', '-d', $node->connstr('postgres') ]))[0] . "RESET search_path;\n") =~ s/\A;+//rx;
}

# ---- types

said('CREATE TYPE sale AS (day date, price money); CREATE TYPE visit AS (day date, n int); CREATE TYPE pair AS (a int, b numeric); CREATE DOMAIN day AS date');
for my $case ([ csv => $unit, qw(bigint text timestamp[]) ], [ json => $unit, qw(bigint jsonb tsrange) ], [ csv => $order, qw(text int time interval pair) ],
	[ json => $order, qw(text jsonb pair) ], [ csv => $separator, qw(text date numeric[] pair) ])
{
	my ($format, $option, @types) = @{$case};

	refuses(create($texts{$format}, "c $_ OPTIONS ($option), d int"), $option, "$format refuses $option for $_") for @types;
}
for my $case ([ csv => $unit, qw(timestamptz day time interval) ], [ json => $unit, qw(date timestamp[] interval visit) ], [ csv => $order, qw(day timestamp date[] daterange sale) ],
	[ json => $order, qw(date date[] tstzrange sale visit) ], [ csv => $separator, qw(int real numeric money money[] sale) ])
{
	my ($format, $option, @types) = @{$case};

	is(read_as($texts{$format}, "c $_ OPTIONS ($option), d int"), '|1', "$format takes $option for $_") for @types;
}

create("c,d\n31.01.2026,1\n", 'c text, d int');
refuses(said("ALTER TABLE f ALTER c OPTIONS ($order)"), $order, 'ALTER refuses an option');
is(rows("ALTER TABLE f ALTER c OPTIONS ($order), ALTER c TYPE date;"), '2026-01-31|1', '... unless it gives the column a type that takes it');
refuses(said('ALTER TABLE f ALTER c TYPE text'), $order, '... and a type that ends the effect');
refuses(said("ALTER TABLE f DROP c, ADD c int OPTIONS ($order)"), $order, '... and a new column');
create("c,d\n31.01.2026,1\n", q{});
is(rows('ALTER TABLE f ALTER c TYPE text;'), '31.01.2026|1', 'an inferred option keeps no type from changing');
create("c,d\n5,1\n", 'c int, d int');
is(with_old_option($_), '5|1 and 5|1', "a table that has $_ stays readable") for 'unit=s', 'date_order=dmy';

# ---- names

my $named = q{c int OPTIONS (column_name 'column_2'), d int};
refuses(create("5,1\n", $named, @{$_}), 'column_name', "a file without a header has no names, with (@{$_})") for [], [q{header 'false'}];
refuses(create("x,y\n5,1\n", $named, q{header 'true'}), 'column_name', 'nor has a header that is skipped');
refuses(create("5,1\n", q{c int OPTIONS (occurrence '2'), d int}), 'occurrence', 'occurrence needs names too');
is(read_as("d,\n5,1\n", $named), '1|5', 'a header has names');
refuses(said(q{ALTER TABLE f OPTIONS (header 'false')}), 'column_name', '... until an option ignores it');
is(read_as([ "5,1\n", "d,x\n2,6\n" ], q{c int OPTIONS (column_name 'x'), d int}), '5|1;6|2', 'one file with a header is enough');
is(read_as("5,x\n", q{c int, d int, why text OPTIONS (column_name 'value_error')}, q{header 'false'}, q{bad_records 'null'}) =~ s/line.*//rx, '||', 'the column of reasons has no position');
create([], 'd int', q{header 'false'});
make_path("$dir/year=2026");
append_to_file("$dir/year=2026/a.csv", "1\n");
is(rows(q{ALTER TABLE f ADD c int OPTIONS (column_name 'year');}), '1|2026', 'nor has the key of a directory');
create("5,1\n", 'c int, d int', q{header 'false'});
refuses(said(q{ALTER TABLE f ALTER c OPTIONS (column_name 'x')}), 'column_name', 'ALTER refuses a name');
is(with_old_option('column_name=x'), '5|1 and 5|1', 'a table that has one stays readable');

# ---- topics

my $topic = qq{SERVER lake OPTIONS (format 'kafka_log', location '$dir/t-0', value 'json')};
make_path("$dir/t-0");
append_to_file("$dir/t-0/" . '0' x 20 . '.log', q{});
refuses(said("CREATE FOREIGN TABLE records (c text OPTIONS ($_)) $topic"), $_, "a topic's table refuses $_") for $unit, q{base64_scale '2'};
said("DROP FOREIGN TABLE f; CREATE FOREIGN TABLE f (c text, d int) $topic");
is(with_old_option($_), ' and ', "... but stays readable with $_") for 'unit=s', 'base64_scale=2';
done_testing();
