/** Reads the host's files by the paths that an application sees. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { join, relative } from "node:path";
import { REALISTIC_DATE } from "../../../../src/sim/clock.ts";
import { noteHostPart } from "../../../runtime/host-parts.ts";
import { WORKING_FOLDER } from "../../../runtime/working-folder.ts";
import { resultsFolder } from "../../native/command.ts";
import { digestOfFile } from "../../native/dependencies.ts";
import { type Paths, REAL_PATHS } from "../paths.ts";
import { withOwnDates } from "./locale.ts";
import type { Surroundings } from "./net.ts";

interface HostFiles {
  exists(path: string): boolean;
  read(path: string): Buffer;
  list(path: string): string[];
  stat(path: string): Stats;
}

const BLOCK = 4096;

export function hostFilesOf({ realm, host }: Surroundings, paths: Paths): HostFiles {
  return {
    exists: (path) => existsSync(paths.real(path)),
    read: (path) => {
      const [real, name] = [paths.real(path), relative(WORKING_FOLDER, path)];
      const bytes = readFileSync(real);
      // A weak password could be guessed from the digest of an environment file.
      if (!/^\.\.|node_modules|\.env/.test(name))
        noteHostPart(host.context.kernel, `the file ${name}`, digestOfFile(real));
      return bytes;
    },
    list: (path) => {
      const [real, hidden] = [paths.real(path), paths === REAL_PATHS ? "" : resultsFolder()];
      return readdirSync(real).filter((name) => join(real, name) !== hidden);
    },
    stat: (path) =>
      paths === REAL_PATHS
        ? statSync(path)
        : withOwnDates(realm, fixed(statSync(paths.real(path)), path)),
  };
}

/** Replaces the attributes that differ between two checkouts. */
function fixed(stats: Stats, path: string): Stats {
  for (const time of ["atime", "mtime", "ctime", "birthtime"] as const) {
    stats[time] = new Date(REALISTIC_DATE);
    stats[`${time}Ms`] = REALISTIC_DATE;
  }
  const size = stats.isDirectory() ? BLOCK : stats.size;
  const ino = createHash("sha256").update(path).digest().readUIntBE(0, 6);
  const space = { size, blksize: BLOCK, blocks: Math.ceil(size / 512) };
  const access = { uid: 1000, gid: 1000, mode: stats.mode & ~0o022 };
  return Object.assign(stats, { dev: 1, ino, nlink: 1 }, space, access);
}
