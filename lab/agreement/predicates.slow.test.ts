/** A predicate that rules out a situation would hold wrongly, if only ordinary trials had that situation. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { explore } from "../../entries/testing.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { scenarioOf } from "./trials.ts";

/** In microseconds. A ZooKeeper-based controller needs a few milliseconds for a change that is one step. */
const LOOK_PERIOD = 20_000;

function situations({ leader, isr }, down, formerLeader) {
  return [
    `leader ${leader}, ISR ${isr.toSorted()}, down ${down}`,
    `leader ${formerLeader}, then ${leader}`,
  ];
}

function situationsOfTrial(trial) {
  const { seed } = trial;
  const seen = new Set();
  let formerLeader = 1;
  let formerState = null;
  runTrial({
    scenario: resolveScenario(parseScenarioFile(scenarioOf(trial), "generated.yaml"), seed),
    seed,
    onWorld({ world, view }) {
      const look = () => {
        world.at(world.now + LOOK_PERIOD, look);
        const { state } = view.partition("orders", 0);
        const hasLasted = state === formerState;
        formerState = state;
        if (!state || !hasLasted) return;
        const down = [1, 2, 3].filter((id) => !world.nodeNamed(`b${id}`).running);
        for (const situation of situations(state, down, formerLeader)) seen.add(situation);
        formerLeader = state.leader;
      };
      look();
    },
  });
  return [...seen];
}

test.each([...soakOnly(["3.9", "zookeeper"]), ["4.4", "kraft"]])(
  "a predicate sees every leader and ISR of a trial with one fault on Kafka %s",
  (kafka, mode) => {
    const searched = new Set();
    const property = (now, before) => {
      const down = now.replicas.filter(({ isUp }) => !isUp).map(({ broker }) => broker);
      for (const situation of situations(now, down, before.leader)) searched.add(situation);
      return true;
    };
    expect(explore({ kafka, property, faults: 1 }).verdict).toBe("held");

    const settings = {
      kafka,
      mode,
      timeouts: "fast",
      replicas: 3,
      broker: { "leader.imbalance.check.interval.seconds": 1 },
      topic: { "min.insync.replicas": 2 },
      producer: {},
    };
    const faults = fc.tuple(
      fc.constantFrom("kill", "stop", "pause"),
      fc.constantFrom("b1", "b2", "b3"),
      fc.constantFrom(500, 4000),
    );
    const seen = fc.sample(faults, 24).flatMap(([kind, broker, forMs], seed) =>
      situationsOfTrial({
        settings,
        faults: [{ action: { [kind]: broker }, atMs: 1000, forMs }],
        rate: 2,
        startMs: 0,
        seed: String(seed),
      }),
    );
    expect(seen).toEqual(
      expect.arrayContaining(["leader 1, ISR 1,2,3, down 1", "leader 2, then 1"]),
    );
    expect(seen.filter((situation) => !searched.has(situation))).toEqual([]);
  },
);

test.each([["3.9", 2], ["4.4", 3], ...soakOnly(["3.9", 3])])(
  "a predicate sees the largest ISR of a move on Kafka %s with %i replicas",
  (kafka, count) => {
    const replicas = [1, 2, 3].slice(0, count);
    const text = `kafka: "${kafka}"
duration: 5s
cluster: { brokers: 4 }
topics: [{ name: orders, replicas: [[${replicas}]] }]
producers: [{ rate: 2 }]
admin: [{ at: 1s, reassign: orders-0, to: [${replicas.with(-1, 4)}] }]`;
    let ofTrial = 0;
    runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "move.yaml"), "1"),
      seed: "1",
      onWorld({ world, view }) {
        world.observers.onAny(() => {
          ofTrial = Math.max(ofTrial, view.partition("orders", 0).state?.isr.length ?? 0);
        });
      },
    });
    const verdicts = [ofTrial - 1, ofTrial].map((most) => {
      const property = ({ isr }) => isr.length <= most;
      const set = { replicationFactor: count };
      return explore({ kafka, set, property, also: ["reassign"], faults: 0 }).verdict;
    });
    expect(verdicts).toEqual(["violated", "held"]);
  },
);
