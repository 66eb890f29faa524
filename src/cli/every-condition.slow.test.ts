/** Takes each kind of condition through every command, which must give the same answer as `run`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { CONDITIONS } from "../trial/conditions/index.ts";
import { subset } from "../util/testing/samples.ts";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BASE = {
  timeouts: "fast",
  duration: "8s",
  cluster: { brokers: 3, zookeeper: 1 },
  topics: [{ name: "orders" }],
  producers: [{ rate: 5 }],
};

function write(name, fields) {
  writeFileSync(join(folder.path, `${name}.yaml`), JSON.stringify({ ...BASE, ...fields }));
  return `${name}.yaml`;
}

async function trial(...argv) {
  const { code, out, err } = await folder.trial(...argv, "--json");
  return { ...(out && JSON.parse(out)), code, screen: err.replace(/\s+/g, " ") };
}

const KINDS = Object.entries(CONDITIONS).map(([kind, { samples }]) => ({ kind, ...samples }));
/** Returns all kinds in the soak, and the one of that name in the gate. */
const kindsWith = (name) => subset(KINDS, ({ kind }) => kind === name);

const run = (file, condition, ...more) =>
  trial("run", file, "--seed", "1", "--fail-on", condition, ...more);
const campaign = (file, condition) =>
  trial("campaign", file, "--seeds", "1", "--workers", "1", "--fail-on", condition);

/** Runs the sample that breaks a condition, and leaves its failure file. */
async function broken({ kind, condition, breaking }) {
  const file = write(kind, breaking);
  const result = await run(file, condition, "--out", `${kind}.json`);
  return { ...result, file, saved: `${kind}.json`, reason: result.failed?.[0]?.reason };
}

describe("a condition that is broken", () => {
  test.each(KINDS)("fails run, which has its figure: $kind", async (sample) => {
    const { code, screen, conditions, failed } = await broken(sample);
    expect(code, screen).toBe(1);
    expect(failed).toMatchObject([{ name: expect.stringContaining(sample.condition) }]);
    expect(conditions).toMatchObject([{ condition: sample.condition, isExceeded: true }]);
    expect(conditions[0].amount).toBeGreaterThan(0);
  });

  test.each(kindsWith("disk"))("fails a campaign: $kind", async (sample) => {
    const { file, conditions } = await broken(sample);
    const result = await campaign(file, sample.condition);
    expect(result, result.screen).toMatchObject({ code: 1, conditions });
    expect(result.screen).toContain(`${sample.condition} (${conditions[0].figure})`);
  });

  test.each(kindsWith("health"))("fails a replay: $kind", async (sample) => {
    const { saved, conditions, failed } = await broken(sample);
    expect(await trial("replay", saved)).toMatchObject({ code: 1, conditions, failed });
  });

  test.each(kindsWith("resync"))("is still broken after shrinking: $kind", async (sample) => {
    const { saved } = await broken(sample);
    const shrunk = await trial("shrink", saved);
    expect(shrunk.code, shrunk.screen).toBe(0);
    const replayed = await trial("replay", "store/latest/failure.json");
    expect(replayed).toMatchObject({ code: 1, conditions: [{ condition: sample.condition }] });
  });

  test.each(kindsWith("disk"))("is taken by --why: $kind", async (sample) => {
    const { file, reason } = await broken(sample);
    const limits = ["--workers", "1", "--budget", "1s"];
    const why = await trial("explain", file, "--seed", "1", "--why", sample.condition, ...limits);
    expect([0, 2], why.screen).toContain(why.code);
    // The name of a harm explains its worst finding, whose figure is in the headline.
    if (sample.condition !== sample.kind) expect(why.screen).toContain(reason);
  });
});

describe("a condition that cannot be measured", () => {
  const unmeasured = (kinds) => kinds.filter((sample) => sample.unmeasured !== null);
  const lackOf = ({ condition }) => ({ code: 2, untested: [{ name: `--fail-on ${condition}` }] });

  test.each(unmeasured(KINDS))("is untested by run: $kind", async (sample) => {
    const result = await run(write("none", sample.unmeasured), sample.condition);
    expect(result.untested, result.screen).toContainEqual(
      expect.objectContaining(lackOf(sample).untested[0]),
    );
    expect(result.code).toBe(2);
    expect(result.conditions).toBeUndefined();
  });

  test.each(unmeasured(kindsWith("failed-send")))("passes no command: $kind", async (sample) => {
    const { condition } = sample;
    const file = write("none", sample.unmeasured);
    await run(file, condition, "--out", "none.json");
    const { code, screen } = await campaign(file, condition);
    expect(code, screen).toBe(2);
    expect((await trial("replay", "none.json", "--fail-on", condition)).code).toBe(2);
    expect((await trial("explain", file, "--seed", "1", "--why", condition)).code).toBe(64);
  });
});

test("a pass shows the figure of each condition, and a campaign shows the worst", async () => {
  const file = write("held", {
    ...CONDITIONS.disk.samples.breaking,
    ...CONDITIONS.resync.samples.breaking,
  });
  const gate = ["--fail-on", "loss,disk>50%,resync>1m"];
  const runs = [];
  for (const seed of ["1", "2"]) runs.push(await trial("run", file, "--seed", seed, ...gate));
  expect(runs[0].screen).toMatch(/loss \(none\), disk>50% \(10\.\d%\), resync>1m \(\d/);
  const both = await trial("campaign", file, "--seeds", "1..2", "--workers", "1", ...gate);
  expect(both.code, both.screen).toBe(0);
  expect(both.conditions.map(({ amount }) => amount)).toEqual(
    [0, 1, 2].map((i) => Math.max(...runs.map(({ conditions }) => conditions[i].amount))),
  );
});
