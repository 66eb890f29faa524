/**
 * Runs the kernel's C test programs, which check-arm64.sh has compiled into the working directory. Like
 * linux.slow.test.ts, it requires the same output on Linux and on the kernel, but needs no compiler or test runner.
 */
import { spawnSync } from "node:child_process";
import { linkSync, mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { runProgram } from "../../extensions/runtime/native/testing/run-program.ts";
import { temporaryFolder } from "../../extensions/runtime/temporary-folder.ts";

const temporary = temporaryFolder("programs");

function project(name: string): string {
  const folder = join(temporary.path, name);
  mkdirSync(join(folder, "old"), { recursive: true });
  for (const file of ["old.txt", "gone.txt", "old/inner.txt"])
    writeFileSync(join(folder, file), `the text of ${file}`, { mode: 0o644 });
  linkSync(join(folder, "gone.txt"), join(folder, "old/link.txt"));
  return folder;
}

function compare(name: string, actual: readonly string[], expected: readonly string[]): void {
  const at = expected.findIndex((line, i) => line !== actual[i]);
  if (at < 0) console.log(`== ${name}: ${expected.length} lines agree`);
  else {
    console.log(`== ${name}: expected "${expected[at]}", but got "${actual[at] ?? actual.at(-1)}"`);
    process.exitCode = 1;
  }
}

function outputOf(folder: string, ...words: string[]): string[] {
  const { lines, outcome } = runProgram(folder, words, "1", true);
  return [...lines, `exit ${outcome}`];
}

for (const name of ["attributes", "files", "processes", "signals", "sockets"]) {
  const folder = project(name);
  const simulated = outputOf(folder, resolve(name));
  const env = { PATH: "/usr/bin:/bin" };
  // As a child of the shell, it does not inherit the CPU time of forking Node.
  const { stdout } = spawnSync("/bin/sh", ["-c", '"$0"; exit', resolve(name)], {
    cwd: folder,
    env,
    encoding: "utf8",
    timeout: 60_000,
  });
  compare(name, simulated, `${stdout}exit 0`.split("\n"));
}

const folder = project("machine");
const varies = (): string[] => outputOf(folder, resolve("machine"), "varies");
compare("threads, random bytes and addresses", varies(), varies().with(-1, "exit 0"));
// Linux can trap the counter since 6.12. Before that, the twin must notice it.
const counter = outputOf(folder, resolve("machine"), "reads-counter");
const isNoticed = counter.at(-1)?.startsWith("exit it does not repeat") === true;
if (isNoticed) console.log("== the CPU's counter: not trapped, and reported");
else compare("the CPU's counter", counter, ["3600 s", "exit 0"]);
temporary.remove();
