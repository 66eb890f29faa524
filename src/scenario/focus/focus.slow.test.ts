import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";
import { FINALES } from "./real.ts";

const shipped = (name) => readFileSync(`scenarios/${name}.yaml`, "utf8");
const FOCUSED = shipped("focused");
const SEEDS = Array.from({ length: 60 }, (_, i) => String(i + 1));

const parsed = new Map();

function resolve(text, seed, set = {}, variant = null) {
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  if (!parsed.has(text)) parsed.set(text, parseScenarioFile(text, "test.yaml"));
  return resolveScenario(parsed.get(text), seed, overrides, [], variant);
}
const focusOf = ({ drawn }) => drawn.find(({ path }) => path === "focus")?.value ?? "none";
const all = (set, variant) => SEEDS.map((seed) => resolve(FOCUSED, seed, set, variant));

/** Removing `focus:` from a file moves the lines below it. */
const withoutLines = ({ written: _, ...resolved }) => resolved;

describe("a focused scenario", () => {
  it("aims at every subsystem, and plays a few situations", () => {
    const trials = all();
    expect(new Set(trials.map(focusOf)).size).toBe(9);
    for (const { scenario, drawn } of trials) {
      expect(drawn.filter(({ path }) => path === "situation").length).toBeGreaterThanOrEqual(2);
      expect(scenario.faults.length + scenario.admin.length).toBeGreaterThanOrEqual(4);
    }
    expect(resolve(FOCUSED, "1")).toEqual(trials[0]);
  });

  it("stays within the requested mode and release", () => {
    for (const trial of all({ mode: "zookeeper" })) {
      expect(trial.scenario.cluster.controllers).toBeUndefined();
      expect(focusOf(trial)).not.toBe("quorum");
    }
    for (const trial of all({ kafka: "4.4" })) {
      expect(trial.scenario.kafka).toBe("4.4");
      expect(focusOf(trial)).not.toBe("zookeeper");
    }
  });

  it("tries both values of a setting in every two trials, and all combinations in the long run", () => {
    const keys = ["replica.fetch.max.bytes", "num.replica.fetchers"];
    const trials = all({ focus: "replication", mode: "kraft" }).map(({ scenario }) =>
      keys.map((key) => scenario.cluster.config[key]),
    );
    for (let i = 0; i < trials.length; i += 2) expect(trials[i][0]).not.toBe(trials[i + 1][0]);
    expect(new Set(trials.map(String)).size).toBe(4);
  });

  it("takes its focus and other values from --set", () => {
    for (const trial of all({ focus: "log", "min.insync.replicas": "1" }).slice(0, 5)) {
      expect(focusOf(trial)).toBe("log");
      expect(trial.scenario.topics[0].config["min.insync.replicas"]).toBe(1);
    }
  });

  it("has the clients that a variant affects", () => {
    for (const { scenario } of all({}, "aborted-offsets-stay-pending")) {
      expect(scenario.streams).toBeDefined();
    }
  });

  it("rejects what it cannot honor", () => {
    expect(() => resolve(FOCUSED, "1", { focus: "grups" })).toThrow('Did you mean "groups"?');
    expect(() => resolve(FOCUSED, "1", { focus: "none" })).toThrow("topics");
    expect(() => resolve(FOCUSED, "1", { focus: "quorum", mode: "zookeeper" })).toThrow(
      "quorum does not exist in zookeeper mode",
    );
    expect(() => resolve(`${FOCUSED}duration: 5s\n`, "1")).toThrow("duration: has no effect");
  });
});

describe("the swarm", () => {
  const swarm = shipped("swarm");
  const plain = swarm.replace(/^focus:\n( .*\n)+/m, "");
  const deck = SEEDS.slice(0, 20);

  it("gives each focus its share of twenty seeds, and leaves the other trials as they are", () => {
    const trials = deck.map((seed) => resolve(swarm, seed));
    expect(new Set(trials.map(focusOf)).size).toBe(10);
    const unfocused = deck.filter((_, i) => focusOf(trials[i]) === "none");
    expect(unfocused).toHaveLength(5);
    for (const seed of unfocused)
      expect(withoutLines(resolve(swarm, seed))).toEqual(withoutLines(resolve(plain, seed)));
  });

  it.each(["replication", "log", "groups", "transactions", "requests"])(
    "runs %s in both modes within twenty seeds",
    (focus) => {
      const trials = deck.map((seed) => resolve(swarm, `${Number(seed) + 4720}`));
      const modes = trials
        .filter((one) => focusOf(one) === focus)
        .map(({ scenario }) => (scenario.cluster.controllers > 0 ? "kraft" : "zookeeper"));
      expect(modes.sort()).toEqual(["kraft", "zookeeper"]);
    },
  );

  it.each(["zookeeper", "replication"])(
    "plays every situation of %s within five turns of its list",
    (focus) => {
      const played = (trials) =>
        new Set(
          trials.flatMap(({ drawn }) =>
            drawn.filter(({ path }) => path === "situation").map(({ value }) => value),
          ),
        );
      const short = Array.from({ length: 200 }, (_, i) => resolve(swarm, `${i + 1}`)).filter(
        (one) => focusOf(one) === focus && !one.scenario.cluster.controllers,
      );
      expect(played(short)).toEqual(played(all({ focus })));
    },
  );

  it("has no focus if --set changes the trial that the file describes", () => {
    const set = { "consumers[1].count": "3" };
    for (const seed of deck)
      expect(resolve(swarm, seed, set).scenario).toEqual(resolve(plain, seed, set).scenario);
    expect(resolve(swarm, "1", set).drawn[0].value).toMatch(/^all situations. consumers/);
    expect(focusOf(resolve(swarm, "1", { focus: "log", acks: "all" }))).toBe("log");
  });
});

