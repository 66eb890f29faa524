// Stores each order in Redis, announces it, and then commits. It notes which order refreshed a cache.
const { Kafka } = require("kafkajs");
const Redis = require("ioredis");

const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 6000 });
const producer = kafka.producer();
const redis = new Redis("redis://redis");

async function refreshCache(id) {
  if ((await redis.get("cache:price")) !== null) return;
  await redis.set("cache:price", 20, "EX", 2);
  await redis.hset("cache:meta", { refreshedAt: Date.now(), refreshedBy: id });
}

async function eachMessage({ topic, partition, message }) {
  const { id } = JSON.parse(message.value);
  const known = JSON.parse(await redis.get(`order:${id}`));
  await refreshCache(id);
  const value = JSON.stringify({ ...known, id });
  await redis.set(`order:${id}`, value);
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
