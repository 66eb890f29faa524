// Sends 100 records per second in batches of BATCH and consumes its share in a group, or just
// idles.
const { Kafka, logLevel } = require("kafkajs");

const BATCH = Number(process.env.BATCH);
const kafka = new Kafka({
  clientId: process.env.HOSTNAME,
  brokers: process.env.KAFKA_BROKERS.split(","),
  logLevel: logLevel.NOTHING,
});
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: "bench" });
let sent = 0;

async function main() {
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  if (BATCH === 0) return;
  await producer.connect();
  setInterval(() => {
    const value = () => ({ key: `k${sent % 10}`, value: `${process.env.HOSTNAME} ${sent++}` });
    producer.send({ topic: "orders", messages: Array.from({ length: BATCH }, value) });
  }, 10 * BATCH);
}

main();
