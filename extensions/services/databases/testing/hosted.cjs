// Reads a table created by an init file, over TLS on a nondefault port.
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
