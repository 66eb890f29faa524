/**
 * Relations between the ways in which one result is shown, on generated scenarios. Every figure is parsed
 * from what a command prints or writes, so no expected value comes from the formatting code.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../cli/testing/captured.ts";
import { sized, soakSeed } from "../../util/testing/samples.ts";
import { embeddedIn } from "./testing/embedded.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const runs = (numRuns: number) => ({
  numRuns: sized(Math.ceil(numRuns / 2), 10 * numRuns),
  seed: soakSeed ?? 7,
  endOnFailure: true,
});

const LEADER = "leader(orders-0)";
const FAULTS = [
  [],
  [{ kill: LEADER, at: "1s", for: "2s" }],
  [{ "power-off": "brokers", at: "2s", for: "1s", unsynced: "lost" }],
  [
    { partition: LEADER, peers: "brokers", at: "1s", for: "1s" },
    { kill: LEADER, at: "1900ms", for: "3s" },
  ],
  [{ kill: "c1", at: "3s", for: "1s" }],
  [{ loss: "brokers", peers: "clients", rate: "30%", at: "1s", for: "3s" }],
];

const scenarios = fc
  .record({
    kafka: fc.constantFrom("3.6", "3.9", "4.4"),
    partitions: fc.integer({ min: 1, max: 4 }),
    replicationFactor: fc.constantFrom(3, 1),
    minIsr: fc.constantFrom(1, 2),
    acks: fc.constantFrom("all", 1, 0),
    maxOpen: fc.constantFrom(100, 2),
    consumer: fc.constantFrom({}, { group: "g" }, { group: "g", commit: "before" }),
    faults: fc.constantFrom(...FAULTS),
  })
  .map(({ kafka, partitions, replicationFactor, minIsr, acks, maxOpen, consumer, faults }) => ({
    name: "generated",
    description: "A generated scenario.",
    kafka,
    timeouts: "fast",
    duration: "5s",
    cluster: { config: { "offsets.topic.num.partitions": 1 } },
    topics: [
      { name: "orders", partitions, replicationFactor, config: { "min.insync.replicas": minIsr } },
    ],
    producers: [{ rate: 15, maxOpen, config: { acks } }],
    consumers: [consumer],
    faults,
  }));

const LABELS = {
  VIOLATED: "violated",
  INCONCLUSIVE: "inconclusive",
  "KNOWN KAFKA BUG": "known-bug",
  EXPECTED: "expected",
  PASSED: "passed",
};

const oneLine = (text: string) => text.replace(/\s+/g, " ").trim();
const toNumber = (digits: string) => Number(digits.replaceAll(",", ""));
const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);

/** The number in front of a phrase, or 0 if the text lacks the phrase. */
const before = (phrase: string, text = "") =>
  toNumber(new RegExp(`(\\d[\\d,]*) (?:records? )?${phrase}`).exec(text)?.[1] ?? "0");

/** The sum of the numbers in front of a phrase, which occurs once for each cause. */
const eachBefore = (phrase: string, text = "") =>
  sum(
    [...text.matchAll(new RegExp(`(\\d[\\d,]*) ${phrase}`, "g"))].map(([, count]) =>
      toNumber(count),
    ),
  );

function parseScreen(text: string) {
  const [, label, headline] = /^([A-Z ]+?) {2}([\s\S]*?)\n\n/.exec(text);
  const found = text.matchAll(/^ {2}([A-Z][\w -]{0,11}?) +(\S.*(?:\n {15}.*)*)/gm);
  const rows = [...found].map(([row]) => [row.slice(0, 15).trim(), oneLine(row.slice(15))]);
  // Writes and reads each have a row for their outages.
  const joined = rows.map(([name]) => [
    name,
    rows.flatMap(([other, lines]) => (other === name ? lines : [])).join(" "),
  ]);
  return { status: LABELS[label], headline: oneLine(headline), rows: Object.fromEntries(joined) };
}

/** The data that a page renders. */
function embedded(file: string, slot: string) {
  return embeddedIn(join(folder.path, file), slot);
}

async function screenOf(command: string) {
  const { out, err } = await folder.trial(...command.split(" "));
  expect(out, err).not.toBe("");
  return out;
}
const jsonOf = async (command: string) => JSON.parse(await screenOf(`${command} --json`));

function expectSamePage(page, screen) {
  expect([page.status, oneLine(page.headline)]).toEqual([screen.status, screen.headline]);
  // A page has room for more rows than a screen.
  for (const { label, lines } of page.rows.filter((row) => row.label in screen.rows))
    expect(oneLine(lines.join(" "))).toBe(screen.rows[label]);
}

function expectSameSends({ "Failed sends": failed, Load: load }, outcome) {
  expect(eachBefore("not written", failed)).toBe(outcome.refused);
  expect(eachBefore("with an unknown result", failed)).toBe(outcome.indeterminate);
  expect(failed === undefined).toBe(outcome.refused + outcome.indeterminate === 0);
  expect(before("due but never sent", load)).toBe(outcome.unsent ?? 0);
}

