/** Tests that no command reports a fix merely because today's model misses the failure in an older file. */
import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const CUT_OFF_LEADER = {
  producers: [{ rate: 5, config: { acks: 1, "enable.idempotence": false } }],
  faults: [{ partition: "leader(payments-0)", peers: "servers", at: "300ms", for: "3s" }],
};
const STORED = "store/own/9/failure.json";
const QUICKLY = ["--variations", "3", "--workers", "0"];

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
  mkdirSync(dirname(join(folder.path, STORED)), { recursive: true });
});
afterEach(() => folder.remove());

/** Records a failure, and stores it as an earlier model would have. `edit` stands for what differed there. */
async function recordEarlier(edit: (file) => void, ...flags: string[]): Promise<void> {
  const cluster = { zookeeper: 1, brokers: 2 };
  const topics = [{ name: "payments", partitions: 1, replicationFactor: 2 }];
  const scenario = { name: "own", timeouts: "fast", phase: 0, duration: "4s", cluster, topics };
  folder.write("own.yaml", JSON.stringify({ ...scenario, ...CUT_OFF_LEADER }));
  const run = ["run", "own.yaml", "--seed", "9", "--fail-on", "loss", "--out", "new.json"];
  expect(await folder.trial(...run, ...flags)).toMatchObject({ code: 1 });
  const file = JSON.parse(readFileSync(join(folder.path, "new.json"), "utf8"));
  delete file.scenario.phase;
  file.fingerprint = "0".repeat(16);
  edit(file);
  folder.write(STORED, JSON.stringify(file));
}

async function replay(...flags: string[]) {
  const { code, out } = await folder.trial("replay", STORED, ...QUICKLY, ...flags);
  return { code, out: out.replace(/\s+/g, " ") };
}

async function rerun() {
  const campaign = ["campaign", "own.yaml", "--seeds", "1", "--workers", "0", "--fail-on", "loss"];
  const { code, out } = await folder.trial(...campaign, "--json");
  return { code, ...JSON.parse(out) };
}

describe("a failure that occurs in no variation", () => {
  beforeEach(() =>
    recordEarlier(({ scenario }) => {
      scenario.producers[0].config.acks = "all";
    }),
  );

  test("is inconclusive, also after a change of settings or with --variations 0", async () => {
    const out = expect.stringMatching(/does not show a fix: the file comes from an earlier model/);
    expect(await replay()).toEqual({ code: 2, out });
    expect(await replay("--variations", "0")).toEqual({ code: 2, out });
    expect(await replay("--set", "retry.backoff.ms=20")).toEqual({ code: 2, out });
    expect(await folder.trial("replay", "store/own", ...QUICKLY)).toMatchObject({ code: 2 });
  });

  test("is neither shrunk nor explained", async () => {
    const err = expect.stringContaining("does not occur on today's");
    expect(await folder.trial("shrink", STORED)).toMatchObject({ code: 2, err });
    const why = await folder.trial("explain", STORED, "--why", "--workers", "0");
    expect(why).toMatchObject({ code: 2, err });
  });

  test("keeps a campaign from passing", async () => {
    const file = JSON.parse(readFileSync(join(folder.path, STORED), "utf8"));
    const scenario = readFileSync(join(folder.path, "own.yaml"), "utf8");
    folder.write("own.yaml", scenario.replace('"acks":1', '"acks":"all"'));
    await folder.trial("run", "own.yaml", "--seed", "9", "--out", "new.json");
    const { scenarioDigest } = JSON.parse(readFileSync(join(folder.path, "new.json"), "utf8"));
    folder.write(STORED, JSON.stringify({ ...file, scenarioDigest }));
    expect(await rerun()).toMatchObject({ code: 2, reruns: [{ isUnrepeatable: true }] });
  });
});

describe("a failure that occurs only in a variation", () => {
  beforeEach(() =>
    recordEarlier(({ plan }) => {
      plan.faults[0].duration = 1_000;
    }),
  );

  test("still fails, until its settings are fixed", async () => {
    expect(await replay()).toEqual({ code: 1, out: expect.stringContaining("in variation") });
    const out = expect.stringContaining("earlier model");
    expect(await replay("--set", "acks=all")).toEqual({ code: 0, out });
  });

  test("fails again in a campaign, and can be shrunk", async () => {
    expect(await rerun()).toMatchObject({ reruns: [{ file: STORED, failedAgain: true }] });
    const err = expect.stringContaining("fails only with another timing");
    expect(await folder.trial("shrink", STORED, "--budget", "100ms")).toMatchObject({
      code: 0,
      err,
    });
  });
});

test("a failure that a planted bug caused passes without that bug", async () => {
  const flags = ["--set", "acks=all", "--variant", "acknowledge-before-commit"];
  await recordEarlier(() => {}, ...flags);
  expect(await replay()).toMatchObject({ code: 1 });
  expect(await replay("--variant", "none")).toMatchObject({ code: 0 });
});
