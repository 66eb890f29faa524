/** A property's pass and its failure mean what they say. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { sized, soakOnly, subset } from "../../util/testing/samples.ts";
import { defineVariant } from "../index.ts";
import {
  assertChecksHeld,
  assertProperty,
  clusters,
  faultPlans,
  settings,
  trialProperty,
  workloads,
} from "./index.ts";
import { searchOf } from "./trial-property.ts";

const cwd = mkdtempSync(join(tmpdir(), "verdicts-"));
afterAll(() => rmSync(cwd, { recursive: true }));
afterEach(() => vi.restoreAllMocks());

const CLUSTER = {
  kafka: "4.4",
  mode: "kraft",
  brokers: 3,
  quorum: 1,
  partitions: 1,
  replicationFactor: 3,
};
const WORKLOAD = { duration: "6s", producers: [{ rate: 5, keys: 2 }], consumers: [{}] };
const HARMLESS = [{ latency: "b1", by: "5ms", at: "1s" }];
const SMALL = { cluster: CLUSTER, workload: WORKLOAD, settings: {}, faults: HARMLESS };
const MIXED = { faults: faultPlans({ mixed: true }) };

function check(parts, predicate, { options, isSupervised, ...parameters } = {}) {
  let last = null;
  const watched = (result) => predicate((last = result));
  const property = trialProperty(parts, watched, { cwd, ...options });
  let details = null;
  const run = () => {
    details = fc.check(property, { seed: 1, numRuns: 1, endOnFailure: true, ...parameters });
  };
  if (isSupervised) searchOf(property).supervise(run);
  else run();
  const report = fc.defaultReportMessage(details) ?? "";
  const headline = /^(VIOLATED|INCONCLUSIVE).*/m.exec(report)?.[0] ?? "";
  return { ...details, report, headline, last };
}

