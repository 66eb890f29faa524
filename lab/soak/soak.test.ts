/** The soak gives each job its own seeds, and keeps the evidence of every job that did not pass. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { jobsOf, SEEDS_PER_JOB, SWARM, sampledFiles } from "./jobs.ts";
import { soak } from "./soak.ts";
import { Triage } from "./triage.ts";

const ROOT = join(import.meta.dirname, "../..");

function start(jobs, options = {}) {
  const root = mkdtempSync(join(tmpdir(), "soak-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [lines, stop, triage] = [[], new AbortController(), new Triage()];
  const counts = soak({
    root,
    folder: join(root, "soak"),
    jobs: jobs.map((job, i) => ({ name: "a/b", seed: i + 1, ...job })).values(),
    triage,
    workers: 1,
    jobLimitMs: 600_000,
    stop: stop.signal,
    print: (line) => lines.push(line),
    ...options,
  });
  const read = (path) => readFileSync(join(root, "soak", path), "utf8");
  return { root, counts, lines, stop, read, triage };
}

describe("a soak", () => {
  test("goes on after a failure, and keeps its command, output and files", async () => {
    const { root, counts, lines, read } = start([
      { command: "echo wrong >&2; exit 1" },
      { command: "echo ' Tests  3 passed | 12 skipped (15)'" },
      { command: "the original", commandInFolder: "echo {} >failure.json; exit 2" },
    ]);
    expect(await counts).toEqual({ passed: 1, failed: 2, unfinished: 0 });
    expect(read("failed/1-a-b/output.txt")).toBe("echo wrong >&2; exit 1\n\nwrong\n");
    expect(read("failed/3-a-b/failure.json")).toBe("{}\n");
    expect(readdirSync(join(root, "soak/unfinished"))).toEqual([]);
    expect(lines.join("\n")).toMatch(/12 of its tests skipped.*Reproduce +the original/s);
  });

  test("counts the failures of jobs that run at the same time", async () => {
    const { counts } = start(Array(4).fill({ command: "exit 1" }), { workers: 4 });
    expect((await counts).failed).toBe(4);
  });

  test("has everything on the disk while a job runs, and does not pass a job that it stops", async () => {
    const { root, counts, stop, read } = start([
      { command: "exit 1" },
      { command: "printf 'so %s' far; sleep 600" },
      { command: "touch started" },
    ]);
    await expect.poll(() => read("unfinished/2-a-b/output.txt")).toContain("so far");
    expect(read("failed/1-a-b/output.txt")).toContain("exit 1");
    stop.abort();
    expect(await counts).toEqual({ passed: 0, failed: 1, unfinished: 1 });
    expect(existsSync(join(root, "started"))).toBe(false);
  });

  test("fails a job that hangs or is killed by something else", async () => {
    const hanging = start([{ command: "sleep 600" }], { jobLimitMs: 1 });
    expect((await hanging.counts).failed).toBe(1);
    expect(hanging.read("failed/1-a-b/output.txt")).toContain("did not finish in time");
    expect((await start([{ command: "kill -9 $$" }]).counts).failed).toBe(1);
  });
});

describe("the triage of the swarm", () => {
  const violating = (check, lost = []) => ({
    verdict: "violated",
    checks: [check],
    losses: lost.map((status) => ({ status, records: 2 })),
  });
  /** A job that leaves a journal with these failures among its trials. */
  function campaign(failures, end = "exit 1") {
    const trials = [...failures, { verdict: "held" }].map((fields, i) => {
      const trial = { kind: "trial", scenario: "swarm", seed: `${i}`, fingerprint: "0" };
      return JSON.stringify({ ...trial, file: `store/${i}.json`, ...fields });
    });
    const journal = ['{"kind":"campaign"}', ...trials].join("\n");
    const write = `mkdir -p store/campaigns; echo '${journal}' >store/campaigns/a.ndjson`;
    return { command: "campaign", commandInFolder: `${write}; touch store/0.json; ${end}` };
  }

  test("lists rare violations as leads, and keeps their files", async () => {
    const { counts, triage, read } = start([
      campaign([violating("Convergence", ["known-bug"])]),
      campaign([{ verdict: "unknown" }], "exit 2"),
    ]);
    expect(await counts).toEqual({ passed: 2, failed: 0, unfinished: 0 });
    expect(triage.reasons).toEqual([]);
    expect(triage.lines).toEqual([
      "The swarm ran 4 trials, of which 2 did not hold.",
      `  Lead       Convergence: ${join("soak/leads/1-a-b/store/0.json")}`,
      `  Lead       inconclusive: ${join("soak/leads/2-a-b/store/0.json")}`,
    ]);
    expect(read("leads/1-a-b/store/0.json")).toBe("");
  });

  test.each([
    ["an unexplained loss", campaign([violating("unseen", ["expected", "violated"])])],
    ["an internal error", campaign([{ verdict: "unknown", error: "TypeError" }])],
    ["a crash after a lead", campaign([violating("Convergence")], "exit 70")],
    ["a failure that its journal lacks", campaign([])],
  ])("fails a job with %s", async (_, job) => {
    expect((await start([job]).counts).failed).toBe(1);
  });

  test("fails a job that had an unexplained loss before it was stopped", async () => {
    const job = campaign([violating("unseen", ["violated"])], "echo waiting; sleep 600");
    const { counts, stop, read } = start([job]);
    await expect.poll(() => read("unfinished/1-a-b/output.txt")).toContain("waiting");
    stop.abort();
    expect((await counts).failed).toBe(1);
  });

  test("fails the soak if a check repeats across jobs, unless the soak is long", async () => {
    const { counts, triage } = start(Array(3).fill(campaign([violating("Convergence")])));
    await counts;
    expect(triage.reasons).toEqual(["Convergence repeats, in 3 of 6 trials"]);
    triage.add({ trials: 2_500, failures: [] }, "");
    expect(triage.reasons).toEqual([]);
  });
});

