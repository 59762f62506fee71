# Functions of numbers and dates, and IN lists, on vectors against a heap twin, with the edge values of each type.
use strict;
use warnings;
use Test::More;
use Twin;

# The "odd" columns have the values that a batch may not be able to compute, each in a row group of its own.
twin('functions', <<'END');
SELECT g AS id, nullif(g % 13 - 6, 6)::int2 AS s, nullif(r % 2001 - 1000, 7) AS i, (r % 97 - 48) * 100000000003 AS l,
	nullif((r % 4001 - 2000) / 8.0, 1)::numeric(12,3) AS n, ((r % 401 - 200) / 2.0)::numeric(6,1) AS m,
	CASE g % 5 WHEN 0 THEN (r % 81 - 40) / 2.0::float8 * (1 - g % 2 * 2) WHEN 1 THEN (r % 20001 - 10000) / 1000.0::float8
		WHEN 2 THEN (r % 2001 - 1000) / 200.0::float8 + (g % 19 - 9) * 1e-15::float8 WHEN 3 THEN sin(r) * 10.0::float8 ^ (g % 11 - 6) END AS d,
	nullif((r % 20001 - 10000) / 200.0, 3)::real AS f, nullif(date '1896-01-01' + r % 70000, '1970-01-01') AS day,
	timestamp '1999-12-25' + (r % 20000 - 10000) * interval '9 h 0.250001 s' AS ts,
	(ARRAY['2023-03-26 01:00Z', '2023-10-29 01:00Z', '2018-11-04 03:00Z', '2018-02-18 02:00Z', '2011-12-30 10:00Z', '1972-01-07 00:44:30Z', '2071-10-25 01:00Z',
		'2024-03-31 01:00Z', '1893-03-31 23:00Z', '2023-04-01 15:00Z', NULL]::timestamptz[])[g % 11 + 1] + g / 11 % 3 * interval '-24 h' + (g / 33 - 30) * interval '7.5 min' AS tz,
	'k' || nullif(g % 23, 5) AS few, repeat('x', g % 70) || r % 1500 AS many, md5((g % 9)::text)::uuid AS u,
	coalesce(('{-32768,32767}'::int2[])[odd], 1::int2) AS odd_s, coalesce(('{-2147483648,2147483647}'::int[])[odd], 1) AS odd_i,
	coalesce(('{-9223372036854775808,9223372036854775807,12345678901234567}'::int8[])[odd], 1) AS odd_l,
	coalesce(('{NaN,Infinity,-Infinity,1e300,-1e-300,2147483647.5,9223372036854775807,999999999999999.9}'::float8[])[odd], 1) AS odd_d,
	coalesce(('{0044-03-15 BC,0001-01-01,9999-12-31,10000-01-01,4713-01-01 BC,1799-12-31,2200-06-01,200000-01-01}'::date[])[odd], '2000-01-01') AS odd_day
FROM generate_series(1, 2000) g, abs(hashint4(g)) r, LATERAL (SELECT CASE WHEN g % 125 = 9 THEN g / 125 - 7 END) o (odd)
END

sub each_of
{
	my ($columns, @forms) = @_;
	my @made;
	for my $form (@forms) { push @made, map { $form =~ s/@/$_/gr } @{$columns}; }
	return @made;
}

