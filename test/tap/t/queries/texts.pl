# Functions of texts and dates on vectors against a heap twin, under collations and time zones.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('texts', fsync => 'off', jit => 'off', log_statement => 'none', parallel_setup_cost => '1e12');

$node->safe_psql('postgres', "CREATE DATABASE utf8 TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'");
sub sql { return $node->safe_psql('utf8', "SET client_min_messages = warning; SET client_encoding = UTF8; $_[0]"); }

# Column "few" comes from a dictionary, and "many" hardly repeats. The last rows are live.
sql(<<'END');
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE TABLE heap AS
WITH w(words) AS (SELECT ARRAY['', ' ', 'a', 'Ab', 'I', 'ii', '/', '//', 'x_%', 'Straße', 'İı', 'ПРИвет', '漢字', '𐐀😀', 'é', U&'I\0307', 'άι', 'ǅﬁ',
	'http://Example.COM/Some/Longer/Path', NULL])
SELECT g AS id, words[g % 20 + 1] || words[g / 20 % 5 * 3 + 1] AS few,
	words[g % 20 + 1] || words[g / 20 % 19 + 1] || CASE WHEN g % 3 > 0 THEN (g * 7919 % 6007)::text ELSE '' END || words[g / 7 % 19 + 1] AS many,
	CASE WHEN g % 1000 = 0 THEN 'ΟΔΟΣ ΣΑ' ELSE 'A' END AS sigma, nullif(g % 13 - 4, 8) AS n, g % 700 AS k,
	nullif(timestamptz '1961-01-01 00:00Z' + g * 7919 % 6007 * interval '5 days 03:17:11.25', '1961-01-01 00:00Z') AS tz,
	timestamp '2023-12-20' + g * interval '71 min 0.5 s' AS ts, CASE WHEN g < 6000 THEN date '1895-01-01' + g * 11 ELSE '0044-03-15 BC' END AS day
FROM w, generate_series(1, 6000) g;
SELECT bifang.copy_query('lake', 'lake', 'SELECT * FROM heap WHERE id <= 5000');
SELECT bifang.flush('lake');
INSERT INTO lake SELECT * FROM heap WHERE id > 5000;
ANALYZE heap, lake;

