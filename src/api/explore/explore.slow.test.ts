import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, it, vi } from "vitest";
import { VARIANT_FILES } from "../../campaign/variants/variant-files.ts";
import { confirm } from "../../explore/partition/confirm.ts";
import { KnownBugs } from "../../explore/partition/known-bugs.ts";
import { knownBugsBeyond } from "../../explore/partition/reach.ts";
import { SmallPartition } from "../../explore/partition/small-partition.ts";
import { questionWith } from "../../explore/testing/questions.ts";
import { parseStep } from "../../scenario/steps/steps.ts";
import { sized, soakOnly } from "../../util/testing/samples.ts";
import { exploreWith } from "./explore.ts";

const cwd = mkdtempSync(join(tmpdir(), "explore-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const explore = (options) => exploreWith(options, [VARIANT_FILES]);
/** For a test that reads only the rows of the search. The soak adds the scenario's ordinary trials. */
const search = (options) => exploreWith(options, [VARIANT_FILES], sized(false, true));

it.each([
  [{ fault: 2 }, 'no option "fault"'],
  [{ faults: 1.5 }, "expected a whole number"],
  [{ budget: "soon" }, "expected a duration"],
  [{ also: ["kill"] }, "expected a list of power-off, wipe-disk"],
  [{ variant: { name: "typo", joinISR: () => true } }, "no such decision"],
])("rejects the options %j", (options, message) => {
  expect(() => explore({ ...options, cwd })).toThrow(message);
});

it("reports only counterexamples that need their faults, whatever the timeouts", () => {
  const timeouts = fc.record({
    "producers[*].config.request.timeout.ms": fc.constantFrom(500, 1000, 30_000),
    "producers[*].config.delivery.timeout.ms": fc.constantFrom(31_000, 120_000),
    "replica.lag.time.max.ms": fc.constantFrom(1000, 30_000),
    "retention.ms": fc.constantFrom(1000, 600_000),
    "log.retention.check.interval.ms": fc.constant(1000),
  });
  const questions = [
    [{ set: { acks: 1 } }, /^record b was acknowledged at offset 1/],
    [
      { variant: { name: "no-duplicates", checkSequence: () => "append" } },
      /stored twice|before b/,
    ],
  ];
  const property = fc.property(timeouts, fc.constantFrom(...questions), (set, [options, harm]) => {
    const { verdict, answers } = explore({
      ...options,
      set: { ...set, ...options.set },
      faults: 1,
      cwd,
    });
    expect(verdict).not.toBe("held");
    for (const { description, steps } of answers[0].rows.flatMap((row) => row.counterexamples)) {
      expect(description).toMatch(harm);
      const early = steps.slice(
        0,
        steps.findIndex(({ isFault }) => isFault),
      );
      const logs = early.flatMap(({ after }) => after.replicas.map(({ log }) => log.join("")));
      expect(logs.filter((log) => !"abc".startsWith(log))).toEqual([]);
    }
  });
  const examples = fc.sample(timeouts, questions.length).map((set, i) => [set, questions[i]]);
  fc.assert(property, { numRuns: examples.length + sized(0, 30), examples, endOnFailure: true });
}, 600_000);

it.each([
  ["4.4", "", 5, "five"],
  ["3.9", "change-controller,", 6, "six"],
])(
  "knows a path to missed-deposition on Kafka %s",
  (kafka, failover, faults, inWords) => {
    const question = questionWith({ kafka, "min.insync.replicas": 2 });
    const steps =
      `stop b1, restart b1, fetch b1, alter-isr b2, write b2, fetch b3, delay-metadata b2,
      elect, fetch b3, stop b1, ${failover} resume b2, kill b2`
        .split(",")
        .map(parseStep);
    const found = confirm(question, new SmallPartition(question.claim), steps, { extensions: [] });
    expect(found).toMatchObject({ harm: "loss", faults, cause: "missed-deposition" });
    expect(knownBugsBeyond(question, ["loss"], [])).toContain(
      `missed-deposition (${inWords} faults or more)`,
    );
  },
  60_000,
);

it("names a known bug in every row, and exhausts the bound past it", () => {
  const set = { replicationFactor: 1, "flush.messages": 1 };
  const [{ rows }] = search({ set, faults: 4, also: ["power-off"], cwd }).answers;
  expect(rows[1].exhausted).toBe(4);
  expect(rows[1].counterexamples.map(({ cause }) => cause)).toEqual(["producer-state-lost"]);
  const [wiped] = search({ set, also: ["wipe-disk"], cwd }).answers;
  expect(wiped.rows[1].counterexamples.map(({ harm }) => harm)).toEqual(["loss", "duplicate"]);
}, 600_000);

it("explains the paths to a known bug by its fix, and other paths by their rules", () => {
  const explain = (settings, path) =>
    new KnownBugs(new SmallPartition(questionWith({ kafka: "4.4", ...settings }).claim)).explain(
      path.split(",").map(parseStep),
    );
  const forgotten = `write b1, fetch b3, stall, delay-metadata b1, alter-isr b1, fetch b2, write b1,
    resume b1, stall, fetch b3, alter-isr b1`;
  for (const last of ["kill b1", "isolate b1"])
    expect(explain({ "min.insync.replicas": 2 }, `${forgotten}, ${last}`)).toBe(
      "proposal-forgotten",
    );
  expect(explain({ acks: 1 }, "write b1, kill b1")).toMatch(/^acknowledged, promised/);
});

/** Each of these only waits longer, shows less or keeps more than Kafka does. */
it.each([
  ...soakOnly(
    ["readLimit", (_, kafka) => Math.max(0, kafka() - 1)],
    ["readLimit", () => 0],
    ["followerHighWatermark", () => 0],
  ),
  ["acceptWrite", ({ isr }, kafka) => isr.length === 3 && kafka()],
])(
  "does not blame a stricter %s for Kafka's own losses",
  (decision, rule) => {
    const variant = { name: "strict", [decision]: rule };
    const { answers } = explore({
      variant,
      failOn: ["loss"],
      only: ["stall", "kill", "power-off"],
      faults: 2,
      cwd,
    });
    expect([answers[0].verdict, ...answers[0].doubts]).toEqual(["held"]);
  },
  600_000,
);

it("confirms a loss although a later leader brings the record back", () => {
  const variant = { name: "never-diverges", detectDivergence: () => false };
  const { answers } = explore({ variant, faults: 2, cwd });
  expect([answers[0].verdict, ...answers[0].doubts]).toEqual(["violated"]);
}, 600_000);

it.each(["4.4", ...soakOnly("3.9")])(
  "exhausts one replica of Kafka %s for any number of faults, past a known bug",
  (kafka) => {
    const { answers } = search({ kafka, set: { replicationFactor: 1 }, faults: 20, cwd });
    const [{ counterexamples, isComplete }] = answers[0].rows;
    expect(counterexamples.map(({ cause }) => cause)).toEqual(["producer-state-lost"]);
    expect(isComplete).toBe(true);
  },
  600_000,
);

it("stops at a container's limit on memory, and reports the bound that it has finished", () => {
  let bytes = 0;
  vi.spyOn(process.memoryUsage, "rss").mockImplementation(() => (bytes += 2 ** 20));
  vi.spyOn(process, "constrainedMemory").mockReturnValue(300 * 2 ** 20);
  const [{ verdict, doubts, rows }] = explore({ cwd }).answers;
  vi.restoreAllMocks();
  expect(bytes).toBeLessThan(300 * 2 ** 20);
  expect([verdict, doubts[0]]).toEqual([
    "unknown",
    "the search reached its limit on memory before it had exhausted 3 faults",
  ]);
  expect(rows[0].exhausted).toBeGreaterThanOrEqual(0);
}, 600_000);

it.each(["acceptWrite", ...soakOnly("kraftVote")])(
  "ends a %s that loops on the calling thread",
  (decision) => {
    const loop = () => {
      for (;;);
    };
    const [{ verdict, doubts }] = explore({
      variant: { name: "loops", [decision]: loop },
      budget: "3s",
      cwd,
    }).answers;
    expect([verdict, doubts[0]]).toEqual([
      "unknown",
      expect.stringContaining(`your ${decision} did not return`),
    ]);
  },
);

it("passes the default producer and names its known bugs, whatever the timeouts", () => {
  const timeouts = fc.record(
    {
      kafka: fc.constantFrom("3.2", "3.9", "4.4"),
      "producers[*].config.request.timeout.ms": fc.constantFrom(500, 5000, 29_000),
      "delivery.timeout.ms": fc.constantFrom(32_000, 60_000, 300_000, 2 ** 31 - 1),
      "max.block.ms": fc.constantFrom(0, 1000),
      "retry.backoff.ms": fc.constantFrom(0, 5000),
      "metadata.max.age.ms": fc.constantFrom(300, 30_000),
      "linger.ms": fc.constantFrom(0, 1000),
      retries: fc.constantFrom(3, 10),
    },
    { requiredKeys: [] },
  );
  const property = fc.property(timeouts, (set) => {
    const [{ verdict, doubts, timeouts: row }] = explore({
      set: { ...set },
      faults: 1,
      cwd,
    }).answers;
    expect([verdict, ...doubts]).toEqual(["held"]);
    expect(row.counterexamples.map(({ cause }) => cause)).toContain("producer-state-lost");
  });
  const examples = ["3.2", ...soakOnly("4.0", "4.4")].map((kafka) => [
    { kafka, "delivery.timeout.ms": 2 ** 31 - 1 },
  ]);
  examples.push(
    [{ kafka: "4.0", timeouts: "fast" }],
    ...soakOnly([{ kafka: "4.1", timeouts: "medium" }]),
  );
  fc.assert(property, { numRuns: examples.length + sized(0, 30), examples, endOnFailure: true });
}, 600_000);

it.each([100, ...soakOnly(10, 1000)])(
  "refutes with one fault a leader that ignores a lag of %i records",
  (lag) => {
    const highWatermark = ({ replicas, logEndOffset }, kafka) =>
      replicas.some(
        (replica) => replica.logEndOffset >= 0 && logEndOffset - replica.logEndOffset > lag,
      )
        ? logEndOffset
        : kafka();
    expect(explore({ variant: { name: "impatient", highWatermark }, faults: 1, cwd }).verdict).toBe(
      "violated",
    );
  },
);

it.each([...soakOnly([0.5, 1], [0.2, 0.5]), [0.75, 1]])(
  "refutes a leader that ignores lags from %d to %d of the limit",
  (from, to) => {
    const highWatermark = ({ replicas, logEndOffset, maxLagMs }, kafka) =>
      replicas.some(({ lagMs }) => lagMs > from * maxLagMs && lagMs < to * maxLagMs)
        ? logEndOffset
        : kafka();
    expect(explore({ variant: { name: "window", highWatermark }, faults: 1, cwd }).verdict).toBe(
      "violated",
    );
  },
  600_000,
);
