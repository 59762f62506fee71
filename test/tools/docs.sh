#!/bin/bash
# The tables of the manual that come from the extension itself: options, settings, functions and views.
#   test/tools/docs.sh check      fails when a page differs, or an object of the extension has no comment
#   test/tools/docs.sh write      puts them into the pages; test/tools/reference.pl says where
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

out=$ROOT/build/test/docs
mkdir -p "$out"
test/tools/server.sh start docs fresh || exit 1
trap 'test/tools/server.sh stop docs' EXIT
sql() {
	test/tools/server.sh psql docs -qAt -F $'\t' -v ON_ERROR_STOP=1 "$@" || exit 1
}
sql -c "SET client_min_messages = error; DROP EXTENSION IF EXISTS bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw" || exit 1

# Each line has a key, a tab and a row of Markdown. The key of an option is PLACE/FORMATS/NAME.
sql -v defaults="$out/defaults" -v imports="$out/imports" >"$out/options" <<'SQL'
CREATE TEMP VIEW option AS
SELECT o.*, coalesce(replace(substring(description FROM '^([a-z_, ]+): '), ' ', ''), '') AS formats
FROM bifang.options() WITH ORDINALITY o;
SELECT format('%s/%s/%s', CASE WHEN applies_to LIKE '%foreign table%' THEN 'table' ELSE lower(substring(applies_to FROM '(server|mapping|column|IMPORT)')) END,
		CASE WHEN name <> 'location' THEN formats END, name),
	format('| `%s`%s | %s | %s | %s |', name, CASE WHEN role = 'pg_read_server_files' THEN ' †' WHEN role IS NOT NULL THEN ' ‡' END,
		replace(kind, '"', '`'), replace(replace(default_value, '<', '&lt;'), 'setting bifang.', 'bifang.'),
		replace(CASE name WHEN 'location' THEN description ELSE regexp_replace(description, '^[a-z_, ]+: ', '') END, '|', '\|'))
FROM option ORDER BY ordinality;
SELECT name, '`' || name || '`' FROM option WHERE applies_to LIKE 'server, foreign table%' ORDER BY name COLLATE "C" \g :defaults
SELECT name, '`' || name || '`' FROM option WHERE applies_to LIKE '%, IMPORT%' ORDER BY name COLLATE "C" \g :imports
SQL
sql >"$out/settings" <<'SQL'
SELECT substr(name, 8), format('| `%s` | %s | %s | %s |', name,
	CASE WHEN boot_val IN ('-1', '0') THEN boot_val
		WHEN unit IN ('kB', '8kB', 'B', 'MB') THEN pg_size_pretty(pg_size_bytes(boot_val || unit))
		WHEN unit = 's' THEN (SELECT boot_val::int / seconds || ' ' || word FROM (VALUES (86400, 'd'), (3600, 'h'), (60, 'min'), (1, 's')) u (seconds, word)
			WHERE boot_val::int % seconds = 0 ORDER BY seconds DESC LIMIT 1)
		ELSE concat_ws(' ', boot_val, unit) END,
	CASE context WHEN 'user' THEN 'anyone' WHEN 'sighup' THEN 'file' ELSE context END,
	concat_ws(' ', regexp_replace(short_desc, '^Sets the', 'The'), extra_desc))
FROM pg_settings WHERE name LIKE 'bifang.%' ORDER BY name COLLATE "C";
SQL
sql -v uncommented="$out/uncommented" -v relations="$out/relations" -v columns="$out/columns" >"$out/functions" <<'SQL'
CREATE TEMP VIEW object AS
SELECT classid, objid, obj_description(objid, classid::regclass::name) AS about, pg_describe_object(classid, objid, 0) AS described
FROM pg_depend WHERE deptype = 'e' AND refclassid = 'pg_extension'::regclass
	AND refobjid = (SELECT oid FROM pg_extension WHERE extname = 'bifang_fdw') AND classid <> 'pg_type'::regclass;
CREATE TEMP VIEW relation AS
SELECT c.oid, relname, about, relkind = 'v' AND has_table_privilege('pg_monitor', c.oid, 'SELECT') AS is_public
FROM object JOIN pg_class c ON classid = 'pg_class'::regclass AND c.oid = objid WHERE relkind IN ('r', 'v');
CREATE TEMP VIEW view_column AS
SELECT relname, attnum, attname, col_description(oid, attnum) AS about FROM relation JOIN pg_attribute ON attrelid = oid WHERE is_public;

SELECT proname, format('| `bifang.%s(%s)` | %s | %s |', proname,
	regexp_replace(replace(replace(pg_get_function_arguments(oid), 'timestamp with time zone', 'timestamptz'), ' DEFAULT ', ' = '),
		'"|,? ?\mOUT [^,)]*|::[a-z]+(\[\])?|(?<=\w) (text|name)(?= =|,|$)|(?<="table") regclass', '', 'g'),
	CASE WHEN proretset THEN 'Rows of ' ELSE '' END || coalesce(
		(SELECT '`' || string_agg(name, ', ' ORDER BY n) || '`' FROM unnest(proargnames, proargmodes) WITH ORDINALITY a (name, mode, n) WHERE mode IN ('o', 'b', 't')),
		nullif(prorettype, 'void'::regtype)::regtype::text), about)
FROM object JOIN pg_proc ON classid = 'pg_proc'::regclass AND oid = objid
WHERE prorettype NOT IN ('fdw_handler'::regtype, 'table_am_handler'::regtype, 'event_trigger'::regtype)
ORDER BY proname, pg_get_function_arguments(oid) COLLATE "C";
SELECT relname, format('| `bifang.%s` | %s |', relname, about) FROM relation WHERE NOT is_public ORDER BY relname \g :relations
-- The first line of a view has its comment. Columns with the same comment share a row.
SELECT relname, line FROM (
	SELECT relname, 0 AS attnum, about AS line FROM relation WHERE is_public
	UNION ALL
	SELECT relname, min(attnum), format('| %s | %s |', '`' || string_agg(attname, ', ' ORDER BY attnum) || '`', about)
	FROM view_column GROUP BY relname, about) l ORDER BY relname, attnum \g :columns
SELECT described FROM object WHERE about IS NULL UNION ALL SELECT format('column %s.%s', relname, attname) FROM view_column WHERE about IS NULL \g :uncommented
SQL

pages="docs/reference/options.md docs/reference/settings.md docs/reference/functions.md docs/reference/views.md src/options/README.md src/pg/catalog/rows/README.md"
rc=0
test/tools/reference.pl "$out" "$out" $pages || rc=1
for page in $pages; do
	case ${1:-check} in
		write) cp "$out/${page//\//_}" "$page" ;;
		check) diff -u "$page" "$out/${page//\//_}" || {
			echo "FAIL $page is out of date: make docs-tables"
			rc=1
		} ;;
		*) die "check or write" ;;
	esac
done
[ ! -s "$out/uncommented" ] || {
	sed 's/$/: no COMMENT/' "$out/uncommented"
	rc=1
}
exit $rc
