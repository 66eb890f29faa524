/**
 * Locates the compiled lockstep runtime. The package can ship it. Otherwise, it is compiled once into
 * the user's cache folder.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheEntry, ensureCached } from "../cache-folder.ts";

/** This machine cannot run native programs in a trial. The message says what it lacks. */
export class NoLockstep extends Error {}

export interface Lockstep {
  /** Identifies the sources that it was compiled from. */
  readonly digest: string;
  readonly conductor: string;
  readonly library: string;
  /** The library for installers, which run outside the simulation. */
  readonly installerLibrary: string;
}

const FLAGS = "-O2 -std=gnu11 -D_GNU_SOURCE -U_FORTIFY_SOURCE -fsigned-char";
const SHARED = "world.c sandbox.c";
const WRAPPERS =
  "scheduler.c clock.c signals.c traps.c random.c identity.c machine.c descriptors.c network.c disk.c locks.c threads.c processes.c";

/** The compiler's arguments for each output file. */
const TARGETS = {
  conductor: `${SHARED} conductor.c relay.c watchdog.c`,
  "lockstep.so": `-shared -fPIC -fexceptions -Wl,-z,initfirst ${SHARED} ${WRAPPERS} -ldl -lpthread`,
  "installer.so": "-shared -fPIC installer.c identity.c",
};

const GLIBC_LOADERS: { readonly [architecture: string]: string } = {
  x64: "/lib64/ld-linux-x86-64.so.2",
  arm64: "/lib/ld-linux-aarch64.so.1",
};

let installed: Lockstep | null = null;
let fixesAddresses: boolean | null = null;

/** Throws NoLockstep. */
export function lockstep(): Lockstep {
  installed ??= install();
  return installed;
}

function install(): Lockstep {
  if (process.platform !== "linux" || !existsSync(GLIBC_LOADERS[process.arch] ?? "")) {
    throw new NoLockstep("Linux with glibc");
  }
  // The sources are next to this file, or next to the bundle.
  const sources = join(dirname(fileURLToPath(import.meta.url)), "lockstep");
  const digest = digestOf(sources);
  const shipped = shippedLockstep(sources);
  const folder = existsSync(shipped)
    ? shipped
    : ensureCached(cacheEntry("lockstep", [process.arch, digest]), (into) =>
        compileLockstep("cc", sources, into),
      );
  return {
    digest,
    conductor: join(folder, "conductor"),
    library: join(folder, "lockstep.so"),
    installerLibrary: join(folder, "installer.so"),
  };
}

/** The folder in which a package has the runtime that was compiled from these sources. */
export function shippedLockstep(sources: string, architecture: string = process.arch): string {
  return join(sources, "../agents", `lockstep-${architecture}-${digestOf(sources)}`);
}

/** Containers often forbid turning off address randomization. */
export function canFixAddresses(): boolean {
  fixesAddresses ??= spawnSync(lockstep().conductor).status === 0;
  return fixesAddresses;
}

function digestOf(sources: string): string {
  const digest = createHash("sha256").update(FLAGS + JSON.stringify(TARGETS));
  for (const name of readdirSync(sources).sort()) digest.update(readFileSync(join(sources, name)));
  digest.update(readFileSync(join(sources, "../kernel/primitives.h")));
  return digest.digest("hex").slice(0, 12);
}

/** Throws NoLockstep. */
export function compileLockstep(
  compiler: string,
  sources: string,
  into: string,
  moreFlags: readonly string[] = [],
): void {
  for (const [name, commandLine] of Object.entries(TARGETS)) {
    const all = [...`${FLAGS} ${commandLine}`.split(" "), ...moreFlags, "-o", join(into, name)];
    const { error, status, stderr } = spawnSync(compiler, all, { cwd: sources, encoding: "utf8" });
    if (error !== undefined) throw new NoLockstep(`a C compiler (${compiler}), once`);
    if (status !== 0) {
      throw new NoLockstep(
        `a working C compiler, but ${compiler} failed:\n${stderr.slice(0, 2000)}`,
      );
    }
  }
}
