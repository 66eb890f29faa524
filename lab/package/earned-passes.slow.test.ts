/**
 * Takes gates that pass, makes one of their requirements impossible, and expects that no command exits with 0. The
 * terminal, JSON, JUnit and the page must also agree on every status.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { TestFolder } from "../../entries/testing/captured.ts";
import { expectTrial } from "../../entries/testing.ts";
import { statusLabel } from "../../src/trial/status.ts";
import { sized } from "../../src/util/testing/samples.ts";

const folder = new TestFolder();
const leave = folder.enter();
afterAll(() => {
  leave();
  folder.remove();
});

const gates = fc.record({
  brokers: fc.integer({ min: 3, max: 5 }),
  kafka: fc.constantFrom("3.9", "4.4"),
  kind: fc.constantFrom("kill", "stop", "pause"),
  seed: fc.integer({ min: 1, max: 1000 }),
});

function scenarioOf({ brokers, kafka, kind }) {
  return {
    name: "gate",
    kafka,
    timeouts: "fast",
    duration: "4s",
    cluster: { brokers },
    topics: [{ name: "orders", partitions: 2, config: { "min.insync.replicas": 2 } }],
    producers: [{ rate: 10, config: { acks: "all" } }],
    consumers: [{ count: 1 }],
    faults: [{ [kind]: "b1", at: "1s", for: "1s" }],
  };
}

const CONDITIONS = ["loss", "skip", "unavailable>30s", "p99>30s"];

const withFault = (fault) => (scenario) => ({ ...scenario, faults: [...scenario.faults, fault] });

/** Each makes one requirement of the gate impossible. */
const BREAKS = {
  "a fault after the load": withFault({ kill: "b2", at: "9s" }),
  "a fault whose trigger never occurs": withFault({
    kill: "b2",
    when: "high-watermark(orders-0) reaches 9000",
  }),
  "a choice of faults after the load": withFault({
    pick: [
      { kill: "b2", at: "9s" },
      { pause: "b3", at: "8s" },
    ],
  }),
  "a restart that cannot finish": withFault({
    "rolling-restart": "brokers",
    at: "1s",
    for: "1s",
    by: "1m",
  }),
  "an action after the load": (scenario) => ({
    ...scenario,
    admin: [{ at: "9s", elect: "preferred" }],
  }),
  "no reader": ({ consumers: _, ...scenario }) => scenario,
  "no writer": ({ producers: _, ...scenario }) => scenario,
  "a producer that is dead during the fault": withFault({ kill: "p1", at: "500ms" }),
  "a fault that the end of the load cuts short": withFault({ pause: "b2", at: "3.9s", for: "1m" }),
  "a fault on a producer that has not started": (scenario) => ({
    ...withFault({ partition: "p2", at: "500ms", for: "2s" })(scenario),
    producers: [...scenario.producers, { rate: 10, start: "3s" }],
  }),
  "a limit on the size of requests": (scenario) => ({
    ...scenario,
    cluster: { ...scenario.cluster, config: { "socket.request.max.bytes": 100 } },
  }),
  "a setting whose effect is missing": (scenario) => ({
    ...scenario,
    cluster: { ...scenario.cluster, config: { "remote.log.storage.system.enable": true } },
  }),
};

const flagsOf = (conditions) => conditions.flatMap((condition) => ["--fail-on", condition]);
const journals = () => readdirSync("store/campaigns").map((name) => join("store/campaigns", name));

/** Each returns the words of its command, after any that prepare it. */
const COMMANDS = {
  run: async (seed, flags) => ["run", "gate.yaml", "--seed", `${seed}`, ...flags],
  campaign: async (seed, flags) => [
    "campaign",
    "gate.yaml",
    "--seeds",
    `${seed}..${seed + 1}`,
    "--workers",
    "0",
    ...flags,
  ],
  sweep: async (seed, flags) => [
    ...(await COMMANDS.campaign(seed, flags)),
    "--with",
    "linger.ms=0,5",
  ],
  async merge(seed, flags) {
    const campaign = await COMMANDS.campaign(seed, flags);
    for (const shard of ["1/2", "2/2"])
      if ((await folder.trial(...campaign, "--shard", shard)).code === 64) return campaign;
    return ["merge", ...journals()];
  },
};

