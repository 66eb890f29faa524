/**
 * Correct services and safe clusters still pass. The projects are in the folder `correct`, and a release's
 * `passes.txt` has the commands that exited with 0 on that release. Add to both, but never edit them.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../extensions/runtime/temporary-folder.ts";
import { packageRoot } from "../../src/campaign/library.ts";

const HERE = import.meta.dirname;

const commands = readdirSync(HERE)
  .map((release) => join(HERE, release, "passes.txt"))
  .filter(existsSync)
  .flatMap((file) => readFileSync(file, "utf8").trim().split("\n"));

test.each([...new Set(commands)])("%s still exits with 0", { timeout: 300_000 }, (line) => {
  const folder = temporaryFolder("correct");
  onTestFinished(folder.remove);
  cpSync(join(HERE, "correct"), folder.path, { recursive: true });
  symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
  const words = [join(packageRoot(), "bin/trial.js"), ...line.split(" ").slice(1)];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    cwd: folder.path,
    encoding: "utf8",
  });
  expect(status, stdout + stderr).toBe(0);
});
