/** The time that an application takes by choice is blamed neither on Kafka nor on the application. */
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { packageRoot } from "../../../src/campaign/library.ts";
import { readHistory } from "../../../src/observe/history/reader.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";

const folder = temporaryFolder("slow-applications");
symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
afterAll(folder.remove);
let written = 0;

function run(body: string, fields: object = {}, app: object = {}) {
  const module = join(folder.path, `service${written++}.cjs`);
  writeFileSync(
    module,
    `const kafka = new (require("kafkajs").Kafka)({ brokers: ["b1:9092"], logLevel: 0 });
    const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    const record = (value) => ({ topic: "charges", messages: [{ value }] });
    (async () => { ${body} })();`,
  );
  const topics = ["orders", "charges"].map((name) => ({ name, partitions: 1 }));
  const apps = [{ module, name: "service", ...app }];
  const text = JSON.stringify({
    name: "x",
    description: "x",
    duration: "8s",
    topics,
    apps,
    ...fields,
  });
  const scenario = resolveScenario(parseSource({ argument: "x", file: "x.yaml", text }), "1");
  return runTrial({ scenario, seed: "1" });
}

describe("an application's transaction", { timeout: 120_000 }, () => {
  const producer = (timeout: number) =>
    `const producer = kafka.producer({ transactionalId: "t", transactionTimeout: ${timeout} });
    await producer.connect(); let open;
    const begin = async (value) => { open = await producer.transaction(); await open.send(record(value)); };`;
  const batches = `${producer(60_000)}
    for (const value of "abc") { await begin(value); await sleep(3000); await open.commit(); }
    await producer.disconnect();`;
  const leavesOpen = `${producer(40_000)}
    await begin("a"); await open.commit(); await begin("b"); await sleep(1e7);`;

  test("is no outage and no latency while the application keeps it open", () => {
    const { status, outcome, coverage, history } = run(batches);
    expect([status, outcome.acknowledged, outcome.outages]).toEqual(["passed", 3, []]);
    expect(outcome.latency.max).toBeLessThan(SECOND);
    expect(JSON.stringify(coverage)).not.toContain("the workload has no transactions");
    const committed = history.filter(({ endRequestedAt }) => endRequestedAt !== undefined);
    expect(committed).toHaveLength(3);
    expect(readHistory(committed.map((op) => JSON.stringify(op)).join("\n"))).toEqual(committed);
  });

  test("is an outage while its commit waits for Kafka", () => {
    const commitsLate = `const due = sleep(10_000); ${producer(60_000)}
      await begin("a"); await due; await open.commit(); await producer.disconnect();`;
    // Any paused broker delays the commit, but kafkajs sends it only if it asks another for the coordinator.
    const outages = ["b1", "b2", "b3"].flatMap((pause) => {
      const faults = [{ pause, at: "8s", for: "5s" }];
      return run(commitsLate, { faults, duration: "15s" }).outcome.outages;
    });
    expect(outages[0]).toMatchObject({ of: "writes", client: "service1" });
    for (const { from, to } of outages) expect((to - from) / SECOND).toBeCloseTo(3, 0);
  });

  test.each(["5s", "2m"])("times out if it is left open, with converge: %s", (converge) => {
    const { status, outcome, notes } = run(leavesOpen, { converge });
    expect([status, outcome.acknowledged, outcome.outages]).toEqual(["passed", 1, []]);
    expect(notes).toEqual([
      "service1 did not end its transaction within transaction.timeout.ms (40s), so Kafka aborted it, with 1 record",
    ]);
  });
});

describe("a consumer that delays its records", { timeout: 120_000 }, () => {
  const check = join(folder.path, "charged.mjs");
  writeFileSync(
    check,
    `import assert from "node:assert";
    export default ({ orders, charges }) => assert.ok(charges.length >= orders.length, "an order has no charge");`,
  );
  const consume = (work: string, app = {}) =>
    run(
      `const [consumer, producer] = [kafka.consumer({ groupId: "g" }), kafka.producer()];
      await producer.connect(); await consumer.subscribe({ topic: "orders", fromBeginning: true });
      await consumer.run({ eachMessage: async ({ message, heartbeat }) => {
        const waitUntil = async (at) => { while (Date.now() < at) { await sleep(1000); await heartbeat(); } };
        ${work}; await producer.send(record(message.value)); } });`,
      { duration: "3s", producers: [{ topics: ["orders"], rate: 2 }], checks: [check] },
      app,
    );
  const delays = "await waitUntil(Number(message.timestamp) + 120_000)";

  test("is not blamed if it is stopped first, and is told what to set", () => {
    const { status, why } = consume(delays);
    expect(status).toBe("inconclusive");
    expect(why).toMatch(
      /^service was stopped after 6\ds .* records of orders; .*"idle: 10m".* charged failed/,
    );
  });

  test("passes if it may be idle for long enough", () => {
    expect(consume(delays, { idle: "130s" }).status).toBe("passed");
  });

  test.each([
    ["after it has committed", "if (message.offset > 2) await waitUntil(Infinity)", {}],
    ["from the start, however long a twin waits", "await waitUntil(Infinity)", {}],
    ["for as long as the scenario allows", "await waitUntil(Infinity)", { idle: "20s" }],
  ])("is blamed if it hangs %s", (_, work, app) => {
    const { status, limits } = consume(work, app);
    expect([status, limits]).toEqual(["violated", [expect.stringMatching(/^service was stopped/)]]);
  });
});