my @rounding = map { "$_(@)" } qw(floor ceil ceiling round trunc sign abs);
my @casts = map { "@\::$_" } qw(int2 int4 int8 float4 float8), 'numeric(9,2)';
my @of_numerics = ('round(@, 2)', 'round(@, -1)', 'trunc(@, 1)', 'trunc(@, -2)', 'round(@, 6)', '@ % 0.7', 'mod(@, -3)', 'div(@, 0.3)', '- @');
computed('signs and rounding', q{}, each_of([qw(i n d f)], @rounding, '- @'), each_of([ 'n', 'coalesce(m, 0)', 'least(n, 1.5, m)' ], @of_numerics));
computed('casts', q{}, each_of([qw(i n f)], @casts), each_of(['d'], @casts[ 1 .. 5 ]), 'l::float4', 'abs(s)');
computed('rounded floats', q{}, each_of([qw(d::numeric f::numeric)], @rounding[ 0, 1, 3, 4 ], 'round(@, 2)', 'trunc(@, 3)', 'round(@, 7)'));
computed('rounded quotients', q{}, each_of([ 'n / 4', 'n / nullif(m, 0)', 'm / -0.008', 'l / 7.0' ], @rounding[ 0, 1, 3, 4 ], 'round(@, 1)'), '(n / 3)::int');
computed('division of integers', q{}, each_of([qw(i l odd_l)], '@ / 7', '@ % 10', '@ / 1', 'mod(@, 4000000000)', '@ / 9223372036854775807'), 'mod(i, nullif(s, 0))');
computed('powers', q{}, 'sqrt(abs(d))', 'ln(abs(d) + 1)', 'log(id)', 'exp(f)', 'power(d, 2)', 'id ^ f', 'sqrt(d * 0)');
computed('buckets', q{}, each_of([qw(i n d f)], 'width_bucket(@, -10, 20, 30)', 'width_bucket(@, 0, 1, 200)', 'width_bucket(@, -7, -2, 1)'), 'width_bucket(d, -0.3, 0.7, 10)');
computed('GREATEST and LEAST', q{}, (map { ("least($_)", "greatest($_)") } 's, i', 'i, l, NULL', 'd, -d', 'odd_d, f', 'day, ts', 'few COLLATE "C", many'),
	'-least(n, m, 0)', '-greatest(n, m, 0)', sql('SHOW server_version_num') < 190_000 ? ('least(n, m, 0)', 'greatest(n, m, 0)') : ());
computed('NaN and infinities', q{}, each_of(['odd_d'], @rounding, '- @', 'sqrt(abs(@))'));
computed('IS DISTINCT FROM', q{}, 's IS DISTINCT FROM i % 7', 'n IS NOT DISTINCT FROM m', q{few IS DISTINCT FROM 'k1'}, 'odd_d IS DISTINCT FROM odd_d + 0');
computed('IN lists', q{},
	map { ("$_->[0] IN ($_->[1])", "$_->[0] NOT IN ($_->[1], NULL)") } [ i => join ', ', map { $_ * $_ - 500 } 1 .. 40 ],
	[ 'l + id % 3 * id * id' => join ', ', map { $_ * 200000000006 } -30 .. 30 ], [ odd_l => '-9223372036854775808, 9223372036854775807, 2, 3, 4, 5, 6, 7, 8' ],
	[ n => '0.5, 1, 2.25, -7.125, 3, 4, 5, 6, 100.00' ], [ few => join ', ', map { "'k$_'" } 3 .. 14 ],
	[ many => join ', ', q{''}, map { "'" . 'x' x ($_ % 70) . "$_'" } 1 .. 1500 ], [ 'ts::date' => join ', ', map { "'2000-01-$_'" } 10 .. 25 ],
	[ u => join ', ', map { "md5('$_')::uuid" } 4 .. 14 ]);
same('limits and errors', q{}, each_of([qw(odd_s odd_i odd_l odd_d)], 'abs(@)', '- @', @casts), each_of([qw(odd_d d)], 'sqrt(@)', 'ln(@)', 'exp(@)', '@ ^ 0.5', '@ ^ -2'),
	'width_bucket(odd_d, 0, 9, 3)', 'width_bucket(d, 1, 1, 3)', 'width_bucket(n, 9, 0, 3)', 'width_bucket(d, 0, 9, 0)', 'width_bucket(m, 0.05, 9, 3)',
	'round(odd_d::numeric, 9)', 'floor(odd_d::numeric)', 'round(odd_l::numeric, -1)', 'n::numeric(4,2)', 'n % m', 'floor(n / m)', 'mod(odd_l, -1)', 'div(odd_l, -1)',
	'floor((odd_l::numeric * 10 - 1) / odd_l)', 'floor((id * 100000000000000 - 0.1) / id)', 'floor((900000000000000000 - id % 2) / 300000000000000000::numeric)', 'n IN (1, 2, 3, 0.1251)');

my @fields = map { "extract($_ FROM @)" } qw(epoch doy week isoyear);
my @of_times = (@fields, 'extract(second FROM @)', q{date_part('epoch', @)}, q{date_part('second', @)}, q{@ + interval '1 day'}, q{@ - interval '13 mon -1 day 00:30'},
	q{@ + s * interval '1 day 1 s'}, q{date_bin('7 min 30 s', @, '2020-01-01')}, q{@ AT TIME ZONE 'America/Sao_Paulo'}, q{@ AT TIME ZONE 'utc'}, '@::timestamp', '@::timestamptz');
