// Increments a counter in Redis, checks each reply, and sends it to Kafka.
const assert = require("node:assert");
const { once } = require("node:events");
const { connect } = require("node:net");
const { setTimeout } = require("node:timers/promises");
const { Kafka, logLevel } = require("kafkajs");

async function main() {
  const brokers = process.env.KAFKA_BROKERS.split(",");
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  const redis = connect(6379, "redis");
  for (let count = 1; count <= 20; count++) {
    redis.write("INCR count\r\n");
    assert.equal(String(await once(redis, "data")), `:${count}\r\n`);
    await producer.send({ topic: "counts", messages: [{ value: String(count) }] });
    await setTimeout(100);
  }
}

main();
