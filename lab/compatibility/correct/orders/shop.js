// A web shop: customers order something twenty times a second.
const { randomUUID } = require("node:crypto");
const { Kafka } = require("kafkajs");

const kafka = new Kafka({ clientId: "shop", brokers: process.env.KAFKA_BROKERS.split(",") });
const producer = kafka.producer();

async function place() {
  const order = {
    id: `order-${randomUUID().slice(0, 8)}`,
    cents: 100 + Math.floor(Math.random() * 9900),
  };
  await producer.send({
    topic: "orders",
    messages: [{ key: order.id, value: JSON.stringify(order) }],
  });
}

async function main() {
  await producer.connect();
  setInterval(() => place().catch((error) => console.error(error.message)), 50);
}

main();
