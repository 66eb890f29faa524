/** Tests that a replay is green only if it has shown a fix. lab/replay has the generated cases. */
import { cpSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusters, trialProperty, workloads } from "../../entries/fast-check.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { assertChecksHeld, testFailureFiles } from "../../entries/testing.ts";
import { variantIn } from "../../src/cli/testing/explore.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
beforeAll(() => folder.enter());
const at = (name) => join(folder.path, name);

const faults = [
  { partition: "leader(orders-0)", peers: "followers(orders-0)", at: "1s", for: "1s" },
  { kill: "leader(orders-0)", at: "1900ms", for: "3s" },
];
const scenario = {
  timeouts: "fast",
  duration: "5s",
  cluster: { zookeeper: 1 },
  topics: [{ name: "orders", config: { "min.insync.replicas": 2 } }],
  producers: [{ rate: 4 }],
  faults,
};
folder.write("cut.yaml", JSON.stringify(scenario));

const record = (flags) => folder.trial(...`run cut.yaml --seed 3 --out ${flags}`.split(" "));

async function expectReplay(line, code, text) {
  const replayed = await folder.trial(...`replay --workers 0 --variations 2 ${line}`.split(" "));
  const screen = (replayed.out + replayed.err).replaceAll(/\s+/g, " ");
  expect([replayed.code, screen]).toEqual([code, expect.stringMatching(text)]);
}

describe("a change of settings", () => {
  beforeAll(async () => {
    mkdirSync(at("suite"));
    await record("suite/acks.json --set acks=1 --fail-on loss");
    folder.write("producer.properties", "acks=all\nssl.key.password=hunter2\n");
    folder.write("server.properties", "min.insync.replicas=3\n");
  });

  test.each([
    ["--config producer.properties", 0, /^PASSED(?!.*hunter2).*acks: 1 -> all.*--config producer/],
    ["--config producer.properties --set acks=1", 1, "no setting differs"],
    [
      "--config server.properties --verbose",
      1,
      "min.insync.replicas=3 in server.properties is overridden",
    ],
    ["--set duration=1500ms", 2, /^INCONCLUSIVE.*1 of 2 recorded faults fired/],
    ["--set kafka=3.6 --set acks=all --set min.insync.replicas=4", 2, /^INCONCLUSIVE/],
    ["--set faults[1].at=4s", 64, "cannot change the recorded faults"],
    ["--set mode=kraft", 64, "cannot switch"],
    ["--set ack=all", 64, 'Did you mean "acks"'],
    ["--set acks=all --confirm", 64, "--set: does not apply"],
  ])("%s exits with %i", (flags, code, text) =>
    expectReplay(`suite/acks.json ${flags}`, code, text),
  );

  test("is still needed after shrinking for a waiver", async () => {
    await folder.trial("shrink", "suite/acks.json", "--clause", "acks-1", "--budget", "1ms");
    await expectReplay("store/latest", 1, /lost/);
  });

  test.each(["", "--clause acks-1", ...soakOnly("--check loss")])(
    "turns an allowed loss green that was shrunk with the flags '%s'",
    async (flags) => {
      await folder.trial(
        ...`shrink cut.yaml --seed 3 --set acks=1 --budget 1ms ${flags}`.trim().split(" "),
      );
      await expectReplay("store/latest", 1, /lost/);
      await expectReplay("store/latest --set acks=all", 0, /^PASSED/);
    },
  );

  test("passes next to the repaired variant of another file", () =>
    expectReplay(
      `suite/acks.json --set acks=all ${variantIn(folder, "other", "acknowledge: (_, kafka) => kafka()")}`,
      0,
      /^PASSED/,
    ));

  test("fixes an outage that the search found", async () => {
    const flags = "--faults 1 --only kill --set min.insync.replicas=3 --fail-on unavailable";
    await folder.trial("explore", ...flags.split(" "));
    await expectReplay("store/latest --set min.insync.replicas=2 --variations 0", 0, "3 -> 2");
    await expectReplay("store/latest --set acks=1", 1, "ReadsRecover");
    await folder.trial("explore", ...flags.split(" "), "--set", "acks=1");
    await expectReplay("store/latest --set acks=all", 1, "Recover");
  });

  test("a damaged file fails in JUnit's report and as a test", async () => {
    folder.write("suite/cut.json", "{");
    await expectReplay("suite --set acks=all --junit out.xml", 64, "1 unusable, 1 passed");
    expect(readFileSync(at("out.xml"), "utf8")).toContain('tests="2" failures="1"');
    const runs = [];
    const options = { config: at("producer.properties"), variations: 0 };
    testFailureFiles(at("suite"), (_name, _options, run) => runs.push(run), options);
    await runs[0]();
    await expect(runs[1]()).rejects.toThrow("ends in the middle");
  });

  test("with noCode, the test of a file that names code fails as inconclusive", async () => {
    const file = JSON.parse(readFileSync(at("store/latest/failure.json"), "utf8"));
    mkdirSync(at("sent"));
    folder.write("sent/variant.json", JSON.stringify({ ...file, variant: "./sent.ts" }));
    const runs = [];
    testFailureFiles(at("sent"), (_name, _options, run) => runs.push(run), { noCode: true });
    await expect(runs[0]()).rejects.toThrow(/^inconclusive: .* rules out the variant .\/sent.ts/);
  });

  test("a mistake cannot leave a suite without tests, or without its settings", () => {
    mkdirSync(at("empty"));
    expect(() => testFailureFiles(at("empty"), test)).toThrow("found none");
    expect(() => testFailureFiles(at("absent"), test)).toThrow("cannot be read");
    expect(() => testFailureFiles(at("suite"), test, { sets: {} })).toThrow('mean "set"');
  });
});

