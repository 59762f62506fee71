{{ config(materialized='lake_table', column_list='run int', managed=true) }}
select run from {{ ref('bound') }}
