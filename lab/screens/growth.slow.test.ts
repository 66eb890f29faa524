/** A screen grows with the kinds of harm and their causes, and not with the size of its trial. */

import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { STATE_NAMES } from "../../src/analysis/summary/outage-sums.ts";
import { isWaived, lossesOf } from "../../src/trial/judge/losses.ts";
import { sized } from "../../src/util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const ONCE = { partitions: 1, topics: 1, clients: 1, faults: 1, duration: 1 };
const DIMENSIONS = Object.keys(ONCE);
const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));

const bases = fc.record({
  kafka: fc.constantFrom("3.9", "4.4"),
  brokers: fc.constantFrom(3, 6),
  topics: fc.constantFrom(1, 2),
  replicationFactor: fc.constantFrom(2, 3),
  config: fc.constantFrom(
    { acks: "all" },
    { acks: 1, "enable.idempotence": false },
    { acks: "all", "request.timeout.ms": 500, "delivery.timeout.ms": 1000 },
  ),
  fault: fc.constantFrom("kill", "pause", "stop", "power-off", "partition", "wipe-disk"),
  target: fc.constantFrom("leader(t0-0)", "brokers", "coordinator(g0)", "c1"),
  // These never fire, and a minimum ISR of 4 is capped, so both give warnings.
  idleFaults: fc.constantFrom(0, 1),
  minIsr: fc.constantFrom(2, 2, 4),
  seed: fc.integer({ min: 1, max: 1000 }),
});

function scenarioOf(base, factor) {
  const { kafka, brokers, replicationFactor, config } = base;
  const fault = base.target === "c1" && /power|wipe/.test(base.fault) ? "kill" : base.fault;
  return {
    kafka,
    timeouts: "fast",
    duration: `${Math.max(7 * factor.duration, 7 * factor.faults)}s`,
    converge: "60s",
    cluster: { brokers, config: { "offsets.topic.num.partitions": 2 } },
    topics: times(base.topics * factor.topics, (i) => ({
      name: `t${i}`,
      partitions: factor.partitions,
      replicationFactor,
      config: { "min.insync.replicas": base.minIsr },
    })),
    producers: [{ count: factor.clients, rate: 4 * factor.topics, config }],
    consumers: times(factor.clients, (i) => ({ group: `g${i}` })),
    faults: times(factor.faults, (i) => ({
      [fault]: base.target,
      at: `${7 * i + 2}s`,
      for: "3s",
    })).concat(
      times(base.idleFaults * factor.faults, (i) => ({
        kill: "b1",
        when: `high-watermark(t0-0) reaches ${9000 + i}`,
      })),
    ),
  };
}

async function run(base, factor, scenario = scenarioOf(base, factor)) {
  folder.write("s.yaml", JSON.stringify(scenario));
  const { out, err } = await folder.trial("run", "s.yaml", "--seed", `${base.seed}`, "--json");
  expect(out, err).not.toBe("");
  const screen = err.slice(err.search(/^[A-Z ]{6,} {2}/m)).trimEnd();
  const json = JSON.parse(out);
  return { screen, height: screen.split("\n").length, json, news: newsOf(json) };
}

const HARMS = {
  lost: /\blost\b/,
  duplicated: /duplicated/,
  outOfOrder: /out of order/,
  skipped: /skipped/,
  reprocessed: /reprocessed/,
  refused: /sends? failed/,
  indeterminate: /sends? failed/,
};

/** Returns each kind of harm, cause and caveat in a JSON result, with a test of whether a screen has it. */
function newsOf({ outcome, harmedRecords, knownBugs, violations, warnings, why }) {
  const news = new Map();
  const inHeadline = (pattern) => (text) => pattern.test(text.split(" | ")[0]);
  const add = (word) => news.set(word, (text) => text.includes(word));
  for (const [figure, pattern] of Object.entries(HARMS))
    if (outcome[figure] > 0) news.set(figure, inHeadline(pattern));
  for (const { of } of outcome.outages) news.set(of, inHeadline(new RegExp(`no ${of} for`)));
  for (const { of } of outcome.stuck ?? []) news.set(`stuck ${of}`, (text) => /Stuck/.test(text));
  const [lost, ...damaged] = ["lost", "skipped", "duplicated"].map((figure) =>
    lossesOf({ outcome, harmedRecords }, figure),
  );
  for (const { cause } of [...lost, ...damaged.flat().filter(isWaived)]) add(cause);
  for (const { name } of knownBugs) add(name);
  if (violations.length > 0) add(violations[0].check);
  if (why !== null) add(why.slice(0, 40));
  // Warnings that differ only in their numbers are of one kind.
  const kindOf = (text) => text.replace(/\d[\d.]*(m?s|m)?/g, "");
  for (const warning of warnings.map(kindOf))
    news.set(warning, (text) => kindOf(text).includes(warning));
  // Each row of the table has its main cause, even if more outages occurred than a result lists.
  for (const { topic } of (outcome.topics ?? []).filter(({ noWrites }) => noWrites > 0))
    expect(outcome.outages.map(({ partition }) => partition.replace(/-\d+$/, ""))).toContain(topic);
  const spans = outcome.outages.flatMap((outage) => outage.spans);
  for (const { from, to, spans: own } of outcome.outages) {
    for (const { state } of own.filter((span) => span.to - span.from >= (to - from) / 5)) {
      const words = spans.filter((span) => span.state === state).map((span) => span.description);
      news.set(state, (text) => [STATE_NAMES[state], ...words].some((one) => text.includes(one)));
    }
  }
  return news;
}

