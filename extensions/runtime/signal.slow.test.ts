/** A program that cannot be started must not take its caller's process group with it. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const from = (file) => JSON.stringify(join(import.meta.dirname, file));

test.each([
  [
    "signaling a child that does not exist",
    `import { spawn } from "node:child_process";
    import { signalChild } from ${from("signal.ts")};
    signalChild(spawn("no-such-program").on("error", () => {}), "SIGTERM");`,
  ],
  [
    "removing a temporary folder without a shell on the PATH",
    `import { temporaryFolder } from ${from("temporary-folder.ts")};
    temporaryFolder().remove();`,
  ],
])("a program survives %s", (_, program) => {
  const flags = ["--import", "tsx", "--input-type=module", "-e", program];
  const env = { ...process.env, PATH: "/nowhere" };
  const { status, signal } = spawnSync(process.execPath, flags, { env, detached: true });
  expect({ status, signal }).toEqual({ status: 0, signal: null });
});
