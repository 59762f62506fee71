# Queries on the documents of Documents.pm. The table is called TBL, and has the columns id, k, doc (jsonb) and js (json, the same text).
#
# No query can raise two different errors, since it is not promised which row fails first. An expression that can fail at all stands only
# where PostgreSQL computes it for every row. A query can have several statements, with ";;" between them.
package DocumentQueries;

use strict;
use warnings;
use utf8;
use Exporter 'import';
use Documents qw(@MEMBERS @EDGES pick chance string_of);

our @EXPORT_OK = qw(fixed_queries edge_queries random_query);

my @TYPES = qw(int2 int4 int8 numeric float4 float8 boolean timestamptz uuid);
my @NUMERIC = @TYPES[ 0 .. 5 ];
# By a member's kind, the casts that succeed: of its text, and of its jsonb.
my %CASTS = (
	int2 => [ \@NUMERIC, \@NUMERIC ],
	'int2 or null' => [ \@NUMERIC, [] ],
	int8 => [ ([ @TYPES[ 2 .. 5 ] ]) x 2 ],
	decimal => [ [ @TYPES[ 3 .. 5 ], 'numeric(20,1)' ], [ @TYPES[ 2 .. 5 ] ] ],
	number => [ ([qw(numeric float8)]) x 2 ],
	digits => [ \@NUMERIC, [] ],
	boolean => [ (['boolean']) x 2 ],
	truth => [ ['boolean'], [] ],
	time => [ ['timestamptz'], [] ],
	uuid => [ ['uuid'], [] ]);
my @COMPARISONS = qw(= <> < <= > >=);

our $has_json_value = 0;    ## no critic (ProhibitPackageVars)