describe("dense trials", () => {
  it("reach each layer of both control planes within twenty seeds", () => {
    const trials = SEEDS.slice(0, 20).map((seed) =>
      resolve(shipped("swarm"), `${Number(seed) + 20}`),
    );
    const dense = trials.filter((trial) => focusOf(trial) === "dense");
    const kinds = dense.map(
      ({ scenario }) => `${scenario.nemesis.dense} ${scenario.cluster.zookeeper > 0}`,
    );
    expect([dense.length, new Set(kinds).size]).toEqual([20, 6]);
  });
});

describe("fit: real", () => {
  const real = { fit: "real" };
  const versionOf = ({ scenario }) => scenario.cluster.config["kraft.version"];

  it("makes focused trials short, with controllers on their own nodes", () => {
    for (const trial of all(real)) {
      const { duration, cluster, kafka } = trial.scenario;
      expect(Number.parseInt(duration, 10)).toBeLessThan(30_000);
      expect(cluster.combined).not.toBe(true);
      expect(kafka).toBe(focusOf(trial) === "zookeeper" ? "3.9" : "4.4");
    }
  });

  it("has static voters unless the scenario or --set asks for dynamic ones", () => {
    const text = (cluster) =>
      `{ name: a, description: b, kafka: 4.4, topics: [{ name: c }], cluster: { ${cluster} } }`;
    expect(versionOf(resolve(text(""), "1"))).toBe(1);
    for (const cluster of ["", "config: { kraft.version: { pick: [1] } }"]) {
      expect(versionOf(resolve(text(cluster), "1", real))).toBe(0);
    }
    for (const cluster of ["config: { kraft.version: 1 }", "controllers: 4, voters: 3"]) {
      expect(versionOf(resolve(text(cluster), "1", real))).toBe(1);
    }
    expect(versionOf(resolve(text(""), "1", { ...real, "kraft.version": "1" }))).toBe(1);
    expect(() => resolve(text(""), "1", { fit: "rael" })).toThrow("fit");
  });

  it("leaves the swarm's trials unfocused", () => {
    const swarm = shipped("swarm");
    for (const seed of SEEDS.slice(0, 5)) {
      const unfocused = resolve(swarm, seed, {
        "kraft.version": "0",
        focus: "none",
        extras: "false",
      });
      expect(resolve(swarm, seed, real).scenario).toEqual(unfocused.scenario);
    }
  });
});

describe("kafka-search", () => {
  const search = shipped("kafka-search");
  const real = { mode: "kraft", kafka: "4.4", fit: "real" };

  it("focuses nine seeds in twenty on real Kafka, and leaves the other trials as they are", () => {
    const plain = search.replace(/^focus:\n( .*\n)+/m, "");
    const trials = SEEDS.slice(0, 20).map((seed) => [seed, resolve(search, seed, real)]);
    const unfocused = trials.filter(([, trial]) => focusOf(trial) === "none");
    expect(unfocused).toHaveLength(11);
    for (const [seed, trial] of unfocused)
      expect(withoutLines(trial)).toEqual(withoutLines(resolve(plain, seed, real)));
  });

  it("adds operations and a slow controller to dense trials only for real Kafka", () => {
    const set = { focus: "dense", extras: "false" };
    const textOf = (file) =>
      JSON.stringify(SEEDS.slice(0, 20).map((seed) => resolve(file, seed, set).scenario));
    for (const addition of ["cancel-reassignment", "delete-records", "AlterPartition.request"]) {
      expect(textOf(search)).toContain(addition);
      expect(textOf(shipped("swarm"))).not.toContain(addition);
    }
  });

  it.each(Object.entries(FINALES))("ends its %s trials with each finale", (focus, finales) => {
    const lastOf = (seed) =>
      resolve(search, seed, { ...real, focus }).drawn.findLast(({ path }) => path === "situation");
    const seen = new Set(SEEDS.slice(0, 20).map((seed) => lastOf(seed).value));
    expect(seen).toEqual(new Set(finales));
  });
});
