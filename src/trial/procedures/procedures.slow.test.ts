/** Faults and actions that wait. The expected times come from the scenario's arithmetic, or from the committed ISRs. */
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { SECOND } from "../../sim/index.ts";
import { seeds } from "../../util/testing/samples.ts";
import { decideTrial } from "../gate/question.ts";
import { runTrial } from "../trial.ts";

/** Every broker takes in 100 KB/s, so after 6s it lacks 600 KB, and has 100 KB/s to spare for them. */
const SLOW = `
topics: [{ name: orders, partitions: 3, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10, padding: 10KB }]
capacity: { brokers: { in: 200KB/s } }`;
const SMALL = `
timeouts: fast
cluster: { brokers: 4 }
topics: [{ name: orders, partitions: 2, replicas: [[1, 2, 3], [2, 3, 1]] }]
producers: [{ rate: 5 }]`;
const ROLL = "rolling-restart: brokers, at: 1s, for: 6s, by: 0s";

function run(text, options = {}) {
  const { seed = "1" } = options;
  const scenario = resolveScenario(parseScenarioFile(text, "s.yaml"), seed);
  return runTrial({ scenario, seed, ...options });
}

function replay({ scenario, seed, plan }) {
  return runTrial({ scenario: { scenario, drawn: [] }, seed, plan: { faults: plan.faults } });
}

const sinceLoad = (result, at) => (at - result.phases[0].to) / SECOND;
const decided = (result, ...failOn) => decideTrial({ failOn }, result);

describe.each(["3.9", "4.4"])("a rolling restart on Kafka %s", (kafka) => {
  test.each(seeds([1], 10))("stops a broker only when every ISR is full (seed %s)", (seed) => {
    const smallestAtStops: number[] = [];
    const onWorld = ({ world, view }) =>
      world.observers.on("NodeStopping", () => {
        const sizes = view.topics.get("orders").map(({ state }) => state.isr.length);
        smallestAtStops.push(Math.min(...sizes));
      });
    const text = `kafka: ${kafka}${SLOW}\nfaults: [{ ${ROLL}, when: in sync }]`;
    const result = run(text, { seed: String(seed), onWorld });
    expect(smallestAtStops).toEqual([3, 3, 3]);
    expect(decided(result, "under-min-isr").exitCode).toBe(0);
    expect(replay(result).fingerprint).toBe(result.fingerprint);
  });

  test("is unsafe on a timetable", () => {
    const result = run(`kafka: ${kafka}${SLOW}\nduration: 30s\nfaults: [{ ${ROLL} }]`);
    expect(decided(result, "under-min-isr").exitCode).toBe(1);
  });
});

test("the load waits for a procedure, unless the scenario has a duration", () => {
  const faults = "faults: [{ rolling-restart: brokers, at: 50s, when: in sync, for: 4s, by: 2s }]";
  const open = run(`${SMALL}\n${faults}`);
  expect(decided(open).status).toBe("passed");
  expect(sinceLoad(open, open.phases[1].to)).toBeGreaterThan(50 + 4 * (4 + 2));
  expect(replay(open).fingerprint).toBe(open.fingerprint);
  // The last broker is back after 72.3s, but the operator has not looked at it by the end.
  for (const [duration, place] of [
    ["58s", "before b3, b4"],
    ["73s", "after its last node"],
  ]) {
    const cut = run(`${SMALL}\nduration: ${duration}\n${faults}`);
    const [requirement] = decided(cut).untested;
    expect(requirement.reason).toContain(`cut "rolling-restart brokers" short ${place}`);
    expect(requirement.isOnceEnough).toBeUndefined();
    expect(decided(replay(cut)).exitCode).toBe(2);
  }
});

test("a procedure gives up after its patience, names the replicas, and stops those that follow", () => {
  const result = run(`${SMALL}
duration: 15s
faults:
  - { stop: b3, at: 1s, for: 8s }
  - { kill: b1, at: 2s, when: in sync, patience: 3s, for: 1s }
  - { kill: b2, when: previous ends, for: 1s }`);
  const [stuck, ...others] = result.outcome.stuckProcedures;
  expect([sinceLoad(result, stuck.at), others]).toEqual([5, []]);
  expect(stuck.description).toContain("b3 is out of sync in orders-0, orders-1");
  expect(result.plan.faults.filter(({ when }) => !when).map(({ kind }) => kind)).toEqual(["stop"]);
  expect(decided(result)).toMatchObject({ status: "failed", untested: [] });
  const again = replay(result);
  expect(again.fingerprint).toBe(result.fingerprint);
  expect(again.outcome.stuckProcedures).toEqual([stuck]);
  expect(JSON.stringify([result.notes, again.notes])).not.toContain("trigger");
});

test("a fault follows the one above it, whatever the state of the partitions", () => {
  const result = run(`${SMALL}
duration: 10s
faults:
  - { kill: b1, at: 1s }
  - { pause: b2, at: 2s, for: 1500ms }
  - { pause: b3, when: previous ends, after: 500ms, for: 1s }`);
  expect(result.plan.faults.map(({ at }) => sinceLoad(result, at))).toEqual([1, 2, 4]);
});

