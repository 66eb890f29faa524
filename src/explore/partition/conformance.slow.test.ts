/** Compares the small partition with the full model after every step. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { formatStep, isTimeoutStep, parseStep, STEP_KINDS } from "../../scenario/steps/steps.ts";
import { RandomStreams } from "../../sim/index.ts";
import { sized, subset } from "../../util/testing/samples.ts";
import { ALL_CHANGES, questionWith, settingsArbitrary } from "../testing/questions.ts";
import { Conformance } from "./conformance.ts";
import { withTimeouts } from "./question.ts";
import { allowsKind, USUAL_PREMISE } from "./rules/premise.ts";
import { describeState } from "./small-states.ts";

const USUAL = { "min.insync.replicas": 2 };
/** The steps that seldom or never change anything on Kafka, by the change that makes them matter. */
const OF_VARIANTS = { "fenceFetch 0": "late-fetch", "leaveIsr 2": "check-isr" };

const keepsReassignment = ({ kind }) => kind !== "cancel-reassignment";
const keepsDelay = ({ kind }) => kind !== "resume" && kind !== "fast-restart";

/** Returns the kinds of step that the paths had. */
function compare(conformance, seed, paths, faults = 5, start = []) {
  const random = new RandomStreams(String(seed)).stream("paths");
  return Array.from({ length: paths }, () => {
    const path = conformance.randomPath(random, 24, faults, start.map(parseStep));
    const found = conformance.compare(path);
    expect(found?.full, found?.steps.map(formatStep).join(", ")).toBe(found?.small);
    return path.map(({ kind }) => kind);
  }).flat();
}

it("agrees for generated clusters and settings", () => {
  const kinds = new Set();
  const property = fc.property(settingsArbitrary, fc.nat(), (settings, seed) => {
    // Rebalances have their own test. Here they would take the few chances of a preferred election.
    const question = questionWith({ ...settings, "auto.leader.rebalance.enable": false });
    for (const kind of compare(new Conformance(question), seed, 2)) kinds.add(kind);
  });
  fc.assert(property, { numRuns: sized(12, 300), endOnFailure: true });
  const expected = STEP_KINDS.filter(
    (kind) =>
      !isTimeoutStep(kind) &&
      allowsKind(USUAL_PREMISE, kind) &&
      ![...Object.values(OF_VARIANTS), "late-metadata", "checkpoint", "rebalance"].includes(kind),
  );
  expect(expected.filter((kind) => !kinds.has(kind))).toEqual([]);
}, 3_600_000);

it("agrees when writes time out, for generated settings and variants", () => {
  const kinds = new Set();
  const retries = fc.constantFrom({}, {}, { retries: 1 }, { retries: 3 }, { retries: 5 });
  const changes = fc.array(fc.constantFrom(...ALL_CHANGES), { maxLength: 1 });
  const property = fc.property(
    settingsArbitrary,
    retries,
    changes,
    fc.constantFrom(
      [],
      [],
      ["send b1", "deliver b1"],
      ["block-fetches"],
      ["block-fetches", "shrink-isr"],
      ["send b1", "delay-requests"],
      ["send b1", "delay-requests", "use-up-retries"],
      ["slow-takeover b2", "isolate b1", "send b2", "send b2"],
    ),
    fc.nat(),
    (settings, more, changed, start, seed) => {
      const conformance = new Conformance(
        withTimeouts(questionWith({ ...more, ...settings }, changed)),
      );
      for (const kind of compare(conformance, seed, 1, 2, start)) kinds.add(kind);
    },
  );
  fc.assert(property, { numRuns: sized(130, 750), endOnFailure: true });
  expect(STEP_KINDS.filter((kind) => isTimeoutStep(kind) && !kinds.has(kind))).toEqual([]);
}, 3_600_000);

it("agrees when writes time out and brokers shut down", () => {
  const kinds = new Set();
  const property = fc.property(settingsArbitrary, fc.nat(), (settings, seed) => {
    const question = withTimeouts(questionWith(settings, [], { only: ["stop", "stall"] }));
    for (const kind of compare(new Conformance(question), seed, 1, 2)) kinds.add(kind);
  });
  fc.assert(property, { numRuns: sized(20, 200), endOnFailure: true });
  expect(kinds).toContain("stop");
}, 3_600_000);

it("agrees when the controller moves the leadership back", () => {
  const kinds = new Set();
  const property = fc.property(settingsArbitrary, fc.nat(), (settings, seed) => {
    const question = questionWith(settings, [], { only: ["isolate", "stop"] });
    for (const kind of compare(new Conformance(question, true), seed, 1, 2)) kinds.add(kind);
  });
  fc.assert(property, { numRuns: sized(10, 100), endOnFailure: true });
  expect(kinds).toContain("rebalance");
}, 3_600_000);

it("agrees when the only member of an ISR restarts within its KRaft session", () => {
  const alone = fc.constantFrom(["stall", "alter-isr b1"], ["isolate b2", "kill b3", "restart b3"]);
  const property = fc.property(
    fc.constantFrom("3.9", "4.4"),
    alone,
    fc.nat(),
    (kafka, start, seed) => {
      const settings = { kafka, mode: "kraft", "unclean.leader.election.enable": true };
      const conformance = new Conformance(questionWith(settings), true);
      const steps = ["write b1", ...start, "fast-restart b1"];
      compare(conformance, seed, 1, 5, steps);
      // Real Kafka commits both records before it follows, whatever its checkpoint says.
      const { partition } = conformance;
      const state = partition.initial.slice();
      for (const step of [...steps, "register b1"]) partition.take(state, parseStep(step));
      expect(describeState(partition, state)).toContain("b1 follows HW 2 [ab]");
    },
  );
  fc.assert(property, { numRuns: sized(8, 60), endOnFailure: true });
}, 3_600_000);