CREATE FUNCTION answer(query text, rel text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT count(*) || '' '' || sum(hashtext(q::text)) FROM q', replace(query, 'TABLE', rel)) INTO result;
	RETURN result;
EXCEPTION WHEN data_exception OR feature_not_supported THEN
	RETURN sqlerrm;
END$$;
CREATE FUNCTION plan(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, VERBOSE, TIMING off, FORMAT yaml) ' || replace(query, 'TABLE', 'lake') INTO result;
	RETURN result;
END$$;
END

my $eager = 'SET cpu_operator_cost = 0.5; SET bifang.thread_rows_min = 0;';

sub array_of { my @texts = @_; return 'unnest(ARRAY[' . join(', ', map { "\$q\$$_\$q\$" } @texts) . ']) query'; }

# The queries give the heap's answers. If there is a pattern, all their plans match it.
sub agree
{
	my ($name, $settings, $pattern, @queries) = @_;
	my $all = array_of(@queries);
	my $planned = defined $pattern ? "OR plan(query) !~ '$pattern'" : q{};

	is(sql("$eager $settings SELECT query FROM $all WHERE answer(query, 'lake') IS DISTINCT FROM answer(query, 'heap') $planned"), q{}, $name);
	return;
}

# A condition is tested in the scan only if it needs no call.
my $no_call = '^(?!.*Not Filtered on Vectors).*by filter: [1-9]';
my $on_vectors = '^(?!.*one by one: [1-9]).*Vector Aggregate';
sub grouped { my @keys = @_; return map { "SELECT $_, sum(id) FROM TABLE GROUP BY 1" } @keys; }
sub filtered { my @conditions = @_; return map { "SELECT id FROM TABLE WHERE $_" } @conditions; }
sub of_both { my @forms = @_; return map { (s/@/few/gr, s/@/many/gr) } @forms; }

my @functions = ('length(@)', q{strpos(@, 'т')}, q{position('/S' IN @)}, 'strpos(many, few)', 'substr(@, 3)', 'substring(@ FROM -1 FOR 12)', 'substr(@, n, 9)',
	'left(@, n)', 'right(@, n)', 'left(@, 17)', 'right(@, -9)', q{split_part(@, '/', 3)}, q{split_part(@, '//', -2)}, 'split_part(many, few, nullif(n, 0))',
	'btrim(@)', q{ltrim(@, 'aA/')}, q{rtrim(@, '')}, q{@ || '-' || few}, q{replace(@, '/', 'ää')}, q{replace(many, few, '')}, 'left(@, NULL + n)',
	q{concat(@, ' ', few::varchar, NULL::text)}, 'CAST(@ AS varchar(3))', 'CASE WHEN n > 0 THEN upper(@) ELSE left(upper(@), 2) END');
agree('functions of texts', q{}, 'Vector Aggregate|NULL::text', grouped(of_both(@functions)));
agree('without a call', q{}, $no_call, filtered(map { "($_) IS NULL OR id + 0 > 3000" } grep { !/NULL [+]/ } map { s/@/many/gr } @functions));
agree('errors', q{}, undef, grouped('substr(many, 1, n)', q{split_part(few, '/', n)}, 'right(many, -2147483648)', 'substr(many, 2147483647, 9)'));
agree('patterns', q{}, $no_call, filtered(of_both(q{@ LIKE '_'}, q{@ NOT LIKE '%__т_%'}, q{@ LIKE '%x\_\%_%'}, q{@ LIKE '%_字%_'}, q{starts_with(@, 'x_%') IS NOT TRUE},
	q{@ ILIKE ANY ('{%PATH,_b%}')})));
agree('computed patterns', q{}, $no_call, filtered(q{many LIKE few || '%'}, q{many NOT LIKE '%' || left(few, 2) || '_%'}, q{few ILIKE '%' || right(many, 1)},
	q{many LIKE '_%' || replace(right(few, 2), '%', '\%') || '%%_'}, q{many NOT ILIKE '%' || few || '%'}, 'starts_with(many, few)', q{few LIKE left(many, n)}));
agree('and those that end with an escape', q{}, undef, filtered(q{many LIKE few || '\'}, q{many || '\' LIKE '%' || few || '\\'}, q{few LIKE NULL || many}));
agree('case in the conditions and the order of groups', q{}, 'Rows removed: [1-9]|Vector Sort',
	q{SELECT many FROM TABLE GROUP BY 1 HAVING count(*) > 9 OR many ILIKE '%STRAßE%'},
	q{SELECT many FROM TABLE GROUP BY 1 HAVING count(*) > 9 OR upper(many) = lower(many)},
	q{SELECT many FROM TABLE GROUP BY 1 HAVING count(*) > 0 ORDER BY lower(many) COLLATE "C" DESC, many COLLATE "C" LIMIT 9});
agree('and in an aggregate of groups', q{}, 'Vector Aggregate.*Vector Aggregate',
	'SELECT lower(many), upper(many), sum(c) FROM (SELECT many, count(*) c FROM TABLE GROUP BY 1) q GROUP BY 1, 2');

my @collations = ('default', 'C');
if (sql(q{SELECT count(*) FROM pg_collation WHERE collname = 'und-x-icu'}))
{
	push @collations, map { "$_-x-icu" } qw(en tr lt el);
	sql(q{CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false)});
	agree('a capital sigma stays on vectors', q{}, $on_vectors,
		grouped(map { qq{sigma COLLATE "en-x-icu" ILIKE '$_'} } '%item%', 'οδο_ _Α'));
	agree('unless the pattern has one', q{}, undef, grouped(map { qq{sigma COLLATE "en-x-icu" ILIKE '$_'} } '%οσ%', '%ος%', '%ΟΣ %', '%ΟΣ_ΣΑ', '%_Σ %'));
	agree('a nondeterministic collation', q{}, undef, filtered(q{many COLLATE blind LIKE 'a_%'}, q{strpos(few COLLATE blind, 'a') > 0}));
}
for my $collation (@collations)
{
	my @forms = map { s/@/(@ COLLATE "$collation")/r } 'lower(@)', 'upper(@)', q{@ ILIKE '%i%'}, q{@ NOT ILIKE '%приВ_т%'}, q{@ ILIKE '%' || upper(few)};

	agree("case under $collation", q{}, undef, grouped(of_both(@forms), $forms[0] =~ s/@/sigma/r));
	agree('without a call', q{}, $no_call, filtered($forms[2] =~ s/@/many/r)) if $collation !~ /^(tr|lt)/;
}

my @of_times = ((map { "date_trunc('$_', @)" } qw(second minute hour day week month quarter year)),
	(map { "extract($_ FROM @)" } qw(minute hour day dow isodow month quarter year)), q{date_part('hour', @)}, '@::date');
agree('timestamps and dates', q{}, undef, grouped((map { s/@/ts/r } @of_times), map { s/@/day/r } @of_times[ 4, 5, 8, 11, 15 ]));
agree("in zone $_", "SET TimeZone = '$_';", undef, grouped(map { s/@/tz/r } @of_times), grouped('day::timestamptz')) for 'UTC', '<+0545>-05:45';
agree("in zone $_", "SET TimeZone = '$_';", undef, grouped(map { s/@/tz/r } @of_times[ 0 .. 3, 8, 9 ])) for qw(Europe/Berlin Australia/Lord_Howe Africa/Monrovia);
agree('without a call', q{SET TimeZone = 'UTC';}, $no_call, filtered(map { "($_) IS NULL OR id + 0 > 3000" } map { s/@/tz/r } @of_times));
agree('also in a zone of whole hours', q{SET TimeZone = 'America/New_York';}, $no_call, filtered(q{date_trunc('hour', tz) = date_trunc('minute', tz)}));


# Each byte is a character here, also one that would continue a character of UTF-8.
$node->safe_psql('postgres', "CREATE DATABASE latin TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'");
my $latin = q{SELECT count(*) FILTER (WHERE s LIKE '___'), count(*) FILTER (WHERE s LIKE '%' || p || '_'), count(*) FILTER (WHERE s ILIKE '_' || p || '%') FROM};
my @counts = split /\n/x, $node->safe_psql('latin', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	CREATE TABLE heap AS SELECT chr(97 + g % 7 * 20) || chr(160 + g % 5 * 20) || repeat(chr(180), g % 3) AS s, chr(160 + g % 4 * 20) AS p FROM generate_series(1, 3000) g;
	CREATE FOREIGN TABLE lake (s text, p text) SERVER lake; INSERT INTO lake TABLE heap; $eager $latin lake; $latin heap});
is($counts[0], $counts[1], 'patterns in a single-byte encoding');
done_testing();
