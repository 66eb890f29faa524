/** A nemesis with `maxDown`, watched through the processes that run. */
import { expect, it } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { seeds } from "../../util/testing/samples.ts";
import { decideTrial } from "../gate/question.ts";
import { Trial } from "../trial.ts";

function resolved(fields, seed = "1") {
  const file = {
    timeouts: "fast",
    duration: "15s",
    topics: [{ name: "orders", replicationFactor: 3 }],
    producers: [{ rate: 2 }],
    ...fields,
  };
  return resolveScenario(parseScenarioFile(JSON.stringify(file, null, 1), "test.yaml"), seed);
}

/** Also returns the most brokers, racks and servers of the quorum that were down at once during the load. */
function run(scenario, seed, plan = null) {
  const trial = new Trial({ scenario, seed, plan });
  const most = { brokers: 0, racks: 0, quorum: 0 };
  for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"]) {
    trial.world.observers.on(kind, () => {
      if (trial.phases.length !== 1) return;
      const down = trial.world.nodes.filter(({ group, running }) => group !== "client" && !running);
      const brokers = down.filter(({ group }) => group === "broker");
      most.brokers = Math.max(most.brokers, brokers.length);
      most.racks = Math.max(most.racks, new Set(brokers.map(({ rack }) => rack)).size);
      most.quorum = Math.max(most.quorum, down.length - brokers.length);
    });
  }
  return { result: trial.run(), most };
}

const kinds = ["kill", "stop", "rolling-restart"];
const CASES = [
  ["brokers", { mode: "zookeeper" }, { kinds, intensity: "high" }],
  [
    "racks",
    { mode: "kraft", cluster: { brokers: 6, racks: ["a", "b", "c"] } },
    { kinds: ["kill", "stop"], dense: "partition" },
  ],
];

it.each(CASES.flatMap((row) => seeds([1], 15).map((seed) => [row[0], `${seed}`, ...row.slice(1)])))(
  "keeps to one of the %s under seed %s, and replays",
  (unit, seed, fields, nemesis) => {
    const scenario = resolved({ ...fields, nemesis: { ...nemesis, maxDown: { [unit]: 1 } } }, seed);
    const { result, most } = run(scenario, seed);
    expect(Math.max(most[unit], most.quorum)).toBe(1);
    expect(run(scenario, seed, result.plan).result.fingerprint).toBe(result.fingerprint);
  },
);

it("injects a fault later instead of dropping it, and counts the written faults", () => {
  const faults = [{ kill: "b1", at: "0s", for: "10s" }];
  const nemesis = { kinds: ["kill"], intensity: "high", reactive: false };
  const onOthers = (limit) => {
    const { plan, phases } = run(
      resolved({ faults, nemesis: { ...nemesis, ...limit } }),
      "1",
    ).result;
    return plan.faults
      .filter(({ target }) => /^b[23]$/.test(target))
      .map(({ at, duration }) => ({ isEarly: at < phases[0].to + 10_000_000, duration }));
  };
  const [first] = onOthers({});
  const limited = onOthers({ maxDown: { brokers: 1 } });
  expect(first.isEarly).toBe(true);
  expect(limited.filter(({ isEarly }) => isEarly)).toEqual([]);
  expect(limited).toContainEqual({ isEarly: false, duration: first.duration });
});

it.each([
  [{ kinds: ["stop"] }, { kill: "b1, b2, zk1", at: "0s" }],
  [{ kinds: ["kill", "power-off"] }, { "power-off": "b2, b3, zk1", at: "0s" }],
])("does not pass if every fault of %j has to wait", (nemesis, fault) => {
  const withLimit = (brokers) => {
    const fields = {
      faults: [fault],
      nemesis: { ...nemesis, intensity: "high", maxDown: { brokers } },
    };
    return decideTrial({}, run(resolved(fields), "1").result);
  };
  expect(withLimit(1).untested.map(({ name }) => name)).toEqual(["nemesis"]);
  expect(withLimit(3).untested).toEqual([]);
});

it.each([
  [{}, "expected a limit"],
  [{ brokers: 0 }, "maxDown.brokers"],
  [{ broker: 1 }, "brokers"],
  [{ zones: 1 }, "the scenario has no cluster.racks or zones"],
])("rejects maxDown: %j", (maxDown, message) => {
  expect(() => resolved({ nemesis: { maxDown } })).toThrow(message);
});
