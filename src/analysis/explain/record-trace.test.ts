/** Tests record traces and snapshots on a trial in which an offset is reused [REP-42, C-8]. */
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial, type Trial, type TrialOptions } from "../../trial/trial.ts";
import { soakOnly } from "../../util/testing/samples.ts";
import { traceRecord } from "./record-trace.ts";
import type { RecordEventKind } from "./record-tracer.ts";
import { momentOf } from "./snapshot.ts";

/**
 * b1 acknowledges a record alone and dies. b2, which is outside the ISR, takes over and reuses
 * offset 1.
 */
const TEXT = `name: twice
description: An offset has two lives.
timeouts: fast
duration: 20s
cluster: { zookeeper: 1, brokers: 2 }
topics:
  - name: orders
    replicationFactor: 2
    replicas: [[1, 2]]
    config: { unclean.leader.election.enable: true }
producers:
  - sends:
      - { at: 100ms, to: orders-0, key: k0 }
      - { at: 500ms, to: orders-0, key: k1 }
      - { at: 12s, to: orders-0, key: k2 }
consumers: [{ count: 1 }]
faults:
  - { partition: b1, peers: b2, at: 400ms, for: 4s }
  - { kill: b1, at: 4500ms, for: 5s }
`;
/** With this seed b1 is also the controller, and shrinks the ISR while b2 is unreachable. */
const SEED = "8";
const scenario = resolveScenario(parseScenarioFile(TEXT, "twice.yaml"), SEED);
const trial: TrialOptions = { scenario, seed: SEED };

function loadBegin(): number {
  let from = 0;
  runTrial({
    ...trial,
    onWorld: (current: Trial) =>
      current.world.observers.on("RecordSent", (_, __, at) => {
        if (from === 0) from = at - 100_000;
      }),
  });
  return from;
}

describe("a record that survives", () => {
  const { lives } = traceRecord(trial, { topic: "orders", partition: 0, offset: 0 });

  test("has one life, on both replicas, committed and acknowledged", () => {
    expect(lives).toHaveLength(1);
    expect(lives[0]).toMatchObject({
      key: "k0",
      value: "p1:k0:0",
      producer: "p1",
      leaderEpoch: 0,
      batch: { baseOffset: 0, lastOffset: 0, baseSequence: 0 },
      heldBy: ["b1", "b2"],
      committed: true,
      acknowledged: true,
      fate: "kept",
    });
  });

  test("is sent, appended, copied, committed, acknowledged, exposed and polled, in that order", () => {
    const order: RecordEventKind[] = ["sent", "appended", "copied", "committed", "acknowledged"];
    const kinds = lives[0]?.events.map(({ kind }) => kind) ?? [];
    expect(kinds.filter((kind) => order.includes(kind)).slice(0, 5)).toEqual(order);
    expect(kinds).toContain("exposed");
    expect(kinds.filter((kind) => kind === "polled").length).toBeGreaterThanOrEqual(2);
  });
});

describe("a reused offset", () => {
  const { lives, logEnd } = traceRecord(trial, { topic: "orders", partition: 0, offset: 1 });

  test("has two lives under two leader epochs", () => {
    expect(logEnd).toBe(2);
    expect(lives.map(({ value }) => value)).toEqual(["p1:k1:1", "p1:k2:2"]);
    expect(lives[0]?.leaderEpoch).toBe(0);
    expect(lives[1]?.leaderEpoch).toBeGreaterThan(0);
  });

  test("the first was acknowledged, then truncated from its leader in the next epoch, and is lost", () => {
    const [first, second] = lives;
    expect(first).toMatchObject({ fate: "lost", heldBy: [], acknowledged: true, committed: true });
    const cut = first?.events.find(({ kind }) => kind === "truncated");
    // The preferred leader returned before the offset was reused, so the truncation is in the epoch
    // between.
    expect(cut).toMatchObject({ node: "b1" });
    expect(cut?.leaderEpoch).toBeGreaterThan(first?.leaderEpoch as number);
    expect(cut?.leaderEpoch).toBeLessThanOrEqual(second?.leaderEpoch as number);
    expect(cut?.detail).toMatch(/^log truncated from 2 to 1 \(divergence\)$/);
    expect(second).toMatchObject({ fate: "kept", heldBy: ["b1", "b2"] });
  });
});

