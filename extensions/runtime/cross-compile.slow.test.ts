/** The runtimes compile and link for arm64. lab/platforms runs them. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { compileAgent, findJava } from "./jvm/installation.ts";
import { compileLockstep } from "./native/installation.ts";
import { compileKernel } from "./native/kernel-installation.ts";
import { temporaryFolder } from "./temporary-folder.ts";

const compiler = "aarch64-linux-gnu-gcc";
const EM_AARCH64 = 183;
const hasTools = [compiler, "javac"].every((tool) => spawnSync(tool, ["--version"]).status === 0);

describe.skipIf(!hasTools)("for arm64", () => {
  const { path, remove } = temporaryFolder("cross");
  afterAll(remove);
  const sources = (folder: string) => join(import.meta.dirname, folder);
  const machineOf = (name: string) => readFileSync(join(path, name)).readUInt16LE(18);

  it("the kernel compiles without warnings", () => {
    const target = { compiler, architecture: "arm64" };
    compileKernel(sources("native/kernel"), join(path, "kernel"), ["-Werror"], target);
    expect(machineOf("kernel")).toBe(EM_AARCH64);
  });

  it("the runtime for databases compiles without warnings", () => {
    compileLockstep(compiler, sources("native/lockstep"), path, ["-Wall", "-Werror"]);
    expect(machineOf("lockstep.so")).toBe(EM_AARCH64);
  });

  it("the JVM agent compiles", () => {
    compileAgent(compiler, findJava().home, sources("jvm"), join(path, "agent.so"));
    expect(machineOf("agent.so")).toBe(EM_AARCH64);
  });
});
