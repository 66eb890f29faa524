/** Crosses every kind of failure with every command that takes one. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusters, trialProperty } from "../api/fast-check/index.ts";
import { TestFolder } from "../cli/testing/captured.ts";
import { FINDING_KINDS } from "../trial/failure/trial-finding.ts";
import { HARM_NAMES } from "../trial/outcome/harm-names.ts";
import { subset } from "../util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const read = (path) => readFileSync(join(folder.path, path), "utf8");

const HARMLESS = { latency: "zk1", by: "1ms", at: "100ms", for: "100ms" };
const producers = (config = {}) => [{ rate: 4, config }];
const ONE_BROKER = {
  timeouts: "fast",
  duration: "2s",
  cluster: { zookeeper: 1, brokers: 1 },
  topics: [{ name: "events", partitions: 1, replicationFactor: 1 }],
  producers: producers(),
  consumers: [],
};
const WITH_GROUP = {
  zookeeper: 1,
  brokers: 1,
  config: {
    "offsets.topic.replication.factor": 1,
    "offsets.topic.num.partitions": 1,
    "group.initial.rebalance.delay.ms": 0,
  },
};
const POWER_LOSS = { "power-off": "b1", at: "1s", for: "200ms", unsynced: "lost" };
const PRODUCE = { type: "Produce.request", at: "500ms", for: "1s", times: 1 };
const NOT_IDEMPOTENT = { "enable.idempotence": false };

/** For each harm, a scenario whose one `fault` causes it, and nothing worse. */
const HARMS = {
  loss: { fault: POWER_LOSS, condition: "loss", cure: "log.flush.interval.messages" },
  duplicate: {
    fault: { "duplicate-messages": "b1", by: "10ms", ...PRODUCE },
    fields: { producers: producers(NOT_IDEMPOTENT) },
    cure: "enable.idempotence",
  },
  reorder: {
    fault: { "reorder-messages": "b1", rate: "100%", by: "700ms", ...PRODUCE },
    fields: { producers: producers({ ...NOT_IDEMPOTENT, retries: 0 }) },
  },
  skip: {
    fault: { kill: "c1", at: "1500ms", for: "100ms" },
    fields: {
      cluster: WITH_GROUP,
      consumers: [{ group: "g", commit: "before", processing: "400ms" }],
    },
  },
  reprocessed: {
    fault: { kill: "c1", at: "1500ms", for: "100ms" },
    fields: {
      cluster: WITH_GROUP,
      consumers: [{ group: "g", commit: "auto", config: { "auto.commit.interval.ms": 5000 } }],
    },
  },
  "failed-send": {
    fault: { pause: "b1", at: "500ms", for: "900ms" },
    fields: { producers: producers({ "delivery.timeout.ms": 300, "request.timeout.ms": 200 }) },
    cure: "delivery.timeout.ms",
  },
  outage: { fault: { partition: "p1", at: "300ms", for: "1500ms" } },
  lag: {
    fault: { pause: "c1", at: "500ms", for: "1400ms" },
    fields: { consumers: [{}] },
    condition: "lag>3",
    // A consumer that catches up makes no headline by its lag.
    needsCondition: true,
  },
};

const RESTARTS_EMPTY = {
  name: "keeps-its-log",
  attach(observers, fail) {
    let hasWritten = false;
    observers.on("RecordAcknowledged", () => {
      hasWritten = true;
    });
    observers.on("BecameLeader", ({ logEndOffset }) => {
      if (hasWritten && logEndOffset === 0) fail("the leader's log is empty");
    });
  },
};

const FAILURES = [
  ...HARM_NAMES.flatMap((harm) => {
    const { condition, needsCondition, ...scenario } = HARMS[harm];
    const flags = ["--fail-on", condition];
    return [
      ...(needsCondition ? [] : [{ kind: "harm", check: harm, ...scenario }]),
      ...(condition ? [{ kind: "condition", check: flags.join(" "), flags, ...scenario }] : []),
    ];
  }),
  {
    kind: "violation",
    check: "SequenceContinuity",
    fault: HARMS.duplicate.fault,
    flags: ["--variant", "no-duplicate-detection"],
  },
  {
    kind: "waived",
    check: "LeaderFromIsr",
    fault: [
      { stop: "b1", at: "500ms", for: "1s" },
      { stop: "b2", at: "1s", for: "3s" },
    ],
    fields: {
      duration: "4s",
      cluster: { zookeeper: 1, brokers: 2, config: { "unclean.leader.election.enable": true } },
      topics: [{ name: "events", replicas: [[2, 1]] }],
      producers: [{ sends: [{ at: "100ms", to: "events-0" }] }],
    },
    cure: "unclean.leader.election.enable",
  },
  { kind: "expect", check: "expect.outside", ...HARMS.loss, fields: { expect: { outside: [] } } },
  {
    kind: "invariant",
    check: "keeps-its-log",
    ...HARMS.loss,
    predicate: () => true,
    invariants: [RESTARTS_EMPTY],
  },
  {
    kind: "predicate",
    check: "predicate",
    ...HARMS.loss,
    predicate: ({ outcome }) => outcome.lost < 2,
  },
];

