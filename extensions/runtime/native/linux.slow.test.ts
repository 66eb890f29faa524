/** Small programs run on the host's Linux and on the kernel, and must get the same results and errors. */
import { spawnSync } from "node:child_process";
import { linkSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { temporaryFolder } from "../temporary-folder.ts";
import { canCompile, compile, runProgram } from "./testing/run-program.ts";

describe.skipIf(!canCompile)("the kernel and Linux", () => {
  const { path, remove } = temporaryFolder("linux");
  afterAll(remove);

  function project(name: string): string {
    const folder = join(realpathSync(path), name);
    mkdirSync(join(folder, "old"), { recursive: true });
    for (const file of ["old.txt", "gone.txt", "old/inner.txt"])
      writeFileSync(join(folder, file), `the text of ${file}`, { mode: 0o644 });
    linkSync(join(folder, "gone.txt"), join(folder, "old/link.txt"));
    return folder;
  }

  it.each(["attributes", "files", "processes", "signals", "sockets"])("agree on %s", (name) => {
    const program = compile(`linux/${name}.c`, path);
    const folder = project(`${name}-project`);
    // The kernel runs first. If it changed the host's files, Linux would see that.
    const runs = ["1", "2", "3"].map((seed) => runProgram(folder, [program], seed, true));
    const env = { PATH: "/usr/bin:/bin" };
    const native = spawnSync(program, { cwd: folder, env, encoding: "utf8", timeout: 60_000 });
    expect(native.status).toBe(0);
    expect(native.stdout.split("\n").length).toBeGreaterThan(50);
    for (const { lines, outcome } of runs) {
      expect(`${lines.join("\n")}\nexit ${outcome}`).toBe(`${native.stdout}exit 0`);
    }
  });
});
