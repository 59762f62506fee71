# Asks queries as drivers and BI tools do: through cursors, and with parameters, stable functions or subqueries for their constants.
# Each way must give the rows of the typed query, with no more work. The counters come from auto_explain and calls.c, so they describe what ran.
#   ALL_WAYS=1     asks all queries of a test, instead of a sample
#   WAYS=cursor    asks only in the ways whose names match
#   SHOWN=10       prints so many differences of each kind; PLANS=1 adds their plans
package Ways;

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(head pairkeys sum0);
use PostgreSQL::Test::Utils ();
use Test::More;

our @EXPORT_OK = qw(ask_in_all_ways run_scripts row_difference);

# ---- constants ----

my $modifier = qr/\(\d+(?:,-?\d+)?\)/x;
my $type = qr/[\w".]+ (?:\ precision|\ varying)? $modifier? (?:\ with(?:out)?\ time\ zone)? (?:\[\])?/x;
my %other_text = (
	minute => 'hour', hour => 'day', day => 'month', week => 'day', month => 'year', year => 'week',
	'America/Sao_Paulo' => 'Asia/Kathmandu', 'YYYY-MM' => 'MM-DD', a => 'ab', 'a%' => '%b', buy => 'view', '^b' => 'w$');

# Takes a query as the server prints it, where each text has a cast and no number stands for a column. Returns the query with $1, $2
# and so on, and the value and type of each. Equal constants share a number, so that a result still matches its GROUP BY.
sub without_constants
{
	my ($printed) = @_;
	my (%numbers, @constants);
	my $parameter = sub {
		my ($value, $its_type) = @_;

		$its_type //= $value =~ /[.]/x ? 'numeric' : 'integer';
		return q{$} . ($numbers{"$value $its_type"} //= push @constants, { value => $value, type => $its_type });
	};

	$printed =~ s{ '((?:[^']|'')*)'::($type) | \b(\d+(?:[.]\d+)?)\b | (::$type | "[^"]*" | '[^']*') }{$4 // $parameter->($1 // $3, $2)}gex;
	return (template => $printed, constants => \@constants);
}

sub other_value
{
	my ($constant) = @_;
	my $value = $constant->{value};

	return $value =~ s/^(\d+-\d+)-(\d+)/"$1-" . ($2 % 28 + 1)/erx if $constant->{type} =~ /^(?:date|timestamp)/x;
	return $value =~ s/(\d+)/$1 + 1/erx if $constant->{type} =~ /int|numeric|real|double/x;
	return $other_text{$value} // $value;
}

