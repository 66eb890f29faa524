create table marks (id varchar(60) primary key);
DELIMITER //
create procedure mark() begin insert into marks values ('first'); end //
DELIMITER ;
call mark();