async function commandFor(name, scenario, seed, flags) {
  rmSync("store", { recursive: true, force: true });
  folder.write("gate.yaml", stringify(scenario));
  return COMMANDS[name](seed, flags);
}

const EXPECTATIONS = [["toLoseNothing"], ["toSkipNothing"], ["toStayAvailable", "30s"]];

function passesAsTest(scenario, seed) {
  folder.write("gate.yaml", stringify(scenario));
  try {
    for (const [method, ...args] of EXPECTATIONS)
      expectTrial("./gate.yaml", { seeds: [seed] })[method](...args);
    return true;
  } catch {
    return false;
  }
}

describe.each(fc.sample(gates, sized(1, 10)))("%j", (gate) => {
  const exitCodes = async (scenario) => {
    const codes = { test: passesAsTest(scenario, gate.seed) ? 0 : 2 };
    for (const name of Object.keys(COMMANDS)) {
      const words = await commandFor(name, scenario, gate.seed, flagsOf(CONDITIONS));
      const { code, out, err } = await folder.trial(...words);
      // The input must be rejected for what it cannot test, and not as malformed.
      if (code === 64) expect(err).toMatch(/Raise|Add|Move|Remove|Set|Give/);
      if (code === 2) expect(out).toMatch(/^INCONCLUSIVE .*To test it/s);
      codes[name] = code;
    }
    const run = await commandFor("run", scenario, gate.seed, flagsOf(CONDITIONS));
    const { code } = await folder.trial(...run, "--out", "store/saved.json");
    codes.replay = code === 64 ? 64 : (await folder.trial("replay", "store/saved.json")).code;
    return codes;
  };

  test("passes", async () => {
    expect(Object.values(await exitCodes(scenarioOf(gate)))).toEqual([0, 0, 0, 0, 0, 0]);
  });

  test.each(Object.keys(BREAKS))("does not pass with %s", async (name) => {
    for (const code of Object.values(await exitCodes(BREAKS[name](scenarioOf(gate)))))
      expect(code).toBeOneOf([2, 64]);
  });
});

const SAFE = scenarioOf({ brokers: 3, kafka: "3.9", kind: "kill" });

test("a replay does not pass a new condition that its faults left unmeasured", async () => {
  const scenario = BREAKS["a producer that is dead during the fault"](SAFE);
  const run = await commandFor("run", scenario, 1, ["--out", "store/saved.json"]);
  expect((await folder.trial(...run)).code).toBe(0);
  const replay = await folder.trial("replay", "store/saved.json", "--fail-on", "unavailable>30s");
  expect(replay.code).toBe(2);
});

test("a merge does not pass without every line of every shard", async () => {
  const [merge, first, second] = await commandFor("merge", SAFE, 1, []);
  const lines = readFileSync(second, "utf8").trim().split("\n");
  const cut = (kept) => writeFileSync("cut.ndjson", `${kept.join("\n")}\n`) ?? "cut.ndjson";
  expect((await folder.trial(merge, first, cut(lines))).code).toBe(0);
  expect((await folder.trial(merge, first, cut(lines.slice(0, -1)))).code).toBe(2);
  expect((await folder.trial(merge, first, cut(lines.toSpliced(1, 1)))).code).toBe(2);
  expect((await folder.trial(merge, first)).code).toBe(2);
  // What a merge lacked is still missing when its journal is merged again.
  expect((await folder.trial(merge, journals().sort().at(-1))).code).toBe(2);
});

const LOSSY = {
  ...SAFE,
  topics: [{ name: "orders", partitions: 1, replicas: [[1, 2, 3]] }],
  producers: [{ rate: 20, config: { acks: 1 } }],
  faults: [
    { partition: "b1", peers: "b2, b3", at: "1s", for: "2s" },
    { kill: "b1", at: "1.5s", for: "2s" },
  ],
};

const BUG = parse(
  readFileSync(join(import.meta.dirname, "../../docs/finds/restarted-log.yaml"), "utf8"),
);

test.each([
  ["are missing", (path) => rmSync(path)],
  ["are damaged", (path) => writeFileSync(path, "{")],
])("a merge fails with a page if the shards' failure files %s", async (_, spoil) => {
  const words = await commandFor("merge", SAFE, 1, ["--fail-on", "unavailable"]);
  for (const seed of readdirSync("store/gate")) spoil(`store/gate/${seed}/failure.json`);
  const { code, out } = await folder.trial(...words, "--json", "--report", "merged.html");
  expect([code, JSON.parse(out).status]).toEqual([1, "failed"]);
  expect(statusLabel(pageOf("merged.html"))).toBe("FAILED");
});

