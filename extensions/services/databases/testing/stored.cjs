// Checks that every order is in the table.
const { Client } = require("pg");

module.exports = async ({ orders }) => {
  const client = new Client({ host: "postgres", user: "check" });
  await client.connect();
  const { rows } = await client.query("select id from orders");
  const stored = new Set(rows.map(({ id }) => id));
  for (const { value } of orders) if (!stored.has(value)) throw new Error(`${value} is missing`);
  await client.end();
};
