// Stores each order once in Redis, and adds the microseconds of each attempt to a metric.
const { Kafka } = require("kafkajs");
const Redis = require("ioredis");

const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 6000 });
const redis = new Redis("redis://redis");

async function eachMessage({ topic, partition, message }) {
  const began = performance.now();
  await redis.setnx(`order:${JSON.parse(message.value).id}`, "stored");
  await redis.incrby("busy", Math.round((performance.now() - began) * 1000));
  const offset = Number(message.offset) + 1;
  if (offset % 5 === 0)
    await consumer.commitOffsets([{ topic, partition, offset: String(offset) }]);
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage });
}

main();
