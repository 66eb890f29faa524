import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { lossesOf } from "../../trial/judge/losses.ts";
import { runTrial } from "../../trial/trial.ts";
import { shortTrial } from "../../trial/variant/testing/trials.ts";
import { defineVariant } from "../index.ts";
import { trialProperty } from "./index.ts";

const cwd = mkdtempSync(join(tmpdir(), "own-code-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const PARTS = {
  cluster: {
    kafka: "3.9",
    mode: "zookeeper",
    brokers: 1,
    quorum: 1,
    partitions: 1,
    replicationFactor: 1,
  },
  settings: {},
  workload: { duration: "2s", producers: [{ rate: 5 }] },
  faults: [],
};

const writer = (name, config = {}) => ({
  name,
  *main(client) {
    const producer = client.producer(config);
    for (let n = 0; !client.stopped; n++) {
      producer.send({
        topic: "orders",
        key: "k",
        value: `${name}:${client.context.incarnation}:${n}`,
      });
      yield* client.context.sleep(100_000);
    }
  },
});

it("shrinks custom faults and workloads, and tells of them in the story", () => {
  const ownFaults = [
    { name: "harmless", at: "500ms", apply() {} },
    {
      name: "blackout",
      at: "1s",
      apply: (world, roles) => world.powerOff(roles.leader("orders", 0)),
    },
  ];
  const ownWorkloads = [{ name: "idle", *main() {} }, writer("writer")];
  const parts = { ...PARTS, workload: { duration: "2s" }, ownFaults, ownWorkloads };
  const { counterexample } = fc.check(
    trialProperty(parts, ({ outcome }) => outcome.lost === 0, { cwd }),
    { seed: 1, numRuns: 5 },
  );
  expect(counterexample[0]).toMatchObject({
    ownFaults: [{ name: "blackout" }],
    ownWorkloads: [{ name: "writer" }],
  });
  expect(fc.stringify(counterexample)).toMatch(
    /your workload "writer" starts.*your fault "blackout"/s,
  );
  expect(readdirSync(cwd, { recursive: true }).join()).not.toMatch(/failure.json/);
});

it("records a workload's sends across its crash, and with their acks", () => {
  const node = (world) => world.nodes.find(({ name }) => name === "w");
  const faults = [
    { name: "crash", at: "2s", apply: (world) => world.kill(node(world)) },
    { name: "restart", at: "3s", apply: (world) => world.start(node(world)) },
  ];
  const crashed = runTrial({ ...shortTrial(), own: { workloads: [writer("w")], faults } });
  expect(crashed.verdict).toBe("held");
  expect(crashed.counts.indeterminate).toBeGreaterThan(1);
  const careless = runTrial({ ...shortTrial(), own: { workloads: [writer("w", { acks: "1" })] } });
  expect(lossesOf(careless)).toMatchObject([{ cause: "acks-1" }]);
});

it.each(["before", "after"])(
  "counts a send once if the workload records it %s the call",
  (when) => {
    function* main(client) {
      const producer = client.producer();
      for (const value of ["a", "b", "c"]) {
        const record = (type, offset) =>
          client.record(type, "send", [{ f: "send", key: "orders-0", value, offset }]);
        if (when === "before") record("invoke", null);
        const { offset } = yield* producer.send({ topic: "orders", key: null, value }).wait();
        if (when === "after") record("invoke", null);
        record("ok", offset);
      }
    }
    const result = runTrial({
      ...shortTrial({ producers: [], faults: [] }),
      own: { workloads: [{ name: "w", main }] },
    });
    expect([result.status, result.counts.acknowledged]).toEqual(["passed", 3]);
  },
);

it("does not pass a variant that never differs", () => {
  const variant = defineVariant({ name: "same", flush: (_, kafka) => kafka() });
  const property = trialProperty(PARTS, () => true, { variant, allowNoFaults: true, cwd });
  expect(fc.check(property, { numRuns: 1 }).errorInstance.message).toMatch(
    /never decided differently/,
  );
});

it("offers no replay of a variant without a file", () => {
  const variant = defineVariant({ name: "inline", flush: () => true });
  const report = fc.stringify(
    fc.check(trialProperty(PARTS, () => false, { variant, cwd })).counterexample,
  );
  expect(report).toMatch(/give the variant its own file/);
  expect(report).not.toMatch(/npx --no -- trial/);
});

it.each([
  ["RecordAcknowledged", ({ offset }) => offset < 3],
  ["HighWatermarkMoved", ({ topic, to }) => topic !== "orders" || to < 4],
])("tells the %s at which an invariant failed, and the path of its record", (kind, holds) => {
  const invariant = { name: "few-records", attach: (observers) => observers.on(kind, holds) };
  const options = { invariants: [invariant], allowNoFaults: true, cwd };
  const { counterexample } = fc.check(
    trialProperty(PARTS, () => true, options),
    { seed: 1, numRuns: 1, endOnFailure: true },
  );
  expect(fc.stringify(counterexample).replace(/\s+/g, " ")).toMatch(
    new RegExp(
      `Story .*p1 sends .*b1 appends .*the check few-records fails at ${kind} on \\w+ \\(.*=[34]`,
    ),
  );
});