describe("a check that does not apply", () => {
  test.each([
    ["NoAcknowledgedWriteLost", { settings: { acks: 1 } }, "acks=1"],
    ["OrderPerKey", { settings: { acks: 0 } }, "acks=0"],
    ["duplicate", { settings: { retries: 0 } }, "retries=0"],
    ["ZabTotalOrder", {}, "mode: kraft"],
    ["SumKept", {}, "transfers"],
  ])("makes %s inconclusive, and names the setting", (name, parts, setting) => {
    const { headline, report } = check({ ...SMALL, ...parts }, (result) =>
      assertChecksHeld(result, name),
    );
    expect(headline).toMatch(new RegExp(`^INCONCLUSIVE .*${name} was not evaluated.*${setting}`));
    if (name === "NoAcknowledgedWriteLost") expect(report).not.toMatch(/Held .*acknowledged/);
    const [, path] = /trial replay (\S+)/.exec(report);
    const { property } = parseFailureFile(readFileSync(join(cwd, path), "utf8"), path);
    expect(property).toMatchObject({ isInconclusive: true, unevaluated: [name] });
  });

  test.each([
    ["NoAcknowledgedWriteLost", { acks: 1 }],
    ["SequenceContinuity", { "enable.idempotence": false }],
    ["CommittedOffsetsKept", {}],
  ])("is not evaluated by the clients that only check the recovery: %s", (name, settings) => {
    const variant = defineVariant({ name: "flush", flush: () => true });
    const predicate = (result) => assertChecksHeld(result, name);
    const workload = { ...WORKLOAD, duration: "2s" };
    const headlines = [
      check({ ...SMALL, workload, settings }, predicate, { options: { variant } }),
      check({ ...SMALL, workload: { ...workload, checkRecovery: true }, settings }, predicate),
    ].map(({ headline }) => headline);
    expect(headlines).toEqual(Array(2).fill(expect.stringMatching(/^INCONCLUSIVE .*it needs/)));
  });

  test.each([
    ["a cause", (cause) => new Error("orders", { cause })],
    ["a cause's cause", (cause) => new Error("a", { cause: new Error("b", { cause }) })],
    ["a list", (error) => new AggregateError([error], "orders")],
  ])("stays inconclusive if the predicate wraps the error as %s", (_, wrap) => {
    const { headline } = check({ ...SMALL, settings: { acks: 1 } }, (result) => {
      try {
        assertChecksHeld(result, "NoAcknowledgedWriteLost");
      } catch (error) {
        throw wrap(error);
      }
    });
    expect(headline).toMatch(/^INCONCLUSIVE .*acks=1/);
  });

  test.each([
    ["does not apply either", "ZabTotalOrder", SMALL],
    ["fails", "OrderPerKey", { ...MIXED, cluster: clusters({ mode: "kraft" }) }],
  ])("is not called held if another named check %s", (_, other, parts) => {
    const predicate = (result) => {
      fc.pre(result.outcome.lost === 0);
      fc.pre(other !== "OrderPerKey" || result.outcome.outOfOrder > 0);
      assertChecksHeld(result, other, "NoAcknowledgedWriteLost");
    };
    const { headline, report } = check({ ...parts, settings: { acks: 1 } }, predicate);
    expect(headline).toContain(other);
    expect(report).toMatch(/Unproven .*no acknowledged write lost/);
  });

  test("always has a reason, if a change of one part is what rules it out", () => {
    const reader = { group: "billing", config: { "isolation.level": "read_committed" } };
    const full = { ...WORKLOAD, consumers: [reader], transfers: { count: 1 } };
    const faults = [{ kill: "leader(orders-0)", at: "1s", for: "3s" }];
    const resultOf = (parts) => check({ ...SMALL, faults, ...parts }, () => true).last;
    const onZooKeeper = { cluster: { ...CLUSTER, kafka: "3.9", mode: "zookeeper" } };
    const changes = [
      [{}, { settings: { acks: 0 } }],
      [{}, { settings: { "enable.idempotence": false } }],
      [{}, { cluster: { ...CLUSTER, kafka: "3.9" } }],
      [{}, onZooKeeper],
      [onZooKeeper, {}],
      [{ workload: full }, {}],
    ];
    for (const [before, after] of changes) {
      const result = resultOf(after);
      const { evaluated } = resultOf(before).coverage;
      const gone = evaluated.filter((name) => !result.coverage.evaluated.includes(name));
      expect(gone).not.toEqual([]);
      // This check needs a fault that makes a node excuse itself, and no setting.
      for (const name of gone.filter((one) => one !== "ExcusesHaveCauses"))
        expect(() => assertChecksHeld(result, name)).toThrow(
          /it needs|transaction|no write failed/,
        );
    }
  });

  test.each([
    ["NoAcknowledgedWriteLost", { acks: 1 }, "lost", 1],
    ["NoAcknowledgedWriteLost", { acks: 0 }, "lost", 2],
    ["duplicate", { "enable.idempotence": false }, "duplicated", 3],
  ])("%s with %j prefers real damage", (name, choices, damage, seed) => {
    const parts = { ...MIXED, settings: settings(choices) };
    const { headline, last } = check(parts, (result) => assertChecksHeld(result, name), {
      seed,
      isSupervised: true,
    });
    expect(last.outcome[damage]).toBeGreaterThan(0);
    expect(headline.includes("sent record")).toBe(choices.acks === 0);
    expect(headline).toMatch(/^VIOLATED .*The trial ended with .* was not evaluated: it needs/);
  });

  test("keeps the damage while it shrinks", () => {
    const faults = faultPlans({ kinds: ["partition"], triggers: false });
    const { headline } = check(
      { ...SMALL, faults, workload: workloads({ rate: 5 }), settings: { acks: 1 } },
      (result) => assertChecksHeld(result, "OrderPerKey", "NoAcknowledgedWriteLost"),
      { endOnFailure: false, isSupervised: true },
    );
    expect(headline).toMatch(/^VIOLATED .* lost\. NoAcknowledgedWriteLost was not evaluated/);
  });
});

test.each([
  ["no fault fires", { faults: [] }, () => true],
  ["the predicate has a bug", {}, (result) => result.outcomes.lost === 0],
  ["no check is named", {}, (result) => assertChecksHeld(result)],
  ["a check is unknown", {}, (result) => assertChecksHeld(result, "NoLoss")],
])("a property is not called violated if %s", (_, parts, predicate) => {
  expect(check({ ...SMALL, ...parts }, predicate).headline).toMatch(/^INCONCLUSIVE/);
});

test.each([
  ["INCONCLUSIVE", (event) => event.nope.x],
  ["INCONCLUSIVE", () => new Array(-1)],
  ["VIOLATED", () => expect.fail("it happened")],
])("a property is %s if its invariant is %s", (status, listener) => {
  const invariants = [{ name: "own", attach: (on) => on.on("FaultStarted", listener) }];
  const { headline } = check(SMALL, () => true, { options: { invariants } });
  expect(headline.split(" ")[0]).toBe(status);
});

