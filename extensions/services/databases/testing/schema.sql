create database shop;
\connect shop
select set_config('search_path', '', false);
create table public.stock as select 7 as n;
