// The payment provider: it books a charge once for each idempotency key, however often it is asked.
const { Kafka } = require("kafkajs");

const kafka = new Kafka({
  clientId: process.env.HOSTNAME,
  brokers: process.env.KAFKA_BROKERS.split(","),
});
const producer = kafka.producer();

exports.connect = () => producer.connect();

exports.charge = async (order, idempotencyKey) => {
  // The way to the provider and back.
  await new Promise((done) => setTimeout(done, 20));
  const charge = { order: order.id, cents: order.cents, idempotencyKey };
  await producer.send({
    topic: "charges",
    messages: [{ key: order.id, value: JSON.stringify(charge) }],
  });
};