function expectAllNews({ screen, news }) {
  // If something is untested, the trial's own headline is in the row `Result`.
  const own = /^ {2}Result .*(\n {3,}.*)*/m.exec(screen)?.[0] ?? "";
  const headline = screen.startsWith("INCONCLUSIVE") ? own : "";
  const text = screen.replace("\n\n", () => `${headline} | `).replace(/\s+/g, " ");
  for (const [name, isShown] of news) expect(isShown(text), `${name} in\n${screen}`).toBe(true);
}

/** A table's counts add up to the trial's, and its longest outage is the trial's. */
function expectTableAgrees({ screen, json: { outcome } }) {
  const [head, ...rows] = /^ {2}Topic .*(\n.+)*/m.exec(screen)?.[0].split("\n") ?? [];
  if (head === undefined) return;
  const cells = (heading) => {
    const end = head.indexOf(`  ${heading}`) + heading.length + 2;
    const own = head.includes(`  ${heading}`)
      ? rows.filter((row) => !/^ {2}read by/.test(row))
      : [];
    return own.map((row) => /\S*$/.exec(row.slice(0, end))[0].replaceAll(",", ""));
  };
  const sum = (heading) => cells(heading).reduce((total, cell) => total + Number(cell), 0);
  expect([sum("Lost"), sum("Duplicated"), sum("Reordered"), sum("Failed sends")], screen).toEqual([
    outcome.lost,
    outcome.duplicated,
    outcome.outOfOrder,
    outcome.refused + outcome.indeterminate,
  ]);
  if (head.includes("Acknowledged")) expect(sum("Acknowledged"), screen).toBe(outcome.acknowledged);
  const outages = [...cells("No writes"), ...cells("No reads")].map(
    (cell) => Number.parseFloat(cell) || 0,
  );
  expect(Math.max(0, ...outages), screen).toBeCloseTo(outcome.longestOutage / 1e6, 0);
}

test.each(DIMENSIONS)(
  "ten times the %s add at most five lines, unless they add a kind of harm or cause",
  async (dimension) => {
    const property = fc.asyncProperty(bases, async (base) => {
      const small = await run(base, ONCE);
      const large = await run(base, { ...ONCE, [dimension]: 10 });
      for (const result of [small, large]) {
        expectAllNews(result);
        expectTableAgrees(result);
      }
      const added = [...large.news.keys()].filter((name) => !small.news.has(name));
      expect(
        large.height - small.height,
        `${added}\n${small.screen}\n\n${large.screen}`,
      ).toBeLessThanOrEqual(5 + 3 * added.length);
    });
    const index = DIMENSIONS.indexOf(dimension);
    await fc.assert(property, { numRuns: sized(3, 40), endOnFailure: true, path: `${3 * index}` });
  },
);

test("a second event keeps its cause and its fault next to any number of longer outages", async () => {
  const sizes = fc.record({
    partitions: fc.constantFrom(1, 30),
    second: fc.constantFrom("pause", "kill"),
  });
  const property = fc.asyncProperty(sizes, async ({ partitions, second }) => {
    const result = await run({ seed: 1 }, ONCE, {
      timeouts: "fast",
      duration: "14s",
      topics: [
        { name: "big", replicas: times(partitions, () => [1]) },
        { name: "pay", replicas: [[2, 3]], config: { "min.insync.replicas": 2 } },
      ],
      producers: [
        { topics: ["big"], count: 10, rate: 10, keys: 300 },
        { topics: ["pay"], rate: 5 },
      ],
      faults: [
        { stop: "b1", at: "1s", for: "6s" },
        ...times(4, (i) => ({ latency: "b2", by: "1ms", at: `${8000 + i}ms`, for: "1s" })),
        { [second]: "b3", at: "9s", for: "4s" },
      ],
    });
    expectAllNews(result);
    expect(result.screen).toMatch(
      new RegExp(`the ISR lacks b3.*Story.*stop b1.*${second} b3`, "s"),
    );
    expect(result.screen).not.toContain("latency b2");
  });
  await fc.assert(property, {
    numRuns: sized(2, 6),
    examples: [[{ partitions: 30, second: "pause" }]],
    endOnFailure: true,
  });
});
