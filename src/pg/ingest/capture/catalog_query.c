/*
 * pg/ingest/capture/catalog_query.c: see catalog_query.h.
 *
 * A column that not every version has is read through to_jsonb().
 */
#include "pg/ingest/capture/catalog_query.h"

#include "mirror/labels.h"

#define VERSION_WITH_SCHEMAS 150000 /* in publications */

/* `roots`, `pub` and `pub_schema` come before these. */
static const char tree_sql[] =
	"tree (root, oid, path, attached, bounds) AS ("
	" SELECT oid, oid, ARRAY[oid], '', '[]'::jsonb FROM roots"
	" UNION ALL"
	" SELECT t.root, c.oid, t.path || c.oid, t.attached || i.xmin::text || ' ',"
	"  t.bounds || jsonb_build_object('values', pg_get_expr(c.relpartbound, 0), 'key', ("
	"   SELECT jsonb_agg(a.attname ORDER BY k.n)"
	"   FROM pg_partitioned_table p"
	"   CROSS JOIN unnest(p.partattrs::int2[]) WITH ORDINALITY k (attnum, n)"
	"   LEFT JOIN pg_attribute a ON a.attrelid = p.partrelid AND a.attnum = k.attnum"
	"    AND NOT EXISTS (SELECT FROM pg_collation WHERE oid = p.partcollation[k.n - 1]"
	"     AND NOT collisdeterministic)"
	"    AND EXISTS (SELECT FROM pg_opclass o JOIN pg_type y ON y.oid = o.opcintype"
	"     WHERE o.oid = p.partclass[k.n - 1] AND o.opcdefault"
	"      AND (y.typtype <> 'p' OR y.typname = 'anyenum'))"
	"   WHERE p.partrelid = t.oid))"
	" FROM tree t JOIN pg_inherits i ON i.inhparent = t.oid"
	" JOIN pg_class c ON c.oid = i.inhrelid AND c.relispartition"
	" WHERE to_jsonb(i) ->> 'inhdetachpending' IS DISTINCT FROM 'true'),"
	"pub_table AS ("
	" SELECT r.oid, r.prrelid, to_jsonb(r) ->> 'prqual' IS NOT NULL AS has_filter,"
	"  nullif(to_jsonb(r) -> 'prattrs', 'null') AS attnums,"
	"  to_jsonb(r) ->> 'prexcept' = 'true' AS is_excepted"
	" FROM pg_publication_rel r JOIN pub p ON p.oid = r.prpubid),"
	"nodes AS ("
	" SELECT t.*, c.relname, c.relkind, c.relpersistence, c.relam, c.relfilenode, c.relreplident,"
	"  (SELECT nspname FROM pg_namespace WHERE oid = c.relnamespace),"
	"  (SELECT relfilenode FROM pg_class WHERE oid = c.reltoastrelid) AS toast,"
	"  (SELECT p.xmin::text || ' ' || string_agg(m.id::text, ' ' ORDER BY m.id) FROM ("
	"    SELECT p.oid WHERE p.puballtables"
	"    UNION SELECT oid FROM pub_table WHERE prrelid = ANY (t.path)"
	"    UNION SELECT s.oid FROM pub_schema s JOIN pg_class a ON a.relnamespace = s.pnnspid"
	"     WHERE a.oid = ANY (t.path)"
	"    UNION SELECT d.xmin::text::oid FROM pub_schema s JOIN pg_depend d ON refobjid = pnnspid"
	"     WHERE classid = 'pg_class'::regclass AND objid = ANY (t.path)) m (id)"
	"   WHERE NOT EXISTS (SELECT FROM pub_table WHERE is_excepted"
	"    AND prrelid = coalesce(pg_partition_root(t.oid)::oid, t.oid))) AS published"
	" FROM tree t JOIN pg_class c ON c.oid = t.oid LEFT JOIN pub p ON true),";

/* Its argument says whether stored generated columns are sent. */
#define COLUMNS_SQL                                                                            \
	"cols AS ("                                                                                \
	" SELECT a.* FROM roots r JOIN pg_attribute a ON a.attrelid = r.oid"                       \
	" LEFT JOIN pub_table l ON l.prrelid = r.oid"                                              \
	" WHERE a.attnum > 0 AND NOT a.attisdropped AND coalesce(l.attnums @> to_jsonb(a.attnum)," \
	"  a.attgenerated = '' OR a.attgenerated = 's' AND %s)),"

