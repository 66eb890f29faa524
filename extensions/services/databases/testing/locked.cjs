// Begins a transaction and queries on a second connection before committing.
const { Pool } = require("pg");

async function main() {
  const pool = new Pool({ host: "postgres", user: "app" });
  const first = await pool.connect();
  await first.query("begin");
  await first.query("create table first ()");
  await pool.query("select 2 as second");
  await first.query("commit");
  console.log("both are done");
}

main();
