import { describe, expect, it } from "vitest";
import { findScenario, parseSource } from "../../campaign/library.ts";
import { runTrial } from "../../trial/trial.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const swarm = parseSource(findScenario("swarm", "."));
const SEEDS = Array.from({ length: 40 }, (_, i) => String(i + 1));

const extrasOf = ({ drawn }) => drawn.find(({ path }) => path === "extras")?.value ?? [];
const ofSwarm = (seed, extras) =>
  resolveScenario(swarm, seed, extras === undefined ? [] : [{ key: "extras", value: extras }]);

function own(fields, seed = "1") {
  const text = `timeouts: fast
duration: 5s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{}]
${fields}`;
  return resolveScenario(parseScenarioFile(text, "own.yaml"), seed);
}

describe("extras", () => {
  it("give the same trial if they are named, and leave the other trials as they are", () => {
    const trials = SEEDS.map((seed) => [seed, ofSwarm(seed)]);
    expect(new Set(trials.map(([, trial]) => extrasOf(trial).length > 0)).size).toBe(2);
    for (const [seed, trial] of trials) {
      const names = extrasOf(trial);
      const again = ofSwarm(seed, names.length === 0 ? "false" : names.join());
      expect(again.scenario).toEqual(trial.scenario);
      expect(trial.scenario).not.toHaveProperty("extras");
    }
  });

  it("never replace a setting that the scenario has", () => {
    const fields = `extras: [retention]
cluster: { config: { log.retention.ms: 60000, log.retention.bytes: -1, log.initial.task.delay.ms: 7 } }`;
    for (const seed of SEEDS.slice(0, 8)) {
      const { cluster, topics } = own(fields, seed).scenario;
      expect(cluster.config).toMatchObject({
        "log.retention.ms": 60_000,
        "log.retention.bytes": -1,
        "log.initial.task.delay.ms": 7,
      });
      expect(Object.keys(topics[0].config)).toEqual(["segment.ms"]);
    }
  });

  it("leave a fetch of metadata time to return, however uneven the timeouts are", () => {
    const file = parseScenarioFile(
      "mode: kraft\ntimeouts: medium\nextras: [uneven-timeouts]\ntopics: [{ name: orders }]",
      "own.yaml",
    );
    const timeouts = SEEDS.map((seed) => resolveScenario(file, seed).scenario.cluster.config)
      .filter((config) => config["controller.quorum.fetch.timeout.ms"] === 2_000)
      .flatMap((config) => config["controller.quorum.request.timeout.ms"] ?? []);
    expect(Math.min(...timeouts)).toBe(750);
  });

  it("give a dense trial a reader before they delete its topic", () => {
    const changes = [{ key: "extras", value: "recreated-topic" }];
    const dense = SEEDS.map((seed) => resolveScenario(swarm, seed, changes)).filter(
      (trial) => trial.scenario.nemesis?.dense === "quorum" && extrasOf(trial).length > 0,
    );
    expect(new Set(dense.map(({ scenario }) => scenario.consumers.length))).toEqual(new Set([1]));
  });

  it("make a consumer read from a follower", () => {
    const reads = SEEDS.slice(0, 4).map((seed) => {
      let count = 0;
      const onWorld = ({ world }) =>
        world.observers.on("FetchServed", ({ isLeader }) => void (count += Number(!isLeader)));
      runTrial({ scenario: own("extras: [follower-reads]", seed), seed, onWorld });
      return count;
    });
    expect(Math.max(...reads)).toBeGreaterThan(0);
  });

  it.each(["extras: [quorum-timing]", "extras: [throttles]\nfit: real"])(
    "warn if one does not apply: %j",
    (fields) => {
      expect(JSON.stringify(own(fields).notes)).toContain("does not apply to this trial");
    },
  );

  it("reject an unknown name", () => {
    expect(() => own("extras: [throtles]")).toThrow(/extras.*throttles/s);
  });
});
