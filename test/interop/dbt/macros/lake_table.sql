{# The steps of dbt's materialization "table", for a foreign table: build, rename twice, drop. #}
{% materialization lake_table, adapter='postgres' %}
  {% set target = this.incorporate(type='table') %}
  {% set fresh = make_intermediate_relation(target) %}
  {% set backup = make_backup_relation(target, 'table') %}
  {% call statement('main') %}
    create foreign table {{ fresh }} ({{ config.require('column_list') }})
      server lake options (managed '{{ config.get('managed', false) }}');
    insert into {{ fresh }} {{ sql }};
    alter table if exists {{ target }} rename to {{ backup.identifier }};
    alter table {{ fresh }} rename to {{ target.identifier }};
    drop foreign table if exists {{ backup }} cascade
  {% endcall %}
  {{ adapter.commit() }}
  {{ return({'relations': [target]}) }}
{% endmaterialization %}
