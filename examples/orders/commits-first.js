// An order service that commits before processing, in a misguided attempt to avoid double charges.
const { Kafka } = require("kafkajs");
const payments = require("./payments.js");

const kafka = new Kafka({
  clientId: process.env.HOSTNAME,
  brokers: process.env.KAFKA_BROKERS.split(","),
});
const consumer = kafka.consumer({ groupId: "order-service" });

async function main() {
  await payments.connect();
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ topic, partition, message }) => {
      const order = JSON.parse(message.value);
      const next = (BigInt(message.offset) + 1n).toString();
      await consumer.commitOffsets([{ topic, partition, offset: next }]);
      await payments.charge(order, order.id);
    },
  });
}

main();
