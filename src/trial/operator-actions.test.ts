/** Whole trials in which an operator's action is held up, and plans of several moves. */
import { describe, expect, it } from "vitest";
import { summarize } from "../analysis/summary/summary.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { Trial } from "./trial.ts";

const topic = (name: string, partitions = 1, replicas = [1, 2, 3]) => ({
  name,
  replicas: Array(partitions).fill(replicas),
});

const moves = (name: string, count: number, fields: object) =>
  Array.from({ length: count }, (_, i) => ({ at: "1s", reassign: `${name}-${i}`, ...fields }));

function run(fields: object) {
  const file = {
    timeouts: "fast",
    duration: "8s",
    cluster: { brokers: 4 },
    topics: [topic("orders")],
    producers: [{ rate: 2 }],
    ...fields,
  };
  const scenario = resolveScenario(parseScenarioFile(JSON.stringify(file), "test.yaml"), "1");
  const trial = new Trial({ scenario, seed: "1" });
  const configured = [];
  trial.world.observers.onStep("BrokerConfiguring", ({ broker, stage }) => {
    if (stage === "done") configured.push(broker);
  });
  const result = trial.run();
  const row = summarize(result).rows.find(({ label }) => label === "Operator");
  const lines = (row?.lines ?? []).map((line) => line.replace(/\s+/g, " ").trim());
  return { ...result, lines, configured, settings: trial.view.settings };
}

describe("an action that is held up", () => {
  it("is not on the screen if it ends at once", () => {
    const { lines, actions, warnings } = run({ admin: moves("orders", 1, { to: [1, 2, 4] }) });
    expect([lines, warnings]).toEqual([[], []]);
    expect(actions).toMatchObject([{ error: null, moves: { completed: 1 }, waits: [] }]);
  });

  it("does not give the longest of several waits as their sum", () => {
    const { lines } = run({
      mode: "kraft",
      duration: "12s",
      topics: [topic("orders", 2)],
      faults: [
        { kill: "b4", at: "990ms", for: "3s" },
        { kill: "b4", at: "5990ms", for: "5s" },
      ],
      admin: ["1s", "6s"].map((at, i) => ({ at, reassign: `orders-${i}`, to: [1, 2, 4] })),
    });
    expect(lines.join("\n")).toMatch(/waiting for b4, which is down \(the longest of 2 waits\)/);
  });

  it("tells a move from an earlier one to the same brokers, which was canceled", () => {
    const move = (at) => ({ at, reassign: "orders-0", to: [1, 2, 4] });
    const { actions, lines } = run({
      kafka: "4.4",
      timeouts: "default",
      duration: "20s",
      faults: [{ kill: "b4", at: "4s", for: "14s" }],
      admin: [move("5s"), { at: "8s", "cancel-reassignment": "orders-0" }, move("9s")],
    });
    expect(actions.flatMap(({ moves }) => moves ?? [])).toMatchObject([
      { superseded: 1 },
      { completed: 1 },
    ]);
    expect(lines.join()).toContain("canceled or replaced");
  });

  it.each(["zookeeper", "kraft"])("sums the moves that wait for a broker, with %s", (mode) => {
    const { lines, actions, narrative } = run({
      mode,
      topics: [topic("orders", 5, [1, 2, 4]), topic("pay", 1, [1, 2])],
      faults: [{ kill: "b3", at: "990ms", for: "5s" }],
      admin: [...moves("orders", 5, { to: [1, 2, 3] }), ...moves("pay", 1, { to: [2, 1] })],
    });
    expect(lines[0]).toMatch(/^"reassign 6 partitions of 2 topics" took [5-7]\.\ds$/);
    expect(lines.join()).not.toContain("cause unknown");
    expect(lines.find((line) => line.includes("waiting for b3, which is down"))).toMatch(
      /^([345]\.\d)s waiting for b3, which is down \(5 moves\)$/,
    );
    expect(actions).toMatchObject([{ moves: { completed: 6, unfinished: 0 } }]);
    const told = narrative.filter(({ kind, isMinor }) => kind === "operation" && !isMinor);
    expect(told).toHaveLength(1);
  });

  it("names the throttle of a move that never ends", () => {
    const { lines, actions } = run({
      converge: "5s",
      producers: [{ rate: 4, padding: 50_000 }],
      cluster: { brokers: 4, config: { "replica.fetch.max.bytes": 60_000 } },
      admin: moves("orders", 1, { to: [1, 2, 4], throttle: 2000 }),
    });
    expect(lines[0]).toMatch(/had not ended after/);
    expect(lines.at(-1)).toMatch(/waiting for b4 to catch up under a throttle of 2,000 bytes\/s$/);
    expect(actions).toMatchObject([{ to: null, moves: { unfinished: 1 } }]);
  });

  it("does not blame a throttle that was not used up", () => {
    const { lines } = run({
      producers: [{ rate: 2, padding: 10_000 }],
      faults: [{ capacity: "b4", direction: "in", bytesPerSecond: 5000, at: "0s", for: "6s" }],
      admin: moves("orders", 1, { to: [1, 2, 4], throttle: "100MB/s" }),
    });
    expect(lines.join()).toContain("b4's inbound network is saturated");
    expect(lines.join()).not.toContain("under a throttle");
  });

  it("runs a long backlog of moves to its end", () => {
    const admin = moves("orders", 40, { to: [1, 2, 4], throttle: 1e7 }).map((move, i) => ({
      ...move,
      at: `${1000 + i}ms`,
    }));
    const { actions, lines } = run({ mode: "kraft", topics: [topic("orders", 40)], admin });
    expect(actions.filter(({ moves }) => moves.completed === 1)).toHaveLength(40);
    expect(lines[0]).toMatch(/; \d+ other reassignments took up to/);
    expect(lines.join()).toContain("the operator is still busy with earlier actions");
  });

  it("ends when it is canceled", () => {
    const { lines } = run({
      faults: [{ pause: "b4", at: "990ms", for: "6s" }],
      admin: [
        ...moves("orders", 1, { to: [1, 2, 4] }),
        { at: "4s", "cancel-reassignment": "orders-0" },
      ],
      mode: "kraft",
    });
    expect(lines[0]).toMatch(/was canceled or replaced after 3\.\ds$/);
    expect(lines[1]).toContain("waiting for b4, which is paused");
  });

  it("tells what another kind of action waited for", () => {
    const deletion = run({
      topics: [topic("orders", 1, [1, 2]), topic("old", 1, [3, 4])],
      producers: [{ rate: 2, topics: ["orders"] }],
      faults: [{ kill: "b3", at: "100ms", for: "7s" }],
      admin: [{ at: "4s", "delete-topic": "old" }],
    });
    expect(deletion.lines[0]).toMatch(/^"delete old" took [3-4]\.\ds/);
    expect(deletion.lines[1]).toMatch(/the deletion of old waits for b3, which is down$/);
    const growth = run({
      mode: "kraft",
      faults: [{ kill: "ctl1, ctl2", at: "500ms", for: "4s" }],
      admin: [{ at: "1s", "add-partitions": "orders", count: 2 }],
    });
    const [longest] = growth.actions[0].waits;
    expect(longest.description).toBe("KRaft has no quorum");
    expect(longest.duration).toBeGreaterThan(3 * SECOND);
  });
});

