/** The replay of another build's file shows a fix only if a Node application is known to have changed. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";

const SCENARIO = `timeouts: fast
duration: 1s
cluster: { zookeeper: 1, brokers: 3 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 5 }]
apps: [{ module: app.cjs }]
`;
const APP = `console.assert(require("./limit.cjs") > 1, "too low");
const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve("kafkajs"))});
const producer = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(",") }).producer();
producer.connect().then(() => producer.send({ topic: "orders", messages: [{ value: "mine" }] }));
`;

const folder = new TestFolder();
let leave = null;
beforeAll(() => {
  leave = folder.enter();
});
afterAll(() => {
  leave();
  folder.remove();
});

test("an edited import is a fix, and a failure that went away by itself is none", async () => {
  const trial = (line) => folder.trial(...line.split(" "));
  const limit = (value) => folder.write("limit.cjs", `module.exports = ${value};\n`);
  const ofOtherBuild = (name, fields) => {
    const file = JSON.parse(readFileSync(name, "utf8"));
    const tool = { version: "2.0.0", build: "other" };
    folder.write(name, JSON.stringify({ ...file, tool, fingerprint: "0".repeat(16), ...fields }));
    return file;
  };
  const replay = (name) => trial(`replay ${name} --run-code --variations 1 --workers 0`);
  folder.write("app.cjs", APP);
  folder.write("app.yaml", SCENARIO);
  limit(1);
  expect((await trial("run app.yaml --seed 1 --out fixed.json")).code).toBe(1);
  const { verdict, violations } = ofOtherBuild("fixed.json");

  limit(20);
  const fixed = await replay("fixed.json");
  expect([fixed.code, fixed.out]).toEqual([0, expect.stringMatching(/module limit.cjs \(was/)]);

  await trial("run app.yaml --seed 1 --out gone.json");
  ofOtherBuild("gone.json", { verdict, violations });
  const gone = await replay("gone.json");
  expect([gone.code, gone.out]).toEqual([2, expect.stringContaining("does not show a fix")]);
});
