// An application that sends the records of a case, each at its time.
const { Kafka, logLevel } = require("kafkajs");

const { sends, values, acks } = JSON.parse(process.env.CASE);
const start = Date.now();
const retry = { retries: 100, initialRetryTime: 100, maxRetryTime: 500 };
const brokers = process.env.KAFKA_BROKERS.split(",");
const producer = new Kafka({ brokers, retry, logLevel: logLevel.NOTHING }).producer({ retry });

async function main() {
  await producer.connect();
  for (const [i, at] of sends.entries()) {
    await new Promise((done) => setTimeout(done, Math.max(0, start + at - Date.now())));
    await producer.send({ topic: "orders", acks, messages: [{ partition: 0, value: values[i] }] });
  }
  await producer.disconnect();
}

main();