my @of_dates = (@fields, '@ + i', '@ - 7', q{@ - date '2001-02-03'}, q{@ + interval '1 mon'}, q{@ - interval '25 h'}, q{date_part('week', @)});
my @of_zones = ((map { "date_trunc('$_', tz)" } qw(minute hour day week month)), 'extract(hour FROM tz)', 'tz::date', 'tz::timestamp::timestamptz', 'day::timestamptz',
	q{(tz AT TIME ZONE 'UTC')::timestamptz}, q{tz + interval '1 day'}, q{tz + s % 2 * interval '1 day'}, q{tz + interval '1 mon 1 day'}, 'tz < tz::timestamp', 'tz >= day');
my @of_tools = ('floor(extract(epoch FROM tz) / 300) * 300', 'to_timestamp(floor(extract(epoch FROM tz) / 60) * 60)', 'to_timestamp(d * 1000)', 'extract(epoch FROM tz - ts::timestamptz)',
	q{date_trunc('hour', ts) + interval '5 min' * floor(extract(minute FROM ts) / 5)}, q{date_trunc('week', tz + interval '1 day') + interval '-1 day'},
	q{day + -extract(dow FROM day) * interval '1 day'}, 'trunc(extract(year FROM ts))::int', q{date_trunc('day', tz, 'Europe/Berlin')});
computed('dates and times', q{SET TimeZone = 'UTC';}, each_of([qw(ts tz)], @of_times), each_of(['day'], @of_dates), @of_tools);
computed("in zone $_", "SET TimeZone = '$_';", @of_zones) for qw(Europe/Berlin America/Sao_Paulo Pacific/Apia Africa/Monrovia Australia/Lord_Howe <-0330>03:30);
same('in a zone with daylight saving time all year', q{SET TimeZone = 'XXX0YYY,0/0,J365/25';}, 'ts::timestamptz', 'tz::timestamp');
same('distant dates', q{SET TimeZone = 'Europe/Berlin';}, each_of(['odd_day'], @of_dates, '@ + odd_i'), each_of([qw(odd_day::timestamp odd_day::timestamptz)], @of_times),
	'to_timestamp(odd_d)', q{ts + odd_l * interval '1 s'}, q{date_bin('1 mon', ts, ts)}, q{ts AT TIME ZONE 'No/Where'}, 'extract(second FROM day)');
same('infinite dates', q{}, each_of([ map { "CASE WHEN id = 9 THEN '$_' ELSE ts END" } qw(infinity -infinity) ], @of_times, q{@ - interval '2400 h'}, '@::date - 9', '@::date - day'));

# A function that counts its calls shows the granule.
sql(q{CREATE FUNCTION counted(t text) RETURNS text STABLE LANGUAGE plpgsql AS 'BEGIN RETURN t; END'});
my @formats = ('YYYY-MM-DD', 'IYYY-IW', 'FMMonth "Q"Q', 'HH12', 'p.m.', 'DD mi', 'SSSS', 'FF2', 'J OF TZ');
same("to_char in zone $_", "SET TimeZone = '$_';", map { "to_char(tz, '$_')" } @formats) for qw(Europe/Berlin Asia/Kathmandu);
same('to_char of local times', q{}, each_of([ 'ts', q{ts - interval '1 mon 90 min'}, q{ts + interval '0.75 s'}, q{tz AT TIME ZONE 'Australia/Lord_Howe'} ], q{to_char(@, 'MM-DD')}, q{to_char(@, 'HH24')}));
is( sql(q{BEGIN; SET track_functions = 'pl'; SET TimeZone = 'UTC'; SET cpu_operator_cost = 0.5;
		SELECT count(*) = pg_stat_get_xact_function_calls('counted'::regproc) FROM (SELECT counted(to_char(tz, 'YYYY-MM-DD')), count(*) FROM lake WHERE tz + interval '0' > '1980-01-01' GROUP BY 1) q;
		COMMIT}), 't', 'to_char is called once for each day');

done_testing();
