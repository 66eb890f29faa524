// Writes to the database named in STORE, and announces each write once it is acknowledged.
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { Kafka, logLevel } = require("kafkajs");

const kind = process.env.STORE;
const brokers = process.env.KAFKA_BROKERS.split(",");
const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();

async function work() {
  let store;
  for (;;) {
    try {
      store ??= await require("./stores.cjs")[kind]();
      const id = randomUUID();
      await store.write(id);
      await producer.send({ topic: "written", messages: [{ key: kind, value: id }] });
    } catch (error) {
      console.log(error.message);
      store?.close().catch(() => {});
      store = undefined;
    }
    await sleep(100 * Math.ceil(Math.random() * 3));
  }
}

const workers = { length: Number(process.env.WORKERS ?? 2) };
producer.connect().then(() => Promise.all(Array.from(workers, work)));