test("no setting passes by keeping the clients or the leader away from the faults", async () => {
  const named = faults.map((fault) => ({ ...fault, [Object.keys(fault)[0]]: "b1" }));
  const topics = [{ name: "orders", replicas: [[1, 2, 3]] }];
  const consumers = [{ group: "g", config: { "auto.commit.interval.ms": 5000 } }];
  const cases = {
    loss: { ...scenario, topics, producers: [{ rate: 4, config: { acks: 1 } }], faults: named },
    duplicate: {
      ...scenario,
      topics,
      producers: [{ rate: 4, config: { "enable.idempotence": false } }],
      faults: [
        { pause: "b2", at: "1s", for: "800ms" },
        { reset: "p1", at: "1500ms" },
      ],
    },
    reprocessed: { ...scenario, consumers, faults: [{ kill: "c1", at: "3s", for: "500ms" }] },
  };
  for (const [harm, value] of Object.entries(cases)) {
    folder.write(`${harm}.yaml`, JSON.stringify(value));
    const line = `run ${harm}.yaml --seed 1 --fail-on ${harm} --out ${harm}.json`;
    expect((await folder.trial(...line.split(" "))).code).toBe(1);
  }
  folder.write(
    "rolls.properties",
    "log.roll.ms=200\nlog.retention.check.interval.ms=200\nlog.initial.task.delay.ms=0\n",
  );
  const late = fc.integer({ min: 3100, max: 4500 });
  const evasions = fc.oneof(
    fc.constantFrom("2,3,1", "3,1,2").map((ids) => `loss.json --set topics[0].replicas=[[${ids}]]`),
    late.map((ms) => `loss.json --set producers[0].start=${ms}ms`),
    late.map((ms) => `reprocessed.json --set group.initial.rebalance.delay.ms=${ms}`),
    fc.constant("reprocessed.json --set auto.offset.reset=none"),
    fc
      .constantFrom(300, 600)
      .map((ms) => `duplicate.json --config rolls.properties --set log.retention.ms=${ms}`),
  );
  for (const line of new Set(fc.sample(evasions, 16)))
    await expectReplay(
      `${line} --variations 0`,
      2,
      /^INCONCLUSIVE.*(with these settings|processed no record)/,
    );
});

