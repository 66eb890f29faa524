// Stores each order in Redis, announces it, and then commits. HABIT adds a value that a repeat changes.
const { Kafka } = require("kafkajs");
const Redis = require("ioredis");

const habit = process.env.HABIT;
const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 6000 });
const producer = kafka.producer();
const redis = new Redis("redis://redis");

async function measure(id, sent) {
  const now = Date.now();
  if (habit === "latency") return { latency: now - sent };
  if (habit === "protobuf-time")
    return { at: { seconds: Math.floor(now / 1000), nanos: (now % 1000) * 1e6 } };
  if ((await redis.get("cache:price")) !== null) return {};
  await redis.set("cache:price", 20, "EX", 2);
  await redis.hset("cache:meta", { refreshedAt: now, refreshedBy: id });
  return {};
}

async function eachMessage({ topic, partition, message }) {
  const { id } = JSON.parse(message.value);
  const known = JSON.parse(await redis.get(`order:${id}`));
  const value = JSON.stringify({ ...known, id, ...(await measure(id, Number(message.timestamp))) });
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