test("an offset that was never written has no life", () => {
  const trace = traceRecord(trial, { topic: "orders", partition: 0, offset: 9 });
  expect(trace).toMatchObject({ lives: [], logEnd: 2 });
});

describe("a moment", () => {
  const from = loadBegin();

  test("during the network partition: shows leaders, ISRs, faults and pending requests", () => {
    const moment = momentOf(trial, from + 4_100_000);
    expect(moment).toMatchObject({ phase: "chaos", zooKeeperLeader: "zk1" });
    expect(moment.faults.map(({ fault }) => fault.kind)).toEqual(["partition"]);
    const [partition] = moment.partitions;
    expect(partition).toMatchObject({ topic: "orders", leader: "b1", isr: ["b1"] });
    expect(partition?.replicas).toMatchObject([
      { broker: "b1", role: "leader", logEndOffset: 2, highWatermark: 2, inSync: true },
      { broker: "b2", role: "follower", logEndOffset: 1, inSync: false },
    ]);
    const waiting = moment.inFlight.filter(({ state }) => state === "served");
    expect(waiting.some(({ from: asks, type }) => asks === "c1" && type === "Fetch.request")).toBe(
      true,
    );
    for (const { sentAt } of moment.inFlight) expect(sentAt).toBeLessThanOrEqual(moment.at);
  });

  test("after the kill: the node is down and the other one is the leader", () => {
    const moment = momentOf(trial, from + 9_000_000);
    expect(moment.nodes.find(({ name }) => name === "b1")).toEqual({ name: "b1", state: "down" });
    expect(moment.partitions[0]).toMatchObject({ leader: "b2", isr: ["b2"] });
    expect(moment.controller).toBe("b2");
  });

  test("before boot and after the end", () => {
    expect(momentOf(trial, 1000)).toMatchObject({
      phase: "boot",
      controller: null,
      partitions: [],
    });
    expect(momentOf(trial, 10_000_000_000)).toMatchObject({ phase: "after the end", faults: [] });
  });
});

describe("a record that its producer retries on a new leader", () => {
  test.each([
    ["3.9", "all", "pause: b1", 1],
    ...soakOnly(["4.4", "all", "partition: b1, peers: 'b2, b3, ctl1'", 2]),
    ["3.9", "1", "pause: b1", 2],
  ])(
    "on Kafka %s with acks=%s after %s, only the acknowledged copy can be lost",
    (kafka, acks, fault, count) => {
      const text = `kafka: "${kafka}"
timeouts: fast
duration: 10s
cluster: { ${kafka === "4.4" ? "controllers" : "zookeeper"}: 1 }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ count: ${count}, rate: 1, config: { acks: "${acks}" } }]
consumers: [{ count: 1 }]
faults: [{ ${fault}, at: 1s, for: 8s }]`;
      const retried = ["1", "2"].flatMap((seed) => {
        const options = {
          scenario: resolveScenario(parseScenarioFile(text, "a.yaml"), seed),
          seed,
        };
        const truncated = new Set<number>();
        const { outcome } = runTrial({
          ...options,
          onWorld: ({ world }: Trial) =>
            world.observers.on("LogTruncated", ({ topic, from, to }) => {
              for (let i = to; topic === "orders" && i < from; i++) truncated.add(i);
            }),
        });
        const copies = [...truncated].flatMap(
          (offset) => traceRecord(options, { topic: "orders", partition: 0, offset }).lives,
        );
        expect(copies.filter(({ fate }) => fate === "lost")).toHaveLength(outcome.lost);
        const uncommitted = copies.filter(({ committed }) => !committed);
        const kinds = uncommitted.flatMap(({ events }) => events.map(({ kind }) => kind));
        expect(kinds).not.toContain("polled");
        return kinds.filter((kind) => kind === "resent");
      });
      expect(retried).not.toEqual([]);
    },
  );
});