/* The user's types that the types of `cols` are made of. */
static const char type_parts_sql[] =
	"parts (type, part) AS ("
	" SELECT DISTINCT atttypid, atttypid FROM cols WHERE atttypid >= 16384"
	" UNION"
	" SELECT p.type, n.part FROM parts p JOIN pg_type t ON t.oid = p.part, LATERAL ("
	"  VALUES (t.typbasetype), (t.typelem)"
	"  UNION ALL SELECT rngsubtype FROM pg_range r"
	"   WHERE t.typtype IN ('r', 'm') AND t.oid::text IN (rngtypid::text,"
	"    to_jsonb(r) ->> 'rngmultitypid')"
	"  UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid) n (part)"
	" WHERE n.part >= 16384),";

static const char types_sql[] =
	"peeled (type, base, typmod, is_array, depth) AS ("
	" SELECT DISTINCT atttypid, atttypid, -1, false, 0 FROM cols"
	" UNION ALL"
	" SELECT p.type, CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.typelem END,"
	"  greatest(p.typmod, t.typtypmod), p.is_array OR t.typtype <> 'd', p.depth + 1"
	" FROM peeled p JOIN pg_type t ON t.oid = p.base"
	" WHERE t.typtype = 'd' OR NOT p.is_array AND t.typinput = 'array_in'::regproc"
	"  AND t.typdelim = ','),"
	"types AS MATERIALIZED ("
	" SELECT DISTINCT ON (type) *, ("
	"  SELECT jsonb_agg(fact ORDER BY id) FROM parts p, LATERAL ("
	"   SELECT oid, oid || ':' || xmin || ':' || enumlabel FROM pg_enum WHERE enumtypid = p.part"
	"   UNION ALL"
	"   SELECT t.oid, concat(t.oid, ':', string_agg(attisdropped::text, ' ' ORDER BY attnum))"
	"   FROM pg_type t LEFT JOIN pg_attribute ON attrelid = t.typrelid AND attnum > 0"
	"   WHERE t.oid = p.part AND t.typrelid <> 0 GROUP BY t.oid) f (id, fact)"
	"  WHERE p.type = peeled.type) AS facts"
	" FROM peeled ORDER BY type, depth DESC),";

/* The mirrors have all their enums in one schema. Of several types with one name, the one in the
 * tables' schema keeps it, or else the oldest enum. */
static const char own_types_sql[] =
	"own_types AS MATERIALIZED ("
	" SELECT y.oid, jsonb_build_object('enum', y.typtype = 'e', 'name', CASE"
	"   WHEN y.typtype = 'e' AND y.typnamespace <> home AND EXISTS (SELECT FROM pg_type o"
	"    WHERE o.typname = y.typname AND (o.typnamespace = home OR o.typtype = 'e' AND o.oid < "
	"y.oid"
	"     AND split_part(obj_description(o.oid, 'pg_type'), chr(10), 1)"
	"      IS DISTINCT FROM '" BF_OWN_TYPE_COMMENT "'))"
	"   THEN (y.oid || '_' || y.typname)::name ELSE y.typname END,"
	"  'extension', (SELECT extname FROM pg_depend JOIN pg_extension e ON e.oid = refobjid"
	"   WHERE classid = 'pg_type'::regclass AND objid = y.oid AND deptype = 'e'),"
	"  'labels', (SELECT jsonb_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum"
	"   WHERE enumtypid = y.oid),"
	/* The transaction that makes an enum makes its array type too, whose dependency never changes.
	 */
	"  'changed', (SELECT jsonb_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum l"
	"   WHERE enumtypid = y.oid AND NOT EXISTS (SELECT FROM pg_depend d"
	"    WHERE classid = 'pg_type'::regclass AND objid = y.typarray AND deptype = 'i'"
	"     AND d.xmin = l.xmin))) AS own"
	" FROM pg_type y, (SELECT relnamespace FROM roots JOIN pg_class USING (oid) LIMIT 1) s (home)"
	" WHERE y.oid >= 16384 AND y.oid IN (SELECT base FROM types)),"
	"collations AS MATERIALIZED ("
	" SELECT oid, CASE collprovider WHEN 'd' THEN (" BIFANG_DEFAULT_COLLATION_SQL ")"
	"  ELSE jsonb_build_object('name', collname, 'builtin', collnamespace = 11,"
	"  'provider', collprovider, 'ctype', collctype, 'rules', j ->> 'collicurules',"
	"  'locale', coalesce(j ->> 'colllocale', j ->> 'colliculocale', collcollate),"
	"  'deterministic', collisdeterministic) END AS collated"
	" FROM pg_collation k, to_jsonb(k) j WHERE oid IN (SELECT attcollation FROM cols)),";

