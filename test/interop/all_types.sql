-- Every type that a lake table stores, with NULLs. Spark has no type for times of day and reads no
-- table with such a column, so those are in a table of their own.
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE TYPE pair AS (k int, v text);
CREATE FOREIGN TABLE all_types (
	id bigint NOT NULL, b boolean, i2 smallint, i int, f real, d double precision, n9 numeric(9,2), n18 numeric(18,4), n38 numeric(38,10),
	n numeric, day date, ts timestamp, tz timestamptz, s text, v varchar(20), c char(5), y bytea, u uuid, j json, jb jsonb, m mood,
	ints int[], texts text[], p pair) SERVER lake;
INSERT INTO all_types
SELECT g, g > 2500, g % 100, -g, g / 8.0, g / 7.0, g % 50 / 100.0, g * 1234.5678, g * 1e20 + g / 1e10,
	g / 4.0, date '1969-12-25' + g, timestamp '1969-12-31 23:59:59.999999' + g * interval '1 h',
	timestamptz '1969-12-31 23:59:59.999999+00' + g * interval '1 h', 'row ü€😀 ' || g, 'v' || g % 3, 'abcde', int4send(g), md5(g::text)::uuid,
	json_build_object('g', g), jsonb_build_array(g), (enum_range(NULL::mood))[1 + g % 2],
	ARRAY[g, NULL], ARRAY['a', g::text], (g, 'x')::pair
FROM generate_series(1, 5000) g;
INSERT INTO all_types (id) VALUES (0);
CREATE FOREIGN TABLE times_of_day (id int, t time) SERVER lake;
INSERT INTO times_of_day VALUES (1, '00:00:00.000001'), (2, '23:59:59'), (3, NULL);
