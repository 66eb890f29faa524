import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { expect, it, onTestFinished } from "vitest";

it.each([
  ["3.2.4", false, 1],
  ["2.1.9", false, 1],
  ["3.2.4", true, 0],
  ["4.1.0", false, 0],
])("on Vitest %s, with pauses between the trials: %s, warns %i times", (version, pauses, count) => {
  const project = mkdtempSync(join(tmpdir(), "trial-vitest-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  mkdirSync(join(project, "node_modules/vitest"), { recursive: true });
  writeFileSync(join(project, "node_modules/vitest/package.json"), JSON.stringify({ version }));
  const contents = `import { noteBlocking } from "./blocked-worker.ts";
for (let seconds = 0; seconds < 60; seconds += 10) {
  process.uptime = () => seconds;
  noteBlocking();
  if (${pauses}) await new Promise(setImmediate);
}`;
  const outfile = join(project, "worker.mjs");
  const stdin = { contents, resolveDir: import.meta.dirname };
  buildSync({ stdin, outfile, bundle: true, platform: "node", format: "esm" });
  const { status, stderr } = spawnSync(process.execPath, [outfile], { encoding: "utf8" });
  expect([status, stderr.split("Upgrade to Vitest 4").length - 1]).toEqual([0, count]);
});
