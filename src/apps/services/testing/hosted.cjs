// Reads a table that it did not make, by TLS and on a port of its own.
const { Client } = require("pg");

async function main() {
  for (const database of ["shop", "billing"]) {
    const client = new Client({ port: 5433, user: "app", database, ssl: true });
    await client.connect();
    console.log((await client.query("select n from stock")).rows[0].n);
    await client.end();
  }
}

main();