const DAMAGE = {
  unreadable: "unreadable",
  duplicated: "duplicated",
  outOfOrder: "out of order",
  skipped: "skipped",
  reprocessed: "reprocessed",
};

test("a trial's headline, rows, JSON and page agree", async () => {
  const variants = fc.constantFrom("", "", " --variant no-truncation");
  const property = fc.asyncProperty(
    scenarios,
    fc.nat(999),
    variants,
    async (scenario, seed, variant) => {
      folder.write("s.yaml", JSON.stringify(scenario));
      const command = `run s.yaml --seed ${seed}${variant}`;
      const screen = parseScreen(await screenOf(`${command} --report page.html`));
      const { status, headline } = screen;
      const verbose = parseScreen(await screenOf(`${command} --verbose`));
      const rows = { ...verbose.rows, ...screen.rows };
      const json = await jsonOf(command);
      const { outcome } = json;
      expect([status, headline]).toEqual([json.status, oneLine(json.headline)]);
      expect(rows["Fingerprint"]).toBe(json.fingerprint);
      expect(rows["Reproduce"]).toContain(json.fingerprint);
      expect(before("of \\d+ checks", rows["Checked"])).toBe(json.coverage.evaluated.length);
      const page = embedded("page.html", "recording").summary;
      expectSamePage({ ...page, rows: [] }, screen);
      // A full screen has fewer events and rows than the page, and takes each row's brief form.
      for (const { label, lines, brief = lines } of page.rows) {
        if (label === "Story")
          for (const line of brief.slice(0, -1))
            expect(verbose.rows[label]).toContain(oneLine(line).split(" ")[0]);
        else if (label in screen.rows)
          expect([lines, brief].some((form) => rows[label].includes(oneLine(form.join(" "))))).toBe(
            true,
          );
        else expect(rows).toHaveProperty(label);
      }

      const lostInRows = [
        ...(rows["Lost"]?.matchAll(/(\d[\d,]*) (?:more )?in /g) ??
          (rows["Story"] ?? "").matchAll(/(?:acknowledges|counts) (\d[\d,]*) record/g)),
      ];
      expect(sum(lostInRows.map(([, count]) => toNumber(count)))).toBe(outcome.lost);
      const [, lost, of] =
        /(\d[\d,]*) of ([\d,]+) (?:acknowledged|sent) records? w\w+ lost/.exec(headline) ?? [];
      if (lost !== undefined)
        expect([lost, of].map(toNumber)).toEqual([outcome.lost, outcome.acknowledged]);
      if (/none lost|no records were lost/.test(headline)) expect(outcome.lost).toBe(0);
      for (const [count, phrase] of Object.entries(DAMAGE)) {
        const row =
          rows[
            phrase === "out of order" ? "Reordered" : phrase.replace(/^./, (c) => c.toUpperCase())
          ];
        expect(eachBefore("in [\\w-]+-\\d", row), row).toBe(outcome[count]);
      }
      if (status === "violated") return;

      expectSameSends(rows, outcome);
      expect(headline).not.toMatch(/ failed at /);
      if (status === "expected" && outcome.lost > 0) expect(lost).toBeDefined();
      for (const [count, phrase] of Object.entries(DAMAGE)) {
        const isUnchecked = count === "unreadable" && outcome.isReadBackSkipped;
        if (!isUnchecked) expect(before(phrase, headline), headline).toBe(outcome[count]);
      }
      const [, outage] = /no (?:writes|reads) for ([\d.]+)s/.exec(headline) ?? [];
      if (outage !== undefined) {
        expect(rows["Outage"]).toMatch(new RegExp(`(for|up to) ${outage}s`));
        expect(Number(outage)).toBeCloseTo(outcome.longestOutage / 1e6, 0);
      }
      const hasOutage = outcome.longestOutage > 0 || outcome.memberOutages !== undefined;
      expect(rows["Outage"] !== undefined).toBe(hasOutage);
      if (status === "known-bug") expect(rows["Bug report"]).toBeDefined();
      if (status === "passed") expect(rows["Cause"]).toBeUndefined();
    },
  );
  await fc.assert(property, runs(12));
}, 3_600_000);

const COUNTS = [
  "acknowledged",
  "lost",
  "refused",
  "indeterminate",
  "unsent",
  ...Object.keys(DAMAGE),
];

/** Adds up the JSON of single trials. */
function totalOf(trials) {
  const total = (count: string) => sum(trials.map(({ outcome }) => outcome[count] ?? 0));
  const withStatus = (wanted: string) => trials.filter(({ status }) => status === wanted).length;
  return {
    statuses: Object.fromEntries(Object.values(LABELS).map((one) => [one, withStatus(one)])),
    outcome: {
      ...Object.fromEntries(COUNTS.map((count) => [count, total(count)])),
      trialsWithLoss: trials.filter(({ outcome }) => outcome.lost > 0).length,
      longestOutage: Math.max(...trials.map(({ outcome }) => outcome.longestOutage)),
    },
  };
}

