create sequence amounts;
create table seen (id text primary key, amount int, updated_at timestamptz);
create table totals (name text primary key, amount int not null);
create table entries (amount int);
create table copies (name text primary key, cents bigint not null);
create view balances as select name, amount as balance from totals;
create table traces (id text primary key, trace text);
create table metrics (busy numeric not null);
insert into metrics values (0);
