// Each order that is stored is announced.
const { Client } = require("pg");

module.exports = async ({ orders }) => {
  const client = new Client({ host: "postgres", user: "check" });
  await client.connect();
  const { rows } = await client.query("select id from orders order by id");
  await client.end();
  const announced = new Set(orders.map(({ key }) => key));
  const forgotten = rows.filter(({ id }) => !announced.has(id));
  if (forgotten.length > 0)
    throw new Error(`${forgotten[0].id} is stored, but was never announced`);
};