test.each([["partition", "b1", 3], ["kill", "b1", 5], ...soakOnly(["partition", "b1", 4])])(
  "a %s of %s just after a send stays red if settings only move that send (seed %i)",
  async (kind, target, seed) => {
    const sends = ["1s", "1100ms", "2s"].map((time) => ({ at: time, to: "orders-0" }));
    const race = (micros) => ({
      ...scenario,
      topics: [{ ...scenario.topics[0], replicas: [[1, 2, 3]] }],
      producers: [{ sends, config: { "enable.idempotence": false } }],
      faults: [{ [kind]: target, at: `${2_000_000 + micros}us`, for: "6s" }],
    });
    for (let micros = 200, code = 0; code !== 1; micros += 200) {
      expect(micros).toBeLessThan(5_000);
      folder.write("race.yaml", JSON.stringify(race(micros)));
      const line = `run race.yaml --seed ${seed} --fail-on duplicate --out race.json`;
      ({ code } = await folder.trial(...line.split(" ")));
    }
    for (const linger of [1, 20, 700])
      await expectReplay(`race.json --set linger.ms=${linger} --variations 9`, 1, "duplicated");
    await expectReplay("race.json --set enable.idempotence=true", 0, /^PASSED/);
  },
);

/** Keeps the first sends in flight until their leader fails. */
const UNREPLICATED = { partition: "b3", peers: "b1, b2", at: "50ms", for: "950ms" };

test.each([["kill", "3.9"], ...soakOnly(["power-off", "3.6"])])(
  "two sends that a %s reorders on Kafka %s stay red if they become one batch",
  async (kind, kafka) => {
    const sends = ["100ms", "110ms"].map((time) => ({ at: time, to: "orders-0" }));
    const own = {
      kafka,
      duration: "3s",
      topics: [{ ...scenario.topics[0], replicas: [[3, 2, 1]] }],
      producers: [{ sends, config: { "enable.idempotence": false } }],
      faults: [UNREPLICATED, { [kind]: "b3", at: "1s", for: "1s" }],
    };
    folder.write("two.yaml", JSON.stringify(own));
    for (let seed = 1, code = 0; code !== 1; seed++) {
      expect(seed).toBeLessThan(40);
      const line = `run two.yaml --seed ${seed} --fail-on reorder --out two.json`;
      ({ code } = await folder.trial(...line.split(" ")));
    }
    await expectReplay("two.json --set linger.ms=20 --variations 20", 1, /^FAILED/);
    await expectReplay("two.json --set acks=0", 2, "records are lost");
    await expectReplay("two.json --set enable.idempotence=true --variations 8", 0, /^PASSED/);
  },
);

test("no setting passes by moving the timing, while the producer's own setting still allows the harm", async () => {
  const sends = ["100ms", "110ms"].map((time) => ({ at: time, to: "orders-0" }));
  const topics = [{ ...scenario.topics[0], replicas: [[3, 2, 1]] }];
  const kill = { kill: "b3", at: "1s", for: "1s" };
  // The followers back off for a second. They copy the first record at about 1.1 s.
  const backoff = [
    { latency: "b3", peers: "b1, b2", by: "30ms", at: "0s" },
    { reset: "b3", peers: "b1, b2", at: "0s" },
  ];
  const killedAt = (at) => ({ duration: "3s", topics, faults: [...backoff, { ...kill, at }] });
  const cases = [
    [
      "reorder",
      { "enable.idempotence": false },
      "max.in.flight.requests.per.connection=1",
      killedAt("1s"),
    ],
    ["duplicate", { "enable.idempotence": false }, "enable.idempotence=true", killedAt("1130ms")],
    ["loss", { acks: 1 }, "acks=all", killedAt("1s")],
  ];
  const timings = fc.integer({ min: 20, max: 200 }).map((ms) => `replica.fetch.backoff.ms=${ms}`);
  for (const [harm, config, fix, fields] of cases) {
    const bystander = { sends: [], config };
    folder.write(
      "own.yaml",
      JSON.stringify({ ...fields, producers: [{ sends, config }, bystander] }),
    );
    for (let seed = 1, code = 0; code !== 1; seed++) {
      expect(seed, harm).toBeLessThan(60);
      const line = `run own.yaml --seed ${seed} --fail-on ${harm} --out own.json`;
      ({ code } = await folder.trial(...line.split(" ")));
    }
    for (const timing of fc.sample(timings, 2))
      await expectReplay(`own.json --variations 0 --set ${timing}`, 2, "p1, p2 still");
    const [key, value] = fix.split("=");
    await expectReplay(`own.json --set producers[0].config["${key}"]=${value}`, 0, /^PASSED/);
  }
});

