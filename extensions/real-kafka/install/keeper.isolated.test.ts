/** No child process outlives the program, even if the program is killed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, it } from "vitest";

const PROGRAM = `
import { spawn } from "node:child_process";
import { Keeper } from ${JSON.stringify(join(import.meta.dirname, "keeper.ts"))};
const keeper = new Keeper(process.argv[1]);
const child = spawn("sleep", ["600"], { detached: true, stdio: "ignore" });
keeper.keep(child);
child.kill("SIGSTOP");
console.log(child.pid);
setInterval(() => {}, 1000);
`;

function lives(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

it("ends a paused process and removes the folder after kill -9 of the program", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trial-keeper-"));
  const flags = ["--import", "tsx", "--input-type=module", "-e", PROGRAM, folder];
  const program = spawn(process.execPath, flags, { stdio: ["ignore", "pipe", "inherit"] });
  const [line] = (await once(createInterface({ input: program.stdout }), "line")) as [string];
  const pid = Number(line);
  expect(lives(pid)).toBe(true);
  program.kill("SIGKILL");
  await expect.poll(() => lives(pid), { timeout: 5000 }).toBe(false);
  await expect.poll(() => existsSync(folder), { timeout: 5000 }).toBe(false);
});