describe("a copy that is gone is lost only if the trial counts its record as lost", () => {
  /** Compares the traces of all offsets with the outcome, and returns the copies that were promised. */
  function tracedCopies(text: string) {
    const options = {
      scenario: resolveScenario(parseScenarioFile(text, "a.yaml"), "1"),
      seed: "1",
    };
    const trace = (offset: number) =>
      traceRecord(options, { topic: "orders", partition: 0, offset });
    const copies = Array.from(
      { length: trace(0).logEnd },
      (_, offset) => trace(offset).lives,
    ).flat();
    const valuesWith = (fate: string) =>
      new Set(copies.filter((copy) => copy.fate === fate).map(({ value }) => value)).size;
    const { lost, deleted } = runTrial(options).outcome;
    expect({ lost: valuesWith("lost"), deleted: valuesWith("deleted") }, text).toEqual({
      lost,
      deleted,
    });
    return copies.filter(({ committed }) => committed).map(({ fate }) => fate);
  }
  const common = (kafka: string, acks: string) => `kafka: "${kafka}"
duration: 30s
timeouts: fast
cluster: { brokers: 2 }
topics:
  - { name: orders, replicationFactor: 2, replicas: [[1, 2]], config: { unclean.leader.election.enable: true } }
producers:
  - sends: [{ at: 1s, to: orders-0 }, { at: 3s, to: orders-0 }]
    config: { acks: "${acks}", enable.idempotence: false }
`;

  test.each([["3.9", "all"], ...soakOnly(["4.4", "1"])])(
    "after held responses and an unclean election, on Kafka %s with acks=%s",
    (kafka, acks) => {
      const fates = ["4s", "12s"].flatMap((held) =>
        [
          ["2s", "5s"],
          ["2s", "21s"],
          ["3500ms", "21s"],
        ].flatMap(([cut, killed]) =>
          tracedCopies(`${common(kafka, acks)}faults:
  - { partition: b1, peers: p1, direction: out, at: 2s, for: ${held} }
  - { partition: b1, peers: b2, at: ${cut}, for: 20s }
  - { kill: b1, at: ${killed}, for: 8s }`),
        ),
      );
      expect(fates).toContain("dropped");
    },
  );

  test.each(["3.9", ...soakOnly("4.4")])("after its topic is deleted, on Kafka %s", (kafka) => {
    for (const faults of ["[]", "[{ kill: b2, at: 4s, for: 10s }]", "[{ kill: b2, at: 4s }]"]) {
      const text = `${common(kafka, "all")}admin: [{ delete-topic: orders, at: 8s }]\nfaults: ${faults}`;
      expect(tracedCopies(text)).toEqual(["deleted", "deleted"]);
    }
  });
});

test.each(["3.9", "4.4"])("a broker of Kafka %s has no log once its disk is wiped", (kafka) => {
  const text = `kafka: "${kafka}"
timeouts: fast
duration: 5s
topics: [{ name: orders, replicas: [[2, 1, 3]] }]
producers: [{ rate: 10 }]
faults: [{ wipe-disk: b2, at: 2s, for: 200ms }]`;
  const wiped = { scenario: resolveScenario(parseScenarioFile(text, "w.yaml"), "1"), seed: "1" };
  const loadAt = runTrial(wiped).phases[0].to;
  const endsAt = (at) =>
    momentOf(wiped, loadAt + at)
      .partitions.find(({ topic }) => topic === "orders")
      .replicas.map(({ logEndOffset }) => logEndOffset);
  expect(endsAt(1_990_000)).toEqual([20, 20, 20]);
  expect(endsAt(2_300_000)).toEqual([0, 20, 20]);
  expect(endsAt(60_000_000)).toEqual([50, 50, 50]);
  const { lives } = traceRecord(wiped, { topic: "orders", partition: 0, offset: 3 });
  const lost = lives[0].events.filter(({ kind }) => kind === "not-recovered");
  expect(lost).toMatchObject([{ node: "b2", at: loadAt + 2_200_000 }]);
});
