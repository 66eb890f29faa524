// Stores one invoice for each order, announces it, and then commits. HABIT adds something harmless.
const { Kafka } = require("kafkajs");
const Redis = require("ioredis");
const { MongoClient } = require("mongodb");

const habit = process.env.HABIT;
const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 6000 });
const producer = kafka.producer();
const invoices = new MongoClient("mongodb://mongodb").db("shop").collection("invoices");
const cache = habit === "cache" ? new Redis("redis://redis") : null;
const send = (topic, value) =>
  producer.send({ topic, messages: [{ key: value.id, value: JSON.stringify(value) }] });

async function handle(order) {
  const { id } = order;
  const { upsertedCount } = await invoices.updateOne(
    { _id: id },
    { $setOnInsert: { total: 60 } },
    { upsert: true },
  );
  const isNew = upsertedCount === 1;
  await send("invoices", { id });
  if (cache && isNew) setTimeout(() => cache.set(`invoice:${id}`, 60), 400);
}

async function eachMessage({ topic, partition, message }) {
  const order = JSON.parse(message.value);
  // An order is put off if it has waited for long, as it does during a restart.
  const isLate = Date.now() - Number(message.timestamp) > 900 && !order.requeued;
  if (habit === "requeue" && isLate) await send("orders", { ...order, requeued: true });
  else await handle(order);
  const offset = Number(message.offset) + 1;
  if (offset % 5 === 0 || habit === "requeue")
    await consumer.commitOffsets([{ topic, partition, offset: String(offset) }]);
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await producer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage });
}

main();
