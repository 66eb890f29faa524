// Accepts orders over HTTP and stores each with an outbox row in one transaction. A relay loop
// publishes the outbox to Kafka.
const { createServer } = require("node:http");
const { text } = require("node:stream/consumers");
const { Kafka, logLevel } = require("kafkajs");
const { Pool } = require("pg");

const TABLES = `
  create table if not exists orders (id text primary key);
  create table if not exists outbox (number bigserial primary key, event text not null)`;

exports.open = (announce) => {
  const pool = new Pool({ host: "postgres", user: "shop", database: "shop" });
  pool.on("error", (error) => console.log("lost a connection:", error.message));
  const kafka = new Kafka({
    brokers: process.env.KAFKA_BROKERS.split(","),
    logLevel: logLevel.ERROR,
  });
  const producer = kafka.producer();
  const send = (rows) =>
    producer.send({
      topic: "orders",
      messages: rows.map(({ event }) => ({ key: event, value: event })),
    });

  const server = createServer(async (request, response) => {
    const { id } = JSON.parse(await text(request));
    const insert = `with stored as (insert into orders (id) values ($1) on conflict do nothing returning id)
      insert into outbox (event) select id from stored`;
    await pool.query(insert, [id]);
    response.writeHead(201).end();
  });

  const relay = async () => {
    await announce(pool, send).catch((error) => console.log("retrying:", error.message));
    setTimeout(relay, 100);
  };

  // Creating the tables can fail if two instances try at the same time, so retry.
  const ready = () =>
    pool.query(TABLES).catch(() => new Promise((done) => setTimeout(done, 200)).then(ready));
  Promise.all([producer.connect(), ready()]).then(() => {
    server.listen(3000);
    relay();
  });
};
