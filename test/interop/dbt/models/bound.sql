{{ config(materialized='lake_table', column_list='run int') }}
select {{ var('run') }} as run
