// An ordinary application that relays orders.
const { CompressionTypes, Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({
  clientId: process.env.HOSTNAME,
  brokers: process.env.KAFKA_BROKERS.split(","),
  logLevel: logLevel.ERROR,
});
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: "relay" });

async function main() {
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      await producer.send({
        topic: "charges",
        compression: CompressionTypes.GZIP,
        messages: [{ key: message.key, value: `charge ${message.value}` }],
      });
    },
  });
  console.log("relays from", new Date().toISOString(), "with", Math.random());
}

main();
