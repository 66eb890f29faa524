/**
 * Locates the compiled kernel. `npm pack` ships it if it had a compiler. Otherwise, it is compiled once into
 * the user's cache folder.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheEntry, ensureCached } from "../cache-folder.ts";
import { platformObstacle } from "../platform.ts";

/** A program cannot run on this host. The message is for the user. */
export class CannotRun extends Error {}

const FLAGS = [
  "-O2 -std=gnu11 -Wall -Wextra -D_GNU_SOURCE -U_FORTIFY_SOURCE -ffreestanding -fno-strict-aliasing",
  "-fsigned-char -fno-stack-protector -fno-pie -no-pie -static -nostdlib -Wl,--build-id=none -T kernel.ld",
].join(" ");

/** Only the file of the target's architecture is compiled. */
const CPU_FILES: { readonly [architecture: string]: string } = {
  x64: "x86-64.c",
  arm64: "arm64.c",
};

export const hasKernelPlatform = platformObstacle("a command") === null;

let installed: string | null = null;

/** Returns the path of the kernel's executable. Throws CannotRun. */
export function kernelPath(): string {
  if (installed !== null) return installed;
  const obstacle = platformObstacle("an application with a command");
  if (obstacle !== null) throw new CannotRun(obstacle);
  // The sources are next to this file, or next to the bundle.
  const sources = join(dirname(fileURLToPath(import.meta.url)), "kernel");
  const shipped = shippedKernel(sources);
  const compile = (folder: string): void => compileKernel(sources, join(folder, "kernel"));
  installed = existsSync(shipped)
    ? shipped
    : join(
        ensureCached(cacheEntry("kernel", [process.arch, digestOf(sources)]), compile),
        "kernel",
      );
  return installed;
}

/** The path at which the build puts the kernel that it compiles from these sources. */
export function shippedKernel(sources: string, architecture: string = process.arch): string {
  return `${sources}-${architecture}-${digestOf(sources)}`;
}

function digestOf(sources: string): string {
  const digest = createHash("sha256").update(FLAGS);
  for (const name of readdirSync(sources).sort()) digest.update(readFileSync(join(sources, name)));
  return digest.digest("hex").slice(0, 12);
}

/** Throws CannotRun. A user's compiler may know new warnings, so only the tests pass -Werror. */
export function compileKernel(
  sources: string,
  output: string,
  moreFlags: readonly string[] = [],
  { compiler, architecture } = { compiler: "cc", architecture: process.arch as string },
): void {
  const others = Object.values(CPU_FILES).filter((name) => name !== CPU_FILES[architecture]);
  const files = readdirSync(sources).filter(
    (name) => name.endsWith(".c") && !others.includes(name),
  );
  const words = [...FLAGS.split(" "), ...moreFlags, ...files.sort(), "-o", output];
  const { error, status, stderr } = spawnSync(compiler, words, { cwd: sources, encoding: "utf8" });
  if (error !== undefined) throw new CannotRun(`a command needs a C compiler (${compiler}), once`);
  if (status !== 0)
    throw new CannotRun(
      `a command needs a C compiler, but ${compiler} failed:\n${stderr.slice(0, 2000)}`,
    );
}
