/** Tests that the library's situations fit other clusters, and that a new one reaches all of its users. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { build } from "esbuild";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";

const ADDITION = `
import { asIncident } from "../incident.ts";
PRODUCER.push({
  name: "followers are far away",
  focuses: ["producer"],
  needs: ["followers"],
  ...asIncident({
    name: "far-followers",
    aim: "leaders",
    plan: ({ followers }) => ({
      description: "The followers' links are slow.",
      faults: [{ latency: followers, by: "123ms", at: 0, for: 40 }],
      end: 40,
    }),
  }),
});`;

const MODULES = `api/fast-check/fault-plans api/fast-check/generators api/fast-check/trials
  api/fast-check/operator-actions
  ../extensions/audit/incidents ../extensions/audit/testing/memory-disk ../extensions/audit/timing
  scenario/scenario scenario/scenario-file scenario/situations/index
  scenario/situations/needs scenario/situations/shape scenario/situations/stage sim/index`;

/** Builds a copy of the product in which one file of the library has the addition. */
async function editedProduct() {
  const contents = MODULES.replace(/\S+/g, 'export * from "../../src/$&.ts";');
  const edit = ({ path }) => ({ contents: readFileSync(path, "utf8") + ADDITION, loader: "ts" });
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    ...{ bundle: true, write: false, platform: "node", packages: "external" },
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
    plugins: [
      { name: "edit", setup: (on) => on.onLoad({ filter: /library.producer\.ts$/ }, edit) },
    ],
  });
  const module = {};
  new Function("module", "require", outputFiles[0].text)(module, createRequire(import.meta.url));
  return module.exports;
}

const product = await editedProduct();
const { faultPlans, operatorActions, Trials, resolveScenario, parseScenarioFile } = product;
const { attacksOf, INCIDENTS, whyImpossible, systemIn, timingOf } = product;
const { SITUATIONS, unmetNeed, shapeOf, Stage, RandomStream } = product;

const NAME = "followers are far away";
const NO_FOLLOWERS = "No topic has followers.";
const isAdded = ({ by }) => by === "123ms" || by === 123_000;
const valuesOf = (trials, key) =>
  trials.flatMap(({ drawn }) => drawn.filter(({ path }) => path === key).map(({ value }) => value));
const warningsOf = (trials) =>
  trials.flatMap(({ notes }) => notes.flatMap(({ warning }) => warning ?? []));

function trialsOf(name, count, set = {}) {
  const file = parseScenarioFile(readFileSync(`scenarios/${name}.yaml`, "utf8"), name);
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  return Array.from({ length: count }, (_, i) =>
    resolveScenario({ ...file, isShipped: true }, `${i + 1}`, overrides),
  );
}

function sampled(parts, numRuns) {
  const trials = new Trials(parts);
  const all = fc.sample(trials, { seed: 1, numRuns });
  return { all, tried: all.flatMap((one) => [...trials.situationsTriedFor(one)]) };
}

describe("a situation that is added to one file", () => {
  it.each([
    ["swarm", 60, { acks: "all" }],
    ["kafka-search", 20, { focus: "producer" }],
  ])("reaches %s", (name, count, set) => {
    expect(trialsOf(name, count, set).some(({ scenario }) => scenario.faults.some(isAdded))).toBe(
      true,
    );
    const single = trialsOf(name, 20, { ...set, replicationFactor: "1" });
    expect(valuesOf(single, "situation")).not.toContain(NAME);
    expect(warningsOf(single)).toContainEqual(expect.stringMatching(`${NAME}.*${NO_FOLLOWERS}`));
  });

  it("reaches fast-check's generators", () => {
    const { all } = sampled({ faults: faultPlans({ kinds: ["latency"] }) }, 30);
    expect(all.some(({ faults }) => faults.some(isAdded))).toBe(true);
    const { tried } = sampled({ faults: faultPlans({ kinds: ["loss"] }) }, 30);
    expect(tried).toContainEqual([NAME, "kinds lacks latency."]);
  });

  it("reaches the audit", () => {
    const incident = INCIDENTS.find(({ name }) => name === "far-followers");
    const [three, one] = [3, 1].map((factor) =>
      systemIn({ "server.properties": `default.replication.factor=${factor}` }),
    );
    expect(attacksOf(incident, three, timingOf(three))[0].fields.faults.some(isAdded)).toBe(true);
    expect(attacksOf(incident, one, timingOf(one))).toEqual([]);
    expect(whyImpossible(incident, one)).toBe(NO_FOLLOWERS);
  });
});

