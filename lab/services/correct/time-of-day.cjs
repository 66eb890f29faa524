// Stores each order once in Redis, and announces it with the time of day.
const { Kafka } = require("kafkajs");
const Redis = require("ioredis");

const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 6000 });
const producer = kafka.producer();
const redis = new Redis("redis://redis");

async function eachMessage({ topic, partition, message }) {
  const { id } = JSON.parse(message.value);
  const at = new Date().toISOString().slice(11, 19).replaceAll(":", "-");
  await redis.setnx(`order:${id}`, "stored");
  const value = JSON.stringify({ id, at });
  await producer.send({ topic: "invoices", messages: [{ key: id, value }] });
  const offset = Number(message.offset) + 1;
  if (offset % 5 === 0)
    await consumer.commitOffsets([{ topic, partition, offset: String(offset) }]);
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await producer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage });
}

main();