static const char parts_sql[] =
	"leaf_cols AS MATERIALIZED ("
	" SELECT n.root, n.oid, c.attnum, a.attnum AS own, CASE WHEN a.atthasmissing"
	"  THEN array_to_string(a.attmissingval, '') COLLATE \"C\" END AS missing"
	" FROM nodes n JOIN cols c ON c.attrelid = n.root"
	" JOIN pg_attribute a ON a.attrelid = n.oid AND a.attname = c.attname WHERE n.relkind <> 'p'),"
	/* A text that the connection cannot convert would fail the query for all tables. */
	"defaults AS MATERIALIZED ("
	" SELECT root, attnum, jsonb_agg(oid ORDER BY oid) FILTER (WHERE missing IS NULL) AS lacking,"
	"  CASE WHEN min(missing) = max(missing) AND octet_length(min(missing)) <= 8192"
	"   AND (min(missing) !~ '[^\\x01-\\x7f]'"
	"    OR nullif(getdatabaseencoding(), 'SQL_ASCII') = pg_client_encoding())"
	"  THEN min(missing) END AS value"
	" FROM leaf_cols GROUP BY 1, 2 HAVING count(missing) > 0),"
	"described AS ("
	" SELECT c.attrelid AS root, jsonb_agg(jsonb_build_object('attnum', c.attnum,"
	"  'name', c.attname, 'type', c.atttypid, 'typmod', c.atttypmod, 'collation', c.attcollation,"
	"  'base', t.base, 'base_typmod', greatest(c.atttypmod, t.typmod), 'facts', t.facts,"
	"  'dimensions', CASE WHEN t.is_array THEN greatest(c.attndims, 1) END, 'own_type', y.own,"
	"  'collated', k.collated, 'has_default', d.root IS NOT NULL, 'default', d.value,"
	"  'lacking', d.lacking) ORDER BY c.attnum) AS columns"
	" FROM cols c JOIN types t ON t.type = c.atttypid LEFT JOIN own_types y ON y.oid = t.base"
	" LEFT JOIN collations k ON k.oid = c.attcollation"
	" LEFT JOIN defaults d ON d.root = c.attrelid AND d.attnum = c.attnum GROUP BY 1),"
	"branches AS ("
	" SELECT t.root, jsonb_agg(c.oid ORDER BY c.oid) AS branches FROM tree t"
	" JOIN pg_inherits i ON i.inhparent = t.oid JOIN pg_class c ON c.oid = i.inhrelid"
	" WHERE c.relkind = 'p' OR to_jsonb(i) ->> 'inhdetachpending' = 'true' GROUP BY 1),"
	"leaves AS ("
	" SELECT n.root, jsonb_agg(jsonb_build_object('oid', n.oid, 'schema', n.nspname,"
	"  'name', n.relname, 'filenode', n.relfilenode, 'toast', n.toast, 'attached', n.attached,"
	"  'published', n.published, 'identity', n.relreplident, 'bounds', n.bounds,"
	"  'attnums', o.attnums, 'logged', CASE WHEN n.oid <> n.root AND (SELECT pubviaroot FROM pub)"
	"  THEN (SELECT jsonb_agg(r.attnum ORDER BY r.attnum) FROM pg_index i"
	"   JOIN pg_attribute a ON a.attrelid = n.oid"
	"    AND a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1])"
	"   JOIN pg_attribute r ON r.attrelid = n.root AND r.attname = a.attname"
	"   WHERE i.indrelid = n.oid AND CASE n.relreplident WHEN 'i' THEN i.indisreplident"
	"    WHEN 'd' THEN i.indisprimary END) END) ORDER BY n.oid) AS leaves,"
	"  bool_or(n.published IS NOT NULL) AS is_published, min(CASE"
	"  WHEN n.relkind <> 'r' OR n.relam <> (SELECT oid FROM pg_am WHERE amname = 'heap')"
	"   THEN 'Only heap tables, and partitioned tables of them, can be mirrored.'"
	"  WHEN n.relpersistence <> 'p'"
	"   THEN 'Changes of temporary and unlogged tables are not in the WAL.'"
	"  WHEN NOT (SELECT pubinsert AND pubupdate AND pubdelete FROM pub)"
	"   THEN 'The publication leaves out inserts, updates or deletes.'"
	"  WHEN EXISTS (SELECT FROM pub_table WHERE prrelid = ANY (n.path)"
	"    AND (has_filter OR attnums IS NOT NULL AND prrelid <> n.root))"
	"   THEN 'The publication has a row filter for it, or a column list for a partition.'"
	"  END) AS problem"
	" FROM nodes n LEFT JOIN ("
	"  SELECT oid, jsonb_agg(own ORDER BY attnum) AS attnums FROM leaf_cols"
	"  GROUP BY oid HAVING bool_or(own <> attnum)) o ON o.oid = n.oid"
	" WHERE n.relkind <> 'p' GROUP BY 1)";

