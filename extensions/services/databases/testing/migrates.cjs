// Mimics a migration tool: one connection holds a lock while another does the work.
const { Pool } = require("pg");

async function main() {
  const pool = new Pool({ user: "shop" });
  const guard = await pool.connect();
  await guard.query("begin");
  await guard.query("select pg_advisory_xact_lock(1)");
  console.log("locked");
  await guard.query("set application_name to guard");
  await guard.query('/* as Flyway */ select 1 as "installed_rank"');
  const worker = await pool.connect();
  await worker.query("begin");
  await worker.query("create table if not exists runs (n int)");
  await guard.query("insert into runs values (1)");
  await worker.query("commit");
  console.log("sees", (await guard.query("select * from runs")).rowCount);
  await guard.query("delete from runs");
  await guard.query("rollback");
  process.exit(0);
}

main();
