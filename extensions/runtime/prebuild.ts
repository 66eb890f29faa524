/** Compiles the three runtimes into a built package, so that its users need no compiler. */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  compileAgent,
  compileClasses,
  findJava,
  shippedAgent,
  sourceFolder,
} from "./jvm/installation.ts";
import { compileLockstep, shippedLockstep } from "./native/installation.ts";
import { compileKernel, shippedKernel } from "./native/kernel-installation.ts";
import type { Architecture } from "./platform.ts";

/** `compiler` produces code for `architecture`. `dist` is the folder of the bundle. */
export function prebuildRuntimes(
  compiler = "cc",
  architecture = process.arch as Architecture,
  dist = dirname(sourceFolder()),
): void {
  const { home } = findJava();
  const [jvm, lockstep, kernel] = [join(dist, "jvm"), join(dist, "lockstep"), join(dist, "kernel")];
  const agent = shippedAgent(jvm, architecture);
  const library = shippedLockstep(lockstep, architecture);
  for (const folder of [dirname(agent), library]) mkdirSync(folder, { recursive: true });
  compileClasses(home, jvm, join(dirname(agent), "machine.jar"));
  compileAgent(compiler, home, jvm, agent);
  compileLockstep(compiler, lockstep, library);
  compileKernel(kernel, shippedKernel(kernel, architecture), [], { compiler, architecture });
}