test("the story of a counterexample has each of its faults", async () => {
  const flags =
    "--kafka 4.4 --set min.insync.replicas=2 --only kill,power-off --at-most power-off=1";
  await folder.trial(...`explore ${flags} --also power-off --fail-on loss`.split(" "));
  await expectReplay(
    "store/latest/failure.json",
    1,
    /^FAILED(?!.*including \d fault).*kill b\d.*kill b\d/,
  );
});

test.each([["kill", "unavailable>5s"], ...soakOnly(["pause", "under-min-isr>500ms"])])(
  "no setting passes by sparing the topic a %s of its follower",
  async (kind, condition) => {
    const topics = [
      { name: "orders", replicas: [[1, 2, 3]], config: { "min.insync.replicas": 3 } },
    ];
    const own = {
      ...scenario,
      duration: "8s",
      topics,
      faults: [{ [kind]: "b2", at: "1s", for: "6s" }],
    };
    folder.write("own.yaml", JSON.stringify(own));
    await folder.trial(...`run own.yaml --seed 1 --fail-on ${condition} --out own.json`.split(" "));
    await expectReplay("own.json", 1, /^FAILED/);
    for (const millis of fc.sample(fc.integer({ min: 1100, max: 1600 }), 2))
      await expectReplay(`own.json --variations 0 --set duration=${millis}ms`, 2, "healed earlier");
    const moved = "--set cluster.brokers=4 --set topics[0].replicas=[[1,3,4]]";
    await expectReplay(`own.json --variations 0 ${moved}`, 2, "hits no replica");
    await expectReplay("own.json --variations 0 --set min.insync.replicas=1", 0, /^PASSED/);
  },
);

describe("however a loss was recorded", () => {
  const own = {
    ...scenario,
    producers: [{ rate: 4, config: { acks: 1 } }],
    consumers: [{ group: "g" }],
  };
  const save = (fields, flags) => {
    folder.write("own.yaml", JSON.stringify({ ...own, ...fields }));
    return folder.trial(...`run own.yaml --seed 3 --out own.json ${flags}`.trim().split(" "));
  };

  test.each([
    ["with --fail-on", {}, "--fail-on loss", ""],
    ["without a condition", {}, "", " --fail-on loss"],
    ["with an expected status", { expect: "passed" }, "", ""],
    ...soakOnly(["with no expected waiver", { expect: { outside: [] } }, "", ""]),
  ])("%s, only its fix passes", async (_, fields, flags, added) => {
    await save(fields, flags);
    await expectReplay(`own.json${added}`, 1, /^FAILED/);
    for (const evasion of ["duration=900ms", "producers[0].start=4500ms", "timeouts=default"]) {
      const line = `replay own.json${added} --variations 0 --set ${evasion}`;
      expect((await folder.trial(...line.split(" "))).code, evasion).not.toBe(0);
    }
    await expectReplay(`own.json${added} --set acks=all`, 0, /^PASSED/);
  });

  test("its fix passes with consumers that start late", async () => {
    await save({}, "--fail-on loss");
    for (const delay of [1500, 3000])
      await expectReplay(
        `own.json --set acks=all --set group.initial.rebalance.delay.ms=${delay}`,
        0,
        /^PASSED/,
      );
  });

  test.each(["leader-crash", ...soakOnly("healthy")])(
    "a scenario is not shipped for being named %s",
    async (name) => {
      await save({ name }, "--fail-on loss");
      folder.write("strict.properties", "min.insync.replicas=3\n");
      await expectReplay(
        "own.json --config broker=strict.properties --verbose",
        1,
        "is overridden",
      );
    },
  );

  test("a shipped scenario yields to --config, as in a run", async () => {
    await folder.trial(..."run jepsen-2013 --seed 1 --fail-on loss --out j.json".split(" "));
    folder.write("safe.properties", "min.insync.replicas=2\n");
    await expectReplay(
      "j.json --config broker=safe.properties --variations 0",
      0,
      /min.insync.replicas.*-> 2/,
    );
    await folder.trial("shrink", "j.json", "--budget", "1ms");
    await expectReplay(
      "store/latest/failure.json --config broker=safe.properties --variations 0",
      0,
      "-> 2",
    );
  });
});

