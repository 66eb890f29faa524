// Compiles the kernel for commands before `npm pack`, because a tarball may go to a machine without a compiler.
// A checkout, or an install from git, compiles it on first use.
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  CannotRun,
  compileKernel,
  hasKernelPlatform,
  shippedKernel,
} from "../extensions/runtime/native/kernel-installation.ts";
import { root } from "./entries.mjs";

const sources = join(root, "dist/kernel");
const kernel = shippedKernel(sources);
try {
  if (hasKernelPlatform && !existsSync(kernel)) compileKernel(sources, kernel);
} catch (error) {
  // The first trial that needs the kernel tries again, and reports the problem.
  if (!(error instanceof CannotRun)) throw error;
}