describe("an action", () => {
  const MOVE = "{ at: 2s, reassign: orders-0, to: [4, 2, 3], mayFail: true }";
  const CUT = "kafka: 4.4\nfaults: [{ stop: b4, at: 1s, for: 5s }]";

  test("waits for the end of the move above it, and not only for the response", () => {
    const result = run(`${SMALL}\nduration: 15s\n${CUT}
admin: [${MOVE}, { when: previous ends, reassign: orders-1, to: [2, 3, 4] }]`);
    const [first, second] = result.actions;
    expect(sinceLoad(result, first.to)).toBeGreaterThan(6);
    expect(second.from).toBeGreaterThan(first.to);
    expect(second.from).toBeLessThanOrEqual(first.to + SECOND / 10 + 1);
    expect(decided(result).status).toBe("passed");
    expect(replay(result).fingerprint).toBe(result.fingerprint);
  });

  test("gives up on a move that does not end", () => {
    const result = run(`${SMALL}\nduration: 10s\n${CUT}
admin: [${MOVE}, { when: previous ends, patience: 2s, elect: preferred }]`);
    expect(decided(result).failed[0].reason).toMatch(
      /for the end of "reassign orders-0 to 4,2,3": b4 is out of sync in orders-0/,
    );
    expect(result.actions).toHaveLength(1);
  });

  test("is no pass if the load ends first", () => {
    const result = run(`${SMALL}\nduration: 5s\n${CUT}
admin: [${MOVE}, { when: previous ends and in sync, elect: preferred }]`);
    expect(decided(result).untested).toMatchObject([{ name: "admin[1]" }]);
  });

  test("starts when the operator is back, if it was down at the end of the wait", () => {
    const result = run(`${SMALL}
duration: 6s
faults: [{ kill: operator, at: 1s, for: 3s }]
admin: [{ at: 2s, when: in sync, elect: preferred }]`);
    expect(result.actions.map(({ from }) => Math.floor(sinceLoad(result, from)))).toEqual([4]);
  });

  test("goes on without a broker that is gone, once its replicas have moved as one plan", () => {
    const result = run(`${SMALL}
duration: 15s
faults: [{ stop: b1, at: 1s }]
admin:
  - { at: 2s, reassign: orders-0, to: [4, 2, 3] }
  - { at: 2s, reassign: orders-1, to: [2, 3, 4] }
  - { at: 2s, when: in sync, elect: preferred }`);
    const [moves, election] = result.actions;
    expect(election.from).toBeGreaterThan(moves.to);
    expect(decided(result).status).toBe("passed");
  });
});

describe("the time to be in sync", () => {
  const restart = (duration, rest = "") =>
    run(`${SLOW}\nduration: ${duration}\nfaults: [{ stop: b2, at: 1s, for: 6s }${rest}]`);

  test("lies between the backlog over the whole rate and over the spare rate", () => {
    const result = restart("20s");
    expect(result.outcome.resync).toMatchObject({ broker: "b2", state: "in-sync", brokers: 1 });
    expect(result.outcome.resync.time / SECOND).toBeGreaterThan(600 / 200);
    expect(result.outcome.resync.time / SECOND).toBeLessThan(600 / 100 + 1);
    expect(["2s", "8s"].map((limit) => decided(result, `resync>${limit}`).exitCode)).toEqual([
      1, 0,
    ]);
  });

  test("does not count the ISR entry of a broker's previous process", () => {
    const result = run(`kafka: 4.4
duration: 20s
topics: [{ name: orders }]
producers: [{ rate: 1 }]
faults: [{ kill: b2, at: 1s, for: 1s }]`);
    // The old session lasts 9s from its last heartbeat, which was at most 2s before the kill.
    expect(result.outcome.resync.time / SECOND).toBeGreaterThan(9 - 2 - 1);
  });

  test("is untested without a restart, and if the load ended first", () => {
    const reasonOf = (result) => decided(result, "resync>1m").untested[0].reason;
    expect(reasonOf(run(`${SMALL}\nduration: 2s`))).toContain("no broker restarted");
    expect(reasonOf(restart("8s"))).toContain("the load ended before b2 was back in sync");
  });

  test("exceeds only the limits that have passed if the broker does not catch up", () => {
    const result = run(`timeouts: fast
duration: 8s
converge: 10s
cluster: { config: { follower.replication.throttled.rate: 1, replica.fetch.max.bytes: 20000 } }
topics: [{ name: orders, config: { follower.replication.throttled.replicas: "*" } }]
producers: [{ rate: 10, padding: 10KB }]
faults: [{ stop: b2, at: 1s, for: 6s }]`);
    expect(decided(result, "resync>5s").failed[0].reason).toMatch(/^b2 took at least 1\d/);
    expect(decided(result, "resync>1h")).toMatchObject({ exitCode: 2, failed: [] });
  });
});
