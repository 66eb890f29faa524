import { startCluster } from "kafka-trial/testing";
import { Kafka, logLevel } from "kafkajs";
import { expect, test } from "vitest";

test("the service writes each order once despite broker failures", async () => {
  const cluster = await startCluster({ set: { "zookeeper.session.timeout.ms": "1500" } });
  const brokers = cluster.bootstrapServers.split(",");
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  const send = (value: string) => producer.send({ topic: "orders", messages: [{ value }] });
  await send("1");

  cluster.refuse("produce", "NOT_ENOUGH_REPLICAS", 2);
  await send("2");
  cluster.hold("Produce", "200ms");
  cluster.roundTrip("20ms", "5s");
  await send("3");
  cluster.kill("leader(orders-0)", "3s");
  const [last] = await send("4");
  await producer.disconnect();

  expect(last?.baseOffset).toBe("3");
  expect((await cluster.stop()).verdict).toBe("held");
});
