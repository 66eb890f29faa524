-- Uses what psql adds to SQL; /* and comments */ are skipped.
\set ON_ERROR_STOP on
create table stock (n int, label text);
copy stock from stdin;
7	semi;colon
\.
create function twice(int) returns int language plpgsql as $$ begin return 2 * $1; end $$;
select 'create database billing' \gexec
create user clerk password 'ledger';
\c billing
create table invoices as select 'it''s' as label;
