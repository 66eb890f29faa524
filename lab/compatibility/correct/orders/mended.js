// The order service as it should be: it commits what is done, and an order has one idempotency key for ever.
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
    eachMessage: async ({ message }) => {
      const order = JSON.parse(message.value);
      await payments.charge(order, order.id);
    },
  });
}

main();