async function trial(...argv) {
  const { code, out, err } = await folder.trial(...argv, "--json");
  expect(code, err).toBeLessThan(3);
  return { ...JSON.parse(out), code, screen: err.replace(/\s+/g, " ") };
}

async function report(file) {
  await trial("view", file, "--out", "report.html");
  const [, packed] = /id="recording">([^<]+)</.exec(read("report.html"));
  return JSON.parse(inflateRawSync(Buffer.from(packed, "base64")));
}

/** Returns the path of the failure file. */
function refute({ fault, predicate, invariants }) {
  const parts = {
    cluster: clusters({ kafka: "3.9", mode: "zookeeper", brokers: 1, quorum: 1, partitions: 1 }),
    settings: {},
    workload: { duration: "2s", producers: producers() },
    faults: [HARMLESS, fault],
  };
  const property = trialProperty(parts, predicate, { invariants, cwd: folder.path });
  const details = fc.check(property, { seed: 1, numRuns: 1, endOnFailure: true });
  return /trial replay (\S+)/.exec(fc.defaultReportMessage(details))[1];
}

test("every kind of finding has a case", () => {
  expect(new Set(FAILURES.map(({ kind }) => kind))).toEqual(new Set(FINDING_KINDS));
});

/** The gate shrinks each kind of finding, one harm that damages records, and one that does not. */
const SHRUNK = subset(FAILURES, ({ kind, check }) =>
  kind === "harm" ? ["duplicate", "failed-send"].includes(check) : !check.includes("lag"),
);

describe.each(FAILURES)("$kind: $check", (failure) => {
  const { kind, check, fault, fields, flags = [], cure, predicate } = failure;
  const faults = [fault].flat();
  const name = `case-${FAILURES.indexOf(failure)}`;
  const exitCode = kind === "harm" || kind === "waived" ? 0 : 1;
  let file = `${name}.json`;

  beforeAll(async () => {
    if (predicate) file = refute(failure);
    else {
      folder.write(
        `${name}.yaml`,
        JSON.stringify({ ...ONE_BROKER, ...fields, faults: [HARMLESS, ...faults] }),
      );
      const run = await trial("run", `${name}.yaml`, "--seed", "1", "--out", file, ...flags);
      expect(run.code, run.screen).toBe(exitCode);
    }
  });

  test("replay and the report have one headline, and the report opens on the finding", async () => {
    const replay = await trial("replay", file);
    const { finding, focus, summary, trial: result } = await report(file);
    expect(replay.code).toBe(exitCode);
    expect(finding, replay.screen).toMatchObject({
      kind,
      check,
      topic: result.scenario.topics[0].name,
      partition: 0,
    });
    expect(
      replay.screen
        .replace(/^[A-Z ]+? (?=\S*[^A-Z ])/, "")
        .startsWith(summary.headline.replace(/\s+/g, " ")),
      replay.screen,
    ).toBe(true);
    for (const { at } of [finding, focus]) {
      expect(at).toBeGreaterThan(result.phases[0].to);
      expect(at).toBeLessThan(result.virtualMicros);
    }
  });

  // A campaign cannot run a property.
  test.each(predicate ? [] : ["campaign"])(
    "%s --bail stops at it if it fails the run",
    async (command) => {
      const options = ["--seeds", "1..2", "--bail", "1", "--workers", "0", ...flags];
      const { code, trials } = await trial(command, `${name}.yaml`, ...options);
      expect({ code, trials }).toEqual({ code: exitCode, trials: exitCode === 1 ? 1 : 2 });
    },
  );

  if (!SHRUNK.includes(failure)) return;

  test("shrink keeps it and its fault, and explain --why proves that fault", async () => {
    const shrunk = await trial("shrink", file);
    expect(shrunk.necessary, shrunk.screen).toEqual(
      faults.map((own) => expect.stringContaining(Object.keys(own)[0])),
    );
    // A file that was shrunk for damaged records fails on them.
    const isDemanded = kind === "harm" && ["loss", "duplicate", "reorder", "skip"].includes(check);
    expect((await report(shrunk.file)).finding).toMatchObject(
      isDemanded ? { kind: "condition", check: `--fail-on ${check}` } : { kind, check },
    );
    expect(shrunk.screen.includes(" Keep ")).toBe(!predicate);
    if (!predicate) {
      const kept = await trial(...shrunk.command.replaceAll('"', "").split(" ").slice(4));
      expect(kept.code === 1).toBe(exitCode === 1);
    }
    const { why, screen } = await trial("explain", shrunk.file, "--why", "--workers", "0");
    expect(check).toContain(why.harm.check ?? why.harm.kind);
    expect(why.leftOut, screen).toMatchObject(faults.map(() => ({ role: "needed" })));
    const cures = why.remedies.filter(({ effect }) => effect === "prevents");
    if (cure)
      expect(
        cures.map(({ settings }) => settings[0].setting),
        screen,
      ).toContain(cure);
  });
});

