// Tries several logins and databases on a Postgres that was set up with init.sql.
const { Client } = require("pg");

async function attempt(user, password, database, sql) {
  const client = new Client({ host: "postgres", user, password, database });
  try {
    await client.connect();
    console.log(Object.values((await client.query(sql)).rows[0]).join(" "));
  } catch ({ code }) {
    console.log(code);
  }
  await client.end();
}

async function main() {
  await attempt("app", "secret", "shop", "select twice(n), label from stock");
  await attempt("app", "secret", "billing", "select label from invoices");
  await attempt("app", "secret", "billing", "select n from stock");
  await attempt("clerk", "ledger", "billing", "select label from invoices");
  await attempt("app", "wrong", "shop", "select 1");
  await attempt("app", "secret", "other", "select n from stock");
}

main();