describe("a variant", () => {
  const bug = 'acknowledge: (p, kafka) => (p.isr.length === 3 ? "acknowledge" : kafka())';
  beforeAll(() => record(`hasty.json ${variantIn(folder, "hasty", bug)}`));

  test.each([
    [`${bug}, flush: () => true`, "acks=1", "these settings waive it"],
    [bug, "replicationFactor=2", "never decided differently"],
    [`${bug}, flush: (_, kafka) => kafka()`, "replicationFactor=2", "never decided differently"],
  ])("%s is inconclusive if %s avoids its bug", async (code, setting, text) => {
    variantIn(folder, "hasty", code);
    await expectReplay(`hasty.json --variations 0 --set ${setting}`, 2, text);
  });

  test("can be replaced after its file is gone, but only by one that is called", async () => {
    rmSync(at("hasty.ts"));
    const patient = variantIn(folder, "patient", "acknowledge: (_, kafka) => kafka()");
    await expectReplay(`hasty.json ${patient}`, 0, /variant: \S*hasty.ts -> \S*patient.ts/);
    const idle = variantIn(folder, "idle", "kraftVote: (_, kafka) => kafka()");
    await expectReplay(`hasty.json ${idle}`, 2, "never called for kraftVote");
  });

  test("is not fixed by acks=0", async () => {
    await record(
      `eager.json ${variantIn(folder, "eager", "highWatermark: (p) => p.logEndOffset")}`,
    );
    await expectReplay("eager.json --set acks=0 --variations 0", 2, /^INCONCLUSIVE/);
  });
});

describe("a property", () => {
  const limit = 0;
  const attach = (observers, fail) => observers.on("NodeKilled", () => fail("a node died"));

  test.each([1, ...soakOnly(0)])(
    "whose check is ruled out by acks=%i passes once it applies",
    async (acks) => {
      const parts = {
        cluster: clusters({ mode: "zookeeper", brokers: 3, quorum: 1, partitions: 1 }),
        workload: workloads({ kind: "records", rate: 4, duration: "3s" }),
        settings: { acks, "min.insync.replicas": 2 },
        faults: [{ kill: "followers(orders-0)", at: "1s", for: "1s" }],
      };
      const predicate = (result) => assertChecksHeld(result, "NoAcknowledgedWriteLost");
      fc.check(trialProperty(parts, predicate, { cwd: folder.path }), {
        seed: 1,
        numRuns: 1,
        endOnFailure: true,
      });
      await expectReplay("store/latest --set linger.ms=9", 2, "not evaluated");
      await expectReplay("store/latest --set acks=all", 0, /^PASSED/);
    },
  );

  test.each([
    [
      "a check",
      (result) => assertChecksHeld(result, "NoAcknowledgedWriteLost"),
      [],
      1,
      0,
      "It requires",
    ],
    ["a closure", ({ outcome }) => outcome.lost <= limit, [], 1, 0, "outcome.lost is 0"],
    [
      "a closure with a later assertion",
      ({ outcome }) => outcome.lost <= limit && outcome.acknowledged <= limit,
      [],
      2,
      2,
      "not define limit",
    ],
    [
      "a closure with another figure",
      ({ outcome }) => outcome.lost + outcome.acknowledged <= limit,
      [],
      2,
      2,
      "not define limit",
    ],
    [
      "a limit that is gone",
      ({ outcome }) => !(outcome.lost > globalThis.mostLost),
      [],
      2,
      2,
      "recorded trial either",
    ],
    ["a closure without a harm", ({ events }) => events <= limit, [], 2, 2, "not define limit"],
    [
      "a second claim",
      ({ outcome }) => outcome.lost + outcome.acknowledged === 0,
      [],
      1,
      1,
      "ran again",
    ],
    ["an invariant", () => true, [{ name: "immortal", attach }], 1, 1, "invariant ran again"],
  ])("with %s", async (name, predicate, invariants, unrelated, fixed, text) => {
    const parts = {
      cluster: clusters({ mode: "zookeeper", brokers: 3, quorum: 1, partitions: 1 }),
      workload: workloads({ kind: "records", rate: 4, duration: "5s" }),
      settings: { acks: 1, "min.insync.replicas": 2 },
      faults,
    };
    const property = trialProperty(parts, predicate, { cwd: folder.path, invariants });
    globalThis.mostLost = 0;
    fc.check(property, { seed: 1, numRuns: 1, endOnFailure: true });
    delete globalThis.mostLost;
    const kept = name.replaceAll(" ", "-");
    cpSync(at("store/latest"), at(kept), { recursive: true, dereference: true });
    await expectReplay(`${kept} --set linger.ms=9`, unrelated, text);
    await expectReplay(`${kept} --set acks=all`, fixed, text);
    if (fixed !== 0) return;
    await folder.trial("shrink", `${kept}/failure.json`, "--budget", "1ms");
    await expectReplay("store/latest", 1, /lost/);
  });
});

