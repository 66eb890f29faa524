// Writes each order to a table in a transaction and prints the row count.
const { Kafka, logLevel } = require("kafkajs");
const { Pool } = require("pg");

const pool = new Pool({ host: "postgres", user: "app", password: "secret", database: "orders" });
pool.on("error", (error) => console.log("lost", error.message));
const brokers = process.env.KAFKA_BROKERS.split(",");
const consumer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).consumer({ groupId: "ledger" });

async function main() {
  const table =
    "create table if not exists orders (id text primary key, at timestamptz default now())";
  // If two instances create the table at once, one gets an error.
  await pool.query(table).catch(({ code }) => console.log("created by the other", code));
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      const client = await pool.connect();
      try {
        await client.query("begin");
        await client.query("insert into orders (id) values ($1) on conflict do nothing", [
          String(message.value),
        ]);
        const { rows } = await client.query({
          name: "count",
          text: "select count(*)::int as n from orders",
        });
        await client.query("commit");
        if (rows[0].n % 50 === 0) console.log("there are", rows[0].n);
      } finally {
        client.release();
      }
    },
  });
}

main();
