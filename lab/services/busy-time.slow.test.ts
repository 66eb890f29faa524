/** A repeat may add a length of time to a total, but no other amount that comes from a clock. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { SMALL_CLUSTER } from "../../extensions/services/testing/small-cluster.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

const scenarioWith = (strict) => `
name: shop
duration: 5s
cluster: ${JSON.stringify(SMALL_CLUSTER)}
topics: [{ name: orders }]
services: [{ redis: 7, engine: embedded }]
apps: [{ module: ./shop.cjs, name: shop }]
producers: [{ topics: [orders], rate: 2, key: "{{id}}", value: '{"id":"{{id}}"}' }]
effects: learn
compare: { strict: ${strict} }
`;

const serviceWith = (amount) => `
const { Kafka } = require("kafkajs");
const Redis = require("ioredis");
const redis = new Redis("redis://redis");
const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 10000 });
async function eachMessage({ message }) {
  const began = Date.now();
  await new Promise((resolve) => setTimeout(resolve, 5 + Math.random() * 100));
  const slept = Date.now();
  await redis.setnx("order:" + JSON.parse(message.value).id, "stored");
  for (const amount of [${amount}]) await redis.incrby("total", amount);
}
consumer.subscribe({ topic: "orders", fromBeginning: true }).then(() => consumer.run({ eachMessage }));
`;

test.each([
  ["Date.now() - began", false, 0],
  ["Date.now() - began", true, 1],
  ["3 * (Date.now() - began)", false, 1],
  ["Date.now() - message.timestamp", false, 0],
  ["Date.now() % 100000", false, 1],
  ["slept - began, Date.now() - slept", false, 0],
  ["Math.ceil(Math.random() * 999), Date.now() % 100000", false, 1],
  ...soakOnly(["Date.now() - began, slept - began, Date.now() - slept", false, 0]),
])("a repeat that adds %s, with strict: %s, exits with %i", async (amount, strict, expected) => {
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
  folder.write("trial.yaml", scenarioWith(strict));
  folder.write("shop.cjs", serviceWith(amount));
  const seed = "shop.commit-offset-of-orders.before";
  const { code, out } = await folder.trial("run", ".", "--seed", seed);
  expect(code, out).toBe(expected);
  expect(out.replace(/\s+/g, " ")).toContain("Redis total.value was added to");
});