/*
 * A value of a type such as regclass is sent as an object's name, and a rename changes no row. So
 * `names` has a hash of all names of that kind, for each table with such a column. It leaves out
 * the foreign tables that a copy makes.
 */
static const char names_sql[] =
	"objects (type, oid, name) AS ("
	" SELECT 'regclass', oid, oid::regclass::text FROM pg_class"
	"  WHERE oid >= 16384 AND relkind NOT IN ('f', 't') AND relpersistence <> 't'"
	" UNION ALL SELECT 'regtype', t.oid, t.oid::regtype::text FROM pg_type t"
	"  LEFT JOIN pg_class c ON c.oid = typrelid WHERE t.oid >= 16384 AND typelem = 0"
	"  AND (relkind = 'f' OR relpersistence = 't') IS NOT TRUE"
	" UNION ALL SELECT 'regproc', oid, oid::regprocedure::text FROM pg_proc WHERE oid >= 16384"
	" UNION ALL SELECT 'regoper', oid, oid::regoperator::text FROM pg_operator WHERE oid >= 16384"
	" UNION ALL SELECT 'regconfig', oid, oid::regconfig::text FROM pg_ts_config"
	" UNION ALL SELECT 'regdictionary', oid, oid::regdictionary::text FROM pg_ts_dict"
	" UNION ALL SELECT 'regcollation', oid, collname FROM pg_collation WHERE oid >= 16384"
	" UNION ALL SELECT 'regnamespace', oid, nspname FROM pg_namespace WHERE nspname !~ '^pg_'"
	" UNION ALL SELECT k, oid, rolname FROM pg_roles, unnest('{regrole,aclitem}'::text[]) k),"
	"named AS MATERIALIZED (SELECT DISTINCT r.oid AS root, ltrim(b.typname, '_') AS type"
	" FROM roots r JOIN pg_attribute ON attrelid = r.oid AND attnum > 0"
	" JOIN pg_type t ON t.oid = atttypid"
	" JOIN pg_type b ON b.oid = CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END"
	" WHERE b.oid < 16384 AND b.typname ~ '^_?(reg|aclitem)'),"
	"names AS MATERIALIZED (SELECT root, (1 + sum(coalesce((SELECT"
	" sum(hashtext(concat(oid, ' ', name)) & 2147483647) FROM objects o"
	" WHERE starts_with(named.type, o.type)), 0)) % 2147483647)::int8 AS hash"
	" FROM named GROUP BY 1),";

static const char no_names_sql[] = "names (root, hash) AS (SELECT 0::oid, 0::int8 WHERE false),";

