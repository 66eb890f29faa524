// A correct relay that starts at the end of its topic, as most clients do by default.
const { Kafka } = require("kafkajs");

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(","), logLevel: 0 });
const [consumer, producer] = [kafka.consumer({ groupId: "latest" }), kafka.producer()];

async function main() {
  await Promise.all([consumer.connect(), producer.connect()]);
  await consumer.subscribe({ topic: "orders" });
  await consumer.run({
    async eachMessage({ message: { key, value, headers } }) {
      console.log(`got ${key} ${value} ${headers.trace}`);
      await producer.send({ topic: "charges", messages: [{ key, value }] });
      console.log("sent");
    },
  });
}

setTimeout(main, Number(process.env.DELAY ?? 0));
