/** Runs the product next to a copy in which every sentence is reworded. Only their sentences may differ. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { build } from "esbuild";
import { beforeAll, expect, test } from "vitest";
import { EXTERNAL } from "../../scripts/entries.mjs";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { reword } from "./testing/reword.ts";

const ENTRY = `
export { TestFolder } from "./entries/testing/captured.ts";
export { parseScenarioFile, resolveScenario, runTrial, shrink } from "./entries/index.ts";
export { matchOf } from "./extensions/real-kafka/confirm/match.ts";`;

function load(code: string) {
  const module = { exports: {} };
  new Function("module", "require", code)(module, createRequire(import.meta.url));
  return module.exports;
}

let original: object;
let reworded: object;

beforeAll(async () => {
  const { outputFiles } = await build({
    stdin: { contents: ENTRY, resolveDir: process.cwd() },
    bundle: true,
    write: false,
    platform: "node",
    external: EXTERNAL,
    supported: { "dynamic-import": false },
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
  });
  const { code, places } = reword(outputFiles[0].text);
  expect(places).toBeGreaterThan(3000);
  [original, reworded] = [load(outputFiles[0].text), load(code)];
});

/** Keeps whether there is a sentence, and drops its words. */
function decisionsIn(value: unknown): unknown {
  const isSentence = (one) => typeof one === "string" && /\s/.test(one);
  return JSON.parse(
    JSON.stringify(value, (key, one) =>
      isSentence(one) || /wall|PerSecond/i.test(key) ? "" : one,
    ),
  );
}

/** Returns what the original gave, so that a test can show that there was something to decide. */
async function expectSame(experiment: (product) => unknown) {
  const expected = await experiment(original);
  expect(decisionsIn(await experiment(reworded))).toEqual(decisionsIn(expected));
  return expected;
}

/** A leader is cut off and killed with records that only it has. */
const LOSS = `
name: loss
description: A short loss.
timeouts: fast
duration: 4s
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 10, config: { acks: 1 } }]
consumers: [{ count: 1 }]
faults:
  - { partition: leader(orders-0), peers: brokers, at: 500ms, for: 500ms }
  - { kill: leader(orders-0), at: 900ms, for: 2500ms }`;

function trialOf(product, name: string, seed = "1", variant: string | null = null) {
  const text = name === "loss" ? LOSS : readFileSync(`scenarios/${name}.yaml`, "utf8");
  const file = product.parseScenarioFile(text, name);
  return { scenario: product.resolveScenario(file, seed), seed, variant };
}

/** Each is `NAME` or `NAME:SEED`. */
const SCENARIOS = process.env.REWORDED_SCENARIOS?.split(/\s+/) ?? [
  ...soakOnly("unclean-election-on-request", "topic-deletion-with-broker-down"),
  "swarm:5",
];

test.each(SCENARIOS)("%s has the same status, causes, counts and goals", async (name) => {
  await expectSame((product) => {
    const { history: _, ...result } = product.runTrial(trialOf(product, ...name.split(":")));
    return result;
  });
});

const VARIANT = "truncate-to-high-watermark";

test("the same violations count as having the same cause", async () => {
  const unobserved = { observe: () => undefined };
  const kinds = await expectSame((product) => {
    const results = [VARIANT, "startup-truncates-to-high-watermark"].map((variant) =>
      product.runTrial(trialOf(product, "loss", "1", variant)),
    );
    const violations = results.flatMap((result) => result.violations);
    return violations.flatMap((wanted) =>
      violations.map(
        (found) =>
          product.matchOf(unobserved, wanted, { ...results[0], outside: [], violations: [found] })
            .kind,
      ),
    );
  });
  expect(kinds).toEqual(expect.arrayContaining(["same-cause", "other-cause"]));
});

test("a failure shrinks to the same trial", async () => {
  const shrunk = await expectSame((product) => {
    const target = { check: "lost-write", clause: "C-4" };
    let attempts = 0;
    const request = { ...trialOf(product, "loss"), plan: null, target };
    return product.shrink(request, () => ++attempts < 12);
  });
  expect(shrunk.opsAfter).toBeLessThan(shrunk.opsBefore);
});

test.each([
  ["run loss.yaml --seed 1", 0],
  ["run loss.yaml --seed 1 --fail-on loss", 1],
  [`campaign loss.yaml --seeds 1..3 --workers 0 --variant ${VARIANT}`, 1],
])("trial %s has the same JSON, and exits with %i", async (command, expected) => {
  const { code } = await expectSame(async ({ TestFolder }) => {
    const folder = new TestFolder();
    folder.write("loss.yaml", LOSS);
    const { code, out } = await folder.trial(...command.split(" "), "--json");
    folder.remove();
    return { code, json: JSON.parse(out) };
  });
  expect(code).toBe(expected);
});