async function trialsOf(seeds: number[], options = "") {
  const trials = [];
  for (const seed of seeds) trials.push(await jsonOf(`run s.yaml --seed ${seed}${options}`));
  return trials;
}

test("a campaign is the sum of its trials, on its screen and page, and after a merge", async () => {
  const property = fc.asyncProperty(scenarios, async (scenario) => {
    folder.write("s.yaml", JSON.stringify(scenario));
    const trials = await trialsOf([1, 2, 3]);
    const total = totalOf(trials);
    const campaign = "campaign s.yaml --seeds 1..3 --workers 0";
    const screen = parseScreen(await screenOf(`${campaign} --report page.html`));
    const { status, headline, rows } = screen;
    expect(status).toBe(Object.values(LABELS).find((one) => total.statuses[one] > 0));
    expect(before("passed", rows["Trials"])).toBe(total.statuses["passed"]);
    expect(before("with expected", rows["Trials"])).toBe(total.statuses["expected"]);
    // The page always has the row `Records`. The screen has a row for each harm instead, if there is any.
    const { outcome } = embedded("page.html", "campaign");
    const records = outcome.rows.find(({ label }) => label === "Records")?.lines.join(" ");
    const amountIn = (label: string) => toNumber(/^[\d,]+/.exec(rows[label] ?? "0")[0]);
    expect(["Duplicated", "Reordered", "Skipped", "Reprocessed"].map(amountIn)).toEqual(
      ["duplicated", "outOfOrder", "skipped", "reprocessed"].map((count) => total.outcome[count]),
    );
    for (const [count, phrase] of Object.entries({
      ...DAMAGE,
      acknowledged: "(?:acknowledged|sent)",
      lost: "lost",
    })) {
      expect(before(phrase, records), count).toBe(total.outcome[count]);
    }
    if (status === "expected")
      expect(before("(?:acknowledged|sent) records? lost", headline)).toBe(total.outcome.lost);
    expectSameSends(rows, total.outcome);
    // The screen gives the failed sends their causes.
    const shown = outcome.rows.filter(({ label }) => label !== "Failed sends");
    expectSamePage({ ...outcome, rows: shown }, screen);
    const [, seed, fingerprint] = /--seed (\d) --fingerprint (\w+)/.exec(rows["Reproduce"]) ?? [];
    if (rows["Reproduce"] !== undefined) expect(fingerprint).toBe(trials[seed - 1].fingerprint);

    for (const shard of ["1/2", "2/2"]) await screenOf(`${campaign} --shard ${shard}`);
    const journals = readdirSync(join(folder.path, "store/campaigns")).sort().slice(-2);
    const merged = await jsonOf(
      `merge ${journals.map((name) => `store/campaigns/${name}`).join(" ")}`,
    );
    expect(merged).toMatchObject({ ...total, trials: 3, status, headline });
    expect(sum(merged.losses.map(({ records }) => records))).toBe(total.outcome.lost);

    const { code, out, err } = await folder.trial(
      "merge",
      `store/campaigns/${journals[0]}`,
      "--json",
    );
    expect(err).toMatch(/^(?!PASSED|EXPECTED)[A-Z ]+ shard 2\/2 is missing/);
    expect([code, JSON.parse(out).missingShards]).toEqual([2, ["2/2"]]);
  });
  await fc.assert(property, runs(3));
}, 3_600_000);

test("each column of --with is the sum of its trials", async () => {
  const property = fc.asyncProperty(scenarios, async (scenario) => {
    folder.write("s.yaml", JSON.stringify(scenario));
    const totals = [];
    for (const acks of ["1", "all"])
      totals.push(totalOf(await trialsOf([1, 2], ` --set acks=${acks}`)));
    const campaign = "campaign s.yaml --seeds 1..2 --workers 0 --with acks=1,all";
    expect((await jsonOf(campaign)).with).toMatchObject(totals);
    const screen = await screenOf(`${campaign} --report page.html`);
    const [table] = embedded("page.html", "sweep").tables;
    expect(oneLine(table.headline)).toBe(parseScreen(screen).headline);
    const names = {
      lost: "acknowledged records lost",
      duplicated: "duplicated",
      reprocessed: "reprocessed",
      refused: "sends not written",
      indeterminate: "sends with unknown result",
    };
    for (const [count, name] of Object.entries(names)) {
      const wanted = totals.map(({ outcome }) => outcome[count]);
      const printed = new RegExp(`^  ${name} +([\\d,]+) +([\\d,]+)$`, "m").exec(screen)?.slice(1);
      const onPage = table.rows.find((row) => row.name === name)?.cells.map(({ words }) => words);
      for (const cells of [printed, onPage])
        expect((cells ?? ["0", "0"]).map(toNumber)).toEqual(wanted);
    }
  });
  await fc.assert(property, runs(2));
}, 3_600_000);