test.each([
  ["unavailable", 1],
  ["loss", 64],
])(
  "a merge under --fail-on %s that cannot save its journal exits with %i",
  async (condition, code) => {
    const [merge, ...shards] = await commandFor("merge", SAFE, 1, ["--fail-on", condition]);
    const texts = shards.map((shard) => readFileSync(shard, "utf8"));
    for (const [i, text] of texts.entries()) writeFileSync(`${i}.ndjson`, text);
    rmSync("store", { recursive: true });
    writeFileSync("store", "a file");
    const merged = await folder.trial(merge, "0.ndjson", "1.ndjson", "--json");
    expect([merged.code, JSON.parse(merged.out).trials]).toEqual([code, 2]);
    expect(readFileSync("0.ndjson", "utf8")).toBe(texts[0]);
  },
);

test.each([{ status: "passed" }, { outside: [] }])(
  "no command passes a scenario that expects %j in vain",
  async (expected) => {
    const scenario = { ...LOSSY, expect: expected };
    for (const name of Object.keys(COMMANDS)) {
      const { code } = await folder.trial(...(await commandFor(name, scenario, 1, [])));
      expect({ name, code }).toEqual({ name, code: 1 });
    }
    expect(() => expectTrial("./gate.yaml").toHold()).toThrow(/must be PASSED|no waived/);
  },
);

/** A scenario, its flags, and the status and exit code that they must give. */
const STATUSES = [
  [SAFE, ["--fail-on", "loss"], "passed", 0],
  [SAFE, ["--fail-on", "unavailable"], "failed", 1],
  [LOSSY, [], "expected", 0],
  [LOSSY, ["--fail-on", "loss", "--allow-known-bugs"], "failed", 1],
  [LOSSY, ["--variant", "no-truncation"], "violated", 1],
  [BREAKS["a fault whose trigger never occurs"](SAFE), [], "inconclusive", 2],
  [BUG, [], "known-bug", 1],
  [BUG, ["--fail-on", "duplicate"], "known-bug", 1],
  [BUG, ["--fail-on", "loss", "--allow-known-bugs"], "known-bug", 0],
  [{ ...BUG, expect: "known-bug" }, [], "known-bug", 0],
];

function pageOf(path) {
  const html = readFileSync(path, "utf8");
  const slot = (id) => {
    const [, packed] = new RegExp(`<script type="text/plain" id="${id}">([^<]*)`).exec(html);
    return packed.trim() && JSON.parse(inflateRawSync(Buffer.from(packed, "base64")));
  };
  return slot("recording").summary ?? slot("campaign").outcome;
}

describe.each(["run", "campaign"])("the outputs of %s agree", (name) => {
  test.each(STATUSES)("case %#", async (scenario, flags, status, exitCode) => {
    const words = await commandFor(name, scenario, 1, flags);
    const one = words.map((word) => (word === "1..2" ? "1..1" : word));
    const outputs = ["--json", "--junit", "result.xml", "--report", "result.html"];
    const { code, out, err } = await folder.trial(...one, ...outputs);
    const label = status === "failed" ? "FAILED" : statusLabel({ status });
    expect({ code, ...JSON.parse(out) }).toMatchObject({ code: exitCode, exitCode, status });
    expect(err).toMatch(new RegExp(`^${label}  `, "m"));
    expect(statusLabel(pageOf("result.html"))).toBe(label);
    const junit = readFileSync("result.xml", "utf8");
    expect(junit).toContain(`\nstatus: ${status}\n`);
    expect(junit).toContain(`failures="${Math.min(exitCode, 1)}"`);
    if (exitCode !== 1) return;
    const [, reproduce] = /Reproduce +npx --no -- trial (.*)/.exec(err);
    expect((await folder.trial(...reproduce.replaceAll('"', "").split(" "))).code).toBe(1);
    const allowed = flags.filter((flag) => flag === "--allow-known-bugs");
    const replay = await folder.trial("replay", "store/latest/failure.json", "--json", ...allowed);
    expect({ code: replay.code, ...JSON.parse(replay.out) }).toMatchObject({ code: 1, status });
  });
});