test("no added decision passes by keeping a faulty one away from its situation", async () => {
  const unclean = "electLeader: ({ candidates }, kafka) => kafka() ?? candidates[0] ?? null";
  const long = [
    { partition: "b1", peers: "b2, b3", at: "500ms", for: "5s" },
    { kill: "b1", at: "5s", for: "5s" },
  ];
  const topics = [{ name: "orders", replicas: [[1, 2, 3]] }];
  const cluster = { zookeeper: 1 };
  folder.write(
    "long.yaml",
    JSON.stringify({
      ...scenario,
      cluster,
      topics,
      producers: [{ rate: 5 }],
      duration: "6s",
      faults: long,
    }),
  );
  for (let seed = 1, code = 0; code !== 1; seed++) {
    expect(seed).toBeLessThan(20);
    const line = `run long.yaml --seed ${seed} --out unclean.json ${variantIn(folder, "unclean", unclean)}`;
    ({ code } = await folder.trial(...line.split(" ")));
  }
  const evasions = [
    ["leaveIsr: ({ follower, maxLagMs }) => follower.lagMs > 4 * maxLagMs", ""],
    ["flush: () => true", " --set replica.lag.time.max.ms=8000"],
  ];
  for (const [i, [decision, flags]] of evasions.entries()) {
    const variant = variantIn(folder, `evasion-${i}`, `${unclean}, ${decision}`);
    await expectReplay(`unclean.json ${variant}${flags}`, 2, "your electLeader never decided");
  }
});

test.each(["at(-1)", ...soakOnly("at(0)")])(
  "the steps of the search stay red if the variant elects the candidate %s",
  async (choice) => {
    const majority =
      "highWatermark: ({ replicas }) => replicas.map((one) => one.logEndOffset).sort((a, b) => b - a)[replicas.length >> 1]";
    const elects = (which) =>
      `electLeader: ({ candidates, isr, isPreferred }, kafka) =>
      isPreferred ? kafka() : (candidates.filter((id) => isr.includes(id)).${which} ?? kafka())`;
    const other = choice === "at(0)" ? "at(-1)" : "at(0)";
    const recorded = variantIn(folder, `majority-${other.length}`, `${majority}, ${elects(other)}`);
    await folder.trial(...`explore --faults 1 --only kill ${recorded}`.split(" "));
    const changed = variantIn(
      folder,
      `majority-${choice.length}`,
      `${majority}, ${elects(choice)}`,
    );
    await expectReplay(`store/latest ${changed}`, 1, "lost");
  },
);

test("a known bug's file does not pass if a setting only allows the same harm", async () => {
  await folder.trial(
    ..."run producer-state-lost --seed 1 --fail-on known-bug --out bug.json".split(" "),
  );
  await expectReplay("bug.json --set enable.idempotence=false", 2, "only allow it");
});