test("a known bug that harms no record refutes no claim about loss", () => {
  const parts = {
    ...MIXED,
    cluster: clusters({}),
    settings: settings({ acks: "all", "min.insync.replicas": 2 }),
  };
  for (const [seed, path] of [
    [70116, "1963"],
    [80116, "339"],
  ]) {
    const statuses = [];
    const predicate = (result) => {
      statuses.push(result.status);
      assertChecksHeld(result, "NoAcknowledgedWriteLost");
    };
    const { failed, numSkips } = check(parts, predicate, { seed, path });
    expect([statuses[0], failed, numSkips]).toEqual(["known-bug", false, 1]);
  }
});

describe("a run does not refute a variant", () => {
  const unchanged = defineVariant({ name: "unchanged", admitToIsr: (_, kafka) => kafka() });
  const harmless = defineVariant({
    name: "harmless",
    flush: ({ logEndOffset }, kafka) => logEndOffset < 2 || kafka(),
  });
  const isolated = [{ partition: "leader(orders-0)", peers: "servers", at: "1s", for: "4s" }];
  const attach = (observers, fail) => observers.on("BrokerFenced", () => fail("it was fenced"));
  const claims = {
    "a loss": [({ outcome }) => outcome.lost === 0, {}],
    "an outage": [({ outcome }) => outcome.outages.length === 0, {}],
    "an invariant": [() => true, { invariants: [{ name: "stays", attach }] }],
  };

  describe.each([unchanged, harmless])("that is $name", (variant) => {
    const rows = subset(Object.entries(claims), (_, i) => (variant === harmless) === (i !== 1));
    test.each(rows)("by %s that Kafka has too", (_, [predicate, options]) => {
      const cut = [...isolated, { kill: "brokers", at: "4s", for: "1500ms" }];
      const parts = { ...SMALL, settings: { acks: 1 }, faults: cut };
      const { headline } = check(parts, predicate, { options: { ...options, variant } });
      expect(headline).toMatch(/^INCONCLUSIVE .*runs in a row say nothing about your variant/);
    });
  });

  // It only elects another of the servers that have the newest history, and so shifts the boot.
  const otherTies = defineVariant({
    name: "other-ties",
    zabVote: ({ offered, current }, kafka) =>
      offered.epoch === current.epoch && offered.zxid === current.zxid
        ? offered.server < current.server
        : kafka(),
  });
  const noTruncation = { name: "kept", attach: (on) => on.on("LogTruncated", () => false) };

  test.each([
    ["a duplicate", ({ outcome }) => outcome.duplicated === 0, {}],
    ...soakOnly(["a truncation", () => true, { invariants: [noTruncation] }]),
  ])("by %s that Kafka has under some timings", (_, predicate, options) => {
    const parts = {
      cluster: { ...CLUSTER, kafka: "3.9", mode: "zookeeper", quorum: 3 },
      settings: { "enable.idempotence": false },
      workload: { duration: "3s", producers: [{ rate: 20 }] },
      faults: [
        { reset: "any(brokers)", peers: "brokers", at: "90ms" },
        { kill: "leader(orders-0)", at: "202ms", for: "2798ms" },
      ],
    };
    const { failed, numSkips } = check(parts, predicate, {
      numRuns: 40,
      options: { ...options, variant: otherTies },
    });
    expect([failed, numSkips > 0]).toEqual([false, true]);
  });

  test.each([
    ["a figure", ({ outcome }) => outcome.duplicated === 0],
    ["a check", (result) => assertChecksHeld(result, "OrderPerKey")],
  ])("by %s for the duplicates that its producers allow", (_, predicate) => {
    const last = defineVariant({
      name: "last-in-isr",
      electLeader: ({ candidates, isr }, kafka) =>
        candidates.findLast((one) => isr.includes(one)) ?? kafka(),
    });
    const parts = {
      ...SMALL,
      settings: { acks: 1 },
      workload: {
        ...WORKLOAD,
        producers: [{ rate: 20, keys: 1, config: { "request.timeout.ms": 500 } }],
      },
      faults: fc.constantFrom("b1", "b2", "b3").map((broker) => [
        { stop: "leader(orders-0)", at: "500ms", for: "500ms" },
        { latency: broker, by: "600ms", at: "3s", for: "1s" },
      ]),
    };
    const { failed, numSkips } = check(parts, predicate, {
      numRuns: 6,
      options: { variant: last },
    });
    expect([failed, numSkips > 0]).toEqual([false, true]);
  });

  test("and the search goes on to the run that does", () => {
    const variant = defineVariant({
      name: "slow-to-acknowledge",
      acknowledge: ({ logEndOffset }, kafka) => (logEndOffset === 5 ? "reject" : kafka()),
    });
    let runs = 0;
    const blackout = [{ kill: "brokers", at: "3s", for: "2s" }];
    const faults = fc.constant(0).map(() => (runs < 2 ? blackout : HARMLESS));
    const parts = { ...SMALL, faults, settings: { retries: 0 } };
    const property = trialProperty(
      parts,
      ({ outcome }) => outcome.refused + outcome.indeterminate === 0 && outcome.longestOutage === 0,
      { cwd, variant },
    ).afterEach(() => void runs++);
    const { counterexample, numSkips } = fc.check(property, { seed: 1, endOnFailure: true });
    expect([numSkips, counterexample[0].faults]).toEqual([2, HARMLESS]);
  });
});