/* Its arguments are the number of the cluster, and which tables count. */
#define TABLES_SQL                                                                                \
	" SELECT jsonb_strip_nulls(jsonb_build_object('oid', n.oid, 'schema', n.nspname,"             \
	"  'name', n.relname, 'natts', (SELECT relnatts FROM pg_class WHERE oid = n.oid),"            \
	"  'cluster', %u, 'names', (SELECT hash FROM names WHERE root = n.oid),"                      \
	"  'via_root', n.relkind = 'p' AND (SELECT pubviaroot FROM pub), 'columns', d.columns,"       \
	"  'hides_truncate', (SELECT true FROM pub WHERE NOT pubtruncate),"                           \
	"  'has_heirs', nullif(n.relkind = 'r' AND n.oid IN (SELECT inhparent FROM pg_inherits),"     \
	"  false), 'detaching', nullif(n.oid IN (SELECT t.root FROM tree t JOIN pg_inherits i"        \
	"   ON i.inhparent = t.oid WHERE to_jsonb(i) ->> 'inhdetachpending' = 'true'), false)::text," \
	"  'branches', b.branches, 'leaves', l.leaves, 'problem', CASE"                               \
	"   WHEN n.relkind = 'p' AND n.published IS NULL AND (SELECT pubviaroot FROM pub)"            \
	"   THEN 'The publication has publish_via_partition_root, but only some partitions.'"         \
	"   ELSE l.problem END, 'uniques', ("                                                         \
	"   SELECT jsonb_agg(jsonb_build_object('id', coalesce(k.oid, i.indexrelid), 'attnums', "     \
	"x.key,"                                                                                      \
	"    'primary', i.indisprimary, 'identity', i.indisreplident, 'not_null', NOT EXISTS ("       \
	"     SELECT FROM pg_attribute WHERE attrelid = n.oid AND attnum = ANY (x.key)"               \
	"      AND NOT attnotnull UNION ALL SELECT FROM pg_constraint WHERE conrelid = n.oid"         \
	"      AND contype = 'n' AND NOT convalidated AND conkey && x.key))"                          \
	"    ORDER BY coalesce(k.oid, i.indexrelid))"                                                 \
	"   FROM pg_index i"                                                                          \
	"   CROSS JOIN LATERAL (SELECT ARRAY(SELECT a FROM unnest(i.indkey::int2[])"                  \
	"    WITH ORDINALITY u (a, at) WHERE at <= i.indnkeyatts GROUP BY a ORDER BY min(at))) x "    \
	"(key)"                                                                                       \
	"   LEFT JOIN pg_constraint k ON k.conrelid = n.oid AND k.conindid = i.indexrelid"            \
	"    AND k.contype IN ('p', 'u')"                                                             \
	"   WHERE i.indrelid = n.oid AND i.indisunique AND i.indimmediate AND i.indisvalid"           \
	"    AND i.indpred IS NULL AND i.indexprs IS NULL)))::text"                                   \
	" FROM nodes n LEFT JOIN described d ON d.root = n.oid LEFT JOIN leaves l ON l.root = n.oid"  \
	" LEFT JOIN branches b ON b.root = n.oid WHERE n.oid = n.root AND %s ORDER BY n.oid"

/* A new version of a catalog's row has another xmin, or another place if its transaction has made
 * both. A row of `rels` is a table or a partition, and `classes` adds a hash of its columns. */
static const char classes_sql[] =
	"rels AS (SELECT oid AS root, oid, version, at, toast, schema FROM roots"
	" UNION ALL SELECT root, c.oid, c.xmin, c.ctid, reltoastrelid, relnamespace FROM rels r"
	" JOIN pg_inherits ON inhparent = r.oid JOIN pg_class c ON c.oid = inhrelid),"
	"classes AS MATERIALIZED (SELECT * FROM rels, LATERAL ("
	" SELECT coalesce(sum(hashtidextended(ctid, xmin::text::int8) >> 12), 0)::int8 AS columns,"
	"  array_agg(atttypid) FILTER (WHERE atttypid >= 16384) AS types"
	" FROM pg_attribute WHERE attrelid = rels.oid AND attnum > 0) a),"
	"cols AS (SELECT unnest(types) AS atttypid FROM classes),";