test.each(["duplicate", "failed-send", "outage", "lag"])(
  "a condition on %s keeps its story next to a loss",
  async (harm) => {
    const { fault, fields, condition = harm } = HARMS[harm];
    const faults = [fault, { ...POWER_LOSS, at: "3s" }];
    // The flush keeps the earlier harm's records out of the loss.
    const topics = [{ ...ONE_BROKER.topics[0], config: { "flush.messages": 8 } }];
    folder.write(
      "both.yaml",
      JSON.stringify({ ...ONE_BROKER, ...fields, topics, duration: "4s", faults }),
    );
    const run = await trial(
      "run",
      "both.yaml",
      "--seed",
      "1",
      "--fail-on",
      condition,
      "--out",
      "both.json",
    );
    expect(run.outcome.lost, run.screen).toBeGreaterThan(0);
    for (const { screen } of [run, await trial("replay", "both.json")]) {
      expect(screen).toMatch(new RegExp(`^FAILED.* Waived .* Story .*${Object.keys(fault)[0]}`));
      expect(screen).toMatch(/ Lost \d+ in [^:]+: [\w-]+/);
      const causes = screen.match(/(?<= Duplicated \d+ in [^:]+: [^(]+\()[\w-]+/g) ?? [];
      expect(causes).toEqual(harm === "duplicate" ? ["sent-again"] : []);
    }
  },
);

test.each([
  ["run", "--seed", "1", "--fail-on", "skip"],
  ["campaign", "--seeds", "1..1", "--workers", "0", "--fail-on", "loss,lag>5"],
])("%s rejects a condition on consumers if there are none", async (command, ...flags) => {
  for (const consumers of [[], [{}]]) {
    folder.write("unread.yaml", JSON.stringify({ ...ONE_BROKER, consumers }));
    const { code, err } = await folder.trial(command, "unread.yaml", ...flags);
    expect(code === 64 && err.includes("has no consumer"), err).toBe(consumers.length === 0);
  }
});

describe("a property's code that needs its test", () => {
  const limit = 1;

  test("a predicate is followed through the harm that it read, until the copy is completed", async () => {
    const file = refute({ fault: POWER_LOSS, predicate: ({ outcome }) => outcome.lost < limit });
    const explain = (...flags) =>
      trial("explain", file, "--why", "--workers", "0", "--budget", "1ms", ...flags);
    const { why, screen } = await explain();
    expect(why.harm.kind).toBe("loss");
    expect(screen).toMatch(/limit is not defined.*may not always refute/);
    const copy = file.replace(".json", ".property.mjs");
    folder.write(copy, `${read(copy)}const limit = 1;`);
    expect((await explain()).why.harm.kind).toBe("loss");
    expect((await explain("--run-code")).why.harm.kind).toBe("predicate");
  });

  test("no other finding stands in for an invariant", async () => {
    const file = refute({ fault: POWER_LOSS, predicate: () => true, invariants: [RESTARTS_EMPTY] });
    rmSync(join(folder.path, file.replace(".json", ".property.mjs")));
    expect(await folder.trial("explain", file, "--why")).toMatchObject({
      code: 64,
      err: expect.stringMatching(/does not\s+exist.*--why\s+loss/s),
    });
    expect((await trial("shrink", file)).code).toBe(2);
    expect((await report(file)).finding.kind).toBe("invariant");
  });
});
