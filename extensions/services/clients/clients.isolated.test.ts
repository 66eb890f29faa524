import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { trialProperty } from "../../../entries/fast-check.ts";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { catalogueEntry } from "../../../src/checks/catalogue.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { driverOf } from "./libraries.ts";

function run(fields: string, partitions = 2, topic = "") {
  const text = `name: a\ndescription: b\ntimeouts: fast\ntopics: [{ name: orders, partitions: ${partitions}, ${topic} }]\n${fields}`;
  const file = parseSource({ argument: "a", file: join(import.meta.dirname, "a.yaml"), text });
  return runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
}

const faulty = (fault: string, duration = "2s") =>
  run(`duration: ${duration}
producers: [{ rate: 2 }]
clients: { module: testing/faulty.cjs, env: { FAULT: ${fault} } }`);

const lacks = (tool: string) =>
  process.platform !== "linux" || spawnSync("sh", ["-c", `command -v ${tool}`]).status !== 0;

const ALL_WORKLOADS = `duration: 5s
transfers: { count: 1, rate: 5, aborts: 30 }
consumers: [{ group: billing, commit: after, config: { isolation.level: read_committed } }]
faults: [{ kill: leader(orders-0), at: 3s, for: 1s }]`;

afterEach(() => void vi.unstubAllEnvs());

describe("a user's driver", () => {
  it.each([
    ["garbage", "sent an invalid message (expected one JSON object per line): hello"],
    ["field", "sent an invalid message (offset: "],
    ["stranger", "no request with this id"],
    ["refusal", "could not create a producer: no such option"],
    ["deaf", "cannot apply acks=all, which the checks rely on"],
    ["crash", "exited with code 3: out of luck"],
    ["silent", "did not connect to TRIAL_ADDRESS"],
  ])("makes the trial inconclusive: %s", (fault, why) => {
    const result = faulty(fault, "31s");
    expect(result.verdict).toBe("unknown");
    expect(result.why).toContain("the driver of p1 (faulty.cjs) ");
    expect(result.why).toContain(why);
  });

  it("is not blamed for a crash that follows its refusal to create a client", () => {
    const { why } = run(`duration: 2s
consumers: [{}]
clients: { module: testing/faulty.cjs, env: { FAULT: unprepared } }`);
    expect(why).toContain("could not create a consumer: no such option");
  });

  it("is judged by what it reports, although nothing is on the wire", () => {
    const { violations, requirements, coverage } = faulty("liar");
    expect(violations.map(({ check }) => check)).toContain("NoAcknowledgedWriteLost");
    expect(requirements).toContainEqual(
      expect.objectContaining({ reason: "the driver of faulty.cjs does not translate x" }),
    );
    const reason = "a real client library does not show its internal steps";
    expect(coverage.skipped).toContainEqual({ check: "TruncationIsReal", reason });
  });
});

describe("the kafkajs driver", () => {
  const GROUP = "duration: 3s\nproducers: [{ rate: 5 }]\nconsumers: [{ group: billing }]";
  const TRANSFERS = "duration: 2s\ntransfers: { count: 1, rate: 5, aborts: 0 }";
  const NEMESIS = "nemesis: { kinds: [latency] }";
  const tampered = (fault: string, fields: string) =>
    run(`${fields}\nclients: { module: testing/tampered.cjs, env: { FAULT: ${fault} } }`, 1);
  const lastTransfer = ({ history }: TrialResult) => history.findLast(({ f }) => f === "txn");

  it("commits, aborts and consumes transactions in a group while a leader fails", () => {
    const clients = "clients: { module: ../../../examples/clients/kafkajs-driver.cjs }";
    const { verdict, why, history, groups } = run(`${ALL_WORKLOADS}\n${clients}`);
    expect([verdict, why]).toEqual(["held", null]);
    const seen = history.map(({ f, type }) => `${f} ${type}`);
    expect(seen).toEqual(expect.arrayContaining(["txn ok", "txn fail", "commit-offsets ok"]));
    expect(groups?.[0]?.processed).toBeGreaterThan(0);
  });

  it("is blamed for records of a revoked partition, and not for the jump after them", () => {
    const { violations } = tampered("stray", GROUP);
    expect(violations.filter(({ check }) => check.startsWith("poll-"))).toMatchObject([
      {
        check: "poll-unassigned",
        observed: expect.stringMatching(
          /^c1 returned offset.* of orders-0, although it had reported the partition revoked at /,
        ),
      },
    ]);
  });

  it("is named by its machine in a finding of the history", () => {
    const skip = tampered("skip", GROUP).violations.find(({ check }) => check === "poll-skip");
    expect(skip?.observed).toMatch(/^orders-0: c1 polled up to offset/);
  });

  it.each([
    ["drop-messages: p1", "dropped at p1, so the producer waited for the leader"],
    ["delay-messages: p1, by: 2s", "delayed at p1, so the producer waited for the leader"],
  ])("has its outage explained by a fault on its messages: %s", (fault, cause) => {
    const faults = `faults: [{ ${fault}, type: Produce.response, at: 2s, for: 4s }]`;
    const { outcome } = tampered("skip", `duration: 8s\nproducers: [{ rate: 5 }]\n${faults}`);
    expect(outcome.outages[0]?.spans[0]?.causes[0]?.reason).toContain(cause);
  });

  it.each(["slow", "failing"])("commits again before its ID is taken over: %s", (fault) => {
    const result = tampered(fault, `${TRANSFERS}\n${NEMESIS}`);
    expect(result.verdict).toBe("held");
    expect(lastTransfer(result)?.type).toBe("ok");
    expect(lastTransfer(result)?.time).toBeGreaterThan(6_000_000);
  });

  it("does not pass with a transfer that never ends", () => {
    const result = tampered("stuck", TRANSFERS);
    const observed = expect.stringMatching(/^t1 still cannot end transfer t1\.\d+ after 250s/);
    expect(result.violations).toMatchObject([{ check: "EverybodyGoesOn", observed }]);
    expect(lastTransfer(result)).toMatchObject({ type: "info", error: "NO_RESULT" });
  });
});