/* The name of an enum's copy depends on the other types of that name. */
static const char digests_sql[] =
	"own AS MATERIALIZED (SELECT oid, xmin, ctid, typrelid FROM pg_type"
	" WHERE oid = ANY (ARRAY(SELECT part FROM parts)))"
	" SELECT concat(root, ' ', sum(hashtidextended(at, id # (xmin::text::int8 << 32)))) FROM ("
	"  SELECT root, columns # oid::int8, version, at FROM classes"
	"  UNION ALL SELECT root, hash, '0', '(0,0)' FROM names"
	"  UNION ALL SELECT root, t.oid::int8, t.xmin, t.ctid FROM rels"
	"   JOIN pg_class t ON t.oid = toast"
	"  UNION ALL SELECT root, indexrelid::int8, i.xmin, i.ctid FROM rels"
	"   JOIN pg_index i ON indrelid = oid"
	"  UNION ALL SELECT root, oid::int8, i.xmin, i.ctid FROM rels"
	"   JOIN pg_inherits i ON inhrelid = oid"
	"  UNION ALL SELECT r.oid, k.oid::int8, k.xmin, k.ctid FROM roots r"
	"   JOIN pg_constraint k ON conrelid = r.oid"
	"   WHERE contype = 'u' OR contype = 'n' AND NOT convalidated"
	"  UNION ALL SELECT root, p.oid::int8, p.xmin, p.ctid FROM rels"
	"   JOIN pg_publication_rel p ON prrelid = rels.oid"
	"  UNION ALL SELECT 0, oid::int8, xmin, ctid FROM pg_namespace"
	"   WHERE oid = ANY (ARRAY(SELECT DISTINCT schema FROM rels))"
	"  UNION ALL SELECT 0, oid::int8, xmin, ctid FROM own"
	"  UNION ALL SELECT 0, a.* FROM own, LATERAL (SELECT attnum, xmin, ctid FROM pg_attribute"
	"   WHERE attrelid = typrelid AND attnum > 0 OFFSET 0) a"
	"  UNION ALL SELECT 0, oid::int8, xmin, ctid FROM pg_collation WHERE oid >= 16384"
	"  UNION ALL SELECT 0, oid::int8, xmin, ctid FROM pg_enum"
	"  UNION ALL SELECT 0, oid::int8, xmin, ctid FROM pg_type WHERE typname = ANY (ARRAY("
	"   SELECT typname FROM pg_type WHERE oid = ANY (ARRAY(SELECT enumtypid FROM pg_enum))))"
	"  UNION ALL SELECT 0, oid::int8, xmin, ctid FROM pg_publication"
	"  UNION ALL SELECT 0, oid::int8, xmin, '(0,0)' FROM pub_schema"
	" ) versions (root, id, xmin, at) GROUP BY root ORDER BY root";

/* Its argument is the schema. The tables of extensions belong to those. */
#define SCHEMA_SQL                                                            \
	"relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = %s) AND "   \
	"relkind IN ('r', 'p') AND NOT relispartition AND oid >= 16384 AND NOT "  \
	"EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND " \
	"objid = c.oid AND refclassid = 'pg_extension'::regclass AND deptype = 'e')"

/* Shapes store the number, so it must not change. Only an unknown cluster has 0. */
static uint32_t
number_of_cluster(const char *text)
{
	uint32_t number = 0;

	for (; text != NULL && *text >= '0' && *text <= '9'; text++)
		number = number * 10 + (uint32_t) (*text - '0');
	return number != 0 || text == NULL ? number : 1;
}

/* `columns` are those of pg_class that `roots` has. */
static char *
head_sql(const BifangCatalogQuery *q, const char *columns)
{
	const char *schemas = q->version >= VERSION_WITH_SCHEMAS
							  ? "SELECT s.xmin, s.oid, pnnspid FROM pg_publication_namespace s, "
								"pub p WHERE pnpubid = p.oid"
							  : "SELECT xmin, oid, oid AS pnnspid FROM pub WHERE false";
	const char *publication =
		q->publication != NULL ? psprintf("pubname = %s", q->publication) : "false";
	const char *roots =
		psprintf("%s AND %s", q->relids != NULL ? psprintf("oid = ANY (%s)", q->relids) : "true",
				 q->schema != NULL ? psprintf(SCHEMA_SQL, q->schema) : "true");

	return psprintf("WITH RECURSIVE roots AS (SELECT %s FROM pg_class c WHERE %s), pub AS "
					"(SELECT xmin, * FROM pg_publication WHERE %s), pub_schema AS (%s),",
					columns, roots, publication, schemas);
}

char *
bifang_catalog_query_shapes(const BifangCatalogQuery *q)
{
	const char *sends_generated =
		q->publication == NULL ? "true" : "(SELECT to_jsonb(pub) ->> 'pubgencols' = 's' FROM pub)";
	const char *counts = q->only_published ? "(l.is_published OR n.published IS NOT NULL)" : "true";

	return psprintf("%s%s%s" COLUMNS_SQL "%s%s%s%s" TABLES_SQL, head_sql(q, "oid"), names_sql,
					tree_sql, sends_generated, type_parts_sql, types_sql, own_types_sql, parts_sql,
					number_of_cluster(q->cluster), counts);
}

char *
bifang_catalog_query_digests(const BifangCatalogQuery *q)
{
	const char *columns =
		"oid, xmin AS version, ctid AS at, reltoastrelid AS toast, relnamespace AS schema";

	return psprintf("%s%s%s%s%s", head_sql(q, columns), q->lacks_names ? no_names_sql : names_sql,
					classes_sql, type_parts_sql, digests_sql);
}
