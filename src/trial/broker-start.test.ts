/** What a broker does before its registration and while it stops, as real Kafka 3.9.2 does it. */
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { Trial } from "./trial.ts";

/** Returns the result, and b2's observations of a kind after its first restart, timed in whole seconds. */
function run(fields) {
  const text = JSON.stringify({
    timeouts: "medium",
    duration: "22s",
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ rate: 2 }],
    consumers: [],
    ...fields,
  });
  const trial = new Trial({
    scenario: resolveScenario(parseScenarioFile(text, "s.yaml"), "1"),
    seed: "1",
  });
  const seen = [];
  trial.world.observers.onAny((fact, node, at) => {
    if (node === trial.world.nodeNamed("b2").id) seen.push({ ...fact, at });
  });
  const result = trial.run();
  const restart = seen.find(({ kind, incarnation }) => kind === "NodeStarted" && incarnation === 2);
  const of = (kind) =>
    seen
      .filter((fact) => fact.kind === kind && fact.at >= restart.at)
      .map((fact) => ({ ...fact, second: Math.floor((fact.at - restart.at) / SECOND) }));
  return { result, of, seconds: (kind) => of(kind).map(({ second }) => second) };
}

describe("a broker that starts while ZooKeeper has no quorum", () => {
  const outage = { kill: "zk1, zk2", at: "3s", for: "16s" };
  const restart = (kind) => ({ [kind]: "b2", at: "1s", for: "3s" });

  it.each([
    [{}, [6, 13]],
    [{ "zookeeper.connection.timeout.ms": 9_000 }, [9]],
    [{ "zookeeper.connection.timeout.ms": 60_000 }, []],
  ])("exits after the connection timeout, and is restarted (%o)", (config, exits) => {
    const { result, seconds } = run({ cluster: { config }, faults: [restart("stop"), outage] });
    expect(result.status).toBe("passed");
    expect(seconds("NodeExited")).toEqual(exits);
    expect(result.outcome.resync.state).toBe("in-sync");
  });

  it.each([
    ["stop", true],
    ["kill", false],
  ])("leaves its logs as the %s left them", (kind, clean) => {
    const { of } = run({ faults: [restart(kind), outage] });
    expect(of("BrokerStarting").map((start) => start.clean)).toEqual([clean, clean, clean]);
  });

  it.each(["kill", "stop"])("stays down after a %s between its exit and its restart", (kind) => {
    const late = { [kind]: "b2", at: "10500ms", for: "10s" };
    const { seconds } = run({ faults: [restart("stop"), outage, late] });
    expect(seconds("NodeStarted")).toEqual([0, 16]);
  });
});

it("a broker that cannot register tries again after the pauses of a real broker's supervisor", () => {
  const faults = [{ kill: "b2", at: "1s", for: "1s" }];
  const config = { "zookeeper.session.timeout.ms": 20_000 };
  const { seconds } = run({ timeouts: "default", duration: "32s", cluster: { config }, faults });
  // The pauses are 1, 2, 4, 4, 4, 4 and 8 seconds.
  expect([19, 27]).toContain(seconds("BrokerRegistered")[0]);
});

it("a KRaft broker follows its leader while the controller rejects its registration", () => {
  const { of } = run({ mode: "kraft", faults: [{ kill: "b2", at: "1s", for: "500ms" }] });
  const [registered] = of("BrokerRegistered");
  expect(registered.second).toBeGreaterThanOrEqual(3);
  expect(of("LogAppended").filter(({ at }) => at < registered.at).length).toBeGreaterThan(3);
});

it.each(["3.9", "4.4"])(
  "a KRaft broker of %s that shuts down stops fetching outside the ISR",
  (kafka) => {
    const text = JSON.stringify({
      kafka,
      mode: "kraft",
      duration: "8s",
      topics: [
        {
          name: "orders",
          replicas: [
            [1, 2, 3],
            [2, 1, 3],
          ],
        },
      ],
      producers: [{ rate: 40, keys: 0 }],
      consumers: [],
      faults: [{ stop: "b2", at: "1s", for: "6s" }],
    });
    const trial = new Trial({
      scenario: resolveScenario(parseScenarioFile(text, "s.yaml"), "1"),
      seed: "1",
    });
    const last = {};
    trial.world.observers.onAny(({ kind }, node, at) => {
      if (node === trial.world.nodeNamed("b2").id && last.NodeExited === undefined) last[kind] = at;
    });
    expect(trial.run().violations).toEqual([]);
    expect(last.NodeExited - last.NodeStopping).toBeGreaterThan(1.5 * SECOND);
    // The metadata can take half a second to reach it.
    expect(last.LogAppended - last.NodeStopping).toBeLessThan(0.6 * SECOND);
  },
);
