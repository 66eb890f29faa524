/**
 * The exit code of the built command reflects the verdict, even if its output cannot be written or
 * stored.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { runCli } from "../../src/cli/cli.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BIN = resolve(import.meta.dirname, "../../bin/trial.js");

/** Runs a bash script in which `trial` is the built command, and returns its output. */
function bash(script: string): string {
  const trial = `trial() { ${process.execPath} ${BIN} "$@"; }`;
  const options = { cwd: folder.path, encoding: "utf8" } as const;
  return execFileSync("bash", ["-c", `${trial}\n${script}`], { ...options, stdio: "pipe" });
}

const VIOLATED = "run jepsen-2013 --seed 7 --variant acknowledge-before-commit";
const HELD = "run healthy --seed 1 --set duration=2s";

test.each([
  [`trial ${VIOLATED} | head -1 >/dev/null; echo \${PIPESTATUS[0]}`, 1],
  [`trial ${HELD} | grep -q lost; echo \${PIPESTATUS[0]}`, 0],
  [`trial ${HELD} 2>/dev/null >/dev/full; echo $?`, 70],
  [`trial ${VIOLATED} 2>/dev/null >/dev/full; echo $?`, 1],
  [`trial ${HELD} --json 2>/dev/full >/dev/null; echo $?`, 0],
])("%s: %i", (script, code) => {
  expect(bash(script)).toBe(`${code}\n`);
});

test("an unwritable store does not change the verdict, and shrink then prints its scenario", async () => {
  const other = new TestFolder();
  writeFileSync(join(other.path, "store"), "no folder");
  const { code, out, err } = await other.trial(...VIOLATED.split(" "));
  expect(code).toBe(1);
  expect(out).toMatch(/^VIOLATED/m);
  expect(err).toMatch(/^error: not everything was saved in store/m);
  const line = "campaign jepsen-2013 --variant acknowledge-before-commit --seeds 7 --workers 0";
  const campaign = await other.trial(...line.split(" "));
  expect(campaign).toMatchObject({ code: 1, out: expect.stringMatching(/1 violated/) });
  const shrink = `shrink${VIOLATED.slice(3)} --budget 1s`;
  const shrunk = await other.trial(...shrink.split(" "));
  expect(shrunk.code).toBe(64);
  expect(shrunk.out).toMatch(/^SCENARIO {2}\(could not be saved\)\n[\s\S]*^name: /m);
  other.remove();
});

test("Ctrl-C stops the checking of claims", async () => {
  const { code, out } = await folder.interrupted("claims", "--seeds", "1", "--workers", "0");
  expect(code).toBe(130);
  expect(out).toMatch(/^\d+ claims not checked: interrupted$/m);
});

test("a served cluster fails if its recording cannot be stored", async () => {
  const other = new TestFolder();
  other.write("store", "no folder");
  const { code, err } = await other.interrupted("serve", "--port", "0", "--control-port", "0");
  other.remove();
  expect(code).toBe(64);
  expect(err).toMatch(/^error: not everything was saved in store/m);
});

test("a folder named .env next to a settings file is ignored", async () => {
  mkdirSync(join(folder.path, ".env"));
  folder.write("server.properties", "min.insync.replicas=2");
  expect((await folder.trial(...HELD.split(" "), "--config", "server.properties")).code).toBe(0);
});

test("a full disk is no internal error, wherever a write finds it", async () => {
  let printed = "";
  const out = () => writeFileSync("/dev/full", "text");
  expect(await runCli(["schema"], { out, err: (text) => (printed += text) })).toBe(64);
  expect(printed).toContain("no space is left");
});

const NEVER_READS =
  "topics: [{ name: a }]\nproducers: [{ rate: 3 }]\nconsumers: [{ group: g, config: { auto.offset.reset: none } }]";
const NEVER_WRITES =
  "topics: [{ name: a, config: { cleanup.policy: compact } }]\nproducers: [{ rate: 3, keys: 0 }]";

test.each([
  ["unavailable>1h", 1, NEVER_READS],
  ["unavailable>1h", 1, NEVER_WRITES],
  ["loss", 2, NEVER_WRITES],
  ["known-bug", 0, NEVER_WRITES],
])("--fail-on %s exits with %i if a client never works (%#)", async (condition, expected, text) => {
  folder.write("stuck.yaml", `timeouts: fast\nduration: 2s\n${text}`);
  for (const line of ["run --seed 1", "campaign --seeds 1 --workers 0"]) {
    const { code, out } = await folder.trial(
      ...line.split(" "),
      "stuck.yaml",
      "--fail-on",
      condition,
    );
    expect(code, out).toBe(expected);
  }
});
