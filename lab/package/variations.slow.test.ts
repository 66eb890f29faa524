/** A replay tells a fix from a change that only moves a service's bug away from the recorded fault. */
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { SMALL_CLUSTER } from "../../extensions/services/testing/small-cluster.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { subset } from "../../src/util/testing/samples.ts";

const ROOT = packageRoot();
const folder = new TestFolder();
const cwd = process.cwd();
// The paths of applications are relative to the working directory of the process.
beforeAll(() => process.chdir(folder.path));
afterAll(() => {
  process.chdir(cwd);
  folder.remove();
});
symlinkSync(join(ROOT, "node_modules"), join(folder.path, "node_modules"));
copyFileSync(join(ROOT, "examples/orders/charged-once.js"), join(folder.path, "charged-once.js"));

/** The step after which a kill exposes each bug, the handler with the bug, and the fixed one. */
const BUGS = {
  "a commit before processing": [
    "commits",
    "await commit(); await charge(id);",
    "await charge(id); await commit();",
  ],
  "a send that is not awaited": [
    "commits",
    "charge(id); await commit();",
    "await charge(id); await commit();",
  ],
  "a new idempotency key per attempt": [
    "is answered",
    "await charge(String(Math.random())); await commit();",
    'await charge("key-" + id); await commit();',
  ],
  "a mark that is set before the send": [
    "writes a row",
    "if (await redis.setnx(id, 1)) await charge(id); await commit();",
    "if (!(await redis.get(id))) await charge(id); await redis.set(id, 1); await commit();",
  ],
  "a key from a counter": [
    "is answered",
    'await charge(String(await redis.incr("keys"))); await commit();',
    'await redis.setnx(id, await redis.incr("keys")); await charge(await redis.get(id)); await commit();',
  ],
};

const service = (handler) => `
const kafka = new (require("kafkajs").Kafka)({ brokers: process.env.KAFKA_BROKERS.split(",") });
const redis = new (require("ioredis"))(process.env.REDIS_URL);
const consumer = kafka.consumer({ groupId: "billing", sessionTimeout: 2000, heartbeatInterval: 500, maxWaitTimeInMs: 500 });
const producer = kafka.producer();
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
async function eachMessage({ topic, partition, message }) {
  const { id } = JSON.parse(message.value);
  const commit = () => consumer.commitOffsets([{ topic, partition, offset: String(+message.offset + 1) }]);
  const charge = async (idempotencyKey) => {
    await sleep(10);
    await producer.send({ topic: "charges", messages: [{ key: id, value: JSON.stringify({ order: id, idempotencyKey }) }] });
  };
  ${handler}
}
producer.connect().then(() => consumer.subscribe({ topic: "orders", fromBeginning: true }))
  .then(() => consumer.run({ autoCommit: false, eachMessage }));
`;

const scenario = (kill) =>
  JSON.stringify({
    name: "billing",
    description: "One kill.",
    timeouts: "fast",
    duration: "5s",
    cluster: SMALL_CLUSTER,
    topics: ["orders", "charges"].map((name) => ({ name, partitions: 1 })),
    producers: [{ topics: ["orders"], rate: 1, key: "{{id}}", value: '{"id":"{{id}}"}' }],
    services: [{ redis: 7, engine: "embedded" }],
    apps: [{ module: "./service.js", name: "service" }],
    checks: ["./charged-once.js"],
    faults: [{ kill: "service1", for: "500ms", ...kill }],
  });

async function trial(handler, ...argv) {
  folder.write("service.js", service(handler));
  const { code, out, err } = await folder.trial(...argv, "--json");
  return { ...JSON.parse(out), code, screen: err };
}

function replayInNewProcess(file) {
  const command = [join(ROOT, "bin/trial.js"), "replay", file, "--json", "--run-code"];
  return JSON.parse(spawnSync(process.execPath, command, { encoding: "utf8" }).stdout);
}

/** The test edits the file, so it is no longer trusted. */
const REPLAY = ["replay", "failure.json", "--workers", "0", "--budget", "10m", "--run-code"];

test.each(subset(Object.entries(BUGS), (_, i) => i === 0))(
  "%s",
  async (_, [step, buggy, fixed]) => {
    folder.write("trial.yaml", scenario({ at: "2s", when: `app(service1) ${step}` }));
    const recorded = await trial(buggy, "run", "trial.yaml", "--seed", "1");
    expect(recorded.code, recorded.screen).toBe(1);
    const failure = JSON.parse(
      readFileSync(join(folder.path, "store/latest/failure.json"), "utf8"),
    );
    // As after shrinking, only the fault's time is left, so the trigger cannot lead the search.
    failure.scenario.faults = [];
    folder.write("failure.json", JSON.stringify(failure));

    const delayed = `await sleep(130); ${buggy}`;
    const moved = await trial(delayed, ...REPLAY);
    expect([moved.code, moved.verdict], moved.screen).toEqual([1, "held"]);
    const again = replayInNewProcess(moved.variations.failed.file);
    expect([again.verdict, again.replay.sameFingerprint]).toEqual(["violated", true]);

    const cured = await trial(fixed, ...REPLAY);
    expect(cured.code, cured.screen).toBe(0);
    expect(cured.variations.passed).toBeGreaterThanOrEqual(15);

    // Here the bug remains only for the first order, long before the recorded fault.
    failure.plan.faults[0].at += 2_000_000;
    folder.write("failure.json", JSON.stringify(failure));
    const early = await trial(
      `if (message.offset === "0") { ${buggy} } else { ${fixed} }`,
      ...REPLAY,
    );
    expect(early.code, early.screen).toBe(1);
  },
  300_000,
);