describe("the library", () => {
  it("has no situation that the searches never play", () => {
    const trials = [
      ...trialsOf("focused", 300),
      ...trialsOf("kafka-search", 20, { focus: "quorum" }),
    ];
    expect([...new Set(valuesOf(trials, "situation"))].sort()).toEqual(
      SITUATIONS.map(({ name }) => name).sort(),
    );
    expect(warningsOf(trials)).toEqual([]);
  });

  it.each([
    ["kraft", 1],
    ["kraft", 5],
    ["zookeeper", 2],
    ["zookeeper", 3],
  ])("names only what exists in a %s cluster of %i brokers", (mode, brokers) => {
    const internal = [
      "offsets.topic.replication.factor",
      "transaction.state.log.replication.factor",
      "transaction.state.log.min.isr",
    ];
    const config = Object.fromEntries(internal.map((key) => [key, 1]));
    const cluster = {
      ...{ name: "other", description: "Its names differ from those of the focused trials.", mode },
      cluster: { brokers, firstBroker: 10, zookeeper: brokers, config },
      topics: ["clicks", "views"].map((name) => ({ name, replicationFactor: brokers })),
      producers: [{}],
      consumers: [{}, { group: "ads" }],
      transfers: { count: 1 },
    };
    const resolve = (fields) =>
      resolveScenario(parseScenarioFile(JSON.stringify(fields), "other"), "1");
    const shape = shapeOf(resolve(cluster).scenario, false);
    for (const { name, play } of SITUATIONS.filter(({ needs }) => !unmetNeed(needs, shape))) {
      const stage = new Stage(shape, new RandomStream(name, `${brokers}`));
      play(stage);
      expect(JSON.stringify(stage.played(0)), name).not.toMatch(
        /orders|billing|undefined|\bb\d\b|\bc1\b/,
      );
      expect(
        () => resolve({ ...cluster, duration: "10m", ...stage.played(0) }),
        name,
      ).not.toThrow();
    }
  });

  it("stretches its times to the user's timeouts", () => {
    const longest = (set) =>
      Math.max(...trialsOf("swarm", 1, set)[0].scenario.faults.map(({ duration }) => duration));
    expect(longest({})).toBeLessThan(6e6);
    expect(longest({ "replica.lag.time.max.ms": "30000" })).toBeGreaterThan(10e6);
  });

  it("gives a property only the operator actions that it asks for", () => {
    expect(sampled({}, 100).all.flatMap(({ actions }) => actions)).toEqual([]);
    const parts = {
      faults: faultPlans({ kinds: ["power-off"] }),
      actions: operatorActions({ kinds: ["delete-records"] }),
    };
    const { all, tried } = sampled(parts, 60);
    expect(tried).toContainEqual(["a follower loses power after its records were deleted", null]);
    expect(all.flatMap(({ actions }) => actions).every((one) => "delete-records" in one)).toBe(
      true,
    );
  });
});

describe("the reasons for which a property skips situations", () => {
  const kinds = fc.subarray(["kill", "pause", "partition", "power-off", "latency"], {
    minLength: 1,
    maxLength: 3,
  });
  const reasonsWith = (allowed) =>
    sampled({ faults: faultPlans({ kinds: allowed }) }, 40).tried.filter(([, why]) => why !== null);
  const samples = fc.sample(kinds, { numRuns: 4, seed: 1 });

  it("do not say that a pattern lacks its faults if ordinary plans play it", () => {
    for (const allowed of samples) {
      const spies = SITUATIONS.flatMap(({ name, pattern }) =>
        pattern ? { name, spy: vi.spyOn(pattern, "steps") } : [],
      );
      const lacking = reasonsWith(allowed).filter(([, why]) => why.startsWith("kinds lacks"));
      const played = spies.filter(({ spy }) => spy.mock.calls.length > 0).map(({ name }) => name);
      vi.restoreAllMocks();
      expect(Math.min(played.length, lacking.length)).toBeGreaterThan(0);
      expect(lacking.filter(([name]) => played.includes(name))).toEqual([]);
    }
  });

  it("blame no real server, since none runs", () => {
    expect(samples.flatMap(reasonsWith).filter(([, why]) => /\breal\b/i.test(why))).toEqual([]);
  });
});