describe("assertProperty", () => {
  function passOf(parts, options = {}, numRuns = 3) {
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    assertProperty(
      trialProperty(parts, () => true, { cwd, ...options }),
      { seed: 1, numRuns },
    );
    return write.mock.calls.join("");
  }

  test("says what the runs reached, and which kinds of fault never fired", () => {
    const faults = [{ kill: "leader(orders-0)", at: "1s", for: "3s" }];
    const text = passOf({ ...SMALL, faults });
    expect(text).toMatch(/^PASSED +no counterexample in 3 runs/);
    expect(text).toMatch(/Runs with .*leader election 3/);
    expect(text).toMatch(/No run with .*quorum election/);
    expect(text).toMatch(/Never fired +stop, .*wipe-disk/);
    expect(text).toContain("no fault destroyed data on a disk");
  });

  test.each([
    [{ kill: "controller", at: "5500ms" }, true],
    [{ kill: "brokers", at: "1s" }, true],
    [HARMLESS[0], false],
  ])("counts a controller election during or after %j: %s", (fault, isElected) => {
    const cluster = { ...CLUSTER, kafka: "3.9", mode: "zookeeper" };
    const text = passOf({ ...SMALL, cluster, faults: [fault] }, {}, 1);
    expect(text.includes("controller election 1")).toBe(isElected);
  });

  test("says that a single replica never lost a record", () => {
    const text = passOf(
      { ...MIXED, cluster: clusters({ replicationFactor: 1 }) },
      {},
      sized(5, 15),
    );
    expect(text).toMatch(/no fault destroyed data|no broker restarted without a committed/);
  });

  test("says that brokers lost committed records exactly if the runs lost some", () => {
    const losses = fc.record({
      flush: fc.constantFrom(1, 1_000),
      before: fc.subarray([{ "lying-fsync": "brokers", at: "0s" }]),
      blow: fc.constantFrom(
        { "power-off": "brokers", unsynced: "lost" },
        { "wipe-disk": "brokers" },
        { kill: "brokers" },
      ),
    });
    const agrees = ({ flush, before, blow }) => {
      const faults = [...before, { ...blow, at: "3050ms", for: "1s" }];
      const text = passOf({ ...SMALL, settings: { "flush.messages": flush }, faults }, {}, 1);
      vi.restoreAllMocks();
      return text.includes("lost record") === text.includes("without some committed records");
    };
    fc.assert(fc.property(losses, agrees), { numRuns: sized(10, 100) });
  });

  test("fails if no run counted", () => {
    expect(() => passOf(SMALL, {}, 0)).toThrow("no run counted");
  });

  test("counts the runs in which a variant differed", () => {
    const variant = defineVariant({ name: "flush", flush: () => true });
    expect(passOf(SMALL, { variant })).toContain("differed from Kafka in 3 of 3 runs");
  });

  test("throws fast-check's error, and prints nothing", () => {
    const write = vi.spyOn(process.stdout, "write");
    const property = trialProperty(SMALL, () => false, { cwd });
    expect(() => assertProperty(property, { endOnFailure: true })).toThrow("Property failed");
    expect(write).not.toHaveBeenCalled();
  });
});
