/** On real Kafka too, the `commits` trigger strikes before a service hears of its commit. */
import { spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { missing } from "../../extensions/runtime/jvm/testing/missing.ts";
import { packageRoot } from "../../src/campaign/library.ts";

const lacksMaven = spawnSync("sh", ["-c", "command -v mvn"]).status !== 0;

const SERVICE = `const consumer = new (require("kafkajs").Kafka)({ brokers: ["b1:9092"], logLevel: 0 })
  .consumer({ groupId: "shop", sessionTimeout: 6000 });
consumer.subscribe({ topic: "orders", fromBeginning: true }).then(() =>
  consumer.run({ autoCommit: false, eachMessage: async ({ topic, partition, message: { offset } }) => {
    await consumer.commitOffsets([{ topic, partition, offset: String(+offset + 1) }]);
    console.log("billed-" + offset);
  } }));`;

const SCENARIO = `name: commits
description: A service is killed at its first commit.
duration: 3s
cluster: { controllers: 1 }
topics: [{ name: orders }]
producers: [{ rate: 1 }]
apps: [{ module: ./shop.cjs, idle: 10s }]
faults: [{ kill: shop1, when: app(shop1) commits, for: 1s }]`;

test.skipIf(missing || lacksMaven)(
  "a kill at the first commit skips the first order",
  { timeout: 1_500_000 },
  () => {
    const folder = new TestFolder();
    onTestFinished(() => folder.remove());
    symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
    folder.write("shop.cjs", SERVICE);
    folder.write("shop.yaml", SCENARIO);
    const words = [
      join(packageRoot(), "bin/trial.js"),
      ..."run shop.yaml --seed 1 --real --kafka 4.4 --log short".split(" "),
    ];
    const { stdout, stderr } = spawnSync(process.execPath, words, {
      cwd: folder.path,
      encoding: "utf8",
    });
    expect(stdout.match(/billed-\d/g), stderr).toEqual(["billed-1", "billed-2"]);
  },
);
