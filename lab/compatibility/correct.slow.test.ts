/**
 * Correct services and safe clusters still pass. The projects are in the folder `correct`, and a release's
 * `passes.txt` has the commands that exited with 0 on that release. Add to both, but never edit them.
 */
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../src/campaign/library.ts";
import { TestFolder } from "../../src/cli/testing/captured.ts";

const HERE = import.meta.dirname;

const commands = readdirSync(HERE)
  .map((release) => join(HERE, release, "passes.txt"))
  .filter(existsSync)
  .flatMap((file) => readFileSync(file, "utf8").trim().split("\n"));

test.each([...new Set(commands)])("%s still exits with 0", { timeout: 300_000 }, async (line) => {
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  cpSync(join(HERE, "correct"), folder.path, { recursive: true });
  symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
  // Applications are found from this process's directory, so the path has to be absolute.
  const [, command, path, ...flags] = line.split(" ");
  const { code, out, err } = await folder.trial(command, join(folder.path, path), ...flags);
  expect(code, out + err).toBe(0);
});