describe("a plan", () => {
  const place = (name: string, partition = 0) => ({ topic: name, partition });

  it("sets its throttle once, for all of its moves", () => {
    const { configured, settings, warnings } = run({
      topics: [topic("orders", 3), topic("pay")],
      admin: [
        ...moves("orders", 3, { to: [1, 2, 4], throttle: 900_000 }),
        ...moves("pay", 1, { to: [1, 2, 4] }),
      ],
    });
    expect([configured.toSorted(), warnings]).toEqual([[1, 2, 3, 4], []]);
    for (const of of [place("orders", 2), place("pay")])
      expect(settings.throttleOn(4, "follower", of)?.bytesPerSecond).toBe(900_000);
  });

  it("throttles another topic's move in progress", () => {
    const rate = 500_000;
    const { settings } = run({
      mode: "kraft",
      cluster: { brokers: 5 },
      topics: [topic("orders", 1, [1]), topic("pay", 1, [3])],
      faults: [{ capacity: "b4", direction: "in", bytesPerSecond: 5000, at: "0s", for: "4s" }],
      producers: [{ rate: 8, padding: 5000 }],
      admin: [
        ...moves("pay", 1, { to: [4] }),
        ...moves("orders", 1, { at: "2s", to: [2], throttle: 500_000 }),
      ],
    });
    expect(settings.throttleOn(4, "follower", place("pay"))?.bytesPerSecond).toBe(rate);
    expect(settings.throttleOn(3, "leader", place("pay"))?.bytesPerSecond).toBe(rate);
    expect(settings.throttledRate(5, "leader")).toBe(null);
  });

  const dead = { mode: "kraft", faults: [{ kill: "b3", at: "0s", for: "6s" }] };

  it.each([
    [
      /would also set the throttle on b3/,
      dead,
      moves("orders", 2, { at: "4s", to: [1, 4], throttle: 1e6 }),
    ],
    [/"Unknown broker id".* b3$/, dead, moves("orders", 2, { at: "4s", to: [1, 3] })],
    [
      /has orders-0 twice/,
      {},
      [...moves("orders", 1, { to: [1, 2] }), ...moves("orders", 1, { to: [2] })],
    ],
    [/orders-2 does not exist/, {}, moves("orders", 3, { to: [1, 4], throttle: 1e6 })],
    [
      /only the last throttle applies \(2000000 bytes/,
      {},
      moves("orders", 2, { to: [1, 4] }).map((move, i) => ({ ...move, throttle: (i + 1) * 1e6 })),
    ],
  ])("runs with the note %s", (warning, fields, admin) => {
    const { notes, actions } = run({ topics: [topic("orders", 2)], ...fields, admin });
    expect(notes.filter((text) => text.includes("ran, but"))).toEqual([
      expect.stringMatching(warning),
    ]);
    expect(actions[0].moves.completed).toBe(2);
  });

  it("does not let a deleted topic hold up its other moves", () => {
    const { actions, narrative, phases } = run({
      duration: "70s",
      topics: [topic("orders"), topic("old")],
      producers: [{ rate: 2, topics: ["orders"] }],
      admin: [
        { at: "0s", "delete-topic": "old" },
        ...["old", "orders"].flatMap((name) => moves(name, 1, { to: [1, 2, 4], throttle: 1e6 })),
      ],
    });
    expect(actions[1].moves).toMatchObject({ completed: 1, failed: 1 });
    const moved = narrative.find(({ description }) => description.includes("now has the replicas"));
    expect(moved.at - phases[0].to).toBeLessThan(3 * SECOND);
  });

  it("has one warning for many moves that are rejected", () => {
    const { notes } = run({
      topics: [topic("orders", 6)],
      faults: [{ kill: "b4", at: "0s", for: "7s" }],
      admin: moves("orders", 6, { at: "5s", to: [1, 2, 4] }),
    });
    expect(notes).toEqual([
      '"reassign 6 partitions of orders" was rejected: INVALID_REPLICA_ASSIGNMENT',
    ]);
  });
});