it("names the tool that is missing", () => {
  const folder = mkdtempSync(join(tmpdir(), "path-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync("/bin/sh", join(folder, "sh"));
  vi.stubEnv("PATH", folder);
  const why = driverOf({ library: "franz-go", version: "1.0.0" });
  expect(why).toContain('franz-go 1.0.0 is not available: "go" is not on the PATH. Install Go');
});

describe.each([
  ["franz-go", "go"],
  ["librdkafka", "python3"],
  ["java", "mvn"],
])("%s", (library, tool) => {
  it.skipIf(lacks(tool))(
    "commits, aborts and consumes transactions in a group while a leader fails",
    () => {
      const { verdict, why, history, groups, outcome, coverage } = run(
        `${ALL_WORKLOADS}\nclients: ${library}`,
      );
      expect([verdict, why]).toEqual(["held", null]);
      const seen = history.map(({ f, type }) => `${f} ${type}`);
      expect(seen).toEqual(expect.arrayContaining(["txn ok", "txn fail", "commit-offsets ok"]));
      expect(groups?.[0]?.processed).toBeGreaterThan(0);
      expect(outcome.skipped).toBe(0);
      expect(coverage.evaluated).toEqual(expect.arrayContaining(["poll-start", "poll-unassigned"]));
      expect(coverage.evaluated.filter((check) => !catalogueEntry(check))).toEqual([]);
    },
    600_000,
  );

  it.skipIf(lacks(tool))(
    "gets the whole load while the brokers do not respond",
    () => {
      const { outcome } = run(`duration: 2s
producers: [{ rate: 200, keys: 0 }]
faults: [{ pause: brokers, at: 1s, for: 900ms }]
clients: ${library}`);
      expect(outcome.load).toMatchObject({ due: 400, acknowledged: 400 });
      // The record that was due first in the pause had 180 others behind it.
      expect(outcome.load.p99).toBeGreaterThan(850_000);
    },
    600_000,
  );

  it.skipIf(lacks(tool)).each([
    ["{}", "protocol: consumer", undefined],
    ["{}", "protocol: consumer, config: { group.instance.id: same }", "UNRELEASED_INSTANCE_ID"],
    ["{ group.consumer.max.size: 1 }", "protocol: consumer", "GROUP_MAX_SIZE_REACHED"],
    ["{ group.max.size: 1 }", "protocol: classic", "GROUP_MAX_SIZE_REACHED"],
  ])(
    "names a member that its coordinator rejects: %s, %s",
    (config, fields, error) => {
      const { status, outcome, why } = run(`kafka: 4.4
duration: 5s
cluster: { config: ${config} }
producers: [{ rate: 2 }]
consumers: [{ group: billing, count: 2, ${fields} }]
clients: ${library}`);
      expect([status, why, outcome.lockedOut?.[0]?.error]).toEqual([
        error ? "expected" : "passed",
        null,
        error,
      ]);
    },
    600_000,
  );

  it.skipIf(lacks(tool))(
    "rejects a record above max.request.size for certain",
    () => {
      const { verdict, why, history } = run(`duration: 2s
producers: [{ rate: 2, padding: 2000, config: { max.request.size: 1500 } }]
clients: ${library}`);
      const results = history.filter(({ f, type }) => f === "send" && type !== "invoke");
      expect(
        new Set(results.map(({ type, error }) => `${type} ${error}`)),
        `${verdict} ${why}`,
      ).toEqual(new Set(["fail RECORD_TOO_LARGE"]));
    },
    600_000,
  );
});

it.skipIf(lacks("mvn"))(
  "notices that a slow member has left a group with the consumer protocol",
  () => {
    const { verdict, groups } = run(`kafka: 4.4
duration: 4s
producers: [{ rate: 1 }]
consumers:
  - group: billing
    processing: 2s
    config: { group.protocol: consumer, max.poll.interval.ms: 1000, max.poll.records: 1 }
clients: java`);
    expect(verdict).toBe("held");
    expect(groups?.[0]?.late).toMatchObject([{ member: "c1", maxPollIntervalMs: 1000 }]);
  },
  600_000,
);

it.skipIf(lacks("go"))(
  "repeats a trial in which a library's option breaks what the scenario promises",
  () => {
    const fields = `duration: 3s
transfers: { count: 1, rate: 5, aborts: 50 }
consumers: [{ config: { isolation.level: read_committed } }]
clients: { library: franz-go, consumer: { isolation.level: read_uncommitted } }`;
    const [first, second] = [run(fields), run(fields)];
    expect(first.violations.map(({ check }) => check)).toContain("G1a");
    expect(second.fingerprint).toBe(first.fingerprint);
  },
);

it.skipIf(lacks("python3"))("names the setting that librdkafka rejects", () => {
  const { why } = run(`duration: 2s
consumers: [{ config: { fetch.max.bytes: 2048 } }]
clients: librdkafka`);
  expect(why).toMatch(/could not create a consumer: .*fetch\.max\.bytes/);
});

it.skipIf(lacks("python3"))("finds a consumer that an option makes start at the log end", () => {
  const { violations } = run(
    `duration: 3s
producers: [{ rate: 5 }]
consumers: [{}]
faults: [{ kill: c1, at: 0s, for: 2s }]
clients: { library: librdkafka, consumer: { auto.offset.reset: largest } }`,
    1,
  );
  const observed = expect.stringMatching(/^c1 started to read orders-0 at offset [1-9].* above 0$/);
  expect(violations).toMatchObject([{ check: "poll-start", observed }]);
});

it.skipIf(lacks("go"))("sends only to partitions that a library knows, and names its reset", () => {
  const { outcome, counts, outside } = run(
    `duration: 5s
producers: [{ rate: 5 }]
consumers: [{ config: { auto.offset.reset: latest } }]
faults: [{ pause: c1, at: 1s, for: 3s }]
admin:
  - { at: 3s, delete-records: orders-0, before: 12 }
  - { at: 3s, add-partitions: orders, count: 3 }
clients: franz-go`,
    1,
  );
  expect([outcome.lost, counts.failed + counts.indeterminate]).toEqual([0, 0]);
  expect(JSON.stringify(outside)).not.toContain("latest offset 12");
});

it.skipIf(lacks("go"))("translates compression and a reset by duration for franz-go", () => {
  const {
    verdict,
    notes = [],
    groups,
  } = run(`kafka: 4.4
duration: 3s
producers: [{ rate: 5, config: { compression.type: gzip } }]
consumers: [{ group: billing, config: { auto.offset.reset: "by_duration:P1DT1H" } }]
clients: franz-go`);
  expect(verdict).toBe("held");
  expect(notes.join()).not.toContain("compression.type");
  expect(groups?.[0]?.processed).toBeGreaterThan(0);
});

describe.each([
  ["franz-go", "go"],
  ["java", "mvn"],
])("%s", (library, tool) => {
  it.skipIf(lacks(tool))(
    "may start below a committed offset that an unclean leader lacks",
    () => {
      const { violations, outcome } = run(
        `kafka: 4.4
duration: 14s
producers: [{ rate: 5 }]
consumers: [{ group: billing, commit: after }]
faults:
  - { kill: followers(orders-0), at: 3s, for: 6s }
  - { kill: c1, at: 8s, for: 5s }
  - { kill: leader(orders-0), at: 8s, for: 20s }
clients: ${library}`,
        1,
        "replicationFactor: 2, config: { min.insync.replicas: 1, unclean.leader.election.enable: true }",
      );
      expect(violations).toEqual([]);
      expect(outcome.lost).toBeGreaterThan(0);
    },
    600_000,
  );
});

it.skipIf(lacks("go"))("runs a property on a library", () => {
  const workload = { duration: "3s", producers: [{ rate: 5 }] };
  const property = trialProperty(
    { workload, faults: [] },
    ({ scenario, outcome }) => scenario.clients?.library === "franz-go" && outcome.acknowledged > 0,
    { clients: "franz-go", allowNoFaults: true },
  );
  fc.assert(property, { numRuns: 1, seed: 1 });
});
