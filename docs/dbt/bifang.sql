{# dbt-postgres does not list foreign tables, so it would take a lake table for missing and create it again. #}
{% macro postgres__list_relations_without_caching(schema_relation) %}
  {% call statement('relations', fetch_result=true) %}
    SELECT current_database() AS database, relname AS name, nspname AS schema,
           CASE relkind WHEN 'v' THEN 'view' WHEN 'm' THEN 'materialized_view' ELSE 'table' END AS type
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
    WHERE relkind IN ('r', 'p', 'f', 'v', 'm') AND lower(nspname) = lower('{{ schema_relation.schema | replace("'", "''") }}')
  {% endcall %}
  {{ return(load_result('relations').table) }}
{% endmacro %}

{# A unique index becomes a lake table's primary key, so its columns must be NOT NULL. #}
{% macro postgres__get_create_index_sql(relation, index_dict) %}
  {% for column in index_dict['columns'] if index_dict.get('unique') %}
    DO $do$ BEGIN
      IF (SELECT relkind = 'f' FROM pg_catalog.pg_class WHERE oid = $name${{ relation }}$name$::regclass) THEN
        EXECUTE $sql$ALTER TABLE {{ relation }} ALTER {{ column }} SET NOT NULL$sql$;
      END IF;
    END $do$;
  {% endfor %}
  {{ dbt.postgres__get_create_index_sql(relation, index_dict) }}
{% endmacro %}
