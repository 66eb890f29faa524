/** `--once` runs each job one time for one state of the sources, however often it is stopped. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { jobsOnce, SEEDS_PER_JOB } from "./jobs.ts";
import { soakOnce } from "./once.ts";
import { Triage } from "./triage.ts";

const COMMIT = "git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty -m x";

function project() {
  const root = mkdtempSync(join(tmpdir(), "soak-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const shell = (line) => execFileSync("sh", ["-c", line], { cwd: root, stdio: "ignore" });
  mkdirSync(join(root, "soak"));
  shell(`echo soak >.gitignore; echo 1 >source; git init; git add .; ${COMMIT}; echo 1 >new`);
  const common = { root, folder: join(root, "soak"), workers: 1, jobLimitMs: 60_000, freshSeed: 7 };
  const jobsOf = (commands) =>
    Object.entries(commands).map(([name, command]) => ({
      name,
      seed: 1,
      command: `printf ${name} >>soak/ran; ${command}`,
    }));
  const lines = [];
  const run = (commands, options = {}) =>
    soakOnce({
      ...common,
      jobsFrom: () => jobsOf(commands),
      triage: new Triage(),
      stop: new AbortController().signal,
      print: (line) => lines.push(line),
      ...options,
    });
  const ran = () => readFileSync(join(root, "soak/ran"), "utf8");
  return { root, common, jobsOf, shell, run, ran, lines };
}

test("goes on after it was killed, with the same seed and the earlier failures", async () => {
  const { common, jobsOf, run, ran, lines } = project();
  const jobs = jobsOf({ a: "true", b: "false", c: "kill -9 $PPID", d: "true" });
  const program = `
    import { soakOnce } from ${JSON.stringify(join(import.meta.dirname, "once.ts"))};
    await soakOnce({ ...${JSON.stringify(common)}, jobsFrom: () => ${JSON.stringify(jobs)},
      triage: { add() {} }, stop: new AbortController().signal, print() {} });`;
  const killed = spawnSync(process.execPath, [
    "--import=tsx",
    "--input-type=module",
    "-e",
    program,
  ]);
  expect([killed.signal, ran()]).toEqual(["SIGKILL", "abc"]);
  const counts = await run({ a: "true", b: "true", c: "true", d: "true" }, { freshSeed: 8 });
  expect([counts, ran()]).toEqual([{ passed: 3, failed: 1, unfinished: 0 }, "abccd"]);
  expect(lines.join("\n")).toMatch(/2 of 4 test files are left. The first seed is 7.\nfailed +b/);
});

test.each([
  ["another commit", COMMIT, {}],
  ["an edited file", "echo 2 >source", {}],
  ["an edited file that is not tracked", "echo 2 >new", {}],
  ["a damaged record", "echo { >soak/once.json", {}],
  ["another seed", "true", { chosenSeed: 9 }],
])("starts over with %s", async (_, change, options) => {
  const { shell, run, ran } = project();
  await run({ a: "true" });
  await run({ a: "true" }, { chosenSeed: 7 });
  expect(ran()).toBe("a");
  shell(change);
  expect(await run({ a: "false" }, options)).toEqual({ passed: 0, failed: 1, unfinished: 0 });
});

test("does not count a job during which the sources changed", async () => {
  const { root, run, ran } = project();
  const counts = await run({ a: "touch temporary", b: "echo 2 >source", c: "true" });
  expect(counts).toEqual({ passed: 1, failed: 0, unfinished: 2 });
  writeFileSync(join(root, "source"), "1\n");
  rmSync(join(root, "temporary"));
  await run({ a: "true", b: "true", c: "true" });
  expect(ran()).toBe("abbc");
});

test("gives each file one job with seeds of its own", () => {
  expect(jobsOnce("", ["a", "b"], 5).map(({ name, seed }) => [name, seed])).toEqual([
    ["a", 5],
    ["b", 5 + SEEDS_PER_JOB],
  ]);
});