describe("the jobs", () => {
  const first = (count, names, seed) => {
    const jobs = jobsOf(ROOT, names, seed);
    return Array.from({ length: count }, () => jobs.next().value);
  };

  test("take every file in turn, with the swarm in between, and never repeat a seed", () => {
    const jobs = first(8, [SWARM, "a", "b", "c", "d"], 6);
    expect(jobs.map(({ name }) => name).join(" ")).toBe("swarm c d a swarm b c d");
    expect(jobs.map(({ seed }) => (seed - 6) / SEEDS_PER_JOB)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    for (const { seed, command } of jobs) expect(command).toMatch(new RegExp(`[ =]${seed}\\b`));
  });

  test.each([SWARM, "a"])("can be limited to %s", (name) => {
    expect(first(5, [name], 1).map((job) => job.name)).toEqual(Array(5).fill(name));
  });

  test("include the oracles and the shipped properties", () => {
    expect(sampledFiles(ROOT)).toEqual(
      expect.arrayContaining([
        "lab/agreement/compare.slow.test.ts",
        "properties/disks.property.slow.test.ts",
      ]),
    );
  });
});

describe("a sample", () => {
  afterEach(() => vi.unstubAllEnvs());

  test.each([
    [undefined, [2, [1, 2], [7], ["b"], []]],
    ["500", [90, [1, 2, 500, 501], [7, 500], ["a", "b"], ["c"]]],
  ])("with SOAK_SEED=%s", async (seed, expected) => {
    vi.stubEnv("SOAK_SEED", seed);
    // The query gives a new instance of the module, which reads the variable again.
    const path = `${ROOT}/src/util/testing/samples.ts?${seed}`;
    const { sized, seeds, subset, soakOnly } = await import(path);
    const rows = subset(["a", "b"], (row) => row === "b");
    expect([sized(2, 90), seeds(2, 2), seeds([7], 1), rows, soakOnly("c")]).toEqual(expected);
    expect(() => subset(["a"], () => false)).toThrow("no row");
  });
});
