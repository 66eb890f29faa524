/** A signal's listener cannot run during a trial in the same thread, so a command must not have one then. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { Trial } from "../../trial/trial.ts";
import { runCli } from "../cli.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
folder.write(
  "slow.yaml",
  `name: slow
description: A leader acknowledges too early.
duration: 1s
topics: [{ name: orders }]
producers: [{ rate: 5 }]
faults: [{ pause: p1, at: 0s, for: 1ms }]`,
);
const VARIANT = ["--variant", "acknowledge-before-commit"];

/** Runs a command whose trials seem to take ten seconds each. Returns how many ran with a listener. */
async function deafTrials(argv: string[], beforeTrial: () => void = () => {}): Promise<number> {
  let [now, listeners, deaf] = [0, 0, 0];
  const { run } = Trial.prototype;
  const spy = vi.spyOn(Trial.prototype, "run").mockImplementation(function (this: Trial) {
    now += 10_000;
    deaf += listeners;
    beforeTrial();
    return run.call(this);
  });
  await runCli(argv, {
    ...{ out: () => {}, err: () => {}, terminal: false, color: false, cwd: folder.path },
    now: () => now,
    onInterrupt: (listener) => {
      listeners++;
      setImmediate(listener);
      return () => void listeners--;
    },
  });
  spy.mockRestore();
  expect(now).toBeGreaterThan(0);
  return deaf;
}

test("shrink can be ended during a slow trial, and leaves a scenario that still fails", async () => {
  const draft = join(folder.path, "store/slow-shrunk/from-1+acknowledge-before-commit.yaml");
  let text = "";
  const read = (): void => {
    if (existsSync(draft)) text = readFileSync(draft, "utf8");
  };
  expect(await deafTrials(["shrink", "slow.yaml", "--seed", "1", ...VARIANT], read)).toBe(0);
  expect(existsSync(draft)).toBe(false);
  expect(text).not.toContain("pause");
  folder.write("left.yaml", text);
  const options = /^# npx --no -- trial run \S+ (.*)/.exec(text)?.[1]?.split(" ") ?? [];
  expect((await folder.trial("run", "left.yaml", ...options)).code).toBe(1);
});

test("run --watch can be ended during a trial", async () => {
  expect(await deafTrials(["run", "slow.yaml", "--watch"])).toBe(0);
});