sub literal { my ($text) = @_; return q{'} . ($text =~ s/'/''/grx) . q{'}; }
sub array_literal { my @texts = @_; return literal('{' . join(q{,}, map { q{"} . s/(["\\])/\\$1/grx . q{"} } @texts) . '}'); }
sub member { my ($kinds) = @_; return pick(grep { $_->{kind} =~ $kinds } @MEMBERS); }
sub sample { my ($member) = @_; return $member->{make}->(1 + int rand 3000, 3000) // 1; }
sub is_position { my ($step) = @_; return ref $step; }
sub key_of { my ($step) = @_; return is_position($step) ? ${$step} : $step; }
sub operand { my ($step) = @_; return is_position($step) ? ${$step} : literal($step); }

# A member's path, or one that leads further or nowhere. A reference to a number is a position in an array.
sub any_path
{
	my $member = pick(@MEMBERS);
	my @path = @{ $member->{path} };

	return (\pick(0, 1, -1), chance(0.5) ? 'state' : ()) if chance(0.04);
	return ('d') x pick(2, 5, 11, 12, 13) if $path[0] eq 'd';
	return (@path, pick(\0, \1, \-1, \-3, '0'), chance(0.4) ? pick(qw(qty sku a)) : ()) if $member->{kind} =~ /array|any|object/x && chance(0.5);
	return (@path, pick('a', 'absent', \0)) if chance(0.08);
	return @path;
}

# One of the ways to write a path, for a value as JSON or as text.
sub reach
{
	my ($column, $as_text, @path) = @_;
	my $type = $column =~ /js\z/x ? 'json' : 'jsonb';
	my ($arrow, $suffix) = $as_text ? (q{>}, '_text') : (q{}, q{});
	my @keys = map { key_of($_) } @path;
	my $arrows = join(' -> ', $column, map { operand($_) } @path[ 0 .. $#path - 1 ]) . " ->$arrow " . operand($path[-1]);
	my $subscripts = $column . join q{}, map { '[' . operand($_) . ']' } @path;

	return pick("($arrows)", "($arrows)", "($column #>$arrow " . array_literal(@keys) . ')',
		"${type}_extract_path$suffix($column, " . join(', ', map { literal($_) } @keys) . ')',
		$type eq 'json' ? () : $as_text ? "($subscripts #>> '{}')" : "($subscripts)");
}

sub text_at { my ($t, @path) = @_; return reach($t . (chance(0.2) ? 'js' : 'doc'), 1, @path); }
sub jsonb_at { my ($t, @path) = @_; return reach("${t}doc", 0, @path); }

sub json_path
{
	my @path = @_;

	return q{$} . join q{}, map { !is_position($_) ? q{.} . string_of($_) : ${$_} < 0 ? '[last]' : "[${$_}]" } @path;
}

sub scalar_like
{
	my ($member) = @_;
	my $value = sample($member);

	return $value =~ /\A[[{]/x || chance(0.15) ? pick(qw(1 1.0 "open" "1" null true)) : $value;
}

sub path_predicate
{
	my ($depth, $subject, $member) = @_;
	my $inner = sub { path_predicate($depth - 1, $subject, $member) };
	my $at = $subject . ($member->{kind} =~ /array|object|any/x ? pick(q{}, '[*]', '.qty', '.a', '[*].sku', '[0]') : q{});

	return pick('(%s && %s)', '(%s || %s)') =~ s/%s/$inner->()/gerx if $depth > 0 && chance(0.3);
	return pick('!(%s)', '(%s) is unknown') =~ s/%s/$inner->()/erx if $depth > 0 && chance(0.15);
	return pick("exists($at)", "exists($at ? (@ > 1))", "$at starts with " . pick(qw("a" "op" ""))) if chance(0.2);
	return "$at " . pick(qw(== == != < <= > >=)) . q{ } . scalar_like($member);
}

sub path_condition
{
	my ($t) = @_;
	my $member = pick(@MEMBERS);
	my $mode = pick(q{}, 'lax ', 'strict ');
	my $path = json_path(@{ $member->{path} });
	my $silent = $mode eq 'strict ' ? ', silent => true' : q{};
	my $exists = literal($mode . pick(json_path(any_path()), map({ "$path$_ ? (" . path_predicate(2, q{@}, $member) . ')' } q{}, q{}, '[*]'),
		'$ ? (' . path_predicate(1, q{@} . substr($path, 1), $member) . ')'));
	my $match = literal($mode . path_predicate(2, $path, $member));

	return pick("${t}doc @? $exists", "${t}doc @? $exists", "${t}doc @@ $match", "jsonb_path_exists(${t}doc, $exists$silent)", "jsonb_path_match(${t}doc, $match)",
		jsonb_at($t, @{ $member->{path} }) . ' @? ' . literal("$mode\$ ? (" . path_predicate(1, q{@}, $member) . ')'),
		$has_json_value ? "JSON_EXISTS(${t}doc, $exists" . pick(q{}, ' TRUE ON ERROR', ' UNKNOWN ON ERROR') . ')' : ());
}

sub containment
{
	my ($t) = @_;
	my $member = pick(@MEMBERS);
	my @path = @{ $member->{path} };
	my $value = chance(0.2) ? pick(qw({} [] null "open" ["open"] [{}] [{"qty":1}] {"a":1} 1.0)) : sample($member);
	my @outer = splice @path, 0, chance(0.7) ? 0 : 1 + rand @path;

	$value = '{' . string_of($_) . ": $value}" for reverse @path;
	$value =~ s/\A[{]/{"state": "open", /x if @path && !@outer && chance(0.25);
	my ($have, $wanted) = (@outer ? jsonb_at($t, @outer) : "${t}doc", literal($value));
	return pick("$have @> $wanted", "$have @> $wanted", "$wanted <@ $have", "$have <@ $wanted");
}

sub existence
{
	my ($t) = @_;
	my $where = pick("${t}doc", "${t}doc", jsonb_at($t, @{ member(qr/object|array|any|string/x)->{path} }));
	my $key = sub { chance(0.3) ? pick(qw(a b open absent)) : pick(@MEMBERS)->{path}[-1] };

	return pick("$where ? " . literal($key->()), "$where " . pick('?|', '?&') . q{ } . array_literal(map { $key->() } 1 .. rand 4));
}

# A cast that never fails: the expression, its type and the member.
sub cast
{
	my ($t) = @_;
	my $member = pick(grep { $CASTS{ $_->{kind} } } @MEMBERS);
	my ($of_text, $of_jsonb) = @{ $CASTS{ $member->{kind} } };
	my $as_jsonb = @{$of_jsonb} && chance(0.4);
	my $type = pick(@{ $as_jsonb ? $of_jsonb : $of_text });
	my @path = @{ $member->{path} };

	# The text of 1e3 or -0 in json is another than in jsonb, but the same casts succeed.
	return (($as_jsonb ? jsonb_at($t, @path) : text_at($t, @path)) . "::$type", $type, $member);
}

sub json_value
{
	my ($t) = @_;
	my $type = pick('text', 'text', @TYPES);
	my $default = $type =~ /int|num|float|text/x ? q{DEFAULT '-7'} : 'NULL';
	my $path = literal(pick(q{}, 'strict ') . json_path(any_path()));
	my $call = "JSON_VALUE(${t}doc, $path" . ($type eq 'text' ? q{} : " RETURNING $type") . pick(q{}, " $default ON EMPTY", " $default ON ERROR") . ')';

	# PostgreSQL 18.6 gives a NULL document the default if the row before it got that.
	return ($call =~ /DEFAULT/x ? "CASE WHEN ${t}doc IS NOT NULL THEN $call END" : $call, $type);
}

# An expression that never fails, and its type.
sub value
{
	my ($t) = @_;
	my @path = any_path();
	my $json = jsonb_at($t, @path);

	return @{ pick(
		(sub { [ text_at($t, @path), 'text' ] }) x 4,
		(sub { [ (cast($t))[ 0, 1 ] ] }) x 5,
		(sub { [ $json, 'jsonb' ] }) x 2,
		sub { [ pick("jsonb_typeof($json)", 'json_typeof(' . reach("${t}js", 0, @path) . ')', reach("${t}js", 0, @path) . '::text', "${json}::text"), 'text' ] },
		sub { [ 'jsonb_array_length(' . jsonb_at($t, @{ member(qr/\Aarray\z/x)->{path} }) . ')', 'int4' ] },
		sub { [ "CASE jsonb_typeof($json) WHEN 'number' THEN ${json}::numeric WHEN 'array' THEN jsonb_array_length($json) END", 'numeric' ] },
		sub { [ 'coalesce(' . text_at($t, @path) . ', ' . text_at($t, any_path()) . ", '-')", 'text' ] },
		$has_json_value ? (sub { [ json_value($t) ] }) x 3 : ())->() };
}

sub comparison
{
	my ($t) = @_;
	my ($cast, $type, $member) = cast($t);
	my $constant = sub { my $text = sample($member) =~ s/\A"|"\z//grx; $text =~ /null|\\/x ? 'NULL' : literal($text) . ($type =~ /int/x && $text =~ /[.]/x ? '::numeric' : q{}) };

	return $cast if $type eq 'boolean' && chance(0.5);
	return "$cast " . pick((map { "$_ %s" } @COMPARISONS), 'BETWEEN %s AND %s', 'IN (%s, %s, %s)', 'NOT IN (%s, %s)', 'IS DISTINCT FROM %s') =~ s/%s/$constant->()/gerx;
}

sub text_condition
{
	my ($t) = @_;
	my $text = text_at($t, chance(0.6) ? @{ member(qr/string|any|digits|decimal|truth/x)->{path} } : any_path());
	my $constant = sub { literal(pick(qw(open paid lost 1 1.0 1.50 12 true null {} a"b é Straße), q{}, "tab\t")) };

	return "$text " . pick('= %s', '= %s', '<> %s', '< %s', '>= %s', 'IN (%s, %s, %s)', 'NOT IN (%s, %s)', q{LIKE 'a%'}, q{LIKE '%1_%'}, q{ILIKE '%E%'}, 'IS NULL',
		'IS NOT NULL') =~ s/%s/$constant->()/gerx;
}

sub jsonb_condition
{
	my ($t) = @_;
	my $member = pick(@MEMBERS);
	my $json = jsonb_at($t, @{ $member->{path} });

	return pick("$json " . pick(qw(= = <> >)) . q{ } . literal(sample($member)), "$json IN ('null', '1.0', '\"open\"')",
		jsonb_at($t, any_path()) . pick(' IS NULL', ' IS NOT NULL'), "jsonb_typeof($json) = " . literal(pick(qw(null number string object array boolean))));
}

# A condition that never fails.
sub condition
{
	my ($t, $depth) = @_;
	my $inner = sub { condition($t, ($depth // 2) - 1) };

	return pick('(%s AND %s)', '(%s OR %s)', '(%s OR %s)', '(NOT %s)', '(NOT %s)', '(%s IS NOT TRUE)', "(%s AND ${t}id % 3 > 0)") =~ s/%s/$inner->()/gerx
		if ($depth // 2) > 0 && chance(0.35);
	return '(' . pick((\&comparison, \&path_condition) x 3, (\&text_condition, \&containment) x 2, \&existence, \&jsonb_condition)->($t) . ')';
}

# An expression that fails with one message, or does not fail.
sub risky
{
	my @spoiled = @{ member(qr/spoiled/x)->{path} };

	return pick((map { $_->(q{}, @spoiled) . q{::} . pick(@NUMERIC) } (\&text_at, \&jsonb_at) x 2), jsonb_at(q{}, 'small') . '::int4',
		'jsonb_array_length(' . jsonb_at(q{}, pick(qw(nums state))) . ')',
		$has_json_value ? ("JSON_VALUE(doc, '\$.$spoiled[0]' RETURNING int ERROR ON ERROR)", q{JSON_VALUE(doc, '$.late' RETURNING int ERROR ON EMPTY)}) : ());
}

# Equal numbers can print differently, so these results do not depend on which of them stands for all.
sub aggregates
{
	my ($value, $type) = @_;

	return "count($value), " . pick("count(DISTINCT $value)", $type =~ /int|numeric/x ? ("sum($value)", "avg($value)") : (),
		$type =~ /int|text|time/x ? "min($value), max($value)" : (), $type =~ /float/x ? "max($value) + 0" : (), $type eq 'boolean' ? "bool_or($value)" : ());
}

sub grouped
{
	my ($value, $type, $rest) = @_;

	return 'SELECT ' . ($type =~ /numeric|float|jsonb/x ? 'min(id)' : $value) . ', count(*), sum(id), ' . aggregates(value(q{})) . " FROM TBL $rest GROUP BY $value";
}

sub join_key
{
	my ($t) = @_;

	return pick(text_at($t, 'seq') . '::int', jsonb_at($t, 'seq') . '::int8', text_at($t, qw(o a)) . "::int + ${t}id");
}

sub elements
{
	my $array = jsonb_at(q{}, @{ member(qr/\Aarray\z/x)->{path} });
	my $any = jsonb_at(q{}, any_path());
	my $function = pick(qw(jsonb_array_elements jsonb_array_elements_text));
	my $call = "$function(" . pick($array, $array, $array, "CASE WHEN jsonb_typeof($any) = 'array' THEN $any END") . ')';
	my $part = $function =~ /text/x ? 'e' : pick(q{e ->> 'sku'}, q{(e ->> 'qty')::int}, 'jsonb_typeof(e)', q{e #>> '{}'}, q{e @> '{"qty": 1}'});

	return pick("SELECT $part, count(*), sum(id) FROM TBL, $call e GROUP BY 1", "SELECT id, e FROM TBL, $call e WHERE <condition>",
		"SELECT $part, n, count(*) FROM TBL LEFT JOIN LATERAL $call WITH ORDINALITY x (e, n) ON true GROUP BY 1, 2",
		"SELECT id, <value>, n FROM TBL LEFT JOIN LATERAL $call WITH ORDINALITY x (e, n) ON ($part) IS NOT NULL AND n > 1",
		"SELECT id, $call FROM TBL WHERE <condition>", "SELECT $part, count(*) FROM (SELECT $call AS e FROM TBL) q GROUP BY 1",
		"SELECT count(*) FROM TBL WHERE EXISTS (SELECT FROM $call e WHERE ($part)::text IN ('open', '1', 'true', 'a'))",
		q{SELECT e, count(*) FROM TBL, json_array_elements_text(js -> 'tags') e GROUP BY 1});
}

my @PLACES = (
	(sub { 'SELECT count(*), sum(id) FROM TBL WHERE <condition>' }) x 5,
	(sub { 'SELECT id, <value>, <value> FROM TBL WHERE <condition>' }) x 2,
	sub { 'SELECT ' . pick('doc', 'js', q{*}) . ' FROM TBL WHERE <condition> AND <condition>' },
	(sub { 'SELECT <condition>, count(*), sum(id) FROM TBL GROUP BY 1' }) x 3,
	(sub { grouped(value(q{}), pick(q{}, 'WHERE <condition>')) }) x 4,
	sub { 'SELECT (<value>)::text, count(*), sum(id) FROM TBL GROUP BY 1' },
	(sub { 'SELECT ' . aggregates(value(q{})) . ', sum(id) FILTER (WHERE <condition>) FROM TBL' }) x 2,
	sub { 'SELECT id, <value> FROM TBL ORDER BY 2 ' . pick(q{}, 'DESC', 'DESC NULLS LAST') . ', id LIMIT 20' },
	sub { 'SELECT id, doc FROM TBL WHERE <condition> ORDER BY <value>, id DESC LIMIT 5' },
	sub { 'SELECT a.id, <value a.>, <value b.> FROM TBL a ' . pick(q{}, qw(LEFT RIGHT FULL)) . ' JOIN TBL b ON ' . join_key('a.') . ' = ' . join_key('b.') },
	sub { 'SELECT (<value b.>)::text, count(*) FROM TBL a LEFT JOIN TBL b ON a.id = ' . join_key('b.') . ' + 1 AND <condition b.> WHERE <condition a.> GROUP BY 1' },
	sub { 'SELECT s.name, ' . aggregates(value('a.')) . ' FROM TBL a JOIN states s ON s.name = ' . text_at('a.', pick(['state'], [qw(o b)])->@*) . ' GROUP BY 1' },
	sub { 'SELECT count(*), sum(id) FROM TBL a WHERE ' . pick(q{}, 'NOT') . ' EXISTS (SELECT FROM TBL b WHERE ' . join_key('b.') . ' = a.id + 1 AND <condition b.>)' },
	sub { 'SELECT id, rank() OVER (PARTITION BY <value> ORDER BY <value>), lag(<value>) OVER (ORDER BY id) FROM TBL' },
	sub { 'SELECT (<value>)::text, count(*) FROM (SELECT id, doc, js FROM TBL WHERE <condition> ' . pick(q{}, 'OFFSET 0', 'ORDER BY id LIMIT 2000') . ') q GROUP BY 1' },
	sub { 'WITH q AS ' . pick(q{}, 'MATERIALIZED') . q{ (SELECT id, doc -> 'o' AS o, <value> AS v FROM TBL) SELECT o ->> 'b', o -> 'p' ? 'q', count(v) FROM q GROUP BY 1, 2} },
	sub { 'SELECT (<value>)::text, count(*) FROM (SELECT * FROM TBL WHERE <condition> UNION ALL SELECT * FROM ' . pick(qw(TBL heap)) . ' WHERE id < 1500) q GROUP BY 1' },
	sub { 'DROP VIEW IF EXISTS v;; CREATE TEMP VIEW v AS SELECT id, <value> AS x, <condition> AS c FROM TBL;; SELECT x::text, sum(id) FROM v WHERE c GROUP BY 1' },
	sub { pick(map { "TRUNCATE $_;; INSERT INTO $_ SELECT id, (<value>)::text, <jsonb> FROM TBL WHERE <condition>;; TABLE $_" } qw(heap_sink lake_sink)) },
	sub {
		my @runs = map { 'EXECUTE p(' . join(', ', literal(pick(@MEMBERS)->{path}[0]), int rand 10, literal(pick(qw({"state":"open"} {"o":{"a":1}} {})))) . ')' } 1, 2;
		my $condition = pick(q{(doc ->> 'small')::int > $2}, 'doc @> $3', 'doc ? $1', q{doc -> 'tags' ->> ($2 % 2) = 'open'}, '<condition>');

		join ';; ', 'DEALLOCATE ALL', 'PREPARE p(text, int, jsonb) AS SELECT ' . pick('doc ->> $1', '(<value>)::text') . ", sum(id) FROM TBL WHERE $condition GROUP BY 1", @runs;
	},
	(\&elements) x 4,
	sub { pick('SELECT count(*) FROM TBL WHERE % > 100', 'SELECT id FROM TBL WHERE % = 3', 'SELECT max(%) FROM TBL', 'SELECT id, % FROM TBL') =~ s/%/risky()/erx },
	sub { pick('SELECT max(%) FROM TBL WHERE @', 'SELECT max(%) FILTER (WHERE @) FROM TBL', 'SELECT count(*) FROM TBL WHERE CASE WHEN @ THEN % > 3 END')
		=~ s/([%@])/$1 eq '%' ? risky() : '<condition>'/gerx });

my %PARTS = (condition => \&condition, value => sub { (value(@_))[0] }, jsonb => sub { jsonb_at(@_, any_path()) });

sub random_query { return pick(@PLACES)->() =~ s/<(condition|value|jsonb)[ ]?(\w[.])?>/$PARTS{$1}->($2 \/\/ q{})/gerx; }

# Each cast and each function that can fail, for each edge value by itself.
sub edge_queries
{
	my @expressions = ((map { "(doc ->> 'edge')::$_" } @TYPES), (map { "(doc -> 'edge')::$_" } @TYPES[ 0 .. 6 ]), (map { "(js ->> 'edge')::$_" } qw(int4 numeric float8)),
		q{jsonb_array_length(doc -> 'edge')}, q{jsonb_array_elements_text(doc -> 'edge')}, q{jsonb_path_exists(doc, 'strict $.edge[0].a')},
		q{jsonb_path_match(doc, '$.edge')}, $has_json_value ? map { "JSON_VALUE(doc, '\$.edge' RETURNING $_ ERROR ON ERROR)" } qw(text int4 numeric boolean) : ());
	my @queries;

	for my $k (0 .. $#EDGES)
	{
		# Documents that are no objects have k = -1.
		push @queries, map { "SELECT $_, count(*) FROM TBL WHERE k = $k GROUP BY 1" } @expressions;
	}
	return @queries;
}

# One query for each operator, and for what random ones would seldom meet.
sub fixed_queries
{
	return split /\n/x, <<'END';
SELECT * FROM TBL
SELECT doc ->> 'edge', js ->> 'edge', (doc -> 'edge')::text, jsonb_typeof(doc -> 'edge'), count(*) FROM TBL GROUP BY 1, 2, 3, 4
SELECT doc IS NULL, doc -> 'small' IS NULL, doc ->> 'small' IS NULL, doc ? 'small', doc -> 'small' = 'null', jsonb_typeof(doc), sum(id) FROM TBL GROUP BY 1, 2, 3, 4, 5, 6
SELECT doc #>> '{o,b}', sum(doc['o']['a']::int), sum((doc ->> 'price')::numeric), sum((doc ->> 'scales')::numeric), max((doc ->> 'big')::int8) FROM TBL GROUP BY 1
SELECT id, doc -> 'o', doc ->> 'mixed', doc ->> 'name', doc ->> '', doc ->> 'ключ', doc ->> 0, doc #>> '{0}', doc ->> 'late', doc ->> 'rare', doc ->> 'turns' FROM TBL
SELECT doc FROM TBL WHERE (doc ->> 'seq')::int BETWEEN 1490 AND 1510
SELECT count(*), sum(id) FROM TBL WHERE doc ->> 'late' IS NULL AND NOT doc ? 'early' AND doc ->> 'turns' = '3'
SELECT count(*), sum(id) FROM TBL WHERE doc @> '{"o": {"p": {"q": 1.000}}}' OR doc -> 'tags' @> '"lost"' OR doc @> '["state"]'
SELECT doc @? '$.o.a ? (@ > 3)', doc @@ 'strict $.o.a > 3', doc @? '$.items[*] ? (@.qty > 3 && @.sku starts with "a")', sum(id) FROM TBL GROUP BY 1, 2, 3
SELECT e, count(*), sum(jsonb_array_length(doc -> 'items')) FROM TBL, jsonb_array_elements_text(doc -> 'tags') e GROUP BY 1
SELECT min(id), count(*), count(DISTINCT doc -> 'scales'), count(DISTINCT doc['items']) FROM TBL GROUP BY doc -> 'edge', doc -> 'small'
SELECT array_agg(first) FROM (SELECT min(id) AS first FROM TBL GROUP BY doc ->> 'state', doc -> 'mixed' ORDER BY doc ->> 'state', doc -> 'mixed' DESC) q
SELECT jsonb_path_query_first(doc, '$.o.*')::text, doc @? '$.items[0].sku ? (@ like_regex "b")', doc @? '$.o.a ? (@ == $.small)', count(*) FROM TBL GROUP BY 1, 2, 3
SELECT id, lag(doc ->> 'edge') OVER (ORDER BY id), count(*) OVER (PARTITION BY doc -> 'scales') FROM TBL
SELECT (doc ->> 'at')::timestamptz, (doc ->> 'at')::timestamp, (doc ->> 'at')::date, (doc ->> 'uid')::uuid, count(*) FROM TBL GROUP BY 1, 2, 3, 4
SELECT to_char((doc ->> 'at')::timestamptz, 'YYYY HH24'), extract(dow FROM (doc ->> 'at')::date), count(*) FROM TBL GROUP BY 1, 2
SELECT doc @> jsonb_build_object('o', jsonb_build_object('a', 1), 'tags', jsonb_build_array('open')), doc -> 'scales' = to_jsonb(1.5), sum(id) FROM TBL GROUP BY 1, 2
SELECT d ->> 'state', v ->> 'a', count(*) FROM (SELECT doc, doc -> 'o' FROM TBL UNION ALL SELECT doc -> 'o', doc FROM TBL WHERE id < 99) u (d, v) GROUP BY 1, 2
SELECT g, (SELECT count(*) FROM TBL WHERE doc -> 'o' ->> 'a' = g::text), (SELECT max(doc ->> 'state') FROM TBL WHERE k = g) FROM generate_series(1, 4) g
SELECT doc FROM TBL WHERE doc ->> 'scales' IN ('1.50', '-0.5', '0.0', '0.0000001', '1.23456789') AND k < 20
SELECT * FROM TBL ORDER BY (doc ->> 'price')::numeric DESC NULLS LAST, id LIMIT 7 OFFSET 3
SELECT doc, id FROM TBL WHERE doc ->> 'turns' = '3' ORDER BY doc['o']['a'], 2 DESC LIMIT 100
SELECT t FROM TBL t WHERE doc ? 'at' ORDER BY (doc ->> 'at')::timestamptz DESC FETCH FIRST 2 ROWS WITH TIES
SELECT g, (SELECT array_agg(doc ORDER BY id) FROM (SELECT id, doc FROM TBL WHERE k > g ORDER BY doc ->> 'name' DESC, id LIMIT 3) q) FROM generate_series(1, 3) g
SELECT * FROM generate_series(1, 3) g, LATERAL (SELECT doc FROM TBL WHERE k = g ORDER BY (doc -> 'seq')::int * g NULLS LAST, id LIMIT 2) l
SELECT doc FROM TBL WHERE id <> 0 AND jsonb_typeof(doc -> 'x1') = 'number' ORDER BY (doc ->> 'x1')::int, id LIMIT 5
SELECT id FROM TBL WHERE (doc ->> 'name') COLLATE "C" > 'a' AND (doc ->> 'state')::varchar <> 'open'
SELECT doc FROM TBL WHERE jsonb_path_exists(doc, '$.o.p') ORDER BY doc ->> 'num', id LIMIT 5
SELECT EXISTS (SELECT * FROM TBL ORDER BY (doc ->> 'state')::int LIMIT 1)
SELECT doc FROM (SELECT doc, 1 / 0 AS x FROM TBL ORDER BY doc ->> 'seq', id LIMIT 2) q
SELECT id FROM TBL WHERE doc @? '$.o.a ? (@ > 5)' AND jsonb_typeof(doc -> 'o') = 'array'
SELECT id FROM TBL WHERE doc @@ '$.items.qty == 14'
SELECT count(*) FROM TBL WHERE (doc ->> 'x1')::int > 100
SELECT count(*) FROM TBL, jsonb_array_elements(doc -> 'nums')
END
}

1;