it("agrees for up to five replicas whose racks fail", () => {
  const kinds = new Set();
  const racks = fc.array(fc.constantFrom("a", "b", "c"), { minLength: 3, maxLength: 5 });
  const property = fc.property(settingsArbitrary, racks, fc.nat(), (settings, names, seed) => {
    const cluster = {
      "cluster.brokers": names.length,
      "cluster.racks": `[${names}]`,
      replicationFactor: names.length,
    };
    const question = questionWith({ ...settings, ...cluster }, [], { added: ["rack"] });
    for (const kind of compare(new Conformance(question), seed, 1)) kinds.add(kind);
  });
  fc.assert(property, { numRuns: sized(10, 150), endOnFailure: true });
  expect([...kinds]).toEqual(expect.arrayContaining(["kill-rack", "power-off-rack"]));
}, 3_600_000);

it("agrees after faults that last, for generated settings and variants", () => {
  const kinds = new Set();
  const changes = fc.array(fc.constantFrom(...ALL_CHANGES), { maxLength: 1 });
  const property = fc.property(settingsArbitrary, changes, fc.nat(), (settings, changed, seed) => {
    const question = questionWith(settings, changed, { added: ["lasting-cut"] });
    const conformance = new Conformance(question, true);
    const random = new RandomStreams(String(seed)).stream("paths");
    const start = conformance.randomPath(random, random.below(10), 2);
    const lasting = { kind: random.pick(["cut-off", "hang-disk"]), brokers: [1 + random.below(3)] };
    const path = conformance.randomPath(random, 18, 5, [...start, lasting]);
    const found = conformance.compare(path);
    expect(found?.full, found?.steps.map(formatStep).join(", ")).toBe(found?.small);
    for (const { kind } of path) kinds.add(kind);
  });
  fc.assert(property, { numRuns: sized(15, 200), endOnFailure: true });
  expect([...kinds]).toEqual(expect.arrayContaining(["cut-off", "hang-disk"]));
}, 3_600_000);

it("agrees on reassignments, for generated settings and variants", () => {
  const kinds = new Set();
  const changes = fc.array(fc.constantFrom(...ALL_CHANGES), { maxLength: 1 });
  const premise = { added: ["reassign", "rack"], atMost: { reassign: 3 } };
  const property = fc.property(settingsArbitrary, changes, fc.nat(), (settings, changed, seed) => {
    const question = questionWith({ ...settings, "cluster.racks": "[a, b]" }, changed, premise);
    const conformance = new Conformance(question, true);
    const random = new RandomStreams(String(seed)).stream("paths");
    // Most reassignments would otherwise be canceled before their new replica is in sync.
    const start = conformance.randomPath(random, random.pick([0, 8, 14]), 3, [], keepsReassignment);
    const path = conformance.randomPath(random, 26, 5, start);
    const found = conformance.compare(path);
    expect(found?.full, found?.steps.map(formatStep).join(", ")).toBe(found?.small);
    for (const { kind } of path) kinds.add(kind);
  });
  fc.assert(property, { numRuns: sized(15, 200), endOnFailure: true });
  expect([...kinds]).toEqual(expect.arrayContaining(["reassign", "cancel-reassignment"]));
}, 3_600_000);

it.each(subset(ALL_CHANGES, (change) => change[1] === 0 || change.join(" ") in OF_VARIANTS))(
  "agrees with another %s (%i), on ZooKeeper and on KRaft",
  (...change) => {
    const kinds = ["3.9", "4.4"].flatMap((kafka) =>
      compare(new Conformance(questionWith({ kafka, ...USUAL }, [change])), change, sized(3, 15)),
    );
    const kind = OF_VARIANTS[change.join(" ")];
    if (kind !== undefined) expect(kinds).toContain(kind);
  },
  3_600_000,
);

it.each([
  ["2.8", "zookeeper"],
  ["3.9", "zookeeper"],
  ["3.9", "kraft"],
  ["4.4", "kraft"],
])(
  "agrees when the controller of Kafka %s with %s changes while metadata is delayed",
  (kafka, mode) => {
    const conformance = new Conformance(questionWith({ kafka, mode, ...USUAL }));
    const random = new RandomStreams(kafka).stream("paths");
    const kinds = Array.from({ length: sized(12, 60) }, () => {
      const start = conformance.randomPath(random, 4, 1, [], keepsDelay);
      const delay = { kind: "delay-metadata", brokers: [random.pick([1, 2, 3])] };
      const missed = conformance.randomPath(random, 8, 4, [...start, delay], keepsDelay);
      const change = { kind: "change-controller", brokers: [] };
      const late = { kind: "late-metadata", brokers: delay.brokers };
      const path = conformance.randomPath(random, 16, 6, [...missed, change, late]);
      const found = conformance.compare(path);
      expect(found?.full, found?.steps.map(formatStep).join(", ")).toBe(found?.small);
      return path.map(({ kind }) => kind);
    }).flat();
    expect(kinds).toContain(mode === "kraft" ? "change-controller" : "late-metadata");
  },
  3_600_000,
);

it("reports the first step after which the two differ", () => {
  const conformance = new Conformance(questionWith(USUAL));
  // This plants a bug in the small partition alone.
  const { partition } = conformance;
  const take = partition.take.bind(partition);
  partition.take = (state, step) => step.kind !== "fetch" && take(state, step);
  const steps = ["write b1", "fetch b2", "kill b1"].map(parseStep);
  expect(conformance.compare(steps)).toMatchObject({
    steps: steps.slice(0, 2),
    small: expect.stringContaining("b2 follows HW 1 [a];"),
    full: expect.stringContaining("b2 follows HW 1 [ab];"),
  });
});