# Writes each constant in a form such as "(SELECT <value>::<type>)".
sub written_as
{
	my ($query, $form, @values) = @_;
	my @written;

	for my $i (0 .. $#values)
	{
		my %parts = (value => "'$values[$i]'", type => $query->{constants}[$i]{type}, number => $i);
		push @written, $form =~ s/<(\w+)>/$parts{$1}/grx;
	}
	return $query->{template} =~ s/\$(\d+)/$written[$1 - 1]/grx;
}

# ---- the ways ----

sub listed { my @items = @_; return @items ? '(' . join(', ', @items) . ')' : q{}; }
sub settings_for { my @values = @_; return join q{}, map { "SET ways.c$_ = '$values[$_]'; " } 0 .. $#values; }

# `ask` makes the statements for a query and the values of its constants. A way with `prepare` runs its plan again with other values.
# `fetches` turns the rows of one pass into the rows that all of the way's statements return.
# `more_work` matches the queries that must work harder in that way: a volatile function of the user may change a setting, which is then no constant.
my $typed = { ask => sub { my ($q) = @_; "$q->{text};" } };
my @ways = (
	'a plain cursor' => { ask => sub { my ($q) = @_; "BEGIN; DECLARE c CURSOR FOR $q->{text}; FETCH 2 c; FETCH 100 c; FETCH ALL c; COMMIT;" } },
	'a held cursor' => { ask => sub { my ($q) = @_; "BEGIN; DECLARE c CURSOR WITH HOLD FOR $q->{text}; FETCH 2 c; COMMIT; FETCH ALL c; CLOSE c;" } },
	'a scrolling cursor' => {
		ask => sub { my ($q) = @_; "BEGIN; DECLARE c SCROLL CURSOR FOR $q->{text}; MOVE 2 c; MOVE ABSOLUTE 0 c; FETCH ALL c; FETCH BACKWARD 5 c; FETCH ABSOLUTE 2 c; COMMIT;" },
		fetches => sub { my @rows = @_; (@rows, head(5, reverse @rows), $rows[1] // ()) } },
	'parameters' => {
		prepare => sub { my ($q) = @_; 'PREPARE q ' . listed(map { $_->{type} } @{ $q->{constants} }) . " AS $q->{template};" },
		ask => sub { my (undef, @values) = @_; 'EXECUTE q ' . listed(map { "'$_'" } @values) . q{;} } },
	'stable functions' => {
		prepare => sub { my ($q, @values) = @_; 'PREPARE q AS ' . written_as($q, q{(current_setting('ways.c<number>')::<type>)}, @values) . q{;} },
		ask => sub { my (undef, @values) = @_; settings_for(@values) . 'EXECUTE q;' },
		more_work => qr/\btick\(/x },
	'subqueries' => { ask => sub { my ($q, @values) = @_; written_as($q, '((SELECT <value>::<type>)::<type>)', @values) . q{;} } });
my %ways = @ways;

# ---- running ----

my $module;

sub counting_module
{
	return $module if $module;
	$module = PostgreSQL::Test::Utils::tempdir() . '/calls.so';
	PostgreSQL::Test::Utils::system_or_bail(qw(cc -shared -fPIC), (split q{ }, $ENV{BIFANG_SERVER_CPPFLAGS}), '-o', $module, "$ENV{TESTDIR}/calls.c");
	return $module;
}

# Runs the scripts in one session. Returns for each its rows, its first error, and the last plan that it ran.
sub run_scripts
{
	my ($node, $database, $settings, @scripts) = @_;
	my (undef, $out, $err) = $node->psql($database, <<"SQL" . join(q{}, map { "\\echo <next>\n\\warn <next>\n$_\n" } @scripts, q{}), on_error_stop => 0);
\\pset recordsep_zero
\\pset null <null>
LOAD 'auto_explain';
SET auto_explain.log_min_duration = 0; SET auto_explain.log_analyze = on; SET auto_explain.log_timing = off; SET auto_explain.log_level = info;
SET client_encoding = UTF8; SET plan_cache_mode = force_generic_plan; SET bifang.predicate_cache = 0; SET bifang.aggregate_cache = 0;
$settings
SQL
	my (undef, @outputs) = split /<next>\n?/x, $out, -1;
	my ($at_start, @messages) = split /<next>\n?/x, $err, -1;

	BAIL_OUT("the session did not start: $at_start") if $at_start =~ /ERROR|FATAL/x;
	BAIL_OUT("the session ended at $scripts[$#messages]\n$messages[-1]") if @messages <= @scripts;
	return map { { rows => [ $outputs[$_] =~ /([^\0]*)\0/gx ], error => ($messages[$_] =~ /ERROR:\ +(.*)/x)[0] // q{},
		plan => $messages[$_] =~ s/.*Query\ Text:.*?;\n//srx } } 0 .. $#scripts;
}

# Returns the queries with their constants. A function's body, unlike a view, may have two columns of one name.
sub parsed
{
	my ($run, @texts) = @_;
	my @printed = $run->(map { "CREATE FUNCTION pg_temp.printed() RETURNS void BEGIN ATOMIC $_; END;
		SELECT pg_get_function_sqlbody('pg_temp.printed'::regproc); DROP FUNCTION pg_temp.printed;" } @texts);

	return map { { text => $texts[$_], without_constants($printed[$_]{rows}[0] =~ s/\ABEGIN\ ATOMIC\s*|;\s*END\z//grx =~ s/\s*\n\s*/ /grx) } }
		grep { !$printed[$_]{error} } 0 .. $#texts;
}

# A trial is one query in one way: a script for its own values, and perhaps a second for the other values.
sub trial_of
{
	my ($query, $way) = @_;
	my @values = map { $_->{value} } @{ $query->{constants} };
	my @others = map { other_value($_) } @{ $query->{constants} };
	my @scripts = $way->{ask}->($query, @values);

	push @scripts, $way->{ask}->($query, @others) if $way->{prepare};
	push @scripts, written_as($query, '(<value>::<type>)', @others) . q{;} if $way == $typed;
	return { query => $query, way => $way, prepare => $way->{prepare} ? $way->{prepare}->($query, @values) . q{ } : q{}, scripts => \@scripts };
}

# Stores each trial's results under the key. A script first runs `warm_ups` times without being looked at.
# The empty SELECT takes the calls that a failed statement has left.
sub run_trials
{
	my ($run, $warm_ups, $key, @trials) = @_;
	my @results = $run->(map { ("SELECT; DEALLOCATE ALL; $_->{prepare}", map { ($_ x $warm_ups, $_) } @{ $_->{scripts} }) } @trials);

	for my $trial (@trials)
	{
		my $prepared = shift @results;

		$trial->{$key} = [ map { (splice @results, 0, 2)[1] } @{ $trial->{scripts} } ];
		$trial->{$key}[0] = $prepared if $prepared->{error};
	}
	return;
}

# ---- comparing ----

# Returns the first difference between two lists of rows, or an empty text.
sub row_difference
{
	my ($got, $expected) = @_;
	my ($at) = grep { ($got->[$_] // 'missing') ne ($expected->[$_] // 'missing') } 0 .. @{$expected};

	return q{} if !defined $at;
	return sprintf 'row %d of %d is %.100s; expected %.100s, of %d', $at + 1, scalar @{$got}, $got->[$at] // 'missing', $expected->[$at] // 'none', scalar @{$expected};
}

sub answer_difference
{
	my ($trial, $got, $expected) = @_;
	my $fetches = $trial->{way}{fetches};
	my @rows = $fetches ? head(scalar @{ $expected->{rows} }, @{ $got->{rows} }) : @{ $got->{rows} };

	return "ERROR: $got->{error}" if $got->{error};
	return row_difference(map { $trial->{query}{sorted} ? $_ : [ sort @{$_} ] } \@rows, $expected->{rows})
		|| ($fetches ? row_difference($got->{rows}, [ $fetches->(@rows) ]) : q{});
}

my $server_node = qr/\w*Aggregate|Group|Sort|WindowAgg|Unique|\w*SetOp[\w ]*|Join|Nested\ Loop/x;

sub counters
{
	my ($plan) = @_;

	return (
		'vector nodes' => scalar(() = $plan =~ /\(Vector\ .*actual/gx),
		'server nodes' => scalar(() = $plan =~ /\b$server_node\ \ \(cost.*actual/gx),
		'server calls' => sum0($plan =~ /server\ calls=(\d+)/gx),
		'files' => sum0($plan =~ m{I/O:.*?\bfiles=(\d+)}gx),
		'row groups' => sum0($plan =~ /Parquet\ Read:.*?row\ groups=(\d+)/gx),
		'rows one by one' => sum0($plan =~ /one\ by\ one=(\d+)/gx),
		'files from the cache' => sum0($plan =~ /files\ answered=(\d+)/gx));
}

# A plan may have fewer vector nodes, as long as the server's nodes do not take their work. The server's calls include those for
# constants, catalogs and a second planning, so only a growth with the rows counts.
sub work_difference
{
	my (undef, $got, $expected) = @_;
	my %got = counters($got->{plan});
	my %typed = counters($expected->{plan});
	my %most = (%typed, 'server calls' => 2 * $typed{'server calls'} + 500);

	return q{} if $got->{error} || !grep { $got{$_} > $most{$_} } 'server nodes', 'server calls', 'files', 'row groups', 'rows one by one';
	return join(', ', map { "$_: $got{$_} (typed: $typed{$_})" } grep { $got{$_} != $typed{$_} } sort keys %typed)
		. ($ENV{PLANS} ? "\n$got->{plan}typed:\n$expected->{plan}" : q{});
}

# Describes the trial's first difference from the typed query, if it has one. A way may fail where it fails on the twin too: the
# planner drops a failing expression only beside a real constant.
sub difference
{
	my ($trial, $compare) = @_;

	for my $i (0 .. $#{ $trial->{scripts} })
	{
		my ($got, $expected) = ($trial->{results}[$i], $trial->{query}{results}[$i]);

		return if $expected->{error} || ($got->{error} && $trial->{twin}[$i]{error});
		my $found = $compare->($trial, $got, $expected);
		return "$trial->{prepare}@{ $trial->{scripts} }[ 0 .. $i ]\n    $found" if $found;
	}
	return;
}

sub none_differ
{
	my ($name, @differences) = @_;

	is(scalar @differences, 0, $name);
	diag($_) for head($ENV{SHOWN} // 2, sort { length $a <=> length $b } @differences);
	return;
}

# Tests each way, and returns the sums of the typed queries' counters. The options are:
#   queries    SELECT statements that leave no row open
#   sample     how many of them are asked without ALL_WAYS
#   settings   statements that begin the session; the caches are off unless these turn them on
#   twin       further statements, after which the same queries read heap tables or use no vectors
#   sorted     matches the queries whose order has no ties; by default, those that end with a LIMIT
#   zoned      matches the queries whose join or sorted grouping reads a setting; a cursor runs them row by row, so only their rows are compared
#   warm_ups   how often each statement runs before it counts
#   database   postgres by default
sub ask_in_all_ways
{
	my ($node, %o) = @_;
	my $database = $o{database} // 'postgres';
	# With threads, chance decides how much a query reads before it reaches its LIMIT.
	my $counting = "LOAD '@{[ counting_module() ]}'; SET max_parallel_workers_per_gather = 0;";
	my $run = sub { my @scripts = @_; run_scripts($node, $database, "$o{settings} $counting", @scripts) };
	my $run_twin = sub { my @scripts = @_; run_scripts($node, $database, "$o{settings} $o{twin}", @scripts) };
	my @all = @{ $o{queries} };
	my $n = $ENV{ALL_WAYS} || !$o{sample} || $o{sample} > @all ? @all : $o{sample};
	my @typed = map { trial_of($_, $typed) } parsed($run, map { $all[ $_ * @all / $n ] } 0 .. $n - 1);
	my $sorted = $o{sorted} // qr/LIMIT\ \d+(?:\ OFFSET\ \d+)?\z/x;

	run_trials($run, $o{warm_ups} // 0, 'results', @typed);
	my @queries = map { +{ %{ $_->{query} }, results => $_->{results}, sorted => scalar($_->{query}{text} =~ $sorted) } } grep { !$_->{results}[0]{error} } @typed;
	for my $name (grep { !$ENV{WAYS} || /$ENV{WAYS}/x } pairkeys @ways)
	{
		my @trials = map { trial_of($_, $ways{$name}) } @queries;
		my $more_work = $name =~ /cursor/x ? $o{zoned} : $ways{$name}{more_work};

		run_trials($run, $o{warm_ups} // 0, 'results', @trials);
		run_trials($run_twin, 0, 'twin', grep { $_->{results}[0]{error} || $_->{results}[-1]{error} } @trials);
		cmp_ok(scalar(grep { !$_->{results}[0]{error} } @trials), '>', 0.7 * $n, "with $name, most of $n queries have an answer");
		none_differ("with $name, they give the typed rows", map { difference($_, \&answer_difference) } @trials);
		none_differ("with $name, they do no more work", map { difference($_, \&work_difference) } grep { !$more_work || $_->{query}{text} !~ $more_work } @trials);
	}
	return counters(join q{}, map { $_->{results}[0]{plan} } @queries);
}

1;
