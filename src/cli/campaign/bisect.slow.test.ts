/** Tests `trial bisect` in a small repository, where a fake command reports each commit's result. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const CHECK = "NoAcknowledgedWriteLost";
/** Stands in for `trial`. It reports a failure only at commits whose state file says "bad". */
const PROGRAM = `import { readFileSync } from "node:fs";
const state = readFileSync("state", "utf8").trim();
const failures = state === "bad" && process.argv[2] === "campaign" ? [{ check: "${CHECK}" }] : [];
console.log(JSON.stringify({ violations: failures.length, failures }));
`;

function git(...words: string[]): string {
  const identity = ["-c", "user.name=t", "-c", "user.email=t@example.org"];
  return execFileSync("git", [...identity, ...words], { cwd: folder.path, encoding: "utf8" });
}

beforeAll(async () => {
  const run = "run leader-crash --variant acknowledge-before-commit --set duration=12s --seed";
  let code = 0;
  for (let seed = 1; code === 0; seed++)
    ({ code } = await folder.trial(...run.split(" "), `${seed}`));
  expect(code).toBe(1);
  git("init", "--quiet");
  folder.write("trial.mjs", PROGRAM);
  for (const [i, state] of ["good", "good", "good", "broken", "bad", "bad", "bad"].entries()) {
    folder.write("state", `${state}\n`);
    folder.write("number", `${i}\n`);
    git("add", "state", "number", "trial.mjs");
    git("commit", "--quiet", "-m", `change ${i}`);
  }
});

const BISECT = ["bisect", "store/latest/failure.json", "--trial", "node trial.mjs"];

test("finds the first failing commit, skipping one that cannot be built", async () => {
  const prepare = ["--prepare", "! grep -q broken state"];
  const { code, out } = await folder.trial(...BISECT, "--good", "HEAD~6", ...prepare);
  expect(code).toBe(0);
  expect(out).toMatch(/cannot be built {8,}change 3/);
  expect(out).toMatch(/^FIRST COMMIT THAT FAILS \w+\n {2}[0-9a-f]{40} change 4$/m);
  expect(git("worktree", "list").trim().split("\n")).toHaveLength(1);
});

test("reports a bad revision that does not fail, and git's error for an unknown revision", async () => {
  const quiet = await folder.trial(
    ...BISECT,
    "--good",
    "HEAD~6",
    "--bad",
    "HEAD~5",
    "--prepare",
    ":",
  );
  expect([quiet.code, quiet.out]).toEqual([2, expect.stringContaining("does not fail")]);
  const wrong = await folder.trial(...BISECT, "--good", "v9");
  expect([wrong.code, wrong.err]).toEqual([64, expect.stringContaining("v9")]);
});

test("runs each commit on the Kafka jars of its own checkout", async () => {
  const model = readFileSync(join(folder.path, "store/latest/failure.json"), "utf8");
  const real = { real: join(folder.path, "libs"), jvmStart: "cold", variant: null };
  folder.write("real.json", JSON.stringify({ ...JSON.parse(model), ...real }));
  const calls = join(folder.path, "calls");
  const record = `sh -c 'echo "$PWD $*" >> ${calls}; [ $1 != replay ] || grep \\"real\\" $2 >> ${calls}' sh`;
  await folder.trial(
    "bisect",
    "real.json",
    "--good",
    "HEAD~1",
    "--prepare",
    ":",
    "--trial",
    record,
  );
  const [replay = "", recorded, campaign] = readFileSync(calls, "utf8").split("\n");
  const jars = join(replay.split(" ")[0] as string, "libs");
  expect(jars).not.toBe(real.real);
  expect(recorded).toContain(`"real": "${jars}"`);
  expect(campaign).toMatch(/--kafka [\d.]+ --mode \w+ /);
  expect(campaign).not.toContain("fit=real");
  expect(campaign).toContain(`--real ${jars} --cold`);
});
