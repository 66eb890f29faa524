/** The gate's subjects cover every test, and its report of CPU times adds up. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { formatCpuTimes, parseCpuTimes } from "../.ci/cpu-report.ts";
import { SUBJECTS } from "../scripts/subjects.ts";

const ROOT = join(import.meta.dirname, "..");
const read = (path) => readFileSync(join(ROOT, path), "utf8");

it("offers every subject, and the workflow has a job for each", () => {
  const { status, stderr } = spawnSync("bash", [".ci/run", "nothing"], { cwd: ROOT });
  expect([status, `${stderr}`]).toEqual([64, `usage: .ci/run [quick|${SUBJECTS.join("|")}]\n`]);
  const [jobs] = /\["core".*\]/.exec(read(".github/workflows/ci.yml"));
  expect(JSON.parse(jobs)).toEqual(SUBJECTS);
});

it("the image and the workflow use one release of Node, which the gate also tests", () => {
  const text = read("Containerfile") + read(".github/workflows/ci.yml");
  const versions = new Set(text.match(/(?<=node:|node-version: )[\d.]+/g));
  expect(versions.size).toBe(1);
  const [, tested] = /for version in (.*); do/.exec(read(".ci/tools.sh"));
  expect(tested.split(" ")).toEqual(expect.arrayContaining(["20.19.0", ...versions]));
});

it("the job in a container lets Git read a checkout that another user owns", () => {
  expect(read(".github/workflows/ci.yml")).toMatch(/container:.*safe\.directory.*run: \.ci\/run/s);
});

it("compares each subject that ran with its stored time, including its steps", () => {
  const now = parseCpuTimes(
    "1.00 src/a.test.ts\n9.00 core: npm test: a\n3 lab/services/b.test.ts\n",
  );
  const stored = parseCpuTimes("# A comment\n  40.00 properties/c.test.ts\n 7.00 audit: d\n");
  const lines = formatCpuTimes(now, stored).split("\n");
  expect(lines[0]).toBe("    9.00  core: npm test: a");
  expect(lines.slice(-3).map((line) => line.trim().split(/ +/).join(" "))).toEqual([
    "10 40 25% core",
    "3 0 - services",
    "13 40 33% total",
  ]);
});

it.each(["soon src/a.test.ts", "1.00 nowhere/a.test.ts", "1.00 nobody: npm ci"])(
  "does not drop the line %s",
  (line) => expect(() => parseCpuTimes(line)).toThrow(),
);

it("can read the stored times", () => {
  expect(parseCpuTimes(read(".ci/cpu-times.txt")).length).toBeGreaterThan(300);
});
